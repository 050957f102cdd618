# Files that the build writes: the stamp of the headers, and the commit.
set(generated ${PROJECT_BINARY_DIR}/generated)
set(stamp_header ${PROJECT_BINARY_DIR}/include/sim/stamp.hpp)
# It runs in every build, and touches only what has changed.
add_custom_target(faultline_stamp
  COMMAND ${CMAKE_COMMAND} -DSOURCE=${PROJECT_SOURCE_DIR} -DBINARY=${PROJECT_BINARY_DIR} -P ${PROJECT_SOURCE_DIR}/cmake/stamp.cmake
  BYPRODUCTS ${stamp_header} ${generated}/stamp.cpp ${generated}/version.cpp COMMENT "Stamping")
# Every module has this object, so that the stamp can be read in its file.
add_library(faultline_stamped OBJECT EXCLUDE_FROM_ALL ${generated}/stamp.cpp)
add_dependencies(faultline_stamped faultline_stamp)

# faultline_embed(TARGET FILE): the text of a file of the sources, as a raw string literal: #include "FILE.inc".
function(faultline_embed target file)
  file(READ ${PROJECT_SOURCE_DIR}/${file} text)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${file})
  file(WRITE ${generated}/embed.tmp "R\"embedded(${text})embedded\"\n")
  configure_file(${generated}/embed.tmp ${generated}/embedded/${file}.inc COPYONLY)
  target_include_directories(${target} PRIVATE ${generated}/embedded)
endfunction()
