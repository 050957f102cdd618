// Cluster: what a claim sees of a run, and what it answers.
#pragma once

#include <cassert>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "sim/check/referee.hpp"
#include "sim/node/node.hpp"
#include "sim/node/view.hpp"

namespace sim::check {

/// Empty if a claim holds. Otherwise one sentence with the values that break it.
using Violation = std::optional<std::string>;
/// The answer of a `sometimes` or `eventually` claim that is not true yet, if it has no details to give.
inline Violation not_yet() { return std::string(); }

/// All values of type T that a node told observers at one event.
template <Described T>
class Told {
 public:
  class Iterator {
   public:
    Iterator(const Payload* at, const Payload* end) : at_(at), end_(end) { skip(); }
    const T& operator*() const { return *at_->as<T>(); }
    Iterator& operator++() {
      ++at_;
      skip();
      return *this;
    }
    bool operator!=(const Iterator& other) const { return at_ != other.at_; }

   private:
    void skip() {
      while (at_ != end_ && at_->as<T>() == nullptr) ++at_;
    }
    const Payload* at_;
    const Payload* end_;
  };
  explicit Told(std::span<const Payload> all) : all_(all) {}
  Iterator begin() const { return {all_.data(), all_.data() + all_.size()}; }
  Iterator end() const { return {all_.data() + all_.size(), all_.data() + all_.size()}; }
  bool empty() const { return !(begin() != end()); }

 private:
  std::span<const Payload> all_;
};

/// The nodes of one system, as its claims see them.
template <class N>
class Cluster {
 public:
  Cluster(const View& view, std::span<const NodeId> members) : view_(&view), members_(members), changed_(&kNobody) {}
  /// Claims mostly read `changed`, the node of the last event. So it is looked up in advance.
  Cluster(const View& view, std::span<const NodeId> members, const Sight& changed)
      : view_(&view), members_(members), changed_(&changed) {}

