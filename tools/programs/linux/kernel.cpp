#include "tools/programs/linux/kernel.hpp"

#include <sys/syscall.h>

#include <csignal>
#include <system_error>

#include "tools/programs/linux/host.hpp"
#include "tools/programs/linux/syscalls.hpp"
#include "tools/programs/ptrace/image.hpp"

namespace sim::kernel {

namespace {

/// Clocks differ by up to this time, or all nodes that seed a generator with the time would draw the same numbers.
constexpr std::uint64_t kMaxSkew = 20 * kMicrosecond;
/// Linux has no ids from here on, so an id is either real or virtual.
constexpr std::uint64_t kFirstVirtualId = 1U << 22U;

}  // namespace

Kernel::Kernel(Settings chosen, Console* standard_streams)
    : settings(std::move(chosen)),
      console(standard_streams),
      entropy(settings.seed, "chance", 0),
      clock(settings, static_cast<std::int64_t>(entropy.below(kMaxSkew))),
      processes(settings, static_cast<long>(kFirstVirtualId + entropy.below(kFirstVirtualId)), clock, findings, *this),
      descriptors(console),
      signals(processes, descriptors),
      futexes(processes.sleepers()),
      timers(clock, processes, descriptors, signals),
      portability(settings, clock, findings),
      scheduler(*this) {}

void Kernel::guard(const std::function<void()>& work) {
  try {
    work();
  } catch (const Unsupported& unsupported) {
    findings.give_up(unsupported.why);
  } catch (const std::system_error& error) {
    findings.give_up(std::string("cannot be simulated: ") + error.what());
  } catch (const SyscallError& error) {
    findings.give_up(guest::end_by_lost_track(error.number));
  } catch (const ThreadEnded&) {
    findings.give_up("cannot be traced any further: something outside has killed it");
  }
}

std::string Kernel::random_bytes(std::size_t size) {
  std::string bytes;
  while (bytes.size() <= size) bytes += bytes_of(entropy.next());
  bytes.resize(size);
  return bytes;
}

// ---- births ---------------------------------------------------------------------------------------------------------

bool Kernel::lacks_init() {
  const Process* const init = processes.find(kInit);
  return settings.has_pid_namespace() && (init == nullptr || !init->is_alive());
}

Process* Kernel::start(cli::Spawn plan, cli::Spawned& spawned) {
  plan.limits.insert(plan.limits.begin(), {{.resource = RLIMIT_CORE, .soft = 0},
                                           {.resource = RLIMIT_NOFILE, .soft = 4096},
                                           {.resource = RLIMIT_DATA, .soft = RLIM_INFINITY}});
  const bool is_init = lacks_init();
  if (is_init) host->begin_pid_namespace();
  spawned = processes.tracer().spawn(std::move(plan), filter_for(settings), is_init);
  if (is_init) host->note_new_proc();
  if (!spawned) return nullptr;
  if (!spawned.fixed_addresses) findings.remark("has other addresses in each run, because personality() is refused here");
  Thread& thread = processes.adopt(spawned.pid);
  // Nobody answers a stop before the first exec. So a filter that stops at exec comes second.
  guard([&] { prepare_program(thread, settings.mode == Mode::isolated_program ? &exec_filter() : nullptr); });
  return thread.process;
}

void Kernel::prepare_program(Thread& thread, const Filter* filter) {
  constexpr std::size_t kAuxiliaryRandomBytes = 16;
  if (on_exec) on_exec(*thread.process);
  NewImage image(thread);
  portability.arrange(thread, image);
  image.map_clock_page(clock.page());
  if (filter != nullptr) image.add_filter(*filter);
  image.set_random_bytes(random_bytes(kAuxiliaryRandomBytes));
  thread.process->auxiliary_vector = image.finish();
  thread.process->fault_handlers = {};
  portability.prepare_code(thread);
}

Thread& Kernel::add_child_of(Thread& parent) {
  Thread& child = processes.add_child_of(parent);
  if (!child.is_main()) return child;
  parent.fork_result = child.id;
  if (host != nullptr) host->disk.mapped_writes.note_fork(*parent.process, *child.process);
  return child;
}

void Kernel::add_vfork_child_of(Thread& parent) {
  const long child = add_child_of(parent).id;
  vfork_children_.insert(child);
  parent.wait = Wait{.condition = [this, child] { return !vfork_children_.contains(child); },
                     .on_signal = Wait::OnSignal::ignore,
                     .then = [](Call&, WaitEnd) { return passes_at_once(); }};
}

void Kernel::forget_program_of(const Process& process) {
  vfork_children_.erase(process.id);
  descriptors.forget(process);
  scheduler.spins().forget(process);
  if (host == nullptr) return;
  host->async_io.forget(process);
  host->disk.mapped_writes.forget(process);
}

void Kernel::finish_exec(Thread& thread) {
  const Process& process = *thread.process;
  processes.end_siblings_of(thread);
  timers.process_executed(process);
  forget_program_of(process);
  while (thread.run(TracedThread::Until::syscall_exit).kind != Stop::Kind::syscall_exit) {
  }
  if (host != nullptr) host->permissions.note_exec(thread);
  prepare_program(thread, nullptr);
}

// ---- signals and ends -----------------------------------------------------------------------------------------------

// A signal that would stop the process has had its effect when it was sent, unless it is caught.
void Kernel::deliver(Thread& thread, int signal) {
  if (Portability::query_of(thread, signal)) return portability.answer_query(thread, signal);
  thread.process->fault_handlers.note_delivery(signal);
  if (signal == SIGCHLD) hide_times_of_child(thread);
  if (signal >= SIGSTOP && signal <= SIGTTOU && !Signals::is_caught(thread, signal)) return;
  if (on_signal) on_signal(thread, signal);
  // A fault ends process 1 too, but Linux spares one that is traced.
  if (thread.process->is_init() && Signals::is_fault(thread, signal) && !Signals::is_caught(thread, signal)) {
    thread.process->fatal_signal = signal;
    return processes.kill(*thread.process);
  }
  thread.deliver(signal);
}

void Kernel::drop_caches(const Thread& thread) {
  switch (thread.request().number) {
    case SYS_madvise: return host->disk.mapped_writes.note_removal();
    case SYS_mremap: return host->disk.mapped_writes.note_mremap(thread);
    default: return descriptors.before_closing(thread.request());
  }
}

void Kernel::settle_loopback() const {
  if (host != nullptr) host->network.settle_loopback();
}

void Kernel::thread_ended(const Thread& thread) {
  futexes.thread_ended(thread);
  scheduler.spins().leave(thread);
}

void Kernel::process_ended(const Process& process, int wait_status) {
  forget_program_of(process);
  signals.forget(process);
  signals.note_all();
  if (host != nullptr) host->traps.forget(process);
  if (on_end) on_end(process, wait_status);
}

void Kernel::kill_all() {
  descriptors.drop_copies();
  processes.kill_all();
  vfork_children_.clear();
  futexes.clear();
  timers.clear();
  signals.clear();
}

}  // namespace sim::kernel
