#include "protocols/eventual/crdt/tracker.hpp"

#include <map>

#include "protocols/eventual/crdt/node.hpp"

namespace protocols::crdt {

namespace {

using sim::check::SubjectId;
using sim::check::SubjectSink;

/// Visits the dots of `all` that `except` lacks.
template <class Visit>
void for_each_new_dot(const VersionVector& all, const VersionVector& except, const Visit& visit) {
  for (const auto& [replica, count] : all.counts) {
    for (std::uint64_t n = except.of(replica) + 1; n <= count; ++n) visit(Dot{replica, n});
  }
}

/// A state contains an edit for ever. So a message belongs to an edit only while its receiver lacks that edit.
class EditTracker final : public sim::check::Tracker {
 public:
  void see_message(const sim::View& /*view*/, sim::NodeId from, sim::NodeId to, const sim::Payload& message,
                   SubjectSink& out) override {
    const VersionVector& known = replicas_[to].known;
    const auto carries = [&](const Dot& dot) {
      const auto edit = edits_.find(dot);
      if (edit != edits_.end() && !known.has(dot)) out.concerns(edit->second);
    };
    if (const auto* state = message.as<StateMessage>()) for_each_new_dot(state->known, known, carries);
    if (const auto* ops = message.as<Ops>()) {
      for (const LoggedOp& op : ops->ops) carries(op.dot);
    }
    if (const auto* interval = message.as<Interval>()) {
      for_each_new_dot(interval->known, known, [&](const Dot& dot) {
        if (replicas_[from].delta_of[dot] > interval->since) carries(dot);
      });
    }
  }

  void see_event(const sim::View& view, sim::NodeId node, SubjectSink& out) override {
    using Health = sim::check::Sketch::Health;
    const Replica* replica = view.node(node).as<Replica>();
    if (replica == nullptr) return;
    Progress& progress = replicas_[node];
    for_each_new_dot(progress.known, replica->known,
                     [&](const Dot& dot) { out.set_phase(edits_[dot], node, "lost", Health::bad); });
    for_each_new_dot(replica->known, progress.known, [&](const Dot& dot) {
      // A replica whose edit was lost in a crash uses its dot again.
      const bool made_here = dot.replica == replica->id && replica->last;
      if (made_here || !edits_.contains(dot)) add_edit(view, dot, *replica, out);
      out.concerns(edits_[dot]);
      out.set_phase(edits_[dot], node, made_here ? "made here" : "applied", made_here ? Health::starting : Health::good);
      progress.delta_of[dot] = replica->sequence;
    });
    progress.known = replica->known;
  }

 private:
  struct Progress {
    VersionVector known;
    std::map<Dot, std::uint64_t> delta_of;  // the number of the replica's delta that has the edit
    std::uint64_t edits = 0;
  };

  void add_edit(const sim::View& view, const Dot& dot, const Replica& source, SubjectSink& out) {
    const auto& names = view.directory().node_names;
    const std::uint64_t number = ++replicas_[dot.replica.node].edits;
    edits_[dot] = out.add("edit " + names[index(dot.replica.node)] + "." + std::to_string(number),
                          source.last ? sim::to_json(source.last->edit, names) : std::string());
  }

  std::map<Dot, SubjectId> edits_;
  std::map<sim::NodeId, Progress> replicas_;
};

}  // namespace

const sim::check::Tracking& edit_tracking() {
  static constexpr sim::check::Tracking kTracking{"edit", sim::check::make_tracker<EditTracker>};
  return kTracking;
}

}  // namespace protocols::crdt
