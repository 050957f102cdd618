#include "sim/script/replayer.hpp"

#include <algorithm>
#include <bit>
#include <cassert>
#include <span>
#include <utility>

#include "sim/check/finding.hpp"
#include "sim/node/node.hpp"

namespace sim::detail {

namespace {

constexpr const char* kInRepetition = "repetition";  // the place of a divergence

// A Ctx is nothing but this pointer. It has no accessor, because protocols must not reach the engine.
Environment& environment_of(const Ctx& ctx) { return *std::bit_cast<Environment*>(ctx); }

/// Refuses the calls that act on the engine at once, or read it: a repetition could neither discard nor answer them.
class RestrictedStarter final : public Starter {
 public:
  explicit RestrictedStarter(const Starter& engine) : engine_(&engine) {}
  /// The name of a call that was refused, or empty.
  std::string_view refused() const { return refused_; }

  NodeId spawn(NodeBox, Launch) override { return refuse<NodeId>("spawn"); }
  NodeId spawn(std::string_view, std::string_view, Launch) override { return refuse<NodeId>("spawn"); }
  NodeId join(std::string_view, std::span<const NodeId>, NodeBox) override { return refuse<NodeId>("join"); }
  NodeId join(std::string_view, std::span<const NodeId>, std::string_view, std::string_view) override {
    return refuse<NodeId>("join");
  }
  std::vector<NodeId> declare(std::string_view, std::size_t count, const Launch::Program&, const NodeBox*) override {
    return std::vector<NodeId>(count, refuse<NodeId>("declare"));
  }
  void retire(NodeId) override { refuse<void>("retire"); }
  void replace_sidecar(NodeId, NodeId) override { refuse<void>("replace_sidecar"); }
  void throttle(NodeId, const host::Throttle&) override { refuse<void>("throttle"); }
  host::Usage usage(NodeId) const override { return refuse<host::Usage>("usage"); }
  CpuUse cpu_use(NodeId) const override { return refuse<CpuUse>("cpu_use"); }
  std::string_view zone_of(NodeId id) const override { return engine_->zone_of(id); }
  std::string_view region_of(NodeId id) const override { return engine_->region_of(id); }

 private:
  template <class T>
  T refuse(std::string_view call) const {
    refused_ = call;
    return T();
  }
  const Starter* engine_;
  mutable std::string_view refused_;
};

class RecordingChooser final : public search::Chooser {
 public:
  RecordingChooser(search::Chooser* source, std::vector<std::uint64_t>& choices) : source_(source), choices_(&choices) {}
  std::uint64_t choose(Purpose what, std::uint64_t options) override {
    choices_->push_back(source_->choose(what, options));
    return choices_->back();
  }
  void draws(Purpose what) override { source_->draws(what); }

 private:
  search::Chooser* source_;
  std::vector<std::uint64_t>* choices_;
};

class RepeatingChooser final : public search::Chooser {
 public:
  explicit RepeatingChooser(std::span<const std::uint64_t> choices) : choices_(choices) {}
  // An object that has diverged may ask for more choices, or for others. Its handler must still come to an end.
  std::uint64_t choose(Purpose, std::uint64_t options) override {
    const std::uint64_t choice = next_ < choices_.size() ? choices_[next_] : next_;
    ++next_;
    return choice % options;
  }

