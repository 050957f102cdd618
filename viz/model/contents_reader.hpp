// ContentsReader: the second pass through a run that takes its Contents.
#pragma once

#include <cstdint>
#include <memory>

#include "viz/model/contents.hpp"

namespace viz {

class Branch;

class ContentsReader {
 public:
  /// Begins to read a finished branch, unless that was done before. A trace cannot be run again, so nothing happens for it.
  void request(const Branch& branch);
  /// Runs up to this many more events.
  /// Requests them, and waits. Not for a trace.
  const Contents& read_all(const Branch& branch);
  void advance(std::uint64_t events);
  bool reading() const { return pass_ != nullptr; }
  /// nullptr until the whole run has been read.
  const std::shared_ptr<const Contents>& contents() const { return contents_; }

 private:
  class Pass;
  std::shared_ptr<Pass> pass_;
  std::shared_ptr<const Contents> contents_;
};

}  // namespace viz
