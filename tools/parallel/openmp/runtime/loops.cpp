// Worksharing: loops, sections, single, ordered and doacross. gcc computes a plain static schedule without the runtime.
#include <cinttypes>
#include <cstdarg>
#include <cstdlib>

#include "tools/parallel/openmp/runtime/team.hpp"

namespace omp {

/// The values of a loop's variable, signed or not. All sums wrap around.
struct Bounds {
  std::uint64_t first = 0;
  std::uint64_t limit = 0;
  std::uint64_t step = 1;
  std::uint64_t count = 0;
};

namespace {

using Unsigned = unsigned long long;

template <class T>
Bounds bounds_of(bool up, T first, T limit, T step) {
  Bounds out{.first = static_cast<std::uint64_t>(first),
             .limit = static_cast<std::uint64_t>(limit),
             .step = static_cast<std::uint64_t>(step)};
  if (step == 0 || (up ? first >= limit : first <= limit)) return out;
  out.count = (up ? (out.limit - out.first - 1) / out.step : (out.first - out.limit - 1) / (0 - out.step)) + 1;
  return out;
}

/// As gcc numbers them in GOMP_loop_start.
enum Clause : long { kRuntime, kStatic, kDynamic, kGuided, kAnyRuntime, kMonotonic = 1L << 31U };

}  // namespace

/// One worksharing construct of one team.
struct Share {
  struct Waiter {
    Thread* thread;
    std::uint64_t iteration;
  };
  struct Free {
    void operator()(void* block) const { std::free(block); }
  };

  std::uint32_t entered = 0;
  std::uintptr_t pc = 0;
  std::uint64_t number = 0;  ///< of a loop in the run; 0: it is no loop
  Bounds bounds;
  protocols::openmp::Dealer dealer;
  void* copied = nullptr;  ///< for copyprivate
  std::unique_ptr<void, Free> scratch;

