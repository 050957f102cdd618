// Recording: the spans of trace files as they stand there, and the trees that they form.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/core/result.hpp"
#include "sim/core/value.hpp"
#include "sim/spans/span.hpp"

namespace sim::imports {

inline constexpr std::size_t kMostSpans = 5'000'000;
inline constexpr Time kNoTime{-1};

struct RawSpan {
  std::uint64_t trace = 0;  ///< digests of the ids
  std::uint64_t id = 0;
  std::uint64_t parent = 0;  ///< 0: none
  std::uint32_t file = 0;
  spans::Span span;  ///< without `parent`; `begin` may be kNoTime, and `took()` is right also then
};

/// An entry of Jaeger's list of dependencies.
struct CountedEdge {
  std::uint32_t from = 0;
  std::uint32_t to = 0;
  double calls = 0;
};

struct Recording {
  spans::Names names;
  std::vector<RawSpan> spans;
  std::vector<CountedEdge> edges;
  std::uint32_t file = 0;  ///< the number of the file that is being read
};

/// Adds one JSON document: of OpenTelemetry, Jaeger or Zipkin, as its shape says. The error has a JSON path.
std::optional<Error> add_document(Recording& into, const Value& document);

struct Forest {
  std::vector<spans::Trace> traces;  ///< an orphan is the root of a tree of its own
  std::uint64_t trace_ids = 0;
  std::uint64_t spans = 0;
  Duration window{};               ///< the time that the files cover; gaps between files do not count
  std::vector<std::string> notes;  ///< what was repaired
};

/// Joins spans to trees. It repairs orphans, shared ids, repeated spans, missing times and clock skew, and adds a server's span
/// under each call to a peer that reports none. Error: spans are their own ancestors.
Result<Forest> assemble(std::vector<RawSpan> raw);

}  // namespace sim::imports
