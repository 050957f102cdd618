#include "sim/script/journals.hpp"

#include <algorithm>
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
  std::uint64_t oldest = log.last() + 1;
  for (const auto& [other, place] : begun_) oldest = std::min(oldest, place);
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
