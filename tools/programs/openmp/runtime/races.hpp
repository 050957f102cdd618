// The race detector: vector clocks, and for each word of memory the accesses that a later one could race with.
//
// Two accesses race if they overlap, one writes, one is not atomic, and neither happened before the other. An access is forgotten
// when a later one stands in for it: whatever would race with the old one then races with the new one. So the first race of a run
// is always found.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <deque>
#include <memory>
#include <unordered_map>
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

  /// All that it did so far happens before whatever acquires `into`.
  void release(Clock& into) {
    into.join(clock);
    clock.set(slot, clock.at(slot) + 1);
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
    strand.clock.set(taken.slot, taken.time + 1);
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
  /// Records an access. If it races with an earlier one, `race` says with which, and the result is false.
  [[gnu::always_inline]] bool add(const Strand& by, std::uintptr_t address, std::size_t size, const Access& access, Race& race) {
    for (const std::uintptr_t end = address + size; address < end; address = (address | 7U) + 1) {
      if (!add_to_word(by, address >> 3U, bytes_of(address, end), access, race)) return false;
    }
    return true;
  }

  /// The memory begins a new life.
  void forget(std::uintptr_t address, std::size_t size) {
    if (growing_) return;  // its own tables are freed, which no program has touched
    for (const std::uintptr_t end = address + size; address < end;) {
      const std::uintptr_t number = address >> (3 + kPageBits);
      const std::uintptr_t stop = std::min(end, (number + 1) << (3 + kPageBits));
      Page* page = find(number);
      for (; page != nullptr && address < stop; address = (address | 7U) + 1) {
        for (std::uint32_t* link = &(*page)[(address >> 3U) % kPageWords]; *link != 0;)
          link = without(link, bytes_of(address, end));
      }
      address = stop;
    }
  }

 private:
  static constexpr unsigned kPageBits = 12;
  static constexpr std::size_t kPageWords = std::size_t{1} << kPageBits;
  static constexpr std::uint32_t kBlock = 1U << 14U;
  using Page = std::array<std::uint32_t, kPageWords>;  // for each word, its newest record

  struct Record {
    std::uint64_t place;  // the thread above the pc
    std::uint32_t callers;
    std::uint32_t next;
    std::uint32_t time;
    std::uint16_t slot;  // memory for the clocks runs out before 65,536 strands live at once
    std::uint8_t kind;
    std::uint8_t bytes;
  };
  struct Recent {
    std::uintptr_t number = 0;
    Page* page = nullptr;
  };

  /// One bit for each byte of the word of `address`, from there to before `end`.
  static unsigned bytes_of(std::uintptr_t address, std::uintptr_t end) {
    return (((1U << std::min<std::uintptr_t>(end - address, 8)) - 1) << (address & 7U)) & 0xFFU;
  }
  Record& record(std::uint32_t n) { return (*blocks_[n / kBlock])[n % kBlock]; }

  Page* find(std::uintptr_t number) {
    Recent& recent = recent_[number % recent_.size()];
    if (recent.number == number) return recent.page;
    const auto found = pages_.find(number);
    recent = {.number = number, .page = found == pages_.end() ? nullptr : &found->second};
    return recent.page;
  }
  [[gnu::noinline]] Page* add_page(std::uintptr_t number) {
    growing_ = true;
    Page* page = &pages_[number];
    growing_ = false;
    recent_[number % recent_.size()] = {.number = number, .page = page};
    return page;
  }
  std::uint32_t new_record() {
    if (const std::uint32_t n = unused_; n != 0) {
      unused_ = record(n).next;
      return n;
    }
    if (made_ / kBlock == blocks_.size()) {
      growing_ = true;
      blocks_.push_back(std::make_unique<std::array<Record, kBlock>>());
      growing_ = false;
    }
    return made_++;
  }

  /// Takes bytes from the record behind `link`. Returns the link to the record after it.
  std::uint32_t* without(std::uint32_t* link, unsigned bytes) {
    Record& it = record(*link);
    it.bytes = static_cast<std::uint8_t>(it.bytes & ~bytes);
    if (it.bytes != 0) return &it.next;
    const std::uint32_t n = *link;
    *link = it.next;
    it.next = unused_;
    unused_ = n;
    return link;
  }

  [[gnu::always_inline]] bool add_to_word(const Strand& by, std::uintptr_t word, unsigned bytes, const Access& access, Race& race) {
    Page* page = find(word >> kPageBits);
    std::uint32_t& first = (*(page != nullptr ? page : add_page(word >> kPageBits)))[word % kPageWords];
    const std::uint32_t time = by.clock.at(by.slot);
    const auto stands_in = [](unsigned a, unsigned b) { return (a & kWrite) >= (b & kWrite) && (a & kAtomic) <= (b & kAtomic); };
    const std::uint64_t place = std::uint64_t{access.thread} << 48U | access.pc;
    Record* twin = nullptr;
    for (std::uint32_t* link = &first; *link != 0;) {
      Record& old = record(*link);
      const bool current = old.slot == by.slot && old.time == time;
      if (current && (bytes & ~unsigned{old.bytes}) == 0 && stands_in(old.kind, access.kind)) return true;
      const unsigned common = old.bytes & bytes;
      const bool ordered = old.time <= by.clock.at(old.slot);
      if (common != 0 && !ordered && ((old.kind | access.kind) & kWrite) != 0 && (old.kind & access.kind & kAtomic) == 0) {
        race = {.earlier = {.pc = old.place << 16U >> 16U,
                            .thread = static_cast<std::uint32_t>(old.place >> 48U),
                            .callers = old.callers,
                            .kind = old.kind},
                .address = word * 8 + static_cast<unsigned>(__builtin_ctz(common))};
        return false;
      }
      const bool alike = current && old.kind == access.kind && old.place == place && old.callers == access.callers;
      if (alike) twin = &old;
      link = !alike && ordered && stands_in(access.kind, old.kind) ? without(link, bytes) : &old.next;
    }
    if (twin != nullptr) {
      twin->bytes = static_cast<std::uint8_t>(twin->bytes | bytes);
      return true;
    }
    const std::uint32_t n = new_record();
    record(n) = {.place = place,
                 .callers = access.callers,
                 .next = first,
                 .time = time,
                 .slot = static_cast<std::uint16_t>(by.slot),
                 .kind = static_cast<std::uint8_t>(access.kind),
                 .bytes = static_cast<std::uint8_t>(bytes)};
    first = n;
    return true;
  }

  std::array<Recent, 1024> recent_{};
  std::unordered_map<std::uintptr_t, Page> pages_;
  std::vector<std::unique_ptr<std::array<Record, kBlock>>> blocks_;
  std::uint32_t made_ = 1;  // 0 ends a list
  std::uint32_t unused_ = 0;
  bool growing_ = false;
};

}  // namespace omp
