cmake_minimum_required(VERSION 4.4)
project(faultline VERSION 0.5.0 LANGUAGES CXX
        DESCRIPTION "A deterministic distributed-systems simulator")

option(FAULTLINE_QUICK "Compile quickly, as the presets do: Release is -O1 and the engine -O2, whatever the flags of the build type" OFF)
# Warnings stop the build of the presets, so that a developer, the demo and CI compile the same objects. Those of a later compiler or
# of other flags must not keep anyone from trying the simulator, nor break a package or a project that uses it.
set(werror_default OFF)
if(FAULTLINE_QUICK AND "${CMAKE_CXX_COMPILER_ID} ${CMAKE_CXX_COMPILER_VERSION}" MATCHES "^(GNU 16|Clang 22)\\.")
  set(werror_default ON)
endif()
option(FAULTLINE_WERROR "Warnings are errors" ${werror_default})
# Several files of a folder at a time: what they instantiate alike is instantiated and optimised once.
option(FAULTLINE_UNITY "Compile the files of a library together" ON)
option(FAULTLINE_VIEWER "Build the viewer's window where its libraries are" ON)
option(FAULTLINE_COMMAND "Build the command `simulate`; the libraries without it need only the headers of nlohmann-json" ON)
option(FAULTLINE_TESTS "Build the tests, which need the command" ${PROJECT_IS_TOP_LEVEL})
if(PROJECT_IS_TOP_LEVEL)
  option(BUILD_TESTING "OFF: no tests are built, and Catch2 is not needed" ON)
endif()
if(DEFINED BUILD_TESTING AND NOT BUILD_TESTING)
  set(FAULTLINE_TESTS OFF)
endif()
option(FAULTLINE_BUNDLE "The packages bring the libraries of the conda environment in CMAKE_PREFIX_PATH along" OFF)
set(FAULTLINE_WITHOUT "" CACHE STRING "Optional libraries to leave out: protozero;yaml;archive;crypto;expat")
set(FAULTLINE_SANITIZE "" CACHE STRING "Sanitizers for the libraries, e.g. address,undefined")
set(FAULTLINE_PROFILE "" CACHE STRING "Profile-guided optimisation of the engine and the systems with g++: generate, then use")
if(NOT DEFINED FAULTLINE_SYSTEMS)
  set(FAULTLINE_SYSTEMS "" CACHE STRING "The systems to build, e.g. raft;dynamo, with those that they use. Empty: all")
endif()
if(NOT DEFINED FAULTLINE_TOOLS)
  set(FAULTLINE_TOOLS all CACHE STRING "The tools that faultline::engine links, e.g. search;check, with those that they use; or none")
endif()

include(GNUInstallDirs)
include(cmake/compiler.cmake)
set(FAULTLINE_COMPILER_FITS ON CACHE INTERNAL "./faultline replaces a build that has not passed this check")
include(cmake/flags.cmake)
include(cmake/dependencies.cmake)
include(cmake/libraries.cmake)
include(cmake/generated.cmake)
include(cmake/modules.cmake)
if(FAULTLINE_TESTS AND FAULTLINE_COMMAND)
  enable_testing()
  include(cmake/testing.cmake)
endif()

# ---- The engine. Arrows point down only: `core` sees the standard library and nothing else.
# The only one that includes nlohmann-json, which does not throw where exceptions are off.
faultline_library(sim_core FOLDER sim/core FAST LIBRARIES nlohmann_json::nlohmann_json)
set_source_files_properties(sim/core/parse_json.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
faultline_library(sim_disk FOLDER sim/disk FAST SEES sim/core)
faultline_library(sim_net FOLDER sim/net FAST SEES sim/core)
faultline_library(sim_trace FOLDER sim/trace SEES sim/core)
# A Ctx hands out its node's disk, hence node -> disk.
faultline_library(sim_node FOLDER sim/node FAST SEES sim/core sim/disk)
faultline_library(sim_script FOLDER sim/script SEES sim/core sim/disk sim/node sim/check)
# `check` is for authors: settings, claims, workloads. `consistency` has the checkers of histories; authors never wait for it.
faultline_library(sim_check FOLDER sim/check SEES sim/core sim/node)
# Its first half judges registers and key-value stores, and is all that the demo needs. The halves call one another.
set(of_stores consistency elle format history judge linearizability_problem models models_values processes question recorded
              successes objects/log objects/unique transactions/log)
list(TRANSFORM of_stores APPEND .cpp)
faultline_library(sim_consistency FOLDER sim/consistency FILES ${of_stores} TOGETHER SEES sim/core sim/check)
faultline_library(sim_consistency_other FOLDER sim/consistency EXCEPT ${of_stores} HEADERS judge SEES sim/consistency)
target_link_libraries(sim_consistency INTERFACE sim_consistency_other)
faultline_library(sim_engine FOLDER sim/engine FAST SEES sim/core sim/node sim/net sim/disk sim/trace)
# In a larger unit, g++ reaches its limit of growth before it has inlined the path of an event.
set_source_files_properties(sim/engine/world_step.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
faultline_library(sim_fault FOLDER sim/fault SEES sim/core sim/node sim/net sim/disk sim/trace sim/engine)
set(engine sim/core sim/node sim/net sim/disk sim/trace sim/check sim/consistency sim/engine sim/fault)
faultline_library(sim_scenario FOLDER sim/scenario HEADERS run SEES ${engine})
# Requests as spans, for reports, exports and the viewer.
faultline_library(sim_spans FOLDER sim/spans SEES sim/core sim/node)
list(APPEND engine sim/scenario sim/spans)

# What a user's own program or module includes. The tools define what these declare.
faultline_arrows(sim/cli sim/scenario)
faultline_arrows(sim/modules sim/check)

# ---- The deterministic libraries of the tools.
faultline_library(sim_history FOLDER sim/history HEADERS judge SEES sim/core sim/check sim/consistency)
faultline_embed(sim_history sim/history/explain/page_script.js)
faultline_library(sim_export FOLDER sim/export SEES sim/core sim/trace sim/spans)
faultline_embed(sim_export sim/export/page.js)
faultline_library(sim_shrink FOLDER sim/shrink HEADERS run SEES ${engine})
faultline_library(sim_explain FOLDER sim/explain HEADERS run SEES ${engine})
faultline_library(viz_model FOLDER viz/model HEADERS run SEES ${engine} sim/shrink sim/explain)

if(FAULTLINE_COMMAND)
  include(cmake/tools.cmake)
endif()
include(protocols/systems.cmake)
faultline_catalog()
include(cmake/linked.cmake)
include(cmake/install.cmake)

if(FAULTLINE_TESTS AND FAULTLINE_COMMAND)
  add_subdirectory(tests)
endif()
