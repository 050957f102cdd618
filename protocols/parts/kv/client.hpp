// A client of the replicated store: it runs a workload and reports the results for the history.
//
// protocols/parts/clients/arrivals.hpp says when requests begin. Each request in flight has its own session of the store. Requests
// of one session never overlap, so the sequence number alone tells the store whether a request is new or a retry.
//
// A request goes to the leader (protocols/parts/clients/leader.hpp explains how the client finds it). It is sent again with the
// same sequence number if it is not answered within `retry_after`. After `give_up_after` the outcome stays unknown: the request
// may still take effect at any time. So the session continues as a new process of the history.
//
// If the scenario has `maybe`, a client also does useless but allowed things. A request goes to two servers at once. A completed
// request is sent once more, up to a second later, like a delayed retry. A cas creates a key that has no value. A write sets a key
// to the empty value; then the key exists.
//
// A client with steps does none of these. It repeats a request at the server that the step names, until that one refuses it.
//
// A session's process is numbered `generation * 10^9 + client * 1000 + slot`: 3001 is session 1 of node 3, and 1000003001 is the
// same session after it gave up once. A client that crashes and restarts begins a million generations later, with higher sequence
// numbers and new values. So nothing from before the crash is mistaken for something new.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "protocols/parts/clients/arrivals.hpp"
#include "protocols/parts/clients/leader.hpp"
#include "protocols/parts/kv/messages.hpp"
#include "sim/check/workload.hpp"
#include "sim/core/random.hpp"
#include "sim/core/rc.hpp"
#include "sim/node/node.hpp"

namespace protocols::kv {

/// A message to oneself: the record of start() is durable, so the client may begin.
struct Begin {
  SIM_DESCRIBE(Begin)
};

/// Timer: the next request is due (after thinking, or by arrival).
struct Next {
  SIM_DESCRIBE(Next)
};

/// Timer: the server has had enough time for the request of that session.
struct Retry {
  std::uint32_t slot = 0;
  SIM_DESCRIBE(Retry, slot)
};

/// Timer: a completed request of that session is sent once more.
struct Repeat {
  std::uint32_t slot = 0;
  SIM_DESCRIBE(Repeat, slot)
};

/// On the client's disk: its number of starts.
struct Lives {
  std::uint64_t count = 0;
  SIM_DESCRIBE(Lives, count)
};

/// The random choice of keys. A constant of a run, made from the workload; copies share it.
class KeyChoice {
 public:
  KeyChoice(std::uint32_t keys, sim::Ratio skew);
  /// From 0 to the number of keys - 1.
  std::uint32_t draw(sim::Rng& rng) const;

  friend bool operator==(const KeyChoice& a, const KeyChoice& b) { return a.keys_ == b.keys_ && a.skew_ == b.skew_; }
  friend void hash_into(sim::Digest& d, const KeyChoice& k) { d.add(k.keys_, k.skew_.billionths); }
  friend void json_into(std::string& out, const KeyChoice& k) { out += std::to_string(k.keys_); }

 private:
  std::uint32_t keys_;
  sim::Ratio skew_;
  sim::Rc<sim::Zipf> zipf_;  // empty if the choice is uniform
};

/// The client's part of a session of the store: one request at a time.
struct ClientSession {
  bool busy = false;
  std::uint64_t sequence = 0;    ///< of the request in flight, or of the last one
  std::uint64_t generation = 0;  ///< number of requests given up
  Command command;
  clients::Asked asked;
  sim::Time began{};
  std::optional<Request> late;  ///< completed, and to be sent once more
  SIM_DESCRIBE(ClientSession, busy, sequence, generation, command, asked, began, late)
};

/// The client node.
struct Client : clients::Arrivals<Client, Next> {
  static constexpr std::uint32_t kMaxSessions = kMaxSlots;

  explicit Client(const sim::check::Workload& workload);
  static void step_grammar(const sim::check::Workload& workload, const sim::Value& config, sim::check::StepGrammar& out);

  sim::check::Workload workload;
  KeyChoice choice;
  std::vector<ClientSession> sessions;
  clients::Leader leader;
  std::optional<Directions> directions;                     ///< for a first attempt; retries go to `leader`
  std::uint64_t issued = 0;                                 ///< operations begun
  std::uint64_t shed = 0;                                   ///< arrivals that found every session busy
  std::uint64_t values = 0;                                 ///< unique values made
  std::uint64_t writes = 0;                                 ///< since it changed to fresh keys
  std::uint32_t epoch = 0;                                  ///< number of changes to fresh keys
  std::vector<std::pair<std::uint32_t, std::string>> seen;  ///< for cas: the last value seen of each key of this epoch
  SIM_DESCRIBE(Client, workload, choice, sessions, leader, directions, issued, shed, values, writes, epoch, seen)

  using Inbox = sim::Accepts<Reply, Directions, Begin, Next, Retry, Repeat>;
  using Arrivals::on;
  void start(sim::Ctx& ctx);
  void on(sim::Ctx& ctx, sim::NodeId from, const Begin&);
  void on(sim::Ctx& ctx, sim::NodeId from, const Reply& reply);
  void on(sim::Ctx& ctx, sim::NodeId from, const Directions& news);
  void on(sim::Ctx& ctx, const Retry& timer);
  void on(sim::Ctx& ctx, const Repeat& timer);

  /// The process in the history to which the session's operations belong.
  std::uint64_t process(const sim::Ctx& ctx, std::uint32_t slot) const;

 private:
  friend Arrivals;

  bool busy(std::uint32_t slot) const { return sessions[slot].busy; }
  void begin(sim::Ctx& ctx, std::uint32_t slot);
  void begin_step(sim::Ctx& ctx);
  void ask_for_step(sim::Ctx& ctx);
  void finish_step(sim::Ctx& ctx, const sim::check::Returned& returned);
  bool step_names_server() const;
  Command draw(sim::Ctx& ctx);
  Function draw_function(sim::Rng& rng) const;
  void move_on();
  std::uint32_t first_choice(sim::Ctx& ctx, Function function) const;
  void ask(sim::Ctx& ctx, std::uint32_t slot, std::uint32_t server);
  void repeat_later(sim::Ctx& ctx, std::uint32_t slot);
  void wait(sim::Ctx& ctx, std::uint32_t slot, sim::Duration at_most);
  void refused(sim::Ctx& ctx, sim::NodeId from, const Reply& reply);
  void finish(sim::Ctx& ctx, std::uint32_t slot, sim::check::Returned returned);
  std::string& last_seen(std::uint32_t key);
};

/// The grammar of steps for a store that has no cas and no append, and for one that has no delete either.
void put_get_delete_steps(const sim::check::Workload& workload, const sim::Value& config, sim::check::StepGrammar& out);
void put_get_steps(const sim::check::Workload& workload, const sim::Value& config, sim::check::StepGrammar& out);

}  // namespace protocols::kv
