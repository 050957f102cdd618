cmake_minimum_required(VERSION 3.25)
project(faultline VERSION 0.1.0 LANGUAGES CXX
        DESCRIPTION "A deterministic distributed-systems simulator")

# Clang 14 and g++ 12 are what CI builds with. Only there do warnings stop the build by default: a newer compiler's new
# warnings must not keep anyone from trying the simulator, nor break a project that uses it.
set(werror_default OFF)
if(PROJECT_IS_TOP_LEVEL AND (
   (CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 13) OR
   (CMAKE_CXX_COMPILER_ID STREQUAL "Clang" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 15)))
  set(werror_default ON)
endif()
option(FAULTLINE_WERROR "Warnings are errors" ${werror_default})
# Several files of a folder at a time: what they instantiate alike is instantiated and optimised once.
option(FAULTLINE_UNITY "Compile the files of a library together" ON)
option(FAULTLINE_VIEWER "Build the viewer's window where its libraries are" ON)
option(FAULTLINE_COMMAND "Build the command `simulate`; the libraries without it need only the headers of nlohmann-json" ON)
option(FAULTLINE_TESTS "Build the tests, which need the command" ${PROJECT_IS_TOP_LEVEL})
set(FAULTLINE_SANITIZE "" CACHE STRING "Sanitizers for the libraries, e.g. address,undefined")

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
set(CMAKE_ARCHIVE_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/lib)
if(PROJECT_IS_TOP_LEVEL)
  if(NOT CMAKE_BUILD_TYPE)
    set(CMAKE_BUILD_TYPE Release CACHE STRING "" FORCE)
  endif()
  # Asserts guard our own invariants and stay on in every build: no -DNDEBUG. No -g either: it doubles the build.
  set(CMAKE_CXX_FLAGS_RELEASE "-O2")
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    # -O1 with those passes of -O2 that cost g++ nothing: five sixths of the build time, and runs take up to 3 % longer.
    # The engine and the libraries below it get all of -O2. g++ also frees its memory less often: 3 % faster, 130 MB more for
    # each process.
    string(JOIN " " CMAKE_CXX_FLAGS_RELEASE -O1 -fstrict-aliasing -fcaller-saves -fpeephole2 -foptimize-sibling-calls
      -finline-functions -finline-small-functions -findirect-inlining -fpartial-inlining
      -falign-functions -falign-jumps -falign-loops -freorder-functions -freorder-blocks-algorithm=stc
      -fno-tree-pta -fno-ipa-pure-const -fno-ipa-modref --param=early-inlining-insns=4
      --param=ggc-min-expand=300 --param=ggc-min-heapsize=300000)
  endif()
  set(CMAKE_CXX_FLAGS_RELWITHDEBINFO "-O1 -g1 -fno-omit-frame-pointer")
  find_program(CCACHE ccache)
  if(CCACHE AND NOT CMAKE_CXX_COMPILER_LAUNCHER)
    set(CMAKE_CXX_COMPILER_LAUNCHER sh ${PROJECT_SOURCE_DIR}/tests/build/launch.sh ${PROJECT_SOURCE_DIR})
  endif()
endif()
# No binary names the folder in which it was built: `assert` would write it into each.
add_compile_options(-ffile-prefix-map=${PROJECT_SOURCE_DIR}=.)
if(FAULTLINE_SANITIZE)
  # Without RTTI below sim/cli there is nothing that the vptr check could read.
  add_compile_options(-fsanitize=${FAULTLINE_SANITIZE} -fno-sanitize=vptr -fno-sanitize-recover=all)
  # AddressSanitizer reports what these three would, as soon as the memory is touched. They cost a quarter of the build.
  add_compile_options(-fno-sanitize=null,alignment,object-size)
  # clang 14 cannot compile its check of called functions in some coroutines ("difference across sections").
  add_compile_options($<$<CXX_COMPILER_ID:Clang>:-fno-sanitize=function>)
  add_link_options(-fsanitize=${FAULTLINE_SANITIZE})
