// Starts a traced guest, and takes chance and time out of each program that it executes.
#ifdef __x86_64__

#include <asm/prctl.h>
#include <cpuid.h>
#include <elf.h>
#include <fcntl.h>
#include <linux/seccomp.h>
#include <sys/mman.h>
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

#include "tools/host/os/spawn.hpp"
#include "tools/host/symbols/symbols.hpp"
#include "tools/programs/ptrace/filter.hpp"
#include "tools/programs/ptrace/traced.hpp"

namespace sim::guest {

namespace {

/// A filter that stops at all other calls lets these pass. Those that begin a thread or a program are events of ptrace. The rest
/// manage memory, and runtimes make thousands of them.
constexpr std::array<long, 13> kUnseenCalls{SYS_clone,    SYS_clone3,       SYS_fork,  SYS_vfork,  SYS_execve,
                                            SYS_execveat, SYS_rt_sigreturn, SYS_mmap,  SYS_munmap, SYS_mprotect,
                                            SYS_brk,      SYS_madvise,      SYS_mremap};

/// The child's last step before exec. `filter` is a sock_fprog.
__attribute__((no_sanitize("address", "thread", "undefined"))) const char* submit_to_tracer(const void* filter) {
  if (syscall(SYS_prctl, long{PR_SET_NO_NEW_PRIVS}, 1L, 0L, 0L, 0L) != 0) return "PR_SET_NO_NEW_PRIVS";
  if (syscall(SYS_ptrace, long{PTRACE_TRACEME}, 0L, 0L, 0L) != 0) return "ptrace";
  if (syscall(SYS_prctl, long{PR_SET_TSC}, long{PR_TSC_SIGSEGV}) != 0) return "PR_SET_TSC";
  if (syscall(SYS_seccomp, long{SECCOMP_SET_MODE_FILTER}, long{SECCOMP_FILTER_FLAG_SPEC_ALLOW}, filter) != 0) return "seccomp";
  return nullptr;
}

bool failed_to_submit(std::string_view call) {
  return call == "PR_SET_NO_NEW_PRIVS" || call == "ptrace" || call == "PR_SET_TSC" || call == "seccomp";
}

cli::Spawned spawn_traced(cli::Spawn plan, const sock_fprog& filter) {
  plan.family = cli::Spawn::Family::session;  // Ctrl-C is not part of its run
  plan.dies_with_thread = true;
  plan.fixed_addresses = true;
  plan.limits.insert(plan.limits.begin(), {{.resource = RLIMIT_CORE, .soft = 0},
                                           {.resource = RLIMIT_NOFILE, .soft = 4096},
                                           {.resource = RLIMIT_DATA, .soft = RLIM_INFINITY}});
  plan.before_exec = submit_to_tracer;
  plan.context = &filter;
  const std::lock_guard lock(births());
  return cli::spawn(plan);
}

/// A timer that interrupts the system calls of this thread, and does nothing else. -1: there is none.
int new_ticker() {
  const int signal = SIGRTMIN + 5;
  struct sigaction action {};
  action.sa_handler = [](int) {};
  if (sigaction(signal, &action, nullptr) != 0) return -1;
  sigevent event{};
  event.sigev_notify = SIGEV_THREAD_ID;
  event.sigev_signo = signal;
  event._sigev_un._tid = gettid();
  int ticker = -1;
  return syscall(SYS_timer_create, CLOCK_MONOTONIC, &event, &ticker) == 0 ? ticker : -1;
}

std::string refusal(const char* what, int error) {
  return std::string(what) + " is refused here (" + std::generic_category().message(error) + ")";
}

/// Whether a small program uses std::random_device, which asks the processor if it can.
bool names_random_device(const Thread& t) {
  constexpr off_t largest = off_t{16} << 20U;
  const std::string program = "/proc/" + std::to_string(t.tid) + "/exe";
  struct stat info {};
  if (stat(program.c_str(), &info) != 0 || info.st_size > largest) return false;
  const Result<cli::Symbols> symbols = cli::read_symbols(program);
  if (!symbols) return false;
  const auto of_device = [](const cli::Symbol& it) { return it.name.find("St13random_device") != std::string::npos; };
  return std::any_of(symbols->dynamic.begin(), symbols->dynamic.end(), of_device) ||
         std::any_of(symbols->linked.begin(), symbols->linked.end(), of_device);
}

}  // namespace

std::string Traced::launch(const Command& command) {
  if (command.own_files) files_.emplace([this](long id) { return real_id(id) != 0; });
  Filter filter;
  if (stops_at_all_calls()) {
    for (const long call : kUnseenCalls) filter.let_pass(call);
    filter.stop_at(SYS_exit);
  } else {
    for (const Call& call : calls()) filter.stop_at(call.number);
  }
  const sock_fprog program = filter.finish(stops_at_all_calls() ? SECCOMP_RET_TRACE : SECCOMP_RET_ALLOW);
  const std::vector<int> descriptors{input_.reader(), out_.writer.get(), err_.writer.get()};
  for (std::size_t i = 0; i < inodes_.size(); ++i) {
    struct stat info {};
    if (fstat(descriptors.at(i), &info) != 0) {
      end(end_by_errno(command, EMFILE), true);
      return {};
    }
    inodes_.at(i) = info.st_ino;
  }
  cli::Spawn plan = plan_of(command);
  plan.descriptors = descriptors;
  return start_process(command, std::move(plan), program);
}

// `command` is for messages. The new process is the last of processes_.
std::string Traced::start_process(const Command& command, cli::Spawn plan, const sock_fprog& filter) {
  const cli::Spawned started = spawn_traced(std::move(plan), filter);
  if (failed_to_submit(started.failed)) return refusal(started.failed, started.error);
  if (!started) {
    end(end_by_failed_start(command, started), true);
    return {};
  }
  const pid_t child = started.pid;
  group_ = is_init_ ? 1 : child;
  Thread& first = add_thread(child, nullptr, nullptr);
  for (int status = 0; next_event(child, status) == 0 && errno == EINTR;) {
  }
  if (first.dead) return {};
  constexpr long options = PTRACE_O_TRACESECCOMP | PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK |
                           PTRACE_O_TRACEEXEC | PTRACE_O_TRACESYSGOOD | PTRACE_O_EXITKILL;
  if (ptrace(PTRACE_SETOPTIONS, child, nullptr, options) != 0) return refusal("ptrace", errno);
  if (!first.process->copy_of(0)) return refusal("pidfd_getfd", errno);
  first.load_registers();
  if (long word = 0; !first.read(static_cast<long>(first.regs.rsp), &word, sizeof word)) return refusal("process_vm_readv", errno);
  if (!started.fixed_addresses) remark("has other addresses in each run, because personality() is refused here");
  if (ticker_ < 0) ticker_ = new_ticker();
  if (ticker_ < 0) return refusal("timer_create", errno);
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
  t.process->cpu_before = cpu_time_of(t.process->pid);
  timers_.remove_if([&](const Timer& timer) { return timer.process == t.process && timer.kind == Timer::Kind::posix; });
  if (constexpr std::uint64_t long_mode = 0x33; t.regs.cs != long_mode)
    return end("is a program of 32 bits, which cannot be simulated", true);

  constexpr long code = 0xcc050fcc;  // int3; syscall; int3
  const long original = ptrace(PTRACE_PEEKTEXT, t.tid, t.regs.rip, nullptr);
  ptrace(PTRACE_POKETEXT, t.tid, t.regs.rip, code);
  inject(t, -1, {});  // leaves execve
  const std::string path = clock_.path();
  const long below_stack = static_cast<long>(t.regs.rsp) - 256;
  const auto unused = t.get<std::array<char, 64>>(below_stack);
  t.write(below_stack, path.c_str(), path.size() + 1);
  const long file = inject(t, SYS_open, {below_stack, O_RDWR});
  t.put(below_stack, unused);
  const long vdso = inject(t, SYS_mmap, {0, ClockPage::kBytes, PROT_READ | PROT_WRITE | PROT_EXEC, MAP_SHARED, file, 0});
  inject(t, SYS_close, {file});
  if (files_ && !is_isolated_) {
    add_isolating_filter(t);
    is_isolated_ = true;
  }
  if (inject(t, SYS_arch_prctl, {ARCH_SET_CPUID, 0}) != 0 && names_random_device(t))
    remark("uses std::random_device, and this processor cannot hide its own random numbers: use getrandom() or /dev/urandom");
  ptrace(PTRACE_POKETEXT, t.tid, t.regs.rip, original);
  t.regs.rax = 0;
  t.regs.orig_rax = ~0ULL;
  t.store_registers();
  set_auxiliary_vector(t, vdso);
}

// At the first output, of the process `node`. The node is that process since its exec, with all that still run and are not its
// ancestors. The rest was spent on starting it. Real time decides here, but only about a remark.
void Traced::weigh_start(const Process& node) {
  constexpr std::int64_t least_waste = 20 * kMillisecond;
  constexpr std::int64_t least_factor = 4;
  std::int64_t own = 0;
  std::int64_t waste = cpu_of_ended_;
  long ancestor = node.parent;
  for (auto process = processes_.rbegin(); process != processes_.rend(); ++process) {  // a child follows its parent
    const bool launches = process->id == ancestor;
    if (launches) ancestor = process->parent;
    if (process->dead) continue;
    const std::int64_t spent = cpu_time_of(process->pid);
    const std::int64_t before = launches ? spent : process->cpu_before;
    waste += before;
    own += spent - before;
  }
  if (waste < least_waste || waste < least_factor * own) return;
  remark(
      "starts its node through a script or a launcher, which makes each start at least five times dearer. Build first, and name "
      "the "
      "program itself; for an interpreter, its real path and not the shim of a version manager");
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
    core_.with_cpuid([&] { __cpuid_count(leaf, static_cast<unsigned>(t.regs.rcx), a, b, c, d); });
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
