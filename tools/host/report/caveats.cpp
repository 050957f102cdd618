#include "tools/host/report/caveats.hpp"

#include <vector>

#include "tools/host/os/terminal.hpp"
#include "tools/host/report/screen.hpp"

namespace sim::cli {

namespace {

/// A sentence for each reason.
std::vector<std::string> sentences_of(const std::vector<check::Caveat>& caveats) {
  std::vector<check::Caveat> merged;
  for (const check::Caveat& caveat : caveats) {
    if (!merged.empty() && !caveat.why.empty() && merged.back().why == caveat.why) {
      merged.back().what += ", " + caveat.what;
    } else {
      merged.push_back(caveat);
    }
  }
  std::vector<std::string> out;
  out.reserve(merged.size());
  for (const check::Caveat& caveat : merged) out.push_back(caveat.text());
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

Exit exit_with(const check::Caveats& caveats, Exit exit) {
  return exit == Exit::ok && caveats.undecided() != nullptr ? Exit::undecided : exit;
}

}  // namespace sim::cli
