#include "tools/programs/linux/futexes.hpp"

#include "tools/programs/linux/hardware.hpp"
#include "tools/programs/linux/mappings.hpp"

namespace sim::kernel {

const std::optional<Futexes::SharedKey>& Futexes::LazyKey::of(const Thread& thread, Ptr<std::uint32_t> word) {
  if (is_known_) return key_;
  is_known_ = true;
  const std::optional<Mapping> mapping = mapping_at(thread, word.address);
  if (mapping && mapping->is_shared()) key_ = {.file = mapping->file, .offset = mapping->offset + word.address - mapping->start};
  return key_;
}

void Futexes::add_waiter(Thread& thread, Futex futex, std::uint32_t value, std::uint32_t bits) {
  waiters_[thread.number] = {.thread = &thread, .futex = futex, .value = value, .bits = bits};
}

bool Futexes::waits_at(Waiter& waiter, const Thread& waker, Futex futex, LazyKey& key) {
  if (waiter.thread->process == waker.process && waiter.futex.word.address == futex.word.address) return true;
  if (!futex.is_shared || !waiter.futex.is_shared) return false;
  if (waiter.futex.word.address % kPageBytes != futex.word.address % kPageBytes) return false;
  const std::optional<SharedKey>& wanted = key.of(waker, futex.word);
  return wanted && waiter.key.of(*waiter.thread, waiter.futex.word) == wanted;
}

void Futexes::release(const Waiter& waiter) {
  waiter.thread->wait.reset();
  waiter.thread->set_result(0);
}

long Futexes::wake(const Thread& waker, Futex futex, long max_waiters, std::uint32_t bits) {
  long woken = 0;
  LazyKey key;
  for (auto entry = waiters_.begin(); entry != waiters_.end() && woken < max_waiters;) {
    Waiter& waiter = entry->second;
    if ((waiter.bits & bits) == 0 || !waits_at(waiter, waker, futex, key)) {
      ++entry;
      continue;
    }
    release(waiter);
    entry = waiters_.erase(entry);
    ++woken;
  }
  return woken;
}

void Futexes::thread_ended(const Thread& ended) {
  remove_waiter(ended);
  std::erase_if(waiters_, [&](const auto& entry) {
    const Waiter& waiter = entry.second;
    if (waiter.thread->process != ended.process && !waiter.futex.is_shared) return false;
    std::uint32_t value = waiter.value;
    waiter.thread->memory().try_read(waiter.futex.word.template as<char>(), &value, sizeof value);
    if (value != waiter.value) release(waiter);
    return value != waiter.value;
  });
}

}  // namespace sim::kernel
