# Every test is a test of ctest: a Catch2 case, a script, or a whole outside project.
# A script exits 0 when it passed, 77 when it cannot run here, anything else when it failed.
# `./faultline test` leaves the labels `long`, `mutants`, `pages` and `labs` to --all and to the gates. A script is long if tests/long.txt
# names it, and a Catch2 case by the tag [long].
include(Catch)

# The last line of a Catch2 case that lacks its data and has not failed: tests/support/real_data.hpp.
set(faultline_skipped_case "Nothing failed, but something was skipped.$")
set(faultline_timeout 300)
if(FAULTLINE_SANITIZE)
  set(faultline_timeout 1500)
endif()
# All programs of faultline_catch_tests.
add_custom_target(catch_tests)

# Most of a test's compile time is in these headers, and hardly any test goes without them.
faultline_headers(tests EXCEPTIONS tests/unit/catch.hpp sim/consistency/judge.hpp sim/scenario/run.hpp)
function(faultline_test_options target)
  target_link_libraries(${target} PRIVATE Catch2::Catch2)
  target_compile_definitions(${target} PRIVATE FAULTLINE_SOURCE_DIR=".")
  # The sanitizers watch the libraries. The tests themselves are compiled without them, in half the time.
  if(FAULTLINE_SANITIZE)
    target_compile_options(${target} PRIVATE -fno-sanitize=all)
  endif()
  # A program would get -fPIE, which the precompiled headers do not have.
  set_target_properties(${target} PROPERTIES POSITION_INDEPENDENT_CODE OFF)
  target_compile_options(${target} PRIVATE -fPIC)
endfunction()
faultline_test_options(faultline_headers_tests)

# faultline_catch_program(NAME SOURCE...)
function(faultline_catch_program name)
  add_executable(${name} ${ARGN})
  faultline_common(${name} EXCEPTIONS)
  faultline_test_options(${name})
  target_link_libraries(${name} PRIVATE Catch2::Catch2WithMain)
  target_precompile_headers(${name} REUSE_FROM faultline_headers_tests)
endfunction()

# faultline_has_long_case(OUT SOURCE...)
function(faultline_has_long_case out)
  set(${out} FALSE PARENT_SCOPE)
  foreach(source IN LISTS ARGN)
    file(STRINGS ${source} tagged REGEX "\\[long\\]" LIMIT_COUNT 1)
    if(tagged)
      set(${out} TRUE PARENT_SCOPE)
    endif()
  endforeach()
endfunction()

# faultline_catch_tests(NAME FILES pattern... [USES module...] [PREFIX text] [TOGETHER])
#
# One Catch2 program of all files that match. Each case is a test of its own, so that `ctest -j` can balance them. The program loads
# other systems as `simulate` does. TOGETHER: the files are compiled as one.
function(faultline_catch_tests name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "TOGETHER" "PREFIX" "FILES;USES")
  file(GLOB sources CONFIGURE_DEPENDS ${arg_FILES})
  if(NOT sources)
    return()
  endif()
  faultline_catch_program(${name} ${sources})
  faultline_hosted(${name} ${arg_USES})
  add_dependencies(catch_tests ${name})
  if(arg_TOGETHER)
    set_target_properties(${name} PROPERTIES UNITY_BUILD ${FAULTLINE_UNITY} UNITY_BUILD_BATCH_SIZE 0)
  endif()
  # A name that the filter of Catch2 2 cannot match back must fail and not pass for want of a test; Catch2 3 fails by itself.
  set(strict "")
  if(Catch2_VERSION VERSION_LESS 3)
    set(strict EXTRA_ARGS --warn NoTests)
  endif()
  set(properties TIMEOUT ${faultline_timeout} SKIP_REGULAR_EXPRESSION ${faultline_skipped_case})
  set(alike ${strict} WORKING_DIRECTORY ${PROJECT_SOURCE_DIR} TEST_PREFIX "${arg_PREFIX}")
  # Catch2 warns of a list without cases. A program's first long case runs with the others until CMake configures again.
  faultline_has_long_case(has_long_case ${sources})
  if(has_long_case)
    catch_discover_tests(${name} ${alike} TEST_SPEC "~[long]" PROPERTIES ${properties} LABELS ${name})
    math(EXPR long_timeout "3 * ${faultline_timeout}")  # as long scripts have
    catch_discover_tests(${name} ${alike} TEST_SPEC "[long]" PROPERTIES TIMEOUT ${long_timeout} SKIP_REGULAR_EXPRESSION
                         ${faultline_skipped_case} LABELS long)
  else()
    catch_discover_tests(${name} ${alike} PROPERTIES ${properties} LABELS ${name})
  endif()
endfunction()

# A script of POSIX sh, run in the source folder so that it can name scenarios as a reader would.
function(faultline_script_test name script)
  add_test(NAME ${name} COMMAND sh ${script} ${ARGN} WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
  set_tests_properties(${name} PROPERTIES SKIP_RETURN_CODE 77 TIMEOUT ${faultline_timeout} ENVIRONMENT
    "COLUMNS=80;FAULTLINE_ENGINE=none;FAULTLINE_SOURCE_DIR=${PROJECT_SOURCE_DIR};FAULTLINE_BUILD_DIR=${PROJECT_BINARY_DIR};SIMULATE=$<TARGET_FILE:simulate>")
endfunction()
