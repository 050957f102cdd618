// Small models whose numbers of states others have counted, written as ordinary protocols. Their messages form a set that only
// grows, as in their TLA+ specifications: search them with `duplicates: any`. A timer is set exactly while its action is enabled.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "sim/check/spec.hpp"

namespace models {

using sim::Ctx;
using sim::NodeId;
using sim::check::Violation;

/// TwoPhase, of Gray and Lamport, "Consensus on Transaction Commit" (2006). The first node is the transaction manager.
struct TwoPhase {
  enum class State : std::uint8_t { working, prepared, committed, aborted };
  struct Prepared {
    SIM_DESCRIBE(Prepared)
  };
  struct Decided {
    bool commits = false;
    SIM_DESCRIBE(Decided, commits)
  };
  struct Act {
    SIM_DESCRIBE(Act)
  };
  struct Config {
    bool hasty = false;
    SIM_DESCRIBE(Config, hasty)
  };

  explicit TwoPhase(const Config& c) : config(c) {}
  Config config;
  State state = State::working;
  std::set<NodeId> prepared;
  SIM_DESCRIBE(TwoPhase, config, state, prepared)

  using Inbox = sim::Accepts<Prepared, Decided, Act>;
  void start(Ctx& ctx) { ctx.set_timer(Act{}, {}); }
  void on(Ctx& ctx, const Act&) {
    if (ctx.self() == ctx.peers().front()) {
      const bool may_commit = prepared.size() + (config.hasty ? 2 : 1) >= ctx.peers().size();
      const bool commits = may_commit && ctx.choose("commit", 2) == 1;
      state = commits ? State::committed : State::aborted;
      ctx.broadcast(Decided{commits});
    } else {
      state = ctx.choose("prepare", 2) == 1 ? State::prepared : State::aborted;
      if (state == State::prepared) ctx.send(ctx.peers().front(), Prepared{});
    }
  }
  void on(Ctx&, NodeId from, const Prepared&) {
    if (state == State::working) prepared.insert(from);
  }
  void on(Ctx& ctx, NodeId, const Decided& decided) {
    state = decided.commits ? State::committed : State::aborted;
    ctx.cancel_timer(Act{});
  }

  static sim::check::Spec<TwoPhase> spec() {
    sim::check::Spec<TwoPhase> s("two-phase", "Gray and Lamport's TwoPhase");
    s.config<Config>({{"hasty", "a bug: it commits although one manager has not prepared"}});
    s.always("consistent", "no two managers decide differently", [](const sim::check::Cluster<TwoPhase>& c, NodeId) {
      std::set<State> states;
      for (const NodeId id : c.members()) states.insert(c.node(id).state);
      return states.contains(State::committed) && states.contains(State::aborted) ? Violation("one commits, one aborts")
                                                                                  : Violation();
    });
    return s;
  }
};

/// The elections of Raft among three servers, up to term 3.
struct Election {
  static constexpr std::uint8_t kLastTerm = 3;
  enum class Role : std::uint8_t { follower, candidate, leader };
  struct Ask {
    std::uint8_t term = 0;
    SIM_DESCRIBE(Ask, term)
  };
  struct Vote {
    std::uint8_t term = 0;
    SIM_DESCRIBE(Vote, term)
  };
  struct Heartbeat {
    std::uint8_t term = 0;
    SIM_DESCRIBE(Heartbeat, term)
  };
  struct Timeout {
    SIM_DESCRIBE(Timeout)
  };
  struct Announce {
    SIM_DESCRIBE(Announce)
  };

  std::uint8_t term = 0;
  Role role = Role::follower;
  std::optional<NodeId> voted;
  SIM_DESCRIBE(Election, term, role, voted)

  using Inbox = sim::Accepts<Ask, Vote, Heartbeat, Timeout, Announce>;
  void start(Ctx& ctx) { become(ctx, Role::follower, 0); }
  void on(Ctx& ctx, const Timeout&) {
    become(ctx, Role::candidate, static_cast<std::uint8_t>(term + 1));
    voted = ctx.self();
    ctx.broadcast(Ask{term});
  }
  void on(Ctx& ctx, NodeId from, const Ask& ask) {
    if (ask.term > term) become(ctx, Role::follower, ask.term);
    if (ask.term < term || voted) return;
    voted = from;
    ctx.send(from, Vote{term});
  }
  void on(Ctx& ctx, NodeId, const Vote& vote) {
    if (role == Role::candidate && vote.term == term) become(ctx, Role::leader, term);  // with its own, a majority of three
  }
  void on(Ctx& ctx, const Announce&) { ctx.broadcast(Heartbeat{term}); }
  void on(Ctx& ctx, NodeId, const Heartbeat& beat) {
    if (beat.term > term || (beat.term == term && role == Role::candidate)) become(ctx, Role::follower, beat.term);
  }

  static sim::check::Spec<Election> spec() {
    sim::check::Spec<Election> s("elect", "Raft's elections");
    const auto one_leader = [](const sim::check::Cluster<Election>& c, NodeId changed) {
      const auto leads = [&](NodeId id) { return c.node(id).role == Role::leader && c.node(id).term == c.node(changed).term; };
      return std::count_if(c.members().begin(), c.members().end(), leads) > 1 ? Violation("two leaders") : Violation();
    };
    s.always("one-leader", "a term has at most one leader", one_leader, sim::check::after<&Election::role>());
    return s;
  }

 private:
  void become(Ctx& ctx, Role to, std::uint8_t in_term) {
    if (in_term > term) voted.reset();
    term = in_term;
    role = to;
    ctx.cancel_timer(Timeout{});
    ctx.cancel_timer(Announce{});
    if (role == Role::leader) ctx.set_timer(Announce{}, {});
    if (role != Role::leader && term < kLastTerm) ctx.set_timer(Timeout{}, {});
  }
};

}  // namespace models
