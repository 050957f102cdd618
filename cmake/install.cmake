# What is installed, and the packages.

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
install(TARGETS engine faultline_module protocols_parts ${engine_targets} EXPORT engineTargets COMPONENT engine)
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
set(installed_window_prefix "")
if(FAULTLINE_VIEW AND NOT FAULTLINE_WINDOW_FOUND AND NOT FAULTLINE_BUNDLE)
  set(installed_window_prefix ${FAULTLINE_IMGUI_HEADERS}/..)
endif()
configure_package_config_file(cmake/faultlineConfig.cmake.in faultlineConfig.cmake INSTALL_DESTINATION ${package_dir})
# What was written against a release works with every later one.
write_basic_package_version_file(faultlineConfigVersion.cmake COMPATIBILITY AnyNewerVersion)
install(FILES ${PROJECT_BINARY_DIR}/faultlineConfig.cmake ${PROJECT_BINARY_DIR}/faultlineConfigVersion.cmake cmake/compiler.cmake
        DESTINATION ${package_dir} COMPONENT engine)
if(FAULTLINE_BUNDLE)
  configure_file(cmake/bundled.cmake.in bundled.cmake @ONLY)
  install(FILES ${PROJECT_BINARY_DIR}/bundled.cmake DESTINATION ${package_dir} COMPONENT engine)
else()
  install(FILES cmake/window.cmake DESTINATION ${package_dir} COMPONENT engine)
endif()
add_custom_target(static_libraries ALL DEPENDS ${engine_targets} ${protocol_targets})
if(NOT FAULTLINE_COMMAND)
  return()
endif()

get_property(modules GLOBAL PROPERTY FAULTLINE_MODULES)
install(TARGETS simulate DESTINATION bin COMPONENT engine)
install(TARGETS module_host DESTINATION lib/faultline COMPONENT engine)
install(TARGETS ${modules} DESTINATION lib/faultline COMPONENT engine OPTIONAL)  # the target `libraries` does not wait for them
install(DIRECTORY ${PROJECT_BINARY_DIR}/lib/faultline/bin DESTINATION lib/faultline COMPONENT engine)
install(DIRECTORY tools/programs/compose/images DESTINATION lib/faultline COMPONENT engine)
install(DIRECTORY tools/parallel/mpi/runtime/include DESTINATION lib/faultline COMPONENT engine)
install(DIRECTORY tools/parallel/openmp/runtime/include DESTINATION lib/faultline/openmp COMPONENT engine)
install(FILES ${PROJECT_BINARY_DIR}/lib/faultline/index.tsv DESTINATION lib/faultline COMPONENT engine)
# Scripts are named, because the permissions of a checkout depend on its owner's umask.
install(DIRECTORY examples labs scenarios DESTINATION share/faultline COMPONENT engine PATTERN "__pycache__" EXCLUDE
        REGEX "/project-election/(editions/1/)?python$|/servers/orders$" EXCLUDE
        REGEX "(\\.(py|sh)|/broadcast\\.mjs|/any/node)$" PERMISSIONS OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ GROUP_EXECUTE WORLD_READ WORLD_EXECUTE)
# These files of Python are modules, and no scripts.
foreach(folder labs/project-election/python labs/project-election/editions/1/python examples/servers/orders)
  install(DIRECTORY ${folder}/ DESTINATION share/faultline/${folder} COMPONENT engine PATTERN "__pycache__" EXCLUDE)
endforeach()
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
