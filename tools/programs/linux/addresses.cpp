#include "tools/programs/linux/addresses.hpp"

#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "tools/programs/linux/mappings.hpp"

namespace sim::kernel {

namespace {

/// With any other flag, the kernel has its own reasons for a place.
constexpr std::uint64_t kPlainFlags = MAP_TYPE | MAP_ANONYMOUS | MAP_DENYWRITE | MAP_EXECUTABLE | MAP_LOCKED | MAP_NORESERVE |
                                      MAP_POPULATE | MAP_NONBLOCK | MAP_STACK;

bool is_stack(const Mapping& mapping) { return mapping.path == "[stack]"; }

/// The gap below the stack is for its growth. Nothing: there is no room.
std::optional<std::uint64_t> first_fit(const TracedThread& thread, std::uint64_t bytes) {
  const std::vector<Mapping> mappings = parse_mappings(thread.proc_file("maps"));
  const auto stack = std::ranges::find_if(mappings, is_stack);
  const std::uint64_t size = whole_pages(bytes);
  if (size < bytes) return std::nullopt;
  for (std::ptrdiff_t above = stack - mappings.begin() - 1; above > 0; --above) {
    const std::uint64_t top = mappings[static_cast<std::size_t>(above)].start;
    if (top - mappings[static_cast<std::size_t>(above - 1)].end >= size) return top - size;
  }
  return std::nullopt;
}

long map_anew(TracedThread& thread, const Request& request) {
  const auto [hint, length, protection, flags, descriptor, offset] = request.arguments;
  if ((flags & ~kPlainFlags) != 0) return thread.execute(request);
  // MAP_SHARED_VALIDATE accepts all plain flags, and refuses the one that is added here.
  const bool validates = (flags & (MAP_TYPE | MAP_ANONYMOUS)) == MAP_SHARED_VALIDATE;
  const std::uint64_t unvalidated = validates ? (flags & ~std::uint64_t{MAP_TYPE}) | MAP_SHARED : flags;
  const Request fixed = request.with(3, unvalidated | MAP_FIXED_NOREPLACE);
  if (hint != 0) {
    const long result = thread.execute(fixed.with(0, hint - hint % whole_pages(1)));
    if (result >= 0) return result;
  }
  const std::optional<std::uint64_t> place = first_fit(thread, length);
  return thread.execute(place ? fixed.with(0, *place) : request);
}

long map_again(TracedThread& thread, const Request& request) {
  const auto [address, old_length, length, flags, target, unused] = request.arguments;
  if (static_cast<int>(flags) != MREMAP_MAYMOVE) return thread.execute(request);
  const long in_place = thread.execute(request.with(3, 0));
  if (in_place != -ENOMEM) return in_place;
  const std::optional<std::uint64_t> place = first_fit(thread, length);
  return thread.execute(place ? request.with(3, MREMAP_MAYMOVE | MREMAP_FIXED).with(4, *place) : request);
}

/// Such a program has no loader, and lies where mmap would put it. It moves to a place that nothing else takes.
void move_static_pie(TracedThread& thread, NewImage& image, const std::vector<Mapping>& parts) {
  constexpr std::uint64_t kGrain = std::uint64_t{1} << 36U;
  const std::uint64_t start = parts.front().start;
  const std::uint64_t distance = start - (start / kGrain - 1) * kGrain;
  for (const Mapping& part : parts) {
    const std::uint64_t size = part.end - part.start;
    if (image.execute(SYS_mremap, part.start, size, size, MREMAP_MAYMOVE | MREMAP_FIXED, part.start - distance) < 0)
      throw Unsupported{"is a static program that cannot be moved to its fixed address"};
    const std::uint64_t pc = thread.registers().pc();
    if (part.start <= pc && pc < part.end) thread.change_registers()[processor::kAbi.pc] -= distance;
  }
  image.set_value(AT_PHDR, image.value(AT_PHDR) - distance);
  image.set_value(AT_ENTRY, image.value(AT_ENTRY) - distance);
}

/// Programs get the clock page in its place.
bool unmap_vdso(NewImage& image, const std::vector<Mapping>& parts) {
  if (parts.empty() || processor::kAbi.signals_need_vdso) return true;
  return image.execute(SYS_munmap, parts.front().start, parts.back().end - parts.front().start) == 0;
}

}  // namespace

bool fix_first_mappings(TracedThread& thread, NewImage& image) {
  std::vector<Mapping> of_vdso;
  std::vector<Mapping> of_program;
  for (Mapping& mapping : parse_mappings(thread.proc_file("maps"))) {
    if (is_stack(mapping) || mapping.path == "[vsyscall]") continue;
    (mapping.is_of_kernel() ? of_vdso : of_program).push_back(std::move(mapping));
  }
  const bool is_static_pie = image.value(AT_BASE) == 0 && image.value(AT_ENTRY) > thread.registers().sp() / 2;
  if (is_static_pie && !of_program.empty()) move_static_pie(thread, image, of_program);
  return unmap_vdso(image, of_vdso);
}

long map_at_first_fit(TracedThread& thread, const Request& request) {
  return request.number == SYS_mmap ? map_anew(thread, request) : map_again(thread, request);
}

}  // namespace sim::kernel
