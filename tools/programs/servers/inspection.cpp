#include "tools/programs/servers/inspection.hpp"

#include "tools/host/os/files.hpp"
#include "tools/programs/guest/plumbing.hpp"
#include "tools/programs/guest/wire.hpp"

namespace sim::servers {

namespace {

constexpr Duration kCommandTakes = 60_s;

std::string bytes_of_order(const guest::Order& order) { return guest::wire::encode(order); }

/// The node's programs run on beside it, so it can ask them. The other nodes stand still, and packets to them are lost.
std::string output_of(const std::string& command, InspectedNode& node) {
  const std::int64_t deadline = node.now.steady + kCommandTakes.ns;
  std::string output;
  std::string orders = bytes_of_order(guest::order::SetFaults{}) + bytes_of_order(guest::order::Flushed{}) +
                       bytes_of_order(guest::order::Start{
                           .task = Task::inspection, .line = "exec 2>&1\n" + command, .environment = node.environment});
  while (node.now.steady <= deadline) {
    const guest::Step step = node.state.journal.step(node.now, std::exchange(orders, {}));
    for (const std::string& bytes : step.out) {
      const auto event = guest::wire::decode<guest::Event>(bytes);
      if (std::holds_alternative<guest::event::Flush>(event)) orders = bytes_of_order(guest::order::Flushed{});
      if (const auto* line = std::get_if<guest::event::Output>(&event); line != nullptr && line->task == Task::inspection)
        output += line->line + "\n";
      if (const auto* end = std::get_if<guest::event::Exited>(&event); end != nullptr && end->task == Task::inspection)
        return end->wait_status == 0 ? output : output + "(the command " + guest::end_by_status(end->wait_status) + ")\n";
    }
    if (!step.end.empty()) return output + "(the node " + step.end + ")\n";
    if (orders.empty() && !step.wake) break;
    const std::int64_t pause = orders.empty() ? std::max<std::int64_t>(*step.wake - node.now.steady, 0) : Duration(1_ms).ns;
    node.now = {.steady = node.now.steady + pause, .wall = node.now.wall + pause};
  }
  return output + "(the command has not ended after " + to_text(kCommandTakes) + "; other nodes do not answer it)\n";
}

}  // namespace

std::string inspect(InspectedNode node, const cli::NodeInspection& wanted, const std::string& folder) {
  if (!node.state.journal.begun()) return "has not started";
  std::string orders = disk_orders(node.state.known, node.disk, !node.is_up);
  if (wanted.dumps_cores) orders += bytes_of_order(guest::order::DumpCores{});
  orders += bytes_of_order(guest::order::SaveFiles{folder});
  std::string failure = node.state.journal.step(node.now, std::move(orders)).end;
  if (!failure.empty() || wanted.command.empty()) return failure;
  return cli::write_file(folder + "/output", node.secrets->masked(output_of(wanted.command, node)));
}

}  // namespace sim::servers
