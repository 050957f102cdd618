#include "protocols/sharding/hash_ring/spec.hpp"

#include <algorithm>

#include "protocols/parts/kv/client.hpp"
#include "protocols/sharding/hash_ring/claims.hpp"
#include "protocols/sharding/hash_ring/sketch.hpp"
#include "sim/check/periodic.hpp"

namespace protocols::hash_ring {

namespace {

using sim::check::after;
using sim::check::when_told;

std::string_view role_of(const Node& node) {
  if (node.log.leads) return "leader";
  const bool leaving = std::any_of(node.shelf.slots.begin(), node.shelf.slots.end(),
                                   [](const auto& slot) { return slot.second.place == Place::leaving; });
  return leaving ? "giver" : "host";
}
std::uint64_t epoch_of(const Node& node) { return node.shelf.map.epoch; }

void add_claims(sim::check::Spec<Node>& s) {
  s.always("one-owner", "between two moves of a slot one host serves it, and its old owner never serves it again", OneOwner{},
           when_told<Served>());
  s.always("every-slot-has-owner", "every map gives each slot to a member", EverySlotHasOwner{}, after<epoch_of>());
  s.always("one-map", "all hosts have the same map of an epoch", OneMap{}, after<epoch_of>());
  s.conformance("corrections-are-news", "a host gets a request back only together with a newer map");
  s.conformance("repeats-patiently", "slots that have not arrived are sent again only after repeat_after",
                sim::check::Periodic<Node, Gave, &Config::repeat_after>("sends the same slots again", "repeat_after",
                                                                        sim::check::Pace::at_most),
                when_told<Gave>());
  s.always("few-move", "a slot changes its owner only if the new one has joined or the old one has left", FewMove{},
           after<epoch_of>());
  s.always("evenly-spread", "no host has many more slots than the others", EvenlySpread{}, after<epoch_of>());
  s.always("any-host-helps", "while all is well, a client gets its answer at the first try, whichever host it asks", AnyHostHelps{},
           sim::check::every(20_ms));
  s.eventually("everything-in-place", "every host knows the newest map, and every slot is at its owner", everything_in_place,
               sim::check::patiently(3_s));
  s.eventually("members-as-set", "the ring has as many hosts as the setting members says", members_as_set,
               sim::check::patiently(3_s));
  s.eventually("nothing-left-behind", "a host forgets the data of slots that it has given away", nothing_left_behind,
               sim::check::patiently(3_s));
  s.sometimes("stale-router-refused", "a host with an old map asks the old owner of a key, and gets the new map");
  s.sometimes("slot-under-way", "a host is asked for a slot that has not arrived yet");
  s.observe("slots-moved", "slots that have moved to another host, in all epochs", Arrived(nullptr));
  s.observe("keys-moved", "keys with a value that have moved", Arrived(&Took::keys));
  s.observe("bytes-moved", "bytes of their values", Arrived(&Took::bytes));
  s.measure("spread", "slots of the host that has most of them, compared with the mean", spread);
  s.observe("busiest", "requests of the busiest host in each second, compared with the mean, in percent", Busiest{});
}

}  // namespace

sim::check::Spec<Node> spec() {
  sim::check::Spec<Node> s("hash-ring", "A store whose keys are spread over hosts by consistent hashing, and move when hosts join");
  s.config<Config, Mutant>(log::setting_docs({
      {"method", "how slots are given to hosts"},
      {"points", "for ring: how many points a host has on the ring"},
      {"table_size", "for maglev: the number of entries, a prime"},
      {"slots", "how many slots the keys are spread over"},
      {"members", "how many hosts belong to the ring from these times on, the first ones of the system; empty: all"},
      {"repeat_after", "slots that have not arrived are sent again this often"},
  }));
  s.role<&role_of>({"host", "giver", "leader"});
  s.epoch<&epoch_of>("epoch");
  s.clients<kv::Client>();
  s.history("linearizable-kv");
  add_claims(s);
  s.mutants<Mutant>();
  s.sketch<&draw_state>();
  return s;
}

}  // namespace protocols::hash_ring
