// From the spans of files to trees.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <span>
#include <tuple>

#include "tools/host/os/terminal.hpp"
#include "tools/traces/recording.hpp"

namespace sim::imports {

namespace {

using spans::kNoSpan;
using spans::Span;
using spans::Trace;

struct Repairs {
  std::uint64_t repeated = 0;
  std::uint64_t orphans = 0;
  std::uint64_t timeless = 0;
  std::uint64_t endless = 0;
  std::uint64_t skewed = 0;
  std::uint64_t outlasted = 0;
  std::uint64_t unanswered = 0;
  std::set<std::uint32_t> silent_peers;
};

/// 0: the server's half of a shared id, which has the children.
int side_of(const RawSpan& raw) { return raw.span.kind == spans::Kind::server || raw.span.kind == spans::Kind::consumer ? 0 : 1; }
auto order_of(const RawSpan& raw) { return std::tuple(raw.trace, raw.id, side_of(raw), raw.span.service); }

/// A span may be in two files, and Zipkin's clients may report one in parts.
void merge_repeated(std::vector<RawSpan>& raw, Repairs& repairs) {
  std::stable_sort(raw.begin(), raw.end(), [](const RawSpan& a, const RawSpan& b) {
    return std::tuple(order_of(a), b.span.begin, a.span.open) < std::tuple(order_of(b), a.span.begin, b.span.open);
  });
  const auto same = [](const RawSpan& a, const RawSpan& b) {
    return order_of(a) == order_of(b) && (a.span.begin == b.span.begin || b.span.begin == kNoTime);
  };
  const auto end = std::unique(raw.begin(), raw.end(), same);
  repairs.repeated = static_cast<std::uint64_t>(raw.end() - end);
  raw.erase(end, raw.end());
}

/// `all` are the sorted spans of one trace id.
std::uint32_t parent_of(std::span<const RawSpan> all, const RawSpan& child) {
  const auto find = [&](std::uint64_t id, int side, std::optional<std::uint32_t> service) {
    const std::tuple key(child.trace, id, side, service.value_or(0));
    const auto at = std::partition_point(all.begin(), all.end(), [&](const RawSpan& raw) { return order_of(raw) < key; });
    const bool found = at != all.end() && at->id == id && side_of(*at) == side && (!service || at->span.service == *service);
    return found && &*at != &child ? static_cast<std::uint32_t>(at - all.begin()) : kNoSpan;
  };
  if (const std::uint32_t caller = side_of(child) == 0 ? find(child.id, 1, {}) : kNoSpan; caller != kNoSpan) return caller;
  if (child.parent == 0 || child.parent == child.id) return kNoSpan;
  for (const std::optional<std::uint32_t> service : {std::optional(child.span.service), std::optional<std::uint32_t>()}) {
    for (const int side : {0, 1}) {
      if (const std::uint32_t parent = find(child.parent, side, service); parent != kNoSpan) return parent;
    }
  }
  return kNoSpan;
}

/// Returns how far each span was moved.
std::vector<Duration> repair_times(Trace& trace, Repairs& repairs) {
  std::vector<Duration> shifts(trace.size());
  const auto timed = std::find_if(trace.begin(), trace.end(), [](const Span& s) { return s.begin != kNoTime; });
  const Time first = timed == trace.end() ? Time{} : timed->begin;
  for (std::size_t i = 0; i < trace.size(); ++i) {
    Span& span = trace[i];
    const Span* parent = span.parent == kNoSpan ? nullptr : &trace[span.parent];
    if (parent != nullptr) shifts[i] = shifts[span.parent];
    if (span.begin == kNoTime) {
      span.end = (parent == nullptr ? first : parent->begin) + span.took();
      span.begin = parent == nullptr ? first : parent->begin;
      ++repairs.timeless;
      continue;
    }
    // A call that was answered contains its server's span. If it does not seem to, the clocks differ: the span goes to its middle.
    const bool answered = parent != nullptr && parent->kind == spans::Kind::client && span.kind == spans::Kind::server &&
                          !parent->error && !parent->open && span.took() <= parent->took();
    if (answered && (span.begin + shifts[i] < parent->begin || span.end + shifts[i] > parent->end)) {
      shifts[i] = parent->begin + (parent->took() - span.took()) / 2 - span.begin;
      ++repairs.skewed;
    }
    span.begin = span.begin + shifts[i];
    span.end = span.end + shifts[i];
  }
  for (std::size_t i = trace.size(); i-- > 0;) {
    repairs.endless += trace[i].open ? 1 : 0;
    if (i == 0 || !trace[trace[i].parent].open) continue;
    Span& parent = trace[trace[i].parent];
    if (parent.calls()) trace[i].detached = true;  // Zipkin's one-way call: no answer, so no duration
    if (!trace[i].detached) parent.end = std::max(parent.end, trace[i].end);
  }
  return shifts;
}

/// A consumer's span may cover only the receipt, with the work in its children. Nobody waits for an answer, so the request lasts as
/// long as they do.
void extend_consumers(Trace& trace, Repairs& repairs) {
  std::vector<Time> work_ends(trace.size());  // of a span's descendants in the same request
  std::vector<bool> work_fails(trace.size());
  for (auto i = static_cast<std::uint32_t>(trace.size()); i-- > 0;) {
    Span& span = trace[i];
    if (!spans::is_request(trace, i)) {
      if (i == 0) continue;
      work_ends[span.parent] = std::max({work_ends[span.parent], work_ends[i], span.end});
      if (span.error && !span.calls() && span.end > trace[span.parent].end) work_fails[span.parent] = true;
    } else if ((span.detached || (i > 0 && trace[span.parent].kind == spans::Kind::producer)) && work_ends[i] >= span.end) {
      repairs.outlasted += work_ends[i] > span.end ? 1 : 0;
      span.end = work_ends[i];
      span.error = span.error || work_fails[i];
      span.open = span.open && span.took() == Duration{};
    }
  }
}

/// A peer that some call has reached in a traced service is an address of that service.
void add_traced_peers(const Trace& trace, std::set<std::uint32_t>& reporting) {
  for (std::size_t i = 1; i < trace.size(); ++i) {
    const Span& call = trace[trace[i].parent];
    if (call.kind == spans::Kind::client && trace[i].kind == spans::Kind::server) reporting.insert(call.peer);
  }
}

/// Databases and caches report no requests. All that is known of them is how long their callers waited.
void add_silent_peers(Trace& trace, const std::set<std::uint32_t>& reporting, Repairs& repairs) {
  std::vector<bool> leads_on(trace.size());  // to a request or another call
  for (auto i = static_cast<std::uint32_t>(trace.size()); i-- > 1;) {
    if (leads_on[i] || trace[i].calls() || spans::is_request(trace, i)) leads_on[trace[i].parent] = true;
  }
  for (std::uint32_t i = 0; i < leads_on.size(); ++i) {
    Span served = trace[i];
    if (!served.calls() || leads_on[i]) continue;
    // A driver may report its calls under the name of the database.
    if (served.peer == 0 && i > 0 && trace[served.parent].service != served.service) served.peer = served.service;
    if (served.kind != spans::Kind::client || served.peer == 0 || reporting.contains(served.peer)) {
      ++repairs.unanswered;
      continue;
    }
    served.parent = i;
    served.kind = spans::Kind::server;
    served.service = std::exchange(served.peer, 0);
    served.instance = 0;
    repairs.silent_peers.insert(served.service);
    trace.push_back(served);
  }
}

/// Appends the trees of one trace id, and the file of each. False: some spans have no root.
bool add_trees(std::span<const RawSpan> all, std::vector<Trace>& trees, std::vector<std::uint32_t>& files, Repairs& repairs) {
  std::vector<std::vector<std::uint32_t>> children(all.size());
  std::vector<std::uint32_t> roots;
  for (std::uint32_t i = 0; i < all.size(); ++i) {
    const std::uint32_t parent = parent_of(all, all[i]);
    (parent == kNoSpan ? roots : children[parent]).push_back(i);
    repairs.orphans += parent == kNoSpan && all[i].parent != 0 && all[i].parent != all[i].id ? 1 : 0;
  }
  std::size_t placed = 0;
  for (const std::uint32_t root : roots) {
    Trace& tree = trees.emplace_back(1, all[root].span);
    files.push_back(all[root].file);
    std::vector<std::uint32_t> origins{root};
    for (std::uint32_t at = 0; at < origins.size(); ++at) {
      for (const std::uint32_t child : children[origins[at]]) {
        origins.push_back(child);
        tree.emplace_back(all[child].span).parent = at;
      }
    }
    placed += tree.size();
  }
  return placed == all.size();
}

/// A peer's name may stand for several addresses: instances of one service, or not.
std::uint64_t silent_with_several_hosts(Recording& recording, const std::set<std::uint32_t>& silent) {
  std::map<std::uint32_t, std::set<std::string>> hosts;
  for (const auto& [peer, number] : recording.peers) {
    if (peer.system.empty() && !peer.host.empty()) hosts[recording.names.number(peer.service)].insert(peer.host);
  }
  return static_cast<std::uint64_t>(
      std::count_if(silent.begin(), silent.end(), [&](std::uint32_t name) { return hosts[name].size() > 1; }));
}

void state_overruled(const std::vector<RawSpan>& raw, std::vector<std::string>& lines) {
  const auto state = [&](Overruled how, std::string_view what) {
    const auto count = std::count_if(raw.begin(), raw.end(), [&](const RawSpan& one) { return one.overruled == how; });
    if (count > 0) lines.push_back(fmt::format("{}: {}", what, sim::grouped(static_cast<std::uint64_t>(count))));
  };
  state(Overruled::to_error, "spans with a status of 5xx, or its like in gRPC, count as errors although they are not marked");
  state(Overruled::to_success, "calls that were answered with 4xx, or its like in gRPC, count as successful");
}

/// A trace that was kept with the probability p stands for 1 / p requests.
void find_sampling(const std::vector<RawSpan>& raw, Forest& forest) {
  constexpr double kMinShare = 1e-9;  // as that of --sampled
  std::map<std::uint64_t, std::optional<double>> by_trace;
  for (const RawSpan& one : raw) by_trace[one.trace] = std::max(by_trace[one.trace], one.sampled);
  std::set<double> shares;
  std::uint64_t unknown = 0;
  double requests = 0;
  for (const auto& [trace, stated] : by_trace) {
    const bool usable = stated >= kMinShare;
    if (stated && !usable) ++unknown;
    shares.insert(usable ? *stated : 1);
    requests += usable ? 1 / *stated : 1;
  }
  if (unknown > 0)
    forest.decisive.push_back("traces whose sampler states no probability, such as a rate limiter, may stand for more requests: " +
                              sim::grouped(unknown));
  if (shares.empty() || *shares.begin() == 1) return;
  forest.sampled = static_cast<double>(by_trace.size()) / requests;
  if (shares.size() > 1)
    forest.decisive.push_back(fmt::format("all traces weigh the same, although their sampling rates go from {:.3g}% to {:.3g}%",
                                          100 * *shares.begin(), 100 * *shares.rbegin()));
}

Result<Forest> join_spans(Recording& recording) {
  std::vector<RawSpan> raw = std::move(recording.spans);
  Forest out;
  out.notes.assign(recording.notes.begin(), recording.notes.end());
  Repairs repairs;
  merge_repeated(raw, repairs);
  out.spans = raw.size();
  state_overruled(raw, out.decisive);
  find_sampling(raw, out);
  std::set<std::uint32_t> reporting;
  for (const RawSpan& one : raw) {
    if (!one.span.calls()) reporting.insert(one.span.service);
  }
  std::vector<std::uint32_t> files;
  for (auto from = raw.begin(); from != raw.end(); ++out.trace_ids) {
    const auto until = std::find_if(from, raw.end(), [&](const RawSpan& other) { return other.trace != from->trace; });
    if (!add_trees({from, until}, out.traces, files, repairs))
      return Error{std::to_string(from->file), "some spans of a trace are their own ancestors"};
    from = until;
  }
  for (const Trace& trace : out.traces) add_traced_peers(trace, reporting);
  for (Trace& trace : out.traces) {
    out.shifts.push_back(repair_times(trace, repairs));
    extend_consumers(trace, repairs);
    add_silent_peers(trace, reporting, repairs);
    out.shifts.back().resize(trace.size());
  }
  find_window(out, files);
  const auto note = [&](std::uint64_t count, std::string_view what) {
    if (count > 0) out.notes.push_back(fmt::format("{}: {}", what, sim::grouped(count)));
  };
  note(repairs.orphans, "spans whose parent is missing count as requests from outside");
  note(repairs.timeless, "spans without a start begin with their parent");
  note(repairs.endless, "spans without a duration end with their last child");
  note(repairs.repeated, "spans that are repeated count once");
  note(repairs.skewed, "spans outside their call were moved into it, as clock skew");
  note(repairs.silent_peers.size(), "peers without spans take as long as the calls to them");
  note(silent_with_several_hosts(recording, repairs.silent_peers), "of these, names with several hosts are one service each");
  note(repairs.outlasted, "consumers last until the work in their children ends");
  note(repairs.unanswered, "calls and messages that no span receives count as their sender's own time");
  note(recording.linking, "links between spans are not followed");
  return out;
}

}  // namespace

Result<Forest> assemble(Recording& recording) {
  name_services(recording);
  return join_spans(recording);
}

Result<Forest> assemble(std::vector<RawSpan> raw) {
  Recording recording;
  recording.spans = std::move(raw);
  return join_spans(recording);
}

}  // namespace sim::imports
