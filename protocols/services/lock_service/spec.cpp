#include "protocols/services/lock_service/spec.hpp"

#include "protocols/parts/log/claims.hpp"
#include "protocols/services/lock_service/claims.hpp"
#include "sim/check/tolerance.hpp"

namespace protocols::lock_service {

namespace {

using sim::check::after;
using sim::check::every;
using sim::check::when_told;

std::string_view role_of(const Node& node) { return node.log.leads ? "leader" : "follower"; }
std::uint64_t epoch_of(const Node& node) { return node.log.epoch; }
std::string_view role_of_user(const User& user) {
  if (user.phase == Phase::writing) return "writer";
  return user.holds() ? "reader" : "other";
}

// A lease has no margin, so the clocks of servers and users must run equally fast.
void adjust_tolerance(const sim::Value& /*settings*/, std::size_t /*nodes*/, sim::check::FaultTolerance& tolerance) {
  tolerance.faults.remove({sim::check::FaultClass::clock_drift});
}

}  // namespace

sim::check::Spec<Node> spec() {
  sim::check::Spec<Node> s("lock-service", "Locks with leases and fencing tokens, kept by a replicated log");
  s.tolerates(adjust_tolerance);
  s.config<Config, Mutant>(log::setting_docs({
      {"lease", "how long a user has a lock, unless it frees it earlier"},
  }));
  s.role<&role_of>({"follower", "leader"});
  s.epoch<&epoch_of>("term");
  s.always("tokens-are-unique", "no two grants have the same token, at any server", TokensAreUnique{}, when_told<Granted>());
  s.always("granted-once", "a user's wish for a lock is granted once, also if it is repeated", GrantedOnce{}, when_told<Granted>());
  s.always("refused-is-taken", "a user is refused a lock only if another user has it", RefusedIsTaken{},
           when_told<Granted, Refused>());
  s.always("leases-end", "a lock is free 0.5 s after its lease at the latest, if one leader can work with a majority all the time",
           LeasesEnd{}, every(50_ms));
  s.always("names-leader", "a server that does not lead sends users to the leader, as far as it knows one",
           log::names_leader<Node, NotLeader>, when_told<NotLeader>());
  s.sometimes("lease-expired", "a lease ends before its user frees the lock");
  s.sometimes("lease-taken-over", "a new leader finds a lock that is held, and counts its lease from the beginning");
  s.mutants<Mutant>();
  return s;
}

sim::check::Spec<User> user_spec() {
  sim::check::Spec<User> s("lock-user", "A user of a lock-service: takes a lock, and adds 1 to a file of a fenced-storage");
  s.tolerates(adjust_tolerance);
  s.config<UserConfig, UserMutant>({
      {"locks", "the system that grants the locks (protocol lock-service)"},
      {"storage", "the system that has the files (protocol fenced-storage)"},
      {"files", "how many files there are; each has a lock of its own"},
      {"think", "the mean pause between two updates; it is random, up to twice as long"},
      {"work", "the CPU time between the last look at the lease and the write"},
      {"retry_after", "ask again after this time without an answer, or sooner if another user has the lock"},
  });
  s.role<&role_of_user>({"other", "reader", "writer"});
  s.always("one-holder", "at most one user has a lock whose lease is not over, if all clocks run equally fast", OneHolder{},
           when_told<Got>());
  s.always("works-in-lease", "a user begins its work only while its lease lasts, counted from its first question", WorksInLease{},
           after<&User::phase, &User::number>() | when_told<Works>());
  s.always("tokens-rise", "a user that asks after another one has got the lock gets a larger token", TokensRise{},
           after<&User::phase, &User::number>() | when_told<Got>());
  s.always("no-lost-update", "no update that was confirmed is overwritten by a user that has not seen it", NoLostUpdate{},
           when_told<Updated>());
  s.always("tokens-remembered", "with fencing: the storage remembers the token of each user that was told what a file contains",
           TokensRemembered{});
  s.eventually("everybody-updates", "every user that runs gets its updates done", EverybodyUpdates{}, sim::check::patiently(5_s));
  s.sometimes("lock-taken", "a user finds that another one has the lock, and asks again a little later");
  s.sometimes("update-refused", "a user hears that the storage has refused its update, because the next user has come");
  s.sometimes("lease-over", "a user gets no answer from the storage until its lease is over, and gives up");
  s.mutants<UserMutant>();
  return s;
}

sim::check::Spec<Storage> storage_spec() {
  sim::check::Spec<Storage> s("fenced-storage", "Files that refuse a smaller fencing token than they have seen");
  s.config<StorageConfig, StorageMutant>({
      {"fencing", "compare the tokens; false: accept every write, as most storage does"},
  });
  s.always("old-tokens-refused", "with fencing: once a token was accepted, no smaller one is", OldTokensRefused{});
  s.sometimes("old-token-refused", "a user comes with a smaller token than another one before it");
  s.mutants<StorageMutant>();
  return s;
}

}  // namespace protocols::lock_service
