// Starts a traced guest, and takes chance and time out of each program that it executes.
#ifdef __x86_64__

#include <asm/prctl.h>
#include <cpuid.h>
#include <elf.h>
#include <fcntl.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sched.h>
#include <sys/mman.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <mutex>
#include <system_error>

#include "tools/programs/ptrace/traced.hpp"

namespace sim::guest {

namespace {

/// The exit code of a child that cannot execute its program.
constexpr int kStillborn = 0x7f7f7f7f;

class Filter {
 public:
  Filter() {
    load(offsetof(seccomp_data, arch));
    code_.push_back({BPF_JMP | BPF_JEQ | BPF_K, 1, 0, AUDIT_ARCH_X86_64});
    give(SECCOMP_RET_TRACE);
    load(offsetof(seccomp_data, nr));
  }
  void stop_at(long call) {
    if (call == SYS_exit) {  // before exec nobody answers a stop, and the child must be able to end
      code_.push_back({BPF_JMP | BPF_JEQ | BPF_K, 0, 4, SYS_exit});
      load(offsetof(seccomp_data, args));
      code_.push_back({BPF_JMP | BPF_JEQ | BPF_K, 0, 1, kStillborn});
      give(SECCOMP_RET_ALLOW);
      return give(SECCOMP_RET_TRACE);
    }
    const bool replaces = call == SYS_dup2 || call == SYS_dup3;
    const bool only_standard = replaces || call == SYS_close;
    code_.push_back(
        {BPF_JMP | BPF_JEQ | BPF_K, 0, static_cast<std::uint8_t>(only_standard ? 4 : 1), static_cast<std::uint32_t>(call)});
    if (only_standard) {
      load(offsetof(seccomp_data, args) + (replaces ? sizeof(std::uint64_t) : 0));
      code_.push_back({BPF_JMP | BPF_JGT | BPF_K, 0, 1, STDERR_FILENO});
      give(SECCOMP_RET_ALLOW);
    }
    give(SECCOMP_RET_TRACE);
  }
  sock_fprog finish() {
    give(SECCOMP_RET_ALLOW);
    return {static_cast<unsigned short>(code_.size()), code_.data()};
  }

