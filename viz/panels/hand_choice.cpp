#include "viz/panels/hand_choice.hpp"

#include <algorithm>

#include "viz/panels/acting.hpp"

namespace viz {

const Pending& pending_now(const Ui& ui) { return ui.branch()->pending(event_acted_on(ui)); }

std::optional<PendingProcess> chosen_process(const Ui& ui) {
  const std::vector<PendingProcess>& processes = pending_now(ui).processes;
  if (processes.empty()) return std::nullopt;
  return processes[std::min(ui.hand.process, processes.size() - 1)];
}

void choose_node(Ui& ui, std::uint32_t node) {
  const std::vector<PendingProcess>& processes = pending_now(ui).processes;
  const auto found = std::ranges::find(processes, node, &PendingProcess::node);
  if (found == processes.end()) return;
  ui.hand.process = static_cast<std::size_t>(found - processes.begin());
  ui.hand.row_steps = 0;
  ui.hand.to = ui.timeline()->nodes[node].name;
}

void choose_next_node(Ui& ui, int by) {
  const std::vector<PendingProcess>& processes = pending_now(ui).processes;
  if (processes.empty()) return;
  const std::int64_t count = std::ssize(processes);
  const std::int64_t now = std::min(static_cast<std::int64_t>(ui.hand.process), count - 1);
  choose_node(ui, processes[static_cast<std::size_t>((now + by % count + count) % count)].node);
  ui.hand.reveal = HandForm::Reveal::process;
}

std::optional<PendingRow> chosen_row(const Ui& ui) {
  const std::optional<PendingProcess> process = chosen_process(ui);
  return row_from_node(pending_now(ui), process ? process->node : kNone, ui.hand.row_steps);
}

RequestForm* chosen_form(Ui& ui) {
  HandForm& hand = ui.hand;
  if (hand.forms_of != ui.branch()->wish().scenario) {
    hand.forms_of = ui.branch()->wish().scenario;
    std::vector<RequestForm> forms = request_forms(*hand.forms_of);
    const auto is_same = [](const RequestForm& a, const RequestForm& b) {
      return a.label == b.label && a.group == b.group && a.servers == b.servers;
    };
    if (!std::ranges::equal(forms, hand.forms, is_same)) {
      hand.forms = std::move(forms);
      hand.form = 0;
    }
  }
  return hand.forms.empty() ? nullptr : &hand.forms[hand.form];
}

bool has_own_host(const Ui& ui, const PendingProcess& process) { return ui.timeline()->nodes[process.node].host == kNone; }

std::vector<std::vector<std::uint32_t>> groups_by(const Ui& ui, const std::map<std::string, std::size_t>& numbers) {
  std::vector<std::vector<std::uint32_t>> out;
  for (const PendingProcess& process : pending_now(ui).processes) {
    if (!has_own_host(ui, process)) continue;
    const auto found = numbers.find(ui.timeline()->nodes[process.node].name);
    const std::size_t number = found == numbers.end() ? 0 : found->second;
    out.resize(std::max(out.size(), number + 1));
    out[number].push_back(process.node);
  }
  std::erase_if(out, [](const auto& group) { return group.empty(); });
  return out;
}

void move_to_next_group(std::map<std::string, std::size_t>& numbers, const std::string& name) {
  std::size_t highest = 0;
  for (const auto& [other, number] : numbers) {
    if (other != name) highest = std::max(highest, number);
  }
  std::size_t& own = numbers[name];
  own = own > highest ? 0 : own + 1;
}

}  // namespace viz
