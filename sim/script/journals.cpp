#include "sim/script/journals.hpp"

#include <utility>

namespace sim::detail {

DurableLog<ScriptRecord> ScriptJournals::open(Ctx& ctx) const { return ctx.log<ScriptRecord>(ctx.disk().name_for(*program_)); }

void ScriptJournals::begin(Ctx& ctx, std::uint64_t script, Payload program) {
  auto log = open(ctx);
  begun_.emplace(script, log.last() + 1);
  log.append({script, false, std::move(program), {}});
}

void ScriptJournals::append(Ctx& ctx, std::uint64_t script, const Journal& inputs, std::uint64_t from) const {
  auto log = open(ctx);
  for (; from <= inputs.last(); ++from) log.append({script, false, {}, inputs.at(from)});
}

void ScriptJournals::forget(Ctx& ctx, std::uint64_t script) {
  constexpr std::uint64_t worthwhile = 64;  // minimum number of records for a compaction
  auto log = open(ctx);
  log.append({script, true, {}, {}});
  begun_.erase(script);
  // Thousands of scripts may run, but few records lie before the oldest one: a longer stretch is compacted.
  const auto begins_a_running_script = [&](std::uint64_t place) {
    if (!log.at(place).program) return false;
    const auto begun = begun_.find(log.at(place).script);
    return begun != begun_.end() && begun->second == place;
  };
  std::uint64_t oldest = log.first();
  while (oldest <= log.last() && !begins_a_running_script(oldest)) ++oldest;
  if (oldest - log.first() >= worthwhile || begun_.empty()) log.compact(oldest);
}

std::map<std::uint64_t, SavedScript> ScriptJournals::read(Ctx& ctx) {
  auto log = open(ctx);
  if (const std::uint64_t damaged = log.first_damaged(); damaged != 0) log.truncate(damaged);
  std::map<std::uint64_t, SavedScript> out;
  for (std::uint64_t i = log.first(); i <= log.last(); ++i) {
    const ScriptRecord& record = log.at(i);
    if (record.program) {
      out.emplace(record.script, SavedScript{record.program, {}});
      begun_.emplace(record.script, i);
    } else if (record.ended) {
      out.erase(record.script);
      begun_.erase(record.script);
    } else if (const auto own = out.find(record.script); own != out.end()) {
      own->second.inputs.append(record.learned);
    }
  }
  return out;
}

}  // namespace sim::detail
