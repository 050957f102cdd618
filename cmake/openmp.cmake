# `simulate omp`, and the runtime that its programs link in place of libgomp and libtsan.
faultline_library(sim_programs_openmp FOLDER sim/programs/openmp ${room} SEES ${host})
faultline_library(cli_omp FOLDER sim/cli FILES omp.cpp ${room} SEES ${host} ${search} sim/programs/openmp)
faultline_tool(omp OBJECTS sim_programs_openmp cli_omp USES tool_search)

faultline_runtime(faultline_omp_runtime faultline-omp runtime/openmp)
target_compile_options(faultline_omp_runtime PRIVATE $<$<CONFIG:Release>:-O3> -fvisibility=hidden)
# A program has its own, instrumented copies of the standard templates. The runtime must not call those.
target_link_options(faultline_omp_runtime PRIVATE LINKER:-Bsymbolic LINKER:--no-undefined)
target_link_libraries(faultline_omp_runtime PRIVATE ${CMAKE_DL_LIBS})
