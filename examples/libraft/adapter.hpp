// libraft's I/O interface, struct raft_io, on a sim::Ctx. The members are fixed, and leadership is never transferred.
#pragma once

extern "C" {
#include <raft.h>
}

#include <algorithm>
#include <cstring>
#include <deque>
#include <functional>

#include "messages.hpp"
#include "sim/check/bugs.hpp"

namespace libraft {

SIM_BUGS(Mutant, (ack_before_sync, ours, "the adapter completes a write before its sync: a power loss takes committed entries", ""))

inline raft_id id_of(sim::NodeId node) { return sim::index(node) + 1; }  // to libraft, 0 is nobody
inline sim::NodeId node_of(raft_id id) { return sim::NodeId{static_cast<std::uint32_t>(id - 1)}; }
inline std::string bytes_of(const raft_buffer& buffer) { return {static_cast<const char*>(buffer.base), buffer.len}; }
/// libraft frees what it is given, so that must come from its allocator.
template <class T>
T* raft_copy(const T* values, std::size_t n = 1) {
  return n == 0 ? nullptr : static_cast<T*>(std::memcpy(raft_malloc(n * sizeof(T)), values, n * sizeof(T)));
}
inline raft_buffer buffer_of(const std::string& bytes) { return {raft_copy(bytes.c_str(), bytes.size() + 1), bytes.size()}; }

class Adapter {
 public:
  explicit Adapter(Mutant planted) : mutant(planted) {
    io.version = 1;
    io.impl = this;
    io.init = [](raft_io*, raft_id, const char*) { return 0; };
    io.close = thunk<&Adapter::close>;
    io.load = thunk<&Adapter::load>;
    io.start = thunk<&Adapter::listen>;
    io.bootstrap = thunk<&Adapter::bootstrap>;
    io.set_term = thunk<&Adapter::set_term>;
    io.set_vote = thunk<&Adapter::set_vote>;
    io.send = thunk<&Adapter::send>;
    io.append = thunk<&Adapter::append>;
    io.truncate = thunk<&Adapter::truncate>;
    io.snapshot_put = thunk<&Adapter::snapshot_put>;
    io.snapshot_get = thunk<&Adapter::snapshot_get>;
    io.time = thunk<&Adapter::time>;
    io.random = thunk<&Adapter::random>;
  }
  Adapter(const Adapter&) = delete;

  void on(sim::Ctx& ctx, const Tick&) {
    ctx.set_timer(Tick{}, tick_interval_);
    enter(ctx, [&] { tick_(&io); });
  }
  void on(sim::Ctx& ctx, sim::NodeId, const Synced&) {
    enter(ctx, [&] { complete_oldest(writes_); });
  }
  void on(sim::Ctx& ctx, sim::NodeId from, const RequestVote& m) {
    receive(ctx, from, RAFT_IO_REQUEST_VOTE, &raft_message::request_vote,
            {m.term, id_of(from), m.last_log_index, m.last_log_term, m.disrupt_leader, m.pre_vote});
  }
  void on(sim::Ctx& ctx, sim::NodeId from, const RequestVoteResult& m) {
    receive(ctx, from, RAFT_IO_REQUEST_VOTE_RESULT, &raft_message::request_vote_result,
            {m.term, m.vote_granted, TO_RAFT_TRIBOOL(m.pre_vote)});
  }
  void on(sim::Ctx& ctx, sim::NodeId from, const AppendEntries& m) {
    receive(ctx, from, RAFT_IO_APPEND_ENTRIES, &raft_message::append_entries,
            {m.term, m.prev_log_index, m.prev_log_term, m.leader_commit, batch_of(m.entries), unsigned(m.entries.size())});
  }
  void on(sim::Ctx& ctx, sim::NodeId from, const AppendEntriesResult& m) {
    receive(ctx, from, RAFT_IO_APPEND_ENTRIES_RESULT, &raft_message::append_entries_result, {m.term, m.rejected, m.last_log_index});
  }
  void on(sim::Ctx& ctx, sim::NodeId from, const InstallSnapshot& m) {
    receive(ctx, from, RAFT_IO_INSTALL_SNAPSHOT, &raft_message::install_snapshot,
            {m.term, m.snapshot.index, m.snapshot.term, voters(ctx), kConfigurationIndex, buffer_of(m.snapshot.data)});
  }

