// The lock of a FILE must not order all its users, or printing would hide the program's races. So an access to a FILE counts as
// atomic under its lock, and as plain without it. A call writes the FILE's flags and its position, which the inline forms of
// feof_unlocked and putc_unlocked really touch.
#include "tools/parallel/openmp/runtime/files.hpp"

#include <stdio_ext.h>

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <cstdio>
#include <map>

#include "tools/parallel/openmp/runtime/memory.hpp"
#include "tools/parallel/openmp/runtime/pieces.hpp"
#include "tools/parallel/openmp/runtime/team.hpp"

/// The head of glibc's list of open files. No header declares it.
extern "C" std::FILE* _IO_iter_begin();  // NOLINT(bugprone-reserved-identifier)

/// How many FILEs are locked by other threads than the first. Such a lock can outlast its region, so the stubs of imports.hpp then
/// run models in serial code too.
extern "C" {
[[gnu::used]] int faultline_files_of_workers = 0;
}

namespace omp {

namespace {

/// From a flockfile to its funlockfile.
struct Section {
  std::uint32_t begun = 0;  ///< in the time of its strand
  Clock ended;
};

struct FileLock {
  std::map<std::uint32_t, Section> sections;  ///< the last one of each strand, by its slot
  std::vector<Thread*> blocked;
};

FileLock& lock_of(const void* file) {
  static auto& all = *new std::unordered_map<const void*, FileLock>;  // never deleted: the program's destructors use it
  return all[file];
}

std::FILE* as_file(const void* file) { return static_cast<std::FILE*>(const_cast<void*>(file)); }

constexpr std::size_t kPositionBytes = offsetof(std::FILE, _IO_buf_base) - offsetof(std::FILE, _IO_read_ptr);

void check_flags(const void* file, unsigned kind, std::uintptr_t pc) { check(&as_file(file)->_flags, 1, kind, pc); }

void check_position(const void* file, unsigned kind, std::uintptr_t pc) {
  check(&as_file(file)->_IO_read_ptr, kPositionBytes, kind, pc);
}

void forget_position(const void* file) {
  if (active_teams > 0) detector->shadow.forget(reinterpret_cast<std::uintptr_t>(&as_file(file)->_IO_read_ptr), kPositionBytes);
}

bool is_locked_by_caller(const void* file) { return __fsetlocking(as_file(file), FSETLOCKING_QUERY) == FSETLOCKING_BYCALLER; }

void note_memory_stream(const void* file) {
  static bool said = false;
  if (said || active_teams == 0) return;
  const int error = errno;
  said = fileno(as_file(file)) < 0;
  errno = error;
  if (said) log_not_checked("unseen", "the memory of a FILE from fmemopen or open_memstream", "its accesses there are not seen");
}

/// A call that comes after a flockfile in every schedule also comes after its funlockfile.
void await_lock(const void* file, std::uintptr_t pc) {
  FileLock& file_lock = lock_of(file);
  const Doing before = me->doing;
  while (is_held_by_another(file)) {
    file_lock.blocked.push_back(me);
    block(Doing::lock, pc);
    show(before);
  }
  for (const auto& [slot, section] : file_lock.sections) {
    if (actor().clock.at(slot) >= section.begun) actor().acquire(section.ended);
  }
}

const std::FILE* file_held_by_another() {
  const std::FILE* file = _IO_iter_begin();
  while (file != nullptr && !is_held_by_another(file)) file = file->_chain;
  return file;
}

void begin_section(const void* file, std::uintptr_t pc) {
  const Actor& by = actor();
  lock_of(file).sections[by.slot] = {.begun = by.clock.at(by.slot), .ended = {}};
  me->locked_files.push_back(file);
  if (me->id != 0) ++faultline_files_of_workers;
  check_flags(file, kAtomic + kRead, pc);
}

void end_section(const void* file) {
  const bool was_locked = std::erase(me->locked_files, file) > 0;
  if (was_locked && me->id != 0) --faultline_files_of_workers;
}

}  // namespace

void use_file(const void* file, std::uintptr_t pc) {
  if (is_locked_by_caller(file)) return use_unlocked_file(file, pc);
  await_lock(file, pc);
  note_memory_stream(file);
  check_flags(file, kAtomic + kWrite, pc);
  check_position(file, kAtomic + kWrite, pc);
}

void use_unlocked_file(const void* file, std::uintptr_t pc) {
  note_memory_stream(file);
  check_flags(file, kWrite, pc);
  check_position(file, kWrite, pc);
}

void flush_all_files(std::uintptr_t pc) {
  // Files may be closed during a wait, so each search starts anew.
  while (const std::FILE* held = file_held_by_another()) await_lock(held, pc);
  for (std::FILE* file = _IO_iter_begin(); file != nullptr; file = file->_chain) {
    await_lock(file, pc);
    if (__fwritable(file) != 0) check_position(file, kAtomic + kWrite, pc);
  }
}

void close_file(const void* file, std::uintptr_t pc) {
  use_file(file, pc);
  forget_position(file);  // fflush(NULL) may run beside fclose
  end_section(file);
  check_flags(file, kWrite, pc);
  lock_of(file).sections.clear();
}

bool is_in_locked_file(std::uintptr_t address) {
  return std::ranges::any_of(me->locked_files, [&](const void* file) {
    const auto begin = reinterpret_cast<std::uintptr_t>(file);
    return address >= begin && address < begin + sizeof(std::FILE);
  });
}

// Whoever holds the lock may write straight into the buffer, as std::print does.
OMP_ENTRY void __wrap_flockfile(std::FILE* file) {
  const bool nested = holds_lock(file);
  lock(file, OMP_CALLER, me);
  if (!nested) begin_section(file, OMP_CALLER);
  if (__fwritable(file) != 0) note_output();
}

OMP_ENTRY int __wrap_ftrylockfile(const void* file) {
  const int depth = try_lock(file, OMP_CALLER, me);
  if (depth == 1) begin_section(file, OMP_CALLER);
  return depth > 0 ? 0 : EBUSY;
}

OMP_ENTRY void __wrap_funlockfile(const void* file) {
  FileLock& file_lock = lock_of(file);
  if (const auto own = file_lock.sections.find(actor().slot); own != file_lock.sections.end()) actor().release(own->second.ended);
  unlock(file, OMP_CALLER);
  if (!holds_lock(file)) end_section(file);
  for (Thread* thread : std::exchange(file_lock.blocked, {})) wake(*thread);
}

}  // namespace omp
