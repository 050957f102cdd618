#include "protocols/platform/kubernetes/checks/outcomes.hpp"

#include <algorithm>

#include "protocols/platform/kubernetes/machine/kubelet.hpp"

namespace protocols::kubernetes {

// ---- Jobs -----------------------------------------------------------------------------------------------------------

// No later event undoes such a failure, so it counts whatever has caused it.
Violation JobsSucceed::see(const ControlPlane&, const Change& change) {
  if (const auto* job = as<Job>(change.after); job != nullptr && !job->status.failure.empty()) {
    return key_of(*change.after).text() + " has failed: " + job->status.failure + ", with " + std::to_string(job->status.failed) +
           " failed pods and " + std::to_string(job->status.succeeded) + " of " +
           std::to_string(job->spec.completions.value_or(1)) + " completions";
  }
  const auto* pod = as<Pod>(change.after);
  if (pod == nullptr || pod->status.phase != Phase::failed || pod->meta.deleted || !pod->meta.owners.empty()) return {};
  return key_of(*change.after).text() + " has failed, and no controller replaces it: " + pod->status.reason;
}

// ---- drains ---------------------------------------------------------------------------------------------------------

namespace {

std::vector<Holdout> holdouts_in(const ControlPlane& cluster, const Drain& drain) {
  const auto leads = [&](NodeId id) { return cluster.up(id) && cluster.node(id).controllers; };
  const auto leader = std::find_if(cluster.members().begin(), cluster.members().end(), leads);
  if (leader == cluster.members().end()) return holdouts_of(drain, latest_store(cluster), nullptr, cluster.now());
  return holdouts_of(drain, latest_store(cluster), &*cluster.node(*leader).controllers, cluster.clock(*leader));
}

std::string refusal_text(const Refusal& refusal) {
  const std::string budget = refusal.budget.text();
  switch (refusal.cause) {
    case RefusalCause::allows_none: return budget + " allows no eviction, even with all its pods healthy";
    case RefusalCause::lacks_pods: return budget + " has too few healthy pods";
    case RefusalCause::sync_failed:
      return budget + " cannot be computed (SyncFailed): it selects a pod of " + refusal.other.text() + ", which has no scale";
    case RefusalCause::several_budgets: return "both " + budget + " and " + refusal.other.text() + " select it";
  }
  return {};
}

}  // namespace

std::vector<Holdout> holdouts(const ControlPlane& cluster) {
  std::vector<Holdout> out;
  for (const Ref* drain : latest_store(cluster).all(Kind::drain)) {
    for (Holdout& holdout : holdouts_in(cluster, *as<Drain>(*drain))) out.push_back(std::move(holdout));
  }
  return out;
}

std::string text_of(const Holdout& holdout) {
  const std::string pod = holdout.pod.name + " on " + holdout.node;
  if (holdout.refusal) return pod + ": " + refusal_text(*holdout.refusal);
  return pod + (holdout.blocks ? ": it is terminating beyond its grace period" : ": it is on its way out");
}

Violation blocked_drain(const ControlPlane& cluster) {
  const Store& store = latest_store(cluster);
  // A later action may be the one that frees it.
  if (store.position.actions <= cluster.node(cluster.members().front()).config->actions.size()) return {};
  for (const Ref* drain : store.all(Kind::drain)) {
    if (!meta_of(**drain).name.starts_with(kDrainOfAction)) continue;
    for (const Holdout& holdout : holdouts_in(cluster, *as<Drain>(*drain))) {
      if (holdout.blocks) return "a drain waits for " + text_of(holdout);
    }
  }
  return {};
}

// ---- containers -----------------------------------------------------------------------------------------------------

namespace {

std::int32_t exits_of(const Box& box) { return box.restarts + (box.process && !box.alive() ? 1 : 0); }

/// `lately` of its exits were after the faults.
std::string failure_of(const Worker& worker, const Box& box, std::int32_t lately, Time now) {
  constexpr Duration kRecovered = 600_s;  // then the kubelet forgets its back-off
  // A code from 128 on is that of a signal, which a fault or a probe may have sent.
  const bool by_itself = box.exit_code > 0 && box.exit_code < 128;
  const bool out_of_memory = !box.alive() && box.cause == RestartCause::oom;
  const std::string how = out_of_memory ? "out of memory" : "with the code " + std::to_string(box.exit_code);
  if (box.life == Life::done) {
    const bool counts = lately > 0 || !worker.pod().finished();
    return counts && (by_itself || out_of_memory) ? "has ended " + how + ", and is not started again" : "";
  }
  if (box.alive() && now > box.began + kRecovered) return {};
  // One exit may be the last effect of a fault, as when a liveness probe had nearly used up its threshold.
  if (exits_of(box) < 2 || lately < (by_itself ? 1 : 2)) return {};
  return "is in a crash loop: it has ended " + std::to_string(exits_of(box)) + " times, last " + how;
}

}  // namespace

Violation ContainersStayUp::operator()(const sim::check::Cluster<Kubelet>& cluster, NodeId) {
  if (cluster.now() < next_) return found_;
  next_ = cluster.now() + 1_s;
  found_ = look(cluster);
  return found_;
}

Violation ContainersStayUp::look(const sim::check::Cluster<Kubelet>& cluster) {
  const bool first = !earlier_;
  if (first) earlier_.emplace();
  Violation found;
  for (const NodeId id : cluster.members()) {
    if (!cluster.up(id)) continue;
    for (const auto& [uid, worker] : cluster.node(id).workers) {
      for (std::size_t n = 0; n < worker.boxes.size() && !worker.end; ++n) {
        const Box& box = worker.boxes[n];
        if (exits_of(box) == 0) continue;
        const std::int32_t before = earlier_->try_emplace({uid, n}, first ? exits_of(box) : 0).first->second;
        const std::string failure = failure_of(worker, box, exits_of(box) - before, cluster.steady_clock(id));
        if (!found && !failure.empty())
          found = "the container " + worker.container(n).name + " of " + worker.pod().meta.name + " " + failure;
      }
    }
  }
  return found;
}

}  // namespace protocols::kubernetes
