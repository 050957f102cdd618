// A module whose protocol has two bugs behind one claim, and fails a user's test cases. For tests/cli/baseline.sh and causes.sh.
#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <stdexcept>

#include "sim/check/assertion.hpp"
#include "sim/check/spec.hpp"
#include "sim/modules/module.hpp"

namespace {

using namespace sim::literals;
using sim::Ctx;

struct Bugs {
  std::uint64_t shallow = 50;
  std::uint64_t deep = 30;
  std::vector<std::string> assertions{};
  std::vector<std::string> cases{};
  std::string crash{};
  SIM_DESCRIBE(Bugs, shallow, deep, assertions, cases, crash)
};
struct Open {
  SIM_DESCRIBE(Open)
};
struct Serve {
  SIM_DESCRIBE(Serve)
};

struct Spin {
  std::uint64_t count = 0;
  SIM_DESCRIBE(Spin, count)
};

struct Buggy {
  explicit Buggy(Bugs given) : bugs(std::move(given)) {}
  Bugs bugs;
  std::string wrong;
  SIM_DESCRIBE(Buggy, bugs, wrong)
  using Inbox = sim::Accepts<Open, Serve, Spin>;

  void start(Ctx& ctx) { ctx.set_timer(Open{}, 1_ms); }
  void on(Ctx& ctx, const Open&) {
    const bool is_unlucky = ctx.choose("crash", 4) == 0;
    if (is_unlucky) crash();
    if (is_unlucky && (bugs.crash == "ctrl-c" || bugs.crash == "slow")) return ctx.set_timer(Spin{}, 1_ns);
    if (ctx.choose("shallow", 100) < bugs.shallow) wrong = "the id is empty";
    ctx.set_timer(Serve{}, 1_ms);
  }
  void on(Ctx& ctx, const Serve&) {
    using sim::check::programs::Assertion;
    if (ctx.choose("deep", 100) < bugs.deep) wrong = "there are too many starts";
    if (!bugs.assertions.empty())
      ctx.tell(Assertion{.name = bugs.assertions[ctx.choose("assertion", bugs.assertions.size())], .is_evaluated = true});
    for (const std::string& name : bugs.cases)
      ctx.tell(Assertion{.name = name, .is_evaluated = true, .message = "it is false", .is_test_case = true});
    ctx.mark("served");
  }
  /// A run without an end. It crashes if it goes on for long after Ctrl-C.
  void on(Ctx& ctx, const Spin& spin) const {
    if (bugs.crash == "slow") usleep(10'000);
    if (bugs.crash == "ctrl-c" && spin.count == 100) std::abort();
    ctx.set_timer(Spin{spin.count + 1}, 1_ns);
  }
  void crash() const {
    if (bugs.crash == "ctrl-c") static_cast<void>(std::raise(SIGINT));
    if (bugs.crash == "throw") throw std::runtime_error("no such key");
    if (bugs.crash == "abort") std::abort();
    if (bugs.crash == "signal") static_cast<void>(std::raise(SIGSEGV));
    if (bugs.crash == "exit-0") std::exit(0);
    if (bugs.crash == "exit-2") std::exit(2);
  }
};

}  // namespace

FAULTLINE_MODULE(catalog) {
  sim::check::Spec<Buggy> buggy("buggy", "has two bugs");
  buggy.config<Bugs>({{"shallow", "the percentage of seeds with the first bug"},
                      {"deep", "that of the other seeds with the second"},
                      {"assertions", "one of these is false in each seed"},
                      {"cases", "these test cases fail in each seed"},
                      {"crash", "how every fourth seed crashes"}});
  buggy.always("works", "nothing is wrong", [](const sim::check::Cluster<Buggy>& all, sim::NodeId id) -> sim::check::Violation {
    if (!all.node(id).wrong.empty()) return all.node(id).wrong;
    return {};
  });
  buggy.sometimes("served", "it gets past its start");
  catalog.add(buggy);
}
