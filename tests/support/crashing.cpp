// A module whose protocols crash in every way and place, or fail at a given rate. For tests/cli/crashes.sh and after.sh.
#include <err.h>
#include <pthread.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cassert>
#include <chrono>
#include <cstdlib>
#include <stdexcept>
#include <thread>

#include "sim/check/spec.hpp"
#include "sim/modules/module.hpp"
#include "sim/script/script.hpp"

namespace {

using namespace sim::literals;
using sim::Ctx;
using sim::NodeId;
using sim::check::Cluster;
using sim::check::Violation;

// Volatile, so that the compiler leaves the mistakes to the processor.
volatile int g_zero = 0;
int* volatile g_nowhere = nullptr;

int recurse(int depth) {
  volatile int frame[64] = {depth};
  return g_zero != 0 ? 0 : recurse(depth + 1) + frame[0];
}

void crash(const std::string& how);

/// The parent goes on only if it sees the child's own end: an exit with 0, or else a signal.
void crash_in_child(const std::string& how) {
  const pid_t child = fork();
  if (child == 0) crash(how);
  int status = -1;
  if (waitpid(child, &status, 0) != child) std::abort();
  const bool is_as_expected = how == "exit" ? status == 0 : WIFSIGNALED(status);
  if (!is_as_expected) std::abort();
}

void crash(const std::string& how) {
  constexpr std::string_view in_child = "child-";
  if (how.starts_with(in_child)) crash_in_child(how.substr(in_child.size()));
  if (how == "throw") throw std::runtime_error("no such key \x1b[2J");
  if (how == "throw-text") throw "a plain text";
  if (how == "throw-struct") throw sim::Duration{};
  if (how == "length")
    g_zero = std::string(std::string().max_size() + static_cast<std::size_t>(1 + g_zero), 'x').front() == 'x' ? 1 : 0;
  if (how == "assert") assert(g_zero == 1);
  if (how == "abort") std::abort();
  if (how == "exit") std::exit(0);
  if (how == "quick_exit") std::quick_exit(0);
  if (how == "_Exit") std::_Exit(0);
  if (how == "_exit") _exit(0);
  if (how == "errx") errx(0, "it gives up");
  if (how == "pthread_exit") pthread_exit(nullptr);
  if (how == "dereference") *g_nowhere = 1;
  if (how == "recurse") g_zero = recurse(0);
  if (how == "divide") g_zero = static_cast<int>(how.size()) / g_zero;
}

struct Unloading {
  ~Unloading() {
    if (const char* how = std::getenv("CRASH_WHILE_UNLOADING"); how != nullptr) crash(how);
  }
} const g_unloading;

struct Plan {
  std::string how = "throw";
  std::string where = "message";
  SIM_DESCRIBE(Plan, how, where)
};
struct Ask {
  SIM_DESCRIBE(Ask)
};
struct Grant {
  std::uint64_t term = 0;
  SIM_DESCRIBE(Grant, term)
};
struct Tick {
  SIM_DESCRIBE(Tick)
};

/// The first node sends Ask and Grant to the second. In some seeds, Grant overtakes.
struct Crashing {
  explicit Crashing(Plan given) : plan(std::move(given)) { at("constructor"); }
  Plan plan;
  bool asked = false;
  bool overtaken = false;
  SIM_DESCRIBE(Crashing, plan, asked, overtaken)
  using Inbox = sim::Accepts<Ask, Grant, Tick>;

  void at(std::string_view place) const {
    if (plan.where == place) crash(plan.how);
  }
  void start(Ctx& ctx) {
    if (ctx.self() != ctx.peers().front()) return at("start");
    if (plan.where == "thread") std::thread(crash, plan.how).join();
    ctx.send(ctx.peers()[1], Ask{});
    ctx.send(ctx.peers()[1], Grant{});
    if (plan.where == "timer" || plan.where == "slowly") ctx.set_timer(Tick{}, 1_s);
  }
  void on(Ctx&, NodeId, const Ask&) { asked = true; }
  void on(Ctx&, NodeId, const Grant&) {
    overtaken = !asked;
    if (overtaken) at("message");
  }
  void on(Ctx& ctx, const Tick&) {
    at("timer");
    // Every seed crashes, and takes its own time. So with many threads, a higher one comes first.
    std::this_thread::sleep_for(std::chrono::milliseconds(100 * ctx.choose("sleep", 4)));
    crash(plan.how);
  }
};

struct Sleeper {
  sim::Duration nap = 1_s;
  SIM_DESCRIBE(Sleeper, nap)
  struct State {
    SIM_DESCRIBE(State)
  };
  static sim::Task<> run(sim::Proc p, Sleeper self, State&) {
    co_await p.sleep(self.nap);
    crash("throw");
  }
};

struct Rate {
  std::uint64_t percent = 100;
  bool fragile = false;
  SIM_DESCRIBE(Rate, percent, fragile)
};
struct Flaky {
  explicit Flaky(const Rate& given) : rate(given) {}
  Rate rate;
  bool bad = false;
  SIM_DESCRIBE(Flaky, rate, bad)
  using Inbox = sim::Accepts<Tick>;
  void start(Ctx& ctx) {
    if (rate.fragile && ctx.peers().size() < 3) crash("throw");
    ctx.set_timer(Tick{}, 1_ms);
  }
  void on(Ctx& ctx, const Tick&) { bad = ctx.choose("fails", 100) < rate.percent; }
};

}  // namespace

FAULTLINE_MODULE(catalog) {
  if (const char* how = std::getenv("CRASH_WHILE_LOADING"); how != nullptr) crash(how);

  sim::check::Spec<Crashing> crashing("crashing", "crashes");
  crashing.config<Plan>({{"how", "the kind of the crash"}, {"where", "its place"}});
  crashing.always("good", "it holds", [](const Cluster<Crashing>& all, NodeId id) -> Violation {
    if (all.node(id).overtaken) all.node(id).at("claim");
    return {};
  });
  crashing.measure("size", "a number", [](const Cluster<Crashing>& all) {
    all.node(all.members().front()).at("measure");
    return sim::Value(std::int64_t{1});
  });
  catalog.add(crashing);

  sim::check::Spec<sim::Script<Sleeper>> sleeper("sleeper", "a script that throws");
  sleeper.config<Sleeper>({{"nap", "how long it sleeps before"}});
  catalog.add(sleeper);

  sim::check::Spec<Flaky> flaky("flaky", "fails in some seeds");
  flaky.config<Rate>({{"percent", "how often it fails"}, {"fragile", "it crashes with fewer than three nodes"}});
  flaky.always("good", "the bad state is not reached", [](const Cluster<Flaky>& all, NodeId id) -> Violation {
    if (all.node(id).bad) return "the bad state is reached";
    return {};
  });
  catalog.add(flaky);
}
