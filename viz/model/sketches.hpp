// Sketches: what the systems of a run have said about their state (sim/check/sketch.hpp), over the whole run.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/check/sketch.hpp"
#include "sim/scenario/run.hpp"
#include "viz/model/chart.hpp"

namespace viz {

using sim::check::Sketch;

/// An item, such as a pod, from its birth to its death.
struct Lifeline {
  /// It ends where the next one begins.
  struct Phase {
    sim::Time begin{};
    std::uint32_t event = 0;
    std::string name;
    std::string version;
    Sketch::Health health{};
  };
  std::string name;
  std::vector<Phase> phases{};  ///< at least one
  sim::Time end{};
  std::uint32_t end_event = 0;  ///< 0: it lives until the run ends
  std::size_t row = 0;          ///< the first row that is free at its birth, for a picture without room for a row each
};

struct Sketches {
  std::vector<Lifeline> lifelines;                                   ///< in the order of their births
  std::vector<std::string> versions;                                 ///< of lifelines, in the order of their first use
  std::vector<const sim::check::Tracking*> trackings{};              ///< of all systems, each once
  std::map<Sketch::Health, std::vector<std::string>> phase_names{};  ///< of lifelines, in the order of their first use
};

/// The role that decides the colour: "waiting" of "waiting, MPI_Recv at ring.c:14".
inline std::string_view role_name(std::string_view role) { return role.substr(0, role.find(',')); }

/// What a group of the world's directory says now. Empty if its protocol says nothing.
Sketch sketch_of(const sim::Run& run, std::size_t group, bool wants_logs);

/// Appends the details that a trace has to the texts of their roles, as those of a sketch are.
void add_details_to_roles(sim::Timeline& trace);

/// Takes a group's sketch after each of its events, as long as a budget allows. So a short run is exact, and a long run of a large
/// system is sampled: a state that lasts less than about a thousandth of it may be missing.
class SketchRecorder {
 public:
  /// Call it after each event.
  void see(const sim::Run& run);
  /// It also writes the sketches' roles into the timeline.
  Sketches finish(const sim::Run& run, sim::Timeline& timeline);
  /// After finish(): the charts of each system that has any, in the order in which it has named them.
  std::vector<std::vector<Chart>> take_charts(const sim::Directory& directory);

 private:
  struct Group {
    std::uint32_t event = 0;  // the last that may have changed it
    sim::Time at{};
    bool changed = false;
    std::vector<Chart> charts{};
    std::map<std::string, std::size_t> living{};  // by name: index into the lifelines
    std::vector<sim::NodeId> acting{};            // the nodes that have a role in its last sketch
  };
  struct RoleChange {
    sim::Time begin{};
    std::uint32_t event = 0;
    std::string text;  // empty: that of the protocol
  };

  void touch(const sim::World& world, std::size_t group);
  bool restarts(const sim::World& world, const sim::Directory::System& system) const;
  void take_changed(const sim::Run& run);
  static void add_gauges(Group& group, const Sketch& sketch);
  void add_items(Group& group, const Sketch& sketch);
  void add_roles(Group& group, const sim::World& world, const Sketch& sketch);
  void write_roles(sim::Timeline& timeline) const;

  std::vector<Group> groups_;
  std::vector<std::size_t> changed_;
  std::vector<std::vector<RoleChange>> roles_;  // by node
  std::vector<std::uint32_t> started_;          // by node: the incarnation of its last start
  Sketches out_;
  double spent_ = 0;
};

}  // namespace viz
