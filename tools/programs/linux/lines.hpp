// The standard streams of a guest, as text.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "tools/programs/ptrace/fd.hpp"

namespace sim::guest {

/// The stdin of a guest. The reading end stays open here too, so that a write never raises SIGPIPE.
class Input {
 public:
  Input();
  int reader() const { return pipe_.reader.get(); }
  void add(std::string_view text) { backlog_ += text; }
  /// Writes as much as the pipe takes. False: there was nothing to write.
  bool flush();

 private:
  Pipe pipe_;
  std::string backlog_;
};

/// Splits a stream into lines.
class Lines {
 public:
  /// False: the stream is flooded.
  bool add(std::string_view bytes, std::int64_t now, std::vector<std::string>& lines);
  /// Adds the last line if it has no line break.
  void close(std::vector<std::string>& lines);

 private:
  std::string partial_;
  std::int64_t second_ = 0;
  std::size_t bytes_ = 0;  // in that second
};

}  // namespace sim::guest
