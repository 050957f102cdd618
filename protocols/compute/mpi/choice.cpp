// Which algorithm a collective uses: the defaults of MPICH's control variables, and the classic fixed rules of Open MPI's "tuned".
#include <bit>

#include "protocols/compute/mpi/plans.hpp"

namespace protocols::mpi {

namespace {

Algorithm as_mpich(const Shape& s) {
  using enum Algorithm;
  const bool power_of_two = std::has_single_bit(s.ranks);
  const bool irregular = (s.flags & kIrregular) != 0;
  const bool whole = s.bytes <= 2048 || (s.flags & kOwnOperator) != 0 || s.elements < std::bit_floor(s.ranks);
  switch (s.kind) {
    case Kind::barrier: return dissemination;
    case Kind::bcast:
      if (s.bytes <= 12'288 || s.ranks < 8) return binomial;
      return s.bytes <= 524'288 && power_of_two ? scatter_doubling : scatter_ring;
    case Kind::gather:
    case Kind::scatter: return irregular ? linear : binomial;
    case Kind::allgather:
      if (s.bytes < 524'288 && power_of_two) return recursive_doubling;
      return s.bytes < 81'920 ? bruck : ring;
    case Kind::alltoall:
      if (!irregular && s.bytes <= 256 && s.ranks >= 8) return bruck;
      return irregular || s.bytes <= 32'768 ? linear : pairwise;
    case Kind::reduce: return whole ? binomial : rabenseifner;
    case Kind::allreduce: return whole ? recursive_doubling : rabenseifner;
    case Kind::reduce_scatter:
      if ((s.flags & kKeepsOrder) != 0) return binomial;
      return s.bytes < 524'288 && power_of_two ? recursive_halving : pairwise;
    case Kind::scan:
    case Kind::exscan: return recursive_doubling;
    case Kind::neighbors: break;
  }
  return linear;
}

Algorithm as_open_mpi(const Shape& s) {
  using enum Algorithm;
  if (s.kind == Kind::barrier && std::has_single_bit(s.ranks)) return recursive_doubling;
  if (s.kind == Kind::bcast) return s.bytes < 2048 ? binomial : s.bytes < 370'728 ? split_binary : pipeline;
  if (s.kind == Kind::allreduce) {
    if (s.bytes < 10'000) return recursive_doubling;
    return (s.flags & kKeepsOrder) == 0 && s.elements > s.ranks ? ring : reduce_bcast;
  }
  if (s.kind == Kind::alltoall && (s.flags & kIrregular) == 0)
    return s.bytes < 200 && s.ranks > 12 ? bruck : s.bytes < 3000 ? linear : pairwise;
  return as_mpich(s);
}

Algorithm as_set(Kind kind, const Config& config) {
  switch (kind) {
    case Kind::allgather: return config.allgather;
    case Kind::allreduce: return config.allreduce;
    case Kind::alltoall: return config.alltoall;
    case Kind::bcast: return config.bcast;
    case Kind::reduce: return config.reduce;
    default: return Algorithm::automatic;
  }
}

bool can_do(Algorithm algorithm, const Shape& s) {
  using enum Algorithm;
  if (algorithm == scatter_doubling || (algorithm == recursive_doubling && s.kind == Kind::allgather))
    return std::has_single_bit(s.ranks);
  if (algorithm == ring || algorithm == rabenseifner) return (s.flags & kKeepsOrder) == 0;
  return algorithm != automatic;
}

}  // namespace

Algorithm choose_algorithm(const Shape& shape, const Config& config) {
  if (const Algorithm set = as_set(shape.kind, config); can_do(set, shape)) return set;
  return config.library == Library::mpich ? as_mpich(shape) : as_open_mpi(shape);
}

}  // namespace protocols::mpi
