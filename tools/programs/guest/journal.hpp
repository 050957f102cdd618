// Journal: a running program as a value. The value is a seed and the list of its inputs; the process is a cache.
//
// Copies share the process. The first copy that makes a step keeps it. Another one starts a new process and repeats its steps.
// Its ProgramContext can have all steps remembered. Then a process starts only for a step that is new.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "tools/programs/guest/guest.hpp"

namespace sim::guest {

class Journal {
 public:
  Journal() = default;
  /// Nothing starts before the first step, and only if the context allows the program. `name` is for messages.
  Journal(Command command, std::uint64_t seed, std::string name);

  /// If a repeated step differs from the journal, the result has_diverged(), and the journal stays as it was.
  Step step(Moment now, std::string input);
  /// As Guest::take_spooled_log, after a step.
  Spool spooled_log() const;
  bool begun() const { return origin_ != nullptr; }
  /// Of the seed and all steps.
  std::uint64_t digest() const;

  friend bool operator==(const Journal& a, const Journal& b) { return a.digest() == b.digest(); }

 private:
  struct Origin;
  struct Head;
  std::unique_ptr<Guest> start_process(const std::vector<kernel::SpinHint>& spins) const;
  std::optional<Step> repeat_steps(Guest& process) const;
  Step make_step(Moment now, std::string_view input, Head& next) const;
  void announce_remarks(Step& step) const;

  std::shared_ptr<const Origin> origin_;
  Spool entries_;
  std::shared_ptr<Head> last_;
};

}  // namespace sim::guest
