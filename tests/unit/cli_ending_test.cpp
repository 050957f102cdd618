// Ending: what a crash says. The crash happens in a child, which only this test sees.
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <cstdlib>
#include <stdexcept>
#include <string>

#include "tests/unit/catch.hpp"
#include "tools/host/os/ending.hpp"

namespace {

struct Crash {
  int signal = 0;
  std::string said;
};

template <class Body>
Crash crash(Body&& body) {
  std::array<int, 2> ends{};
  REQUIRE(pipe(ends.data()) == 0);
  const pid_t child = fork();
  REQUIRE(child >= 0);
  if (child == 0) {
    dup2(ends[1], STDERR_FILENO);
    for (const int signal : {SIGABRT, SIGFPE}) std::signal(signal, SIG_DFL);  // the test's own handlers
    sim::cli::prepare_ending();
    body();
    _exit(0);
  }
  close(ends[1]);
  Crash out;
  std::array<char, 256> text{};
  for (ssize_t n = 0; (n = read(ends[0], text.data(), text.size())) > 0;) out.said.append(text.data(), static_cast<std::size_t>(n));
  close(ends[0]);
  int status = 0;
  REQUIRE(waitpid(child, &status, 0) == child);
  out.signal = WIFSIGNALED(status) ? WTERMSIG(status) : 0;
  return out;
}

}  // namespace

TEST_CASE("a crash names the seed in which it happened", "[ending]") {
  const Crash aborted = crash([] {
    const sim::cli::RunningSeed running(18446744073709551615U);
    std::abort();
  });
  CHECK(aborted.signal == SIGABRT);
  CHECK(aborted.said ==
        "simulate: the program crashed in seed 18446744073709551615. To repeat it alone, use `simulate run` with --seed "
        "18446744073709551615\n");
  const Crash divided = crash([] {
    const sim::cli::RunningSeed running(0);
    std::raise(SIGFPE);
  });
  CHECK(divided.signal == SIGFPE);
  CHECK(divided.said.find("in seed 0.") != std::string::npos);
}

TEST_CASE("a crash outside of any seed names none", "[ending]") {
  const Crash aborted = crash([] {
    { const sim::cli::RunningSeed over(7); }
    std::abort();
  });
  CHECK(aborted.signal == SIGABRT);
  CHECK(aborted.said.empty());
}

TEST_CASE("an exception outside of any run keeps its text", "[ending]") {
  const Crash thrown = crash([] {
    try {
      throw std::runtime_error("in a spec");
    } catch (...) {
      std::terminate();  // as if the test had no handler
    }
  });
  CHECK(thrown.signal == SIGABRT);
  CHECK(thrown.said == "crash      uncaught exception std::runtime_error: in a spec\n");
}
