# Runs at installation, with `source`, `binary`, `destination` and `component` set. It installs the headers that api.md names, and
# all that those include.
cmake_policy(VERSION 4.4)

file(READ ${source}/docs/reference/api.md page)
string(REGEX MATCHALL "`(sim|protocols|tools|viz)/[a-z0-9_/]+\\.hpp`" open "${page}")
list(TRANSFORM open REPLACE "`" "")

while(open)
  list(POP_FRONT open header)
  if(seen_${component}_${header})
    continue()
  endif()
  set(seen_${component}_${header} TRUE)

  # The stamp is written by the build.
  set(file ${source}/${header})
  set(owner engine)
  if(NOT EXISTS ${file})
    set(file ${binary}/include/${header})
  elseif(header MATCHES "^protocols/parts/detector/")
    set(owner protocols)  # a lab teaches to write a failure detector, so the engine has no ready-made one
  elseif(header MATCHES "^protocols/" AND NOT header MATCHES "^protocols/parts/")
    set(owner protocols)
  endif()
  if(NOT EXISTS ${file})
    message(FATAL_ERROR "${header} must be installed, and does not exist")
  endif()

  file(STRINGS ${file} includes REGEX "^#include \"(sim|protocols|tools|viz)/.*\\.hpp\"")
  list(TRANSFORM includes REPLACE "^#include \"([^\"]*)\".*" "\\1")
  list(APPEND open ${includes})
  if(owner STREQUAL component)
    cmake_path(GET header PARENT_PATH folder)
    cmake_path(APPEND CMAKE_INSTALL_PREFIX ${destination} ${folder} OUTPUT_VARIABLE folder)
    file(INSTALL ${file} DESTINATION ${folder})
  endif()
endwhile()