  bool ordered = false;
  std::uint64_t turn = 0;  ///< the first iteration of the chunk whose ordered regions may run
  Clock in_order;
  std::vector<std::uint64_t> dimensions;            ///< of a doacross nest
  std::unordered_map<std::uint64_t, Clock> posted;  ///< by its iterations
  std::vector<Waiter> waiting;
};

namespace {

std::uint64_t loops_begun = 0;

/// Enters the next construct. True for the first thread, which must fill it.
bool enter(std::uintptr_t pc) {
  take_turn();
  Member& member = *me->member;
  Team& team = *member.team;
  const std::uint64_t number = member.shares_entered++;
  std::shared_ptr<Share>& share = team.shares[number];
  if (!share) share = std::make_shared<Share>();
  member.share = share;
  member.chunk = {};
  if (++share->entered == team.size) team.shares.erase(number);
  if (member.share->entered > 1) return false;
  member.share->pc = pc;
  return true;
}

Schedule schedule_of(long clause, std::uint64_t chunk) {
  const long kind = clause & ~kMonotonic;
  Schedule out = me->task->controls.schedule;
  if (kind != kRuntime && kind != kAnyRuntime) out = {.kind = static_cast<Kind>(kind - kStatic), .chunk = chunk};
  out.monotonic = out.monotonic || (clause & kMonotonic) != 0;
  return out;
}

bool enter_loop(std::uintptr_t pc, const Bounds& bounds, long clause, std::uint64_t chunk, bool ordered) {
  if (!enter(pc)) return false;
  using protocols::openmp::Runtime;
  Share& share = *me->member->share;
  share.number = ++loops_begun;
  share.bounds = bounds;
  share.ordered = ordered;
  share.dealer = {settings.llvm ? Runtime::llvm : Runtime::libgomp, schedule_of(clause, chunk), bounds.count,
                  me->member->team->size};
  if (settings.chunks == 0) return true;
  const Schedule& used = share.dealer.schedule;
  log("loop %" PRIu64 " %s %" PRIu64 " %" PRIu64, share.number, word_of(used.kind).data(), used.chunk, bounds.count);
  log_address(pc);
  log("\n");
  return true;
}

void enter_sections(std::uintptr_t pc, unsigned count) {
  if (enter(pc)) me->member->share->dealer = {{}, {.kind = Kind::dynamic}, count, me->member->team->size};
}

void share_scratch(std::uintptr_t pc, const void* reductions, void** scratch) {
  if (reductions != nullptr) refuse(site_of(pc), "reduction(task, ...) is not supported");
  if (scratch == nullptr) return;
  Share& share = *me->member->share;
  if (!share.scratch) share.scratch.reset(std::calloc(1, reinterpret_cast<std::size_t>(*scratch)));
  *scratch = share.scratch.get();
}

void wait_for_iteration(Share& share, std::uint64_t iteration, std::uintptr_t pc) {
  share.waiting.push_back({me, iteration});
  block(Doing::ordered, pc);
  show(Doing::chunk);
}

void announce_iteration(Share& share, std::uint64_t iteration) {
  std::erase_if(share.waiting, [&](const Share::Waiter& it) {
    if (it.iteration == iteration) wake(*it.thread);
    return it.iteration == iteration;
  });
}

/// gcc's code for lastprivate takes the thread whose last chunk ends the loop. So a thread steals before it runs that chunk.
Chunk deal(Member& member, Share& share) {
  Chunk chunk = share.dealer.next(member.number);
  if (share.dealer.steals() && !chunk.empty() && chunk.end == share.dealer.iterations) {
    member.kept_for_last = chunk;
    chunk = share.dealer.next(member.number);
  }
  return chunk.empty() ? std::exchange(member.kept_for_last, {}) : chunk;
}

Chunk next_chunk(std::uintptr_t pc) {
  let_held_catch_up();
  Member& member = *me->member;
  Share& share = *member.share;
  if (share.ordered && !member.chunk.empty()) {  // as in libgomp, the turn passes at the end of a chunk
    if (share.turn != member.chunk.begin) wait_for_iteration(share, member.chunk.begin, pc);
    announce_iteration(share, share.turn = member.chunk.end);
  }
  const Chunk chunk = member.chunk = deal(member, share);
  if (chunk.empty()) {
    show_working();
    return chunk;
  }
  show(share.number == 0 ? Doing::section : Doing::chunk, share.pc, chunk.begin, chunk.end);
  if (share.dealer.schedule.kind != Kind::fixed) spend(settings.chunk_cost);
  ++me->chunks;
  totals.steals += chunk.stolen ? 1 : 0;
  if (share.number != 0 && settings.chunks > 0) {
    --settings.chunks;
    log("chunk %" PRIu64 " %u %" PRIu64 " %" PRIu64 "\n", share.number, member.number, chunk.begin, chunk.end);
  }
  return chunk;
}

template <class T>
bool next_values(std::uintptr_t pc, T* from, T* to) {
  if (from == nullptr) return true;  // gcc computes the schedule, and wanted only the scratch memory
  const Chunk chunk = next_chunk(pc);
  if (chunk.empty()) return false;
  const Bounds& bounds = me->member->share->bounds;
  const std::uint64_t first = bounds.first + chunk.begin * bounds.step;
  *from = static_cast<T>(first);
  *to = static_cast<T>(chunk.end == bounds.count ? bounds.limit : bounds.first + chunk.end * bounds.step);
  return true;
}

template <class T>
bool start_loop(std::uintptr_t pc, const Bounds& bounds, long clause, T chunk, bool ordered, T* from, T* to) {
  enter_loop(pc, bounds, ordered ? clause | kMonotonic : clause, chunk > 0 ? static_cast<std::uint64_t>(chunk) : 0, ordered);
  return next_values(pc, from, to);
}

template <class T>
bool start_doacross(std::uintptr_t pc, unsigned depth, const T* counts, long clause, T chunk, T* from, T* to) {
  if (enter_loop(pc, bounds_of<T>(true, 0, counts[0], 1), clause | kMonotonic, static_cast<std::uint64_t>(chunk), false))
    me->member->share->dimensions.assign(counts, counts + depth);
  return next_values(pc, from, to);
}

template <class T>
void post(const T* indexes) {
  take_turn();
  Share& share = *me->member->share;
  std::uint64_t iteration = 0;
  for (const std::uint64_t size : share.dimensions) iteration = iteration * size + static_cast<std::uint64_t>(*indexes++);
  actor().release(share.posted[iteration]);
  announce_iteration(share, iteration);
}

void await_post(std::uintptr_t pc, std::uint64_t iteration, va_list more) {
  take_turn();
  Share& share = *me->member->share;
  for (std::size_t i = 1; i < share.dimensions.size(); ++i) iteration = iteration * share.dimensions[i] + va_arg(more, Unsigned);
  if (!share.posted.contains(iteration)) wait_for_iteration(share, iteration, pc);
  actor().acquire(share.posted[iteration]);
}

void parallel_loop(std::uintptr_t pc, Body body, void* data, unsigned threads, const Bounds& bounds, long clause, long chunk) {
  parallel(pc, body, data, threads,
           [&] { enter_loop(pc, bounds, clause, static_cast<std::uint64_t>(std::max(chunk, 0L)), false); });
}

unsigned next_section(std::uintptr_t pc) { return static_cast<unsigned>(next_chunk(pc).empty() ? 0 : me->member->chunk.end); }

bool enter_single(std::uintptr_t pc) {
  if (!enter(pc)) return false;
  show(Doing::single, pc);
  return true;
}

}  // namespace

// libgomp has an entry point for each schedule and each type of variable. A runtime schedule has no parameter for the chunk.
#define OMP_CHUNK(type) type chunk,
#define OMP_NO_CHUNK(type)
#define OMP_LOOP(name, clause, ordered, CHUNK, size)                                                               \
  OMP_ENTRY bool GOMP_loop_##name##_start(long first, long limit, long step, CHUNK(long) long* from, long* to) {   \
    return start_loop<long>(OMP_CALLER, bounds_of(step > 0, first, limit, step), clause, size, ordered, from, to); \
  }                                                                                                                \
  OMP_ENTRY bool GOMP_loop_ull_##name##_start(bool up, Unsigned first, Unsigned limit, Unsigned step,              \
                                              CHUNK(Unsigned) Unsigned* from, Unsigned* to) {                      \
    return start_loop<Unsigned>(OMP_CALLER, bounds_of(up, first, limit, step), clause, size, ordered, from, to);   \
  }                                                                                                                \
  OMP_ENTRY bool GOMP_loop_##name##_next(long* from, long* to) { return next_values(OMP_CALLER, from, to); }       \
  OMP_ENTRY bool GOMP_loop_ull_##name##_next(Unsigned* from, Unsigned* to) { return next_values(OMP_CALLER, from, to); }
