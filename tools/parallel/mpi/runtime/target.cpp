// The target's side of one-sided calls: its memory, its lock, and its exposure epochs.
#include <cassert>

#include "tools/parallel/mpi/runtime/threads.hpp"
#include "tools/parallel/mpi/runtime/windows.hpp"

namespace faultline::mpi {

namespace {

std::string read_ranges(const Ranges& ranges) {
  std::string out;
  for (const Range& range : ranges) out.append(range.memory(), range.bytes());
  return out;
}

void write_ranges(const Ranges& ranges, std::string_view data) {
  for (const Range& range : ranges) {
    data.remove_prefix(data.copy(range.memory(), range.bytes()));
    note_written(range);
  }
}

Shadow::Known access_of(const Asked& asked, const Ranges& ranges) {
  auto access = std::make_shared<Access>(Access{.function = asked.call.function,
                                                .site = asked.call.site,
                                                .rank = asked.world_rank,
                                                .writes = asked.topic != Topic::get && asked.op != MPI_NO_OP});
  if (asked.ends_alone && !access->writes) access->end = asked.answered();
  if (asked.basic == nullptr || ranges.empty()) return access;
  const Type& basic = *types()[asked.basic];
  access->element = reinterpret_cast<std::uintptr_t>(asked.basic) << 8U | ranges[0].begin % basic.alignment;
  if (asked.op != MPI_NO_OP) access->op = reinterpret_cast<std::uintptr_t>(asked.op);
  return access;
}

}  // namespace

void Target::serve(const Asked& asked) {
  switch (asked.topic) {
    case Topic::flush:
    case Topic::flush_reads: end_accesses(asked.member, asked.answered(), asked.topic == Topic::flush_reads); return asked.answer();
    case Topic::lock: wanting_lock_.push_back(asked); return grant_locks();
    case Topic::unlock: return unlock(asked);
    case Topic::await_post:
      if (const auto posted = posted_.extract(asked.member)) return asked.answer(posted.mapped());
      starting_.insert_or_assign(asked.member, asked);
      return;
    default: return access(asked);
  }
}

// The origin has checked the bounds, unless the window is dynamic.
Ranges Target::addresses_of(const Asked& asked) const {
  Ranges out;
  for (const Range& offsets : asked.ranges) {
    const Range range{base + offsets.begin, base + offsets.end};
    const auto holds = [&](const Exposure& part) { return range.within(part.range) == range; };
    if (std::none_of(memory.begin(), memory.end(), holds)) {
      fail(Promise::arguments_valid,
           "has not attached the memory that rank " + to_string(asked.world_rank) + " names in " + asked.call.text());
    }
    out.push_back(range);
  }
  return out;
}

void Target::access(const Asked& asked) {
  const Ranges ranges = addresses_of(asked);
  const Shadow::Known access = access_of(asked, ranges);
  touch_window(ranges, access, asked.clock);
  if (!access->end) running_[asked.member].push_back(access);
  if (asked.topic == Topic::get) return asked.answer({}, read_ranges(ranges));
  if (access->writes) {
    if (const auto promise = no_put_.find(asked.number); promise != no_put_.end()) {
      fail(Promise::arguments_valid, "calls " + promise->second.text() + " with MPI_MODE_NOPUT, but " + access_text(*access));
    }
    written_.join(asked.clock);
    if (unobserved_.size() == unobserved_.capacity()) std::erase_if(unobserved_, [](const auto& it) { return it.expired(); });
    unobserved_.push_back(access);
  }
  if (asked.topic == Topic::put) return write_ranges(ranges, asked.data.at(0).view());

  std::string old = read_ranges(ranges);
  if (asked.topic == Topic::compare_and_swap) {
    if (old == asked.data.at(1).view()) write_ranges(ranges, asked.data[0].view());
  } else if (asked.op != MPI_NO_OP) {
    const std::string_view given = asked.data.at(0).view();
    assert(given.size() <= old.size());
    write_ranges(ranges, asked.op == MPI_REPLACE ? std::string(given)
                                                 : Reduction(asked.op, asked.basic).apply(given, old.substr(0, given.size())));
  }
  if (asked.topic != Topic::accumulate) asked.answer(accumulated_, std::move(old));
  if (access->writes) accumulated_.join(asked.clock);
}

void Target::end_accesses(int origin, Access::Moment end, bool only_reads) {
  std::erase_if(running_[origin], [&](const Shadow::Known& access) {
    if (!only_reads || !access->writes) access->end = end;
    return access->end.has_value();
  });
}

// A shared lock may pass an exclusive one that waits. A fair queue would make deadlocks that the program does not have.
void Target::grant_locks() {
  for (auto it = wanting_lock_.begin(); it != wanting_lock_.end() && !held_exclusively_;) {
    if (it->exclusive && sharers_ > 0) {
      ++it;
      continue;
    }
    held_exclusively_ = it->exclusive;
    if (!it->exclusive) ++sharers_;
    it->answer(it->exclusive ? released_ : released_exclusively_);
    it = wanting_lock_.erase(it);
  }
}

void Target::unlock(const Asked& asked) {
  assert(asked.exclusive ? held_exclusively_ : sharers_ > 0);
  end_accesses(asked.member, asked.answered(), false);
  VectorClock clock = asked.clock;
  clock.tick(asked.world_rank);
  released_.join(clock);
  if (asked.exclusive) {
    released_exclusively_.join(clock);
    held_exclusively_ = false;
  } else {
    --sharers_;
  }
  asked.answer();
  grant_locks();
}

void Target::post_to(int origin, const VectorClock& clock) {
  if (const auto waiting = starting_.extract(origin)) return waiting.mapped().answer(clock);
  posted_[origin] = clock;
}

void Target::end_exposure_to(int origin, const VectorClock& clock) {
  const auto rank = static_cast<std::uint32_t>(self().rank);
  end_accesses(origin, {.rank = rank, .tick = clock.at(rank)}, false);
}

void Target::promise_no_put(MPI_Count fence, bool promised) {
  // The accesses of the epoch before may still be on their way.
  if (fence > 2) no_put_.erase(fence - 2);
  no_put_.erase(fence);
  if (promised) no_put_[fence] = self().here;
}

void Target::observe() {
  learn(written_);
  for (const std::weak_ptr<Access>& known : std::exchange(unobserved_, {})) {
    if (const Shadow::Known access = known.lock()) access->observed = true;
  }
  for (Exposure& part : memory) {
    if (!part.polled && instrumented())
      not_checked("races of loads with one-sided calls", "after MPI_Win_sync a load may be a poll");
    part.polled = true;
  }
}

}  // namespace faultline::mpi