  /// Without those that have had a twin. founders() has all.
  std::span<const NodeId> members() const { return members_; }
  /// All nodes, for code that does not depend on the type of the members.
  const View& view() const { return *view_; }
  bool up(NodeId id) const { return id == changed_->id ? changed_->up : view_->up(id); }
  /// When a node last started or went down: since then it has been up, or down.
  Time since(NodeId id) const { return view_->since(id); }
  /// Whether two nodes can work together: both run, and messages pass between them both ways. For a patient claim that is all
  /// (View::connected). For any other, no fault may affect them, and their link must lose less than 5 % (View::in_touch).
  bool in_touch(NodeId a, NodeId b) const {
    const bool can_work = is_patient() ? view_->connected(a, b) : view_->in_touch(a, b);
    if (Excuses* excuses = changed_->excuses) (a == b ? excuses->nodes : excuses->pairs).note(can_work);
    if (!can_work && changed_->referee != nullptr) changed_->referee->note_apart();
    return can_work;
  }
  /// The state of a member. If the member is down, its state when it crashed. Of processes that have ended for good, only the
  /// last thousand keep theirs.
  [[gnu::always_inline]] const N& node(NodeId id) const {
    const N* node = (id == changed_->id ? *changed_->node : view_->node(id)).template as<N>();
    assert(node != nullptr);
    return *node;
  }
  /// A log on a member's disk. Empty if there is none yet.
  template <Hashable T>
  const CowLog<T>& log(NodeId id, std::string_view name) const {
    static const CowLog<T> none;
    const CowLog<T>* records = disk(id).template records<T>(name);
    return records == nullptr ? none : *records;
  }
  /// The D that a member saved last, durable or not. If there is none, a default D.
  template <Described D>
  D saved(NodeId id) const {
    const Payload held = disk(id).saved(kPayloadType<D>);
    const D* value = held.template as<D>();
    return value == nullptr ? D{} : *value;
  }
  /// A member's disk, with durable and unsynced writes.
  const Disk& disk(NodeId id) const { return id == changed_->id ? *changed_->disk : view_->disk(id); }
  /// How many times a member was restarted.
  std::uint32_t incarnation(NodeId id) const { return id == changed_->id ? changed_->incarnation : view_->incarnation(id); }
  /// The members of another system of the scenario ("clients": all clients). Empty if there is no system of that name.
  std::span<const NodeId> members(std::string_view system) const { return view_->directory().members(system); }
  /// The state of a node of another system, or nullptr if it is not an M.
  template <class M>
  const M* other(NodeId id) const {
    return view_->node(id).template as<M>();
  }
  const std::string& name(NodeId id) const { return view_->directory().node_names[index(id)]; }
  /// A value as JSON, with the names of nodes. Use it in the messages of claims.
  template <Hashable T>
  std::string text(const T& value) const {
    return to_json(value, view_->directory().node_names);
  }
  Time now() const { return view_->now(); }
  /// For Spec::in_time(): whether something that the system owes for `waited` by now is too late. `usual` is the bound for the
  /// default settings on a fast network. If this is true, the claim must return a violation.
  bool overdue(Duration waited, Duration usual) const {
    return changed_->referee == nullptr ? waited > usual : changed_->referee->overdue(*view_, waited, usual);
  }
  /// For a patient claim that is false: `count()` returns how much work is left. The wait goes on while that number falls. It is
  /// called rarely, so it may be expensive.
  template <class Count>
  void report_backlog(const Count& count) const {
    const Time time = view_->timestamp();
    if (changed_->referee != nullptr && changed_->referee->wants_backlog(time)) changed_->referee->note_backlog(time, count());
  }
  /// The same for work whose amount is unknown: some is being done now. Work without an end leaves the claim undecided.
  void report_progress() const {
    if (changed_->referee != nullptr) changed_->referee->note_progress(view_->timestamp());
  }
  /// For the claim of Spec::leads_to(): all that the system owed before this time is done. Its bound counts from there.
  void report_owed_since(Time since) const {
    if (changed_->referee != nullptr) changed_->referee->note_owed_since(since);
  }
  /// For a claim with excuses of its own: a literal that says why it judges nothing now, or nullptr if it judges. A claim that has
  /// an excuse each time is not judged.
  void report_excuse(const char* why) const {
    if (changed_->excuses == nullptr) return;
    changed_->excuses->why = why;
    changed_->excuses->own.note(why == nullptr);
  }
  /// For Spec::converges(): whether the run is over and the clients have stopped. Then every update must be everywhere.
  bool at_rest() const { return changed_->referee != nullptr && changed_->referee->at_rest(); }
  /// Whether the claim must look again at what it believes to be unchanged. Tests compare such a run (Run::Options::asks_all) with
  /// a usual one.
  bool exhaustive() const { return changed_->exhaustive; }
  /// What the network and the disks have held back in the last `span` of time. A timeout that was shorter has had a reason.
  HeldBack held_back(Duration span) const { return view_->held_back(now() - span, now()); }
  /// What the clock of a member's host shows now; now() is the true time.
  Time clock(NodeId id) const { return view_->clock(id); }
  /// The same as if nobody had ever set this clock (Ctx::steady_now).
  Time steady_clock(NodeId id) const { return view_->steady_clock(id); }
  /// The members with which the group of this node began (Ctx::founders).
  std::span<const NodeId> founders(NodeId id) const {
    return view_->directory().systems[view_->directory().system_of[index(id)]].founders;
  }
  /// The core time that a running process has used, and what the host of a node has used.
  CpuUse cpu_use(NodeId id) const { return view_->cpu_use(id); }
  host::Usage usage(NodeId id) const { return view_->usage(id); }
  /// The last event, and which event caused it. CausalFuture (causal_future.hpp) makes "happened before" of these.
  Happening happening() const { return view_->happening(); }
  /// Every T that the node of the last event told observers at that event (ctx.tell), in order. A range for a loop.
  template <Described T>
  Told<T> told() const {
    return Told<T>(view_->told());
  }

 private:
  static constexpr Sight kNobody{NodeId{~std::uint32_t{0}}, nullptr, nullptr, 0, false};

  bool is_patient() const { return changed_->referee != nullptr && changed_->referee->is_patient(); }

  const View* view_;
  std::span<const NodeId> members_;
  const Sight* changed_;
};

}  // namespace sim::check
