# Nodes in any language: the protocols `maelstrom` and `maelstrom-service`, the command, and the labs that programs can solve.
faultline_library(sim_guest FOLDER sim/guest EXCEPTIONS SEES sim/core)
faultline_library(sim_maelstrom FOLDER sim/maelstrom ${room} SEES ${host} sim/history sim/guest)
faultline_library(cli_maelstrom FOLDER sim/cli FILES maelstrom*.cpp ${room} SEES ${host} ${search} sim/history sim/maelstrom)
faultline_module(maelstrom OBJECTS sim_guest sim_maelstrom USES tool_check)
set_property(GLOBAL APPEND PROPERTY FAULTLINE_MODULES module_maelstrom)
faultline_room_system(maelstrom programs)
faultline_tool(maelstrom OBJECTS cli_maelstrom USES maelstrom tool_search)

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
