# The command `simulate`: a small host, and its tools.
faultline_headers(command EXCEPTIONS sim/scenario/run.hpp fmt/format.h)
target_link_libraries(faultline_headers_command PRIVATE fmt::fmt)
set(room EXCEPTIONS HEADERS command LIBRARIES fmt::fmt)

# ---- The host: all that `simulate run` needs.
faultline_library(sim_os FOLDER sim/os ${room} ${zstd} EXTRA ${generated}/version.cpp SEES sim/core)
add_dependencies(sim_os faultline_stamp)
set_source_files_properties(${generated}/version.cpp PROPERTIES SKIP_PRECOMPILE_HEADERS ON)
faultline_library(sim_modules FOLDER sim/modules ${room} ${CMAKE_DL_LIBS} SEES sim/core sim/check sim/scenario sim/os)
faultline_library(sim_report FOLDER sim/report ${room} SEES ${engine} sim/os)
faultline_library(sim_store FOLDER sim/store ${room} SEES ${engine} sim/os sim/report)
set(host ${engine} sim/script sim/os sim/report sim/store)
list(TRANSFORM host REPLACE "/" "_" OUTPUT_VARIABLE host_libraries)
faultline_module(host OBJECTS ${host_libraries} sim_modules LIBRARIES fmt::fmt ${zstd} ${CMAKE_DL_LIBS})

# ---- The rooms of the tools.
faultline_library(sim_story FOLDER sim/story ${room} SEES ${host} sim/explore)
faultline_library(sim_mpi FOLDER sim/mpi FILES none EXCEPTIONS)
faultline_library(sim_sweep FOLDER sim/sweep ${room} ${CMAKE_DL_LIBS} SEES ${host} sim/explore sim/story sim/mpi)
if(OpenMP_CXX_FOUND)
  target_link_libraries(sim_sweep INTERFACE ${OpenMP_CXX_LIBRARIES})
  separate_arguments(openmp_flags UNIX_COMMAND "${OpenMP_CXX_FLAGS}")
  set_source_files_properties(sim/sweep/crew.cpp PROPERTIES COMPILE_OPTIONS "${openmp_flags}" SKIP_PRECOMPILE_HEADERS ON
                              SKIP_UNITY_BUILD_INCLUSION ON)
endif()
faultline_library(sim_states FOLDER sim/states ${room} SEES ${engine} sim/sweep)
set(search sim/explore sim/story sim/sweep sim/states)
faultline_library(sim_import FOLDER sim/import ${room} SEES ${host})
include(cmake/manifests.cmake)
faultline_library(sim_lab FOLDER sim/lab ${room} SEES ${host} ${search})

