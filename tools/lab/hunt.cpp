#include "tools/lab/hunt.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "sim/scenario/run.hpp"
#include "sim/shrink/why.hpp"
#include "tools/host/files/bundle.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/words.hpp"

namespace sim::cli::lab {

namespace {

/// The decisions of a run without one of its events. Error: this event cannot be left out.
Result<Decisions> without_event(const OpenedBundle& opened, std::uint64_t event) {
  class Finder final : public Sink {
   public:
    explicit Finder(std::uint64_t wanted) : wanted_(wanted) {}
    void write(const Record& record) override {
      if (index(record.event) != wanted_) return;
      if (record.kind == RecordKind::deliver && record.peer != record.node)
        omission = Omission{Omission::Kind::message, record.peer, record.number};
      if (record.kind == RecordKind::timer) omission = Omission{Omission::Kind::timer, record.node, record.number};
      if (record.kind == RecordKind::fault && record.fault != nullptr) fault = record.fault->number;
    }
    std::optional<Omission> omission;
    std::optional<std::uint32_t> fault;

   private:
    std::uint64_t wanted_;
  };
  Run run = opened.run();
  Finder finder(event);
  run.world().watch(&finder);
  while (run.world().counters().events < event && run.step()) {
  }
  run.world().watch(nullptr);
  const std::uint64_t events = run.world().counters().events;
  if (event == 0 || event > events) return Error{"", fmt::format("the run has the events 1 to {}", grouped(events))};
  Decisions out = opened.decisions;
  if (finder.omission) {
    out.omissions.push_back(*finder.omission);
    std::sort(out.omissions.begin(), out.omissions.end());
  } else if (finder.fault) {
    out.faults.push_back(*finder.fault);
    std::sort(out.faults.begin(), out.faults.end());
  } else {
    return Error{"", "choose a message between two nodes or a fault"};
  }
  if (finder.omission && finder.omission->kind == Omission::Kind::timer) {
    Run without(opened.scenario, opened.bundle.seed, {.claims = false, .history = false, .decisions = out});
    while (without.world().counters().events < event && without.step()) {
    }
    if (without.world().counters().omitted == run.world().counters().omitted)
      return Error{"", "this timer changes its node, so it cannot be left out. Choose a message or a fault"};
  }
  return out;
}

/// The events of the faults that prepared the violation, although they may come before the decisive event: the fault that `why`
/// names, and the last one that hit the node of the decisive event. Any other fault that the run needs only shifts its times.
std::vector<std::uint64_t> preparing_faults(const OpenedBundle& opened, const explore::Reasons& reasons, std::uint64_t decisive) {
  Run run = opened.run();
  const World& world = run.world();
  std::vector<Step> faults;
  NodeId node{};
  while (run.step()) {
    if (world.last().kind == EventKind::fault) faults.push_back(world.last());
    if (index(world.last().event) == decisive) node = world.last().node;
  }
  std::optional<std::uint64_t> named;
  std::optional<std::uint64_t> last;
  for (const Step& it : faults) {
    const auto hit = world.fault_hit(static_cast<std::uint32_t>(it.fault));
    if (reasons.fault && it.event == reasons.fault->event) named = it.fault;
    if (index(it.event) < decisive && std::find(hit.begin(), hit.end(), node) != hit.end()) last = it.fault;
  }
  std::vector<std::uint64_t> out;
  for (const Step& it : faults) {
    if (it.fault == named || it.fault == last) out.push_back(index(it.event));
  }
  return out;
}

Verdict is_the_violation(const FullStage& stage, const Answer& answer) {
  return wrong(stage.run, "the event is a cause of the violation",
               fmt::format("event {} is the violation itself: the decisive event is earlier", grouped(answer.event)));
}

/// `own_event`: the event of the violation itself counts, as it did in the first releases.
Verdict judge_answer(const OpenedBundle& opened, const FullStage& stage, const Answer& answer, bool own_event) {
  constexpr std::uint64_t work = 20'000'000;
  const ShrinkCase run{opened.scenario, opened.bundle.seed, opened.decisions};
  const auto reasons = explore::why(run, explore::fates_of(run), work);
  if (!reasons || (reasons->turns.empty() && !reasons->fault))
    return wrong(stage.run, "this run has a decisive event", "none was found");
  if (!own_event && answer.event != 0 && answer.event == index(reasons->violation.event)) return is_the_violation(stage, answer);
  const auto& turns = reasons->turns;
  const auto turn = std::find_if(turns.begin(), turns.end(), [&](const auto& t) { return index(t.event) == answer.event; });
  const std::uint64_t decisive = index(turns.empty() ? reasons->fault->event : turns.front().event);
  const std::vector<std::uint64_t> faults = preparing_faults(opened, *reasons, decisive);
  if (turn == turns.end() && answer.event < decisive && std::find(faults.begin(), faults.end(), answer.event) == faults.end())
    return wrong(stage.run, "the event makes the violation much more likely",
                 fmt::format("event {} does not: the decisive event is later", grouped(answer.event)));
  const auto decisions = without_event(opened, answer.event);
  if (!decisions) return wrong(stage.run, "the run can be repeated without the event", decisions.error().what);
  Run again(opened.scenario, opened.bundle.seed, {.decisions = *decisions});
  again.finish();
  const Report report = again.report();
  if (const ClaimReport* violated = report.violation())
    return wrong(stage.run, "without the event, every claim holds",
                 fmt::format("without event {}, the run still fails: {}", grouped(answer.event), violated->message));
  std::string happened = fmt::format("without event {}, every claim holds", grouped(answer.event));
  if (turn != turns.end())
    happened += fmt::format(". Before it, {} % of the continued runs fail, and after it {} %", turn->before.percent(),
                            turn->after.percent());
  if (answer.rule != stage.missing)
    return wrong(stage.run, "the rule is the one that is missing here",
                 "the system follows this rule. The event is right: " + happened);
  return {.solved = true, .failure = {.file = stage.run, .happened = std::move(happened)}};
}

/// A hand-out refuses only what the lesson rules out, and tells nothing else about the answer.
Verdict record_answer(const OpenedBundle& opened, const FullStage& stage, const Answer& answer) {
  Run run = opened.run();
  run.finish();
  const Report report = run.report();
  if (const ClaimReport* violation = report.violation(); violation != nullptr && answer.event == index(violation->event))
    return is_the_violation(stage, answer);
  if (const auto decisions = without_event(opened, answer.event); !decisions)
    return wrong(stage.run, "the run can be repeated without the event", decisions.error().what);
  Verdict out{.solved = true, .failure = {}};
  out.caveats.add_not_checked({.what = "your answer", .why = "it is only recorded, and your teacher judges it"});
  return out;
}

/// Whether the lab has another run than the one that answers were first given for.
bool has_new_run(const OpenedBundle& opened, const FullStage& stage) {
  Run run = opened.run();
  run.finish();
  return hex(run.world().trace_digest()) != stage.first_digest;
}

/// What else counts for an answer that progress.json calls accepted. Anybody can edit that file, so the rule must be right in any
/// case, and the verdict says what it has assumed.
std::optional<Verdict> accepted_earlier(const OpenedBundle& opened, const FullStage& stage, const Answer& answer) {
  if (stage.first_digest.empty() || answer.rule != stage.missing) return std::nullopt;
  const bool new_run = has_new_run(opened, stage);
  if (!new_run && !judge_answer(opened, stage, answer, true).solved) return std::nullopt;
  Verdict out{.solved = true, .failure = {}};
  out.caveats.add_assumed({.what = "the event was accepted earlier, as progress.json says",
                           .why = new_run ? "the lab had another run then" : "it is the violation itself, which no longer counts"});
  return out;
}

}  // namespace

Verdict try_answer(const Lab& lab, const FullStage& stage, const Answer& answer, const Registry& registry) {
  const auto opened = open_bundle((lab.folder / stage.run).string(), registry);
  if (!opened) return wrong(stage.run, stage.run + " is a bundle", "it is damaged");
  return stage.withheld ? record_answer(*opened, stage, answer) : judge_answer(*opened, stage, answer, false);
}

Verdict try_stored_answer(const Lab& lab, const FullStage& stage, const std::filesystem::path& folder, const Registry& registry) {
  const auto progress = read_progress(folder);
  if (!progress) return wrong(stage.run, "progress.json has the answers", progress.error().what);
  const auto answer = progress->answer_to(stage.name);
  if (!answer) return wrong(stage.run, "the decisive event is found", "there is no answer yet: simulate lab answer EVENT RULE");
  Verdict today = try_answer(lab, stage, *answer, registry);
  if (today.solved || !progress->has_solved(stage.name)) return today;
  const auto opened = open_bundle((lab.folder / stage.run).string(), registry);
  return opened ? accepted_earlier(*opened, stage, *answer).value_or(today) : today;
}

}  // namespace sim::cli::lab
