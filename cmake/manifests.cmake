# The tool that reads manifests and compose files. It links no system: it writes their settings as data.
faultline_library(sim_yaml FOLDER sim/yaml ${room} ${CMAKE_DL_LIBS} SEES sim/core)
find_path(FAULTLINE_YAML_HEADERS yaml.h)
if(FAULTLINE_YAML_HEADERS)
  target_include_directories(sim_yaml SYSTEM PRIVATE ${FAULTLINE_YAML_HEADERS})
  set_source_files_properties(sim/yaml/events.cpp PROPERTIES COMPILE_DEFINITIONS FAULTLINE_HAS_YAML SKIP_PRECOMPILE_HEADERS ON
                              SKIP_UNITY_BUILD_INCLUSION ON)
else()
  message(STATUS "Without libyaml-dev, manifests and compose files are refused")
endif()
faultline_library(sim_manifests FOLDER sim/manifests ${room} SEES ${host} sim/yaml sim/import protocols/parts/admission)
faultline_tool(manifests OBJECTS sim_yaml sim_manifests USES tool_import part_admission LIBRARIES ${CMAKE_DL_LIBS})