# ---- sim/cli: the options of all commands belong to the host. Each command is compiled for its tool.
faultline_library(sim_cli FOLDER sim/cli FILES arguments.cpp completion.cpp options/*.cpp run.cpp info.cpp cc.cpp ${room} CLI11::CLI11
                  SEES ${host})
set_source_files_properties(sim/cli/arguments.cpp sim/cli/completion.cpp PROPERTIES UNITY_GROUP sim_cli_options_0)
file(GLOB options sim/cli/options/*.cpp)
set_source_files_properties(${options} PROPERTIES UNITY_GROUP sim_cli_options_0)  # CLI11 takes ten seconds in each group
faultline_library(cli_sweep FOLDER sim/cli FILES sweep.cpp compare.cpp mutants*.cpp correct.cpp soak.cpp ${room} SEES ${host} ${search})
faultline_library(cli_replay FOLDER sim/cli FILES replay.cpp look.cpp shrink.cpp why.cpp diff.cpp verify.cpp ${room}
                  SEES ${host} ${search})
faultline_library(cli_explore FOLDER sim/cli FILES explore.cpp ${room} SEES ${host} ${search})
faultline_library(cli_export FOLDER sim/cli FILES export.cpp ${room} SEES ${host} ${search} sim/export)
faultline_library(cli_import FOLDER sim/cli FILES import.cpp ${room} SEES ${host} sim/import)
faultline_library(cli_check FOLDER sim/cli FILES check*.cpp ${room} SEES ${host} sim/history)
faultline_library(cli_view_absent FOLDER sim/cli FILES view_absent.cpp ${room} SEES ${host})
# sim::cli::run, for programs that link everything.
faultline_library(cli_linked FOLDER sim/cli FILES cli.cpp ${room} SEES ${host} sim/lab sim/manifests)
set_property(GLOBAL APPEND PROPERTY FAULTLINE_ARROWS "sim/cli sim/modules")

faultline_tool(search OBJECTS sim_explore sim_story sim_sweep sim_states cli_sweep cli_explore cli_replay USES host LIBRARIES ${OpenMP_CXX_LIBRARIES})
faultline_tool(check OBJECTS sim_history cli_check USES host)
faultline_tool(export OBJECTS sim_export cli_export USES tool_search)
faultline_tool(import OBJECTS sim_import cli_import USES host)
faultline_tool(lab OBJECTS sim_lab USES tool_search)
if(MPI_CXX_FOUND)
  add_library(faultline_wire OBJECT EXCLUDE_FROM_ALL sim/mpi/wire.cpp)
  faultline_common(faultline_wire EXCEPTIONS)
  target_link_libraries(faultline_wire PRIVATE MPI::MPI_CXX)
  faultline_tool(ranks OBJECTS faultline_wire LIBRARIES MPI::MPI_CXX)
  add_dependencies(module_tool_search module_tool_ranks)
endif()

# The viewer: its panels, without files; and the window.
if(FAULTLINE_VIEW)
  set(window LIBRARIES PkgConfig::FAULTLINE_WINDOW)
  faultline_library(viz_panels FOLDER viz/panels HEADERS run ${window} SEES ${engine} sim/explore viz/model)
  faultline_library(viz_app FOLDER viz/app HEADERS run ${window} SEES ${engine} sim/explore viz/model viz/panels)
  faultline_library(cli_view FOLDER sim/cli FILES view.cpp ${room} SEES ${host} sim/lab viz/model viz/app)
  faultline_tool(view OBJECTS viz_model viz_panels viz_app cli_view USES tool_lab ${window})
else()
  faultline_tool(view OBJECTS cli_view_absent USES host)
  # Their files and arrows remain.
  list(JOIN engine " " below)
  set_property(GLOBAL APPEND PROPERTY FAULTLINE_ARROWS "viz/panels ${below} sim/explore viz/model"
               "viz/app ${below} sim/explore viz/model viz/panels" "sim/cli viz/model viz/app")
endif()

# faultline_hosted(TARGET MODULE...): a program that loads modules, and is linked with these.
function(faultline_hosted target)
  list(TRANSFORM ARGN PREPEND module_)
  target_link_libraries(${target} PRIVATE ${ARGN} module_host)
  set_target_properties(${target} PROPERTIES INSTALL_RPATH $ORIGIN/../lib/faultline BUILD_WITH_INSTALL_RPATH ON)
endfunction()

add_executable(simulate EXCLUDE_FROM_ALL sim/cli/main.cpp $<TARGET_OBJECTS:sim_cli>)
faultline_common(simulate EXCEPTIONS)
faultline_hosted(simulate)

# What an installation has in share/, and the script with which `simulate` builds a module that is missing.
file(MAKE_DIRECTORY ${PROJECT_BINARY_DIR}/share/faultline)
foreach(folder IN ITEMS scenarios labs docs)
  file(CREATE_LINK ${PROJECT_SOURCE_DIR}/${folder} ${PROJECT_BINARY_DIR}/share/faultline/${folder} SYMBOLIC)
endforeach()
configure_file(cmake/build-on-demand.sh.in build-on-demand.sh @ONLY)

include(cmake/programs.cmake)
include(cmake/openmp.cmake)
include(cmake/maelstrom.cmake)
