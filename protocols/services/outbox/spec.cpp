#include "protocols/services/outbox/spec.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "protocols/services/service/client.hpp"
#include "sim/check/per_life.hpp"

namespace protocols::outbox {

namespace {

using Cluster = sim::check::Cluster<Node>;
using sim::check::Violation;

bool has(std::span<const sim::NodeId> nodes, sim::NodeId id) { return std::find(nodes.begin(), nodes.end(), id) != nodes.end(); }

/// Calls `each(member, change)` for the events of members that the queue has stored in the last event, as its servers tell it.
template <class Each>
void for_published(const Cluster& cluster, sim::NodeId changed, Each each) {
  for (const queue::News& news : cluster.told<queue::News>()) {
    for (const queue::Change& change : news.changes) {
      const sim::NodeId member{static_cast<std::uint32_t>(change.body >> kNodeShift) - 1};
      const bool stored = change.event == queue::Event::sent || change.event == queue::Event::delayed;
      if (stored && has(cluster.members(), member) && has(cluster.members(cluster.node(member).config.queue), changed))
        each(member, change);
    }
  }
}

bool is_committed(const sim::CowLog<Row>& rows, std::int64_t event) {
  std::uint64_t low = rows.first();
  for (std::uint64_t high = rows.last() + 1; low < high;) {
    const std::uint64_t middle = low + (high - low) / 2;
    if (rows.at(middle).event < event) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low <= rows.last() && rows.at(low).event == event;
}

/// A crash loses the end of a log. So after a restart it is enough to look for the newest event.
class PublishedIsCommitted {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed) {
    Violation out;
    const auto look = [&](sim::NodeId member, std::int64_t event) {
      if (!is_committed(cluster.log<Row>(member, kRows), event))
        out = "the queue has event " + std::to_string(event) + ", but the database of " + cluster.name(member) +
              " has no such change";
    };
    for_published(cluster, changed, [&](sim::NodeId member, const queue::Change& change) {
      newest_[member] = std::max(newest_[member], change.body);
      look(member, change.body);
    });
    if (newest_.contains(changed) && restarts_.noticed(cluster, changed)) look(changed, newest_[changed]);
    return out;
  }

 private:
  std::map<sim::NodeId, std::int64_t> newest_;
  sim::check::Restarts restarts_;
};

/// Under load there is always a row on its way. So only rows count that are older than a second.
class CommittedIsPublished {
 public:
  void see(const Cluster& cluster, sim::NodeId changed) {
    for_published(cluster, changed, [&](sim::NodeId member, const queue::Change& change) {
      Seen& seen = seen_[member];
      const auto& rows = cluster.log<Row>(member, kRows);
      if (seen.rows == 0 || seen.rows > rows.last() || change.body > rows.at(seen.rows).event) seen.ahead.insert(change.body);
      while (seen.rows < rows.last() && seen.ahead.erase(rows.at(seen.rows + 1).event) > 0) ++seen.rows;
    });
  }
  Violation operator()(const Cluster& cluster, sim::NodeId) {
    for (const sim::NodeId member : cluster.members()) {
      const auto& rows = cluster.log<Row>(member, kRows);
      Seen& seen = seen_[member];
      const std::uint64_t next = seen.rows + 1;
      if (!cluster.up(member) || next > rows.last() || cluster.steady_clock(member) - rows.at(next).at < 1_s) continue;
      if (!seen.owed) seen.owed = rows.last();
      if (next > *seen.owed) continue;
      return "the queue lacks the event of row " + std::to_string(next) + ", which " + cluster.name(member) + " committed at " +
             to_text(rows.at(next).at);
    }
    for (auto& [member, seen] : seen_) seen.owed.reset();
    return {};
  }

 private:
  struct Seen {
    std::uint64_t rows = 0;        // all up to this one are published
    std::set<std::int64_t> ahead;  // later events that are
    // A relay that works may always be behind. So the claim waits for the rows up to here, and then for later ones.
    std::optional<std::uint64_t> owed;
  };
  std::map<sim::NodeId, Seen> seen_;
};

class PublishedTwice {
 public:
  bool operator()(const Cluster& cluster, sim::NodeId changed) {
    bool twice = false;
    for_published(cluster, changed, [&](sim::NodeId, const queue::Change& change) {
      twice = twice || messages_.try_emplace(change.body, change.message).first->second != change.message;
    });
    return twice;
  }

 private:
  std::map<std::int64_t, std::uint64_t> messages_;  // by event
};

}  // namespace

sim::check::Spec<Node> spec() {
  sim::check::Spec<Node> s("outbox",
                           "A transactional outbox: a service publishes an event to a queue if and only if it has committed");
  s.config<Config, Mutant>({
      {"queue", "the system that gets the events (protocol queue)"},
      {"retry_after", "the relay sends a row to the next server after this time without an answer"},
  });
  s.clients<services::Client>("calls", "sends requests; each is one transaction with one event");
  s.always("published-is-committed", "each event in the queue has its change in the database, also after every crash",
           PublishedIsCommitted{});
  s.eventually("committed-is-published", "each committed change has its event in the queue, at least once", CommittedIsPublished{},
               sim::check::patiently(5_s));
  s.sometimes("published-twice", "the queue stores an event a second time", PublishedTwice{}, sim::check::when_told());
  s.sometimes("sent-again", "the relay has no confirmation, and sends a row again");
  s.watches_all();
  s.mutants<Mutant>();
  return s;
}

}  // namespace protocols::outbox