endif()

find_package(nlohmann_json 3.11 REQUIRED)
if(FAULTLINE_COMMAND)
  find_package(fmt REQUIRED)
  find_package(CLI11 REQUIRED)
  find_package(zstd REQUIRED)
  set(zstd zstd::libzstd_shared)
  if(TARGET zstd::libzstd_static)
    set(zstd zstd::libzstd_static)
  endif()
  # For sweeps over several cores; without it they take one. Linked in where it can be: see `simulate` below.
  if(CMAKE_CXX_COMPILER_ID STREQUAL GNU AND NOT FAULTLINE_SANITIZE)
    execute_process(COMMAND ${CMAKE_CXX_COMPILER} -print-file-name=libgomp.a OUTPUT_VARIABLE gomp OUTPUT_STRIP_TRAILING_WHITESPACE)
    if(IS_ABSOLUTE "${gomp}" AND EXISTS "${gomp}")
      set(OpenMP_gomp_LIBRARY "${gomp}" CACHE FILEPATH "The threads of g++")
    endif()
  endif()
  find_package(OpenMP QUIET COMPONENTS CXX)
  # For sweeps over several machines, under mpirun; without it they take one. The C interface is all that is used.
  set(MPI_CXX_SKIP_MPICXX ON)
  find_package(MPI QUIET COMPONENTS CXX)
endif()

# For `simulate view`; without them it says what is missing, and everything else is built. GLFW and OpenGL are loaded when the window
# opens (viz/app/glfw.cpp), so only their headers are needed here.
if(FAULTLINE_COMMAND AND FAULTLINE_VIEWER)
  find_package(PkgConfig QUIET)
  if(PKG_CONFIG_FOUND)
    pkg_check_modules(FAULTLINE_IMGUI QUIET IMPORTED_TARGET GLOBAL imgui>=1.86)
  endif()
  find_path(GLFW_INCLUDE GLFW/glfw3.h)
  find_path(OPENGL_INCLUDE GL/gl.h)
endif()
set(FAULTLINE_VIEW OFF)
if(FAULTLINE_IMGUI_FOUND AND GLFW_INCLUDE AND OPENGL_INCLUDE)
  set(FAULTLINE_VIEW ON)
  # The fonts of Dear ImGui come from a library of its own, which goes into the program if it can.
  get_target_property(libraries PkgConfig::FAULTLINE_IMGUI INTERFACE_LINK_LIBRARIES)
  string(REGEX REPLACE "(libstb)\\.so" "\\1.a" static "${libraries}")
  string(REGEX MATCH "[^;]*libstb\\.a" stb "${static}")
  if(EXISTS "${stb}")
    set_target_properties(PkgConfig::FAULTLINE_IMGUI PROPERTIES INTERFACE_LINK_LIBRARIES "${static}")
  endif()
endif()
message(STATUS "The viewer's window: ${FAULTLINE_VIEW}")

include(CheckLinkerFlag)
include(GNUInstallDirs)

set_property(GLOBAL PROPERTY FAULTLINE_ARROWS "")
set_property(GLOBAL PROPERTY FAULTLINE_TARGETS "")

function(faultline_warnings target)
  target_compile_options(${target} PRIVATE -Wall -Wextra -Wconversion -Wshadow $<$<BOOL:${FAULTLINE_WERROR}>:-Werror>)
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 13)
    # g++ 12 reports its own std::variant and std::string (GCC bugs 80635, 105651). Clang's warnings, the sanitizers and the
    # determinism gate's pattern-filled variables look for the real ones.
    target_compile_options(${target} PRIVATE -Wno-maybe-uninitialized -Wno-restrict)
  endif()
endfunction()

