# The tests of the engine and the tools. Those of a system lie in its folder. cmake/testing.cmake has the functions.

# Each file of unit/ belongs to a program, by the first word of its name.
file(GLOB engine_tests CONFIGURE_DEPENDS unit/*_test.cpp)
set(of_checkers "/unit/(check|history)_[^/]*$")
set(of_tools "/unit/(cap|cli|compare|explore|export|node_names|omp|os|report|run|store|story|sweep|symbols|timeline|viz)_[^/]*$")
set(check_tests ${engine_tests})
set(tool_tests ${engine_tests})
list(FILTER check_tests INCLUDE REGEX ${of_checkers})
list(FILTER tool_tests INCLUDE REGEX ${of_tools})
list(FILTER engine_tests EXCLUDE REGEX "${of_checkers}|${of_tools}|/(states|seats)_[^/]*$")
faultline_catch_tests(unit_tests FILES ${engine_tests} USES raft)
faultline_catch_tests(check_tests FILES ${check_tests} USES tool_check)
faultline_catch_tests(tool_tests FILES ${tool_tests} USES tool_export tool_check tool_symbols part_kv)
faultline_catch_tests(states_tests FILES unit/states_*test.cpp USES tool_search)
faultline_catch_tests(seats_tests FILES unit/seats_test.cpp USES raft)
faultline_catch_tests(maelstrom_tests FILES maelstrom/*_test.cpp USES maelstrom)
target_sources(tool_tests PRIVATE $<TARGET_OBJECTS:viz_model>)
# Tests of one topic are compiled together: most of their time goes into the same headers. The tests of the checkers stay apart,
# because their helpers have the same names.
foreach(topic core disk engine explore export faults random run scenario sweep viz world)
  file(GLOB files CONFIGURE_DEPENDS unit/${topic}_*_test.cpp)
  set_source_files_properties(${files} PROPERTIES UNITY_GROUP ${topic})
endforeach()
set_target_properties(unit_tests tool_tests PROPERTIES UNITY_BUILD ${FAULTLINE_UNITY} UNITY_BUILD_MODE GROUP)

# The whole command, linked from the static libraries as another project would.
add_executable(simulate_linked linked.cpp)
target_link_libraries(simulate_linked PRIVATE faultline)
faultline_warnings(simulate_linked)

# A user's module whose protocols crash.
add_library(crashing MODULE support/crashing.cpp)
target_link_libraries(crashing PRIVATE faultline::module)
set_target_properties(crashing PROPERTIES PREFIX "" LIBRARY_OUTPUT_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR})
faultline_warnings(crashing)

# A test for each planted bug. A new scenario is enough: no test needs to be written for it.
add_executable(mutants mutants.cpp)
target_link_libraries(mutants PRIVATE faultline)
target_compile_definitions(mutants PRIVATE FAULTLINE_SOURCE_DIR=".")
faultline_warnings(mutants)
file(GLOB planted CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/scenarios/mutants/*.json)
foreach(scenario IN LISTS planted)
  cmake_path(GET scenario STEM stem)
  add_test(NAME "mutant: ${stem}" COMMAND mutants ${stem} WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
  set_tests_properties("mutant: ${stem}" PROPERTIES TIMEOUT 300 LABELS "mutants;sweeps")
endforeach()

# tests/cli/*.sh drive the command; $SIMULATE is its path.
file(GLOB scripts CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} cli/*.sh)
if(TARGET simulate)
  foreach(script IN LISTS scripts)
    cmake_path(GET script STEM stem)
    faultline_script_test(cli.${stem} ${CMAKE_CURRENT_SOURCE_DIR}/${script})
    set_tests_properties(cli.${stem} PROPERTIES LABELS cli)
  endforeach()
  # Most of their time goes into thousands of runs, which a build with sanitizers leaves out.
  foreach(stem IN ITEMS mutants progress shrink sweep why)
    set_tests_properties(cli.${stem} PROPERTIES LABELS "cli;sweeps")
  endforeach()
  set_tests_properties(cli.soak cli.sweep_ranks PROPERTIES LABELS "cli;sweeps;long")
endif()

# The two promises to the users of releases. tests/released has what each release stored and offered.
set(released ${CMAKE_CURRENT_SOURCE_DIR}/released)
set(shards 8)
foreach(shard RANGE 1 ${shards})
  faultline_script_test(released.runs.${shard} ${released}/runs.sh ${shard} ${shards})
  set_tests_properties(released.runs.${shard} PROPERTIES LABELS sweeps)
endforeach()
foreach(release IN ITEMS bf226ca6 5d909112 47324dfe)
  foreach(part IN ITEMS stored view interface calls)
    faultline_script_test(released.${part}.${release} ${released}/${part}.sh ${release})
  endforeach()
  file(GLOB folders CONFIGURE_DEPENDS RELATIVE ${released}/${release}/labs ${released}/${release}/labs/*)
  foreach(lab IN LISTS folders)
    faultline_script_test(released.labs.${release}.${lab} ${released}/labs.sh ${release} ${lab})
    set_tests_properties(released.labs.${release}.${lab} PROPERTIES LABELS long)
  endforeach()
endforeach()
faultline_script_test(released.programs.47324dfe ${released}/calls.sh 47324dfe programs)
faultline_script_test(released.mpi.47324dfe ${released}/mpi.sh 47324dfe)
set_tests_properties(released.programs.47324dfe released.mpi.47324dfe PROPERTIES LABELS long)
# A module that is built without the sanitizers does not fit a program that has them.
if(NOT FAULTLINE_SANITIZE)
  faultline_script_test(released.headers.47324dfe ${released}/headers.sh 47324dfe ${CMAKE_COMMAND} ${CMAKE_CXX_COMPILER})
  set_tests_properties(released.headers.47324dfe PROPERTIES LABELS long)
endif()

# Whatever Faultline writes, it reads: the trace and the bundle of each stock scenario.
foreach(shard RANGE 1 ${shards})
  foreach(length IN ITEMS short long)
    faultline_script_test(stored.${length}.${shard} ${CMAKE_CURRENT_SOURCE_DIR}/stored/round_trip.sh ${length} ${shard} ${shards})
  endforeach()
  set_tests_properties(stored.short.${shard} PROPERTIES LABELS sweeps)
  set_tests_properties(stored.long.${shard} PROPERTIES LABELS "sweeps;long" TIMEOUT 900)
endforeach()

# The labs: a test for the solutions of each, right and wrong. Their lessons are tested as pages. Each builds programs.
file(GLOB labs CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR}/labs ${PROJECT_SOURCE_DIR}/labs/*/lab.json)
if(TARGET simulate)
  foreach(lab IN LISTS labs)
    cmake_path(GET lab PARENT_PATH lab)
    faultline_script_test(lab.${lab} ${CMAKE_CURRENT_SOURCE_DIR}/labs/lab.sh ${lab})
    set_tests_properties(lab.${lab} PROPERTIES LABELS labs TIMEOUT 900 PROCESSORS 2)
  endforeach()
  foreach(case IN ITEMS "ask-twice;python;4" "ask-twice;go;4" "merge;python;2" "merge;go;2" "merge;any;2" "rumours;python;4" "rumours;go;4")
    list(SUBLIST case 0 2 name)
    list(JOIN name "." name)
    faultline_script_test(lab.${name} ${CMAKE_CURRENT_SOURCE_DIR}/labs/language.sh ${case})
    set_tests_properties(lab.${name} PROPERTIES LABELS labs TIMEOUT 900)
  endforeach()
  faultline_script_test(labs.keys ${CMAKE_CURRENT_SOURCE_DIR}/labs/keys.sh)
  set_tests_properties(cli.lab cli.lab_crashes cli.lab_hunts cli.lab_statics PROPERTIES LABELS labs TIMEOUT 900)
