// Traced: a guest that follows its seed.
//
// It is a program in a Kernel of its own (linux/kernel.hpp), with lines on its standard streams. With Command::preemption or
// call_takes, it stops at all calls but those that manage memory. Before any of them a thread may lose the processor, also for some
// virtual time, in which more input arrives. So requests overlap.
#pragma once

#include <memory>
#include <string>

#include "tools/programs/guest/guest.hpp"

namespace sim::guest {

class Traced : public Guest {
 public:
  Traced(const Command& command, std::uint64_t seed);
  ~Traced() override;
  /// Returns the reason why programs cannot be traced here, or an empty text.
  std::string launch(const Command& command);

  Step step(Moment now, std::string_view input) override;
  bool belongs_to_this_thread() const override;

 private:
  class Program;

  std::uint64_t seed_;
  std::uint64_t owner_;  // the tracing thread
  std::unique_ptr<Program> program_;
  std::string failure_;  // of its start
};

}  // namespace sim::guest
