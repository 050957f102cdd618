# tools/parallel: what users' programs for MPI and OpenMP are built with, and what runs them.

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
  target_link_libraries(${target} PRIVATE ${libc_parts})
  # The program has the C++ library of its own compiler, which may be older than the package's.
  if(FAULTLINE_BUNDLE)
    target_link_options(${target} PRIVATE -static-libstdc++ LINKER:--exclude-libs,ALL)
  endif()
  set_property(GLOBAL APPEND PROPERTY FAULTLINE_MODULES ${target})
endfunction()

faultline_command(parallel/cc SEES tools/host/symbols)
faultline_tool(cc OBJECTS tools_parallel_cc USES tool_symbols)

# ---- The drop-in folder. `simulate` knows by its name what to be (tools/cli/drop_in.cpp). The links are right in an installation too.
if(CMAKE_CXX_COMPILER MATCHES "/lib/faultline/bin/")
  message(FATAL_ERROR "${CMAKE_CXX_COMPILER} would give Faultline its own OpenMP runtime. Take that folder out of PATH.")
endif()
file(MAKE_DIRECTORY ${PROJECT_BINARY_DIR}/lib/faultline/bin)
foreach(name IN ITEMS mpiexec mpirun mpicc mpicxx mpic++ mpiCC mpifort mpif77 mpif90 mpifc cc gcc c++ g++ gfortran f95)
  file(CREATE_LINK ../../../bin/simulate ${PROJECT_BINARY_DIR}/lib/faultline/bin/${name} SYMBOLIC)
endforeach()

# ---- OpenMP. Programs link the runtime in place of libgomp and libtsan.
faultline_runtime(faultline_omp_runtime faultline-omp tools/parallel/openmp/runtime)
target_sources(faultline_omp_runtime PRIVATE ${processor_folder}/bare/threads.cpp)
faultline_arrows(tools/parallel/openmp/runtime sim/core protocols/compute/openmp tools/host/os)  # only processor/bare.hpp
target_compile_options(faultline_omp_runtime PRIVATE -fvisibility=hidden)
faultline_optimise(faultline_omp_runtime -O3)
# A program has its own, instrumented copies of the standard templates. The runtime must not call those.
target_link_options(faultline_omp_runtime PRIVATE LINKER:-Bsymbolic LINKER:--no-undefined)
configure_file(tools/parallel/openmp/runtime/include/bits/c++config.h lib/faultline/openmp/include/bits/c++config.h COPYONLY)
faultline_command(parallel/openmp/omp SEES ${search} tools/host/symbols)
faultline_tool(omp OBJECTS tools_parallel_openmp_omp USES tool_search tool_symbols)

# ---- MPI. The runtime has the ints of MPI's C interface, and sums of the program's integers may wrap.
faultline_runtime(faultline_mpi_runtime faultline-mpi tools/parallel/mpi/runtime)
faultline_arrows(tools/parallel/mpi/runtime protocols/compute/mpi tools/parallel/openmp/runtime)
target_compile_options(faultline_mpi_runtime PRIVATE -fwrapv -Wno-sign-conversion -U_FORTIFY_SOURCE)
faultline_optimise(faultline_mpi_runtime -O2)
target_link_options(faultline_mpi_runtime PRIVATE LINKER:-Bsymbolic-functions)
foreach(header IN ITEMS mpi.h faultline_mpi_absent.h faultline_mpi_functions.h)
  configure_file(tools/parallel/mpi/runtime/include/${header} lib/faultline/include/${header} COPYONLY)
endforeach()
# These two use only the headers of the system, so that `faultline::engine` links without it.
faultline_room(parallel/mpi FILES *.cpp SEES sim/core tools/host/os tools/host/symbols tools/parallel/openmp/omp)
faultline_arrows(tools/parallel/mpi protocols/compute/mpi)
faultline_command(parallel/mpi/mpirun EXCEPT launchers.cpp SEES ${search} tools/parallel/mpi tools/parallel/openmp/omp)
faultline_arrows(tools/parallel/mpi/mpirun protocols/compute/mpi)
faultline_tool(mpirun OBJECTS tools_parallel_mpi tools_parallel_mpi_mpirun USES tool_omp)
