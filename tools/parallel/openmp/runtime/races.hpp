// The race detector: vector clocks, and for each word of memory the accesses that a later one could race with.
//
// Two accesses race if they overlap, one writes, one is not atomic, and neither happened before the other. An access is forgotten
// when a later one stands in for it: whatever would race with the old one then races with the new one. So the first race of a run
// is always found. To find the later ones too, keep_every_place() lets an access stand in only for those of its own instruction.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <deque>
#include <memory>
#include <unordered_map>
#include <utility>
#include <vector>

namespace omp {

class Clock {
 public:
  std::uint32_t at(std::uint32_t slot) const { return slot < times_.size() ? times_[slot] : 0; }
  void set(std::uint32_t slot, std::uint32_t time) {
    if (slot >= times_.size()) times_.resize(slot + 1);
    times_[slot] = time;
  }
  void join(const Clock& other) {
    if (times_.empty()) {
      times_ = other.times_;
      return;
    }
    if (times_.size() < other.times_.size()) times_.resize(other.times_.size());
    for (std::size_t i = 0; i < other.times_.size(); ++i) times_[i] = std::max(times_[i], other.times_[i]);
  }
  void clear() { times_.clear(); }
  bool empty() const { return times_.empty(); }

 private:
  std::vector<std::uint32_t> times_;
};

/// Something that runs in sequence: a thread of a team, or a task.
struct Strand {
  Clock clock;
  std::uint32_t slot = 0;
  std::uint64_t epoch = 0;  ///< its slot, above its own time

  void set_time(std::uint32_t time) {
    clock.set(slot, time);
    epoch = std::uint64_t{slot} << 32U | time;
  }
  /// All that it did so far happens before whatever acquires `into`.
  void release(Clock& into) {
    into.join(clock);
    set_time(clock.at(slot) + 1);
  }
  void acquire(const Clock& from) { clock.join(from); }
};

/// Gives strands their places in the clocks, so that clocks do not grow with the number of tasks.
class Slots {
 public:
  /// With more than `most_idle` unused slots, a strand may inherit from one that it is not ordered after. That can hide a race.
  explicit Slots(std::size_t most_idle = 256) : most_idle_(most_idle) {}

  /// The clock of `strand` already has all that it is ordered after.
  void begin(Strand& strand) {
    const auto known =
        std::find_if(idle_.rbegin(), idle_.rend(), [&](const Idle& it) { return strand.clock.at(it.slot) >= it.time; });
    Idle taken{.slot = made_, .time = 0};
    if (known != idle_.rend()) {
      taken = *known;
      idle_.erase(std::next(known).base());
    } else if (idle_.size() > most_idle_) {
      taken = idle_.front();
      idle_.pop_front();
    } else {
      ++made_;
    }
    strand.slot = taken.slot;
    strand.set_time(taken.time + 1);
  }
  /// From now on the strand does nothing, and others may acquire its clock.
  void end(const Strand& strand) { idle_.push_back({.slot = strand.slot, .time = strand.clock.at(strand.slot)}); }

 private:
  struct Idle {
    std::uint32_t slot;
    std::uint32_t time;
  };
  std::deque<Idle> idle_;
  std::uint32_t made_ = 0;
  std::size_t most_idle_;
};

inline constexpr unsigned kRead = 0;
inline constexpr unsigned kWrite = 1;
inline constexpr unsigned kAtomic = 2;  ///< added to one of these
inline constexpr unsigned kFree = 4;    ///< added to kWrite, for the report

/// An access, as a report names it.
struct Access {
  std::uint64_t pc;  ///< below 2^48
  std::uint32_t thread;
  std::uint32_t callers;
  unsigned kind;
};

struct Race {
  Access earlier{};
  std::uintptr_t address = 0;
};

class Shadow {
 public:
  /// Records an access, and calls `report` with a Race for each earlier one that it races with.
  template <class Report>
  void add(const Strand& by, std::uintptr_t address, std::size_t size, const Access& access, const Report& report) {
    for (const std::uintptr_t end = address + size; address < end; address = (address | 7U) + 1)
      add_to_word(by, address >> 3U, bytes_of(address, end), access, report);
  }