 protected:
  /// Every call of the library goes through here, because a Ctx is valid only during its handler.
  void enter(sim::Ctx& ctx, const auto& call) {
    ctx_ = &ctx;
    call();
    while (!ready_.empty()) complete_oldest(ready_);
    ctx_ = nullptr;
  }
  static raft_configuration voters(const sim::Ctx& ctx) {
    raft_configuration out{};
    for (const sim::NodeId peer : ctx.founders()) raft_configuration_add(&out, id_of(peer), ctx.name_of(peer).c_str(), RAFT_VOTER);
    return out;
  }
  raft_io io{};
  sim::Ctx* ctx_ = nullptr;

 private:
  using Completions = std::deque<std::function<void()>>;
  static constexpr raft_index kConfigurationIndex = 1;
  static constexpr std::int64_t kNanosPerMilli = 1'000'000;

  template <auto Method, class Result, class... Arguments>
  static Result thunk(raft_io* self, Arguments... arguments) {
    return (static_cast<Adapter*>(self->impl)->*Method)(arguments...);
  }
  static void complete_oldest(Completions& queue) {
    queue.front()();
    queue.pop_front();
  }
  raft_time time() { return static_cast<raft_time>(ctx_->steady_now().ns / kNanosPerMilli); }
  int random(int min, int max) {
    return min + static_cast<int>(ctx_->choose("election-timeout", static_cast<std::uint64_t>(max - min) + 1));
  }
  int listen(unsigned milliseconds, raft_io_tick_cb tick, raft_io_recv_cb recv) {
    tick_interval_ = {milliseconds * kNanosPerMilli};
    tick_ = tick;
    recv_ = recv;
    ctx_->set_timer(Tick{}, tick_interval_);
    return 0;
  }
  void close(raft_io_close_cb done) {
    while (!writes_.empty()) complete_oldest(writes_);  // by now they only free memory
    done(&io);
  }

  template <class Body>
  void receive(sim::Ctx& ctx, sim::NodeId from, unsigned short type, Body raft_message::*member, const Body& body) {
    raft_message message{type, id_of(from), ctx.name_of(from).c_str(), {}};
    message.*member = body;
    enter(ctx, [&] { recv_(&io, &message); });
  }
  int send(raft_io_send* request, const raft_message* message, raft_io_send_cb done) {
    // set_term() and set_vote() must block until they are durable, so messages wait for them. They overtake other writes.
    if (ctx_->disk().synced() < vote_written_) {
      ctx_->send(node_of(message->server_id), encode(*message));
    } else {
      ctx_->send_at_once(node_of(message->server_id), encode(*message));
    }
    if (done != nullptr) ready_.emplace_back([=] { done(request, 0); });
    return 0;
  }
  sim::Payload encode(const raft_message& message) {
    if (const auto& m = message.request_vote; message.type == RAFT_IO_REQUEST_VOTE)
      return ctx_->share(RequestVote{m.term, m.last_log_index, m.last_log_term, m.disrupt_leader, m.pre_vote});
    if (const auto& m = message.request_vote_result; message.type == RAFT_IO_REQUEST_VOTE_RESULT)
      return ctx_->share(RequestVoteResult{m.term, m.vote_granted, m.pre_vote == raft_tribool_true});
    if (const auto& m = message.append_entries; message.type == RAFT_IO_APPEND_ENTRIES)
      return ctx_->share(
          AppendEntries{m.term, m.prev_log_index, m.prev_log_term, m.leader_commit, copy_of(m.entries, m.n_entries)});
    if (const auto& m = message.append_entries_result; message.type == RAFT_IO_APPEND_ENTRIES_RESULT)
      return ctx_->share(AppendEntriesResult{m.term, m.rejected, m.last_log_index});
    assert(message.type == RAFT_IO_INSTALL_SNAPSHOT);
    const auto& m = message.install_snapshot;
    return ctx_->share(InstallSnapshot{m.term, {m.last_index, m.last_term, bytes_of(m.data)}});
  }
  static std::vector<Entry> copy_of(const raft_entry* entries, unsigned n) {
    std::vector<Entry> out;
    for (const raft_entry& entry : std::span(entries, n)) out.push_back({entry.term, entry.type, bytes_of(entry.buf)});
    return out;
  }
  /// libraft expects the data of all entries in one allocation.
  static raft_entry* batch_of(const std::vector<Entry>& entries) {
    std::string bytes;
    for (const Entry& entry : entries) bytes += entry.data;
    char* const batch = raft_copy(bytes.data(), bytes.size());
    std::vector<raft_entry> out;
    for (char* next = batch; const Entry& entry : entries) {
      out.push_back({entry.term, entry.type, {next, entry.data.size()}, batch});
      next += entry.data.size();
    }
    return raft_copy(out.data(), out.size());
  }

