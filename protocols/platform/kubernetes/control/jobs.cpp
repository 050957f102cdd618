// The controllers of Jobs (job_controller.go) and CronJobs (cronjob_controllerv2.go).
#include <algorithm>
#include <utility>

#include "protocols/platform/kubernetes/control/round.hpp"
#include "protocols/platform/kubernetes/cron.hpp"

namespace protocols::kubernetes {

namespace {

bool is_tracked(const Pod& pod) {
  return std::find(pod.meta.finalizers.begin(), pod.meta.finalizers.end(), kJobFinalizer) != pod.meta.finalizers.end();
}

// A finalizer keeps each pod until it is counted, and `counted` remembers it until the finalizer is gone. So none counts twice.
void count_ended(Round& r, const Job& job, const Round::Pods& pods, JobStatus& status) {
  status.counted.clear();
  for (const Pod* pod : pods) {
    const bool counted = std::find(job.status.counted.begin(), job.status.counted.end(), pod->meta.uid) != job.status.counted.end();
    if ((pod->active() && !counted) || !is_tracked(*pod)) continue;
    status.counted.push_back(pod->meta.uid);
    std::erase(r.edit(Kind::pod, *pod).meta.finalizers, kJobFinalizer);
    if (counted) continue;
    const bool succeeded = pod->status.phase == Phase::succeeded;
    ++(succeeded ? status.succeeded : status.failed);
    status.failed_in_a_row = succeeded ? 0 : status.failed_in_a_row + 1;
    if (!succeeded) status.last_failure = r.now;
  }
}

void judge(Round& r, const Job& job, const Round::Pods& active, JobStatus& status) {
  const JobSpec& spec = job.spec;
  std::int32_t restarts = 0;
  for (const Pod* pod : active) restarts += pod->status.restarts;
  if (spec.active_deadline && !spec.suspend) {
    const Time deadline = job.meta.created + *spec.active_deadline;
    deadline <= r.now ? void(status.failure = "DeadlineExceeded") : r.again_at(deadline);
  }
  if (status.failed > spec.backoff_limit || restarts >= std::max(spec.backoff_limit, 1)) status.failure = "BackoffLimitExceeded";
  if (!status.failure.empty() || (active.empty() && status.succeeded >= spec.completions.value_or(1))) status.finished = r.now;
}

std::int32_t wanted_pods(const JobSpec& spec, const JobStatus& status) {
  if (status.finished || spec.suspend) return 0;
  if (spec.completions) return std::clamp(*spec.completions - status.succeeded, 0, spec.parallelism);
  return status.succeeded > 0 ? std::min(status.active, spec.parallelism) : spec.parallelism;
}

}  // namespace

void sync_job(Round& r, const Job& job) {
  Round::Pods pods = r.pods_of(job.meta);
  JobStatus& status = r.edit(Kind::job, job).status;
  count_ended(r, job, pods, status);
  std::erase_if(pods, [](const Pod* pod) { return !pod->active(); });
  status.active = static_cast<std::int32_t>(pods.size());
  if (!status.finished) judge(r, job, pods, status);
  if (status.finished && job.spec.ttl)
    *status.finished + *job.spec.ttl <= r.now ? r.remove(Kind::job, job.meta) : r.again_at(*status.finished + *job.spec.ttl);
  const std::int32_t wanted = wanted_pods(job.spec, status);
  for (auto n = static_cast<std::size_t>(wanted); n < pods.size(); ++n) {
    if (!status.finished) status.counted.push_back(pods[n]->meta.uid);  // a surplus pod is no failure
    r.remove(Kind::pod, pods[n]->meta);
  }
  if (wanted <= status.active) return;
  if (status.failed_in_a_row > 0) {
    const Time due = status.last_failure + std::min(10_s * (std::int64_t{1} << std::min(status.failed_in_a_row - 1, 6)), 600_s);
    if (r.now < due) return r.again_at(due);
  }
  for (std::int32_t n = std::min(wanted - status.active, 500); n > 0; --n) {
    Pod pod = r.pod_from(job.spec.pod, Kind::job, job.meta);
    pod.meta.labels["job-name"] = pod.meta.labels["batch.kubernetes.io/job-name"] = job.meta.name;
    pod.meta.finalizers.emplace_back(kJobFinalizer);
    r.create(std::move(pod));
  }
}

void sync_cron_job(Round& r, const CronJob& cron) {
  std::map<std::uint64_t, const Job*> by_age;
  for (const Ref* object : r.store.dependents(cron.meta)) {
    if (const auto* job = as<Job>(*object); job != nullptr && !job->meta.deleted) by_age[job->meta.uid] = job;
  }
  std::vector<const Job*> running;
  std::int32_t successes = 0;
  std::int32_t failures = 0;
  for (auto at = by_age.rbegin(); at != by_age.rend(); ++at) {
    const Job& job = *at->second;
    if (!job.status.finished) {
      running.push_back(&job);
    } else if (job.status.failure.empty() ? ++successes > cron.successes_kept : ++failures > cron.failures_kept) {
      r.remove(Kind::job, job.meta);
    }
  }
  const sim::Result<Schedule> schedule = Schedule::parse(cron.schedule);
  if (!schedule || cron.suspend) return;
  r.again_at(schedule->next(r.now));
  const std::optional<Time> due =
      cron_due(*schedule, cron.last_scheduled.value_or(cron.meta.created), r.now, cron.starting_deadline).start;
  if (!due || (cron.concurrency == Concurrency::forbid && !running.empty())) return;
  for (const Job* job : running) {
    if (cron.concurrency == Concurrency::replace) r.remove(Kind::job, job->meta);
  }
  Job job{.meta = {}, .spec = cron.job, .status = {}};
  job.meta.name = cron.meta.name + "-" + std::to_string(due->ns / (60_s).ns);  // so no minute runs twice
  job.meta.space = cron.meta.space;
  job.meta.owners = {{Kind::cron_job, cron.meta.name, cron.meta.uid}};
  r.create(std::move(job));
  r.edit(Kind::cron_job, cron).last_scheduled = due;
}

}  // namespace protocols::kubernetes