 private:
  std::span<const std::uint64_t> choices_;
  std::size_t next_ = 0;
};

std::uint64_t disk_digest(const Disk& disk) {
  Digest d;
  disk.hash(d);
  return d.value();
}

struct Handled {
  Payload state;
  StepOutputs outputs;
};

Handled call_handler(AnyObject& object, Environment& environment, const RecordedStep& step) {
  const std::size_t earlier_effects = environment.effects->size();
  const std::uint64_t written = environment.disk->written();
  Ctx ctx(environment);
  const Payload state = object.handle(ctx, step.from, step.what);
  Digest effects;
  for (const Effect& effect : std::span(*environment.effects).subspan(earlier_effects)) {
    effects.add(static_cast<std::uint64_t>(effect.kind), index(effect.to));
    effects.add(static_cast<std::uint64_t>(effect.after.ns), effect.what.digest());
  }
  const bool wrote = environment.disk->written() != written;
  return {state, {.state = state.digest(), .effects = effects.value(), .disk = wrote ? disk_digest(*environment.disk) : 0}};
}

/// Calls the handler with real effects, and completes the record of the step. Returns the object's state.
Result<Payload> call_and_record(AnyObject& object, Environment& environment, RecordedStep& step) {
  RestrictedStarter starter(*environment.starter);
  RecordingChooser chooser(environment.chooser, step.choices);
  Environment inner = environment;
  inner.starter = &starter;
  inner.chooser = step.has_chooser ? &chooser : nullptr;
  inner.read_clock = false;
  const Handled handled = call_handler(object, inner, step);
  if (!starter.refused().empty())
    return Error{"", "calls ctx." + std::string(starter.refused()) + "(), which an object in sim::Replayed cannot do"};
  step.outputs = handled.outputs;
  step.read_clock = inner.read_clock;
  environment.read_clock = environment.read_clock || inner.read_clock;
  environment.works = inner.works;
  environment.connections = inner.connections;
  return handled.state;
}

Error divergence(const RecordedStep& step, std::uint64_t number, const StepOutputs& again) {
  std::string difference = "writes other data";
  if (again.effects != step.outputs.effects) difference = "has other messages, timers or reports";
  if (again.state != step.outputs.state) difference = "shows another state";
  const std::string input(step.what ? step.what.name() : "start");
  return {kInRepetition, "is not deterministic: with the same inputs, its step " + std::to_string(number) + " (" + input + ") " +
                             difference +
                             ". It may depend on a global variable, rand(), the real clock, an address or uninitialised memory"};
}

}  // namespace

/// An object that repeats recorded steps on a disk of its own. Its effects are discarded.
class Replayer::Replica {
 public:
  Replica(std::unique_ptr<AnyObject> object, const Rarities* rarities)
      : object_(std::move(object)), rarities_(rarities == nullptr ? Rarities() : *rarities) {}

  std::unique_ptr<AnyObject> release() { return std::move(object_); }

  /// The inputs of the next step. The disk and the directory are large, so it has them only if this replica's would differ: at the
  /// start, after a fault of the disk, or when nodes come and go.
  RecordedStep inputs(const Environment& environment, NodeId from, Payload what) {
    const Disk& disk = *environment.disk;
    const Directory& directory = *environment.directory;
    RecordedStep step{.from = from,
                      .has_chooser = environment.chooser != nullptr,
                      .what = std::move(what),
                      .now = environment.now,
                      .steady = environment.steady,
                      .synced = disk.synced(),
                      .unsynced = disk.written() - disk.synced(),
                      .connections = environment.connections,
                      .streams = *environment.streams};
    sync(step.synced);
    if (disk_.written() != disk.written() || disk_digest(disk_) != disk_digest(disk)) step.disk = Rc<Disk>::make(disk);
    if (!directory_ || directory_->systems != directory.systems || directory_->process_of != directory.process_of ||
        directory_->sidecars != directory.sidecars)
      step.directory = Rc<Directory>::make(directory);
    return step;
  }

  /// Of `present`, it uses only what is constant during a life.
  StepOutputs repeat(const RecordedStep& step, const Environment& present) {
    if (step.directory) directory_ = step.directory;
    if (step.disk) disk_ = *step.disk;
    sync(step.synced);
    streams_ = step.streams;
    effects_.clear();
    RestrictedStarter starter(*present.starter);
    RepeatingChooser chooser(step.choices);
    Environment past{.self = present.self,
                     .process = present.process,
                     .now = step.now,
                     .steady = step.steady,
                     .peers = directory_->systems[directory_->system_of[index(present.self)]].members,
                     .directory = &*directory_,
                     .pool = present.pool,
                     .disk = &disk_,
                     .streams = &streams_,
                     .effects = &effects_,
                     .rarities = &rarities_,
                     .starter = &starter,
                     .connections = step.connections,
                     .chooser = step.has_chooser ? &chooser : nullptr};
    return call_handler(*object_, past, step).outputs;
  }