# Programs that are started thousands of times, and often end after milliseconds. The loader would spend a third of that time in
# libraries and in moving the program about. (fmt is compiled in for that reason too.) The sanitizers bring their own parts of it.
check_linker_flag(CXX "-static-libstdc++;-static-libgcc;-no-pie;-Wl,-z,norelro" FAULTLINE_STARTS_SOON)
function(faultline_starts_soon target)
  if(FAULTLINE_STARTS_SOON AND NOT FAULTLINE_SANITIZE)
    target_link_options(${target} PRIVATE -static-libstdc++ -static-libgcc -no-pie -Wl,-z,norelro)
  endif()
endfunction()

# faultline_precompile(TARGET HEADER... | REUSE_FROM OTHER): the headers that nearly every file of a target begins with are read once.
function(faultline_precompile target)
  # As <sim/...>, so that the file that CMake writes names no folder of this checkout, and another one finds it in ccache.
  list(TRANSFORM ARGN REPLACE "^((sim|tests)/.*)$" "<\\1>")
  if("${ARGV1}" STREQUAL REUSE_FROM)
    target_precompile_headers(${target} ${ARGN})
  else()
    target_precompile_headers(${target} PRIVATE ${ARGN})
  endif()
  # A clang++ that writes no times of files into them lets ccache keep them for the next checkout.
  target_compile_options(${target} PRIVATE $<$<CXX_COMPILER_ID:Clang>:SHELL:-Xclang -fno-pch-timestamp>)
  # Of such headers g++ 12 tells its false warnings of std::string (GCC bug 105651), which it keeps to itself otherwise.
  target_compile_options(${target} PRIVATE
                         $<$<CXX_COMPILER_ID:GNU>:-Wno-array-bounds;-Wno-stringop-overflow;-Wno-stringop-overread>)
endfunction()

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

