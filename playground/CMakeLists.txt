# The playground's WebAssembly, for Emscripten; build.sh calls it. Like `simulate`, it is a host that loads modules:
#   faultline.js, faultline.wasm    the engine, the host's files and reports, and the viewer
#   modules/tool_commands.wasm      run, sweep, shrink, check and lab
#   modules/NAME.wasm               a folder of protocols/
cmake_minimum_required(VERSION 4.4)
project(playground LANGUAGES C CXX)
set(FAULTLINE_SOURCES "" CACHE PATH "The folder with the sources of imgui and libzstd")
set(FAULTLINE_HEADERS "" CACHE PATH "The folder with the headers of fmt, and none of this machine's C library")

# The download counts. The engine keeps its -O2.
set(CMAKE_CXX_FLAGS_RELEASE -Os)
set(CMAKE_C_FLAGS_RELEASE -Os)
# Modules call one another. Emscripten hides all symbols as soon as any other -fvisibility flag is given.
add_compile_options(-fvisibility=default)
set(FAULTLINE_COMMAND OFF)
add_subdirectory(.. faultline EXCLUDE_FROM_ALL)
foreach(library IN ITEMS sim_core sim_disk sim_net sim_node sim_engine)
  target_compile_options(${library} PRIVATE -O2)
endforeach()
target_compile_options(sim_history PRIVATE "SHELL:-include ${PROJECT_SOURCE_DIR}/from_chars.hpp")

set(root ${faultline_SOURCE_DIR})
set(out ${PROJECT_BINARY_DIR}/out)
file(MAKE_DIRECTORY ${out}/modules)
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # there are none, and conda-forge's Emscripten has no scanner
set(CMAKE_POSITION_INDEPENDENT_CODE ON)
add_compile_options(-ffile-prefix-map=${root}=. -ffp-contract=off "$<$<COMPILE_LANGUAGE:CXX>:-fno-rtti;-fvisibility-inlines-hidden>")

# ---- The libraries of others.
set(imgui ${FAULTLINE_SOURCES}/imgui)
add_library(imgui STATIC ${imgui}/imgui.cpp ${imgui}/imgui_draw.cpp ${imgui}/imgui_tables.cpp ${imgui}/imgui_widgets.cpp
            ${imgui}/backends/imgui_impl_opengl3.cpp)
