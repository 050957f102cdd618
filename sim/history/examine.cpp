#include "sim/history/examine.hpp"

#include <algorithm>
#include <utility>

#include "sim/consistency/elle.hpp"
#include "sim/consistency/successes.hpp"
#include "sim/consistency/workloads/common.hpp"
#include "sim/history/guess.hpp"
#include "sim/history/maelstrom.hpp"
#include "sim/history/remarks.hpp"
#include "sim/history/trial.hpp"

namespace sim::check {

namespace {

// "function \"a\"", "functions \"a\" and \"b\""
std::string functions_text(std::vector<std::string> functions) {
  for (std::string& f : functions) f = Value(f).to_json();
  return (functions.size() == 1 ? "function " : "functions ") + workloads::listed(functions);
}

Error lacks_functions(const Subject& subject, const std::vector<std::string>& functions, const History& history) {
  const auto first = std::find_if(history.operations.begin(), history.operations.end(), [&](const Operation& op) {
    return op.outcome != Outcome::fail && std::find(functions.begin(), functions.end(), op.f) != functions.end();
  });
  const bool whole_set = subject.model == ModelName::set && has_function(subject, first->f, false);
  return {"line " + std::to_string(first->call_line), "the model " + std::string(subject.name) + " has no " +
                                                          functions_text(functions) +
                                                          (whole_set ? " beside reads of the whole set" : "")};
}

std::string why_uncertain(const Guess& guess) {
  if (!guess.foreign.empty()) return "no model judges the " + functions_text(guess.foreign);
  std::string names;
  for (const Subject& candidate : guess.candidates) names += (names.empty() ? "" : " or ") + std::string(candidate.name);
  return "the functions and values fit no single model: it may be " + names + "; --model says which";
}

std::string label_of(const Trial& trial) {
  const std::string name(trial.subject.name);
  return trial.question.consistency ? std::string(to_text(*trial.question.consistency)) + "-" + name : name;
}

History only(const History& history, const std::vector<std::size_t>& operations) {
  History out;
  out.initial = history.initial;
  out.names = history.names;
  out.nil_reads_match_any = history.nil_reads_match_any;
  out.operations.reserve(operations.size());
  for (const std::size_t i : operations) out.operations.push_back(history.operations[i]);
  return out;
}

// Replaces the indices in a part of a history by those in the whole one.
void count_in_whole(Judgement& judged, const std::vector<std::size_t>& operations) {
  judged.failing = operations[judged.failing];
  for (std::size_t& i : judged.core) i = operations[i];
  for (Finding& finding : judged.findings) {
    for (std::size_t& i : finding.operations) i = operations[i];
    for (Link& link : finding.links) {
      link.from = operations[link.from];
      link.to = operations[link.to];
    }
  }
}

void call_by_names(const ProcessNames& names, Judgement& judged) {
  if (names.all().empty()) return;
  judged.explanation = names.in(judged.explanation);
  for (Finding& finding : judged.findings) {
    finding.explanation = names.in(finding.explanation);
    for (Link& link : finding.links) link.why = names.in(link.why);
  }
  for (std::string& note : judged.notes) note = names.in(note);
}

class Examiner {
 public:
  Examiner(Reading reading, const Request& request)
      : format_(reading.format),
        marks_(std::move(reading.marks)),
        dialect_(std::move(reading.dialect)),
        request_(request),
        out_{.recorded = std::move(reading.recorded)} {}

  Result<Examined> run() && {
    const bool workload = request_.subject && !usual_consistency(request_.subject->model);
    if (workload && history() == nullptr) out_.recorded = Recorded(to_history(out_.recorded));
    if (const auto error = request_.subject ? as_asked(*request_.subject) : as_guessed()) return *error;
    Judgement& judged = out_.judgement;
    judged.notes.insert(judged.notes.end(), dialect_.notes.begin(), dialect_.notes.end());
    for (const std::string& what : dialect_.assumed) judged.assume(what);
    // Only now do clients get their names: a checker takes a history with names for that of a simulated run.
    ProcessNames& names = history() != nullptr ? history()->names : out_.recorded.names;
    for (const auto& [process, name] : dialect_.clients.all()) names.add(process, name);
    call_by_names(names, judged);
    return std::move(out_);
  }

 private:
  History* history() { return std::get_if<History>(&out_.recorded.form); }

  std::optional<Error> as_asked(const Subject& subject) {
    const auto foreign = history() != nullptr ? functions_passed_over(subject, *history()) : std::vector<std::string>();
    if (foreign.empty()) return as_one(subject);
    const auto own = [&](const Operation& op) { return op.outcome == Outcome::ok && has_function(subject, op.f, true); };
    const Error error = lacks_functions(subject, foreign, *history());
    if (subject.model == ModelName::set || std::any_of(history()->operations.begin(), history()->operations.end(), own))
      return error;
    choose(trial_of(subject, request_.consistency));
    out_.judgement.explanation = error.what + ": there is nothing to judge";
    return std::nullopt;
  }

