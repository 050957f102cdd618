#include "tools/programs/openmp/omp/outcome.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <sstream>

#include "tools/host/os/child.hpp"

namespace sim::programs::openmp {

namespace {

/// By turns, so that any ten seeds in a row try them all. Some races need more threads than a loop has pairs of iterations.
constexpr std::array<std::uint32_t, 10> kTeams{256, 4, 2, 8, 3, 16, 5, 7, 64, 12};

Stack read_stack(std::istream& words) {
  std::string word;
  words >> word;
  Stack out;
  std::istringstream parts(word);
  for (std::string part; std::getline(parts, part, ',');) out.push_back(std::strtoull(part.c_str(), nullptr, 10));
  return out;
}

class LogReader {
 public:
  LogReader(Binary& binary, const Setup& setup, Outcome& out) : binary_(binary), setup_(setup), out_(out) {}

  void line(const std::string& text) {
    std::istringstream words(text);
    std::string kind;
    words >> kind;
    if (kind == "state") return state(words);
    if (kind == "loop") return loop(words);
    if (kind == "chunk") return chunk(words);
    if (kind == "thread") return thread(words);
    if (kind == "total") return total(words);
    if (kind == "race") return race(words);
    if (kind == "signal") return signal(words);
    if (kind == "refused" || kind == "misuse") return complaint(kind == "misuse" ? "misuse" : "unsupported", words);
    if (kind == "cut") out_.states_cut = true;
    if (kind == "deadlock") out_.finding = Finding{.kind = "deadlock", .text = "every thread waits"};
    if (!out_.finding) return;
    if (kind == "access") return access(words);
    if (kind == "waits") return waits(words);
    if (kind == "frames") return frames(words);
  }

 private:
  void state(std::istream& words) {
    Outcome::State it;
    if (words >> it.thread >> it.at.ns >> it.doing >> it.pc >> it.begin >> it.end >> it.waker >> it.woken.ns)
      out_.states.push_back(it);
  }
  void loop(std::istream& words) {
    std::uint64_t number = 0;
    std::uint64_t size = 0;
    Outcome::Loop it;
    words >> number >> it.schedule >> size >> it.iterations >> it.pc;
    if (size != 0) it.schedule += fmt::format(",{}", size);
    out_.loops[number] = it;
  }
  void chunk(std::istream& words) {
    std::uint64_t number = 0;
    Outcome::Chunk it;
    if (words >> number >> it.thread >> it.begin >> it.end) out_.loops[number].chunks.push_back(it);
  }
  void thread(std::istream& words) {
    if (std::exchange(totalled_, false)) out_.threads.clear();  // it has crashed while it ended
    Outcome::Thread& it = out_.threads.emplace_back();
    words >> it.work.ns >> it.busy.ns >> it.overhead.ns >> it.waited.ns >> it.chunks;
  }
  void total(std::istream& words) {
    words >> out_.time.ns >> out_.parallel.ns >> out_.busiest.ns >> out_.mean.ns >> out_.regions >> out_.tasks >> out_.steals;
    totalled_ = true;
  }

  void race(std::istream& words) {
    std::uint64_t address = 0;
    words >> address;
    out_.finding = Finding{.kind = "data-race", .text = {}, .variable = binary_.symbol(address)};
  }
  void access(std::istream& words) {
    constexpr std::array kVerbs{"reads", "writes", "reads atomically", "writes atomically"};
    Finding& it = *out_.finding;
    std::uint32_t thread = 0;
    std::size_t kind = 0;
    words >> thread >> kind;
    const Stack stack = read_stack(words);
    it.parties.push_back({thread, kVerbs[kind % 4], binary_.place(stack)});
    if (it.variable.empty() && kind % 2 == 1) it.variable = binary_.assigned(stack);
    it.text = it.variable.empty() ? "of these two accesses" : "on " + it.variable;
    if (it.parties.size() == 2 && it.parties.front().thread == thread) it.text += ", between tasks that two threads could run";
  }

  void waits(std::istream& words) {
    Finding::Party it;
    std::string what;
    words >> it.thread >> what;
    it.place = binary_.place(read_stack(words));
    it.does = what == "barrier"   ? "waits in the barrier"
              : what == "join"    ? "waits for the end of the region"
              : what == "ordered" ? "waits for an earlier iteration"
                                  : "waits for tasks";
    bool unnamed = false;
    std::uint64_t address = 0;
    std::uint32_t holder = 0;
    if (words >> unnamed >> address >> holder) {
      constexpr std::string_view kCritical = ".gomp_critical_user_";
      const std::string name = binary_.symbol(address);
      it.does = unnamed                       ? "waits for the critical section"
                : name.starts_with(kCritical) ? fmt::format("waits for critical({})", name.substr(kCritical.size()))
                : name.empty()                ? "waits for a lock"
                                              : "waits for the lock " + name;
      it.more = fmt::format(", which {} took at {}", holder == it.thread ? "it" : fmt::format("thread {}", holder),
                            binary_.place(read_stack(words)).text());
    }
    out_.finding->parties.push_back(std::move(it));
  }

