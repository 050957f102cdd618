# A project of somebody else: its own protocol, simulated with every command of `simulate`.
cmake_minimum_required(VERSION 4.4)
project(outside LANGUAGES CXX)

find_package(faultline REQUIRED)

file(GLOB sources *.cpp)
add_executable(outside ${sources})
target_link_libraries(outside PRIVATE faultline::faultline)
