// The build has this file only for x86-64, whose registers the releases have in their interface.
#include "tools/programs/guest/former.hpp"

#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "tools/programs/linux/signals.hpp"
#include "tools/programs/ptrace/linux_abi.hpp"
#include "tools/programs/rootfs/own_files.hpp"

namespace sim::guest {

namespace {

constexpr std::array kArgumentRegisters{&user_regs_struct::rdi, &user_regs_struct::rsi, &user_regs_struct::rdx,
                                        &user_regs_struct::r10, &user_regs_struct::r8,  &user_regs_struct::r9};

kernel::Ptr<char> at_address(long address) { return {static_cast<std::uint64_t>(address)}; }

OwnFiles::Caller caller_of(const Thread& t) { return {t.process->pid, t.tid, t.process->own_folder}; }

}  // namespace

Fd Process::copy_of(long fd) const { return Fd(syscall(SYS_pidfd_getfd, handle.get(), fd, 0)); }

long Thread::argument(std::size_t n) const { return static_cast<long>(regs.*kArgumentRegisters.at(n)); }

void Thread::set_argument(std::size_t n, long value) { regs.*kArgumentRegisters.at(n) = static_cast<std::uint64_t>(value); }

void Thread::load_registers() { ptrace(PTRACE_GETREGS, tid, nullptr, &regs); }

void Thread::store_registers() { ptrace(PTRACE_SETREGS, tid, nullptr, &regs); }

void Thread::answer(long value) {
  regs.orig_rax = ~0ULL;
  regs.rax = static_cast<std::uint64_t>(value);
  store_registers();
}

bool Thread::read(long address, void* to, std::size_t bytes) const {
  return kernel::Memory(tid).try_read(at_address(address), to, bytes);
}

void Thread::write(long address, const void* from, std::size_t bytes) const {
  kernel::Memory(tid).try_write(at_address(address), from, bytes);
}

std::string Thread::text(long address) const {
  constexpr std::size_t page = 4096;
  std::array<char, 256> buffer{};
  const std::size_t first = std::min(buffer.size() - 1, page - static_cast<std::size_t>(address) % page);
  read(address, buffer.data(), first);
  if (first < buffer.size() - 1) read(address + static_cast<long>(first), buffer.data() + first, buffer.size() - 1 - first);
  return buffer.data();
}

std::int64_t Thread::span(long address, std::int64_t unit) const {
  constexpr std::int64_t longest = 4'000'000'000;
  if (address == 0) return kNever;
  const auto time = get<timespec>(address);
  if (time.tv_sec < 0) return 0;
  return time.tv_sec > longest ? kNever : time.tv_sec * kSecond + std::clamp<std::int64_t>(time.tv_nsec, 0, kSecond) * unit;
}

void Thread::put_span(long address, std::int64_t span, std::int64_t unit) const {
  put(address, timespec{span / kSecond, span % kSecond / unit});
}

std::string Thread::proc_file(const char* name) const { return kernel::read_text("/proc/" + std::to_string(tid) + "/" + name); }

bool Thread::interrupted() {
  if (!signalled || wait->signals_checked) return false;
  if (wait->vforked != 0 || wait->last_thread || wait->preempted || wait->uninterruptible) return false;
  const auto state = kernel::SignalState::of(tid);
  signalled = state.pending() != 0;
  wait->signals_checked = !state.ends_wait(wait->mask, wait->awaited);
  return !wait->signals_checked;
}

std::uint64_t Thread::pending_signals() const { return kernel::SignalState::of(tid).pending(); }

OwnFiles::Place OwnFiles::open_file(const Thread& t, int fd) { return open_file(caller_of(t), fd); }

OwnFiles::Place OwnFiles::find(const Thread& t, int folder, std::string_view path, bool follow) {
  return find(caller_of(t), folder, path, follow);
}

bool any_ready(std::vector<pollfd>& files) {
  int ready = 0;
  while (!files.empty() && (ready = poll(files.data(), files.size(), 0)) < 0 && errno == EINTR) {
  }
  return ready > 0;
}

}  // namespace sim::guest
