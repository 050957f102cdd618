#include "tools/list/command.hpp"

#include "tools/host/files/scenario_file.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/table.hpp"

namespace sim::cli {

Exit list_systems(const Registry& registry) {
  const std::vector<Listing> systems = registry.listing();
  for (auto next = systems.begin(); next != systems.end();) {
    const std::string& family = next->family;
    if (next != systems.begin()) print("\n");
    if (!family.empty()) print(bold(family) + "\n");
    Table table{.columns = {{.least = 17}, {.kind = TableColumn::Kind::prose}}};
    for (; next != systems.end() && next->family == family; ++next) table.rows.push_back({{next->name, next->summary}});
    print(table.text());
  }
  return Exit::ok;
}

Exit list_scenarios() {
  const std::vector<std::string> names = stock_scenarios();
  if (names.empty()) {
    complain("this program has no stock scenarios: there is no folder share/faultline/scenarios beside its folder bin");
    return Exit::usage;
  }
  for (const std::string& name : names) print(name + "\n");
  return Exit::ok;
}

}  // namespace sim::cli
