#include "tools/host/report/steps.hpp"

#include <fmt/format.h>

#include "sim/core/tree.hpp"
#include "sim/scenario/step_results.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/screen.hpp"
#include "tools/host/report/services.hpp"

namespace sim::cli {

namespace {

constexpr std::size_t kMaxStepColumns = 70;  // of an operation, and of its result

std::string step_result_text(const Value& step) {
  if (tree::at(step, "began_seconds").is_nil()) return "never began";
  std::string out = tree::text(step, "outcome");
  if (out.empty()) return "never ended";
  if (out == "unknown") out = "no answer";
  if (const Value* result = step.find("result")) out = clipped(result->to_json(), kMaxStepColumns);
  if (const Value* met = step.find("as_expected")) out += *met->boolean() ? ", as expected" : ", NOT as expected";
  return out;
}

}  // namespace

std::vector<std::string> step_lines(const Report& report) {
  constexpr std::size_t kIndent = 23;
  const Value* steps = measure_named(report, kStepsClaim);
  if (steps == nullptr) return {};
  std::vector<std::string> out;
  for (const Value& step : *steps->list()) {
    const double* began = tree::at(step, "began_seconds").real();
    const std::string time = began == nullptr ? "" : fmt::format("{:.3f}s", *began);
    const std::string text = fmt::format("{} {}: {}", tree::text(step, "client"),
                                         clipped(tree::text(step, "operation"), kMaxStepColumns), step_result_text(step));
    out.push_back(fmt::format("{:<{}}{:>10}  {}\n", out.empty() ? "steps" : "", kLabelColumns, time,
                              wrapped(text, kScreenColumns, kIndent, kIndent)));
  }
  return out;
}

}  // namespace sim::cli
