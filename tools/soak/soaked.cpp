#include "tools/soak/soaked.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <charconv>

#include "tools/host/files/scenario_file.hpp"
#include "tools/host/os/files.hpp"
#include "tools/host/os/guard.hpp"
#include "tools/host/os/outputs.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/caveats.hpp"

namespace sim::cli {

namespace {

/// "scenarios/raft/crashes.json" and "raft/crashes" both give "raft-crashes".
std::string soak_name(std::string path) {
  if (path.ends_with(".json")) path.resize(path.size() - 5);
  if (const std::size_t at = path.rfind("scenarios/"); at != std::string::npos) path.erase(0, at + 10);
  std::replace_if(
      path.begin(), path.end(), [](unsigned char c) { return c < 0x80 && std::isalnum(c) == 0 && c != '_'; }, '-');
  return path;
}

}  // namespace

std::optional<std::vector<Soaked>> open_soaked(const SoakOptions& options, const Registry& registry) {
  const bool stock = options.paths.empty();
  auto paths = stock ? stock_scenarios() : scenario_files(options.paths);
  if (!paths) return std::nullopt;
  std::vector<Soaked> out;
  for (const std::string& path : *paths) {
    if (stock && path.starts_with("mutants/")) continue;
    auto scenario = open_scenario(path, {}, registry);
    if (!scenario) return std::nullopt;
    if (stock && scenario->expect) continue;
    Soaked one{.path = path, .folder = options.out + "/" + soak_name(path), .scenario = *std::move(scenario)};
    while (std::any_of(out.begin(), out.end(), [&](const Soaked& other) { return other.folder == one.folder; })) one.folder += '+';
    one.next_file = one.folder + (options.vary ? "/next-varied" : "/next");
    if (options.from) {
      one.next = *options.from;
    } else if (const auto text = read_file(one.next_file); text) {
      std::from_chars(text->data(), text->data() + text->size(), one.next);
    }
    out.push_back(std::move(one));
  }
  if (!out.empty()) return out;
  complain("there is no scenario to soak");
  return std::nullopt;
}

bool save_next_seed(const Soaked& one) {
  may_replace(one.next_file);  // every turn renews it
  return write_output(one.next_file, fmt::format("{}\n", one.next));
}

verdicts::Remarks remarks_of_soak(const std::vector<Soaked>& all) {
  verdicts::Remarks out;
  for (const Soaked& one : all) verdicts::add_remarks(out, one.remarks);
  return out;
}

Exit end_refused_soak(const std::vector<Soaked>& all) {
  print(refusal_text(remarks_of_soak(all)));
  return std::ranges::any_of(all, [](const Soaked& one) { return one.failed > 0; }) ? Exit::violated : Exit::undecided;
}

}  // namespace sim::cli