  /// The same for the common cases, which need no clock: nobody else has touched the word. False: call add().
  [[gnu::always_inline]] bool add_quickly(const Strand& by, std::uintptr_t address, unsigned size, const Access& access) {
    const std::uintptr_t number = address >> (3 + kPageBits);
    const Recent& recent = recent_[number % kRecentPages];
    const unsigned bytes = ((1U << size) - 1) << (address & 7U);
    if (recent.number != number || bytes > 0xFFU || every_place_) return false;
    Record& head = (*recent.page)[(address >> 3U) % kPageWords];
    if (head.stamp == (generation_ | by.epoch)) {
      if ((bytes & ~unsigned{head.bytes}) == 0 && stands_in(head.kind, access.kind)) return true;
      if (head.next != 0) return false;
      if ((head.bytes & ~bytes) != 0 || !stands_in(access.kind, head.kind)) {
        if (!same_place(head, record_of(by, access, bytes))) return false;
        head.bytes = static_cast<std::uint8_t>(head.bytes | bytes);
        return true;
      }
    } else if (!stale(head)) {
      return false;
    }
    head = record_of(by, access, bytes);
    return true;
  }

  /// As add(), but beyond the first `most` bytes only where an access has been, so that freeing a huge block needs no memory.
  template <class Report>
  void add_sparsely(const Strand& by, std::uintptr_t address, std::size_t size, std::size_t most, const Access& access,
                    const Report& report) {
    const std::uintptr_t dense_end = address + most;
    for (const std::uintptr_t end = address + size; address < end; address = end_of_page(address)) {
      if (address < dense_end || find(address >> (3 + kPageBits)) != nullptr)
        add(by, address, std::min(end, end_of_page(address)) - address, access, report);
    }
  }

  /// The memory begins a new life.
  void forget(std::uintptr_t address, std::size_t size) {
    for (const std::uintptr_t end = address + size; address < end;) {
      const std::uintptr_t stop = std::min(end, end_of_page(address));
      Page* page = find(address >> (3 + kPageBits));
      for (; page != nullptr && address < stop; address = (address | 7U) + 1) {
        Record& head = (*page)[(address >> 3U) % kPageWords];
        if (stale(head)) continue;
        for (Record* it = &head; it != nullptr; it = after(*it)) take_bytes(*it, bytes_of(address, end));
        if (head.bytes == 0 && head.next == 0) head.stamp = 0;
      }
      address = stop;
    }
  }

  /// All accesses so far happen before all later ones, as at a barrier of the only team.
  void forget_all() {
    made_ = 1;
    unused_ = 0;
    generation_ += kGeneration;
    if (generation_ != 0) return;
    for (auto& [number, page] : pages_) page.fill({});
    generation_ = kGeneration;
  }

  void keep_every_place() { every_place_ = true; }

 private:
  static constexpr unsigned kPageBits = 11;
  static constexpr std::size_t kPageWords = std::size_t{1} << kPageBits;
  static constexpr std::size_t kRecentPages = 1 << 12;
  static constexpr std::uint32_t kBlock = 1U << 14U;
  static constexpr std::uint64_t kGeneration = std::uint64_t{1} << 48U;

  struct Record {
    std::uint64_t stamp;  // the generation above Strand::epoch. Memory for clocks runs out before 65,536 strands live at once
    std::uint32_t pc_low;
    std::uint16_t pc_high;
    std::uint8_t kind;
    std::uint8_t bytes;
    std::uint32_t origin;  // the callers above the thread
    std::uint32_t next;    // in `blocks_`; 0 ends the list
  };
  static constexpr unsigned kThreadBits = 12;
  using Page = std::array<Record, kPageWords>;  // for each word, the head of its list: the record that was used last
  struct Recent {
    std::uintptr_t number = UINTPTR_MAX;
    Page* page = nullptr;
  };

  /// One bit for each byte of the word of `address`, from there to before `end`.
  static unsigned bytes_of(std::uintptr_t address, std::uintptr_t end) {
    return (((1U << std::min<std::uintptr_t>(end - address, 8)) - 1) << (address & 7U)) & 0xFFU;
  }
  static std::uintptr_t end_of_page(std::uintptr_t address) { return (address | (8 * kPageWords - 1)) + 1; }
  static bool stands_in(unsigned a, unsigned b) { return (a & kWrite) >= (b & kWrite) && (a & kAtomic) <= (b & kAtomic); }
  static bool conflict(unsigned a, unsigned b) { return ((a | b) & kWrite) != 0 && (a & b & kAtomic) == 0; }
  static bool same_instruction(const Record& a, const Record& b) { return a.pc_low == b.pc_low && a.pc_high == b.pc_high; }
  static bool same_place(const Record& a, const Record& b) {
    return same_instruction(a, b) && a.kind == b.kind && a.origin == b.origin;
  }
  static void take_bytes(Record& from, unsigned bytes) { from.bytes = static_cast<std::uint8_t>(from.bytes & ~bytes); }
  static void move_to_front(Record& head, Record& it) {
    std::swap(head, it);
    std::swap(head.next, it.next);
  }
  static Access access_of(const Record& it) {
    return {.pc = std::uint64_t{it.pc_high} << 32U | it.pc_low,
            .thread = it.origin % (1U << kThreadBits),
            .callers = it.origin >> kThreadBits,
            .kind = it.kind};
  }