#define OMP_UNORDERED(name, clause, CHUNK, size)                                                                       \
  OMP_LOOP(name, clause, false, CHUNK, size)                                                                           \
  OMP_ENTRY void GOMP_parallel_loop_##name(Body body, void* data, unsigned threads, long first, long limit, long step, \
                                           CHUNK(long) unsigned) {                                                     \
    parallel_loop(OMP_CALLER, body, data, threads, bounds_of(step > 0, first, limit, step), clause, size);             \
  }
#define OMP_SCHEDULE(name, clause, CHUNK, size)                                                                          \
  OMP_UNORDERED(name, (clause) | kMonotonic, CHUNK, size)                                                                \
  OMP_LOOP(ordered_##name, clause, true, CHUNK, size)                                                                    \
  OMP_ENTRY bool GOMP_loop_doacross_##name##_start(unsigned depth, long* counts, CHUNK(long) long* from, long* to) {     \
    return start_doacross<long>(OMP_CALLER, depth, counts, clause, size, from, to);                                      \
  }                                                                                                                      \
  OMP_ENTRY bool GOMP_loop_ull_doacross_##name##_start(unsigned depth, Unsigned* counts, CHUNK(Unsigned) Unsigned* from, \
                                                       Unsigned* to) {                                                   \
    return start_doacross<Unsigned>(OMP_CALLER, depth, counts, clause, size, from, to);                                  \
  }

OMP_SCHEDULE(static, kStatic, OMP_CHUNK, chunk)
OMP_SCHEDULE(dynamic, kDynamic, OMP_CHUNK, chunk)
OMP_SCHEDULE(guided, kGuided, OMP_CHUNK, chunk)
OMP_SCHEDULE(runtime, kRuntime, OMP_NO_CHUNK, 0)
OMP_UNORDERED(nonmonotonic_dynamic, kDynamic, OMP_CHUNK, chunk)
OMP_UNORDERED(nonmonotonic_guided, kGuided, OMP_CHUNK, chunk)
OMP_UNORDERED(nonmonotonic_runtime, kRuntime, OMP_NO_CHUNK, 0)
OMP_UNORDERED(maybe_nonmonotonic_runtime, kRuntime, OMP_NO_CHUNK, 0)

