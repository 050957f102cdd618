# tools/programs: what users' programs are built with, and what runs them.

# faultline_runtime(TARGET NAME FOLDER): lib/faultline/libNAME.so, which `simulate cc` links into programs. It runs in their
# processes, so it has no sanitizer and nothing of the engine.
function(faultline_runtime target name folder)
  file(GLOB sources CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/${folder}/*.cpp)
  add_library(${target} SHARED EXCLUDE_FROM_ALL ${sources} ${generated}/stamp.cpp)
  add_dependencies(${target} faultline_stamp)
  faultline_common(${target} EXCEPTIONS)
  faultline_group(${sources})
  set_target_properties(${target} PROPERTIES OUTPUT_NAME ${name} UNITY_BUILD ${FAULTLINE_UNITY} UNITY_BUILD_MODE GROUP)
  if(FAULTLINE_SANITIZE)
    target_compile_options(${target} PRIVATE -fno-sanitize=all)
    target_link_options(${target} PRIVATE -fno-sanitize=all)
  endif()
  set_property(GLOBAL APPEND PROPERTY FAULTLINE_MODULES ${target})
endfunction()

faultline_command(programs/cc SEES tools/host/symbols)
faultline_tool(cc OBJECTS tools_programs_cc USES tool_symbols)

# ---- The drop-in folder. `simulate` knows by its name what to be (tools/cli/drop_in.cpp). The links are right in an installation too.
if(CMAKE_CXX_COMPILER MATCHES "/lib/faultline/bin/")
  message(FATAL_ERROR "${CMAKE_CXX_COMPILER} would give Faultline its own OpenMP runtime. Take that folder out of PATH.")
endif()
file(MAKE_DIRECTORY ${PROJECT_BINARY_DIR}/lib/faultline/bin)
foreach(name IN ITEMS mpiexec mpirun mpicc mpicxx mpic++ mpiCC mpifort mpif77 mpif90 mpifc cc gcc c++ g++ gfortran f95)
  file(CREATE_LINK ../../../bin/simulate ${PROJECT_BINARY_DIR}/lib/faultline/bin/${name} SYMBOLIC)
endforeach()

# ---- MPI. The runtime has the ints of MPI's C interface, and sums of the program's integers may wrap.
faultline_runtime(faultline_mpi_runtime faultline-mpi tools/programs/mpi/runtime)
faultline_arrows(tools/programs/mpi/runtime protocols/compute/mpi tools/programs/openmp/runtime)
target_compile_options(faultline_mpi_runtime PRIVATE -fwrapv -Wno-sign-conversion -U_FORTIFY_SOURCE)
faultline_optimise(faultline_mpi_runtime -O2)
target_link_options(faultline_mpi_runtime PRIVATE LINKER:-Bsymbolic-functions)
foreach(header IN ITEMS mpi.h faultline_mpi_absent.h faultline_mpi_functions.h)
  configure_file(tools/programs/mpi/runtime/include/${header} lib/faultline/include/${header} COPYONLY)
endforeach()
# These two use only the headers of the system, so that `faultline::engine` links without it.
faultline_room(programs/mpi FILES *.cpp SEES sim/core tools/host/os tools/host/symbols)
faultline_arrows(tools/programs/mpi protocols/compute/mpi)
faultline_command(programs/mpi/mpirun EXCEPT launchers.cpp SEES ${search} tools/programs/mpi)
faultline_arrows(tools/programs/mpi/mpirun protocols/compute/mpi)
faultline_tool(mpirun OBJECTS tools_programs_mpi tools_programs_mpi_mpirun USES tool_search tool_symbols)

# ---- OpenMP. Programs link the runtime in place of libgomp and libtsan.
faultline_runtime(faultline_omp_runtime faultline-omp tools/programs/openmp/runtime)
faultline_arrows(tools/programs/openmp/runtime sim/core protocols/compute/openmp)
target_compile_options(faultline_omp_runtime PRIVATE -fvisibility=hidden)
faultline_optimise(faultline_omp_runtime -O3)
# A program has its own, instrumented copies of the standard templates. The runtime must not call those.
target_link_options(faultline_omp_runtime PRIVATE LINKER:-Bsymbolic LINKER:--no-undefined)
target_link_libraries(faultline_omp_runtime PRIVATE ${CMAKE_DL_LIBS})
configure_file(tools/programs/openmp/runtime/include/bits/c++config.h lib/faultline/openmp/include/bits/c++config.h COPYONLY)
faultline_command(programs/openmp/omp SEES ${search} tools/host/symbols)
faultline_tool(omp OBJECTS tools_programs_openmp_omp USES tool_search tool_symbols)

# ---- Nodes in any language: the protocols `maelstrom` and `maelstrom-service`, the command, and the labs that programs can solve.
faultline_library(tools_programs_ptrace FOLDER tools/programs/ptrace EXCEPTIONS SEES sim/core tools/host/os tools/host/symbols)
set(of_command command.cpp onlooker.cpp results.cpp scenario.cpp)
faultline_command(programs/maelstrom EXCEPT ${of_command} SEES sim/history tools/programs/ptrace)
faultline_module(maelstrom OBJECTS tools_programs_ptrace tools_programs_maelstrom USES tool_check tool_symbols)
set_property(GLOBAL APPEND PROPERTY FAULTLINE_MODULES module_maelstrom)
faultline_room_system(maelstrom programs)
faultline_library(tools_programs_maelstrom_command FOLDER tools/programs/maelstrom FILES ${of_command} ${room}
                  SEES ${search} tools/programs/maelstrom)
faultline_tool(maelstrom OBJECTS tools_programs_maelstrom_command USES maelstrom tool_search)

# ---- Real servers: the protocol `servers`, and the program that is the machine of each of its nodes.
faultline_library(tools_programs_servers_wire FOLDER tools/programs/servers/wire EXCEPTIONS SEES sim/core)
faultline_room(programs/servers FILES *.cpp SEES ${host} tools/programs/ptrace tools/programs/maelstrom tools/programs/servers/wire)
faultline_module(servers OBJECTS tools_programs_servers tools_programs_servers_wire USES maelstrom)
set_property(GLOBAL APPEND PROPERTY FAULTLINE_MODULES module_servers)
faultline_room_system(servers programs)
faultline_command(programs/servers/compose SEES ${search} tools/manifests tools/manifests/yaml tools/programs/servers/wire)
faultline_tool(test OBJECTS tools_programs_servers_compose USES tool_manifests tool_search)
file(GLOB images CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR}/tools/programs/servers/compose tools/programs/servers/compose/images/*.sh)
foreach(image IN LISTS images)
  configure_file(tools/programs/servers/compose/${image} lib/faultline/${image} COPYONLY)
endforeach()
if(CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
  # The names of system calls are those of the kernel's headers.
  execute_process(COMMAND ${CMAKE_CXX_COMPILER} -dM -E -x c++ -include sys/syscall.h /dev/null OUTPUT_VARIABLE macros)
  string(REGEX MATCHALL "#define __NR_[a-z0-9_]+ [0-9]+" calls "${macros}")
  list(SORT calls)
  list(TRANSFORM calls REPLACE "#define __NR_([a-z0-9_]+) ([0-9]+)" "{\\2, \"\\1\"},")
  list(JOIN calls "\n" calls)
  file(CONFIGURE OUTPUT ${generated}/machine/syscall_names.inc CONTENT "@calls@\n" @ONLY)
  faultline_library(tools_programs_servers_machine FOLDER tools/programs/servers/machine EXCEPTIONS EXCEPT main.cpp
                    SEES sim/core tools/host/os tools/programs/ptrace tools/programs/servers/wire)
  target_include_directories(tools_programs_servers_machine PRIVATE ${generated}/machine)
  add_executable(faultline-machine EXCLUDE_FROM_ALL tools/programs/servers/machine/main.cpp)
  faultline_common(faultline-machine EXCEPTIONS)
  target_link_libraries(faultline-machine PRIVATE tools_programs_servers_machine)
  if(FAULTLINE_SANITIZE)
    target_compile_definitions(faultline-machine PRIVATE FAULTLINE_SANITIZED)
  endif()
  set_target_properties(faultline-machine PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/lib/faultline)
  add_dependencies(module_servers faultline-machine)
  set_property(GLOBAL APPEND PROPERTY FAULTLINE_MODULES faultline-machine)
endif()

# The module lab_NAME has the lab's own lab.cpp, and so its claims. In place of the student's header stands one that asks a program.
foreach(lab IN ITEMS ask-twice merge rumours)
  string(REPLACE "-" "_" name lab_${lab})
  set(bridges ${PROJECT_SOURCE_DIR}/labs/bridges)
  configure_file(labs/${lab}/lab.cpp ${generated}/${name}/lab.cpp COPYONLY)  # away from the header that lies beside it
  add_library(${name} OBJECT EXCLUDE_FROM_ALL ${generated}/${name}/lab.cpp)
  faultline_common(${name} EXCEPTIONS)
  target_compile_options(${name} PRIVATE -w)  # it is written for students' flags
  target_include_directories(${name} PRIVATE ${bridges}/${lab})
  target_compile_definitions(${name} PRIVATE main=faultline_lab_main)
  faultline_module(${name} OBJECTS ${name} lab_entry USES maelstrom)
  set_property(GLOBAL APPEND PROPERTY FAULTLINE_MODULES module_${name})
endforeach()
add_library(lab_entry OBJECT EXCLUDE_FROM_ALL labs/bridges/entry.cpp)
faultline_common(lab_entry EXCEPTIONS)
add_dependencies(lab_entry faultline_stamp)

# The course project: its nodes, clients and claims.
faultline_room(programs/project FILES *.cpp SEES ${host} tools/host/modules tools/programs/maelstrom)
faultline_module(lab_project OBJECTS tools_programs_project USES maelstrom)
set_property(GLOBAL APPEND PROPERTY FAULTLINE_MODULES module_lab_project)
