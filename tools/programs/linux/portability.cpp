#include "tools/programs/linux/portability.hpp"

#include <sys/mman.h>

#include <algorithm>
#include <cerrno>

#include "tools/programs/linux/addresses.hpp"
#include "tools/programs/ptrace/linux_abi.hpp"

namespace sim::kernel {

namespace {

/// More than a program asks when it starts. Beyond that it may be a loop that waits for another thread.
constexpr int kMaxCpuidsInARow = 4096;
/// Room for a signal's frame on any processor. With AMX, it has 11,952 bytes.
constexpr std::uint64_t kMinSignalStack = 12288;
constexpr std::uint64_t kAtMinSignalStack = 51;

enum MmapArgument : unsigned { length = 1, protection, flags, descriptor, offset };
constexpr unsigned kNewLengthOfMremap = 2;

bool is_large(const Request& request) {
  if (request.number == SYS_mmap) return request.arguments[length] >= kLargeMapping;
  return request.number == SYS_mremap && request.arguments[kNewLengthOfMremap] >= kLargeMapping;
}

bool maps_code(const Request& request) {
  return request.number == SYS_mmap && (request.arguments[protection] & PROT_EXEC) != 0 &&
         (request.arguments[flags] & MAP_ANONYMOUS) == 0;
}

bool is_shared_mapping(const Request& request) {
  return request.number == SYS_mmap && (request.arguments[flags] & MAP_SHARED) != 0;
}

/// Newer kernels add entries, and the length of the vector decides where the stack begins.
void fix_auxiliary_vector(NewImage& image) {
  const std::uint64_t signal_stack = std::max(image.value(kAtMinSignalStack), kMinSignalStack);
  const auto is_newer = [](const Elf64_auxv_t& entry) { return entry.a_type > AT_HWCAP2 && entry.a_type != AT_EXECFN; };
  std::erase_if(image.auxiliary_vector, is_newer);
  image.set_value(AT_HWCAP, processor::simulated_hwcap(image.value(AT_HWCAP)));
  image.set_value(AT_HWCAP2, 0);
  image.set_value(kAtMinSignalStack, signal_stack);
}

}  // namespace

void Portability::narrow(Filter::Exception& passing) {
  using Kind = ArgumentTest::Kind;
  const long call = passing.syscall;
  std::vector<ArgumentTest>& needs = passing.needs;
  if (call == SYS_mmap && StandIns::are_needed()) needs.push_back({.argument = protection, .mask = PROT_EXEC});
  if (call == SYS_mmap) needs.push_back({.argument = length, .value = kLargeMapping, .kind = Kind::is_below});
  if (call == SYS_mremap) needs.push_back({.argument = kNewLengthOfMremap, .value = kLargeMapping, .kind = Kind::is_below});
  if (call == SYS_prctl) needs.push_back({.argument = 0, .value = PR_GET_AUXV, .kind = Kind::differs});
  if (call == SYS_rt_sigaction) passing.tests = FaultHandlers::other_signals();
}

void Portability::arrange(TracedThread& thread, NewImage& image) {
  for (const auto& [number, first, second] : processor::calls_after_exec()) image.execute(number, first, second);
  if (!fix_first_mappings(thread, image))
    findings_.remark("has addresses that differ between kernels, because this one lets nobody change its first mappings");
  fix_auxiliary_vector(image);
}

bool Portability::absorbs(Thread& thread, Stop stop) {
  if (stop.kind == Stop::Kind::signal) {
    if (query_of(thread, stop.signal) != processor::Query::cpuid) return false;
    ++cpuids_in_a_row_;
    if (cpuids_in_a_row_ > kMaxCpuidsInARow) return false;
    answer_query(thread, stop.signal);
    return true;
  }
  if (stop.kind != Stop::Kind::syscall) return false;
  const Request request = thread.request();
  if (request.number == SYS_prctl && request.arguments[0] == PR_GET_AUXV) {
    thread.set_result(-EINVAL);  // as before Linux 6.4. The kernel would show the vector that it has made
    return true;
  }
  if (FaultHandlers::is_about_them(request)) {
    thread.process->fault_handlers.note_sigaction(thread);
    return true;
  }
  if (request.number != SYS_mmap && request.number != SYS_mremap) return false;
  if (settings_.is_host() && is_shared_mapping(request)) return false;  // a host stops there on every machine
  if (takes_over(request)) thread.set_result(carry_out(thread));
  return true;
}

bool Portability::takes_over(const Request& request) const {
  return is_large(request) || (maps_code(request) && StandIns::are_needed());
}

long Portability::carry_out(TracedThread& thread) {
  const Request request = thread.request();
  const long result = is_large(request) ? map_at_first_fit(thread, request) : thread.execute(request);
  if (result < 0 || !maps_code(request)) return result;
  const std::string descriptor_name = "fd/" + std::to_string(static_cast<int>(request.arguments[descriptor]));
  stand_ins_.patch_library(thread, {.file = path_in_proc(thread.tid(), descriptor_name),
                                    .start = Request::word(result),
                                    .size = request.arguments[length],
                                    .offset = request.arguments[offset],
                                    .is_shared = is_shared_mapping(request)});
  return result;
}

std::optional<processor::Query> Portability::query_of(const TracedThread& thread, int signal) {
  if (signal != SIGSEGV && signal != SIGILL) return std::nullopt;
  return processor::query_at(thread.code());
}

void Portability::answer_query(Thread& thread, int signal) const {
  const auto read_counter = [this] {
    const guest::ClockPage& page = clock_.page();
    page->now += guest::ClockPage::kReading;
    return static_cast<std::uint64_t>(page->now + page->steady_origin);
  };
  const processor::Answers answers{.read_counter = read_counter};
  processor::emulate(thread.code(), answers, thread.change_registers());
  thread.process->fault_handlers.restore(thread, signal);
}

}  // namespace sim::kernel