  std::optional<Error> as_guessed() {
    const Guess guess = guess_subject(out_.recorded, marks_.closing);
    if (guess.certain()) return as_one(with_unmarked_end(guess.subject));
    if (const std::vector<Part> parts = parts_of_run(*history()); !parts.empty()) return as_parts(parts);
    if (!guess.foreign.empty()) return lacks_functions(guess.subject, guess.foreign, *history());
    out_.label = "no model";
    out_.judgement.explanation = why_uncertain(guess);
    return std::nullopt;
  }

  // history.txt has no marks. So only its end tells Maelstrom's counters, which may lag, from Jepsen's.
  Subject with_unmarked_end(const Subject& subject) {
    const bool counter = format_ == Format::txt && subject == subject_of(ModelName::counter);
    if (!counter || !workloads::ends_with_final_reads(*history())) return subject;
    const auto subtracts = [](const Operation& op) { return op.input.integer() != nullptr && *op.input.integer() < 0; };
    return *subject_named(std::any_of(history()->operations.begin(), history()->operations.end(), subtracts) ? "pn-counter"
                                                                                                             : "g-counter");
  }

  Trial trial_of(const Subject& subject, std::optional<Consistency> consistency) {
    Trial out{.subject = subject,
              .question = {.model = subject.model,
                           .consistency = consistency ? consistency : usual_consistency(subject.model),
                           .total = request_.total,
                           .negative_balances = request_.negative_balances},
              .unstated = {.initial = !request_.initial && !dialect_.states_initial,
                           .nil_reads = !request_.nil_reads_match_any.has_value() && !dialect_.states_nil_reads},
              .limits = request_.limits};
    // The registers of Knossos' tests are 0 at first, and the keys of Porcupine's are "". Those of jepsen.independent are nil,
    // also in its file for each key. That has no keys, but unlike Knossos' files it has indices.
    const bool keyless = history() != nullptr && !history()->operations.empty() && !history()->operations.front().key;
    if (out.unstated.initial && (format_ == Format::kv || (format_ == Format::edn && keyless && !dialect_.indexed))) {
      out.unstated.other_initial = dialect_.initial;
    }
    return out;
  }

  void choose(const Trial& trial) {
    out_.subject = trial.subject;
    out_.question = trial.question;
    out_.label = label_of(trial);
  }

  // Applies --initial and --nil-reads. Error: they would change nothing.
  std::optional<Error> assume(bool registers) {
    if (!request_.initial && !request_.nil_reads_match_any.has_value()) return std::nullopt;
    auto* log = std::get_if<transactions::Log>(&out_.recorded.form);
    if (!registers || (history() == nullptr && (log == nullptr || !log->has_initial))) {
      return Error{"", "--initial and --nil-reads are for registers and keys with a first value, and this history has none"};
    }
    if (log != nullptr && request_.nil_reads_match_any.value_or(false))
      return Error{"", "in a transaction, a read of nil is a read of nil"};
    if (log != nullptr && request_.initial) log->set_initial(*request_.initial);
    if (log != nullptr) return std::nullopt;
    history()->initial = request_.initial.value_or(history()->initial);
    history()->nil_reads_match_any = request_.nil_reads_match_any.value_or(history()->nil_reads_match_any);
    return std::nullopt;
  }

  Result<Judgement> explained(const Trial& trial, Recorded& recorded, const std::vector<bool>& closing) const {
    auto judged = hold(trial, recorded, closing);
    if (!judged.ok()) return judged;
    heed_successes(recorded, *judged);
    // kv compares texts, and the numbers of kafka are keys and offsets too.
    const bool typed = trial.subject.model != ModelName::kv && trial.subject.model != ModelName::kafka;
    std::string mistake = typed ? mistaken_type(recorded, *judged) : "";
    if (!mistake.empty()) judged->notes.insert(judged->notes.begin(), std::move(mistake));
    find_the_others(trial.question, recorded, request_.limits, *judged);
    return judged;
  }

  std::optional<Error> as_one(const Subject& subject) {
    if (auto error = assume(has_registers(subject))) return error;
    const Trial trial = trial_of(subject, request_.consistency);
    choose(trial);
    auto judged = explained(trial, out_.recorded, marks_.closing);
    if (!judged.ok()) return judged.error();
    out_.judgement = *std::move(judged);
    compare_with_times(trial);
    return std::nullopt;
  }

