// When claims are asked (sim/check/attention.hpp). exhaustive_test.cpp has whole runs.
#include "sim/check/attention.hpp"

#include <algorithm>
#include <string>
#include <vector>

#include "sim/disk/disk.hpp"
#include "tests/unit/catch.hpp"

namespace {

using namespace sim::literals;  // NOLINT(google-build-using-namespace)
using sim::check::after;
using sim::check::at_nodes;
using sim::check::Attention;
using sim::check::every;
using sim::check::Occasion;
using sim::check::when_told;

struct Server {
  std::uint64_t term = 0;
  std::optional<sim::NodeId> leader;
  std::vector<int> votes;
  bool reads = false;
  std::uint8_t mode = 0;
  bool writes = false;
  SIM_DESCRIBE(Server, term, leader, votes, reads, mode, writes)
  using Inbox = sim::Accepts<>;
  void start(sim::Ctx&) {}
};
std::uint64_t votes_of(const Server& server) { return server.votes.size(); }

struct Client {
  SIM_DESCRIBE(Client)
  using Inbox = sim::Accepts<>;
  void start(sim::Ctx&) {}
};
struct Host {
  bool busy = false;
  Server server;
  SIM_DESCRIBE(Host, busy, server)
  using Inbox = sim::Accepts<>;
  void start(sim::Ctx&) {}
};
struct Voted {
  SIM_DESCRIBE(Voted)
};
struct Applied {
  SIM_DESCRIBE(Applied)
};

/// A server whose state the test changes between events.
struct Watched {
  explicit Watched(std::vector<Occasion> occasions) {
    for (const Occasion& occasion : occasions) attention.add(occasion);
  }
  /// The claims that are asked after an event, by number.
  std::vector<std::size_t> asked(sim::Time now = {}, bool told = false) {
    const sim::NodeBox box(server);
    const sim::Sight sight{sim::NodeId{3}, &*box, &disk, life, true};
    std::vector<std::size_t> out;
    attention.for_each(attention.after(sight, now, told), [&](std::size_t n) { out.push_back(n); });
    return out;
  }
  /// The same after an event at this node, which told these values.
  template <class N, class... T>
  std::vector<std::size_t> asked_at(const N& node, const T&... told) {
    const sim::NodeBox box(node);
    const sim::PoolRef pool;
    const std::vector<sim::Payload> values{sim::Payload::of(*pool, told)...};
    std::vector<std::size_t> out;
    attention.for_each(attention.after({sim::NodeId{3}, &*box, &disk, life, true}, {}, values),
                       [&](std::size_t n) { out.push_back(n); });
    return out;
  }
  Attention attention;
  Server server;
  sim::Disk disk;
  std::uint32_t life = 0;
};

using Numbers = std::vector<std::size_t>;

}  // namespace

TEST_CASE("a claim is asked when something has changed that it looks at") {
  Watched w({{}, after<&Server::term>(), after<&Server::leader, votes_of>(), after<sim::check::written>()});
  CHECK(w.asked() == Numbers{0, 1, 2, 3});  // the first event at a node is news for everybody
  CHECK(w.asked() == Numbers{0});
  w.server.term = 1;
  CHECK(w.asked() == Numbers{0, 1});
  w.server.leader = sim::NodeId{0};  // not the same as none
  CHECK(w.asked() == Numbers{0, 2});
  w.server.votes.push_back(1);
  CHECK(w.asked() == Numbers{0, 2});
  w.disk.append("file", "x");
  CHECK(w.asked() == Numbers{0, 3});
  w.life = 1;  // after a restart anything may be different
  CHECK(w.asked() == Numbers{0, 1, 2, 3});
  CHECK(w.asked() == Numbers{0});
}

TEST_CASE("a claim can ask to look again after a node has stopped unseen") {
  const bool heeds = GENERATE(false, true);
  const Occasion term = after<&Server::term>();
  Watched w({heeds ? sim::check::and_after_stops(term) | when_told() : term});
  w.asked();
  w.attention.note_stop();
  CHECK(w.asked() == (heeds ? Numbers{0} : Numbers{}));
  CHECK(w.asked().empty());
}

