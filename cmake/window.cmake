# The target faultline::window, if Dear ImGui, GLFW and OpenGL are there. An installed Faultline includes this file too. It sets
# faultline_window_prefix if it was built without pkg-config, which could lead to another version of Dear ImGui.
if(TARGET faultline::window)
  return()
endif()

# Debian's Dear ImGui is a static library, and only pkg-config knows what that needs.
find_package(PkgConfig QUIET)
if(PKG_CONFIG_FOUND AND NOT faultline_window_prefix)
  pkg_check_modules(FAULTLINE_WINDOW QUIET IMPORTED_TARGET GLOBAL imgui>=1.86 glfw3 gl)
endif()
if(FAULTLINE_WINDOW_FOUND)
  add_library(faultline::window INTERFACE IMPORTED GLOBAL)
  target_link_libraries(faultline::window INTERFACE PkgConfig::FAULTLINE_WINDOW)
  return()
endif()

# The CMake file of conda-forge's Dear ImGui asks for the headers of every backend, such as Vulkan's. So its files are found directly.
set(faultline_window_hints "")
if(faultline_window_prefix)
  set(faultline_window_hints ${faultline_window_prefix}/include ${faultline_window_prefix}/lib)
endif()
find_path(FAULTLINE_IMGUI_HEADERS imgui_impl_glfw.h PATH_SUFFIXES imgui HINTS ${faultline_window_hints})
find_library(FAULTLINE_IMGUI_LIBRARY imgui HINTS ${faultline_window_hints})
find_path(FAULTLINE_GLFW_HEADERS GLFW/glfw3.h HINTS ${faultline_window_hints})
find_library(FAULTLINE_GLFW_LIBRARY glfw HINTS ${faultline_window_hints})
find_path(FAULTLINE_GL_HEADERS GL/gl.h HINTS ${faultline_window_hints})
find_library(FAULTLINE_GL_LIBRARY GL HINTS ${faultline_window_hints})
if(FAULTLINE_IMGUI_HEADERS AND FAULTLINE_IMGUI_LIBRARY AND FAULTLINE_GLFW_HEADERS AND FAULTLINE_GLFW_LIBRARY AND FAULTLINE_GL_HEADERS
   AND FAULTLINE_GL_LIBRARY)
  add_library(faultline::window INTERFACE IMPORTED GLOBAL)
  target_include_directories(faultline::window INTERFACE ${FAULTLINE_IMGUI_HEADERS} ${FAULTLINE_GLFW_HEADERS} ${FAULTLINE_GL_HEADERS})
  target_link_libraries(faultline::window INTERFACE ${FAULTLINE_IMGUI_LIBRARY} ${FAULTLINE_GLFW_LIBRARY} ${FAULTLINE_GL_LIBRARY})
endif()
