#ifdef __x86_64__

#include "tools/programs/ptrace/tracee.hpp"

#include <fcntl.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdlib>

namespace sim::guest {

namespace {

constexpr std::array kArgumentRegisters{&user_regs_struct::rdi, &user_regs_struct::rsi, &user_regs_struct::rdx,
                                        &user_regs_struct::r10, &user_regs_struct::r8,  &user_regs_struct::r9};

iovec remote(long address, std::size_t bytes) {
  return {reinterpret_cast<void*>(address), bytes};  // NOLINT(performance-no-int-to-ptr): it is an address of another process
}

constexpr std::uint64_t bit_of(int signal) { return std::uint64_t{1} << static_cast<unsigned>(signal - 1); }

std::uint64_t signal_set(const std::string& status, std::string_view name) {
  const std::size_t at = status.find(name);
  return at == std::string::npos ? 0 : std::strtoull(status.c_str() + at + name.size(), nullptr, 16);
}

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
  const iovec here{to, bytes};
  const iovec there = remote(address, bytes);
  return process_vm_readv(tid, &here, 1, &there, 1, 0) == static_cast<ssize_t>(bytes);
}

void Thread::write(long address, const void* from, std::size_t bytes) const {
  const iovec here{const_cast<void*>(from), bytes};
  const iovec there = remote(address, bytes);
  if (address != 0) process_vm_writev(tid, &here, 1, &there, 1, 0);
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

std::string Thread::proc_file(const char* name) const {
  const Fd file(open(("/proc/" + std::to_string(tid) + "/" + name).c_str(), O_RDONLY | O_CLOEXEC));
  std::array<char, 4096> buffer{};
  const ssize_t size = ::read(file.get(), buffer.data(), buffer.size());
  return {buffer.data(), static_cast<std::size_t>(std::max<ssize_t>(size, 0))};
}

bool Thread::interrupted() {
  // A traced thread gets even those signals that it ignores. Those that would stop it are not delivered.
  constexpr std::uint64_t harmless = bit_of(SIGCHLD) | bit_of(SIGURG) | bit_of(SIGWINCH) | bit_of(SIGCONT) | bit_of(SIGSTOP) |
                                     bit_of(SIGTSTP) | bit_of(SIGTTIN) | bit_of(SIGTTOU);
  if (!signalled || wait->signals_checked) return false;
  if (wait->vforked != 0 || wait->last_thread || wait->preempted || wait->uninterruptible) return false;
  const std::string status = proc_file("status");
  const std::uint64_t pending = signal_set(status, "\nSigPnd:") | signal_set(status, "\nShdPnd:");
  const std::uint64_t ignored = signal_set(status, "\nSigIgn:") | (harmless & ~signal_set(status, "\nSigCgt:"));
  const std::uint64_t blocked = wait->mask.value_or(signal_set(status, "\nSigBlk:"));
  signalled = pending != 0;
  wait->signals_checked = (pending & (~(blocked | ignored) | wait->awaited)) == 0;
  return !wait->signals_checked;
}

std::uint64_t Thread::pending_signals() const {
  const std::string status = proc_file("status");
  return signal_set(status, "\nSigPnd:") | signal_set(status, "\nShdPnd:");
}

bool any_ready(std::vector<pollfd>& files) {
  int ready = 0;
  while (!files.empty() && (ready = poll(files.data(), files.size(), 0)) < 0 && errno == EINTR) {
  }
  return ready > 0;
}

}  // namespace sim::guest

#endif
