// ScriptJournals: the inputs of a node's durable scripts, on its disk.
#pragma once

#include <cstdint>
#include <map>

#include "sim/script/proc.hpp"

namespace sim::detail {

/// One record on the disk.
struct ScriptRecord {
  std::uint64_t script = 0;
  bool ended = false;
  Payload program;  ///< set if the script begins here
  Learned learned;
  SIM_DESCRIBE(ScriptRecord, script, ended, program, learned)
};

/// A script as its journal has it.
struct SavedScript {
  Payload program;
  Journal inputs;  ///< empty: the disk has the request to begin, but no first step
};

/// All durable scripts of one type at a node share a log.
class ScriptJournals {
 public:
  /// The log is named after the type of the program.
  explicit ScriptJournals(const PayloadType& program) : program_(&program) {}

  void begin(Ctx& ctx, std::uint64_t script, Payload program);
  /// Writes the script's inputs from the place `from` on.
  void append(Ctx& ctx, std::uint64_t script, const Journal& inputs, std::uint64_t from) const;
  /// The script has ended. Deletes the part of the log before the first record of the oldest running one.
  void forget(Ctx& ctx, std::uint64_t script);
  /// After a crash: the scripts that were running. Entries that the disk has lost are gone.
  std::map<std::uint64_t, SavedScript> read(Ctx& ctx);

 private:
  DurableLog<ScriptRecord> open(Ctx& ctx) const;

  const PayloadType* program_;
  std::map<std::uint64_t, std::uint64_t> begun_;  // by script: its first record in the log
};

}  // namespace sim::detail
