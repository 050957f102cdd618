# What other projects link, what is installed, and the packages.

# `engine` has every command of `simulate` behind sim::cli::run, but no protocols: students write them. `faultline` has everything.
get_property(engine_targets GLOBAL PROPERTY FAULTLINE_TARGETS)
list(FILTER engine_targets INCLUDE REGEX "^(sim|viz|tools|protocols_parts)_|_settings$")
get_property(protocol_targets GLOBAL PROPERTY FAULTLINE_SYSTEM_LIBRARIES)
list(APPEND protocol_targets protocols_catalog)
set(linked ${engine_targets})
list(FILTER linked EXCLUDE REGEX "^(tools_view|viz_panels|viz_app)")
list(REVERSE linked)

add_library(engine INTERFACE)
add_library(faultline::engine ALIAS engine)
if(FAULTLINE_COMMAND)
  # The options call the commands, so the linker must see them first. An installed engine has the viewer if its libraries are there.
  list(REMOVE_ITEM linked tools_cli_linked tools_cli)
  target_link_libraries(engine INTERFACE tools_cli_linked tools_cli $<BUILD_INTERFACE:tools_view$<$<NOT:$<BOOL:${FAULTLINE_VIEW}>>:_absent>>
                        $<INSTALL_INTERFACE:faultline::viewer>)
  # Under mpirun, a sweep loads the module with MPI from there.
  target_link_options(engine INTERFACE $<BUILD_INTERFACE:LINKER:-rpath,${CMAKE_LIBRARY_OUTPUT_DIRECTORY}>
                      $<INSTALL_INTERFACE:LINKER:-rpath,$<INSTALL_PREFIX>/lib/faultline>)
endif()
target_link_libraries(engine INTERFACE ${linked} protocols_parts)
add_library(faultline INTERFACE)
add_library(faultline::faultline ALIAS faultline)
target_link_libraries(faultline INTERFACE protocols_catalog protocols engine)
# For a user's module: only the headers. It finds the engine's functions in `simulate`.
add_library(faultline_module INTERFACE)
add_library(faultline::module ALIAS faultline_module)
set_target_properties(faultline_module PROPERTIES EXPORT_NAME module)
target_compile_features(faultline_module INTERFACE cxx_std_20)
target_compile_options(faultline_module INTERFACE -ffp-contract=off)
target_include_directories(faultline_module INTERFACE $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}>
                           $<BUILD_INTERFACE:${PROJECT_BINARY_DIR}/include> $<INSTALL_INTERFACE:${CMAKE_INSTALL_INCLUDEDIR}/faultline>)
add_dependencies(faultline_module faultline_stamp)

# Libraries that a release had under another name.
set(former_targets "")
function(faultline_former_names target)
  foreach(name IN LISTS ARGN)
    add_library(${name} INTERFACE)
    add_library(faultline::${name} ALIAS ${name})
    target_link_libraries(${name} INTERFACE ${target})
  endforeach()
  set(former_targets ${former_targets} ${ARGN} PARENT_SCOPE)
endfunction()
faultline_former_names(sim_consistency sim_judge)
faultline_former_names(sim_shrink sim_explore)
if(FAULTLINE_COMMAND)
  faultline_former_names(engine cli_check cli_drill cli_explore cli_export cli_import cli_linked cli_maelstrom cli_mpirun cli_omp
                         cli_replay cli_sweep cli_view cli_view_absent sim_cli sim_drill sim_guest sim_import sim_lab sim_maelstrom
                         sim_manifests sim_modules sim_mpi sim_os sim_programs_mpi sim_programs_openmp sim_report sim_states
                         sim_store sim_story sim_sweep sim_yaml)
endif()

# The arrows as the build knows them, for the test that reads the includes.
get_property(arrows GLOBAL PROPERTY FAULTLINE_ARROWS)
list(JOIN arrows "\n" arrows)
file(CONFIGURE OUTPUT arrows.txt CONTENT "${arrows}\n" @ONLY)

# As a part of another project, only what that project links is built, and nothing is installed.
if(NOT PROJECT_IS_TOP_LEVEL)
  return()
endif()

