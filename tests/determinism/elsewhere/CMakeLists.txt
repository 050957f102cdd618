# The libraries without the command, as a part of another project, and a program that prints digests: what elsewhere.sh builds
# with clang.
cmake_minimum_required(VERSION 4.4)
project(digests LANGUAGES CXX)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
set(FAULTLINE_COMMAND OFF)
set(FAULTLINE_TOOLS none)
# The static C library of aarch64 reaches only 32 KiB of the global offset table, which position-independent code would fill.
set(CMAKE_POSITION_INDEPENDENT_CODE OFF)
add_compile_options(-fno-pie)
add_subdirectory(../../.. faultline)
add_executable(digests digests.cpp)
target_link_libraries(digests PRIVATE faultline::faultline)
