# tools/programs: users' programs under a seed.

# ---- The tracer, and the Linux that programs meet.
faultline_library(tools_programs_ptrace FOLDER tools/programs/ptrace EXCEPTIONS LIBRARIES ${seccomp} SEES sim/core tools/host/os)
target_include_directories(tools_programs_ptrace SYSTEM PRIVATE ${FAULTLINE_SECCOMP_HEADERS})
faultline_library(tools_programs_linux FOLDER tools/programs/linux EXCEPTIONS LIBRARIES fmt::fmt ${libc_parts}
                  SEES sim/core tools/host/os tools/host/symbols tools/programs/ptrace)
# With the headers of glibc 2.28, <sys/mount.h> cannot follow <linux/aio_abi.h>.
set_source_files_properties(tools/programs/linux/pid_namespace.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
set(linux sim/core tools/host/os tools/programs/ptrace tools/programs/linux)
faultline_library(tools_programs_rootfs FOLDER tools/programs/rootfs EXCEPTIONS SEES ${linux})
faultline_library(tools_programs_guest FOLDER tools/programs/guest EXCEPTIONS LIBRARIES fmt::fmt
                  SEES ${linux} tools/programs/rootfs)
faultline_arrows(tools/programs/guest sim/check)  # only the headers of remarks
set(guest tools/programs/ptrace tools/programs/linux tools/programs/rootfs tools/programs/guest)
list(TRANSFORM guest REPLACE "/" "_" OUTPUT_VARIABLE guest_libraries)

# ---- What their clients ask.
faultline_room(programs/workloads SEES ${engine})
set(workloads tools/programs/workloads)

# ---- Nodes in any language: the protocols `maelstrom` and `maelstrom-service`, the command, and the labs that programs can solve.
set(of_command command.cpp onlooker.cpp results.cpp scenario.cpp)
faultline_command(programs/maelstrom EXCEPT ${of_command} SEES sim/history ${guest} ${workloads})
faultline_module(maelstrom OBJECTS ${guest_libraries} tools_programs_workloads tools_programs_maelstrom
                 USES tool_check tool_symbols LIBRARIES ${seccomp})
set_property(GLOBAL APPEND PROPERTY FAULTLINE_MODULES module_maelstrom)
faultline_room_system(maelstrom programs)
faultline_library(tools_programs_maelstrom_command FOLDER tools/programs/maelstrom FILES ${of_command} ${room}
                  SEES ${search} tools/programs/maelstrom)
faultline_tool(maelstrom OBJECTS tools_programs_maelstrom_command USES maelstrom tool_search)

# ---- Real servers: the protocol `servers`, and the program that is the machine of each of its nodes.
faultline_room(programs/http SEES sim/core)
faultline_room(programs/servers FILES *.cpp SEES tools/programs/http ${host} tools/images ${guest} ${workloads})
faultline_module(servers OBJECTS tools_programs_servers tools_programs_http USES maelstrom tool_images)
set_property(GLOBAL APPEND PROPERTY FAULTLINE_MODULES module_servers)
faultline_room_system(servers programs)
faultline_command(programs/compose SEES ${search} tools/programs/http tools/images tools/manifests tools/manifests/yaml
                  tools/programs/servers ${guest})
faultline_tool(test OBJECTS tools_programs_compose USES servers tool_images tool_manifests tool_search)
file(GLOB images CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR}/tools/programs/compose tools/programs/compose/images/*.sh)
foreach(image IN LISTS images)
  configure_file(tools/programs/compose/${image} lib/faultline/${image} COPYONLY)
endforeach()
if(NOT FAULTLINE_PROCESSOR STREQUAL "other")
  faultline_library(tools_programs_servers_machine FOLDER tools/programs/servers/machine EXCEPTIONS EXCEPT init.cpp main.cpp voidstar.cpp
                    LIBRARIES ${dw} ${expat} nlohmann_json::nlohmann_json SEES sim/core tools/host/os tools/host/symbols ${guest})
  target_include_directories(tools_programs_servers_machine SYSTEM PRIVATE ${FAULTLINE_DW_HEADERS})
  if(FAULTLINE_HAS_EXPAT)
    target_include_directories(tools_programs_servers_machine SYSTEM PRIVATE ${FAULTLINE_EXPAT_HEADERS})
    target_compile_definitions(tools_programs_servers_machine PRIVATE FAULTLINE_HAS_EXPAT)
  endif()
  add_executable(faultline-machine EXCLUDE_FROM_ALL tools/programs/servers/machine/main.cpp)
  faultline_common(faultline-machine EXCEPTIONS)
  target_link_libraries(faultline-machine PRIVATE tools_programs_servers_machine)
  if(FAULTLINE_SANITIZE)
    target_compile_definitions(faultline-machine PRIVATE FAULTLINE_SANITIZED)
  endif()
  set_target_properties(faultline-machine PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/lib/faultline)
  add_dependencies(module_servers faultline-machine)
  set_property(GLOBAL APPEND PROPERTY FAULTLINE_MODULES faultline-machine)
  # Users' programs load it, so it depends on no other library.
  add_library(voidstar MODULE EXCLUDE_FROM_ALL tools/programs/servers/machine/voidstar.cpp ${processor_folder}/bare/system_call.cpp)
  faultline_common(voidstar EXCEPTIONS)
  target_compile_options(voidstar PRIVATE -fno-sanitize=all -fno-stack-protector -fno-exceptions)
  target_link_options(voidstar PRIVATE -fno-sanitize=all -nostdlib)
  set_target_properties(voidstar PROPERTIES LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/lib/faultline)
  add_dependencies(faultline-machine voidstar)
  set_property(GLOBAL APPEND PROPERTY FAULTLINE_MODULES voidstar)
  # It runs in users' images, so it is static and has no C library. The project's own flags would need one.
  add_executable(faultline-init EXCLUDE_FROM_ALL tools/programs/servers/machine/init.cpp ${processor_folder}/bare/system_call.cpp
                 ${processor_folder}/bare/start.cpp)
  target_include_directories(faultline-init PRIVATE ${PROJECT_SOURCE_DIR})
  target_compile_options(faultline-init PRIVATE -fno-sanitize=all -fno-stack-protector -fno-exceptions -fno-builtin -fno-lto)
  target_link_options(faultline-init PRIVATE -fno-sanitize=all -nostdlib -static)
  set_target_properties(faultline-init PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/lib/faultline SKIP_BUILD_RPATH ON
                                                  INSTALL_RPATH "" POSITION_INDEPENDENT_CODE OFF)
  add_dependencies(faultline-machine faultline-init)
  set_property(GLOBAL APPEND PROPERTY FAULTLINE_MODULES faultline-init)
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
faultline_room(programs/project FILES *.cpp SEES ${host} tools/programs/maelstrom ${workloads})
faultline_arrows(tools/programs/project sim/modules)
faultline_module(lab_project OBJECTS tools_programs_project USES maelstrom)
set_property(GLOBAL APPEND PROPERTY FAULTLINE_MODULES module_lab_project)