target_include_directories(imgui SYSTEM PUBLIC ${imgui})
# WebGL cannot add an offset to indices, and a dense picture has more than 65,536 vertices.
target_compile_definitions(imgui PUBLIC IMGUI_IMPL_OPENGL_ES3 ImDrawIdx=unsigned)
file(GLOB zstd ${FAULTLINE_SOURCES}/libzstd/lib/common/*.c ${FAULTLINE_SOURCES}/libzstd/lib/*compress/*.c)
add_library(zstd STATIC ${zstd})
target_include_directories(zstd SYSTEM PUBLIC ${FAULTLINE_SOURCES}/libzstd/lib)
target_compile_definitions(zstd PRIVATE ZSTD_NO_INLINE ZSTD_LEGACY_SUPPORT=0 ZSTD_TRACE=0)

# playground_library(FOLDER [EXCEPT pattern...]): the .cpp files of a folder of the project, as a static library.
function(playground_library folder)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "" EXCEPT)
  file(GLOB files CONFIGURE_DEPENDS ${root}/${folder}/*.cpp)
  list(FILTER files EXCLUDE REGEX "/options[.]cpp$")
  # The groups are those of the native build, which has no name twice in one.
  block()
    set(PROJECT_SOURCE_DIR ${root})
    faultline_group(${files})
  endblock()
  foreach(pattern IN LISTS arg_EXCEPT)
    list(FILTER files EXCLUDE REGEX "/${pattern}[.]cpp$")
  endforeach()
  string(REPLACE "/" "_" name ${folder})
  add_library(${name} STATIC ${files})
  set_target_properties(${name} PROPERTIES UNITY_BUILD ON UNITY_BUILD_MODE GROUP)
  target_include_directories(${name} PRIVATE ${root})
  target_include_directories(${name} SYSTEM PRIVATE ${FAULTLINE_HEADERS})
  # fmt 9 checks its format strings in a way that clang 20 refuses. The native build checks them.
  target_compile_definitions(${name} PRIVATE FMT_HEADER_ONLY FMT_CONSTEVAL=)
  target_link_libraries(${name} PRIVATE imgui zstd)
endfunction()

# playground_module(NAME library...): a module with all objects of these libraries. The host must keep what they call.
function(playground_module name)
  list(TRANSFORM ARGN REPLACE "(.+)" "$<TARGET_OBJECTS:\\1>" OUTPUT_VARIABLE objects)
  add_executable(module_${name} ${objects})
  set_target_properties(module_${name} PROPERTIES OUTPUT_NAME ${name} SUFFIX .wasm RUNTIME_OUTPUT_DIRECTORY ${out}/modules
                        LINKER_LANGUAGE CXX)
  target_link_options(module_${name} PRIVATE -sSIDE_MODULE=1 ${linking})
  set(modules ${modules} module_${name} PARENT_SCOPE)
endfunction()

# With -O1 the linker does not call wasm-opt. That of conda-forge is older than its Emscripten needs.
set(CMAKE_CXX_LINK_EXECUTABLE "<CMAKE_CXX_COMPILER> <LINK_FLAGS> <OBJECTS> -o <TARGET> <LINK_LIBRARIES>")
set(linking -O1 -sASSERTIONS=0 -Wl,--compress-relocations,--strip-debug)

# ---- The modules. What is left out needs processes, signals or threads; host/ and tools/ have what stands for it.
playground_library(tools/explain)
playground_library(tools/sweep)
playground_library(tools/sweep/baseline)
playground_library(tools/explore EXCEPT command searches)
playground_library(tools/run)
playground_library(tools/shrink)
playground_library(tools/check)
playground_library(tools/lab EXCEPT declarations grade hand_out key marks name_rules object_rules source_rules statics static_watch
                   tokens)
playground_library(playground/tools)
playground_module(tool_commands tools_explain tools_sweep tools_sweep_baseline tools_explore tools_run tools_shrink tools_check
                  tools_lab sim_history playground_tools)

get_property(folders GLOBAL PROPERTY FAULTLINE_FOLDERS)
faultline_chosen(chosen)
set(uses "")
foreach(folder IN LISTS folders)
  faultline_module_names(name ${folder})
  if(NOT name IN_LIST chosen)
    continue()
  endif()
  string(REPLACE "/" "_" libraries protocols/${folder})
  if(TARGET ${libraries}_settings)
    list(APPEND libraries ${libraries}_settings)
  endif()
  playground_module(${name} ${libraries})
  get_property(used GLOBAL PROPERTY FAULTLINE_USES_${name})
  list(JOIN used " " used)
  string(APPEND uses "${name} ${used}\n")
endforeach()
file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/uses.txt CONTENT "${uses}")

# ---- The host.
playground_library(tools/host/os EXCEPT child cpu_traps crash deferred_signal ending home spawn)
playground_library(tools/host/os/processor/other)
playground_library(tools/host/modules)
playground_library(tools/host/report)
playground_library(tools/host/files EXCEPT compressed crash_report)
playground_library(viz/panels EXCEPT inquiry)
playground_library(viz/app EXCEPT diagram raster screenshot still window)
playground_library(playground/host)
playground_library(playground/viewer)

set(required ${PROJECT_BINARY_DIR}/required.txt)
set(shared ${PROJECT_BINARY_DIR}/shared.txt)
list(TRANSFORM modules REPLACE "(.+)" "$<TARGET_FILE:\\1>" OUTPUT_VARIABLE module_files)
add_custom_command(OUTPUT ${required} ${shared} COMMAND node ${PROJECT_SOURCE_DIR}/exports.mjs ${PROJECT_BINARY_DIR} ${module_files}
                   DEPENDS exports.mjs ${modules} COMMENT "Listing what the modules need of the host")
add_custom_target(host_exports DEPENDS ${required} ${shared})

set(version ${faultline_BINARY_DIR}/generated/version.cpp)
set_source_files_properties(${version} PROPERTIES GENERATED ON)
add_executable(host ${version} $<TARGET_OBJECTS:playground_host> $<TARGET_OBJECTS:playground_viewer>)
add_dependencies(host faultline_stamp host_exports)
set_target_properties(host PROPERTIES OUTPUT_NAME faultline SUFFIX .js RUNTIME_OUTPUT_DIRECTORY ${out}
                      LINK_DEPENDS "${required};${shared};${PROJECT_SOURCE_DIR}/page.js")
target_link_libraries(host PRIVATE viz_app viz_panels viz_model tools_host_modules tools_host_files tools_host_report tools_host_os
                      tools_host_os_processor_other sim_script)
target_link_options(host PRIVATE ${linking} --no-entry -sMAIN_MODULE=2 -sENVIRONMENT=worker -sEXPORT_ES6 -sALLOW_MEMORY_GROWTH
                    -sMAXIMUM_MEMORY=2GB -sSTACK_SIZE=8MB -sINITIAL_MEMORY=64MB -sMIN_WEBGL_VERSION=2 -sMAX_WEBGL_VERSION=2
                    -sEXPORTED_RUNTIME_METHODS=FS,GL,UTF8ToString,stringToNewUTF8 -sEXPORTED_FUNCTIONS=@${required} -Wl,@${shared}
                    --js-library=${PROJECT_SOURCE_DIR}/page.js)
