// ClockPage: the vDSO of a traced guest. C libraries and Go find it through the auxiliary vector, so that reading the clock needs
// no stop. The guest and this process share its memory.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "tools/programs/ptrace/fd.hpp"

namespace sim::guest {

class ClockPage {
 public:
  static constexpr std::size_t kBytes = 0x2000;
  /// Each reading takes this long, so that no two are equal.
  static constexpr std::int64_t kReading = 100;
  /// After so many readings in a row, the vDSO makes a system call: the thread may wait for a time in a loop.
  static constexpr std::int64_t kMostReadings = 256;

  /// The code of the vDSO knows this layout.
  struct Data {
    std::int64_t now = 0;  ///< as in Moment::steady
    std::int64_t steady_origin = 0;
    std::int64_t wall_origin = 0;
    std::int64_t readings = 0;
    std::int64_t later_reading = kReading;  ///< the time of each reading after 16 in a row
    std::int64_t process_cpu_origin = 0;    ///< these two are of the thread that runs
    std::int64_t thread_cpu_origin = 0;
  };

  ClockPage() : ClockPage(std::string()) {}
  /// `path`: a new file for it. Empty: it is only in memory.
  explicit ClockPage(std::string path);
  ClockPage(const ClockPage&) = delete;
  ClockPage& operator=(const ClockPage&) = delete;
  ~ClockPage();

  /// The file to map. -1: it could not be made, and guests make system calls.
  int file() const { return mapped_ == nullptr ? -1 : file_.get(); }
  /// A name under which a guest can open that file.
  std::string path() const;
  Data* operator->() const { return data_; }

 private:
  std::string path_;
  Fd file_;
  void* mapped_ = nullptr;
  Data unshared_;
  Data* data_ = &unshared_;
};

}  // namespace sim::guest
