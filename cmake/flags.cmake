# How everything is compiled.
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
# A build tree has the layout of an installation.
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
set(CMAKE_ARCHIVE_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/lib)
set(CMAKE_LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/lib/faultline)
# A static library does not wait for those that it uses, and a program is not linked again when a module changes.
set(CMAKE_OPTIMIZE_DEPENDENCIES ON)
set(CMAKE_LINK_DEPENDS_NO_SHARED ON)
# Libraries outside of the usual folders are found at run time too.
set(CMAKE_INSTALL_RPATH_USE_LINK_PATH ON)
# There are no C++ modules. A scan for them would read each source twice, and rule out unity builds.
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)

# The same objects go into the static libraries and into the modules.
if(FAULTLINE_COMMAND OR NOT DEFINED CMAKE_POSITION_INDEPENDENT_CODE)
  set(CMAKE_POSITION_INDEPENDENT_CODE ON)
endif()
include(CheckPIESupported)
check_pie_supported()
add_compile_options(-fno-semantic-interposition -fvisibility-inlines-hidden)
add_link_options(LINKER:-z,relro LINKER:-z,now)

# Asserts guard our own invariants and stay on in every build, also as a part of another project.
add_compile_options(-UNDEBUG)
if(PROJECT_IS_TOP_LEVEL)
  if(NOT CMAKE_BUILD_TYPE)
    set(CMAKE_BUILD_TYPE Release CACHE STRING "" FORCE)
  endif()
  find_program(CCACHE ccache)
  if(CCACHE AND NOT CMAKE_CXX_COMPILER_LAUNCHER)
    set(CMAKE_CXX_COMPILER_LAUNCHER sh ${PROJECT_SOURCE_DIR}/cmake/launch.sh ${PROJECT_SOURCE_DIR})
  endif()
endif()
if(FAULTLINE_QUICK)
  # No -g: it doubles the build.
  set(CMAKE_CXX_FLAGS_RELEASE "-O1")
  set(CMAKE_CXX_FLAGS_RELWITHDEBINFO "-O1 -g1 -fno-omit-frame-pointer")
endif()
# g++ collects its garbage from 128 MiB on, which a precompiled header fills at once. This changes no code.
add_compile_options($<$<CXX_COMPILER_ID:GNU>:--param=ggc-min-heapsize=786432>)
# No binary names the folder in which it was built: `assert` would write it into each.
add_compile_options(-ffile-prefix-map=${PROJECT_SOURCE_DIR}=.)
if(FAULTLINE_SANITIZE)
  # Without RTTI in the engine there is nothing that the vptr check could read.
  add_compile_options(-fsanitize=${FAULTLINE_SANITIZE} -fno-sanitize=vptr -fno-sanitize-recover=all)
  # AddressSanitizer reports what these three would, as soon as the memory is touched. They cost a quarter of the build.
  add_compile_options(-fno-sanitize=null,alignment,object-size)
  add_link_options(-fsanitize=${FAULTLINE_SANITIZE})
endif()

# For the deterministic code, if it is optimised by a profile. `./faultline tune` makes one.
set(profile_options "")
if(FAULTLINE_PROFILE AND NOT CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  message(FATAL_ERROR "FAULTLINE_PROFILE needs g++")
elseif(FAULTLINE_PROFILE STREQUAL "generate")
  set(profile_options -O2 -fno-plt -Wno-error -fprofile-generate)
  add_link_options(-fprofile-generate)
elseif(FAULTLINE_PROFILE STREQUAL "use")
  # What the training has not reached, or what was edited since, is optimised as without a profile.
  set(profile_options -O2 -fno-plt -Wno-error -fprofile-use -fprofile-partial-training -Wno-missing-profile -Wno-coverage-mismatch)
elseif(FAULTLINE_PROFILE)
  message(FATAL_ERROR "FAULTLINE_PROFILE is \"${FAULTLINE_PROFILE}\", expected generate, use or nothing")
endif()

# faultline_optimise(TARGET FLAG): for hot code, which FAULTLINE_QUICK would leave at -O1.
function(faultline_optimise target flag)
  if(FAULTLINE_QUICK)
    target_compile_options(${target} PRIVATE $<$<CONFIG:Release>:${flag}>)
  endif()
endfunction()

function(faultline_warnings target)
  target_compile_options(${target} PRIVATE -Wall -Wextra -Wconversion -Wshadow $<$<BOOL:${FAULTLINE_WERROR}>:-Werror>)
  # These three are guesses of the optimiser, which differ between processors and between releases of one compiler.
  target_compile_options(${target} PRIVATE
                         "$<$<CXX_COMPILER_ID:GNU>:-Wno-error=array-bounds;-Wno-error=stringop-overflow;-Wno-error=stringop-overread>")
endfunction()
