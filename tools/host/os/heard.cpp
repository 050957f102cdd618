#include "tools/host/os/heard.hpp"

#include <atomic>
#include <map>
#include <mutex>
#include <set>

#include "tools/host/os/programs.hpp"
#include "tools/host/os/terminal.hpp"

namespace sim::cli {

namespace {

using verdicts::Remark;

struct Heard {
  std::mutex mutex;
  verdicts::Remarks remarks;
  std::atomic<bool> is_quiet{false};
  std::atomic<bool> is_refusal_reported{false};
};

Heard& heard() {
  static Heard all;
  return all;
}

void say_latest(const verdicts::Remarks& remarks) {
  const Remark& latest = remarks.back();
  if (latest.kind == Remark::Kind::uncontrolled) complain(latest.text);
  if (latest.kind == Remark::Kind::not_installed) complain("the servers " + latest.text);
  if (latest.kind != Remark::Kind::diverged) return;
  complain(latest.text);
  complain("It depends on something that the seed does not control, such as a file that changes.");
  for (const std::string& assumption : remark_texts(remarks, Remark::Kind::missing_trap))
    complain("The run has assumed that " + assumption + ".");
}

}  // namespace

void hear(const Remark& remark) {
  const std::lock_guard lock(heard().mutex);
  const bool is_new = verdicts::add_remark(heard().remarks, remark);
  if (is_new && !heard().is_quiet) say_latest(heard().remarks);
}

verdicts::Remarks heard_remarks() {
  const std::lock_guard lock(heard().mutex);
  return heard().remarks;
}

std::vector<std::string> remark_texts(std::span<const Remark> remarks, Remark::Kind kind) {
  std::vector<std::string> out;
  for (const Remark& remark : remarks) {
    if (remark.kind == kind) out.push_back(remark.text);
  }
  return out;
}

std::vector<std::string> unsimulated_in(std::span<const Remark> remarks) {
  std::map<std::string, std::set<std::string>> nodes_by_text;
  for (const Remark& remark : remarks) {
    if (remark.kind == Remark::Kind::not_simulated) nodes_by_text[remark.text].insert(remark.node);
  }
  std::vector<std::string> out;
  for (const auto& [text, nodes] : nodes_by_text) {
    std::string sentence;
    for (const std::string& node : nodes) sentence.append(sentence.empty() ? "" : ", ").append(node);
    out.push_back(sentence.append(sentence.empty() ? "" : " ").append(text));
  }
  return out;
}

std::vector<std::string> uncontrolled_in(std::span<const Remark> remarks) {
  verdicts::Remarks bounded;
  verdicts::add_remarks(bounded, remarks);
  return remark_texts(bounded, Remark::Kind::uncontrolled);
}

std::string refusal_in(std::span<const Remark> remarks) {
  for (const Remark& remark : remarks) {
    if (remark.kind == Remark::Kind::tracer_refused || remark.kind == Remark::Kind::not_installed) return remark.text;
  }
  return {};
}

void note_refusal_reported() { heard().is_refusal_reported = true; }

Exit final_exit(Exit exit) {
  if (heard().is_quiet) return exit;  // rank 0 has heard the same, and decides
  const verdicts::Remarks remarks = heard_remarks();
  if (has_remark(remarks, Remark::Kind::not_installed)) return Exit::usage;
  if (has_remark(remarks, Remark::Kind::diverged)) return Exit::nondeterministic;
  const std::string advice = refusal_in(remarks);
  if (advice.empty()) return exit;
  if (!heard().is_refusal_reported) complain("nothing has run: the servers " + advice);
  return exit == Exit::nondeterministic ? Exit::undecided : exit;  // a run that could not start is no other run
}

void keep_remarks_quiet() { heard().is_quiet = true; }

Value export_remarks() { return verdicts::remarks_value(heard_remarks()); }

void import_remarks(const Value& remarks) {
  for (const Remark& remark : verdicts::remarks_from(remarks)) hear(remark);
}

}  // namespace sim::cli
