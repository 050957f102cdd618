#include "protocols/compute/actors/programs/computing.hpp"
#include "protocols/compute/actors/programs/faults.hpp"
#include "protocols/compute/actors/programs/messaging.hpp"
#include "protocols/compute/actors/programs/sharing.hpp"
#include "protocols/compute/actors/spec.hpp"

namespace protocols::actors {

sim::check::Spec<Node> spec() {
  using namespace programs;  // NOLINT(google-build-using-namespace)
  return spec_of<PingPong, ThreadRing, Counting, Fibonacci, Sieve, NQueens, Chameneos, Philosophers, Banking, Workers, Pipeline,
                 Accounts>("actors", "Actors with mailboxes, supervision and sharded entities, as in Erlang and Pekko");
}

}  // namespace protocols::actors
