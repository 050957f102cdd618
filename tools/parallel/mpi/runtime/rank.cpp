// The life of a rank's process: its socket, its end, and its crashes.
#include "tools/parallel/mpi/runtime/rank.hpp"

#include <fcntl.h>
#include <pthread.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <set>

#include "tools/parallel/mpi/runtime/communicators.hpp"
#include "tools/parallel/mpi/runtime/conflicts.hpp"
#include "tools/parallel/mpi/runtime/threads.hpp"

namespace faultline::mpi {

namespace {

pthread_t main_thread;
bool begun = false;  // an allocator may read the clock, even while self() is made
bool folding = false;

/// If the simulator is gone, so is the reason to run.
void send_bytes(std::string_view rest) {
  while (!rest.empty()) {
    const ssize_t sent = ::send(self().socket, rest.data(), std::min(rest.size(), kLargestPacket), MSG_NOSIGNAL);
    if (sent < 0 && errno != EINTR) _exit(1);
    if (sent > 0) rest.remove_prefix(sent);
  }
}

/// A batch begins with its length, for which `batch` has room.
constexpr std::size_t kLength = sizeof(std::uint64_t);
void send_batch(std::string& batch) {
  std::string& aside = self().aside;
  const std::uint64_t length = aside.size() + batch.size() - kLength;
  std::memcpy(batch.data(), &length, kLength);
  const std::size_t before_aside = aside.empty() ? 0 : kLength;
  send_bytes(std::string_view(batch).substr(0, before_aside));
  send_bytes(aside);
  send_bytes(std::string_view(batch).substr(before_aside));
  aside.clear();
  batch.resize(kLength);
}

/// Memory for the node's batches. It is not cleared, so a rank with short batches pays for a single page.
class Inbox {
 public:
  char* data() { return bytes_.get(); }
  /// Keeps the first `filled` bytes.
  void make_room(std::size_t room, std::size_t filled) {
    if (room <= room_) return;
    auto larger = std::make_unique_for_overwrite<char[]>(room);
    std::copy_n(bytes_.get(), filled, larger.get());
    bytes_ = std::move(larger);
    room_ = room;
  }

