# What users' programs are built with, and what runs them.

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

file(CREATE_LINK ${PROJECT_SOURCE_DIR}/examples ${PROJECT_BINARY_DIR}/share/faultline/examples SYMBOLIC)
