// TracedThread: one thread under ptrace. Its registers, the system call at which it stands, and calls made in its name.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>

#include "tools/host/os/processor/processor.hpp"
#include "tools/programs/ptrace/memory.hpp"
#include "tools/programs/ptrace/software_breakpoints.hpp"
#include "tools/programs/ptrace/tracer.hpp"

namespace sim::kernel {

/// The bytes below the stack pointer that a function may use.
inline constexpr std::uint64_t kRedZone = 128;
/// A thread that is asleep for longer waits for something that is not simulated.
inline constexpr std::int64_t kMaxTicksAsleep = 5 * kSecond / Tracer::kTick;

/// A bit for each signal, the lowest for signal 1.
using SignalSet = std::uint64_t;

constexpr SignalSet signal_bit(int signal) { return SignalSet{1} << static_cast<unsigned>(signal - 1); }

/// Why a thread no longer runs.
struct Stop {
  enum class Kind : std::uint8_t {
    syscall,       ///< before a call, by the filter
    syscall_exit,  ///< after one, if that was asked for
    clone,
    vfork,
    exec,
    signal,
    breakpoint,
    single_step,
    interrupted,  ///< by interrupt()
    tick,         ///< it still runs
  };
  Kind kind{};
  int signal = 0;
};

/// Thrown where a thread ends instead of stopping.
struct ThreadEnded {};

/// A system call with its arguments, as the registers hold it.
struct Request {
  long number = 0;
  std::array<std::uint64_t, 6> arguments{};

  template <class T>
  static std::uint64_t word(T value) {
    return static_cast<std::uint64_t>(value);
  }
  template <class T>
  static std::uint64_t word(Ptr<T> pointer) {
    return pointer.address;
  }
  template <class... T>
  static Request of(long number, T... arguments) {
    return {number, {word(arguments)...}};
  }
  /// With another value for one argument.
  template <class T>
  Request with(std::size_t index, T value) const {
    Request changed = *this;
    changed.arguments.at(index) = word(value);
    return changed;
  }
};

class TracedThread {
 public:
  /// A sequence that fails whenever it is interrupted counts as one instruction.
  enum class Until : std::uint8_t { next_stop, syscall_exit, next_instruction };
  using Breakpoints = processor::Breakpoints;
  using Registers = processor::Registers;

  TracedThread(Tracer& tracer, pid_t tid) : tracer_(&tracer), tid_(tid) {}

  pid_t tid() const { return tid_; }
  Memory memory() const { return Memory(tid_); }
  /// A file of /proc/TID.
  std::string proc_file(const char* name) const;
  bool has_ended() const { return has_ended_; }
  void mark_ended() { has_ended_ = true; }
  /// False if SIGKILL has taken it out of its stop.
  bool is_stopped() const;
  /// Whether it waits in the real kernel.
  bool is_asleep() const;

  // ---- running

  void resume(Until until = Until::next_stop);
  Stop await_stop();
  /// Both, without ticks. For a thread that must stop soon.
  Stop run(Until until);
  /// Makes a thread that runs stop. If it has stopped for another reason first, the interruption follows later.
  Stop interrupt();
  /// The signal of this stop, when it continues.
  void deliver(int signal) { signal_ = signal; }
  /// Its next resume() may end its whole process.
  void expect_exit() { may_exit_ = true; }
  /// After Stop::Kind::clone and vfork.
  pid_t new_thread() const;
  /// For the new one, once it has stopped.
  void note_birth_from(const TracedThread& parent) const { parent.inserted_.remove(memory()); }

  // ---- the call at which it stands

  /// It throws Unsupported.
  void require_64_bit() const;
  Request request() const;
  /// Whether the kernel has yet to make the call.
  bool is_before_syscall() const { return place_ == Place::before_syscall; }
  bool is_after_syscall() const { return place_ == Place::after_syscall; }
  /// The call returns this. If the kernel has yet to make it, it is skipped.
  void set_result(long result);
  /// Returns the result with which the call fails with EINTR, or begins again after the handler of a pending signal, as SA_RESTART
  /// says.
  long end_by_signal();
  /// It will make its call once more.
  void repeat_syscall();
  /// After execute(): it stands before its own call again, which has had no effect.
  void stand_before_syscall();
  /// The kernel makes this call in place of the thread's, and the arguments stay changed. For a call that does not return.
  void replace_request(const Request& request);
  /// Makes a call that must not wait, and returns its result. The thread's own call then counts as made, and its registers stay.
  long execute(const Request& request);
  /// The same for a thread that stands at no call. `instruction` is the address of one that makes a call.
  long execute_at(std::uint64_t instruction, const Request& request);

  // ---- registers

  const Registers& registers() const { return registers_; }
  Registers& change_registers();
  void load_registers();
  /// As in NT_FPREGSET.
  std::string vector_registers() const;
  /// From its next instruction on.
  std::string code(std::size_t size = processor::kInstructionBytes) const { return memory().read_code(registers_.pc(), size); }
  SignalSet blocked_signals() const;
  void block_signals(SignalSet signals) const;

  // ---- breakpoints: those of the processor if they work, and otherwise in software

  void set_breakpoints(const Breakpoints& addresses);
  /// A breakpoint strikes before its instruction. After that, or after this call, the thread gets past it once.
  void pass_breakpoint();
  const Breakpoints& breakpoints() const { return breakpoints_; }

 private:
  enum class Place : std::uint8_t { elsewhere, before_syscall, after_syscall };

  /// Returns how to resume it.
  Until insert_breakpoints(Until until);
  bool is_at_software_breakpoint() const;
  Stop stop_of(int status);
  std::optional<Stop> stop_of_trap();
  long result_of(const Registers& call, int syscall_stops);

  Tracer* tracer_;
  pid_t tid_;
  Registers registers_{};
  bool registers_changed_ = false;
  Place place_ = Place::elsewhere;
  int signal_ = 0;
  bool may_exit_ = false;
  bool interrupt_pending_ = false;
  bool has_ended_ = false;
  Breakpoints breakpoints_{};
  SoftwareBreakpoints inserted_;      // when it was last resumed
  bool steps_over_sequence_ = false;  // by them
  std::uint64_t passing_ = 0;         // the software breakpoint that it gets past
  std::optional<Stop> early_stop_;    // on the way past one
  int core_ = -1;                     // to which it is bound; -1: that of its parent
};

/// Bytes that lie below the stack of a stopped thread for a while. What was there comes back: Go's stacks lie side by side.
class StackScratch {
 public:
  /// It fails with ENOMEM if the stack has no such room.
  StackScratch(const TracedThread& thread, std::string_view bytes);
  StackScratch(const StackScratch&) = delete;
  StackScratch& operator=(const StackScratch&) = delete;
  ~StackScratch();

  template <class T = char>
  Ptr<T> pointer() const {
    return start_.as<T>();
  }
  /// For a call that is made later, and does not return.
  void keep() { before_.clear(); }

 private:
  Memory memory_;
  Ptr<char> start_;
  std::string before_;
};

}  // namespace sim::kernel