 private:
  std::unique_ptr<char[]> bytes_;
  std::size_t room_ = 0;
};

void receive_batch(std::vector<Frame>& frames) {
  Inbox& inbox = the<Inbox>();
  std::uint64_t length = 0;
  for (std::size_t got = 0; got < kLength + length;) {
    const std::size_t room = std::max<std::size_t>(kLength + length, kLargestPacket);
    inbox.make_room(room, got);
    const ssize_t more = ::read(self().socket, inbox.data() + got, room - got);
    if (more == 0 || (more < 0 && errno != EINTR)) _exit(1);
    got += std::max<ssize_t>(more, 0);
    if (got >= kLength) std::memcpy(&length, inbox.data(), kLength);
  }
  frames.clear();
  if (!decode({inbox.data() + kLength, length}, frames) || frames.empty()) _exit(1);
}

void await_node() {
  Rank& me = self();
  // To allocate so large a block would make malloc() sort its free lists in each call.
  std::vector<Frame>& spare = the<std::vector<Frame>>();
  std::vector<Frame> frames = std::exchange(spare, {});
  for (receive_batch(frames); frames.back().verb != Verb::resume; receive_batch(frames)) {
    const Frame& ask = frames.back();
    Frame answer{{.verb = Verb::folded}};
    folding = true;
    if (ask.verb == Verb::serve) {
      serve(ask);
    } else {
      answer.pieces = {fold_for(ask.request, ask.pieces[0].view(), ask.pieces[1].view())};
    }
    folding = false;
    encode(me.outbox, answer);
    send_batch(me.outbox);
  }
  const Frame& go = frames.back();
  me.rank = static_cast<int>(go.rank);
  me.ranks = static_cast<int>(go.peer);
  me.counted_clock = (go.tag & kCountedClock) != 0;
  me.compute_time = (go.tag & kComputeTime) != 0;
  me.null_ignores_status = (go.tag & kNullIgnoresStatus) != 0;
  me.now = go.amount;
  me.luck = go.context;
  me.free_polls = go.sequence;
  me.vain_polls = {};
  if (me.host.empty()) me.host = go.text;
  if (!go.numbers.empty()) me.part = static_cast<int>(go.numbers[0]);
  frames.pop_back();
  for (Frame& done : frames) complete(std::move(done));
  frames.clear();
  spare = std::move(frames);
}

[[noreturn]] void last_words(const Frame& frame) {
  std::fflush(nullptr);
  encode(self().outbox, frame);
  send_batch(self().outbox);
  _exit(0);
}

void at_end(int code, void*) {
  if (!simulated()) return;
  const InLibrary inside;
  charge_work();
  name_unchecked_threads();
  if (code == 0 && self().initialized && !self().finalized)
    fail(Promise::ranks_succeed, "ends without MPI_Finalize, after " + self().here.text());
  last_words({{.verb = Verb::exit, .tag = 1, .amount = code & 0xff}});
}

// The heap may be broken or locked, so the frame is written into memory that was set aside. The simulator makes the sentence.
struct Crash {
  Frame frame{{.verb = Verb::fail}};
  std::string batch = std::string(kLength, '\0');
};
void at_signal(int signal) {
  if (self().socket < 0) return void(std::raise(signal));
  Crash& crash = the<Crash>();
  crash.frame.amount = signal;
  add_stack(crash.frame.numbers);
  crash.frame.function.assign(self().depth > 0 && !folding ? self().here.function : "");
  encode(crash.batch, crash.frame);
  fflush_unlocked(stdout);
  send_batch(crash.batch);
  _exit(0);
}

void catch_signals() {
  static std::array<char, 1 << 17> room;  // a stack overflow leaves no room on the program's own
  const stack_t stack{.ss_sp = room.data(), .ss_flags = 0, .ss_size = room.size()};
  sigaltstack(&stack, nullptr);
  the<Crash>().batch.reserve(1024);
  the<Crash>().frame.function.reserve(64);
  the<Crash>().frame.numbers.reserve(kMostCallers);
  struct sigaction action {};
  action.sa_handler = at_signal;
  action.sa_flags = static_cast<int>(SA_ONSTACK | SA_RESETHAND);
  for (const int signal : {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT, SIGTRAP, SIGXCPU}) sigaction(signal, &action, nullptr);
}

// It runs before the program's constructors, and so at_end() runs after its destructors.
[[gnu::constructor]] void begin_rank() {
  note_program_image();
  const char* socket = std::getenv(kSocketVariable);
  if (socket == nullptr) return;
  Rank& me = self();
  me.socket = std::atoi(socket);
  me.outbox.resize(kLength);
  main_thread = pthread_self();
  // The program's own children are no ranks.
  unsetenv(kSocketVariable);
  fcntl(me.socket, F_SETFD, FD_CLOEXEC);
  pthread_atfork(nullptr, nullptr, [] { close(std::exchange(self().socket, -1)); });
  setvbuf(stdout, nullptr, _IOLBF, 0);
  catch_signals();
  on_exit(at_end, nullptr);
  await_node();
  attach_threads();
  begun = true;
}

}  // namespace

bool is_rank() { return begun && self().socket >= 0; }

bool simulated() { return is_rank() && (instrumented() || pthread_equal(pthread_self(), main_thread) != 0) && !folding; }

Frame frame_of(Head head) {
  head.site = self().here.site;
  return {head, self().here.function};
}

void post(const Frame& frame) {
  constexpr std::size_t kMostQueued = 1 << 22;
  if (self().outbox.size() > kMostQueued) block(frame_of({.verb = Verb::wait, .mode = Mode::all}));
  encode(self().outbox, frame);
}

void post_aside(const Frame& frame) { encode(self().aside, frame); }

void block(const Frame& frame) {
  if (folding) fail(Promise::arguments_valid, "calls " + self().here.text() + " inside an operator, which must not communicate");
  const int error = errno;
  std::fflush(stdout);
  notice_stores();
  encode(self().outbox, frame);
  send_batch(self().outbox);
  await_node();
  note_resumed();
  errno = error;
}

void report(Promise promise, const std::string& text) {
  encode(self().outbox, {{.verb = Verb::finding, .promise = promise}, "", text});
}

void not_checked(const std::string& what, const std::string& why) {
  if (the<std::set<std::pair<std::string, std::string>>>().emplace(what, why).second)
    post_aside({{.verb = Verb::caveat}, what, why});
}

void fail(Promise promise, const std::string& text) {
  if (self().socket >= 0) last_words({{.verb = Verb::fail, .promise = promise}, "", text});
  std::fprintf(stderr, "%s: this program has Faultline's MPI. Start it with: simulate mpirun -n 4 %s\n", self().here.function,
               program_invocation_name);
  std::exit(2);
}

int run_any_time(const Here& here, Body body) {
  const InLibrary inside;
  Rank& me = self();
  me.may_have_stored = true;
  const Here outer = std::exchange(me.here, here);
  if (me.depth++ == 0) me.comm.reset();
  int code = MPI_SUCCESS;
  try {
    body();
  } catch (const Mistake& mistake) {
    code = mistake.code;
    if (!handled_by_program(code, mistake.of_system)) fail(mistake.promise, "calls " + here.text() + " " + mistake.text);
  } catch (const std::bad_alloc&) {
    fail(Promise::ranks_survive, "has too little memory for " + here.text());
  } catch (const std::length_error&) {
    fail(Promise::ranks_survive, "has too little memory for " + here.text());
  }
  if (--me.depth > 0) me.here = outer;
  return code;
}

int run(const Here& here, Body body) {
  const InLibrary inside;
  if (self().initialized && !self().finalized) {
    check_thread_level(here);
    return run_any_time(here, body);
  }
  self().here = here;
  fail(Promise::arguments_valid, "calls " + here.text() + (self().finalized ? " after MPI_Finalize" : " before MPI_Init"));
}

void wrong(int code, const std::string& what, long long value, const std::string& rule) {
  throw Mistake{code, "with " + what + " " + to_string(value) + ", but " + rule};
}

int not_negative(int value, const char* what, int code) {
  if (value < 0) wrong(code, what, value, "it must not be negative");
  return value;
}

void copy_text(char* to, int* length, const std::string& text, std::size_t room) {
  const std::size_t size = text.copy(given(to, "a result"), room - 1);
  give(to + size, '\0');
  note_thread_access(to, size, true);
  give(length, size);
}

std::uintptr_t AnyHandles::add(std::shared_ptr<void> object) {
  static std::uintptr_t next = kFirstOwn;
  entries_.emplace_hint(entries_.end(), next, Entry{std::move(object), self().here});
  return next++;
}

const std::shared_ptr<void>& AnyHandles::find(std::uintptr_t handle) const {
  if (const auto it = entries_.find(handle); it != entries_.end()) return it->second.object;
  if (handle == 0) throw Mistake{code_, std::string("with a null ") + kind_};
  const auto freed = std::find_if(freed_.begin(), freed_.end(), [&](const auto& it) { return it.first == handle; });
  throw Mistake{code_, std::string("with an invalid ") + kind_ +
                           (freed == freed_.end() ? "" : ": " + freed->second.text() + " has freed it")};
}

void AnyHandles::remove(std::uintptr_t handle) {
  find(handle);
  if (handle < kFirstOwn) throw Mistake{code_, std::string("with a predefined ") + kind_};
  entries_.erase(handle);
  self().vain_polls = {};
  freed_[frees_++ % freed_.size()] = {handle, self().here};
}

void AnyHandles::report_leaks(Promise promise) const {
  const auto first = entries_.lower_bound(kFirstOwn);
  if (first == entries_.end()) return;
  const auto more = std::distance(first, entries_.end()) - 1;
  report(promise, std::string(promise == Promise::requests_complete ? "neither completes nor frees the " : "never frees the ") +
                      kind_ + " of " + first->second.made.text() + (more > 0 ? ", and " + to_string(more) + " more" : ""));
}

}  // namespace faultline::mpi