 private:
  // Syncing again would make the writes durable about which a sync has lied.
  void sync(std::uint64_t up_to) {
    if (up_to > disk_.synced()) disk_.sync(up_to);
  }

  std::unique_ptr<AnyObject> object_;
  Rarities rarities_;
  Rc<Directory> directory_;
  Disk disk_;
  Streams streams_;
  std::vector<Effect> effects_;
};

/// Both have made all recorded steps.
struct Replayer::Objects {
  std::unique_ptr<AnyObject> primary;  ///< its effects count. nullptr: a copy has taken both
  Replica shadow;                      ///< repeats each step at once, so that no claim sees a step that does not repeat
};

Payload Replayer::step(Ctx& ctx, NodeId from, Payload what, const Factory& make) {
  if (!failure_) {
    Environment& environment = environment_of(ctx);
    Disk disk_before = *environment.disk;
    const std::size_t earlier_effects = environment.effects->size();
    Result<Payload> state = try_step(environment, from, std::move(what), make);
    if (state) return *std::move(state);
    *environment.disk = std::move(disk_before);
    environment.effects->resize(earlier_effects);
    failure_ = {.message = ctx.name() + " " + state.error().what, .diverged = state.error().where == kInRepetition};
    ctx.note(failure_->message);  // for runs without claims
  }
  ctx.tell(*failure_);
  ctx.tell(verdicts::GaveUp{.claim = "replayable", .limit = verdicts::Limit::not_simulated, .reason = failure_->message});
  return {};
}

Result<Payload> Replayer::try_step(Environment& environment, NodeId from, Payload what, const Factory& make) {
  assert(steps_.empty() == !what);  // start() comes first, and once
  Result<Objects> taken = take_objects(environment, make);
  if (!taken) return taken.error();
  objects_ = std::make_shared<Objects>(*std::move(taken));
  RecordedStep step = objects_->shadow.inputs(environment, from, std::move(what));
  Result<Payload> state = call_and_record(*objects_->primary, environment, step);
  if (!state) return state;
  const StepOutputs again = objects_->shadow.repeat(step, environment);
  if (again != step.outputs) return divergence(step, steps_.last() + 1, again);
  steps_.append(std::move(step));
  return state;
}

Result<Replayer::Objects> Replayer::take_objects(const Environment& environment, const Factory& make) {
  if (objects_ && objects_->primary) return std::move(*objects_);
  Result<Replica> primary = rebuild(environment, make);
  if (!primary) return primary.error();
  Result<Replica> shadow = rebuild(environment, make);
  if (!shadow) return shadow.error();
  return Objects{(*std::move(primary)).release(), *std::move(shadow)};
}

Result<Replayer::Replica> Replayer::rebuild(const Environment& environment, const Factory& make) const {
  Replica replica(make(), environment.rarities);
  for (std::uint64_t number = steps_.first(); number <= steps_.last(); ++number) {
    const RecordedStep& step = steps_.at(number);
    const StepOutputs again = replica.repeat(step, environment);
    if (again != step.outputs) return divergence(step, number, again);
  }
  return replica;
}

// Objects count as equal only if their inputs were. The streams are left out: a search derives them from this very hash.
void hash_into(Digest& d, const RecordedStep& step) {
  d.add(index(step.from), step.unsynced);
  hash_into(d, step.what);
  hash_into(d, step.choices);
  hash_into(d, step.outputs);
  if (step.read_clock) d.add(static_cast<std::uint64_t>(step.now.ns), static_cast<std::uint64_t>(step.steady.ns));
  if (step.disk) step.disk->hash(d);
  if (!step.directory) return;
  for (const Directory::System& system : step.directory->systems) hash_into(d, system.members);
}

void hash_into(Digest& d, const Replayer& replayer) {
  hash_into(d, replayer.steps_);
  hash_into(d, replayer.failure_);
}

bool operator==(const Replayer& a, const Replayer& b) { return digest_of(a) == digest_of(b); }

}  // namespace sim::detail
