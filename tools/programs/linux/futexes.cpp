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
  remove_waiter(thread);
  waiters_[thread.number] = {.thread = &thread, .futex = futex, .value = value, .bits = bits};
  addresses_.emplace(futex.word.address, thread.number);
}

void Futexes::remove_waiter(const Thread& thread) {
  const auto entry = waiters_.extract(thread.number);
  if (!entry.empty()) addresses_.erase({entry.mapped().futex.word.address, thread.number});
}

void Futexes::clear() {
  waiters_.clear();
  addresses_.clear();
}

bool Futexes::waits_at(Waiter& waiter, const Thread& waker, Futex futex, LazyKey& key) {
  if (waiter.thread->process == waker.process && waiter.futex.word.address == futex.word.address) return true;
  if (!futex.is_shared || !waiter.futex.is_shared) return false;
  if (waiter.futex.word.address % kPageBytes != futex.word.address % kPageBytes) return false;
  const std::optional<SharedKey>& wanted = key.of(waker, futex.word);
  return wanted && waiter.key.of(*waiter.thread, waiter.futex.word) == wanted;
}

void Futexes::release(const Waiter& waiter) {
  Thread& thread = *waiter.thread;
  sleepers_.rouse(thread);
  thread.wait.reset();
  thread.set_result(0);
  remove_waiter(thread);
}

std::vector<Futexes::Waiter*> Futexes::candidates_for(Futex futex) {
  std::vector<Waiter*> candidates;
  if (futex.is_shared) {
    for (auto& [number, waiter] : waiters_) candidates.push_back(&waiter);
    return candidates;
  }
  const std::uint64_t address = futex.word.address;
  for (auto entry = addresses_.lower_bound({address, 0}); entry != addresses_.end() && entry->first == address; ++entry)
    candidates.push_back(&waiters_.at(entry->second));
  return candidates;
}

long Futexes::wake(const Thread& waker, Futex futex, long max_waiters, std::uint32_t bits) {
  long woken = 0;
  LazyKey key;
  for (Waiter* waiter : candidates_for(futex)) {
    if (woken == max_waiters) break;
    if ((waiter->bits & bits) == 0 || !waits_at(*waiter, waker, futex, key)) continue;
    release(*waiter);
    ++woken;
  }
  return woken;
}

void Futexes::thread_ended(const Thread& ended) {
  remove_waiter(ended);
  std::map<const Process*, std::vector<const Waiter*>> by_process;
  for (const auto& [number, waiter] : waiters_) {
    if (waiter.thread->process == ended.process || waiter.futex.is_shared) by_process[waiter.thread->process].push_back(&waiter);
  }
  for (const auto& [process, waiters] : by_process) release_changed(waiters);
}

void Futexes::release_changed(const std::vector<const Waiter*>& waiters) {
  std::vector<Ptr<std::uint32_t>> words;
  words.reserve(waiters.size());
  for (const Waiter* waiter : waiters) words.push_back(waiter->futex.word);
  const std::vector<std::optional<std::uint32_t>> values = waiters.front()->thread->memory().try_read_words(words);
  for (std::size_t i = 0; i < waiters.size(); ++i) {
    if (values[i] && *values[i] != waiters[i]->value) release(*waiters[i]);
  }
}

}  // namespace sim::kernel