endif()

# The pages: a test for the commands of each, and one for what they must not leave out.
file(GLOB_RECURSE pages CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR} ${PROJECT_SOURCE_DIR}/docs/*.md
     ${PROJECT_SOURCE_DIR}/labs/*/lesson.md)
if(TARGET simulate)
  foreach(page IN ITEMS README.md LISTS pages)
    file(STRINGS ${PROJECT_SOURCE_DIR}/${page} commands REGEX "^```sh$")
    if(commands)
      faultline_script_test(page.${page} ${CMAKE_CURRENT_SOURCE_DIR}/pages/page.sh ${page})
      set_tests_properties(page.${page} PROPERTIES LABELS pages)
      if(page MATCHES "^labs/")
        set_tests_properties(page.${page} PROPERTIES LABELS labs TIMEOUT 900)
      endif()
    endif()
  endforeach()
  faultline_script_test(pages.control ${CMAKE_CURRENT_SOURCE_DIR}/pages/page.sh --control)
  faultline_script_test(pages.complete ${CMAKE_CURRENT_SOURCE_DIR}/pages/complete.sh)
  faultline_script_test(pages.museum ${CMAKE_CURRENT_SOURCE_DIR}/pages/museum.sh)
  set_tests_properties(pages.control pages.museum pages.complete PROPERTIES LABELS pages)
