# A project that takes Faultline by FetchContent, with one system. fetched.sh chooses its tools.
cmake_minimum_required(VERSION 4.4)
project(fetched LANGUAGES CXX)

include(FetchContent)
set(FAULTLINE_SYSTEMS synod)
FetchContent_Declare(faultline GIT_REPOSITORY ${FAULTLINE_URL} GIT_TAG main)
FetchContent_MakeAvailable(faultline)

add_executable(fetched ${faultline_SOURCE_DIR}/tests/linked.cpp)
target_link_libraries(fetched PRIVATE faultline::faultline)
