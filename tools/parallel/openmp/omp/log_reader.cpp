#include "tools/parallel/openmp/omp/log_reader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <sstream>

namespace sim::programs::openmp {

namespace {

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
    if (kind == "library") return library(words);
    if (kind == "race") return race(words);
    if (kind == "signal") return signal(words);
    if (kind == "refused" || kind == "misuse") return complaint(kind == "misuse" ? "misuse" : "unsupported", words);
    if (kind == "cut") out_.states_cut = true;
    if (kind == "clock") out_.reads_clock = true;
    if (kind == "prints") out_.prints_in_parallel = true;
    if (kind == "piece") words >> out_.pieces.emplace_back();
    if (kind == "turn") words >> out_.turns.emplace_back();
    if (kind == "pieces-lost") out_.pieces_lost = true;
    if (kind == "call" || kind == "unseen" || kind == "undecided") return not_checked(kind, words);
    if (kind == "deadlock") found.push_back({.kind = "deadlock", .text = "every thread waits"});
    if (found.empty()) return;
    if (kind == "shared" || kind == "frame") return variable(kind, words);
    if (kind == "access") return access(words);
    if (kind == "waits") return waits(words);
    if (kind == "awaits") return awaits(words);
    if (kind == "frames") return frames(words);
  }

  std::vector<Finding> found;

 private:
  void not_checked(const std::string& kind, std::istream& words) {
    check::Caveat it{.asked_for = kind == "undecided"};
    std::getline(words >> std::ws, it.what, '\t');
    std::getline(words, it.why);
    out_.pieces_lost = true;  // such code may print
    if (kind == "call") {
      out_.unchecked_calls.insert(it.what);
    } else {
      out_.caveats.add_not_checked(std::move(it));
    }
  }

  void library(std::istream& words) {
    std::uint64_t number = 0;
    std::string path;
    if (std::getline(words >> number >> std::ws, path)) binary_.set_library(number, path);
  }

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
    std::string function;
    std::getline(words >> address >> std::ws, function);
    found.push_back(
        {.kind = "data-race", .text = {}, .variable = function.empty() ? binary_.symbol(address) : "the state of " + function});
    found.back().states_before = out_.states.size();
  }
  void variable(const std::string& kind, std::istream& words) {
    std::uint64_t code = 0;
    std::uint64_t offset = 0;
    std::uint64_t above_bottom = 0;
    words >> code >> offset >> above_bottom;
    std::string& name = found.back().variable;
    if (!name.empty() || code == 0) return;
    name = kind == "shared" ? binary_.shared(code, offset)
                            : binary_.local({.call = code - 1, .below_top = offset, .above_bottom = above_bottom});
  }
  void access(std::istream& words) {
    constexpr std::array kVerbs{"reads", "writes", "reads atomically", "writes atomically", "frees"};
    Finding& it = found.back();
    std::uint32_t thread = 0;
    std::size_t kind = 0;
    words >> thread >> kind;
    it.parties.push_back({thread, kVerbs[std::min(kind, kVerbs.size() - 1)], binary_.place(read_stack(words))});
    it.text = it.variable.empty() ? "of these two accesses" : "on " + it.variable;
    if (it.parties.size() == 2 && it.parties.front().thread == thread) it.text += ", between tasks that two threads could run";
  }

  void waits(std::istream& words) {
    Finding::Party it;
    std::string what;
    words >> it.thread >> what;
    it.place = binary_.place(read_stack(words));
    it.does = what == "barrier"     ? "waits in the barrier"
              : what == "join"      ? "waits for the end of the region"
              : what == "lock"      ? "waits for a lock"
              : what == "semaphore" ? "waits for a semaphore"
              : what == "condition" ? "waits to be notified"
              : what == "ordered"   ? "waits for an earlier iteration"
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
    found.back().parties.push_back(std::move(it));
  }

  void awaits(std::istream& words) {
    std::vector<Finding::Party>& parties = found.back().parties;
    std::uint32_t thread = 0;
    if (words >> thread && !parties.empty()) parties.back().waits_for.push_back(thread);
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
      it.text = fmt::format("the program did not end in {} of CPU time. If it only needs more, raise --cpu-limit",
                            to_text(setup_.cpu_limit));
    it.parties.push_back({thread, endless ? "still runs" : "crashes", {}});
    found.push_back(std::move(it));
  }
  void frames(std::istream& words) {
    Stack stack;
    for (std::uint64_t address = 0; words >> address;) stack.push_back(address);
    if (!found.back().parties.empty()) found.back().parties.front().place = binary_.place(stack);
  }

  void complaint(const char* kind, std::istream& words) {
    const cli::SourcePlace place = binary_.place(read_stack(words));
    std::string text;
    std::getline(words >> std::ws, text);
    found.push_back({.kind = kind, .text = place.file.empty() ? text : place.text() + ": " + text});
  }

  Binary& binary_;
  const Setup& setup_;
  Outcome& out_;
  bool totalled_ = false;
};

}  // namespace

std::vector<Finding> read_log(std::istream& log, Binary& binary, const Setup& setup, Outcome& out) {
  LogReader reader(binary, setup, out);
  for (std::string line; std::getline(log, line);) reader.line(line);
  return std::move(reader.found);
}

}  // namespace sim::programs::openmp
