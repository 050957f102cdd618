// Thread-local storage, which coroutines would share.
#pragma once

#include "tools/parallel/openmp/runtime/threads.hpp"

namespace omp {

/// The thread gets the storage of the caller.
void note_storage(Thread& thread);
/// The thread gets new storage. False: there is no room.
bool borrow_storage(Thread& thread);
/// Switches to the storage of Thread::pointer.
void set_thread_pointer(void* pointer);

}  // namespace omp
