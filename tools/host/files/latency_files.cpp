#include "tools/host/files/latency_files.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <system_error>

#include "sim/core/ratio.hpp"
#include "sim/core/time.hpp"
#include "sim/core/tree.hpp"
#include "sim/core/words.hpp"
#include "sim/scenario/lenient_json.hpp"

namespace sim::cli {

namespace {

constexpr const char* kLatencyFiles = "/network/latency_files";

struct RoundTrip {
  Duration least;
  Duration mean;
};
using RoundTrips = std::map<std::pair<std::string, std::string>, RoundTrip>;

std::string_view without_blanks(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(" \t\r"), text.size()));
  return text.substr(0, text.find_last_not_of(" \t\r") + 1);
}

/// "min/mean/max/deviation", as ping prints it. Some pings have no deviation.
std::optional<RoundTrip> round_trip_in(std::string_view text) {
  if (const std::size_t equals = text.find('='); equals != std::string_view::npos) text.remove_prefix(equals + 1);
  text = without_blanks(text);
  if (text.ends_with("ms")) text.remove_suffix(2);
  std::vector<Duration> times;
  for (std::size_t begin = 0; begin <= text.size();) {
    const std::size_t end = std::min(text.find('/', begin), text.size());
    std::string number(without_blanks(text.substr(begin, end - begin)));
    std::replace(number.begin(), number.end(), ',', '.');
    const auto ms = parse_ratio(number);
    if (!ms || number.find_first_not_of("0123456789.") != std::string::npos) return std::nullopt;
    times.push_back({static_cast<std::int64_t>(ms->billionths / 1000)});
    begin = end + 1;
  }
  if (times.size() < 3 || times.size() > 4 || times[0] > times[1] || times[1] > times[2]) return std::nullopt;
  return RoundTrip{times[0], times[1]};
}

void read_round_trips(const std::string& name, const NamedFiles& files, RoundTrips& into, std::vector<Error>& errors) {
  const auto content = files.read(name);
  if (!content) return errors.push_back(content.error());
  const auto utf8 = as_utf8(*content);
  if (!utf8) return errors.push_back({files.path_of(name), utf8.error().what});
  std::string_view text = *utf8;
  if (text.starts_with("\xEF\xBB\xBF")) text.remove_prefix(3);
  const std::string from = std::filesystem::path(name).stem().string();
  const std::size_t before = into.size();
  for (std::size_t number = 1; !text.empty(); ++number) {
    const std::size_t end = std::min(text.find_first_of("\r\n"), text.size());
    const std::string_view line = without_blanks(text.substr(0, end));
    text.remove_prefix(std::min(end + (text.substr(end).starts_with("\r\n") ? 2 : 1), text.size()));
    if (line.empty() || line.starts_with('#')) continue;
    const std::size_t colon = std::min(line.find(':'), line.size());
    const std::optional<RoundTrip> trip = round_trip_in(line.substr(0, colon));
    const std::string to(without_blanks(line.substr(std::min(colon + 1, line.size()))));
    const std::string where = fmt::format("{}: line {}", files.path_of(name), number);
    if (!trip || to.empty()) {
      return errors.push_back({where, "found " + Value(line.substr(0, 60)).to_json() +
                                          ", expected min/mean/max/deviation:region in milliseconds, as in "
                                          "70.3/70.5/74.1/0.2:eu-west-1"});
    }
    if (!into.emplace(std::pair(from, to), *trip).second)
      return errors.push_back({where, fmt::format("the round trip from {} to {} is stated twice", from, to)});
  }
  if (into.size() == before) errors.push_back({files.path_of(name), "it has no round trips"});
}

/// A file itself, or those of a folder that are named after a region. `known` gets the names of all.
std::vector<std::string> latency_files_in(const std::string& name, const NamedFiles& files, const Value& regions,
                                          std::set<std::string>& known) {
  std::error_code error;
  if (!std::filesystem::is_directory(files.path_of(name), error)) return {name};
  std::vector<std::string> out;
  for (std::filesystem::directory_iterator at(files.path_of(name), error), end; !error && at != end; at.increment(error)) {
    known.insert(at->path().stem().string());
    if (regions.find(at->path().stem().string()) != nullptr) out.push_back((name / at->path().filename()).string());
  }
  std::sort(out.begin(), out.end());
  return out;
}

/// Each direction takes half. The link keeps what `between_regions` says of loss and bandwidth.
Value link_of(const Value& network, const std::string& from, const std::string& to, const RoundTrip& trip) {
  Value link = Value::Map{{"from", from}, {"to", to}, {"one_way", true}};
  for (const char* distance : {"between_zones", "between_regions"}) {
    for (const auto& [key, value] : tree::members(network, distance)) tree::slot(link, key) = value;
  }
  const Duration above = (trip.mean - trip.least) / 2;
  const Value tail = Value::Map{{"floor", to_text(trip.least / 2)}, {"mean", to_text(above)}};
  tree::slot(link, "latency") = above > Duration{} ? Value(Value::Map{{"exponential", tail}}) : Value(to_text(trip.mean / 2));
  return link;
}

Error no_round_trip(const std::string& from, const std::string& to, const std::set<std::string>& known) {
  std::string what = fmt::format("the files have no round trip between {} and {}", from, to);
  const std::string& strange = known.contains(from) ? to : from;
  if (!known.contains(strange) && !known.empty())
    what += fmt::format(": unknown region \"{}\", {}", strange, expected_one_of(strange, std::vector(known.begin(), known.end())));
  return {kLatencyFiles, what};
}

}  // namespace

void inline_latency_files(Value& scenario, const NamedFiles& files, std::vector<Error>& errors) {
  if (!tree::has(scenario, "network/latency_files")) return;
  const Value& network = tree::at(scenario, "network");
  const Value& named = tree::at(network, "latency_files");
  const Value& regions = tree::at(scenario, "regions");
  if (tree::members(regions).size() < 2) return errors.push_back({kLatencyFiles, R"(it needs two or more "regions")"});
  const std::size_t before = errors.size();
  RoundTrips trips;
  std::set<std::string> known;
  for (const Value& name : named.list() != nullptr ? *named.list() : Value::List{named}) {
    if (name.text() == nullptr)
      return errors.push_back({kLatencyFiles, "found " + name.to_json() + ", expected a file or a folder"});
    for (const std::string& file : latency_files_in(*name.text(), files, regions, known))
      read_round_trips(file, files, trips, errors);
  }
  if (errors.size() > before) return;
  for (const auto& [ends, trip] : trips) known.insert({ends.first, ends.second});
  Value::List links;
  for (const auto& from : *regions.map()) {
    for (const auto& to : *regions.map()) {
      if (from.first == to.first) continue;
      auto trip = trips.find({from.first, to.first});
      if (trip == trips.end()) trip = trips.find({to.first, from.first});
      if (trip == trips.end()) return errors.push_back(no_round_trip(from.first, to.first, known));
      links.push_back(link_of(network, from.first, to.first, trip->second));
    }
  }
  // The later entry counts, so the scenario's own links come last. If they are no list, the loader says so.
  const bool malformed = tree::has(network, "links") && tree::at(network, "links").list() == nullptr;
  for (const Value& own : tree::items(network, "links")) links.push_back(own);
  tree::erase(scenario, "network/latency_files");
  if (!malformed) tree::put(scenario, "network/links", std::move(links));
}

}  // namespace sim::cli