  // The worst part decides, and the notes list all.
  std::optional<Error> as_parts(const std::vector<Part>& parts) {
    if (auto error =
            assume(std::any_of(parts.begin(), parts.end(), [](const Part& p) { return has_registers(p.guess.subject); }))) {
      return error;
    }
    const auto rank = [](Verdict v) { return v == Verdict::invalid ? 2 : v == Verdict::undecided ? 1 : 0; };
    std::vector<std::string> notes;
    std::vector<std::string> assumed;
    std::string labels;
    std::uint64_t steps = 0;
    for (const Part& part : parts) {
      const std::vector<Consistency> may = askable(part.guess.subject.model);
      const ElleModel* further = request_.consistency ? elle_model(*request_.consistency) : nullptr;
      const bool asked = std::find(may.begin(), may.end(), further != nullptr ? further->base : request_.consistency) != may.end();
      const Trial trial = trial_of(part.guess.subject, asked ? request_.consistency : std::nullopt);
      auto judged = judge_part(trial, part);
      if (!judged.ok()) return judged.error();
      const std::string label = part.guess.certain() ? label_of(trial) : "no model";
      labels += (labels.empty() ? "" : " + ") + label;
      steps += judged->steps;
      assumed.insert(assumed.end(), judged->assumed.begin(), judged->assumed.end());
      notes.push_back(label + ", " + workloads::counted(part.operations.size(), "operation") + ": " +
                      (judged->verdict == Verdict::undecided ? judged->explanation : std::string(to_text(judged->verdict))));
      if (&part != &parts.front() && rank(judged->verdict) <= rank(out_.judgement.verdict)) continue;
      choose(trial);
      if (!part.guess.certain()) out_.subject.reset();
      out_.judgement = *std::move(judged);
    }
    out_.label = std::move(labels);
    out_.judgement.steps = steps;
    out_.judgement.order.clear();
    if (out_.judgement.verdict == Verdict::valid) {
      out_.judgement.notes.clear();
      out_.judgement.assumed.clear();
      for (const std::string& what : assumed) out_.judgement.assume(what);
    }
    if (parts.size() > 1) out_.judgement.notes.insert(out_.judgement.notes.end(), notes.begin(), notes.end());
    return std::nullopt;
  }

  Result<Judgement> judge_part(const Trial& trial, const Part& part) {
    Judgement unjudged;
    if (!part.guess.certain()) {
      unjudged.explanation = why_uncertain(part.guess);
      return unjudged;
    }
    Recorded recorded(only(*history(), part.operations));
    auto judged = explained(trial, recorded, {});
    if (judged.ok()) count_in_whole(*judged, part.operations);
    return judged;
  }

  // The order of the lines decides. But if the times say something else, and lead to another verdict, nobody knows which is right.
  void compare_with_times(const Trial& trial) {
    Judgement& judged = out_.judgement;
    if (judged.verdict == Verdict::undecided) return;
    const std::string reversal = marks_.reversal.empty() ? overlap_in_core() : marks_.reversal;
    if (reversal.empty()) return;
    const std::string contradiction = "\"time\" contradicts the order of the lines: " + reversal;
    const auto other = marks_.spans.empty() ? Result<Judgement>(Error{}) : by_times(trial);
    if (marks_.reversal.empty() || !other.ok() || other->verdict == judged.verdict) {
      const bool same = other.ok() && other->verdict == judged.verdict;
      if (!same || !marks_.reversal.empty()) {
        judged.notes.push_back(contradiction + (same ? "; the verdict is the same in both orders" : "; the lines decide"));
      }
      return;
    }
    Judgement doubt;
    doubt.steps = judged.steps;
    doubt.explanation = contradiction + ". In the order of the lines the history is " + std::string(to_text(judged.verdict)) +
                        ", in that of the times " + std::string(to_text(other->verdict)) +
                        ". Sort the lines by time, or leave out the times if they are from several clocks";
    judged = std::move(doubt);
  }

  // Says if two operations of the violation follow each other in the lines, but overlap in time.
  std::string overlap_in_core() {
    constexpr std::size_t kMostCore = 64;
    const std::vector<std::size_t>& core = out_.judgement.core;
    if (marks_.spans.empty() || history() == nullptr || core.size() > kMostCore) return {};
    for (const std::size_t a : core) {
      for (const std::size_t b : core) {
        const Operation& first = history()->operations[a];
        const Operation& second = history()->operations[b];
        if (first.outcome != Outcome::ok || first.returned > second.invoked || marks_.spans[a].end <= marks_.spans[b].call)
          continue;
        return "by their times, the operation of line " + std::to_string(second.call_line) + " began before that of line " +
               std::to_string(first.call_line) + " ended";
      }
    }
    return {};
  }

  Result<Judgement> by_times(Trial trial) {
    History timed = to_history(out_.recorded);
    std::vector<workloads::Event> events = workloads::events_of(timed);
    const auto instant = [&](const workloads::Event& event) {
      const formats::Span& span = marks_.spans[event.operation];
      return event.invocation ? span.call : std::max(span.call, span.end);
    };
    std::stable_sort(events.begin(), events.end(), [&](const auto& a, const auto& b) { return instant(a) < instant(b); });
    std::vector<std::size_t> order;
    std::vector<bool> closing;
    for (std::size_t position = 0; position < events.size(); ++position) {
      const std::size_t i = events[position].operation;
      (events[position].invocation ? timed.operations[i].invoked : timed.operations[i].returned) = position;
      if (!events[position].invocation) continue;
      order.push_back(i);
      closing.push_back(marks_.closing[i]);
    }
    Recorded recorded(only(timed, order));
    trial.limits.core_steps = 0;
    return hold(trial, recorded, closing);
  }

  Format format_;
  formats::Marks marks_;
  formats::Dialect dialect_;
  const Request& request_;
  Examined out_;
};

}  // namespace

Result<Examined> examine(Reading reading, const Request& request) { return Examiner(std::move(reading), request).run(); }

}  // namespace sim::check
