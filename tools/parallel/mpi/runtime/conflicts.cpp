#include "tools/parallel/mpi/runtime/conflicts.hpp"

#include <set>

#include "tools/parallel/mpi/runtime/threads.hpp"

namespace faultline::mpi {

namespace {

/// The copies are compared in each call that communicates.
constexpr MPI_Aint kMostCopiedBytes = 256 << 10;
/// A receive may name far more elements than it will get.
constexpr MPI_Aint kMostParts = 1 << 22;

struct Memory {
  VectorClock clock;
  std::array<Intervals<Loan::Lent>, 2> loans;  // of buffers that MPI reads, and of those that it writes
  Intervals<Exposure*> windows;
  std::vector<Exposure*> copied;
  MPI_Aint copied_bytes = 0;
  Shadow shadow;
  Range watched;
  std::set<std::pair<std::uint64_t, std::uint64_t>> reported;
};
Memory& memory() { return the<Memory>(); }

void watch(const Range& range) {
  Range& watched = memory().watched;
  watched = watched.bytes() == 0 ? range : Range{std::min(watched.begin, range.begin), std::max(watched.end, range.end)};
  watch_memory(watched.begin, watched.end);
}

void stop_watching_if_idle() {
  Memory& all = memory();
  if (!all.loans[0].empty() || !all.loans[1].empty() || !all.windows.empty()) return;
  all.watched = {};
  watch_memory(0, 0);
}

Ranges parts_to_check(const Buffer& buffer) {
  if (buffer.type->dense() || buffer.count * std::ssize(buffer.type->blocks) <= kMostParts) return buffer.parts();
  not_checked("overlaps of a buffer", "it has more than 4 million separate parts");
  return {};
}

Ranges parts_to_check(const std::vector<Buffer>& buffers) {
  Ranges all;
  for (const Buffer& buffer : buffers) {
    const Ranges parts = parts_to_check(buffer);
    all.insert(all.end(), parts.begin(), parts.end());
  }
  return all;
}

/// Calls f(loan, whether MPI writes it) for those within these bounds that forbid such an access.
template <class F>
void each_loan_against(const Range& bounds, bool writes, F f) {
  for (const bool written : {true, false}) {
    if (!written && !writes) continue;
    memory().loans[written ? 1 : 0].each_overlapping(bounds, [&](const Range&, Loan::Lent& loan) {
      if (loan.bytes.empty()) loan.bytes = united(parts_to_check(loan.buffer));
      f(loan, written);
    });
  }
}

void report_use_of_loan(const Loan::Lent& loan, bool written, const std::string& use, std::uint64_t site) {
  if (!first_report(loan.call.site, site)) return;
  if (std::string_view(loan.call.function) == "MPI_Buffer_attach")
    return report(Promise::buffers_untouched, use + " the buffer of " + loan.call.text() + ", which is not detached");
  report(Promise::buffers_untouched,
         use + " the " + (written ? "receive" : "send") + " buffer of " + loan.call.text() + ", which is not complete");
}

Access::Moment this_moment() {
  const auto rank = static_cast<std::uint32_t>(self().rank);
  return {.rank = rank, .tick = memory().clock.at(rank)};
}

Shadow::Known local_access(const char* function, std::uint64_t site, bool writes) {
  return std::make_shared<Access>(Access{
      .function = function, .site = site, .rank = this_moment().rank, .writes = writes, .local = true, .end = this_moment()});
}

void add_to_shadow(const Range& range, const Shadow::Known& access, const VectorClock& clock) {
  const std::optional<Shadow::Race> race = memory().shadow.add(range, access, clock);
  if (!race || !first_report(race->earlier->site, access->site)) return;
  const Exposure& window = *exposure_in(race->range);
  const Access& earlier = *race->earlier;
  const bool atomic = earlier.element != 0 && access->element != 0;
  report(Promise::race_free, "has a race on byte " + to_string(std::max<MPI_Aint>(race->range.begin - window.range.begin, 0)) +
                                 " of the window of " + window.call.text() + "; " + access_text(earlier) + "; " +
                                 access_text(*access) + "; " +
                                 (atomic ? "they are atomic only with the same datatype and operator"
                                         : "nothing completes the one before the other begins"));
}

/// The access, if the buffer has bytes in a window.
Shadow::Known touch_windows(const Buffer& buffer, bool writes, const Here& call) {
  if (memory().windows.empty() || exposure_in(buffer.bounds()) == nullptr) return nullptr;
  Shadow::Known access = local_access(call.function, call.site, writes);
  for (const Range& part : parts_to_check(buffer)) {
    memory().windows.each_overlapping(
        part, [&](const Range& window, const Exposure*) { add_to_shadow(part.within(window), access, memory().clock); });
  }
  return access;
}

void notice_stores_in(Exposure& window) {
  const std::string_view now(window.range.memory(), window.copy.size());
  if (now == window.copy) return;
  const Shadow::Known store = local_access("a store before the call", self().here.site, true);
  for (std::size_t at = 0; at < now.size(); ++at) {
    const std::size_t begin = at;
    while (at < now.size() && now[at] != window.copy[at]) ++at;
    if (at > begin)
      add_to_shadow({window.range.begin + static_cast<MPI_Aint>(begin), window.range.begin + static_cast<MPI_Aint>(at)}, store,
                    memory().clock);
  }
  window.copy = now;
}

}  // namespace

void start_clock() { memory().clock.tick(self().rank); }

VectorClock stamp() {
  if (memory().clock.empty()) return {};
  notice_stores();
  VectorClock now = memory().clock;
  memory().clock.tick(self().rank);
  return now;
}

void learn(const VectorClock& clock) {
  notice_stores();
  memory().clock.join(clock);
}

bool first_report(std::uint64_t site, std::uint64_t other_site) {
  return memory().reported.emplace(std::minmax(site, other_site)).second;
}

void check_written_once(const std::vector<Buffer>& writes) {
  if (writes.empty() || (writes.size() == 1 && writes[0].type->dense())) return;
  Ranges parts = parts_to_check(writes);
  std::sort(parts.begin(), parts.end());
  if (std::adjacent_find(parts.begin(), parts.end(), [](const Range& a, const Range& b) { return a.overlaps(b); }) == parts.end())
    return;
  for (std::size_t later = 1; later < writes.size(); ++later) {
    for (std::size_t earlier = 0; earlier < later; ++earlier) {
      if (!overlap({writes[earlier]}, {writes[later]})) continue;
      throw Mistake{MPI_ERR_BUFFER, "with a receive buffer whose parts " + to_string(earlier) + " and " + to_string(later) +
                                        " overlap, but no place may be written twice"};
    }
  }
  throw Mistake{MPI_ERR_TYPE, "with a receive datatype whose elements overlap, but no place may be written twice"};
}

bool overlap(const std::vector<Buffer>& some, const std::vector<Buffer>& others) {
  if (some.size() == 1 && others.size() == 1 && !some[0].bounds().overlaps(others[0].bounds())) return false;
  const Ranges bytes = united(parts_to_check(some));
  const Ranges parts = parts_to_check(others);
  return std::any_of(parts.begin(), parts.end(), [&](const Range& part) { return overlaps_any(bytes, part); });
}

void check_against_loans(const Buffer& buffer, bool writes, const Here& call) {
  if (buffer.bytes() == 0) return;
  Ranges parts;
  each_loan_against(buffer.bounds(), writes, [&](const Loan::Lent& loan, bool written) {
    if (parts.empty()) parts = parts_to_check(buffer);
    if (std::none_of(parts.begin(), parts.end(), [&](const Range& part) { return overlaps_any(loan.bytes, part); })) return;
    report_use_of_loan(loan, written, "calls " + call.text() + (writes ? ", which writes to" : ", which reads"), call.site);
  });
}

void use_buffer(const Buffer& buffer, bool writes, const Here& call) { touch_windows(buffer, writes, call); }

void use_at_once(const Buffer& buffer, bool writes) {
  check_against_loans(buffer, writes, self().here);
  use_buffer(buffer, writes, self().here);
  note_thread_access(buffer, writes);
}

Loan::Loan(const Buffer& buffer, bool writes, const Here& call) : writes_(writes) {
  if (buffer.bytes() == 0) return;
  access_ = touch_windows(buffer, writes, call);
  if (access_) access_->end.reset();
  handle_ = memory().loans[writes ? 1 : 0].add(buffer.bounds(), {.buffer = buffer, .call = call});
  watch(buffer.bounds());
}

Loan::Loan(Loan&& other) noexcept
    : writes_(other.writes_), handle_(std::exchange(other.handle_, std::nullopt)), access_(std::move(other.access_)) {}

Loan::~Loan() {
  if (access_) access_->end = this_moment();
  if (!handle_) return;
  memory().loans[writes_ ? 1 : 0].remove(*handle_);
  stop_watching_if_idle();
}

Exposure::Exposure(const Range& bytes, const Here& by) : range(bytes), call(by), handle_(memory().windows.add(bytes, this)) {
  if (range.bytes() == 0) return;
  watch(range);
  if (instrumented()) return;
  const bool fits = memory().copied_bytes + range.bytes() <= kMostCopiedBytes;
  not_checked(
      fits ? "races of loads with one-sided calls" : "races of loads and stores with one-sided calls",
      fits ? "build with `simulate cc --instrument`" : "windows have more than 256 KiB; build with `simulate cc --instrument`");
  if (!fits) return;
  copy.assign(range.memory(), range.bytes());
  memory().copied.push_back(this);
  memory().copied_bytes += range.bytes();
}

Exposure::~Exposure() {
  forget_ended();
  memory().windows.remove(handle_);
  std::erase(memory().copied, this);
  memory().copied_bytes -= std::ssize(copy);
  stop_watching_if_idle();
}

void Exposure::forget_ended() const { memory().shadow.forget(range, memory().clock); }

const Exposure* exposure_in(const Range& range) {
  const Exposure* found = nullptr;
  memory().windows.each_overlapping(range, [&](const Range& bytes, const Exposure* window) {
    if (bytes.bytes() > 0) found = window;
  });
  return found;
}

void touch_window(const Ranges& ranges, const Shadow::Known& access, const VectorClock& clock) {
  for (const Range& range : ranges) add_to_shadow(range, access, clock);
}

void note_written(const Range& range) {
  memory().windows.each_overlapping(range, [&](const Range& bytes, Exposure* window) {
    const Range part = range.within(bytes);
    if (!window->copy.empty()) std::memcpy(window->copy.data() + (part.begin - bytes.begin), part.memory(), part.bytes());
  });
}

void notice_stores() {
  if (!std::exchange(self().may_have_stored, false)) return;
  for (Exposure* window : memory().copied) notice_stores_in(*window);
}

void see_access(const Range& range, bool writes, std::uint64_t site) {
  each_loan_against(range, writes, [&](const Loan::Lent& loan, bool written) {
    if (overlaps_any(loan.bytes, range))
      report_use_of_loan(loan, written, (writes ? "stores" : "loads") + site_mark(site) + (writes ? " to" : " from"), site);
  });
  memory().windows.each_overlapping(range, [&](const Range& bytes, const Exposure* window) {
    if (writes || !window->polled)
      add_to_shadow(range.within(bytes), local_access(writes ? "a store" : "a load", site, writes), memory().clock);
  });
}

std::string access_text(const Access& access) {
  return "rank " + to_string(access.rank) + (access.writes ? " writes in " : " reads in ") + access.function +
         site_mark(access.site);
}

}  // namespace faultline::mpi
