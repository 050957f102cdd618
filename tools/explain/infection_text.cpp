#include "tools/explain/infection_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "tools/explain/look_text.hpp"
#include "tools/host/os/terminal.hpp"

namespace sim::cli {

namespace {

using explore::ShownEffect;

constexpr std::size_t kClauses = 3;
constexpr std::size_t kValueWidth = 30;

bool is_message(const ShownEffect& effect) { return effect.kind == EffectKind::send || effect.kind == EffectKind::send_at_once; }

/// Whether they differ only in details.
bool alike(const ShownEffect& a, const ShownEffect& b) {
  return (a.kind == b.kind || (is_message(a) && is_message(b))) && a.type == b.type && a.to == b.to;
}

/// "sends Vote to n2", or "does not send Vote to n2".
std::string effect_text(const ShownEffect& effect, bool done) {
  const auto verb = [&](std::string_view word) { return done ? fmt::format("{}s", word) : fmt::format("does not {}", word); };
  if (is_message(effect)) return fmt::format("{} {} to {}", verb("send"), effect.type, effect.to);
  switch (effect.kind) {
    case EffectKind::set_timer: return fmt::format("{} the timer {}", verb("set"), effect.type);
    case EffectKind::cancel_timer: return fmt::format("{} the timer {}", verb("cancel"), effect.type);
    case EffectKind::tell:
    case EffectKind::observe: return fmt::format("{} {}", verb("report"), effect.type);
    case EffectKind::stop: return fmt::format("{} {}", verb("stop"), effect.to);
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

/// A effect that the correct code does too, but in another way.
std::string changed_text(const ShownEffect& wrong, const ShownEffect& right) {
  const std::string what = "it " + effect_text(wrong, true);
  if (wrong.kind != right.kind)
    return what + (wrong.kind == EffectKind::send ? " only after" : " before") + " its writes are durable";
  if (wrong.after != right.after) return fmt::format("{} for {} instead of {}", what, brief(wrong.after), brief(right.after));
  return what + ", in which " + difference_text(differences(wrong.value, right.value).front());
}

/// One clause for each type of message or timer: the first of its kind stands for the others. `tells`: only for what the node tells
/// observers; otherwise for everything else.
std::vector<std::string> effect_clauses(const explore::Infection& infection, bool tells) {
  std::vector<std::string> out;
  std::vector<std::string_view> told;
  const auto is_new = [&](const ShownEffect& effect) {
    const bool fresh = std::find(told.begin(), told.end(), effect.type) == told.end();
    told.push_back(effect.type);
    return fresh && (effect.kind == EffectKind::tell) == tells;
  };
  const std::vector<ShownEffect>& undone = infection.left_undone;
  for (const ShownEffect& effect : infection.done) {
    if (!is_new(effect)) continue;
    const auto right = std::find_if(undone.begin(), undone.end(), [&](const ShownEffect& other) { return alike(effect, other); });
    const auto elsewhere =
        std::find_if(undone.begin(), undone.end(), [&](const ShownEffect& other) { return effect.type == other.type; });
    if (right != undone.end()) {
      out.push_back(changed_text(effect, *right));
    } else if (elsewhere != undone.end() && is_message(effect) && is_message(*elsewhere)) {
      out.push_back(fmt::format("it {} instead of {}", effect_text(effect, true), elsewhere->to));
    } else {
      out.push_back("it " + effect_text(effect, true));
    }
  }
  for (const ShownEffect& effect : undone) {
    if (is_new(effect)) out.push_back("it " + effect_text(effect, false));
  }
  return out;
}

/// The numbers of writes say less than what was written, so they come last.
std::vector<std::string> state_clauses(const explore::Infection& infection) {
  std::vector<std::string> out;
  std::string writes;
  for (const Difference& d : infection.state) {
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

std::string infection_text(const explore::Infection& infection) {
  const std::vector<std::string> state = state_clauses(infection);
  std::vector<std::string> effects = effect_clauses(infection, false);
  if (state.size() + effects.size() < 2) {
    for (std::string& clause : effect_clauses(infection, true)) effects.push_back(std::move(clause));
  }
  const std::size_t of_effects = std::min(effects.size(), kClauses - std::min<std::size_t>(1, state.size()));
  const std::size_t of_state = std::min(state.size(), kClauses - of_effects);
  std::string out = event_sentence(infection.event);
  if (infection.omitted) out += " (left out of this run)";
  if (infection.in == explore::Runs::with_mutant) out += "; the correct code has no such event";
  if (infection.in == explore::Runs::without_mutant) out += "; only the correct code has this event";
  for (std::size_t i = 0; i < of_state; ++i) out += "; " + state[i];
  for (std::size_t i = 0; i < of_effects; ++i) out += "; " + effects[i];
  return out;
}

std::string infection_line(const ShrinkCase& of) {
  const std::optional<explore::Infection> found = explore::first_infection(of);
  return found ? "mutant     " + wrapped("first acts in " + infection_text(*found), 80, 11, 11) + "\n" : "";
}

EventId infection_event(const ShrinkCase& of) {
  const std::optional<explore::Infection> found = explore::first_infection(of);
  const Value* number = found && found->in != explore::Runs::without_mutant ? found->event.find("event") : nullptr;
  return EventId{number == nullptr || number->integer() == nullptr ? 0 : static_cast<std::uint64_t>(*number->integer())};
}

}  // namespace sim::cli