  void signal(std::istream& words) {
    int number = 0;
    std::uint32_t thread = 0;
    bool overflow = false;
    words >> number >> thread >> overflow;
    const bool endless = number == SIGXCPU;
    Finding it{.kind = endless ? "endless" : "crash", .text = fmt::format("the program crashed ({})", strsignal(number))};
    if (overflow) it.text += fmt::format(": a stack is full. {} gives more", thread == 0 ? "`ulimit -s`" : "OMP_STACKSIZE");
    if (endless)
      it.text = fmt::format("the program did not end in {} of processor time. If it only needs more, raise --cpu-limit",
                            to_text(setup_.cpu_limit));
    it.parties.push_back({thread, endless ? "still runs" : "crashes", {}});
    out_.finding = std::move(it);
  }
  void frames(std::istream& words) {
    Stack stack;
    for (std::uint64_t address = 0; words >> address;) stack.push_back(address);
    if (!out_.finding->parties.empty()) out_.finding->parties.front().place = binary_.place(stack);
  }

  void complaint(const char* kind, std::istream& words) {
    const cli::SourcePlace place = binary_.place(read_stack(words));
    std::string text;
    std::getline(words >> std::ws, text);
    out_.finding = Finding{.kind = kind, .text = place.file.empty() ? text : place.text() + ": " + text};
  }

  Binary& binary_;
  const Setup& setup_;
  Outcome& out_;
  bool totalled_ = false;
};

std::string settings_text(const Setup& setup, const Outcome& of, const std::string& log) {
  std::string out =
      fmt::format("{} {} {} {} {} {} {} {} {}", of.seed, of.team, setup.llvm ? 1 : 0, setup.access_cost.ns, setup.block_cost.ns,
                  setup.chunk_cost.ns, setup.states ? kMostStates : 0, setup.chunks ? kMostChunks : 0, setup.speeds.size());
  for (const auto& [thread, speed] : setup.speeds) out += fmt::format(" {} {}", thread, speed.billionths / 1000);
  return out + " " + log;
}

}  // namespace

Outcome::Thread Outcome::all() const {
  Thread sum;
  for (const Thread& it : threads)
    sum = {sum.work + it.work, sum.busy + it.busy, sum.overhead + it.overhead, sum.waited + it.waited, sum.chunks + it.chunks};
  return sum;
}

Result<Outcome> run(Binary& binary, const Setup& setup, std::uint64_t seed) {
  const cli::lab::TemporaryFolder folder;
  if (folder.path().empty()) return Error{"", "there is no room for temporary files"};
  Outcome out;
  out.seed = seed;
  out.team = setup.threads != 0 ? setup.threads : kTeams[seed % kTeams.size()];
  const std::string log_path = (folder.path() / "log").string();
  setenv("FAULTLINE_OMP", settings_text(setup, out, log_path).c_str(), 1);
  std::vector<std::string> command{binary.path()};
  command.insert(command.end(), setup.arguments.begin(), setup.arguments.end());
  // Limits add a second. Most of the address space is for the stacks of threads.
  const cli::lab::Limits limits{
      .seconds = static_cast<double>(setup.cpu_limit.ns - 1) / 1e9, .memory = 16'000'000'000, .file_size = 256'000'000};
  cli::lab::Ended ended = cli::lab::run_child(command, ".", setup.input, limits);
  unsetenv("FAULTLINE_OMP");
  std::ifstream log(log_path);
  std::string line;
  if (!std::getline(log, line) || line != "faultline-omp 1")
    return Error{"",
                 fmt::format("it {} before it reached this Faultline's runtime. Build it again\n{}", ended.words(), ended.errors)};
  for (LogReader reader(binary, setup, out); std::getline(log, line);) reader.line(line);
  if (!out.finding && !ended.ok())
    out.finding = Finding{.kind = ended.too_long || ended.signal == SIGXFSZ ? "endless"
                                  : ended.signal != 0                       ? "crash"
                                                                            : "exit",
                          .text = "the program " + ended.words()};
  out.output = std::move(ended.out);
  out.errors = std::move(ended.errors);
  return out;
}

}  // namespace sim::programs::openmp
