// Freeing a block writes to all of it (C11 7.22.3). The block then stays in quarantine for a while, so that a later access still
// meets that write, and finds the old contents.
#include <malloc.h>

#include <new>

#include "tools/parallel/openmp/runtime/memory.hpp"
#include "tools/parallel/openmp/runtime/team.hpp"

extern "C" void* __libc_malloc(std::size_t);
extern "C" void __libc_free(void*);
extern "C" void* __libc_realloc(void*, std::size_t);

// For the runtime alone. A program may have its own, which are instrumented and would call back in the middle of a check.
__asm__(".hidden _Znwm, _ZdlPv, _ZdlPvm");
void* operator new(std::size_t size) {
  void* const block = __libc_malloc(size);
  if (block == nullptr) throw std::bad_alloc();
  return block;
}
void operator delete(void* block) noexcept { __libc_free(block); }
void operator delete(void* block, std::size_t) noexcept { __libc_free(block); }

namespace omp {

namespace {

/// A ring that allocates nothing.
struct Quarantine {
  static constexpr std::size_t kMostBytes = 16 << 20;
  std::array<void*, 4096> blocks;
  std::size_t oldest;
  std::size_t count;
  std::size_t bytes;
};
Quarantine quarantine;

// The frees inside of libraries are no accesses, because their synchronisation is not seen.
const void* expected_block = nullptr;
std::uintptr_t expected_at = 0;

void forget_block(void* block) {
  if (active_teams > 0) detector->shadow.forget(reinterpret_cast<std::uintptr_t>(block), malloc_usable_size(block));
}

void* leave_quarantine() {
  void* const block = quarantine.blocks[quarantine.oldest];
  quarantine.oldest = (quarantine.oldest + 1) % quarantine.blocks.size();
  --quarantine.count;
  quarantine.bytes -= malloc_usable_size(block);
  return block;
}

void enter_quarantine(void* block) {
  while (quarantine.count == quarantine.blocks.size() || quarantine.bytes > Quarantine::kMostBytes) {
    void* const oldest = leave_quarantine();
    forget_block(oldest);
    __libc_free(oldest);
  }
  quarantine.blocks[(quarantine.oldest + quarantine.count) % quarantine.blocks.size()] = block;
  ++quarantine.count;
  quarantine.bytes += malloc_usable_size(block);
}

/// False: it is not the program that frees it, or not in a parallel region.
bool check_free(void* block) {
  if (block != expected_block) return false;
  expected_block = nullptr;
  check_for_races(block, malloc_usable_size(block), kWrite + kFree, expected_at);
  return true;
}

}  // namespace

void expect_free(const void* block, std::uintptr_t pc) {
  expected_block = block;
  expected_at = pc;
}

void forget_history() {
  detector->shadow.forget_all();
  expected_block = nullptr;
  while (quarantine.count > 0) __libc_free(leave_quarantine());
}

OMP_REPLACES(void, free, void* block) {
  if (block == nullptr) return;
  if (check_free(block)) return enter_quarantine(block);
  forget_block(block);
  __libc_free(block);
}

OMP_REPLACES(void*, realloc, void* block, std::size_t size) {
  if (block != nullptr) {
    check_free(block);
    forget_block(block);
  }
  return __libc_realloc(block, size);
}

}  // namespace omp
