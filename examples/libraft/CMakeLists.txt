# Debian's libraft (libraft-dev 0.15) as a module for `simulate --load`, with sweeps as its tests. See docs/guides/own-library.md.
cmake_minimum_required(VERSION 4.4)
project(libraft_simulation LANGUAGES CXX)

find_package(faultline REQUIRED COMPONENTS engine)
find_program(SIMULATE simulate REQUIRED)
find_library(RAFT_LIBRARY raft REQUIRED)

add_library(store MODULE store.cpp)
target_link_libraries(store PRIVATE faultline::module ${RAFT_LIBRARY})

enable_testing()
set(sweep ${SIMULATE} sweep ${PROJECT_SOURCE_DIR}/faults.json --load $<TARGET_FILE:store>)
add_test(NAME sweep COMMAND ${sweep} --seeds 1..50)
# The control: a sweep that misses a wrong adapter proves little about the right one.
add_test(NAME wrong-adapter COMMAND ${sweep} --seeds 1..50 --set systems.0.mutant=ack-before-sync --json)
set_tests_properties(wrong-adapter PROPERTIES PASS_REGULAR_EXPRESSION "\"verdict\": ?\"violation\"")
