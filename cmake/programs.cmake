# What users' programs are built with, and what runs them.

# faultline_runtime(TARGET NAME FOLDER): lib/faultline/libNAME.so, which `simulate cc` links into programs. It runs in their
# processes, so it has no sanitizer and nothing of the engine.
function(faultline_runtime target name folder)
  file(GLOB sources CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/${folder}/*.cpp)
  add_library(${target} SHARED EXCLUDE_FROM_ALL ${sources} ${generated}/stamp.cpp)
  add_dependencies(${target} faultline_stamp)
  faultline_common(${target} EXCEPTIONS)
  faultline_group(${sources})
  set_target_properties(${target} PROPERTIES OUTPUT_NAME ${name} UNITY_BUILD ${FAULTLINE_UNITY} UNITY_BUILD_MODE GROUP)
  if(FAULTLINE_SANITIZE)
    target_compile_options(${target} PRIVATE -fno-sanitize=all)
    target_link_options(${target} PRIVATE -fno-sanitize=all)
  endif()
  set_property(GLOBAL APPEND PROPERTY FAULTLINE_MODULES ${target})
endfunction()

file(CREATE_LINK ${PROJECT_SOURCE_DIR}/examples ${PROJECT_BINARY_DIR}/share/faultline/examples SYMBOLIC)

# ---- MPI. The runtime has the ints of MPI's C interface, and sums of the program's integers may wrap.
faultline_runtime(faultline_mpi_runtime faultline-mpi runtime/mpi)
target_compile_options(faultline_mpi_runtime PRIVATE -fwrapv $<$<CONFIG:Release>:-O2> -Wno-sign-conversion -U_FORTIFY_SOURCE)
target_link_options(faultline_mpi_runtime PRIVATE LINKER:-Bsymbolic-functions)
foreach(header IN ITEMS mpi.h faultline_mpi_absent.h faultline_mpi_functions.h)
  configure_file(runtime/mpi/include/${header} lib/faultline/include/${header} COPYONLY)
endforeach()
faultline_library(sim_programs_mpi FOLDER sim/programs/mpi FILES binary.cpp process.cpp ${room} SEES sim/core sim/os)
faultline_library(cli_mpirun FOLDER sim/programs/mpi FILES job.cpp mpirun.cpp ${room} sim_programs_mpi SEES ${host} ${search})
faultline_tool(mpirun OBJECTS cli_mpirun sim_programs_mpi USES tool_search)
set_property(GLOBAL APPEND PROPERTY FAULTLINE_ARROWS "sim/programs/mpi protocols/compute/mpi" "sim/cli sim/programs/mpi")
