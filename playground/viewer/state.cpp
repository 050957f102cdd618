#include "playground/viewer/state.hpp"

#include "playground/viewer/recipe.hpp"
#include "tools/host/report/words.hpp"
#include "viz/panels/unsaved.hpp"

namespace playground {

using sim::Value;
using sim::cli::count;

sim::Value state_of(const viz::Ui& ui) {
  Value::List branches;
  for (std::size_t i = 0; i < ui.session->size(); ++i) {
    const viz::Branch& branch = ui.session->branch(i);
    if (!branch.finished()) continue;
    const sim::Report* report = branch.report();
    const sim::Timeline::Claim* violated = branch.timeline().violation();
    const auto* decisive = branch.timeline().most_decisive();
    // The decisions are a text, so that JavaScript rounds none of their numbers.
    branches.emplace_back(
        Value::Map{{"events", count(branch.timeline().events.size())},
                   {"violated", violated == nullptr ? "" : violated->name},
                   {"decisive", count(decisive == nullptr ? 0 : decisive->event)},
                   {"verdict", report == nullptr ? "" : report->verdict()},
                   {"digest", report == nullptr ? "" : sim::cli::hex(report->digest)},
                   {"actions", count(branch.edits.size())},
                   {"edited", branch.live() && branch.wish().scenario != ui.session->branch(0).wish().scenario},
                   {"decisions", branch.live() ? to_value(branch.wish().decisions, *branch.wish().scenario).to_json() : ""}});
  }
  Value::Map out{{"branches", std::move(branches)},      {"running", ui.running()},
                 {"unsaved", viz::has_unsaved_work(ui)}, {"caption", count(ui.slide ? *ui.slide + 1 : 0)},
                 {"active", count(ui.active)},           {"event", count(ui.focus.event())}};
  if (ui.curves.chosen) out.emplace_back("curves", Value::List(ui.curves.chosen->begin(), ui.curves.chosen->end()));
  return out;
}

sim::Value recipe_of(const viz::Branch& branch) {
  return recipe_of(*branch.wish().scenario, branch.wish().seed, branch.wish().decisions);
}

sim::Value value_of(const Places& places) {
  Value::Map out;
  for (const auto& [name, box] : places)
    out.emplace_back(name, Value::List{double{box.x}, double{box.y}, double{box.z}, double{box.w}});
  return out;
}

}  // namespace playground
