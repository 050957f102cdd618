// A solution of the lab "A supervisor that keeps its promise".
#pragma once

#include <map>
#include <optional>

// A linter reads this file where it lies, and not in a student's folder.
#if __has_include("children.hpp")
#include "children.hpp"
#else
#include "../../../labs/supervisor/children.hpp"
#endif

struct Supervisor {
  Plan plan;
  std::map<sim::NodeId, std::size_t> running;
  std::vector<sim::Time> restarts;
  std::optional<std::size_t> first;  // from this child on, all must end
  std::optional<sim::NodeId> stopping;
  bool giving_up = false;
  SIM_DESCRIBE(Supervisor, plan, running, restarts, first, stopping, giving_up)
  using Inbox = sim::Accepts<sim::Exited>;
  explicit Supervisor(Plan its_plan) : plan(std::move(its_plan)) {}

  void start(sim::Ctx& ctx) { start_from(ctx, 0); }
  void start_from(sim::Ctx& ctx, std::size_t child) {
    for (; child < plan.children.size(); ++child) running[start_child(ctx, plan, child)] = child;
  }

  void on(sim::Ctx& ctx, sim::NodeId process, const sim::Exited& end) {
    const std::size_t child = running.at(process);
    running.erase(process);
    const Kind kind = plan.kind(child);
    const bool wanted = kind == Kind::permanent || (kind == Kind::transient && end.code != 0);
    if (stopping == process) {
      stopping.reset();
    } else if (wanted && !giving_up) {
      restart(ctx, child);
    }
    if (first && !stopping) go_on(ctx);
  }

  void restart(sim::Ctx& ctx, std::size_t child) {
    std::erase_if(restarts, [&](sim::Time at) { return ctx.steady_now() - at > plan.period; });
    restarts.push_back(ctx.steady_now());
    giving_up = restarts.size() > plan.intensity;
    if (giving_up) {
      first = 0;
    } else if (plan.strategy == Strategy::one_for_one) {
      running[start_child(ctx, plan, child)] = child;
    } else {
      first = std::min(first.value_or(child), child);
    }
  }

  void go_on(sim::Ctx& ctx) {
    for (const auto& [process, child] : running) {
      if (child >= *first && (!stopping || child > running.at(*stopping))) stopping = process;
    }
    if (stopping) return stop_child(ctx, *stopping);
    giving_up ? give_up(ctx) : start_from(ctx, *first);
    first.reset();
  }
};