TEST_CASE("a claim is not asked because of a field next to its own") {
  Watched w({after<&Server::mode>(), after<&Server::writes>(), after<&Server::mode>() | when_told()});
  w.asked();
  w.server.reads = true;
  CHECK(w.asked().empty());
  w.server.mode = 200;
  CHECK(w.asked() == Numbers{0, 2});
  w.server.writes = true;
  CHECK(w.asked() == Numbers{1});
}

TEST_CASE("a claim is asked when the node tells observers something") {
  Watched w({when_told(), {}, after<&Server::term>()});
  w.asked();
  CHECK(w.asked() == Numbers{1});
  CHECK(w.asked({}, true) == Numbers{0, 1});
  w.attention.drop(0);
  CHECK(w.asked({}, true) == Numbers{1});
}

TEST_CASE("a claim is asked when a value of its types is told") {
  Watched w({when_told<Voted>(), when_told<Voted, Applied>(), when_told<Voted>() | when_told(),
             when_told<Voted>() | when_told<Applied>()});
  CHECK(w.asked_at(Server{}).empty());
  CHECK(w.asked_at(Server{}, Applied{}) == Numbers{1, 2, 3});
  CHECK(w.asked_at(Server{}, Applied{}, Voted{}) == Numbers{0, 1, 2, 3});
  CHECK(w.asked_at(Server{}, Client{}) == Numbers{2});
  w.attention.drop(1);
  w.attention.drop(2);
  CHECK(w.asked_at(Server{}, Applied{}) == Numbers{3});
}

TEST_CASE("a claim is asked at nodes of its types") {
  Watched w({at_nodes<Server>(), at_nodes<Server, Client>(), at_nodes<Client>() | when_told<Voted>()});
  CHECK(w.asked_at(Server{}) == Numbers{0, 1});
  CHECK(w.asked_at(Client{}) == Numbers{1, 2});
  CHECK(w.asked_at(Server{}, Voted{}) == Numbers{0, 1, 2});
  w.attention.drop(1);
  CHECK(w.asked_at(Server{}) == Numbers{0});
}

TEST_CASE("a claim is asked from time to time") {
  Watched w({every(100_ms), after<&Server::term>() | every(20_ms)});
  w.asked();
  CHECK(w.asked(sim::Time{} + 19_ms).empty());
  CHECK(w.asked(sim::Time{} + 25_ms) == Numbers{1});
  CHECK(w.asked(sim::Time{} + 44_ms).empty());  // the time counts from the last event at which it was asked
  CHECK(w.asked(sim::Time{} + 45_ms) == Numbers{1});
  CHECK(w.asked(sim::Time{} + 100_ms) == Numbers{0, 1});
  w.server.term = 1;
  CHECK(w.asked(sim::Time{} + 101_ms) == Numbers{1});
}

TEST_CASE("a claim that is decided is not asked any more") {
  Watched w({{}, after<&Server::term>(), every(10_ms)});
  w.asked();
  for (const std::size_t n : {0U, 1U, 2U}) w.attention.drop(n);
  w.server.term = 1;
  CHECK(w.asked(sim::Time{} + 1_s).empty());
}

TEST_CASE("a claim can look at a field inside a field") {
  using sim::check::after_nested;
  Watched w({after_nested<&Host::server, &Server::term>(), after_nested<&Host::server, &Server::mode>()});
  Host host;
  CHECK(w.asked_at(host) == Numbers{0, 1});
  host.busy = true;
  host.server.reads = true;
  CHECK(w.asked_at(host).empty());
  host.server.mode = 1;
  CHECK(w.asked_at(host) == Numbers{1});
  host.server.term = 1;
  CHECK(w.asked_at(host) == Numbers{0});
}

TEST_CASE("claims beyond the 63rd are asked after every event") {
  Watched w(std::vector<Occasion>(70, after<&Server::term>()));
  CHECK(w.asked().size() == 70);
  CHECK(w.asked() == Numbers{63, 64, 65, 66, 67, 68, 69});
  w.attention.drop(69);
  CHECK(w.asked().size() == 7);
}
