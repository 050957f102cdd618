// Mirror: what one renaming of servers makes of the states of nodes and of messages.
//
// A value cannot be renamed from outside: an id may be an index, a bit of a mask or the order of a list. So the image of a state is
// found by running the code. If n1 comes to a state by some inputs, its image is the state to which the renamed node comes by the
// images of these inputs. The image of a message is the one that is sent in its place.
//
// That is a symmetry as long as each step has a twin of the same shape, and all paths to a state give it one image. The first step
// for which that fails, as at a tie-break by ids, breaks the mirror.
#pragma once

#include <cassert>
#include <mutex>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "tools/explore/locals.hpp"
#include "tools/explore/print_table.hpp"

namespace sim::states {

/// The images that any worker has found, by digests. Two paths to one state may be taken by different workers.
class KnownImages {
 public:
  /// False: `key` has another image.
  bool agree(std::uint64_t key, std::uint64_t image);
  /// The bytes that it may soon allocate at once.
  std::size_t growth();

 private:
  std::mutex mutex_;
  PrintTable images_;
};

class Mirror {
 public:
  /// `number` is the place of its renaming in the plan.
  Mirror(const Plan& plan, std::size_t number, Locals& locals, Notes& notes, KnownImages& known);

  /// Once it is broken, nothing else may be called.
  bool is_broken() const { return is_broken_; }
  /// Whether it may run a handler: it is not broken, and the search has not reached a limit. That breaks it.
  bool may_run();
  void break_because(const std::string& why);

  // Each finds the twin of a move whose beginning has an image, and so the images of its ends.
  void pair_first(Number local);
  void pair_start(Number local);
  void pair_delivery(Number local, Number message);
  void pair_timer(Number local, std::size_t timer);
  void pair_crash(Number local);
  void pair_restart(Number local);

  // The images of what has been paired.
  NodeId node(NodeId id) const { return (*renaming_)[index(id)]; }
  Number local(Number number) const { return image_in(local_images_, number); }
  Number message(Number number) const { return image_in(message_images_, number); }
  const Outcome& outcome(const Outcome& it) const { return *outcome_images_.at(&it); }

 private:
  static constexpr Number kNone = ~Number{0};
  enum class Fact : std::uint8_t { local, message, original_message };

  static Number image_in(const std::vector<Number>& images, Number number) {
    assert(number < images.size() && images[number] != kNone);
    return images[number];
  }
  void pair_outcomes(Number local, Outcomes outcomes, Outcomes twins, const Payload& input);
  bool have_one_shape(NodeId id, const Outcome& outcome, const Outcome& twin) const;
  std::optional<std::vector<Number>> twins_of_sent(const Outcome& outcome, const Outcome& twin) const;
  std::optional<std::size_t> twin_of_timer(const Local& before, const Local& twin, std::size_t timer) const;
  bool pair_locals(Number number, Number image);
  bool pair_messages(Number number, Number image);
  bool agree(Fact fact, std::uint64_t digest, std::uint64_t image);
  void break_at(Number local, const std::string& event);

  const Renaming* renaming_;
  std::size_t number_;
  Locals* locals_;
  Notes* notes_;
  KnownImages* known_;
  std::vector<std::string> new_names_;  // by node
  bool is_broken_ = false;
  std::vector<Number> local_images_;
  std::vector<Number> message_images_;
  std::unordered_map<const Outcome*, const Outcome*> outcome_images_;
};

}  // namespace sim::states
