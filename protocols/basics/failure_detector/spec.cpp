#include "protocols/basics/failure_detector/spec.hpp"

#include "protocols/basics/failure_detector/claims.hpp"
#include "sim/check/periodic.hpp"
#include "sim/check/tolerance.hpp"

namespace protocols::failure_detector {

namespace {

void adjust_tolerance(const sim::Value& settings, std::size_t /*nodes*/, sim::check::FaultTolerance& tolerance) {
  const auto config = sim::check::settings_as<Config>(settings);
  if (config.promise == Promise::perfect) tolerance.faults.remove(sim::check::kBreaksSynchrony);
}

}  // namespace

sim::check::Spec<Node> spec() {
  sim::check::Spec<Node> s("failure-detector", "Heartbeats and timeouts, or phi accrual: who has crashed, and who is only slow?");
  s.tolerates(adjust_tolerance);
  s.config<Config, Mutant>({
      {"method",
       "how long a silence may last. fixed: timeout; raised: timeout, and raise_by more after each false alarm; phi: until phi "
       "reaches threshold"},
      {"heartbeat_interval", "the time between two heartbeats of a process"},
      {"timeout", "fixed, raised: after this silence a process is suspected"},
      {"raise_by", "raised: how much the timeout grows when a heartbeat refutes a suspicion"},
      {"threshold",
       "phi: a process is suspected at this phi, for example 8 (or 800%). At 8, one suspicion in 10^8 should be wrong"},
      {"pause", "phi: a silence may always last this much longer than usual (Akka: acceptable-heartbeat-pause)"},
      {"least_deviation", "phi: the smallest standard deviation. It matters if heartbeats come very regularly"},
      {"window", "phi: how many intervals between heartbeats are remembered for each process"},
      {"watchers", "how many processes watch each process: those that follow it in the list. 0: all others"},
      {"promise",
       "what the claims expect. complete: all crashes are noticed; eventually-perfect: also, false alarms end; perfect: also, "
       "there "
       "are none"},
  });
  s.always("strong-accuracy", "if the promise is perfect, no process is suspected before it crashes", strong_accuracy);
  s.conformance("patience-is-earned", "fixed, raised: a timeout grows after each false alarm by raise_by, and not otherwise");
  s.conformance("suspects-at-threshold", "phi: a process is suspected when phi reaches threshold, and not earlier",
                SuspectsAtThreshold{});
  s.conformance("beats-in-time", "a process sends one heartbeat in each heartbeat_interval",
                sim::check::Periodic<Node, Beats, &Config::heartbeat_interval>("sends heartbeats", "heartbeat_interval"),
                sim::check::when_told());
  s.conformance("only-watchers-hear", "heartbeats go only to the processes that watch the sender");
  s.eventually("strong-completeness", "every crashed process is suspected by every live process that watches it",
               StrongCompleteness{}, sim::check::patiently(60_s));
  s.eventually("eventual-accuracy", "unless the promise is complete, live processes stop suspecting each other", EventualAccuracy{},
               sim::check::patiently(60_s));
  s.eventually("one-trusted", "all live processes trust the same live one: the first in the list that they do not suspect (Omega)",
               OneTrusted{}, sim::check::patiently(60_s));
  s.sometimes("crash-suspected", "a process that is down is suspected", crash_suspected);
  s.sometimes("false-suspicion", "a process that is up is suspected", false_suspicion);
  s.sometimes("suspicion-refuted", "a heartbeat comes from a suspected process");
  s.observe("false-suspicions", "how often a live process was suspected", Quality(Figure::false_suspicions));
  s.observe("detection-time", "the mean time from a crash until a process that watches suspects it",
            Quality(Figure::mean_detection));
  s.observe("longest-detection", "the longest such time", Quality(Figure::longest_detection));
  s.mutants<Mutant>();
  return s;
}

}  // namespace protocols::failure_detector
