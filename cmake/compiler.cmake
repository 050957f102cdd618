# Refuses a compiler that is too old, for Faultline itself and for a project that finds an installed one. The playground takes the
# clang that its Emscripten brings.
if((CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 16) OR
   (CMAKE_CXX_COMPILER_ID STREQUAL "Clang" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 22 AND NOT EMSCRIPTEN))
  message(FATAL_ERROR "Faultline needs g++ 16 or clang 22, and ${CMAKE_CXX_COMPILER} is ${CMAKE_CXX_COMPILER_VERSION}. "
                      "conda-forge has g++ 16 in its package gxx.")
endif()
