// TimelineRecorder: makes a timeline from a run or its trace. It adds to TimelineBuilder the parts about clients and claims.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/core/result.hpp"
#include "sim/scenario/run.hpp"
#include "sim/trace/timeline.hpp"

namespace sim {

class TraceLine;

/// The nodes of a scenario in the form of a timeline.
std::vector<Timeline::Node> timeline_nodes(const Scenario& scenario);

/// The events that a partial trace has in full. Of the earlier ones it has the outline: see outlines().
struct TracePart {
  std::uint64_t first = 0;
  std::uint64_t last = 0;
  std::uint64_t of = 0;  ///< the number of events in the run
};

/// The first line of a trace, without its line break: the scenario, the seed and the nodes. `version` is the program's version.
std::string trace_header(const Scenario& scenario, std::uint64_t seed, std::string_view version, const TracePart* part = nullptr);
/// The last lines of a trace, with their line breaks: the results of the claims, and the end time of the run.
std::string trace_ending(const Report& report);
/// The same, with the operations that conflict.
std::string trace_ending(const Run& run, const Report& report);

/// Records a run from its beginning (World::watch).
class TimelineRecorder final : public Sink {
 public:
  TimelineRecorder(const Scenario& scenario, TimelineBuilder::Options options);
  void write(const Record& record) override;
  std::size_t events() const { return builder_.events(); }
  /// Call it when the run is over.
  Timeline finish(const Run& run, const Report& report) &&;

 private:
  TimelineBuilder builder_;
};

/// Reads a trace line by line.
class TraceReader {
 public:
  /// Reads the first line, the header. Error: it is not the header of a trace.
  static Result<TraceReader> begin(std::string_view header, TimelineBuilder::Options options);
  /// Reads another line. The Error does not contain the line's number; the caller must add it.
  std::optional<Error> line(std::string_view text);
  /// The scenario's document, for callers that know its protocols.
  const Value& scenario() const { return scenario_; }
  std::uint64_t seed() const { return seed_; }
  /// Whether the last line of the trace has been read. If this is false after all lines, the trace is incomplete.
  bool ended() const { return ended_; }
  std::uint64_t last_event() const { return last_event_; }
  Timeline finish() &&;

 private:
  explicit TraceReader(TimelineBuilder builder) : builder_(std::move(builder)) {}
  std::optional<Error> count_event(const Record& record);
  std::optional<Error> spawn_line(const TraceLine& line, Record& record);
  std::optional<Error> fault_line(const TraceLine& line, Record& record);
  std::optional<Error> claim_line(const TraceLine& line);
  void observe(const TraceLine& line, const Record& record);
  bool find_node(const TraceLine& line, std::string_view key, NodeId& into) const;
  bool find_nodes(const Value& list, std::vector<NodeId>& into) const;

  TimelineBuilder builder_;
  std::map<std::string, NodeId, std::less<>> names_;
  std::vector<std::string> kinds_ = enum_names<RecordKind>();
  Value scenario_;
  std::string name_;
  std::uint64_t seed_ = 0;
  std::optional<TracePart> part_;
  std::uint64_t last_event_ = 0;
  Time complete_from_{};
  Time end_{};
  bool ended_ = false;
  check::Caveats caveats_;
};

}  // namespace sim