include(CMakePackageConfigHelpers)
# After `./faultline demo`, most of what is installed has not been built. The build's own installation into `engine` knows what it needs.
if(FAULTLINE_COMMAND)
  get_property(installed GLOBAL PROPERTY FAULTLINE_MODULES)
  list(APPEND installed ${engine_targets} ${protocol_targets})
  list(TRANSFORM installed REPLACE "(.+)" "\"$<TARGET_FILE:\\1>\"")
  list(JOIN installed " " installed)
  install(CODE "
    foreach(file IN ITEMS ${installed} \"${PROJECT_BINARY_DIR}/manual/simulate.1.gz\")
      if(NOT EXISTS \"\${file}\" AND NOT DEFINED ENV{FAULTLINE_INSTALLS_ITSELF})
        message(STATUS \"Building the modules and libraries that are missing\")
        execute_process(COMMAND \"${CMAKE_COMMAND}\" --build \"${PROJECT_BINARY_DIR}\" --target modules static_libraries manual
                        COMMAND_ERROR_IS_FATAL ANY)
        break()
      endif()
    endforeach()" ALL_COMPONENTS)
endif()

set(package_dir ${CMAKE_INSTALL_LIBDIR}/cmake/faultline)
set(headers ${CMAKE_INSTALL_INCLUDEDIR}/faultline)
install(TARGETS engine faultline_module protocols_parts ${engine_targets} ${former_targets} EXPORT engineTargets COMPONENT engine)
install(EXPORT engineTargets NAMESPACE faultline:: DESTINATION ${package_dir} COMPONENT engine)
install(TARGETS faultline protocols ${protocol_targets} EXPORT faultlineTargets COMPONENT protocols)
install(EXPORT faultlineTargets NAMESPACE faultline:: DESTINATION ${package_dir} COMPONENT protocols)
foreach(component IN ITEMS engine protocols)
  install(CODE "
    set(source \"${PROJECT_SOURCE_DIR}\")
    set(binary \"${PROJECT_BINARY_DIR}\")
    set(destination \"${headers}\")
    set(component ${component})
    include(\"${PROJECT_SOURCE_DIR}/cmake/install-headers.cmake\")" COMPONENT ${component})
endforeach()
configure_package_config_file(cmake/faultlineConfig.cmake.in faultlineConfig.cmake INSTALL_DESTINATION ${package_dir})
# What was written against a release works with every later one.
write_basic_package_version_file(faultlineConfigVersion.cmake COMPATIBILITY AnyNewerVersion)
install(FILES ${PROJECT_BINARY_DIR}/faultlineConfig.cmake ${PROJECT_BINARY_DIR}/faultlineConfigVersion.cmake
        DESTINATION ${package_dir} COMPONENT engine)
add_custom_target(static_libraries ALL DEPENDS ${engine_targets} ${protocol_targets})
if(NOT FAULTLINE_COMMAND)
  return()
endif()

get_property(modules GLOBAL PROPERTY FAULTLINE_MODULES)
install(TARGETS simulate DESTINATION bin COMPONENT engine)
install(TARGETS module_host DESTINATION lib/faultline COMPONENT engine)
install(TARGETS ${modules} DESTINATION lib/faultline COMPONENT engine OPTIONAL)  # the target `libraries` does not wait for them
install(DIRECTORY ${PROJECT_BINARY_DIR}/lib/faultline/bin DESTINATION lib/faultline COMPONENT engine)
install(DIRECTORY tools/programs/servers/compose/images DESTINATION lib/faultline COMPONENT engine)
install(DIRECTORY tools/programs/mpi/runtime/include DESTINATION lib/faultline COMPONENT engine)
install(DIRECTORY tools/programs/openmp/runtime/include DESTINATION lib/faultline/openmp COMPONENT engine)
install(FILES ${PROJECT_BINARY_DIR}/lib/faultline/index.tsv DESTINATION lib/faultline COMPONENT engine)
# Scripts are named, because the permissions of a checkout depend on its owner's umask.
install(DIRECTORY examples labs scenarios DESTINATION share/faultline COMPONENT engine PATTERN "__pycache__" EXCLUDE
        REGEX "/project-election/python$" EXCLUDE
        REGEX "(\\.(py|sh)|/broadcast\\.mjs|/any/node)$" PERMISSIONS OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ GROUP_EXECUTE WORLD_READ WORLD_EXECUTE)
# These files of Python are modules, and no scripts.
install(DIRECTORY labs/project-election/python DESTINATION share/faultline/labs/project-election COMPONENT engine
        PATTERN "__pycache__" EXCLUDE)
# The lessons link to the pages, and these to one another.
install(DIRECTORY docs DESTINATION share/faultline COMPONENT engine)
install(FILES README.md CHANGELOG.md CONTRIBUTING.md LICENSE DESTINATION share/faultline COMPONENT engine)

add_custom_target(demo DEPENDS simulate module_raft)
add_custom_target(modules DEPENDS simulate ${modules})
# `simulate lab` builds the programs of students with an installed engine, which a build tree has in its folder `engine`. `kit` is
# all of it, to give away. `libraries` is what a lab needs at least.
set(install_engine COMMAND ${CMAKE_COMMAND} -E rm -rf engine/share/faultline/labs
                   COMMAND ${CMAKE_COMMAND} -E env FAULTLINE_INSTALLS_ITSELF=1
                           ${CMAKE_COMMAND} --install . --component engine --prefix engine >engine.log)
add_custom_target(libraries ${install_engine} DEPENDS simulate ${engine_targets})
add_custom_target(kit ALL ${install_engine} DEPENDS modules ${engine_targets})

include(cmake/package.cmake)
