// Unwinding takes microseconds, and a program makes the same few calls again and again. So a stack is remembered with the places of
// its return addresses: while those hold the same values, it is the same stack.
#include "tools/parallel/mpi/runtime/sites.hpp"

#include <link.h>
#include <unwind.h>

#include <cerrno>
#include <unordered_map>

#include "tools/parallel/mpi/runtime/threads.hpp"

namespace faultline::mpi {

namespace {

/// The program's own file in memory, without its libraries.
struct Image {
  std::uintptr_t base = 0;
  std::uintptr_t begin = UINTPTR_MAX;
  std::uintptr_t end = 0;
  bool holds(std::uintptr_t address) const { return address >= begin && address < end; }
};
Image image;

int note_image(dl_phdr_info* info, std::size_t, void*) {
  image.base = info->dlpi_addr;
  for (int i = 0; i < info->dlpi_phnum; ++i) {
    const auto& segment = info->dlpi_phdr[i];
    if (segment.p_type != PT_LOAD) continue;
    image.begin = std::min<std::uintptr_t>(image.begin, image.base + segment.p_vaddr);
    image.end = std::max<std::uintptr_t>(image.end, image.base + segment.p_vaddr + segment.p_memsz);
  }
  return 1;  // the program comes first
}

struct Stack {
  struct Call {
    const std::uintptr_t* slot;  // where x86 keeps the return address. Elsewhere a stack is never recognised
    std::uintptr_t returns_to;
    std::uint32_t address;
  };
  std::array<Call, kMostCallers> calls{};
  std::size_t depth = 0;
  std::uint64_t site = 0;

  bool is_current() const {
    return std::all_of(calls.begin(), calls.begin() + depth, [](const Call& it) { return *it.slot == it.returns_to; });
  }
};

Stack unwound() {
  const auto look = [](_Unwind_Context* context, void* data) {
    Stack& stack = *static_cast<Stack*>(data);
    int exact = 0;
    const std::uintptr_t address = _Unwind_GetIPInfo(context, &exact);
    if (!image.holds(address)) return _URC_NO_REASON;
    // NOLINTNEXTLINE(performance-no-int-to-ptr)
    stack.calls[stack.depth++] = {.slot = reinterpret_cast<const std::uintptr_t*>(_Unwind_GetCFA(context)) - 1,
                                  .returns_to = address,
                                  .address = static_cast<std::uint32_t>(address - image.base - (exact != 0 ? 0 : 1))};
    return stack.depth < kMostCallers ? _URC_NO_REASON : _URC_END_OF_STACK;
  };
  Stack stack;
  _Unwind_Backtrace(look, &stack);
  return stack;
}

/// Tells the simulator a stack's name, once. Ranks of one program give it the same.
std::uint64_t announced(const Stack& stack) {
  Frame frame{{.verb = Verb::stack}};
  for (std::size_t i = 0; i < stack.depth; ++i) frame.numbers.push_back(stack.calls[i].address);
  frame.site = name_of_stack(program_invocation_name, frame.numbers);
  if (the<std::unordered_map<std::uint64_t, bool>>().emplace(frame.site, true).second) post_aside(frame);
  return frame.site;
}

}  // namespace

void note_program_image() { dl_iterate_phdr(note_image, nullptr); }

std::uint64_t plain_site(std::uintptr_t return_address) {
  return image.holds(return_address) ? return_address - image.base - 1 : 0;
}

std::uint64_t site_of(const void* return_address, const void* frame) {
  constexpr std::size_t kMostStacks = 4096;
  const auto address = reinterpret_cast<std::uintptr_t>(return_address);
  if (!simulated()) return plain_site(address);
  auto& known = the<std::unordered_multimap<std::uint64_t, Stack>>();
  const std::uint64_t key = (address << 24U) ^ reinterpret_cast<std::uintptr_t>(frame);
  const auto [first, last] = known.equal_range(key);
  for (auto it = first; it != last; ++it) {
    if (it->second.is_current()) return it->second.site;
  }
  const InLibrary inside;
  Stack stack = unwound();
  if (stack.depth == 0) return plain_site(address);
  stack.site = announced(stack);
  if (known.size() == kMostStacks) known.clear();
  if (stack.is_current()) known.emplace(key, stack);
  return stack.site;
}

void add_stack(std::vector<std::uint32_t>& addresses) {
  const Stack stack = unwound();
  for (std::size_t i = 0; i < stack.depth; ++i) addresses.push_back(stack.calls[i].address);
}

}  // namespace faultline::mpi
