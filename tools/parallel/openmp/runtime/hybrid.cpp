#include "tools/parallel/openmp/runtime/hybrid.hpp"

#include "tools/parallel/openmp/runtime/memory.hpp"
#include "tools/parallel/openmp/runtime/team.hpp"

const omp::Threads* faultline_omp_attach(const omp::Host* host, std::uint64_t seed) {
  omp::start_runtime();  // the loader may begin with either library
  omp::host = host;
  omp::reseed(seed);
  static constexpr omp::Threads kThreads{
      .current = [] { return omp::me->id; },
      .now = omp::now,
      .waited_until = omp::wait_until_time,
      .ready = omp::ready_threads,
      .yield = omp::yield_to_all,
      .access = [](const void* address, std::size_t size, bool writes,
                   std::uintptr_t pc) { omp::check_for_races(address, size, writes ? omp::kWrite : omp::kRead, pc); },
      .set_in_library = [](bool on) { omp::in_library = on; }};
  return &kThreads;
}
