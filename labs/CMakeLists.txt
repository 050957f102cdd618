# Builds the program of a lab: build/lab. `simulate lab check` does this for you.
cmake_minimum_required(VERSION 4.4)
project(lab LANGUAGES CXX)
set(CMAKE_CXX_FLAGS_RELEASE "-O1")
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # a lab has no C++ modules, and the scan would read it twice
find_package(faultline REQUIRED COMPONENTS engine)
add_executable(lab lab.cpp)
target_link_libraries(lab PRIVATE faultline::engine)