 private:
  void load(std::size_t offset) { code_.push_back({BPF_LD | BPF_W | BPF_ABS, 0, 0, static_cast<std::uint32_t>(offset)}); }
  void give(std::uint32_t verdict) { code_.push_back({BPF_RET | BPF_K, 0, 0, verdict}); }
  std::vector<sock_filter> code_;
};

/// What the child needs, and what it reports. It shares this memory until exec.
struct Birth {
  const Words* words = nullptr;
  std::array<int, 3> files{};
  sock_fprog filter{};
  pid_t parent = 0;
  const char* volatile refused = nullptr;
  volatile int error = 0;
  volatile bool fixed_addresses = false;
};

// It shares the parent's memory, so it makes only raw system calls: neither the C library nor a sanitizer must notice it.
__attribute__((no_sanitize("address"))) int become_guest(void* argument) {
  auto* const birth = static_cast<Birth*>(argument);
  struct {
    std::uint64_t handler, flags, restorer, mask;
  } usual{0, 0, 0, 0};
  for (long signal = 1; signal < NSIG; ++signal) syscall(SYS_rt_sigaction, signal, &usual, 0L, sizeof usual.mask);
  syscall(SYS_setsid);  // Ctrl-C is not part of its run
  syscall(SYS_prctl, long{PR_SET_PDEATHSIG}, long{SIGKILL});
  if (syscall(SYS_getppid) != birth->parent) return kStillborn;
  for (long fd = 0; fd < 3; ++fd) syscall(SYS_dup2, long{birth->files[static_cast<std::size_t>(fd)]}, fd);
  syscall(SYS_close_range, 3L, ~0U, 0L);
  birth->fixed_addresses = syscall(SYS_personality, long{ADDR_NO_RANDOMIZE}) >= 0;
  for (const long resource : {long{RLIMIT_CORE}, long{RLIMIT_NOFILE}, long{RLIMIT_DATA}}) {
    rlimit limit{0, 0};
    syscall(SYS_getrlimit, resource, &limit);
    limit.rlim_cur = resource == RLIMIT_CORE ? 0 : resource == RLIMIT_NOFILE && limit.rlim_max > 4096 ? 4096 : limit.rlim_max;
    syscall(SYS_setrlimit, resource, &limit);
  }
  syscall(SYS_rt_sigprocmask, long{SIG_SETMASK}, &usual.mask, 0L, sizeof usual.mask);
  syscall(SYS_prctl, long{PR_SET_NO_NEW_PRIVS}, 1L, 0L, 0L, 0L);
  if (syscall(SYS_ptrace, long{PTRACE_TRACEME}, 0L, 0L, 0L) != 0) {
    birth->refused = "ptrace";
  } else if (syscall(SYS_prctl, long{PR_SET_TSC}, long{PR_TSC_SIGSEGV}) != 0) {
    birth->refused = "PR_SET_TSC";
  } else if (syscall(SYS_seccomp, long{SECCOMP_SET_MODE_FILTER}, long{SECCOMP_FILTER_FLAG_SPEC_ALLOW}, &birth->filter) != 0) {
    birth->refused = "seccomp";
  } else {
    syscall(SYS_execve, birth->words->arguments()[0], birth->words->arguments(), birth->words->environment());
  }
  birth->error = errno;
  return kStillborn;
}

/// Like vfork, but with a stack of its own. A fork would copy the page tables of this process for each node.
pid_t give_birth(Birth& birth) {
  constexpr std::size_t stack_bytes = std::size_t{64} << 10U;
  std::vector<char> stack(stack_bytes);
  sigset_t all;
  sigset_t before;
  sigfillset(&all);
  const std::lock_guard lock(births());
  pthread_sigmask(SIG_SETMASK, &all, &before);
  const pid_t child = clone(become_guest, stack.data() + stack_bytes, CLONE_VM | CLONE_VFORK | SIGCHLD, &birth);
  if (child < 0) birth.error = errno;
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
  return child;
}

/// A timer that interrupts the system calls of this thread, and does nothing else.
int new_ticker() {
  const int signal = SIGRTMIN + 5;
  struct sigaction action {};
  action.sa_handler = [](int) {};
  sigaction(signal, &action, nullptr);
  sigevent event{};
  event.sigev_notify = SIGEV_THREAD_ID;
  event.sigev_signo = signal;
  event._sigev_un._tid = gettid();
  int ticker = -1;
  syscall(SYS_timer_create, CLOCK_MONOTONIC, &event, &ticker);
  return ticker;
}

std::string refusal(const char* what, int error) {
  return std::string(what) + " is refused here (" + std::generic_category().message(error) + ")";
}

/// Whether a small program uses std::random_device, which asks the processor if it can.
bool names_random_device(const Thread& t) {
  constexpr off_t largest = off_t{16} << 20U;
  const Fd file(open(("/proc/" + std::to_string(t.tid) + "/exe").c_str(), O_RDONLY | O_CLOEXEC));
  struct stat info {};
  if (fstat(file.get(), &info) != 0 || info.st_size > largest) return false;
  const auto size = static_cast<std::size_t>(info.st_size);
  void* const bytes = mmap(nullptr, size, PROT_READ, MAP_PRIVATE, file.get(), 0);
  if (bytes == MAP_FAILED) return false;
  constexpr std::string_view name = "St13random_device";
  const bool found = memmem(bytes, size, name.data(), name.size()) != nullptr;
  munmap(bytes, size);
  return found;
}

}  // namespace

std::string Traced::launch(const Command& command) {
  const Words words(command);
  Filter filter;
  for (const Call& call : calls()) filter.stop_at(call.number);
  Birth birth{.words = &words,
              .files = {input_.reader(), out_.writer.get(), err_.writer.get()},
              .filter = filter.finish(),
              .parent = getpid()};
  for (std::size_t i = 0; i < inodes_.size(); ++i) {
    struct stat info {};
    if (fstat(birth.files.at(i), &info) != 0) birth.error = EMFILE;
    inodes_.at(i) = info.st_ino;
  }
  const pid_t child = birth.error == 0 ? give_birth(birth) : -1;
  if (child > 0) {
    group_ = child;
    add_thread(child, nullptr, nullptr);
  }
  if (birth.refused != nullptr) return refusal(birth.refused, birth.error);
  if (birth.error != 0) {
    end(end_by_errno(command, birth.error), true);
    return {};
  }
  Thread& first = threads_.front();
  for (int status = 0; next_event(child, status) == 0 && errno == EINTR;) {
  }
  if (first.dead) return {};
  constexpr long options = PTRACE_O_TRACESECCOMP | PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK |
                           PTRACE_O_TRACEEXEC | PTRACE_O_TRACESYSGOOD | PTRACE_O_EXITKILL;
  if (ptrace(PTRACE_SETOPTIONS, child, nullptr, options) != 0) return refusal("ptrace", errno);
  if (!first.process->copy_of(0)) return refusal("pidfd_getfd", errno);
  first.load_registers();
  if (long word = 0; !first.read(static_cast<long>(first.regs.rsp), &word, sizeof word)) return refusal("process_vm_readv", errno);
  if (!birth.fixed_addresses) remark("has other addresses in each run, because personality() is refused here");
  ticker_ = new_ticker();
  prepare_image(first);
  return {};
}

// Makes a call in the name of a thread. Its program counter points at the code that prepare_image() has put there.
long Traced::inject(Thread& t, long number, std::initializer_list<long> arguments) {
  const user_regs_struct before = t.regs;
  if (number >= 0) {
    std::size_t n = 0;
    for (const long argument : arguments) t.set_argument(n++, argument);
    t.regs.rax = static_cast<std::uint64_t>(number);
    t.regs.orig_rax = ~0ULL;
    t.regs.rip += 1;
    t.store_registers();
  }
  int held = std::exchange(t.signal, 0);
  for (int status = 0; !t.dead && status >> 8 != SIGTRAP;) {
    status = resume(t, PTRACE_CONT);
    if (status >> 16 == 0 && WSTOPSIG(status) != SIGTRAP) held = WSTOPSIG(status);
  }
  t.signal = held;
  t.load_registers();
  const auto result = static_cast<long>(t.regs.rax);
  t.regs = before;
  return result;
}

// The thread stands before the first instruction of a program.
void Traced::prepare_image(Thread& t) {
  for (Thread& other : threads_) {
    if (other.wait && other.wait->vforked == t.process->id) other.wait.reset();
    if (other.process == t.process && &other != &t) other.dead = true;
  }
  t.id = t.process->id;
  t.process->streams = {};
  timers_.remove_if([&](const Timer& timer) { return timer.process == t.process && timer.kind == Timer::Kind::posix; });
  if (constexpr std::uint64_t long_mode = 0x33; t.regs.cs != long_mode)
    return end("is a program of 32 bits, which cannot be simulated", true);

  constexpr long code = 0xcc050fcc;  // int3; syscall; int3
  const long original = ptrace(PTRACE_PEEKTEXT, t.tid, t.regs.rip, nullptr);
  ptrace(PTRACE_POKETEXT, t.tid, t.regs.rip, code);
  inject(t, -1, {});  // leaves execve
  const std::string path = "/proc/" + std::to_string(getpid()) + "/fd/" + std::to_string(clock_.file());
  const long below_stack = static_cast<long>(t.regs.rsp) - 256;
  const auto unused = t.get<std::array<char, 64>>(below_stack);
  t.write(below_stack, path.c_str(), path.size() + 1);
  const long file = inject(t, SYS_open, {below_stack, O_RDWR});
  t.put(below_stack, unused);
  const long vdso = inject(t, SYS_mmap, {0, ClockPage::kBytes, PROT_READ | PROT_WRITE | PROT_EXEC, MAP_SHARED, file, 0});
  inject(t, SYS_close, {file});
  if (inject(t, SYS_arch_prctl, {ARCH_SET_CPUID, 0}) != 0 && names_random_device(t))
    remark("uses std::random_device, and this processor cannot hide its own random numbers: use getrandom() or /dev/urandom");
  ptrace(PTRACE_POKETEXT, t.tid, t.regs.rip, original);
  t.regs.rax = 0;
  t.regs.orig_rax = ~0ULL;
  t.store_registers();
  set_auxiliary_vector(t, vdso);
}

// It follows the arguments and the environment on the stack. Without a vDSO, the program asks for the time by system calls.
void Traced::set_auxiliary_vector(Thread& t, long vdso) {
  constexpr long word = sizeof(long);
  auto at = static_cast<long>(t.regs.rsp);
  at += word * (t.get<long>(at) + 2);
  while (t.get<long>(at) != 0) at += word;
  for (at += word; t.get<long>(at) != AT_NULL; at += 2 * word) {
    const auto [key, value] = t.get<std::array<long, 2>>(at);
    if (key == AT_SYSINFO_EHDR) t.put(at, std::array<long, 2>{vdso > 0 ? key : AT_IGNORE, vdso});
    if (key == AT_RANDOM) noise(t, value, 16);
  }
}

// rdtsc, rdtscp and cpuid raise SIGSEGV. Programs that ask cpuid find no rdrand and no rdseed, and always the same core.
bool Traced::emulate_instruction(Thread& t) {
  const auto code = t.get<std::array<unsigned char, 3>>(static_cast<long>(t.regs.rip));
  if (code[0] != 0x0f) return false;
  const bool with_core = code[1] == 0x01 && code[2] == 0xf9;
  if (code[1] == 0x31 || with_core) {
    const auto cycles = static_cast<std::uint64_t>((clock_->now += ClockPage::kReading) + clock_->steady_origin);
    t.regs.rax = cycles & 0xffffffffU;
    t.regs.rdx = cycles >> 32U;
    if (with_core) t.regs.rcx = 0;
  } else if (code[1] == 0xa2) {
    const auto leaf = static_cast<unsigned>(t.regs.rax);
    unsigned a = 0, b = 0, c = 0, d = 0;
    __cpuid_count(leaf, static_cast<unsigned>(t.regs.rcx), a, b, c, d);
    if (leaf == 1) b &= 0x00ffffffU;
    if (leaf == 1) c &= ~static_cast<unsigned>(bit_RDRND);
    if (leaf == 7) b &= ~static_cast<unsigned>(bit_RDSEED);
    if (leaf == 0xb || leaf == 0x1f) d = 0;
    t.regs.rax = a;
    t.regs.rbx = b;
    t.regs.rcx = c;
    t.regs.rdx = d;
  } else {
    return false;
  }
  t.regs.rip += with_core ? 3 : 2;
  t.store_registers();
  return true;
}

}  // namespace sim::guest

#endif