  sim::DurableLog<Record> wal() { return ctx_->log<Record>("wal"); }
  int when_durable(std::function<void()> done) {
    writes_.push_back(std::move(done));
    BUG(ack_before_sync) ctx_->send_at_once(ctx_->self(), Synced{});
    UNLESS_BUG(ack_before_sync) ctx_->send(ctx_->self(), Synced{});  // send() waits for the disk
    return 0;
  }
  int bootstrap(const raft_configuration* configuration) {
    if (!wal().empty()) return RAFT_CANTBOOTSTRAP;
    raft_buffer buffer{};
    if (const int error = raft_configuration_encode(configuration, &buffer)) return error;
    wal().append(Entry{.term = 1, .type = RAFT_CHANGE, .data = bytes_of(buffer)});
    raft_free(buffer.base);
    return set_term(1);
  }
  int set_term(raft_term term) { return save({.term = term}); }
  int set_vote(raft_id candidate) { return save({.term = vote_.term, .voted_for = candidate}); }
  int save(const Vote& vote) {
    vote_ = vote;
    wal().append(vote);
    vote_written_ = ctx_->disk().written();
    return 0;
  }
  int append(raft_io_append* request, const raft_entry* entries, unsigned n, raft_io_append_cb done) {
    for (Entry& entry : copy_of(entries, n)) wal().append(std::move(entry));
    return when_durable([=] { done(request, 0); });
  }
  int truncate(raft_index index) {
    wal().append(Truncate{index});
    return 0;
  }
  int snapshot_put(unsigned trailing, raft_io_snapshot_put* request, const raft_snapshot* snapshot, raft_io_snapshot_put_cb done) {
    snapshot_ = {snapshot->index, snapshot->term, bytes_of(snapshot->bufs[0])};
    wal().append(PutSnapshot{snapshot_, trailing});
    return when_durable([=] { done(request, 0); });
  }
  int snapshot_get(raft_io_snapshot_get* request, raft_io_snapshot_get_cb done) {
    ready_.emplace_back([=, this] { done(request, last_snapshot(), 0); });
    return 0;
  }
  raft_snapshot* last_snapshot() {
    if (snapshot_.index == 0) return nullptr;
    const raft_buffer data = buffer_of(snapshot_.data);
    const raft_snapshot out{snapshot_.index, snapshot_.term, voters(*ctx_), kConfigurationIndex, raft_copy(&data), 1};
    return raft_copy(&out);
  }
  int load(raft_term* term, raft_id* voted_for, raft_snapshot** snapshot, raft_index* first, raft_entry** entries, std::size_t* n) {
    if (wal().first_damaged() != 0) return RAFT_CORRUPT;
    std::vector<Entry> log;
    *first = 1;
    for (std::uint64_t i = wal().first(); i <= wal().last(); ++i) redo(wal().at(i), *first, log);
    *term = vote_.term;
    *voted_for = vote_.voted_for;
    *snapshot = last_snapshot();
    *entries = batch_of(log);
    *n = log.size();
    return 0;
  }
  void redo(const Record& record, raft_index& first, std::vector<Entry>& log) {
    if (const auto* vote = std::get_if<Vote>(&record)) vote_ = *vote;
    if (const auto* entry = std::get_if<Entry>(&record)) log.push_back(*entry);
    if (const auto* cut = std::get_if<Truncate>(&record)) log.resize(cut->index - first);
    if (const auto* put = std::get_if<PutSnapshot>(&record)) {
      snapshot_ = put->snapshot;
      const raft_index kept = std::max<raft_index>(first + put->trailing, snapshot_.index + 1) - put->trailing;
      log.erase(log.begin(), put->trailing == 0 ? log.end() : log.begin() + static_cast<std::ptrdiff_t>(kept - first));
      first = kept;
    }
  }

  Mutant mutant;
  sim::Duration tick_interval_{};
  raft_io_tick_cb tick_ = nullptr;
  raft_io_recv_cb recv_ = nullptr;
  Completions writes_;  // each waits for a Synced
  Completions ready_;   // they wait until the library has returned, which expects no callback within a request
  Vote vote_{.term = 1};
  std::uint64_t vote_written_ = 0;
  Snapshot snapshot_;
};

}  // namespace libraft
