#include "tools/check/signs.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace sim::cli {

namespace {

/// Takes back what only the rule exact-elements finds in a set.
void allow_other_elements(check::Judgement& judged) {
  const auto is_other = [](const check::Finding& it) { return it.name == "duplicated" || it.name == "unexpected"; };
  if (judged.findings.empty() || !std::all_of(judged.findings.begin(), judged.findings.end(), is_other)) return;
  judged.verdict = check::Verdict::valid;
  judged.explanation.clear();
  judged.findings.clear();
  judged.core.clear();
  judged.assume("reads may have elements twice, or some that were not added: the test ran --without exact-elements");
}

void overrule(check::Judgement& judged, check::Verdict verdict, std::string why) {
  judged.verdict = verdict;
  judged.explanation = std::move(why);
  judged.order.clear();
  judged.satisfied.clear();
}

}  // namespace

void heed_signs(check::Examined& checked) {
  const auto* history = std::get_if<check::History>(&checked.recorded.form);
  const bool set = checked.subject && checked.subject->model == check::ModelName::set_full;
  check::Judgement& judged = checked.judgement;
  for (const check::FaultNote& sign : history != nullptr ? history->faults : checked.recorded.faults) {
    const std::string* text = sign.value.text();
    if (text == nullptr) continue;
    if (sign.f == "faultline-without" && *text == "exact-elements" && set) allow_other_elements(judged);
    if (judged.verdict == check::Verdict::invalid) continue;
    if (sign.f == "faultline-violated")
      overrule(judged, check::Verdict::invalid, fmt::format("line {} notes that the run violated {}", sign.line, *text));
    if (sign.f == "faultline-stopped")
      overrule(judged, check::Verdict::undecided, fmt::format("line {} notes that the run was cut short by {}", sign.line, *text));
  }
}

}  // namespace sim::cli
