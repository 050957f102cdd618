# Static libraries: one for each folder.
set_property(GLOBAL PROPERTY FAULTLINE_ARROWS "")
set_property(GLOBAL PROPERTY FAULTLINE_TARGETS "")
set_property(GLOBAL PROPERTY FAULTLINE_DETERMINISTIC "")

# faultline_common(TARGET [EXCEPTIONS]): what all our targets have in common, so that they can share precompiled headers.
function(faultline_common target)
  faultline_warnings(${target})
  target_include_directories(${target} PUBLIC $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}>
                             $<BUILD_INTERFACE:${PROJECT_BINARY_DIR}/include> $<INSTALL_INTERFACE:${CMAKE_INSTALL_INCLUDEDIR}/faultline>)
  target_compile_features(${target} PUBLIC cxx_std_23)
  # A fused multiply-add rounds once where two instructions round twice: the same seed would differ between processors.
  target_compile_options(${target} PUBLIC -ffp-contract=off)
  if(NOT EXCEPTIONS IN_LIST ARGN)
    target_compile_options(${target} PRIVATE -fno-exceptions -fno-rtti ${profile_options})
  endif()
  # A clang++ that writes no times of files into precompiled headers lets ccache keep them for the next checkout.
  target_compile_options(${target} PRIVATE "$<$<CXX_COMPILER_ID:Clang>:SHELL:-Xclang -fno-pch-timestamp>")
endfunction()

# faultline_headers(NAME [EXCEPTIONS] HEADER...): headers that nearly every file of some libraries begins with are read once.
file(CONFIGURE OUTPUT generated/empty.cpp CONTENT "\n")
function(faultline_headers name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "EXCEPTIONS" "" "")
  add_library(faultline_headers_${name} OBJECT EXCLUDE_FROM_ALL ${PROJECT_BINARY_DIR}/generated/empty.cpp)
  faultline_common(faultline_headers_${name} ${ARGN})
  # As <sim/...>, so that the file that CMake writes names no folder of this checkout, and another one finds it in ccache.
  list(TRANSFORM arg_UNPARSED_ARGUMENTS REPLACE "(.+)" "<\\1>")
  target_precompile_headers(faultline_headers_${name} PRIVATE ${arg_UNPARSED_ARGUMENTS})
endfunction()
faultline_headers(author sim/check/spec.hpp)
faultline_headers(judge sim/consistency/judge.hpp)
faultline_headers(run sim/scenario/run.hpp)

# Files that are compiled together: up to twelve of one folder. So a new file changes what is compiled of its own folder only. Of
# a protocol up to 24: its files use the same messages and states, whose functions would otherwise be compiled in each group.
function(faultline_group)
  foreach(file IN LISTS ARGN)
    cmake_path(GET file PARENT_PATH folder)
    cmake_path(RELATIVE_PATH folder BASE_DIRECTORY ${PROJECT_SOURCE_DIR})
    string(REPLACE "/" "_" folder ${folder})
    if(NOT DEFINED files_${folder})
      set(files_${folder} 0)
    endif()
    if(folder MATCHES "^protocols_")
      math(EXPR batch "${files_${folder}} / 24")
    else()
      math(EXPR batch "${files_${folder}} / 12")
    endif()
    math(EXPR files_${folder} "${files_${folder}} + 1")
    set_source_files_properties(${file} PROPERTIES UNITY_GROUP ${folder}_${batch})
  endforeach()
endfunction()

# faultline_arrows(FOLDER folder...): the test `arrows` lets the files of FOLDER include headers of these.
function(faultline_arrows)
  list(JOIN ARGN " " line)
  set_property(GLOBAL APPEND PROPERTY FAULTLINE_ARROWS ${line})
endfunction()

# faultline_as_exported(OUT lib...): the libraries of others, as a static library links them. Whoever uses a package that brings them
# along has neither their CMake files nor their paths. bundled.cmake has a target for all of them.
function(faultline_as_exported out)
  if(FAULTLINE_BUNDLE AND ARGN)
    list(TRANSFORM ARGN REPLACE "(.*(::|/).*)" "$<BUILD_INTERFACE:\\1>")
    list(TRANSFORM ARGN REPLACE ".*faultline::window.*" faultline::window)  # only a program with the viewer links it
    list(APPEND ARGN $<INSTALL_INTERFACE:faultline::bundled>)
  endif()
  set(${out} ${ARGN} PARENT_SCOPE)
endfunction()

# faultline_library(NAME FOLDER path [FILES pattern... | EXCEPT pattern...] [EXTRA file...] [SEES folder...] [LIBRARIES lib...]
#                   [HEADERS name] [EXCEPTIONS] [FAST] [TOGETHER])
#
# The .cpp files of a folder, without its tests. SEES is the whole truth about arrows: it is what the library links, and what the
# test `arrows` lets its files include. LIBRARIES are never seen in our headers. Without EXCEPTIONS it is deterministic code. FAST:
# every event passes through it. TOGETHER: its files are compiled as one.
function(faultline_library name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "EXCEPTIONS;FAST;TOGETHER" "FOLDER;HEADERS" "SEES;LIBRARIES;FILES;EXCEPT;EXTRA")
  set(folder ${PROJECT_SOURCE_DIR}/${arg_FOLDER})
  if(arg_FILES)
    list(TRANSFORM arg_FILES PREPEND ${folder}/)
    file(GLOB sources CONFIGURE_DEPENDS ${arg_FILES})
  else()
    file(GLOB_RECURSE sources CONFIGURE_DEPENDS RELATIVE ${folder} ${folder}/*.cpp)
    foreach(pattern IN ITEMS tests/ LISTS arg_EXCEPT)
      list(FILTER sources EXCLUDE REGEX "^${pattern}")
    endforeach()
    list(TRANSFORM sources PREPEND ${folder}/)
  endif()
  faultline_group(${sources})
  if(arg_TOGETHER)
    set_source_files_properties(${sources} PROPERTIES UNITY_GROUP ${name})
  endif()
  if(NOT sources)
    set(sources ${PROJECT_BINARY_DIR}/generated/empty.cpp)
  endif()

  add_library(${name} STATIC EXCLUDE_FROM_ALL ${sources} ${arg_EXTRA})
  add_library(faultline::${name} ALIAS ${name})
  set_target_properties(${name} PROPERTIES UNITY_BUILD ${FAULTLINE_UNITY} UNITY_BUILD_MODE GROUP)
  if(arg_EXCEPTIONS)
    faultline_common(${name} EXCEPTIONS)
  else()
    faultline_common(${name})
    set_property(GLOBAL APPEND PROPERTY FAULTLINE_DETERMINISTIC ${name})
  endif()
  if(arg_HEADERS)
    target_precompile_headers(${name} REUSE_FROM faultline_headers_${arg_HEADERS})
  endif()
  if(arg_FAST)
    faultline_optimise(${name} -O2)
  endif()
  faultline_arrows(${arg_FOLDER} ${arg_SEES})
  list(TRANSFORM arg_SEES REPLACE "/" "_")
  faultline_as_exported(libraries ${arg_LIBRARIES})
  target_link_libraries(${name} PUBLIC ${arg_SEES} PRIVATE ${libraries})
  set_property(GLOBAL APPEND PROPERTY FAULTLINE_TARGETS ${name})
endfunction()
