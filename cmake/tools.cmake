# tools/: the command `simulate`, which is a small host, and the modules that it loads. A folder sees only folders above it in this
# file. `cli` is the last: it has the table of all commands.
faultline_headers(command EXCEPTIONS sim/scenario/run.hpp fmt/format.h)
target_link_libraries(faultline_headers_command PRIVATE fmt::fmt)
set(room EXCEPTIONS HEADERS command LIBRARIES fmt::fmt)

# faultline_room(FOLDER [ARGUMENT...]): the library of tools/FOLDER. The arguments are those of faultline_library.
function(faultline_room folder)
  string(REPLACE "/" "_" name tools/${folder})
  faultline_library(${name} FOLDER tools/${folder} ${room} ${ARGN})
endfunction()

# faultline_command(FOLDER [SEES folder...] [ARGUMENT...]): the room of a command. Its options.cpp goes into the program, so that
# `--help` loads no module.
function(faultline_command folder)
  faultline_room(${folder} SEES ${host} EXCEPT options.cpp ${ARGN})
  faultline_arrows(tools/${folder} tools/host/options)
  set_property(GLOBAL APPEND PROPERTY FAULTLINE_COMMANDS tools/${folder})
endfunction()

# ---- The host: all that `simulate run` needs.
file(GLOB of_processor CONFIGURE_DEPENDS ${processor_folder}/*.cpp)
set_source_files_properties(${of_processor} PROPERTIES SKIP_PRECOMPILE_HEADERS ON)
faultline_room(host/os EXCEPT processor/ LIBRARIES ${zstd} ${libc_parts} EXTRA ${generated}/version.cpp ${of_processor} SEES sim/core)
if(FAULTLINE_HAS_CAPSTONE)
  target_include_directories(tools_host_os SYSTEM PRIVATE ${FAULTLINE_CAPSTONE_HEADERS})
  set_source_files_properties(${processor_folder}/decoder.cpp PROPERTIES COMPILE_DEFINITIONS FAULTLINE_HAS_CAPSTONE)
endif()
faultline_arrows(tools/host/os sim/check)  # only the headers of remarks
add_dependencies(tools_host_os faultline_stamp)
set_source_files_properties(${generated}/version.cpp PROPERTIES SKIP_PRECOMPILE_HEADERS ON)
faultline_room(host/modules LIBRARIES ${CMAKE_DL_LIBS} SEES sim/core sim/check sim/scenario tools/host/os)
# Only in the host's module. The static libraries have the functions themselves.
add_library(faultline_deferred OBJECT EXCLUDE_FROM_ALL tools/host/deferred.cpp)
faultline_common(faultline_deferred EXCEPTIONS)
target_link_libraries(faultline_deferred PRIVATE fmt::fmt)
target_precompile_headers(faultline_deferred REUSE_FROM faultline_headers_command)
faultline_arrows(tools/host sim/consistency sim/scenario tools/host/os tools/host/files tools/host/modules)
faultline_arrows(tools/host/modules protocols/compute/mpi)  # its hook
faultline_room(host/report TOGETHER SEES ${engine} tools/host/os)
faultline_room(host/files EXCEPT arrivals TOGETHER LIBRARIES ${zstd} ${zlib} SEES ${engine} tools/host/os tools/host/report)
faultline_library(tools_host_files_arrivals FOLDER tools/host/files FILES arrivals*.cpp ${room} SEES tools/host/files)
target_link_libraries(tools_host_files INTERFACE tools_host_files_arrivals)
target_include_directories(tools_host_files SYSTEM PRIVATE ${FAULTLINE_ZLIB_HEADERS})
faultline_arrows(tools/host/options sim/scenario tools/host/os)
set(host ${engine} sim/script tools/host/os tools/host/report tools/host/files)
list(TRANSFORM host REPLACE "/" "_" OUTPUT_VARIABLE host_libraries)
faultline_module(host OBJECTS ${host_libraries} tools_host_modules faultline_deferred
                 LIBRARIES fmt::fmt ${zstd} ${zlib} ${libc_parts})
faultline_tool(checkers OBJECTS sim_consistency_other USES host)
faultline_tool(arrivals OBJECTS tools_host_files_arrivals USES host)

# A module of its own, so that only the commands that read binaries load libdw.
faultline_room(host/symbols LIBRARIES ${dw} SEES sim/core tools/host/os)
target_include_directories(tools_host_symbols SYSTEM PRIVATE ${FAULTLINE_DW_HEADERS})
faultline_tool(symbols OBJECTS tools_host_symbols USES host LIBRARIES ${dw})

# Container images. The host calls this tool for a scenario that names one.
set(image_libraries "")
if(FAULTLINE_HAS_ARCHIVE AND FAULTLINE_HAS_CRYPTO)
  set(image_libraries ${archive} ${crypto})
  faultline_command(images EXCEPT reader_absent.cpp LIBRARIES ${image_libraries})
  target_include_directories(tools_images SYSTEM PRIVATE ${FAULTLINE_ARCHIVE_HEADERS} ${FAULTLINE_CRYPTO_HEADERS})
else()
  faultline_command(images EXCEPT reader.cpp)
endif()
faultline_tool(images OBJECTS tools_images USES host)
target_link_libraries(module_tool_images PRIVATE ${image_libraries})

# ---- Searching and explaining.
faultline_room(explain SEES ${host} sim/shrink sim/explain)
set(search sim/shrink sim/explain tools/explain)
faultline_command(sweep EXCEPT mpi/ LIBRARIES ${CMAKE_DL_LIBS} SEES ${search})
if(OpenMP_CXX_FOUND)
  faultline_as_exported(openmp ${OpenMP_CXX_LIBRARIES})
  # These belong to the compiler, which lies elsewhere for whoever links an installed Faultline.
  list(TRANSFORM openmp REPLACE "^/.*/lib(gomp|pthread)\\.(so|a)$" "\\1")
  target_link_libraries(tools_sweep INTERFACE ${openmp})
  separate_arguments(openmp_flags UNIX_COMMAND "${OpenMP_CXX_FLAGS}")
  set_source_files_properties(tools/sweep/crew.cpp PROPERTIES COMPILE_OPTIONS "${openmp_flags}" SKIP_PRECOMPILE_HEADERS ON
                              SKIP_UNITY_BUILD_INCLUSION ON)
endif()
list(APPEND search tools/sweep)
faultline_command(run EXCEPT command.cpp SEES ${search})
faultline_arrows(tools/run sim/history)
faultline_command(soak SEES ${search})
faultline_command(explore SEES ${search} FAST)
# g++ refuses a header that it has precompiled with -O1 in code with -O2.
set_target_properties(tools_explore PROPERTIES DISABLE_PRECOMPILE_HEADERS ON)
faultline_command(replay SEES ${search})
faultline_command(why SEES ${search} tools/replay)
faultline_command(diff SEES ${search})
faultline_command(shrink SEES ${search})
faultline_command(mutants SEES ${search} tools/shrink)
faultline_tool(search OBJECTS sim_shrink sim_explain tools_explain tools_sweep tools_run tools_soak tools_explore tools_replay tools_why tools_diff
               tools_shrink tools_mutants USES host LIBRARIES ${OpenMP_CXX_LIBRARIES})
if(MPI_CXX_FOUND)
  add_library(faultline_wire OBJECT EXCLUDE_FROM_ALL tools/sweep/mpi/wire.cpp)
  faultline_common(faultline_wire EXCEPTIONS)
  target_link_libraries(faultline_wire PRIVATE MPI::MPI_CXX)
  faultline_tool(ranks OBJECTS faultline_wire LIBRARIES MPI::MPI_CXX)
  add_dependencies(module_tool_search module_tool_ranks)
  # The RUNPATH names where the libraries really are. Debian's folder of Open MPI has only links into a usual folder.
  set_target_properties(module_tool_ranks PROPERTIES INSTALL_RPATH_USE_LINK_PATH OFF)
  foreach(link IN LISTS MPI_CXX_LIBRARIES)
    file(REAL_PATH ${link} library)
    cmake_path(GET library PARENT_PATH library_folder)
    if(NOT library_folder IN_LIST CMAKE_CXX_IMPLICIT_LINK_DIRECTORIES)
      set_property(TARGET module_tool_ranks APPEND PROPERTY INSTALL_RPATH ${library_folder})
    endif()
  endforeach()
endif()

faultline_command(check SEES sim/history)
faultline_tool(check OBJECTS sim_history tools_check USES tool_checkers)
faultline_command(export SEES ${search} sim/export)
faultline_tool(export OBJECTS sim_export tools_export USES tool_search)
faultline_command(lab EXCEPT without_compiler.cpp LIBRARIES ${CMAKE_DL_LIBS} SEES ${search} tools/explore tools/host/symbols)
faultline_tool(lab OBJECTS tools_lab USES tool_search tool_symbols LIBRARIES ${CMAKE_DL_LIBS})

# ---- Users' traces and manifests. These tools link no system, only the readers of Kubernetes' objects and images.
if(FAULTLINE_HAS_PROTOZERO)
  faultline_room(traces EXCEPT protobuf_absent.cpp SEES ${host})
  target_include_directories(tools_traces SYSTEM PRIVATE ${FAULTLINE_PROTOZERO_HEADERS})
else()
  faultline_room(traces EXCEPT protobuf.cpp SEES ${host})
endif()
faultline_command(import SEES tools/traces)
faultline_tool(import OBJECTS tools_traces tools_import USES host)

faultline_room(manifests/yaml LIBRARIES ${CMAKE_DL_LIBS} SEES sim/core)
if(FAULTLINE_HAS_YAML)
  target_include_directories(tools_manifests_yaml SYSTEM PRIVATE ${FAULTLINE_YAML_HEADERS})
  set_source_files_properties(tools/manifests/yaml/events.cpp PROPERTIES COMPILE_DEFINITIONS FAULTLINE_HAS_YAML
                              SKIP_PRECOMPILE_HEADERS ON SKIP_UNITY_BUILD_INCLUSION ON)
endif()
faultline_room(manifests EXCEPT yaml/ SEES ${host} tools/manifests/yaml tools/traces protocols/parts/admission)
set(readers protocols_platform_kubernetes_settings protocols_services_balancer_settings protocols_services_service_settings)
target_link_libraries(tools_manifests PUBLIC ${readers})
faultline_arrows(tools/manifests protocols/platform/kubernetes)
faultline_tool(manifests OBJECTS tools_manifests_yaml tools_manifests ${readers} USES tool_import part_admission part_balancing
               LIBRARIES ${CMAKE_DL_LIBS})
faultline_command(drill SEES ${search} tools/manifests tools/manifests/yaml protocols/parts/admission)
faultline_arrows(tools/drill protocols/platform/kubernetes)
faultline_tool(drill OBJECTS tools_drill USES tool_manifests tool_search)

include(cmake/parallel.cmake)
include(cmake/programs.cmake)

# ---- The viewer: its panels, without files; and the window.
set(viz ${engine} sim/shrink sim/explain viz/model)
faultline_library(tools_view_absent FOLDER tools/view FILES absent.cpp ${room} SEES ${host})
if(FAULTLINE_VIEW)
  set(window LIBRARIES faultline::window ${png})
  faultline_library(viz_panels FOLDER viz/panels HEADERS run ${window} SEES ${viz})
  faultline_library(viz_app FOLDER viz/app HEADERS run ${window} SEES ${viz} viz/panels)
  target_include_directories(viz_app SYSTEM PRIVATE ${FAULTLINE_PNG_HEADERS})
  faultline_command(view EXCEPT absent.cpp SEES tools/lab viz/model viz/app)
  faultline_tool(view OBJECTS viz_model viz_panels viz_app tools_view USES tool_lab ${window})
else()
  faultline_tool(view OBJECTS tools_view_absent USES host)
  # Their files, options and arrows remain.
  faultline_arrows(viz/panels ${viz})
  faultline_arrows(viz/app ${viz} viz/panels)
  faultline_arrows(tools/view tools/host/options tools/lab viz/model viz/app)
  set_property(GLOBAL APPEND PROPERTY FAULTLINE_COMMANDS tools/view)
endif()

# ---- The program: the options of all commands, and the commands that need no module.
set(resident tools/completion tools/describe tools/list tools/schema tools/validate)
foreach(folder IN LISTS resident)
  faultline_arrows(${folder} ${host} tools/host/options)
endforeach()
get_property(commands GLOBAL PROPERTY FAULTLINE_COMMANDS)
list(APPEND commands ${resident})
list(TRANSFORM commands APPEND /options.cpp OUTPUT_VARIABLE options)
list(TRANSFORM resident APPEND /command.cpp)
list(APPEND resident tools/describe/overview.cpp tools/run/command.cpp tools/parallel/mpi/mpirun/launchers.cpp)
faultline_room(cli FILES arguments.cpp drop_in.cpp EXTRA ${options} ${resident} LIBRARIES CLI11::CLI11 SEES ${host})
faultline_arrows(tools/cli ${commands} tools/host/options tools/host/modules sim/cli)
set_source_files_properties(${resident} PROPERTIES UNITY_GROUP commands)
# CLI11 takes ten seconds in each group that includes it.
set_source_files_properties(${options} tools/cli/arguments.cpp tools/completion/command.cpp PROPERTIES UNITY_GROUP options)
# sim::cli::run, for programs that link their tools. linked.cmake chooses these.
faultline_library(tools_cli_linked FOLDER tools/cli FILES cli.cpp ${room} SEES ${host})
faultline_arrows(tools/cli tools/manifests tools/parallel/mpi)

# faultline_hosted(TARGET MODULE...): a program that loads modules, and is linked with these.
function(faultline_hosted target)
  list(TRANSFORM ARGN PREPEND module_)
  target_link_libraries(${target} PRIVATE ${ARGN} module_host)
  set_target_properties(${target} PROPERTIES INSTALL_RPATH $ORIGIN/../lib/faultline BUILD_WITH_INSTALL_RPATH ON)
endfunction()

add_executable(simulate EXCLUDE_FROM_ALL tools/cli/main.cpp tools/cli/entries.cpp $<TARGET_OBJECTS:tools_cli>)
faultline_common(simulate EXCEPTIONS)
set_target_properties(simulate PROPERTIES UNITY_BUILD ${FAULTLINE_UNITY})
faultline_hosted(simulate)

# What an installation has in share/, and the script with which `simulate` builds a module that is missing.
file(MAKE_DIRECTORY ${PROJECT_BINARY_DIR}/share/faultline)
foreach(folder IN ITEMS scenarios labs docs examples)
  file(CREATE_LINK ${PROJECT_SOURCE_DIR}/${folder} ${PROJECT_BINARY_DIR}/share/faultline/${folder} SYMBOLIC)
endforeach()
configure_file(cmake/build-on-demand.sh.in build-on-demand.sh @ONLY)
