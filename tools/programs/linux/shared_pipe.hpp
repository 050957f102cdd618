// SharedPipe: this host's copy of a named pipe on a shared volume.
//
// This process stands for the programs of other hosts. It holds a reading end while they read, and reports what arrives there. It
// holds a writing end while they write.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "tools/programs/linux/descriptors.hpp"
#include "tools/programs/linux/shared_change.hpp"

namespace sim::kernel {

class SharedPipe {
 public:
  /// `file` is opened by O_PATH.
  explicit SharedPipe(Fd file) : file_(std::move(file)) {}

  const Fd& file() const { return file_; }
  /// A program of this host is about to open it.
  void note_open(bool for_writing);
  void set_ends(std::uint32_t host, shared::PipeEnds ends);
  void receive(const std::string& bytes);
  void forget_processes();

  /// Before the programs run.
  void stand_in_for_others();
  /// These two follow the programs. Nothing: there is no news.
  std::optional<shared::Piped> take_written();
  std::optional<shared::PipeEnds> take_ends(Processes& processes);

  bool is_idle() const { return own_ == shared::PipeEnds{} && others_.empty(); }
  /// Whether a program here could go on after another step.
  bool has_work() const;

 private:
  Fd open_end(int access) const;
  void pass_on_backlog();

  Fd file_;
  Fd reader_;
  Fd writer_;
  shared::PipeEnds own_;  // as the others know them
  std::map<std::uint32_t, shared::PipeEnds> others_;
  std::optional<std::string> backlog_;  // empty: a writer has come and gone
  bool was_opened_ = false;             // these three: in this step
  bool was_opened_for_writing_ = false;
  bool was_drained_ = false;
};

}  // namespace sim::kernel
