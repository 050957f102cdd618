#include "tools/host/report/caveats.hpp"

#include <vector>

#include "tools/host/os/heard.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/screen.hpp"

namespace sim::cli {

namespace {

/// A sentence for each reason. JSON has all the names.
std::vector<std::string> sentences_of(const std::vector<check::Caveat>& caveats) {
  constexpr std::size_t kMostNames = 12;
  std::vector<std::string> out;
  for (std::size_t first = 0, next = 0; first < caveats.size(); first = next) {
    check::Caveat merged = caveats[first];
    for (next = first + 1; next < caveats.size() && !merged.why.empty() && caveats[next].why == merged.why; ++next) {
      if (next - first < kMostNames) merged.what += ", " + caveats[next].what;
    }
    if (next - first > kMostNames) merged.what += " and " + grouped(next - first - kMostNames) + " more";
    out.push_back(merged.text());
  }
  return out;
}

std::string section(const std::string& label, const std::vector<check::Caveat>& caveats) {
  const std::vector<std::string> sentences = sentences_of(caveats);
  if (sentences.empty()) return {};
  if (sentences.size() == 1)
    return yellow(label + ":") + " " + wrapped(sentences.front(), kScreenColumns, 2, label.size() + 2) + "\n";
  std::string out = yellow(label + ":") + "\n";
  for (const std::string& sentence : sentences) out += "- " + wrapped(sentence, kScreenColumns - 2, 2) + "\n";
  return out;
}

}  // namespace

std::string caveats_text(const check::Caveats& caveats) {
  return section("assumed", caveats.assumed) + section("not checked", caveats.not_checked);
}

void add_limits_of_tracer(check::Caveats& caveats, std::span<const verdicts::Remark> remarks) {
  if (const std::string advice = refusal_in(remarks); !advice.empty()) {
    caveats.not_checked.insert(caveats.not_checked.begin(), {.what = "the servers", .why = "they " + advice, .asked_for = true});
  } else {
    for (std::string& assumption : remark_texts(remarks, verdicts::Remark::Kind::missing_trap))
      caveats.add_assumed({.what = std::move(assumption)});
  }
}

void add_unsimulated(check::Caveats& caveats, std::span<const verdicts::Remark> remarks) {
  for (std::string& sentence : unsimulated_in(remarks)) caveats.add_not_checked({.what = std::move(sentence)});
}

std::string refusal_text(std::span<const verdicts::Remark> remarks) {
  const std::string advice = refusal_in(remarks);
  if (advice.empty()) return {};
  note_refusal_reported();
  return "verdict    " + yellow("undecided") + ": nothing has run\n" + labelled_lines("", "The servers " + advice);
}

Exit exit_with(const check::Caveats& caveats, Exit exit) {
  return exit == Exit::ok && caveats.undecided() != nullptr ? Exit::undecided : exit;
}

}  // namespace sim::cli