  Record record_of(const Strand& by, const Access& access, unsigned bytes) const {
    return {.stamp = generation_ | by.epoch,
            .pc_low = static_cast<std::uint32_t>(access.pc),
            .pc_high = static_cast<std::uint16_t>(access.pc >> 32U),
            .kind = static_cast<std::uint8_t>(access.kind),
            .bytes = static_cast<std::uint8_t>(bytes),
            .origin = access.callers << kThreadBits | access.thread,
            .next = 0};
  }
  /// Whether a head, and so its list, is from before forget_all().
  bool stale(const Record& head) const { return head.stamp < generation_; }
  Record& record(std::uint32_t n) { return (*blocks_[n / kBlock])[n % kBlock]; }

  /// The next record of a list. It recycles those that have no bytes left.
  Record* after(Record& it) {
    while (it.next != 0) {
      const std::uint32_t n = it.next;
      Record& next = record(n);
      if (next.bytes != 0) return &next;
      it.next = next.next;
      next.next = std::exchange(unused_, n);
    }
    return nullptr;
  }

  Page* find(std::uintptr_t number) {
    Recent& recent = recent_[number % kRecentPages];
    if (recent.number == number) return recent.page;
    const auto found = pages_.find(number);
    if (found == pages_.end()) return nullptr;
    recent = {.number = number, .page = &found->second};
    return recent.page;
  }
  std::uint32_t new_record() {
    if (const std::uint32_t n = unused_; n != 0) {
      unused_ = record(n).next;
      return n;
    }
    if (made_ / kBlock == blocks_.size()) blocks_.push_back(std::make_unique<std::array<Record, kBlock>>());
    return made_++;
  }

  template <class Report>
  void add_to_word(const Strand& by, std::uintptr_t word, unsigned bytes, const Access& access, const Report& report) {
    Page* page = find(word >> kPageBits);
    Record& head = (page != nullptr ? *page : pages_[word >> kPageBits])[word % kPageWords];
    if (stale(head)) {
      head = record_of(by, access, bytes);
      return;
    }
    const Record fresh = record_of(by, access, bytes);
    Record* twin = nullptr;
    for (Record* old = &head; old != nullptr; old = after(*old)) {
      const bool current = old->stamp == fresh.stamp;
      const bool alike = current && same_place(*old, fresh);
      const bool covers = (fresh.bytes & ~unsigned{old->bytes}) == 0 && stands_in(old->kind, fresh.kind);
      if (covers && (every_place_ ? alike : current)) return move_to_front(head, *old);
      if (alike) twin = old;
      const unsigned common = old->bytes & fresh.bytes;
      if (common == 0 || alike) continue;
      if (static_cast<std::uint32_t>(old->stamp) > by.clock.at(static_cast<std::uint16_t>(old->stamp >> 32U))) {
        if (conflict(old->kind, fresh.kind))
          report(Race{.earlier = access_of(*old), .address = word * 8 + static_cast<unsigned>(__builtin_ctz(common))});
      } else if (stands_in(fresh.kind, old->kind) && (!every_place_ || (!current && same_instruction(*old, fresh)))) {
        take_bytes(*old, common);
      }
    }
    if (twin != nullptr) {
      twin->bytes = static_cast<std::uint8_t>(twin->bytes | fresh.bytes);
      return move_to_front(head, *twin);
    }
    const std::uint32_t next = head.bytes == 0 ? head.next : new_record();
    if (head.bytes != 0) record(next) = head;
    head = record_of(by, access, bytes);
    head.next = next;
  }

  std::uint64_t generation_ = kGeneration;
  bool every_place_ = false;
  std::uint32_t made_ = 1;
  std::uint32_t unused_ = 0;
  std::unordered_map<std::uintptr_t, Page> pages_;
  std::vector<std::unique_ptr<std::array<Record, kBlock>>> blocks_;
  std::array<Recent, kRecentPages> recent_{};
};

}  // namespace omp
