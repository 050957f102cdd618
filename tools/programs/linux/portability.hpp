// Portability: keeps what differs between two machines out of a run: the processor, its traps, and the kernel's choice of
// addresses.
//
// The stops that this takes are no part of the run. They cost no virtual time and end no slice, since not every machine has them.
#pragma once

#include "tools/programs/linux/processes.hpp"
#include "tools/programs/linux/settings.hpp"
#include "tools/programs/linux/stand_ins.hpp"
#include "tools/programs/ptrace/image.hpp"

namespace sim::kernel {

class Portability {
 public:
  Portability(const Settings& settings, const Clock& clock, Findings& findings)
      : settings_(settings), clock_(clock), findings_(findings), stand_ins_(findings) {}

  /// For a call that the filter would let pass: adds the stops that are needed here.
  static void narrow(Filter::Exception& passing);

  /// After exec, before and after the image is finished.
  void arrange(TracedThread& thread, NewImage& image);
  void prepare_code(const TracedThread& thread) { stand_ins_.patch_program(thread); }

  void note_resumption() { cpuids_in_a_row_ = 0; }
  /// True: the stop is dealt with, and the thread is to go on.
  bool absorbs(Thread& thread, Stop stop);

  /// Whether a call must not be left to the kernel. carry_out() makes it, and returns its result.
  bool takes_over(const Request& request) const;
  long carry_out(TracedThread& thread);

  /// For a thread that has got this signal: the query that has caused it.
  static std::optional<processor::Query> query_of(const TracedThread& thread, int signal);
  void answer_query(Thread& thread, int signal) const;

 private:
  const Settings& settings_;
  const Clock& clock_;
  Findings& findings_;
  StandIns stand_ins_;
  int cpuids_in_a_row_ = 0;
};

}  // namespace sim::kernel
