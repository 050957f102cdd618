#include "protocols/compute/mpi/config.hpp"

#include <algorithm>

namespace protocols::mpi {

namespace {

std::string unless_one_of(const char* collective, Algorithm chosen, std::initializer_list<Algorithm> known) {
  if (chosen == Algorithm::automatic || std::find(known.begin(), known.end(), chosen) != known.end()) return {};
  std::string out = std::string(collective) + " has no algorithm " + sim::enum_name(chosen) + ", but: automatic";
  for (const Algorithm one : known) out.append(", ").append(sim::enum_name(one));
  return out;
}

}  // namespace

std::string Config::wrong(std::size_t nodes) const {
  using enum Algorithm;
  for (const std::string& why : {unless_one_of("allgather", allgather, {recursive_doubling, bruck, ring}),
                                 unless_one_of("allreduce", allreduce, {recursive_doubling, rabenseifner, ring, reduce_bcast}),
                                 unless_one_of("alltoall", alltoall, {bruck, linear, pairwise}),
                                 unless_one_of("bcast", bcast, {binomial, scatter_doubling, scatter_ring, split_binary, pipeline}),
                                 unless_one_of("reduce", reduce, {binomial, rabenseifner})}) {
    if (!why.empty()) return why;
  }
  if (nodes > kMostRanks) return "a job has at most " + std::to_string(kMostRanks) + " ranks";
  if (program.empty() && (!arguments.empty() || !input.empty())) return "arguments and input need a program";
  if (bytes < 8 || bytes % 8 != 0 || std::uint64_t{bytes} * nodes > 1U << 30U)
    return "bytes must be a multiple of 8, from 8 on, and at most 1 GiB for all ranks together";
  if (cpu_limit < 1_s) return "cpu_limit must be at least 1s";
  if (call_limit == 0 || poll_limit == 0) return "call_limit and poll_limit must be at least 1";
  return {};
}

}  // namespace protocols::mpi
