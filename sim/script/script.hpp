// Scripts: sequential programs (coroutines) that a node runs. Script is a node that runs exactly one program.
//
// A coroutine's frame cannot be copied, hashed or saved. But it follows from two things that can: the program's arguments, and
// its journal, the list of all its inputs. A copy of a script starts without a frame. At the next input, it runs the program
// again from the beginning, with the inputs of the journal and without effects. Then its frame equals the original one.
//
// With the journal on disk, this is durable execution. After a crash the program continues where it was, and repeats its open
// requests. The idea is from Temporal and from the event sourcing of Durable Functions (Burckhardt et al., OOPSLA 2021).
//
//   struct Ping {                                        // a program: its arguments, its state, its steps
//     sim::NodeId whom{};
//     SIM_DESCRIBE(Ping, whom)
//     struct State { std::uint64_t answers = 0; SIM_DESCRIBE(State, answers) };
//
//     static sim::Task<> run(sim::Proc p, Ping self, State& state) {
//       for (;;) {
//         if (co_await p.call(self.whom, Hello{}, {.timeout = 10_ms})) ++state.answers;
//         co_await p.sleep(1_s);
//       }
//     }
//   };
//   using Node = sim::Script<Ping>;
//
// run() is static and takes its arguments by value, so that its frame holds all its data. A program keeps everything that claims
// or a viewer must see in its State. The journal grows with each input, and the first step of a copy replays all of it. So a
// program without an end should start again from time to time.
#pragma once

#include <algorithm>
#include <cassert>
#include <concepts>
#include <cstdint>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "sim/node/node.hpp"
#include "sim/script/journals.hpp"
#include "sim/script/proc.hpp"

namespace sim {

/// A struct with arguments, a type State, and run(Proc, arguments, State&).
template <class P>
concept Program = Described<P> && Described<typename P::State> && std::default_initializable<typename P::State> &&
    requires(Proc proc, P program, typename P::State& state) {
  { P::run(proc, program, state) } -> std::same_as<Task<>>;
};

namespace detail {
template <class P>
struct InboxOf {
  using type = Accepts<>;
};
template <class P>
requires requires { typename P::Inbox; }
struct InboxOf<P> {
  using type = typename P::Inbox;
};
template <class... M>
Accepts<Answer, Wake, M...> script_inbox(Accepts<M...>);
}  // namespace detail

/// One running program as a value.
template <Program P>
class Fiber {
 public:
  using State = typename P::State;

  Fiber(std::uint64_t id, P program) : id_(id), program_(std::move(program)) {}
  Fiber(const Fiber& other)
      : id_(other.id_), program_(other.program_), state_(other.state_), journal_(other.journal_), done_(other.done_) {}
  Fiber(Fiber&&) noexcept = default;
  Fiber& operator=(Fiber other) noexcept {
    id_ = other.id_;
    program_ = std::move(other.program_);
    state_ = std::move(other.state_);
    journal_ = std::move(other.journal_);
    done_ = other.done_;
    running_ = std::move(other.running_);
    return *this;
  }
  ~Fiber() = default;

  std::uint64_t id() const { return id_; }
  const P& program() const { return program_; }
  const State& state() const { return state_; }
  bool done() const { return done_; }
  const Journal& journal() const { return journal_; }

  /// Runs the program up to its first wait.
  void begin(Ctx& ctx) {
    running_ = std::make_unique<Running>(*this, ctx, true);
    running_->runtime.now = ctx.now();
    journal_.append({ctx.now(), ctx.self(), {}, 0});  // the start time: now() is one of its inputs
    start();
  }
  /// Gives the program an answer, a timer or a message. If the program does not wait for it, there is no effect: for example a
  /// late answer, or a cancelled timer.
  void learn(Ctx& ctx, NodeId from, Payload what) {
    if (done_) return;
    if (!running_) {
      [[maybe_unused]] const State before = state_;
      replay(ctx);
      assert(state_ == before);  // otherwise the program does not follow from its journal
    }
    attach(ctx, true);
    Learned learned{ctx.now(), from, std::move(what), 0};
    journal_.append(learned);
    if (!running_->runtime.feed(learned) && receives(learned.what)) running_->runtime.mailbox.push_back(std::move(learned));
    detach();
  }
  /// After a crash: replays the journal from before it, and repeats the open requests.
  void recover(Ctx& ctx, Journal journal) {
    journal_ = std::move(journal);
    replay(ctx);
    if (done_) return;
    attach(ctx, true);
    running_->runtime.now = ctx.now();
    for (detail::Wait* wait : running_->runtime.waits) wait->again();
    detach();
  }

  static constexpr std::string_view type_name() { return P::type_name(); }
  static constexpr std::string_view field_list() { return "id, program, state, journal, done"; }
  void fields(auto&& visitor) const { visitor(id_, program_, state_, journal_, done_); }
  friend bool operator==(const Fiber& a, const Fiber& b) {
    return a.id_ == b.id_ && a.program_ == b.program_ && a.state_ == b.state_ && a.journal_ == b.journal_ && a.done_ == b.done_;
  }