# faultline_library(NAME FOLDER path SEES folder... [LIBRARIES lib...] [EXCLUDE file...] [FILES file...] [EXCEPTIONS])
#
# One library of one folder. SEES is the whole truth about arrows: it is what the library links, and what the test
# `arrows` lets its files include. A folder without a .cpp (all headers, or not written yet) becomes an INTERFACE library.
function(faultline_library name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "EXCEPTIONS" "FOLDER" "SEES;LIBRARIES;EXCLUDE;FILES")
  if(arg_FILES)
    set(sources "")
    foreach(file IN LISTS arg_FILES)
      file(GLOB found CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/${file})
      list(APPEND sources ${found})
    endforeach()
  else()
    file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/${arg_FOLDER}/*.cpp)
    foreach(file IN LISTS arg_EXCLUDE)
      list(REMOVE_ITEM sources ${PROJECT_SOURCE_DIR}/${file})
    endforeach()
  endif()

  if(sources)
    add_library(${name} STATIC ${sources})
    set(scope PUBLIC)
    faultline_warnings(${name})
    set_target_properties(${name} PROPERTIES UNITY_BUILD ${FAULTLINE_UNITY} UNITY_BUILD_MODE GROUP)
    faultline_group(${sources})
    if(NOT arg_EXCEPTIONS)
      target_compile_options(${name} PRIVATE -fno-exceptions -fno-rtti)
    endif()
    # LIBRARIES are never seen in our headers: a user's project links them and includes none.
    target_link_libraries(${name} PRIVATE ${arg_LIBRARIES})
  else()
    add_library(${name} INTERFACE)
    set(scope INTERFACE)
  endif()
  add_library(faultline::${name} ALIAS ${name})

  target_include_directories(${name} ${scope} $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}>
                                              $<INSTALL_INTERFACE:${CMAKE_INSTALL_INCLUDEDIR}/faultline>)
  target_compile_features(${name} ${scope} cxx_std_20)
  # A fused multiply-add rounds once where two instructions round twice: the same seed would differ between processors.
  target_compile_options(${name} ${scope} -ffp-contract=off)
  foreach(folder IN LISTS arg_SEES)
    string(REPLACE "/" "_" target ${folder})
    target_link_libraries(${name} ${scope} ${target})
  endforeach()

  set(from ${arg_FOLDER})
  list(JOIN arg_SEES " " sees)
  set_property(GLOBAL APPEND PROPERTY FAULTLINE_ARROWS "${from} ${sees}")
  set_property(GLOBAL APPEND PROPERTY FAULTLINE_TARGETS ${name})
endfunction()

# Arrows point down only. `core` sees the standard library and nothing else.
faultline_library(sim_core FOLDER sim/core)
faultline_library(sim_disk FOLDER sim/disk SEES sim/core)
faultline_library(sim_net FOLDER sim/net SEES sim/core)
faultline_library(sim_trace FOLDER sim/trace SEES sim/core)
# A Ctx hands out its node's disk, hence node -> disk.
faultline_library(sim_node FOLDER sim/node SEES sim/core sim/disk)
faultline_library(sim_script FOLDER sim/script SEES sim/core sim/disk sim/node)
# `check` is for authors: settings, claims, workloads. `judge` has the checkers of histories; authors never wait for it.
faultline_library(sim_check FOLDER sim/check SEES sim/core sim/node)
faultline_library(sim_judge FOLDER sim/judge SEES sim/core sim/check)
faultline_library(sim_engine FOLDER sim/engine SEES sim/core sim/node sim/net sim/disk sim/trace)
faultline_library(sim_fault FOLDER sim/fault SEES sim/core sim/node sim/net sim/disk sim/trace sim/engine)
# The only one that includes nlohmann-json, which does not throw where exceptions are off.
faultline_library(sim_scenario FOLDER sim/scenario LIBRARIES nlohmann_json::nlohmann_json
  SEES sim/core sim/node sim/net sim/disk sim/trace sim/check sim/judge sim/engine sim/fault)
faultline_library(sim_explore FOLDER sim/explore
  SEES sim/core sim/node sim/net sim/disk sim/trace sim/check sim/judge sim/engine sim/fault sim/scenario)
# The viewer: what it shows, without a window; its panels, without files; and the window.
set(viz_sees sim/core sim/node sim/net sim/disk sim/trace sim/check sim/judge sim/engine sim/fault sim/scenario sim/explore)
faultline_library(viz_model FOLDER viz/model SEES ${viz_sees})
set(window LIBRARIES PkgConfig::FAULTLINE_IMGUI ${CMAKE_DL_LIBS})
if(NOT FAULTLINE_VIEW)
  set(window FILES none.cpp)  # their headers and arrows remain
endif()
faultline_library(viz_panels FOLDER viz/panels ${window} SEES ${viz_sees} viz/model)
faultline_library(viz_app FOLDER viz/app ${window} SEES ${viz_sees} viz/model viz/panels)
if(FAULTLINE_VIEW)
  # FORWARD(result, name, (parameters), (arguments)) for each function that GLFW's header declares: viz/app/glfw.cpp defines them.
  file(STRINGS ${GLFW_INCLUDE}/GLFW/glfw3.h declared REGEX "^GLFWAPI .*\\);$")
  set(forward "")
  foreach(line IN LISTS declared)
    if(NOT line MATCHES "Vk|vk" AND line MATCHES "^GLFWAPI (.*[ *])(glfw[A-Za-z0-9]+)\\((.*)\\);?$")
      set(parameters "${CMAKE_MATCH_3}")
      string(APPEND forward "FORWARD(${CMAKE_MATCH_1}, ${CMAKE_MATCH_2}, (${parameters}), ")
      string(REGEX REPLACE "^void$" "" parameters "${parameters}")
      string(REGEX REPLACE "[^,]*[ *]([A-Za-z0-9_]+)" "\\1" names "${parameters}")
      string(APPEND forward "(${names}))\n")
    endif()
  endforeach()
  file(CONFIGURE OUTPUT glfw/functions.inc CONTENT "${forward}" @ONLY)
  target_include_directories(viz_app PRIVATE $<BUILD_INTERFACE:${PROJECT_BINARY_DIR}/glfw>)
endif()
# What a protocol's author sees; the disk comes with the Ctx.
faultline_library(protocols_parts FOLDER protocols/parts SEES sim/core sim/disk sim/node sim/script sim/check)
file(GLOB_RECURSE parts RELATIVE ${PROJECT_SOURCE_DIR} CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/protocols/parts/*.cpp)
faultline_library(protocols FOLDER protocols EXCLUDE protocols/catalog.cpp ${parts}
  SEES sim/core sim/disk sim/node sim/script sim/check protocols/parts)
faultline_library(protocols_catalog FOLDER protocols/catalog FILES protocols/catalog.cpp
  SEES sim/core sim/disk sim/node sim/script sim/check sim/scenario protocols)
# Without these, g++ stops inlining in the middle of a large unit. Then even the destructor of a message is a call.
set(inlining -ftree-pta -fipa-pure-const -fipa-modref --param=early-inlining-insns=14 --param=inline-unit-growth=200)
foreach(target sim_core sim_disk sim_net sim_node sim_engine)  # every event passes through these
  target_compile_options(${target} PRIVATE $<$<CONFIG:Release>:-O2>)
  target_compile_options(${target} PRIVATE "$<$<AND:$<CONFIG:Release>,$<CXX_COMPILER_ID:GNU>>:${inlining}>")
endforeach()
faultline_precompile(protocols sim/check/spec.hpp)
faultline_precompile(protocols_catalog REUSE_FROM protocols)
faultline_precompile(protocols_parts REUSE_FROM protocols)
faultline_precompile(sim_judge sim/judge/judge.hpp)
faultline_precompile(sim_scenario sim/scenario/run.hpp)
faultline_precompile(sim_explore REUSE_FROM sim_scenario)
faultline_precompile(viz_model REUSE_FROM sim_scenario)
if(FAULTLINE_VIEW)
  foreach(target viz_panels viz_app)
    faultline_precompile(${target} REUSE_FROM sim_scenario)
  endforeach()
endif()
if(FAULTLINE_COMMAND)
  faultline_library(sim_cli FOLDER sim/cli EXCLUDE sim/cli/main.cpp EXCEPTIONS
    LIBRARIES CLI11::CLI11 ${zstd}
              $<TARGET_NAME_IF_EXISTS:OpenMP::OpenMP_CXX> ${CMAKE_DL_LIBS}
    SEES sim/core sim/node sim/script sim/net sim/disk sim/trace sim/check sim/judge sim/engine sim/fault sim/scenario sim/explore
         viz/model viz/app)
  target_compile_definitions(sim_cli PRIVATE $<$<BOOL:${FAULTLINE_VIEW}>:FAULTLINE_VIEW> $<$<BOOL:${MPI_CXX_FOUND}>:FAULTLINE_MPI>)
  target_include_directories(sim_cli SYSTEM PRIVATE ${MPI_CXX_INCLUDE_DIRS})  # MPI itself is loaded under mpirun only
  faultline_precompile(sim_cli sim/scenario/run.hpp <fmt/core.h>)
  # Both libraries are all headers, and take ten seconds to compile. So each is compiled in one place.
  target_include_directories(sim_cli SYSTEM PRIVATE $<TARGET_PROPERTY:fmt::fmt-header-only,INTERFACE_INCLUDE_DIRECTORIES>)
  set_source_files_properties(sim/cli/format_library.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON SKIP_PRECOMPILE_HEADERS ON)
  set_source_files_properties(sim/cli/cli.cpp sim/cli/completion.cpp sim/cli/lab/options.cpp PROPERTIES UNITY_GROUP sim_cli_options)
endif()

# What an outside project links. `engine` has every command of `simulate` behind sim::cli::run, but no protocols: students write
# them. `faultline` has everything.
get_property(engine_targets GLOBAL PROPERTY FAULTLINE_TARGETS)
set(protocol_targets protocols protocols_catalog)
list(REMOVE_ITEM engine_targets ${protocol_targets})
add_library(engine INTERFACE)
add_library(faultline::engine ALIAS engine)
target_link_libraries(engine INTERFACE ${engine_targets})
add_library(faultline INTERFACE)
add_library(faultline::faultline ALIAS faultline)
target_link_libraries(faultline INTERFACE engine ${protocol_targets})

if(FAULTLINE_COMMAND)
  add_executable(simulate sim/cli/main.cpp)
  target_link_libraries(simulate PRIVATE faultline)
  faultline_starts_soon(simulate)
  faultline_warnings(simulate)
  install(TARGETS simulate COMPONENT engine)
endif()

# The arrows as the build knows them, for the test that reads the includes.
get_property(arrows GLOBAL PROPERTY FAULTLINE_ARROWS)
list(APPEND arrows "sim/cli/main sim/cli sim/core sim/scenario protocols/catalog")
list(JOIN arrows "\n" arrows)
file(CONFIGURE OUTPUT arrows.txt CONTENT "${arrows}\n" @ONLY)

include(CMakePackageConfigHelpers)
set(package_dir ${CMAKE_INSTALL_LIBDIR}/cmake/faultline)
install(TARGETS engine ${engine_targets} EXPORT engineTargets COMPONENT engine)
install(EXPORT engineTargets NAMESPACE faultline:: DESTINATION ${package_dir} COMPONENT engine)
install(TARGETS faultline ${protocol_targets} EXPORT faultlineTargets COMPONENT protocols)
install(EXPORT faultlineTargets NAMESPACE faultline:: DESTINATION ${package_dir} COMPONENT protocols)
set(headers ${CMAKE_INSTALL_INCLUDEDIR}/faultline)
install(DIRECTORY sim viz DESTINATION ${headers} COMPONENT engine FILES_MATCHING PATTERN "*.hpp")
# A failure detector is what a lab teaches to write, so it is not ready-made there.
install(DIRECTORY protocols/parts DESTINATION ${headers}/protocols COMPONENT engine FILES_MATCHING PATTERN "*.hpp"
        PATTERN "detector" EXCLUDE)
install(DIRECTORY protocols DESTINATION ${headers} COMPONENT protocols FILES_MATCHING PATTERN "*.hpp")
install(DIRECTORY labs DESTINATION ${CMAKE_INSTALL_DATADIR}/faultline COMPONENT engine)
configure_package_config_file(sim/faultlineConfig.cmake.in faultlineConfig.cmake INSTALL_DESTINATION ${package_dir})
write_basic_package_version_file(faultlineConfigVersion.cmake COMPATIBILITY SameMinorVersion)
install(FILES ${PROJECT_BINARY_DIR}/faultlineConfig.cmake ${PROJECT_BINARY_DIR}/faultlineConfigVersion.cmake
        DESTINATION ${package_dir} COMPONENT engine)

# `simulate lab` builds the programs of students with an installed engine. A build has one beside its programs.
if(FAULTLINE_COMMAND)
  file(GLOB_RECURSE labs CONFIGURE_DEPENDS labs/*)
  add_custom_command(OUTPUT engine.stamp DEPENDS simulate ${labs}
    COMMAND ${CMAKE_COMMAND} -E rm -rf engine/share
    COMMAND ${CMAKE_COMMAND} --install . --component engine --prefix engine >engine.log
    COMMAND ${CMAKE_COMMAND} -E touch engine.stamp)
  add_custom_target(kit ALL DEPENDS engine.stamp)
endif()

if(FAULTLINE_TESTS AND FAULTLINE_COMMAND)
  enable_testing()
  add_subdirectory(tests)
endif()
