# A module for `simulate --load`, built against an installed Faultline. A project that asks for an earlier release gets this one.
cmake_minimum_required(VERSION 4.4)
project(counter LANGUAGES CXX)
find_package(faultline 0.1 REQUIRED)

add_library(counter MODULE counter.cpp)
target_link_libraries(counter PRIVATE faultline::module)

# The mistake that makes a module ignore the messages of others.
add_library(hidden MODULE counter.cpp)
target_link_libraries(hidden PRIVATE faultline::module)
target_compile_options(hidden PRIVATE -fvisibility=hidden)
