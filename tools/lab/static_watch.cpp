#include "tools/lab/static_watch.hpp"

#include <link.h>

#include <algorithm>
#include <cstring>
#include <map>
#include <numeric>
#include <set>

namespace sim::cli::lab {

namespace {

/// The heap blocks that initialisers of static variables have allocated in this thread, and that are not freed. It is used before
/// `main`, so it has no constructor.
struct Initialisers {
  using Blocks = std::map<const char*, std::size_t>;
  Blocks* blocks;      // never deleted
  int running;         // initialisers of local statics
  bool busy;           // with its own allocations
  StaticWatch* watch;  // nullptr: there is none
};
constinit thread_local Initialisers t_initialisers{};

// The linker puts the program's own files before this library, so their variables are initialised before `g_library_begun`.
constinit bool g_before_library = true;
[[maybe_unused]] const bool g_library_begun = !(g_before_library = false);

void* allocated(void* block, std::size_t size) {
  Initialisers& it = t_initialisers;
  if (block == nullptr || it.busy || (it.running == 0 && !g_before_library)) return block;
  std::memset(block, 0, size);  // what it held before could look like pointers
  it.busy = true;
  if (it.blocks == nullptr) it.blocks = new Initialisers::Blocks;
  (*it.blocks)[static_cast<const char*>(block)] = size;
  it.busy = false;
  return block;
}

void* freed(void* block) {
  Initialisers& it = t_initialisers;
  if (it.blocks == nullptr || it.busy) return block;
  it.busy = true;
  it.blocks->erase(static_cast<const char*>(block));
  it.busy = false;
  return block;
}

void initialiser_ended() {
  Initialisers& it = t_initialisers;
  --it.running;
  if (it.watch != nullptr && !it.busy) it.watch->copy_new_ones();
}

/// The block of an initialiser that contains this address, or nullptr.
const Initialisers::Blocks::value_type* block_at(const char* address) {
  const Initialisers::Blocks* blocks = t_initialisers.blocks;
  if (blocks == nullptr) return nullptr;
  auto at = blocks->upper_bound(address);
  if (at == blocks->begin()) return nullptr;
  --at;
  return reinterpret_cast<std::uintptr_t>(address) - reinterpret_cast<std::uintptr_t>(at->first) < at->second ? &*at : nullptr;
}

const char* memory_at(std::uintptr_t address) {
  return reinterpret_cast<const char*>(address);  // NOLINT(performance-no-int-to-ptr): symbols are numbers
}

}  // namespace

StaticWatch::StaticWatch(std::vector<Static> statics) : statics_(std::move(statics)), waiting_(statics_.size()) {
  const auto first_is_the_program = [](dl_phdr_info* info, std::size_t, void* out) {
    *static_cast<std::uintptr_t*>(out) = info->dlpi_addr;
    return 1;
  };
  dl_iterate_phdr(first_is_the_program, &loaded_at_);
  std::iota(waiting_.begin(), waiting_.end(), 0);
  copy_new_ones();
  t_initialisers.watch = this;
}

StaticWatch::~StaticWatch() { t_initialisers.watch = nullptr; }

void StaticWatch::copy_new_ones() {
  t_initialisers.busy = true;
  std::erase_if(waiting_, [&](std::size_t variable) {
    const bool ready = statics_[variable].guard == 0 || *memory_at(loaded_at_ + statics_[variable].guard) != 0;
    if (ready) copy(variable);
    return ready;
  });
  t_initialisers.busy = false;
}

void StaticWatch::copy(std::size_t variable) {
  constexpr std::size_t each_piece = 32;
  constexpr std::size_t small = 256;
  std::size_t next = copies_.size();
  if (statics_[variable].size <= small) small_.push_back(next);
  const auto add = [&](const char* original, std::size_t size) {
    copies_.push_back({variable, original, std::string(original, size)});
    cost_ += size + each_piece;
  };
  add(memory_at(loaded_at_ + statics_[variable].place), statics_[variable].size);
  for (std::set<const char*> seen; next < copies_.size(); ++next) {
    for (std::size_t at = 0; at + sizeof(void*) <= copies_[next].bytes.size(); at += sizeof(void*)) {
      const char* address = nullptr;
      std::memcpy(&address, copies_[next].bytes.data() + at, sizeof(void*));
      const auto* block = block_at(address);
      if (block != nullptr && seen.insert(block->first).second) add(block->first, block->second);
    }
  }
}

const Static* StaticWatch::changed() {
  copy_new_ones();
  const auto found = std::find_if(copies_.begin(), copies_.end(), [](const Copy& it) { return it.differs(); });
  return found == copies_.end() ? nullptr : &statics_[found->variable];
}

const Static* StaticWatch::changed_in_event() {
  constexpr std::size_t bytes_an_event = 4096;
  credit_ += bytes_an_event;
  const auto differs = [&](std::size_t copy) { return copies_[copy].differs(); };
  if (credit_ < cost_ && std::none_of(small_.begin(), small_.end(), differs)) return nullptr;
  credit_ = 0;
  return changed();
}

// The linker's names: see kWatchLinkOptions. __real_X is weak, because it exists only in a program that is linked so.
extern "C" {
[[gnu::weak]] void* __real__Znwm(std::size_t size);
[[gnu::weak]] void* __real__Znam(std::size_t size);
[[gnu::weak]] void __real__ZdlPv(void* block);
[[gnu::weak]] void __real__ZdlPvm(void* block, std::size_t size);
[[gnu::weak]] void __real__ZdaPv(void* block);
[[gnu::weak]] void __real__ZdaPvm(void* block, std::size_t size);
[[gnu::weak]] void* __real_malloc(std::size_t size);
[[gnu::weak]] void* __real_calloc(std::size_t count, std::size_t size);
[[gnu::weak]] void __real_free(void* block);
[[gnu::weak]] int __real___cxa_guard_acquire(void* guard);
[[gnu::weak]] void __real___cxa_guard_release(void* guard);

void* __wrap__Znwm(std::size_t size) { return allocated(__real__Znwm(size), size); }
void* __wrap__Znam(std::size_t size) { return allocated(__real__Znam(size), size); }
void __wrap__ZdlPv(void* block) { __real__ZdlPv(freed(block)); }
void __wrap__ZdlPvm(void* block, std::size_t size) { __real__ZdlPvm(freed(block), size); }
void __wrap__ZdaPv(void* block) { __real__ZdaPv(freed(block)); }
void __wrap__ZdaPvm(void* block, std::size_t size) { __real__ZdaPvm(freed(block), size); }
void* __wrap_malloc(std::size_t size) { return allocated(__real_malloc(size), size); }
void* __wrap_calloc(std::size_t count, std::size_t size) { return allocated(__real_calloc(count, size), count * size); }
void __wrap_free(void* block) { __real_free(freed(block)); }
int __wrap___cxa_guard_acquire(void* guard) {
  const int begins = __real___cxa_guard_acquire(guard);
  if (begins != 0) ++t_initialisers.running;
  return begins;
}
void __wrap___cxa_guard_release(void* guard) {
  __real___cxa_guard_release(guard);
  initialiser_ended();
}
}

}  // namespace sim::cli::lab
