#include "tools/lab/trial.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>

#include "sim/core/random.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/lab/changes.hpp"
#include "tools/lab/hunt.hpp"
#include "tools/lab/language.hpp"
#include "tools/lab/seed_by_seed.hpp"
#include "tools/lab/sources.hpp"
#include "tools/lab/student_file.hpp"

namespace sim::cli::lab {

namespace {

constexpr std::uint64_t kSeedBits = 62;  // JSON numbers have a sign

/// A sentence about a value that is not one of `accepts`. Empty: it is one of them.
std::string other_value(const Value& document, const std::string& path, const std::vector<std::string>& accepts) {
  const Value* at = &document;
  for (std::size_t from = 0; at != nullptr && from <= path.size();) {
    const std::size_t end = std::min(path.find('.', from), path.size());
    const std::string key = path.substr(from, end - from);
    const Value::List* list = at->list();
    const std::size_t i = list == nullptr ? 0 : std::strtoul(key.c_str(), nullptr, 10);
    at = list == nullptr ? at->find(key) : i < list->size() ? &(*list)[i] : nullptr;
    from = end + 1;
  }
  const std::string value = at == nullptr ? "not there" : at->text() != nullptr ? *at->text() : at->to_json();
  return std::find(accepts.begin(), accepts.end(), value) != accepts.end() ? "" : fmt::format("{} is {}", path, value);
}

/// Completes `question` with the trials of the stage, and has `judge` answer it.
Verdict judged(const Work& work, const FullStage& stage, const std::string& key, Question question,
               const std::function<Verdict(const Question&)>& judge) {
  if (!stage.run.empty()) return try_stored_answer(work.lab, stage, work.folder, work.registry);
  question.goals = stage.goals;
  if (work.lab.kind == Kind::build && !work.lab.language) {
    auto statics = statics_of(work.lab, work.folder);
    if (!statics)
      return wrong("", "the variables of the program can be checked", statics.error().where + ": " + statics.error().what);
    for (const Static& it : *statics) {
      if (it.per_thread) return {.failure = shared_state(it)};  // no constant needs it
    }
    question.statics = *std::move(statics);
  }
  const std::vector<std::string>& may_change = changeable_paths(work.lab, stage);
  for (const Trial& trial : stage.trials) {
    const auto original = document_of(work.lab.content(trial.scenario));
    const auto present = work.lab.edits(trial.scenario) ? document_of(read_plain_text(work.folder / trial.scenario)) : original;
    if (!original || !present) {
      const Error& error = original ? present.error() : original.error();
      return wrong(trial.scenario, trial.scenario + " is a scenario", error.where + (error.where.empty() ? "" : ": ") + error.what);
    }
    if (const std::string change = forbidden_change(*original, *present, may_change, stage.most_changes); !change.empty()) {
      std::string allowed;
      for (const std::string& it : may_change) allowed += (allowed.empty() ? "" : ", ") + it;
      const std::string_view most = stage.most_changes == 1 ? "only one of these settings changes" : "only these settings change";
      return wrong(trial.scenario, fmt::format("{}: {}", most, allowed), change);
    }
    question.cases.push_back({trial.scenario, *present, seeds_of(work.lab, stage, trial, key), trial.fails, trial.about});
  }
  Verdict out = judge(question);
  out.failure.happened = with_short_paths(out.failure.happened, work.folder);
  if (!out.solved || stage.accepts.empty()) return out;
  const std::string other = other_value(question.cases.front().document, may_change.front(), stage.accepts);
  if (other.empty()) return out;
  out.solved = false;
  out.failure = {.file = question.cases.front().file, .promise = "the value is the one that the task asks for", .happened = other};
  return out;
}

}  // namespace

std::vector<std::uint64_t> seeds_of(const Lab& lab, const FullStage& stage, const Trial& trial, const std::string& key) {
  std::vector<std::uint64_t> out;
  for (std::uint64_t i = 1; i <= trial.seeds; ++i) out.push_back(i);
  if (key.empty()) return out;
  Digest purpose;
  for (const std::string& part : {key, lab.name(), stage.name, trial.scenario}) purpose.add(std::string_view(part));
  for (std::uint64_t i = 1; i <= trial.seeds; ++i) out.push_back(Rng::derive(purpose.value(), i, 0) >> (64 - kSeedBits));
  return out;
}

Verdict try_stage(const Work& work, const FullStage& stage, const std::string& key, bool story, const std::string& keep,
                  const Limits& limits) {
  return judged(work, stage, key, {.cases = {}, .goals = {}, .story = story, .keep = keep}, [&](const Question& question) {
    return ask(work.program, work.folder.string(), question, work.lab.language ? with_room_for_runtimes(limits) : limits);
  });
}

Verdict check_stage(const Work& work, const FullStage& stage, const std::string& keep) {
  const Question wanted{.cases = {}, .goals = {}, .keep = keep, .excerpts = true};
  const std::string task = "testing: " + stage.title;
  if (work.lab.language) {
    return judged(work, stage, "", wanted, [&](const Question& question) {
      return ask_seed_by_seed(work.program, work.folder.string(), question, with_room_for_runtimes({}), task);
    });
  }
  const Waiting waiting(task);
  return judged(work, stage, "", wanted,
                [&](const Question& question) { return ask(work.program, work.folder.string(), question, {}); });
}

}  // namespace sim::cli::lab
