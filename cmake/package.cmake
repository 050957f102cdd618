# The completions and the man page, which `simulate` writes itself; and the packages, by CPack.
# Debian's tools want an address. The project has none, so this one is in the reserved domain .invalid.
set(CPACK_PACKAGE_CONTACT "The Faultline maintainers <maintainers@faultline.invalid>" CACHE STRING "Who answers for the packages")
set(manual ${PROJECT_BINARY_DIR}/manual)
add_custom_command(OUTPUT ${manual}/simulate.1.gz DEPENDS simulate cmake/manual.sh CHANGELOG.md VERBATIM
                   COMMAND sh ${PROJECT_SOURCE_DIR}/cmake/manual.sh $<TARGET_FILE:simulate> ${manual} "${CPACK_PACKAGE_CONTACT}")
add_custom_target(manual ALL DEPENDS ${manual}/simulate.1.gz)
add_dependencies(kit manual)
add_dependencies(libraries manual)
install(FILES ${manual}/simulate.1.gz DESTINATION share/man/man1 COMPONENT engine)
install(FILES ${manual}/simulate DESTINATION share/bash-completion/completions COMPONENT engine)
install(FILES ${manual}/_simulate DESTINATION share/zsh/vendor-completions COMPONENT engine)
install(FILES ${manual}/simulate.fish DESTINATION share/fish/vendor_completions.d COMPONENT engine)
file(CONFIGURE OUTPUT ${manual}/copyright CONTENT [[
Copyright 2026 The Faultline contributors

Faultline is under the Apache License, Version 2.0. Its text is in
share/faultline/LICENSE, and on Debian systems also in
/usr/share/common-licenses/Apache-2.0.
]])
install(FILES ${manual}/copyright ${manual}/changelog.gz DESTINATION share/doc/faultline COMPONENT engine)
# Debian wants a package to declare its static programs.
file(CONFIGURE OUTPUT ${manual}/overrides CONTENT [=[
# It is process 1 in users' container images, which need not have a C library.
faultline: statically-linked-binary [usr/lib/faultline/faultline-init]
# The package brings its libraries along, so that it runs on every distribution.
faultline: embedded-library
]=])
install(FILES ${manual}/overrides DESTINATION share/lintian/overrides RENAME faultline COMPONENT engine)

# Only a portable build has packages: ./faultline package.
if(NOT FAULTLINE_BUNDLE)
  return()
endif()
set(CPACK_GENERATOR DEB TGZ)
set(CPACK_PRE_BUILD_SCRIPTS ${PROJECT_SOURCE_DIR}/cmake/bundle.cmake)
set(CPACK_FAULTLINE_ENVIRONMENT ${CMAKE_PREFIX_PATH})
set(CPACK_STRIP_FILES ON)  # modules are bound by their dynamic symbols, and the stamp is data
set(CPACK_PACKAGE_DESCRIPTION "Runs a whole cluster in one thread from one seed, injects faults, and checks
linearizability, convergence and the promises of each protocol.")
set(CPACK_PACKAGE_FILE_NAME faultline-${PROJECT_VERSION}-linux-${CMAKE_SYSTEM_PROCESSOR})
set(CPACK_RESOURCE_FILE_LICENSE ${PROJECT_SOURCE_DIR}/LICENSE)
set(CPACK_INSTALL_CMAKE_PROJECTS ${PROJECT_BINARY_DIR} faultline ALL /)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SECTION devel)
# The .deb can be made without dpkg, which would name the processor.
string(REPLACE x86_64 amd64 architecture ${CMAKE_SYSTEM_PROCESSOR})
string(REPLACE aarch64 arm64 CPACK_DEBIAN_PACKAGE_ARCHITECTURE ${architecture})
set(CPACK_DEBIAN_PACKAGE_DEPENDS "libc6 (>= 2.28)")
# For the viewer's window; and for labs and programs with their own protocols.
set(CPACK_DEBIAN_PACKAGE_RECOMMENDS "libgl1, fonts-dejavu-core, g++ (>= 4:16), cmake (>= 4.4), make, ninja-build")
set(CPACK_DEBIAN_PACKAGE_SUGGESTS "openmpi-bin, python3, nodejs")
include(CPack)
