#include "tools/validate/command.hpp"

#include <fmt/format.h>

#include "sim/scenario/blind_spots.hpp"
#include "tools/host/files/scenario_file.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/patience.hpp"

namespace sim::cli {

Exit validate_scenarios(const std::vector<std::string>& paths, const Registry& registry) {
  Exit exit = Exit::ok;
  for (const std::string& path : paths) {
    if (const auto scenario = open_scenario(path, {}, registry)) {
      print(fmt::format("{}  {}\n", green("ok"), path));
      for (const std::string& warning : claims_that_cannot_fail(*scenario))
        complain(fmt::format(R"({}: warning: {}; lengthen "quiet", or shorten the bound with "within")", path, warning));
      for (const std::string& warning : impatient_clients(*scenario)) complain(fmt::format("{}: warning: {}", path, warning));
    } else {
      exit = Exit::usage;
    }
  }
  return exit;
}

}  // namespace sim::cli
