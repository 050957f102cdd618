#include "sim/consistency/consistency.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "sim/consistency/elle.hpp"

namespace sim::check {

namespace {

using enum Consistency;

constexpr std::array<ConsistencyInfo, kConsistencies> kInfo{{
    {read_uncommitted, "read-uncommitted", "PL-1: no cycle of transactions that overwrite each other"},
    {read_committed, "read-committed", "PL-2: and no read of aborted or intermediate values"},
    {monotonic_writes, "monotonic-writes", "all see the writes of a session in their order"},
    {monotonic_reads, "monotonic-reads", "a session never reads an older state than before"},
    {writes_follow_reads, "writes-follow-reads", "a session's writes come after the writes that it has read"},
    {read_your_writes, "read-your-writes", "a session sees its own writes"},
    {read_atomic, "read-atomic", "a transaction sees all writes of another one, or none"},
    {causal, "causal", "CC: each session sees causes before their effects"},
    {causal_convergence, "causal-convergence", "CCv: and all sessions agree on one order of the writes"},
    {causal_memory, "causal-memory", "CM: and one order explains all reads of a session"},
    {repeatable_read, "repeatable-read", "PL-2.99: serializable, except for reads by a condition"},
    {snapshot_isolation, "snapshot-isolation", "SI: reads from a snapshot; of two concurrent writers, one fails"},
    {serializable, "serializable", "PL-3: as if the transactions ran one after another"},
    {strong_session_snapshot_isolation, "strong-session-snapshot-isolation",
     "SI, and a snapshot has all earlier writes of its session"},
    {strong_session_serializable, "strong-session-serializable", "serializable, in the order of each session"},
    {strong_snapshot_isolation, "strong-snapshot-isolation", "SI, and a snapshot has all writes that completed before it"},
    {strict_serializable, "strict-serializable", "serializable, in the order of real time"},
    {sequential, "sequential", "one object: one operation at a time, in each session's order"},
    {linearizable, "linearizable", "one object: the same, in the order of real time"},
}};

// The direct implications. All others follow from them.
constexpr std::array<std::pair<Consistency, Consistency>, 28> kImplied{{
    {read_committed, read_uncommitted},
    {read_atomic, read_committed},
    {causal, read_your_writes},  // nothing more: different orders may explain two reads of a session
    {causal_convergence, causal},
    {causal_convergence, read_atomic},
    {causal_convergence, monotonic_writes},
    {causal_convergence, monotonic_reads},
    {causal_convergence, writes_follow_reads},
    {causal_memory, causal},
    {causal_memory, monotonic_writes},
    {causal_memory, monotonic_reads},
    {causal_memory, writes_follow_reads},
    {repeatable_read, read_committed},
    {snapshot_isolation, read_atomic},
    {serializable, repeatable_read},
    {serializable, read_atomic},
    {serializable, snapshot_isolation},
    {strong_session_snapshot_isolation, snapshot_isolation},
    {strong_session_snapshot_isolation, causal_convergence},
    {strong_session_serializable, serializable},
    {strong_session_serializable, strong_session_snapshot_isolation},
    {strong_session_serializable, causal_memory},
    {strong_snapshot_isolation, strong_session_snapshot_isolation},
    {strict_serializable, strong_session_serializable},
    {strict_serializable, strong_snapshot_isolation},
    {sequential, strong_session_serializable},
    {linearizable, sequential},
    {linearizable, strict_serializable},
}};

constexpr std::array<std::pair<std::string_view, Consistency>, 21> kOtherNames{{
    {"PL-1", read_uncommitted},
    {"PL-2", read_committed},
    {"PL-2.99", repeatable_read},
    {"PL-SI", snapshot_isolation},
    {"PL-3", serializable},
    {"conflict-serializable", serializable},
    {"view-serializable", serializable},
    {"1SR", serializable},
    {"session-serializable", strong_session_serializable},
    {"PL-SS", strict_serializable},
    {"strong-serializable", strict_serializable},
    {"strong-session-serializability", strong_session_serializable},
    {"RC", read_committed},
    {"RA", read_atomic},
    {"CC", causal},
    {"CCv", causal_convergence},
    {"CM", causal_memory},
    {"SI", snapshot_isolation},
    {"RYW", read_your_writes},
    {"MR", monotonic_reads},
    {"WFR", writes_follow_reads},
}};

/// By model: one bit for each model that it implies, directly or through others.
constexpr std::array<std::uint64_t, kInfo.size()> kAllImplied = [] {
  std::array<std::uint64_t, kInfo.size()> out{};
  for (std::size_t model = 0; model < out.size(); ++model) out[model] = std::uint64_t{1} << model;
  for (std::size_t round = 0; round < out.size(); ++round) {
    for (const auto& [strong, weak] : kImplied) out[static_cast<std::size_t>(strong)] |= out[static_cast<std::size_t>(weak)];
  }
  return out;
}();

}  // namespace

std::span<const ConsistencyInfo> all_consistencies() { return kInfo; }

std::string_view to_text(Consistency name) {
  const ElleModel* further = elle_model(name);
  return further != nullptr ? further->text : kInfo.at(static_cast<std::size_t>(name)).text;
}

std::optional<Consistency> consistency_named(std::string_view text) {
  for (const ConsistencyInfo& info : kInfo) {
    if (info.text == text) return info.name;
  }
  for (const auto& [name, model] : kOtherNames) {
    if (name == text) return model;
  }
  for (const ElleModel& model : elle_models()) {
    if (model.text == text || (!text.empty() && model.adya == text)) return model.name();
  }
  return std::nullopt;
}

bool implies(Consistency strong, Consistency weak) {
  if (elle_model(weak) != nullptr) return strong == weak || implies(strong, strict_serializable);
  if (const ElleModel* further = elle_model(strong)) return implies(further->base, weak);
  return (kAllImplied[static_cast<std::size_t>(strong)] >> static_cast<unsigned>(weak) & 1U) != 0;
}

std::vector<Consistency> strongest(std::span<const Consistency> models) {
  std::vector<Consistency> out;
  for (const Consistency candidate : models) {
    const auto beats = [&](Consistency other) { return other != candidate && implies(other, candidate); };
    if (std::none_of(models.begin(), models.end(), beats)) out.push_back(candidate);
  }
  std::sort(out.begin(), out.end());
  return out;
}

}  // namespace sim::check
