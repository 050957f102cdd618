#include "tools/parallel/openmp/runtime/storage.hpp"

#include <dlfcn.h>
#include <link.h>
#include <pthread.h>
#include <semaphore.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <csignal>

#include "tools/host/os/processor/bare.hpp"

namespace omp {

void set_thread_pointer(void* pointer) {
  if (!sim::processor::set_thread_pointer(pointer)) refuse({}, "threads are not supported on this processor");
}

/// The blocks of all modules that were loaded at the start lie side by side.
void note_storage(Thread& thread) {
  thread.pointer = __builtin_thread_pointer();
  thread.tls_begin = UINTPTR_MAX;
  const auto note = [](dl_phdr_info* info, std::size_t, void* data) {
    Thread& it = *static_cast<Thread*>(data);
    const auto begin = reinterpret_cast<std::uintptr_t>(info->dlpi_tls_data);
    for (int i = 0; i < info->dlpi_phnum && begin != 0; ++i) {
      if (info->dlpi_phdr[i].p_type != PT_TLS) continue;
      it.tls_begin = std::min(it.tls_begin, begin);
      it.tls_end = std::max<std::uintptr_t>(it.tls_end, begin + info->dlpi_phdr[i].p_memsz);
    }
    return 0;
  };
  dl_iterate_phdr(note, &thread);
}

/// The C library makes thread-local storage only for its own threads. So one is started, lends its storage, and sleeps forever.
bool borrow_storage(Thread& thread) {
  static sem_t lent;
  const auto lend = +[](void* borrower) -> void* {
    note_storage(*static_cast<Thread*>(borrower));
    sem_post(&lent);
    for (;;) syscall(SYS_ppoll, nullptr, 0, nullptr, nullptr, 0);  // pause() would write to the storage
  };
  sem_init(&lent, 0, 0);
  sigset_t all;
  sigfillset(&all);
  pthread_attr_t attributes;
  pthread_attr_init(&attributes);
  pthread_attr_setstacksize(&attributes, (me->tls_end - me->tls_begin + (128 << 10)) / 4096 * 4096);
  pthread_t lender{};
  const auto create = reinterpret_cast<decltype(&pthread_create)>(dlsym(RTLD_NEXT, "pthread_create"));
  sigset_t own;
  pthread_sigmask(SIG_SETMASK, &all, &own);  // the lender inherits it, and so gets no signal
  const bool started = create(&lender, &attributes, lend, &thread) == 0;
  pthread_sigmask(SIG_SETMASK, &own, nullptr);
  pthread_attr_destroy(&attributes);
  while (started && sem_wait(&lent) != 0) {
  }
  return started;
}

}  // namespace omp