 private:
  // The parts that cannot be copied. They must stay at the same address, because frames point to them.
  struct Running {
    Running(Fiber& fiber, Ctx& ctx, bool live) {
      runtime.script = fiber.id_;
      runtime.ctx = &ctx;
      runtime.live = live;
      runtime.journal = &fiber.journal_;
    }
    ~Running() { runtime.live = false; }  // from now on, the waits in the frames have no timers to cancel
    detail::Runtime runtime;
    State state;
    std::optional<Task<>> root;
  };

  void attach(Ctx& ctx, bool live) {
    running_->runtime.ctx = &ctx;
    running_->runtime.live = live;
    running_->runtime.journal = &journal_;  // the fiber may have moved
  }
  void detach() {
    state_ = running_->state;
    done_ = running_->root->done();
    running_->runtime.live = false;
    running_->runtime.ctx = nullptr;
    if (done_) running_.reset();
  }
  void start() {
    running_->root.emplace(P::run(Proc(running_->runtime), program_, running_->state));
    running_->root->start();
    detach();
  }
  static bool receives(const Payload& what) { return is_one_of(what, typename detail::InboxOf<P>::type{}); }
  template <class... M>
  static bool is_one_of(const Payload& what, Accepts<M...>) {
    return ((what.as<M>() != nullptr) || ...);
  }
  void replay(Ctx& ctx) {
    running_ = std::make_unique<Running>(*this, ctx, false);
    detail::Runtime& runtime = running_->runtime;
    runtime.replayed = journal_.first();
    runtime.now = journal_.at(runtime.replayed).at;
    running_->root.emplace(P::run(Proc(runtime), program_, running_->state));
    running_->root->start();
    runtime.replay(*running_->root, &receives);
    detach();
  }

  std::uint64_t id_;
  P program_;
  State state_{};
  Journal journal_;
  bool done_ = false;
  std::unique_ptr<Running> running_;  // nullptr in a copy, until its next input
};

/// The result of a program that ended.
template <Program P>
struct Ended {
  std::uint64_t id = 0;
  P program;
  typename P::State state;
};

/// Whether programs survive a crash of their node.
enum class Durability : std::uint8_t {
  in_memory,  ///< a crash deletes them
  durable,    ///< inputs are written to disk before any message leaves, and programs continue after a restart
};
SIM_DESCRIBE_ENUM(Durability, in_memory, durable)

/// All running programs of type P at one node. The node assigns their numbers. It must pass every Answer and Wake to on(), and
/// call recover() in start().
template <Program P>
class Scripts {
 public:
  explicit Scripts(Durability durability) : durability_(durability), journals_(kPayloadType<P>) {}

  const std::map<std::uint64_t, Fiber<P>>& running() const { return running_; }
  bool contains(std::uint64_t id) const { return running_.contains(id); }

  /// Begins a program. No running script may have this `id`. Do not use an old id again while answers to it may still arrive.
  /// Returns the program if it ended at once.
  std::optional<Ended<P>> begin(Ctx& ctx, std::uint64_t id, P program) {
    assert(!running_.contains(id));
    Fiber<P>& fiber = running_.emplace(id, Fiber<P>(id, program)).first->second;
    if (durable()) journals_.begin(ctx, id, ctx.share(std::move(program)));
    fiber.begin(ctx);
    return after(ctx, fiber, fiber.journal().first());
  }
  /// Passes an answer to the script that its CallId names. Returns the script if it ended.
  std::optional<Ended<P>> on(Ctx& ctx, NodeId from, const Answer& answer) {
    return learn(ctx, answer.id.script, from, ctx.share(answer));
  }
  std::optional<Ended<P>> on(Ctx& ctx, const Wake& wake) {
    if (wake.id == end_of(wake.id.script)) {
      journals_.forget(ctx, wake.id.script);
      return std::nullopt;
    }
    return learn(ctx, wake.id.script, ctx.self(), ctx.share(wake));
  }
  /// Passes a message to this script.
  std::optional<Ended<P>> learn(Ctx& ctx, std::uint64_t id, NodeId from, Payload what) {
    const auto found = running_.find(id);
    if (found == running_.end()) return std::nullopt;
    Fiber<P>& fiber = found->second;
    const std::uint64_t known = fiber.journal().last() + 1;
    fiber.learn(ctx, from, std::move(what));
    return after(ctx, fiber, known);
  }
  /// Call it in start(): the durable scripts from before the crash continue. Returns the scripts that have already ended. The
  /// node may have seen such an end before the crash, but its writes about it may be lost.
  std::vector<Ended<P>> recover(Ctx& ctx) {
    std::vector<Ended<P>> ended;
    if (!durable()) return ended;
    const std::map<std::uint64_t, detail::SavedScript> saved = journals_.read(ctx);
    for (const auto& [id, it] : saved) running_.emplace(id, Fiber<P>(id, *it.program.template as<P>()));
    for (const auto& [id, it] : saved) {
      Fiber<P>& fiber = running_.at(id);
      if (it.inputs.empty()) {
        fiber.begin(ctx);
      } else {
        fiber.recover(ctx, it.inputs);
      }
      if (auto end = after(ctx, fiber, it.inputs.last() + 1)) ended.push_back(*std::move(end));
    }
    return ended;
  }

