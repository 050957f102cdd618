#include "protocols/compute/mpi/claims.hpp"

#include <algorithm>

namespace protocols::mpi {

using sim::check::Violation;

namespace {

std::string named(std::size_t rank) { return "rank " + std::to_string(rank); }

const Signature* for_rank(const std::vector<Signature>& signatures, std::uint32_t rank) {
  return signatures.size() == 1 ? &signatures.front() : rank < signatures.size() ? &signatures[rank] : nullptr;
}

Violation data_differs(const Entered& giver, const Entered& taker) {
  const Signature* given = for_rank(giver.gives, taker.rank);
  const Signature* taken = for_rank(taker.takes, giver.rank);
  if (given == nullptr || taken == nullptr || given->fits(*taken)) return {};
  return named(giver.world_rank) + " gives " + given->text() + " in " + giver.call.text() + ", but " + named(taker.world_rank) +
         " expects " + taken->text() + taker.call.at();
}

Violation calls_differ(const Entered& a, const Entered& b) {
  const auto both = [&](const std::string& of_a, const std::string& of_b) {
    return named(a.world_rank) + " calls " + a.call.text() + of_a + ", but " + named(b.world_rank) + " calls " + b.call.text() +
           of_b;
  };
  if (a.call.function != b.call.function) return both("", " in its place");
  if (a.root != b.root) return both(" with root " + std::to_string(a.root), " with root " + std::to_string(b.root));
  if (a.op != b.op) return both(" with " + a.op, " with " + b.op);
  if (Violation wrong = data_differs(a, b)) return wrong;
  return data_differs(b, a);
}

/// The ranks from the first unfinished one on, each followed by one that it waits for. If they end in a cycle, only the cycle.
std::vector<std::uint32_t> chain_of_waits(const Job& job, std::uint32_t first, bool& cycle) {
  std::vector<std::uint32_t> chain{first};
  for (;;) {
    const std::vector<std::uint32_t> next = job.node(job.members()[chain.back()]).obstacle().ranks;
    if (next.empty() || next.front() == kAny) return chain;
    const auto again = std::find(chain.begin(), chain.end(), next.front());
    cycle = again != chain.end();
    if (cycle) return {again, chain.end()};
    chain.push_back(next.front());
  }
}

}  // namespace

Violation AtRest::operator()(const Job& job, sim::NodeId changed) {
  if (activity_.empty()) {
    activity_.assign(job.members().size(), 1);
    sum_ = static_cast<std::int64_t>(activity_.size());
  }
  const Node& node = job.node(changed);
  if (job.incarnation(changed) > 0 || node.rank >= activity_.size()) return {};
  const std::int64_t before = std::exchange(activity_[node.rank], node.activity());
  sum_ += activity_[node.rank] - before;
  return sum_ == 0 && before != activity_[node.rank] ? judge_(job) : Violation();
}

Violation no_deadlock(const Job& job) {
  const auto members = job.members();
  const auto stuck = [&](sim::NodeId id) { return job.node(id).state != State::finished; };
  const auto first = std::find_if(members.begin(), members.end(), stuck);
  if (first == members.end()) return {};
  bool cycle = false;
  std::vector<std::uint32_t> ranks = chain_of_waits(job, static_cast<std::uint32_t>(first - members.begin()), cycle);
  std::string out = cycle ? "deadlock in a cycle of " + std::to_string(ranks.size()) + ": " : "deadlock: ";
  for (std::uint32_t rank = 0; rank < members.size(); ++rank) {
    if (stuck(members[rank]) && std::find(ranks.begin(), ranks.end(), rank) == ranks.end()) ranks.push_back(rank);
  }
  constexpr std::size_t kNamed = 8;
  bool unbuffered = false;
  bool polling = false;
  for (std::size_t i = 0; i < std::min(ranks.size(), kNamed); ++i) {
    const Node& node = job.node(members[ranks[i]]);
    const Obstacle obstacle = node.obstacle();
    out.append(i == 0 ? "" : "; ").append(named(ranks[i])).append(" ").append(obstacle.text);
    unbuffered = unbuffered || obstacle.unbuffered;
    polling = polling || node.state == State::polling;
  }
  if (ranks.size() > kNamed) out += "; and " + std::to_string(ranks.size() - kNamed) + " more ranks";
  if (unbuffered) out += "; MPI need not buffer what is sent, and here it has not";
  if (polling) out += "; polling counts as waiting beyond the poll limit";
  return out;
}

Violation messages_received(const Job& job) {
  for (const sim::NodeId id : job.members()) {
    if (job.node(id).state != State::finished) return {};
  }
  for (const sim::NodeId id : job.members()) {
    if (job.node(id).unexpected().empty()) continue;
    const Packet& message = job.node(id).unexpected().front();
    return named(job.node(id).rank) + " never receives the message of " + named(message.envelope.source) + " from " +
           message.call.text() + " (" + message.holds.signature.text() + ", tag " + std::to_string(message.envelope.tag) + ")";
  }
  return {};
}

Violation Finishes::operator()(const Job& job, sim::NodeId) {
  const auto members = job.members();
  std::optional<std::size_t> unfinished;
  std::uint64_t messages = 0;
  bool is_busy = false;
  for (std::size_t rank = 0; rank < members.size(); ++rank) {
    const sim::NodeId id = members[rank];
    const Node& node = job.node(id);
    messages += node.totals.messages;
    if (node.state == State::finished) continue;
    if (!job.up(id)) return named(rank) + " is down";
    if (!unfinished) unfinished = rank;
    const bool needs_only_time = node.state == State::computing || node.state == State::sleeping;
    if (needs_only_time && job.view().connected(id, id)) is_busy = true;
  }
  if (!unfinished) return {};
  if (is_busy || messages > messages_) job.report_progress();
  messages_ = messages;
  return named(*unfinished) + " " + job.node(members[*unfinished]).obstacle().text;
}

Violation finishes(const Job& job, sim::NodeId changed) { return Finishes{}(job, changed); }

void CollectivesMatch::note_place(const Open& open, const Entered& call) {
  std::vector<bool>& callers = callers_[call.call.site];
  callers.resize(std::max<std::size_t>(callers.size(), call.world_rank + 1));
  callers[call.world_rank] = true;
  if (open.calls.empty() || open.calls.front().call.site == call.call.site) return;
  constexpr std::size_t kKept = 32;
  std::vector<Parting>& partings = partings_[call.context];
  const auto same = [&](const Parting& it) {
    return std::minmax(it.a.call.site, it.b.call.site) == std::minmax(open.calls.front().call.site, call.call.site);
  };
  if (partings.size() < kKept && std::none_of(partings.begin(), partings.end(), same))
    partings.push_back({open.calls.front(), call});
}

// A root and the others may well call from two branches. Ranks are out of step if one also makes the very call of the other.
std::string CollectivesMatch::first_parting(const Entered& call) const {
  const auto partings = partings_.find(call.context);
  if (partings == partings_.end()) return {};
  const auto also_makes = [&](const Entered& one, const Entered& other) {
    const std::vector<bool>& callers = callers_.at(other.call.site);
    return one.world_rank < callers.size() && callers[one.world_rank];
  };
  const std::vector<Parting>& all = partings->second;
  const auto out_of_step =
      std::find_if(all.begin(), all.end(), [&](const Parting& it) { return also_makes(it.a, it.b) || also_makes(it.b, it.a); });
  const Parting& first = out_of_step == all.end() ? all.back() : *out_of_step;
  return std::string(out_of_step == all.end() ? "; the ranks may have parted" : "; the ranks first part") +
         " in their collective " + std::to_string(first.a.sequence + 1) + ": " + named(first.a.world_rank) + " calls " +
         first.a.call.text() + ", and " + named(first.b.world_rank) + first.b.call.at();
}

Violation CollectivesMatch::enter(const Entered& call) {
  const std::pair key(call.context, call.sequence);
  Open& open = open_[key];
  if (Violation wrong = data_differs(call, call)) return wrong;
  bool known = false;
  for (const Entered& other : open.calls) {
    if (Violation wrong = calls_differ(other, call)) return *wrong + first_parting(call);
    known = known || (!call.irregular && other.gives == call.gives && other.takes == call.takes);
  }
  note_place(open, call);
  if (!known) open.calls.push_back(call);
  if (call.call.function == "MPI_Finalize" && call.context == 0) ++finalized_;
  if (++open.entered == call.ranks) open_.erase(key);
  return {};
}

Violation CollectivesMatch::operator()(const Job& job, sim::NodeId) {
  for (const Entered& call : job.told<Entered>()) {
    if (Violation wrong = enter(call)) return wrong;
  }
  if (finalized_ < job.members().size() || open_.empty()) return {};
  const Open& open = open_.begin()->second;
  const Entered& first = open.calls.front();
  return named(first.world_rank) + " calls " + first.call.text() + ", but only " + std::to_string(open.entered) + " of the " +
         std::to_string(first.ranks) + " ranks of that communicator do" + first_parting(first);
}

Violation Keeps::operator()(const Job& job, sim::NodeId changed) const {
  const Node& node = job.node(changed);
  if (promise == Promise::ranks_survive && job.incarnation(changed) > 0 && node.has_run_program())
    return named(node.rank) + " was lost with its process, and MPI cannot go on without it";
  for (const Found& found : job.told<Found>()) {
    if (found.promise == promise) return found.text;
  }
  return {};
}

std::string calls_text(const Job& job) {
  std::string out;
  for (std::size_t rank = 0; rank < job.members().size(); ++rank)
    out.append(named(rank)).append(" ").append(job.node(job.members()[rank]).obstacle().text).append("\n");
  return out;
}

}  // namespace protocols::mpi
