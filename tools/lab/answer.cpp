// simulate lab hint, and simulate lab answer.
#include <fmt/format.h>

#include <algorithm>

#include "sim/core/words.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/words.hpp"
#include "tools/lab/here.hpp"
#include "tools/lab/hunt.hpp"

namespace sim::cli::lab {

Exit lab_hint(const Arguments& arguments) {
  auto here = lab_here(arguments);
  const auto at = here ? find_stage(*here, arguments.stage) : std::nullopt;
  if (!at) return Exit::usage;
  const FullStage& stage = here->lab.stages[*at];
  if (here->progress.has_solved(stage.name) && !stage.withheld) {
    const std::string answered =
        stage.explained.empty() ? "" : " The answer to its question:\n\n  " + wrapped(stage.explained, 77, 2);
    print(fmt::format("{}\n\nYou have solved this stage.{}\n", stage.title, answered));
    return Exit::ok;
  }
  const auto shown = static_cast<std::size_t>(std::count(here->progress.hints.begin(), here->progress.hints.end(), stage.name));
  std::string out = fmt::format("{}: {}\n\n", stage.title, wrapped(stage.task, 76, 0, stage.title.size() + 2));
  for (std::size_t i = 0; i < std::min(shown + 1, stage.hints.size()); ++i)
    out += fmt::format("  {}. {}\n", i + 1, wrapped(stage.hints[i], 74, 5));
  if (shown < stage.hints.size()) here->progress.hints.push_back(stage.name);
  out += shown + 1 < stage.hints.size()
             ? fmt::format("\n{} more: simulate lab hint {}{}\n", stage.hints.size() - shown - 1, *at + 1, here->options)
             : "\nThere are no more hints.\n";
  print(out);
  return here->save() ? Exit::ok : Exit::usage;
}

Exit lab_answer(const Arguments& arguments, const Registry& registry) {
  auto here = lab_here(arguments);
  const auto at = here ? find_stage(*here, arguments.stage) : std::nullopt;
  if (!at) return Exit::usage;
  const FullStage& stage = here->lab.stages[*at];
  if (stage.run.empty()) {
    complain(fmt::format("the stage \"{}\" is not a hunt: use `simulate lab check`", stage.title));
    return Exit::usage;
  }
  if (arguments.rule == 0 || arguments.rule > stage.rules.size()) {
    if (arguments.rule != 0) complain(fmt::format("there is no rule {}", grouped(arguments.rule)));
    std::string out = "Which event made the difference, and which rule is missing?\n\n";
    for (std::size_t i = 0; i < stage.rules.size(); ++i) out += fmt::format("  {}  {}\n", i + 1, wrapped(stage.rules[i], 74, 5));
    print(out + "\nAnswer with the numbers of both:  simulate lab answer EVENT RULE" + here->options + "\n");
    return arguments.rule == 0 ? Exit::ok : Exit::usage;
  }
  const Verdict verdict = [&] {
    const Waiting waiting("running it again without the event");
    return try_answer(here->lab, stage, {arguments.event, arguments.rule}, registry);
  }();
  if (verdict.solved || !here->progress.has_solved(stage.name)) {  // a right answer stays, whatever is tried after it
    here->progress.set_answer(stage.name, {arguments.event, arguments.rule});
    here->progress.solve(stage.name, verdict.solved);
    if (!here->save()) return Exit::usage;
  }
  if (verdict.solved && stage.withheld) {
    print(
        stage_line(*at, stage, "recorded") +
        labelled("answer",
                 fmt::format(
                     "event {}, rule {}. This lab does not have the right answer: your teacher judges yours. Hand in progress.json",
                     grouped(arguments.event), arguments.rule)) +
        suggested("change it", fmt::format("simulate lab answer EVENT RULE --stage {}{}", *at + 1, here->options)));
    return Exit::ok;
  }
  print(stage_line(*at, stage, verdict.solved ? green("solved") : yellow("not yet")) + "\n" +
        (verdict.solved ? labelled("right", verdict.failure.happened)
                        : labelled("expected", verdict.failure.promise) + labelled("but", verdict.failure.happened)));
  return verdict.solved ? Exit::ok : Exit::violated;
}

}  // namespace sim::cli::lab
