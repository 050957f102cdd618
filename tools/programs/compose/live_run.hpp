// LiveRun: the application without its test and its nemesis. It goes on for as long as its owner wants to look at it.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "sim/scenario/run.hpp"
#include "tools/programs/compose/plan.hpp"
#include "tools/programs/servers/server.hpp"

namespace sim::servers::compose {

/// What has become of a request.
struct Answer {
  Time began{};
  Time ended{};
  int status = 0;       ///< 0: there was none
  std::string error{};  ///< what came in its place
  bool has_timed_out = false;

  /// "status 502", "a refused connection".
  std::string text() const { return status == 0 ? error : "status " + std::to_string(status); }
};

/// "GET web:8000/orders".
std::string name_of(const PlannedRequest& planned);

/// The plan's scenario without the test commands, the nemesis and the promises, and with those of the user's `--set` that still
/// apply. Its test never starts.
Value without_test(const Plan& plan, const cli::SweepOptions& sweep);
/// As if it lay in the folder of results. Nothing: a mistake, which is reported.
std::optional<Scenario> open_in_folder(const Value& document, const cli::SweepOptions& sweep, const Registry& registry);

class LiveRun {
 public:
  static constexpr Duration kTick = 100_ms;

  /// nullptr: a mistake, which is reported.
  static std::unique_ptr<LiveRun> open(Value document, const cli::SweepOptions& sweep, std::uint64_t seed,
                                       const Registry& registry);
  LiveRun(Scenario scenario, std::uint64_t seed);
  LiveRun(const LiveRun&) = delete;
  LiveRun& operator=(const LiveRun&) = delete;
  ~LiveRun() = default;

  /// Goes on for kTick.
  void tick();

  Time now() const { return run_.world().now(); }
  World& world() { return run_.world(); }
  const World& world() const { return run_.world(); }
  /// None of the test.
  std::span<const NodeId> nodes(const PlannedService& service) const;
  const Server& server(NodeId node) const { return *world().node_as<Server>(node); }
  /// By name_of() the request.
  const std::map<std::string, std::vector<Answer>>& answers() const { return answers_; }
  /// Whether a run with claims would have ended by now.
  bool has_failed() const { return has_failed_; }
  /// Whether a program uses an SDK of Antithesis.
  bool has_assertions() const { return has_assertions_; }

 private:
  struct Call {
    std::string request;
    Time began{};
  };
  void read_answers();

  Scenario scenario_;
  Run run_;  // it refers to scenario_
  std::uint64_t observations_read_ = 0;
  std::map<std::uint64_t, Call> calls_;  // by process
  std::map<std::string, std::vector<Answer>> answers_;
  bool has_failed_ = false;
  bool has_assertions_ = false;
};

}  // namespace sim::servers::compose
