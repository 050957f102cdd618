// Runs the program from one blocking call to the next.
#include "protocols/compute/mpi/node.hpp"

#include <algorithm>
#include <set>

namespace protocols::mpi {

namespace {

/// A rank that queues more than this has a loop, and would take the simulator's memory.
constexpr std::uint64_t kMostQueuedBytes = std::uint64_t{4} << 30U;
constexpr std::size_t kMostPosted = 1'000'000;

/// Enough for a usual frame without its data.
constexpr std::size_t kRoomOfFrame = 192;

std::size_t room_for(const Frame& frame) {
  std::size_t room = kRoomOfFrame;
  for (const Bytes& piece : frame.pieces) room += sizeof(std::uint64_t) + piece.size();
  return room;
}

bool polls(Mode mode) { return mode == Mode::poll_all || mode == Mode::poll_any; }

std::uint32_t flags_of(const Config& config) {
  return (config.counted_clock ? kCountedClock : 0) | (config.compute_time ? kComputeTime : 0) |
         (config.library == Library::open_mpi ? kNullIgnoresStatus : 0);
}

/// A poll takes 100 ns, and up to a millisecond in a long row of them. After a minute of those it grows again, to 7 s.
sim::Duration time_of_poll(std::uint64_t vain_rounds) {
  constexpr std::uint64_t kRoundsInMinute = 73'000;
  const std::uint64_t later = vain_rounds > kRoundsInMinute ? (vain_rounds - kRoundsInMinute) / 8 : 0;
  return {std::int64_t{100} << (std::min<std::uint64_t>(vain_rounds / 4, 13) + std::min<std::uint64_t>(later, 13))};
}

}  // namespace

void Node::start(sim::Ctx& ctx) {
  const auto peers = ctx.peers();
  rank = static_cast<std::uint32_t>(std::find(peers.begin(), peers.end(), ctx.self()) - peers.begin());
  ranks_ = static_cast<std::uint32_t>(peers.size());
  addresses_ = std::make_shared<std::vector<sim::NodeId>>(peers.begin(), peers.end());
  if (ctx.saved<Over>().over) {
    state = State::finished;
    return;
  }
  // A ring deadlocks only if no rank buffers. So the whole run has one policy. With these names of the choices, seed 1 behaves
  // like a usual library, and the seeds 1 to 3 have all policies.
  constexpr std::array kPolicies{Buffering::always, Buffering::never, Buffering::by_seed};
  buffering_ = config_->buffering == Buffering::by_seed ? kPolicies[ctx.choose_for_run("eager-sends", 3)] : config_->buffering;
  hesitates_ = ctx.choose_for_run("library-patience", 3) > 0;
  // Enough to change the order of the ranks, and too little to show in a microsecond.
  wait_.until = ctx.steady_now() + ctx.jitter({}, sim::Duration{31});
  advance(ctx);
}

void Node::on(sim::Ctx& ctx, sim::NodeId, const Worked&) {
  if (state != State::computing) return;
  resume(ctx);
  advance(ctx);
}

void Node::on(sim::Ctx& ctx, const Wake&) {
  alarm_.reset();
  if (holding_ > 0) match_all(ctx);
  for (auto it = collectives_.begin(); it != collectives_.end();) proceed(ctx, (it++)->first);
  advance(ctx);
}

void Node::wake_at(sim::Ctx& ctx, sim::Time at) {
  if (alarm_ && *alarm_ <= at) return;
  alarm_ = at;
  ctx.set_timer(Wake{}, at - ctx.steady_now());
}

void Node::advance(sim::Ctx& ctx) {
  burst_ = 0;
  while (state != State::computing && state != State::finished && state != State::failed) {
    if (std::max(burst_, unexpected_bytes_) > kMostQueuedBytes || posted_.size() > kMostPosted)
      return fail_in_loop(ctx, "has more than 4 GiB of messages or a million receives in its queues: does a rank loop?");
    const std::optional<sim::Time> due =
        state == State::waiting ? wait_.due : std::optional(std::min(wait_.until, wait_.due.value_or(wait_.until)));
    if (!due) return;
    if (*due > ctx.steady_now()) return wake_at(ctx, *due);
    resume(ctx);
  }
}

void Node::resume(sim::Ctx& ctx) {
  const sim::Time now = ctx.steady_now();
  if (state == State::waiting || state == State::polling) totals.waited = totals.waited + (now - wait_.since);
  if (!posted_.empty() && posted_.back().mode == Mode::glance) posted_.pop_back();
  std::string replies;
  std::size_t room = kRoomOfFrame;
  for (const Done& done : done_) {
    if (done.at <= now) room += room_for(done.frame);
  }
  replies.reserve(room);
  std::erase_if(done_, [&](const Done& done) {
    if (done.at <= now) encode(replies, done.frame);
    return done.at <= now;
  });
  Frame go{{.verb = Verb::resume, .peer = ranks_, .rank = rank, .tag = flags_of(*config_), .amount = now.ns}};
  go.context = ctx.choose("luck", kAny);
  if (state == State::starting) {
    go.text = ctx.name();
    go.numbers = {static_cast<std::uint32_t>(part_of(config_->other_programs(), rank))};
  }
  if (state == State::polling && replies.empty()) {
    go.sequence = free_polls(ctx);
  } else {
    vain_rounds_ = vain_polls_ = 0;
  }
  encode(replies, go);
  std::vector<Frame> frames = exchange(replies);
  for (Frame& frame : frames) {
    if (state != State::failed) obey(ctx, frame);
  }
  if (calls_ > config_->call_limit && state != State::failed && state != State::finished) {
    fail_in_loop(ctx, "has made more than " + std::to_string(config_->call_limit) + " calls, the last one " + wait_.call.text() +
                          ". If this is no endless loop, raise the call limit");
  }
}

// A program that polls and polls saves the exchanges. The number is random, or a loop over two polls might always skip the same.
std::uint64_t Node::free_polls(sim::Ctx& ctx) {
  std::uint64_t polls = 0;
  if (++vain_rounds_ > 64) polls = std::min<std::uint64_t>(vain_polls_ / 8, 16'384) + ctx.choose("polls", 16);
  // Beyond the limit it only waits, and need not really make them. A loop over up to six polls still skips the same ones.
  if (vain_polls_ >= config_->poll_limit) polls %= 60;
  vain_polls_ += 1 + polls;
  return polls;
}

bool Node::well_formed(const Frame& f) const {
  const auto all_below = [](const std::vector<std::uint32_t>& list, std::size_t end) {
    return std::all_of(list.begin(), list.end(), [&](std::uint32_t one) { return one < end; });
  };
  const std::size_t members = f.numbers.empty() ? ranks_ : f.numbers.size();
  switch (f.verb) {
    case Verb::send: return f.peer < ranks_ && f.pieces.size() == 1;
    case Verb::receive: return f.peer < ranks_ || f.peer == kAny;
    case Verb::collective:
      return f.request != 0 && f.rank < members && f.peer < members && f.amount > 0 && all_below(f.numbers, ranks_) &&
             all_below(f.to, members) && all_below(f.from, members);
    case Verb::ask: return f.peer < ranks_ && !f.pieces.empty();
    case Verb::answer: return f.peer < ranks_;
    case Verb::stack: return false;
    case Verb::alarm:
    case Verb::work:
    case Verb::sleep: return f.amount >= 0 && f.amount <= sim::Duration::longest().ns;
    default: return f.verb < Verb::folded;
  }
}

void Node::obey(sim::Ctx& ctx, Frame& frame) {
  if (!well_formed(frame)) return fail(ctx, Promise::ranks_survive, "has overwritten the memory of the MPI library");
  if (frame.verb == Verb::send || frame.verb == Verb::collective || frame.verb == Verb::ask) vain_rounds_ = vain_polls_ = 0;
  switch (frame.verb) {
    case Verb::send: ++calls_; return post_send(ctx, frame);
    case Verb::receive: return post_receive(ctx, frame);
    case Verb::cancel: return cancel(ctx, frame.request);
    case Verb::collective: ++calls_; return enter(ctx, frame);
    case Verb::ask: ++calls_; return ask(ctx, frame);
    case Verb::answer: return answer(ctx, frame);
    case Verb::alarm: ++calls_; return complete(ctx, {{.request = frame.request}}, ctx.steady_now() + sim::Duration{frame.amount});
    case Verb::caveat: return ctx.tell(Unchecked{.what = std::move(frame.function), .why = std::move(frame.text)});
    case Verb::finalize:
      finalized_ = true;
      return ctx.tell(
          Entered{.call = call_of(frame), .sequence = frame.sequence, .world_rank = rank, .rank = rank, .ranks = ranks_});
    case Verb::finding:
      if (frame.promise != Promise::handles_freed || config_->leaks) find(ctx, frame.promise, frame.text, frame.function);
      return;
    case Verb::output:
      ctx.note(frame.text.substr(0, std::min<std::size_t>(frame.text.find_last_not_of('\n') + 1, 1000)));
      return ctx.tell(Printed{.rank = rank, .descriptor = frame.tag, .text = std::move(frame.text)});
    case Verb::fail: return frame.tag == kLoops ? fail_in_loop(ctx, frame.text) : fail(ctx, frame.promise, frame.text);
    case Verb::exit: return end(ctx, frame);
    default: return begin_wait(ctx, frame);
  }
}

void Node::begin_wait(sim::Ctx& ctx, Frame& frame) {
  const sim::Time now = ctx.steady_now();
  wait_ = {.call = call_of(frame),
           .mode = frame.mode,
           .requests = std::move(frame.numbers),
           .since = now,
           .remark = std::move(frame.text)};
  if (frame.verb != Verb::wait || polls(frame.mode) || wait_.requests.empty()) ++calls_;
  if (frame.verb == Verb::work) {
    state = State::computing;
    ctx.work(sim::Duration{frame.amount});
    return ctx.send_at_once(ctx.self(), Worked{});
  }
  if (frame.verb == Verb::sleep) {
    state = State::sleeping;
    wait_.until = now + sim::Duration{frame.amount};
    return;
  }
  state = polls(frame.mode) ? State::polling : State::waiting;
  wait_.until = now + time_of_poll(vain_rounds_);  // it ends early if it succeeds
  if (vain_rounds_ == 0 && (polls(frame.mode) || (frame.mode == Mode::any && wait_.requests.size() > 1)))
    ctx.tell(Chose{.call = wait_.call, .rank = rank, .source = kAny});
  std::sort(wait_.requests.begin(), wait_.requests.end());
  if (wait_.requests.empty()) wait_.due = now;
  for (const Done& done : done_) count_complete(ctx, done.frame.request, done.at);
}

void Node::complete(sim::Ctx& ctx, Frame&& frame, sim::Time at) {
  frame.verb = Verb::done;
  count_complete(ctx, frame.request, at);
  done_.push_back({at, std::move(frame)});
}

void Node::count_complete(sim::Ctx& ctx, std::uint32_t request, sim::Time at) {
  if (!std::binary_search(wait_.requests.begin(), wait_.requests.end(), request)) return;
  if (wait_.mode == Mode::any || wait_.mode == Mode::poll_any) {
    if (wait_.mode == Mode::any && wait_.requests.size() > 1) at = at + hesitation(ctx);
    wait_.due = std::min(at, wait_.due.value_or(at));
    return;
  }
  wait_.latest = std::max(wait_.latest, at);
  if (++wait_.complete == wait_.requests.size()) wait_.due = wait_.latest;
}

sim::Duration Node::hesitation(sim::Ctx& ctx) const {
  return hesitates_ && ctx.choose("hesitates", 3) > 0 ? ctx.jitter({}, config_->wildcard_delay) : sim::Duration{};
}

void Node::end(sim::Ctx& ctx, const Frame& exit) {
  if (exit.amount != 0) return fail(ctx, Promise::ranks_succeed, "ends with exit code " + std::to_string(exit.amount));
  if (!finalized_ && exit.tag == 0) return fail(ctx, Promise::ranks_succeed, "ends without MPI_Finalize");
  state = State::finished;
  wait_ = {};
  totals.ended = std::max(ctx.steady_now(), port_free_);
  if (config_->resend_after > sim::Duration{}) ctx.save(Over{true});
}

void Node::find(sim::Ctx& ctx, Promise promise, std::string_view text, std::string key) const {
  std::set<std::string> places;
  std::string sentence = "rank " + std::to_string(rank) + " ";
  std::optional<std::uint64_t> site;
  for (const char c : text) {
    if (site && c == '\2') {
      const std::string place = Call{.site = *std::exchange(site, std::nullopt), .source = guest_.source()}.at();
      sentence += place;
      places.insert(place);
    } else if (site || c == '\1') {
      site = site ? *site * 10 + static_cast<std::uint64_t>(c - '0') : 0;
    } else {
      sentence += c;
    }
  }
  for (const std::string& place : places) key += place;
  ctx.tell(Found{.promise = promise, .text = std::move(sentence), .key = std::move(key)});
}

void Node::fail(sim::Ctx& ctx, Promise promise, std::string_view text) {
  find(ctx, promise, text);
  state = State::failed;
}

void Node::fail_in_loop(sim::Ctx& ctx, std::string_view text) {
  ctx.tell(Looped{});
  fail(ctx, Promise::ranks_survive, text);
}

std::int64_t Node::activity() const {
  const bool hopeless = state == State::polling && vain_polls_ >= config_->poll_limit && !wait_.due && holding_ == 0;
  return balance_ + (state == State::computing || (alarm_ && !hopeless) ? 1 : 0);
}

}  // namespace protocols::mpi