  static constexpr std::string_view type_name() { return "Scripts"; }
  friend void hash_into(Digest& d, const Scripts& s) { hash_into(d, s.running_); }
  friend void json_into(std::string& out, const Scripts& s) { sim::json_into(out, s.running_); }
  friend bool operator==(const Scripts& a, const Scripts& b) { return a.running_ == b.running_; }

 private:
  bool durable() const { return durability_ == Durability::durable; }

  // The last step of every durable script. When a script has ended, the node sends itself a Wake with this id. It arrives when
  // all the node's writes about the end are durable. Only then may the journal be deleted. Objects on a disk fail independently
  // in a crash: the deletion could survive without the outcome, and the script would run twice.
  static CallId end_of(std::uint64_t script) { return {script, std::numeric_limits<std::uint32_t>::max()}; }

  // Writes the script's inputs from `known` on to the disk. If the script is done, ends it.
  std::optional<Ended<P>> after(Ctx& ctx, Fiber<P>& fiber, std::uint64_t known) {
    const std::uint64_t id = fiber.id();
    if (durable()) journals_.append(ctx, id, fiber.journal(), known);
    if (!fiber.done()) return std::nullopt;
    Ended<P> ended{id, fiber.program(), fiber.state()};
    running_.erase(id);
    if (durable()) ctx.send(ctx.self(), Wake{end_of(id)});
    return ended;
  }

  Durability durability_;
  std::map<std::uint64_t, Fiber<P>> running_;
  detail::ScriptJournals journals_;
};

namespace detail {
/// The saved state of a node that runs one program.
struct ScriptLife {
  std::uint64_t lives = 0;  ///< number of starts
  Payload result;           ///< the final State of a durable program
  SIM_DESCRIBE(ScriptLife, lives, result)
};
}  // namespace detail

/// A node that runs one program. Messages of the types in the program's Inbox wait until the program receives them.
template <Program P>
class Script {
 public:
  explicit Script(P program, Durability durability = Durability::in_memory)
      : program_(std::move(program)), durability_(durability), scripts_(durability) {}

  using Inbox = decltype(detail::script_inbox(typename detail::InboxOf<P>::type{}));
  void start(Ctx& ctx) {
    auto life = ctx.saved<detail::ScriptLife>();
    if (life.result) {
      result_ = *life.result.template as<typename P::State>();
      return;
    }
    // A program in memory starts again with a new number. So it ignores answers to calls from before the crash.
    id_ = durability_ == Durability::durable ? 0 : life.lives;
    ++life.lives;
    ctx.save(life);
    if (const auto ended = scripts_.recover(ctx); !ended.empty()) return end(ctx, ended.front());
    if (scripts_.running().empty()) end(ctx, scripts_.begin(ctx, id_, program_));
  }
  void on(Ctx& ctx, NodeId from, const Answer& answer) { end(ctx, scripts_.on(ctx, from, answer)); }
  void on(Ctx& ctx, const Wake& wake) { end(ctx, scripts_.on(ctx, wake)); }
  template <Described M>
  requires(detail::lists<M>(typename detail::InboxOf<P>::type{})) void on(Ctx& ctx, NodeId from, const M& message) {
    end(ctx, scripts_.learn(ctx, id_, from, ctx.share(message)));
  }

  const P& program() const { return program_; }
  bool done() const { return result_.has_value(); }
  /// The program's State. After its end, its final State. Before the node has started, a new one.
  const typename P::State& state() const {
    if (result_) return *result_;
    return scripts_.running().empty() ? kFresh : scripts_.running().begin()->second.state();
  }

  static constexpr std::string_view type_name() { return P::type_name(); }
  static constexpr std::string_view field_list() { return "program, id, scripts, result"; }
  void fields(auto&& visitor) const { visitor(program_, id_, scripts_, result_); }

 private:
  void end(Ctx& ctx, const std::optional<Ended<P>>& ended) {
    if (!ended) return;
    result_ = ended->state;
    if (durability_ != Durability::durable) return;
    auto life = ctx.saved<detail::ScriptLife>();
    life.result = ctx.share(ended->state);
    ctx.save(std::move(life));
  }

  static inline const typename P::State kFresh{};
  P program_;
  Durability durability_;
  std::uint64_t id_ = 0;
  Scripts<P> scripts_;
  std::optional<typename P::State> result_;
};

}  // namespace sim
