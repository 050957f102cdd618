// Replayer: the part of sim::Replayed (replayed.hpp) that does not depend on the type of the object.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/core/cow_log.hpp"
#include "sim/node/ctx.hpp"

namespace sim::detail {

/// Told to observers when an object cannot be replayed.
struct ReplayFailure {
  std::string message;
  bool diverged = false;  ///< false: it has made a call that is not supported
  SIM_DESCRIBE(ReplayFailure, message, diverged)
};

/// An object whose static type is not known.
class AnyObject {
 public:
  AnyObject() = default;
  AnyObject(const AnyObject&) = delete;
  AnyObject& operator=(const AnyObject&) = delete;
  virtual ~AnyObject() = default;
  /// Calls the handler of `what`, or start() if that is empty. Returns the state that the object shows afterwards.
  virtual Payload handle(Ctx& ctx, NodeId from, const Payload& what) = 0;
};

/// Digests of all that can be seen of one call of a handler.
struct StepOutputs {
  std::uint64_t state = 0;
  std::uint64_t effects = 0;
  std::uint64_t disk = 0;  ///< 0: it wrote nothing
  SIM_DESCRIBE(StepOutputs, state, effects, disk)
};

/// One call of a handler, with all that it could learn from its Ctx.
struct RecordedStep {
  NodeId from{};
  bool read_clock = false;
  bool has_chooser = false;
  Payload what{};  ///< empty: start()
  Time now{};
  Time steady{};
  std::uint64_t synced = 0;
  std::uint64_t unsynced = 0;  ///< a number of writes
  std::uint64_t connections = 0;
  Streams streams{};
  std::vector<std::uint64_t> choices{};  ///< the answers of the chooser
  Rc<Directory> directory{};             ///< empty: as in the step before
  Rc<Disk> disk{};                       ///< empty: as the object has left it, apart from syncs
  StepOutputs outputs{};

  friend void hash_into(Digest& d, const RecordedStep& step);
};

/// The steps of one life of an object, as a value.
class Replayer {
 public:
  using Factory = std::function<std::unique_ptr<AnyObject>()>;

  /// Handles one input, and returns the object's state. Empty: the object cannot be replayed. Then the step has had no effect, and
  /// the run ends undecided.
  Payload step(Ctx& ctx, NodeId from, Payload what, const Factory& make);

  friend void hash_into(Digest& d, const Replayer& replayer);
  friend void json_into(std::string& out, const Replayer& replayer) { out += std::to_string(replayer.steps_.size()); }
  friend bool operator==(const Replayer& a, const Replayer& b);

 private:
  class Replica;
  struct Objects;

  Result<Payload> try_step(Environment& environment, NodeId from, Payload what, const Factory& make);
  Result<Objects> take_objects(const Environment& environment, const Factory& make);
  Result<Replica> rebuild(const Environment& environment, const Factory& make) const;

  CowLog<RecordedStep> steps_;
  // Copies share the objects, and the first that makes a step takes them. So a checkpoint costs the run that goes on no replay.
  std::shared_ptr<Objects> objects_;
  std::optional<ReplayFailure> failure_;
};

}  // namespace sim::detail
