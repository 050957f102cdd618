#include "sim/cli/misstep_text.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <vector>

#include "sim/cli/look_text.hpp"
#include "sim/cli/terminal.hpp"

namespace sim::cli {

namespace {

using explore::Deed;

constexpr std::size_t kClauses = 3;
constexpr std::size_t kValueWidth = 30;

bool is_message(const Deed& deed) { return deed.kind == EffectKind::send || deed.kind == EffectKind::send_at_once; }

/// Whether they differ only in details.
bool alike(const Deed& a, const Deed& b) {
  return (a.kind == b.kind || (is_message(a) && is_message(b))) && a.type == b.type && a.to == b.to;
}

/// "sends Vote to n2", or "does not send Vote to n2".
std::string deed_text(const Deed& deed, bool done) {
  const auto verb = [&](std::string_view word) { return done ? fmt::format("{}s", word) : fmt::format("does not {}", word); };
  if (is_message(deed)) return fmt::format("{} {} to {}", verb("send"), deed.type, deed.to);
  switch (deed.kind) {
    case EffectKind::set_timer: return fmt::format("{} the timer {}", verb("set"), deed.type);
    case EffectKind::cancel_timer: return fmt::format("{} the timer {}", verb("cancel"), deed.type);
    case EffectKind::tell:
    case EffectKind::observe: return fmt::format("{} {}", verb("report"), deed.type);
    case EffectKind::stop: return fmt::format("{} {}", verb("stop"), deed.to);
    case EffectKind::work: return verb("work");
    default: return verb("use") + " memory";
  }
}

/// "term is 3 instead of 4". The left side has the mutant.
std::string difference_text(const Difference& d) {
  std::string_view path = std::string_view(d.path).substr(std::min<std::size_t>(1, d.path.size()));
  if (path.starts_with("state/")) path.remove_prefix(6);
  if (!d.left) return fmt::format("{} is missing", path);
  if (!d.right) return fmt::format("{} should not be there", path);
  return fmt::format("{} is {} instead of {}", path, short_text(*d.left, kValueWidth), short_text(*d.right, kValueWidth));
}

/// A deed that the correct code does too, but in another way.
std::string changed_text(const Deed& wrong, const Deed& right) {
  const std::string what = "it " + deed_text(wrong, true);
  if (wrong.kind != right.kind)
    return what + (wrong.kind == EffectKind::send ? " only after" : " before") + " its writes are durable";
  if (wrong.after != right.after) return fmt::format("{} for {} instead of {}", what, brief(wrong.after), brief(right.after));
  return what + ", in which " + difference_text(differences(wrong.value, right.value).front());
}

/// One clause for each type of message or timer: the first of its kind stands for the others. `tells`: only for what the node tells
/// observers; otherwise for everything else.
std::vector<std::string> deed_clauses(const explore::Misstep& misstep, bool tells) {
  std::vector<std::string> out;
  std::vector<std::string_view> told;
  const auto is_new = [&](const Deed& deed) {
    const bool fresh = std::find(told.begin(), told.end(), deed.type) == told.end();
    told.push_back(deed.type);
    return fresh && (deed.kind == EffectKind::tell) == tells;
  };
  const std::vector<Deed>& undone = misstep.left_undone;
  for (const Deed& deed : misstep.done) {
    if (!is_new(deed)) continue;
    const auto right = std::find_if(undone.begin(), undone.end(), [&](const Deed& other) { return alike(deed, other); });
    const auto elsewhere = std::find_if(undone.begin(), undone.end(), [&](const Deed& other) { return deed.type == other.type; });
    if (right != undone.end()) {
      out.push_back(changed_text(deed, *right));
    } else if (elsewhere != undone.end() && is_message(deed) && is_message(*elsewhere)) {
      out.push_back(fmt::format("it {} instead of {}", deed_text(deed, true), elsewhere->to));
    } else {
      out.push_back("it " + deed_text(deed, true));
    }
  }
  for (const Deed& deed : undone) {
    if (is_new(deed)) out.push_back("it " + deed_text(deed, false));
  }
  return out;
}

/// The numbers of writes say less than what was written, so they come last.
std::vector<std::string> state_clauses(const explore::Misstep& misstep) {
  std::vector<std::string> out;
  std::string writes;
  for (const Difference& d : misstep.state) {
    if (d.path == "/disk/written") {
      writes = fmt::format("it writes {} to its disk", *d.left->integer() < *d.right->integer() ? "less" : "more");
    } else if (d.path != "/disk/synced") {
      out.push_back(difference_text(d));
    }
  }
  if (!writes.empty()) out.push_back(std::move(writes));
  return out;
}

}  // namespace

std::string misstep_text(const explore::Misstep& misstep) {
  const std::vector<std::string> state = state_clauses(misstep);
  std::vector<std::string> deeds = deed_clauses(misstep, false);
  if (state.size() + deeds.size() < 2) {
    for (std::string& clause : deed_clauses(misstep, true)) deeds.push_back(std::move(clause));
  }
  const std::size_t of_deeds = std::min(deeds.size(), kClauses - std::min<std::size_t>(1, state.size()));
  const std::size_t of_state = std::min(state.size(), kClauses - of_deeds);
  std::string out = event_sentence(misstep.event);
  if (misstep.omitted) out += " (left out of this run)";
  if (misstep.in == explore::Runs::with_mutant) out += "; the correct code has no such event";
  if (misstep.in == explore::Runs::without_mutant) out += "; only the correct code has this event";
  for (std::size_t i = 0; i < of_state; ++i) out += "; " + state[i];
  for (std::size_t i = 0; i < of_deeds; ++i) out += "; " + deeds[i];
  return out;
}

std::string misstep_line(const ShrinkCase& of) {
  const std::optional<explore::Misstep> found = explore::misstep(of);
  return found ? "mutant     " + wrapped("first acts in " + misstep_text(*found), 80, 11, 11) + "\n" : "";
}

}  // namespace sim::cli
