// Journal: a running program as a value. The value is a seed and the list of its inputs; the process is a cache.
//
// Copies share the process. The first copy that makes a step keeps it. Another one starts a new process and repeats its steps.
// A command can have all steps remembered (tools/host/os/programs.hpp). Then a process starts only for a step that is new.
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
  /// Nothing starts before the first step, and only if the command line has allowed the program. `name` is for messages.
  Journal(Command command, std::uint64_t seed, std::string name);

  /// If a repeated step differs from the journal, this says so on stderr and ends the whole program with exit code 4.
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
  std::unique_ptr<Guest> take_process(const std::vector<kernel::SpinHint>& spins) const;
  Step make_step(Moment now, std::string_view input, Head& next) const;

  std::shared_ptr<const Origin> origin_;
  Spool entries_;
  std::shared_ptr<Head> last_;
};

}  // namespace sim::guest
