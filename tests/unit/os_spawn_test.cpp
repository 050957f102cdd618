// What a child gets, and what is said of one that cannot start.
#include <fcntl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>

#include "tests/unit/catch.hpp"
#include "tools/host/os/child.hpp"
#include "tools/host/os/spawn.hpp"

namespace {

using sim::cli::Spawn;

/// What the child prints.
std::string spawned_output(Spawn plan) {
  std::array<int, 2> ends{};
  REQUIRE(pipe(ends.data()) == 0);
  plan.descriptors = {Spawn::kNull, ends[1], Spawn::kNull};
  const sim::cli::Spawned child = sim::cli::spawn(plan);
  close(ends[1]);
  REQUIRE(child);
  std::string out;
  for (char c = 0; read(ends[0], &c, 1) == 1;) out += c;
  close(ends[0]);
  REQUIRE(sim::cli::wait_for_end(child.pid).has_value());
  return out;
}

}  // namespace

TEST_CASE("spawn: a child inherits no stray descriptor, unless it is wrapped") {
  const int opened = open("/dev/null", O_RDONLY);
  const int stray = fcntl(opened, F_DUPFD, 100);
  REQUIRE(stray >= 100);
  const std::vector<std::string> look{"sh", "-c", "test -e /proc/$$/fd/" + std::to_string(stray) + " && echo open || echo closed"};
  CHECK(spawned_output({.arguments = look}) == "closed\n");
  CHECK(sim::cli::lab::run_child(look, ".", "", {}).out == "closed\n");
  CHECK(spawned_output({.arguments = look, .keeps_inherited = true}) == "open\n");
  close(stray);
  close(opened);
}

TEST_CASE("spawn: descriptors may change places") {
  std::array<int, 2> ends{};
  REQUIRE(pipe(ends.data()) == 0);
  REQUIRE(ends[1] < 64);
  // The child's number of the writing end is taken by /dev/null before that end gets its place.
  Spawn plan{.arguments = {"sh", "-c", "echo x >/proc/$$/fd/64"}, .descriptors = std::vector<int>(64, Spawn::kNull)};
  plan.descriptors.push_back(ends[1]);
  const sim::cli::Spawned child = sim::cli::spawn(plan);
  close(ends[1]);
  char got = 0;
  CHECK(read(ends[0], &got, 1) == 1);
  CHECK(got == 'x');
  close(ends[0]);
  CHECK(sim::cli::wait_for_end(child.pid) == 0);
}

TEST_CASE("spawn: a child has the folder, the environment and the limits of its plan") {
  CHECK(spawned_output({.arguments = {"sh", "-c", "echo $PWD $ONE $HOME $(ulimit -n) $(ulimit -H -n)"},
                        .environment = std::vector<std::string>{"ONE=1"},
                        .folder = "/proc",
                        .limits = {{.resource = RLIMIT_NOFILE, .soft = 99, .hard = 50}}}) == "/proc 1 50 50\n");
}

TEST_CASE("spawn: only a child that shares the terminal ignores what its parent ignores") {
  const auto before = std::signal(SIGHUP, SIG_IGN);
  const std::vector<std::string> hang_up{"sh", "-c", "kill -HUP $$; echo alive"};
  CHECK(spawned_output({.arguments = hang_up}) == "alive\n");
  CHECK(spawned_output({.arguments = hang_up, .family = Spawn::Family::session}).empty());
  std::signal(SIGHUP, before);
}

TEST_CASE("spawn: a failure names its system call, and leaves no child") {
  CHECK(sim::cli::spawn({.arguments = {"no-such-program"}}).error == ENOENT);
  CHECK(sim::cli::spawn({.arguments = {"/dev/null"}}).why() == "Permission denied");
  CHECK(sim::cli::spawn({.arguments = {"sh"}, .folder = "/dev/null"}).why() == "chdir: Not a directory");
  CHECK(sim::cli::spawn({.arguments = {"sh"}, .descriptors = {0, 1, 900}}).why() == "fcntl: Bad file descriptor");
  CHECK(waitpid(-1, nullptr, WNOHANG) == -1);
  const sim::cli::lab::Ended ended = sim::cli::lab::run_child({"no-such-program"}, ".", "", {});
  CHECK(ended.words() == "could not be started");
  CHECK(ended.errors == "no-such-program: No such file or directory\n");
}