endif()

# Plain language in the lessons of the labs.
add_executable(language language.cpp)
target_compile_features(language PRIVATE cxx_std_20)
faultline_warnings(language)
add_test(NAME language COMMAND language labs WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
add_test(NAME language.control COMMAND language --control)

if(FAULTLINE_VIEW)
  add_subdirectory(viz)
else()
  add_test(NAME viz COMMAND sh -c "echo 'SKIPPED: this build has no viewer'; exit 77")
  set_tests_properties(viz PROPERTIES SKIP_RETURN_CODE 77)
endif()

# tests/bench/*.cpp: a binary each, which ctest only starts (`--smoke`: a moment's work, to see that it still runs).
file(GLOB benches CONFIGURE_DEPENDS bench/*.cpp)
foreach(bench IN LISTS benches)
  cmake_path(GET bench STEM stem)
  add_executable(bench_${stem} ${bench})
  target_link_libraries(bench_${stem} PRIVATE faultline fmt::fmt)
  target_include_directories(bench_${stem} PRIVATE ${PROJECT_SOURCE_DIR})
  target_compile_definitions(bench_${stem} PRIVATE FAULTLINE_SOURCE_DIR=".")
  faultline_warnings(bench_${stem})
  add_test(NAME bench.${stem} COMMAND bench_${stem} --smoke WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
  set_tests_properties(bench.${stem} PROPERTIES TIMEOUT 60 LABELS bench)
endforeach()

# tests/fuzz/*.cpp: a fuzzer each, where libFuzzer is (the preset asan); CI lets each run for a while.
if(FAULTLINE_SANITIZE MATCHES fuzzer)
  file(GLOB fuzzers CONFIGURE_DEPENDS fuzz/*.cpp)
  foreach(fuzzer IN LISTS fuzzers)
    cmake_path(GET fuzzer STEM stem)
    add_executable(fuzz_${stem} ${fuzzer})
    target_link_libraries(fuzz_${stem} PRIVATE sim_history sim_export sim_scenario)
    if(stem STREQUAL "runs")
      target_link_libraries(fuzz_${stem} PRIVATE protocols_catalog)
    elseif(stem STREQUAL "manifests")
      target_link_libraries(fuzz_${stem} PRIVATE tools_manifests)
    elseif(stem STREQUAL "baselines")
      target_sources(fuzz_${stem} PRIVATE ../tools/drill/baseline.cpp ../tools/drill/rules.cpp)
    elseif(stem STREQUAL "arrivals")
      target_link_libraries(fuzz_${stem} PRIVATE tools_host_files)
    elseif(stem STREQUAL "compiler_words")
      target_sources(fuzz_${stem} PRIVATE ../tools/programs/cc/request.cpp)
      target_link_libraries(fuzz_${stem} PRIVATE tools_host_os)
    elseif(stem STREQUAL "binaries")
      target_link_libraries(fuzz_${stem} PRIVATE tools_host_symbols)
    endif()
    target_link_options(fuzz_${stem} PRIVATE -fsanitize=fuzzer)
    target_include_directories(fuzz_${stem} PRIVATE ${PROJECT_SOURCE_DIR})
    faultline_warnings(fuzz_${stem})
  endforeach()
endif()

# The includes obey the arrows, and the test that says so would notice.
add_executable(arrows arrows.cpp)
target_compile_features(arrows PRIVATE cxx_std_20)
faultline_warnings(arrows)
add_test(NAME arrows COMMAND arrows ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR}/arrows.txt)
add_test(NAME arrows.control COMMAND arrows --control ${PROJECT_BINARY_DIR}/arrows.txt)

# The symbols that our libraries ask of others. A sanitizer brings its own (a thread, a clock): only a plain build tells. What
# only draws may round as it likes.
if(NOT FAULTLINE_SANITIZE)
  get_property(archives GLOBAL PROPERTY FAULTLINE_DETERMINISTIC)
  list(REMOVE_ITEM archives viz_panels viz_app)
  list(TRANSFORM archives REPLACE "(.+)" "$<TARGET_FILE:\\1>")
  faultline_script_test(symbols ${CMAKE_CURRENT_SOURCE_DIR}/determinism/symbols.sh ${archives})
  add_test(NAME symbols.control
           COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/determinism/symbols_control.sh ${CMAKE_CXX_COMPILER})
  set_tests_properties(symbols.control PROPERTIES LABELS long)
endif()

# CI's own scripts, and how tests are counted.
foreach(stem IN ITEMS changes gates lists)
  faultline_script_test(ci.${stem} ${CMAKE_CURRENT_SOURCE_DIR}/ci/${stem}.sh)
endforeach()
foreach(part IN ITEMS explain sweep explore export drill lab)
  faultline_script_test(briefly.${part} ${CMAKE_CURRENT_SOURCE_DIR}/ci/briefly.sh ${part})
endforeach()
faultline_catch_program(skipping ci/skipping.cpp)
faultline_script_test(ci.skipping ${CMAKE_CURRENT_SOURCE_DIR}/ci/skipping.sh ${CMAKE_CTEST_COMMAND} $<TARGET_FILE:skipping>
                      ${faultline_skipped_case})

# The control of determinism/threads.sh.
if(FAULTLINE_SANITIZE STREQUAL "thread")
  add_executable(crew_race determinism/crew_race.cpp)
  faultline_common(crew_race EXCEPTIONS)
  faultline_hosted(crew_race tool_search)
endif()

faultline_script_test(build.shared-cache ${CMAKE_CURRENT_SOURCE_DIR}/build/shared_cache.sh)
faultline_script_test(build.errors ${CMAKE_CURRENT_SOURCE_DIR}/build/errors.sh ${CMAKE_CXX_COMPILER})
set_tests_properties(build.errors PROPERTIES LABELS long)
faultline_script_test(build.bug-macros ${CMAKE_CURRENT_SOURCE_DIR}/build/bug_macros.sh ${CMAKE_CXX_COMPILER})

if(TARGET simulate)
  # The quick half of the gate: this one build, in every environment. CI runs the script over many builds.
  faultline_script_test(determinism ${CMAKE_CURRENT_SOURCE_DIR}/determinism/gate.sh $<TARGET_FILE:simulate>)
  faultline_script_test(determinism.control ${CMAKE_CURRENT_SOURCE_DIR}/determinism/gate_control.sh)

  # A project of somebody else, built against what we install.
  if(NOT FAULTLINE_SANITIZE)
    faultline_script_test(install ${CMAKE_CURRENT_SOURCE_DIR}/install/test.sh ${CMAKE_COMMAND} ${CMAKE_CXX_COMPILER})
    set_tests_properties(install PROPERTIES LABELS long TIMEOUT 900)  # it builds the programs of seven pages
  endif()
endif()
