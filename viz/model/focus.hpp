// Focus: the selected event, which all panels share, with its causes and effects.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/trace/timeline.hpp"
#include "viz/model/contents.hpp"
#include "viz/model/past.hpp"

namespace viz {

/// The relation of an event or message to the focus.
enum class Kin : std::uint8_t {
  none,
  past,  ///< it is in the chain of causes
  self,
  future,
  before,  ///< it happened before, but is not in the chain of causes
};

/// What is shown of the past and future.
enum class Reach : std::uint8_t {
  causes,      ///< the chain of causes, and the effects
  whole_past,  ///< everything that happened before, and no effects
};

/// The selected event with its causes and effects, up to a limit of hops. Or with its whole past.
class Focus {
 public:
  static constexpr std::uint32_t kHops = 12;

  Focus() = default;
  /// `event` is a number from 1; 0: nothing is selected.
  void set(const sim::Timeline& timeline, std::uint32_t event, std::uint32_t hops = kHops, Reach reach = Reach::causes);
  std::uint32_t event() const { return event_; }
  std::uint32_t hops() const { return hops_; }
  Reach reach() const { return reach_; }
  /// Everything that happened before the event. nullptr: nothing is selected, or only causes are shown.
  const Past* whole_past() const { return whole_past_ ? &*whole_past_ : nullptr; }
  /// The relation of an event to the focus. O(log of the past and future).
  Kin kin(std::uint32_t event) const;
  /// All causes of the event, oldest first, without the event itself.
  const std::vector<std::uint32_t>& past() const { return past_; }
  /// All effects of the event, in order, without the event itself. At most kMost.
  const std::vector<std::uint32_t>& future() const { return future_; }
  /// Whether there is more past or future beyond the hops (or kMost).
  bool more_past() const { return more_past_; }
  bool more_future() const { return more_future_; }
  static constexpr std::size_t kMost = 4096;

 private:
  std::uint32_t event_ = 0;
  std::uint32_t hops_ = kHops;
  Reach reach_{};
  std::optional<Past> whole_past_;
  std::vector<std::uint32_t> past_;
  std::vector<std::uint32_t> future_;
  bool more_past_ = false;
  bool more_future_ = false;
};

/// Selects the events that are searched for and shown. An empty list selects all.
struct Filter {
  std::vector<std::uint32_t> nodes;
  std::vector<std::uint16_t> types;  ///< of messages and timers
  std::string text;                  ///< a query (query.hpp) for Timeline::describe() with the fields, or for a new role
  bool messages = true;
  bool timers = true;
  bool syncs = true;
  bool faults = true;
  bool only_disturbed = false;  ///< only messages that were lost, duplicated, held or late
  std::string followed{};       ///< the name of the subject whose events alone pass; empty: none
  /// Of the timeline that is filtered. Without them, only the fields that a trace has are searched.
  std::shared_ptr<const Contents> contents{};
  const Subject* subject = nullptr;  ///< `followed` within `contents`, if it is there

  /// Whether nothing is left out.
  bool everything() const;
  /// Whether an event passes the filter. A lost message has no event: see shows().
  bool passes(const sim::Timeline& timeline, std::uint32_t event) const;
  /// Whether a message is drawn. Its type must pass the filter, and its sender or receiver too.
  bool shows(const sim::Timeline& timeline, const sim::Timeline::Message& message) const;
  friend bool operator==(const Filter&, const Filter&) = default;
};

/// Whether a message was lost, doubled, held or late.
bool disturbed(const sim::Timeline::Message& message);

/// A lost message in one line: "Vote from n1 to n3 is lost (cut)".
std::string describe_lost(const sim::Timeline& timeline, const sim::Timeline::Message& message);

/// The target of a step.
enum class Step : std::uint8_t {
  next,  ///< in the run
  previous,
  next_of_node,  ///< of the node of the focused event
  previous_of_node,
  next_of_type,  ///< with the same kind and type as the focused event
  previous_of_type,
  cause,   ///< its cause
  effect,  ///< its first effect; after steps to causes, the way back
};

/// The target of a step, among the events that pass the filter. If there is none, `event` itself. `trail` remembers a walk along
/// causes, so that `effect` can go back the same way. Pass the same one each time.
std::uint32_t stepped(const sim::Timeline& timeline, std::uint32_t event, Step step, const Filter& filter,
                      std::vector<std::uint32_t>& trail);

/// A result of a search.
struct Find {
  std::uint32_t event = 0;                       ///< the event to select
  std::uint32_t message = sim::Timeline::kNone;  ///< for a lost message
  sim::Time at{};
  std::string text;
};
/// The events, lost messages, notes, marks and new roles or phases that pass a filter, in order, at most `most`. `total` is how
/// many there are.
std::vector<Find> find(const sim::Timeline& timeline, const Filter& filter, std::size_t most, std::size_t& total);

}  // namespace viz
