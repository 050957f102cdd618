// Child: runs another program with limits, so that it can do no harm. If a signal such as Ctrl-C ends this program, all children
// and what they have started end first, and all temporary folders are deleted.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

namespace sim::cli::lab {

/// Limits for a child and for each process that it starts.
struct Limits {
  double seconds = 60;                   ///< processor time. By the wall clock, ten times as long: the computer may be busy
  std::uint64_t memory = 4'000'000'000;  ///< bytes of address space
  std::uint64_t file_size = 64'000'000;  ///< bytes of each file that it writes, also of its output
  bool environment = true;               ///< false: it gets only PATH
  std::vector<std::string> variables{};  ///< "NAME=value": it gets these too
  bool loads_modules = false;            ///< it may be `simulate`. What it lacks is built outside these limits, and it starts again
  bool fixed_addresses = false;          ///< no address randomisation, where the system allows that
};

/// How a child has ended.
struct Ended {
  int code = -1;          ///< its exit code; -1: a signal has ended it, or it could not be started
  int signal = 0;         ///< the signal that has ended it
  bool too_long = false;  ///< the time was up by the wall clock
  std::string out;        ///< its output
  std::string errors;     ///< its output on stderr

  bool ok() const { return code == 0; }
  /// How it ended, as a sentence without a subject: "stopped with exit code 3".
  std::string words() const;
};

/// Runs `command` in `folder` and waits for its end. It gets `input` on its standard input. If this program ends, the child does
/// too. Any thread may call it.
Ended run_child(const std::vector<std::string>& command, const std::string& folder, const std::string& input, const Limits& limits);

/// A new folder for temporary files. It is deleted with this object, or when a signal ends the program.
class TemporaryFolder {
 public:
  TemporaryFolder();
  TemporaryFolder(const TemporaryFolder&) = delete;
  TemporaryFolder& operator=(const TemporaryFolder&) = delete;
  ~TemporaryFolder();
  /// Empty: it could not be made.
  const std::filesystem::path& path() const { return path_; }

 private:
  std::filesystem::path path_;
};

}  // namespace sim::cli::lab