// For `scan` and `lastprivate(conditional: ...)`, which need scratch memory.
#define OMP_WITH_SCRATCH(name, ordered)                                                                                       \
  OMP_ENTRY bool GOMP_loop_##name(long first, long limit, long step, long clause, long chunk, long* from, long* to,           \
                                  const void* reductions, void** scratch) {                                                   \
    const bool any = start_loop<long>(OMP_CALLER, bounds_of(step > 0, first, limit, step), clause, chunk, ordered, from, to); \
    share_scratch(OMP_CALLER, reductions, scratch);                                                                           \
    return any;                                                                                                               \
  }                                                                                                                           \
  OMP_ENTRY bool GOMP_loop_ull_##name(bool up, Unsigned first, Unsigned limit, Unsigned step, long clause, Unsigned chunk,    \
                                      Unsigned* from, Unsigned* to, const void* reductions, void** scratch) {                 \
    const bool any = start_loop(OMP_CALLER, bounds_of(up, first, limit, step), clause, chunk, ordered, from, to);             \
    share_scratch(OMP_CALLER, reductions, scratch);                                                                           \
    return any;                                                                                                               \
  }
OMP_WITH_SCRATCH(start, false)
OMP_WITH_SCRATCH(ordered_start, true)

#define OMP_ENDS(construct)                                        \
  OMP_ENTRY void GOMP_##construct##_end() { barrier(OMP_CALLER); } \
  OMP_ENTRY void GOMP_##construct##_end_nowait() {}                \
  OMP_ENTRY bool GOMP_##construct##_end_cancel() {                 \
    barrier(OMP_CALLER);                                           \
    return false;                                                  \
  }
OMP_ENDS(loop)
OMP_ENDS(sections)

OMP_ENTRY void GOMP_ordered_start() {
  take_turn();
  Member& member = *me->member;
  if (member.team->size == 1) return;
  if (!member.share || !member.share->ordered)
    misuse(site_of(OMP_CALLER), "an ordered region is in a loop without the clause ordered");
  if (member.share->turn != member.chunk.begin) wait_for_iteration(*member.share, member.chunk.begin, OMP_CALLER);
  actor().acquire(member.share->in_order);
}
OMP_ENTRY void GOMP_ordered_end() {
  if (me->member->team->size > 1) actor().release(me->member->share->in_order);
}

OMP_ENTRY void GOMP_doacross_post(const long* indexes) { post(indexes); }
OMP_ENTRY void GOMP_doacross_ull_post(const Unsigned* indexes) { post(indexes); }
#define OMP_DOACROSS_WAIT(name)              \
  OMP_ENTRY void name(Unsigned first, ...) { \
    va_list more;                            \
    va_start(more, first);                   \
    await_post(OMP_CALLER, first, more);     \
    va_end(more);                            \
  }
OMP_DOACROSS_WAIT(GOMP_doacross_wait)
OMP_DOACROSS_WAIT(GOMP_doacross_ull_wait)

OMP_ENTRY unsigned GOMP_sections_next() { return next_section(OMP_CALLER); }
OMP_ENTRY unsigned GOMP_sections_start(unsigned count) {
  enter_sections(OMP_CALLER, count);
  return next_section(OMP_CALLER);
}
OMP_ENTRY unsigned GOMP_sections2_start(unsigned count, const void* reductions, void** scratch) {
  enter_sections(OMP_CALLER, count);
  share_scratch(OMP_CALLER, reductions, scratch);
  return next_section(OMP_CALLER);
}
OMP_ENTRY void GOMP_parallel_sections(Body body, void* data, unsigned threads, unsigned count, unsigned) {
  const std::uintptr_t pc = OMP_CALLER;
  parallel(pc, body, data, threads, [&] { enter_sections(pc, count); });
}

OMP_ENTRY bool GOMP_single_start() { return enter_single(OMP_CALLER); }
OMP_ENTRY void* GOMP_single_copy_start() {
  if (enter_single(OMP_CALLER)) return nullptr;
  barrier(OMP_CALLER);
  return me->member->share->copied;
}
OMP_ENTRY void GOMP_single_copy_end(void* data) {
  me->member->share->copied = data;
  barrier(OMP_CALLER);
}

}  // namespace omp
