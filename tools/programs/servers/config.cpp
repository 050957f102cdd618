#include "tools/programs/servers/config.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <ctime>
#include <filesystem>
#include <map>
#include <set>

#include "sim/check/config.hpp"
#include "sim/core/parse_json.hpp"
#include "tools/programs/http/request.hpp"
#include "tools/programs/ptrace/time.hpp"
#include "tools/programs/servers/container.hpp"
#include "tools/programs/servers/conversations.hpp"
#include "tools/programs/servers/docker_options.hpp"
#include "tools/programs/servers/networks.hpp"

namespace sim::servers {

namespace {

bool is_assignment(const std::string& text) {
  const std::size_t equals = text.find('=');
  return equals != std::string::npos && equals > 0;
}

bool is_port(const std::string& text) {
  const std::uint16_t port = http::parse_port(text);
  return port != 0 && std::to_string(port) == text;
}

/// Whether the first start of `from` waits for `wanted`.
bool waits_for(const check::Surroundings& around, const std::string& from, const std::string& wanted, std::set<std::string>& seen) {
  const check::Neighbour* system = around.find(from);
  if (system == nullptr || system->protocol != "servers" || !seen.insert(from).second) return false;
  const Config config = system->settings<Config>().front();
  std::vector<std::string> needs = config.depends_on;
  needs.insert(needs.end(), config.starts_after.begin(), config.starts_after.end());
  return std::ranges::any_of(needs, [&](const std::string& it) { return it == wanted || waits_for(around, it, wanted, seen); });
}

}  // namespace

bool is_host_name(const std::string& text) {
  const auto fits = [](unsigned char c) { return std::isalnum(c) != 0 || c == '.' || c == '_' || c == '-'; };
  return !text.empty() && std::ranges::all_of(text, fits);
}

rootfs::Copy copy_in(const std::string& entry) {
  const std::size_t colon = entry.rfind(':');
  const std::string source = entry.substr(0, colon);
  const std::string own_name = std::filesystem::path(source.substr(0, source.find_last_not_of('/') + 1)).filename();
  return {source, on_node(colon == std::string::npos ? own_name : entry.substr(colon + 1))};
}

kernel::SharedMount shared_mount_in(const std::string& entry) {
  const std::size_t colon = entry.rfind(':');
  return {.volume = entry.substr(0, colon), .path = on_node(entry.substr(colon + 1))};
}

std::optional<rootfs::InlineFile> inline_file_in(const std::string& entry) {
  constexpr std::size_t kModeDigits = 3;
  const std::string path = entry.substr(0, entry.find(':'));
  const std::string rest = entry.substr(std::min(path.size() + 1, entry.size()));
  if (path.empty() || rest.find_first_not_of("01234567") != kModeDigits || rest[kModeDigits] != ':') return std::nullopt;
  rootfs::InlineFile file{.target = on_node(path), .text = rest.substr(kModeDigits + 1), .is_folder = path.ends_with('/')};
  std::from_chars(rest.data(), rest.data() + kModeDigits, file.mode, 8);
  if (file.target == "/" || (file.is_folder && !file.text.empty())) return std::nullopt;
  return file;
}

// A day alone means its last minute, so that a certificate from that day is valid.
std::optional<std::int64_t> epoch_of(const std::string& date) {
  constexpr const char* kForm = "%Y-%m-%dT%H:%M:%SZ";
  constexpr int kFirstYear = 1971 - 1900;
  constexpr int kLastYear = 2099 - 1900;
  const std::string whole = date.find('T') == std::string::npos ? date + "T23:59:00Z" : date;
  std::tm parts{};
  if (strptime(whole.c_str(), kForm, &parts) == nullptr || parts.tm_year < kFirstYear || parts.tm_year > kLastYear)
    return std::nullopt;
  const std::time_t seconds = timegm(&parts);
  std::array<char, 32> again{};  // timegm has turned February 30 into another day
  std::strftime(again.data(), again.size(), kForm, &parts);
  return whole == again.data() ? std::optional(seconds * guest::kSecond) : std::nullopt;
}

std::string on_node(const std::string& path) {
  const std::string whole = (std::filesystem::path(rootfs::kHome) / path).lexically_normal();
  return whole.substr(0, std::max<std::size_t>(1, whole.find_last_not_of('/') + 1));
}

Config config_in(const std::string& json) {
  Config out;
  if (const auto settings = parse_json(json); settings && !settings->is_nil()) check::read_config(out, *settings, "");
  return out;
}

std::string Config::wrong() const {
  if (std::string why = wrong_container_setting(*this); !why.empty()) return why;
  if (std::string why = wrong_docker_setting(*this); !why.empty()) return why;
  if (!std::ranges::all_of(env, is_assignment)) return "each entry of \"env\" is NAME=value";
  if (!std::ranges::all_of(role_lines, is_assignment)) return "each entry of \"role_lines\" is ROLE=text of a line in the log";
  if (std::ranges::any_of(files, [](const std::string& entry) { return copy_in(entry).source.empty(); }))
    return "each entry of \"files\" is a path, or PATH:TARGET";
  if (std::ranges::any_of(files, [](const std::string& entry) { return copy_in(entry).target == "/"; }))
    return "no entry of \"files\" can take the place of /";
  if (std::ranges::any_of(inline_files, [](const std::string& entry) { return !inline_file_in(entry); }))
    return R"(each entry of "inline_files" is TARGET:MODE:TEXT, as "/etc/motd:644:hello")";
  if (!std::ranges::all_of(aliases, is_host_name)) return "each entry of \"aliases\" has only letters, digits, '.', '_' and '-'";
  if (std::min(probe_every, probe_timeout) < 10_ms) return R"("probe_every" and "probe_timeout" are at least 10ms)";
  if (!std::ranges::all_of(published, is_port)) return R"(each entry of "published" is a port, as "8000")";
  if (!std::ranges::all_of(discovers, is_port)) return R"(each entry of "discovers" is a port, as "8000")";
  if (max_restarts > 0 && on_exit != OnExit::restart_on_failure) return R"("max_restarts" needs "on_exit": "restart-on-failure")";
  if (!published.empty() && !listens) return R"("published" needs "listens")";
  if (setup_complete && !assertions) return R"("setup_complete" needs "assertions")";
  if (retry && on_exit != OnExit::done) return R"("retry" needs "on_exit": "done")";
  if (reuse == Reuse::setup && setup.empty()) return R"("reuse": "setup" needs a "setup")";
  if (reuse == Reuse::first_start && port == 0 && !listens) return R"("reuse": "first-start" needs "port" or "listens")";
  if (cpu_seconds == 0) return "\"cpu_seconds\" is at least 1";
  if (!date.empty() && !epoch_of(date))
    return R"("date" is a day or a time of 1971 to 2099, as "2026-12-29" or "2026-12-29T08:00:00Z")";
  for (const std::string& text : requests) {
    const auto request = http::parse_request(text);
    if (!request) return "\"requests\": " + request.error().what;
    if (request->port == 0 && port == 0) return R"(without "port", each entry of "requests" names one, as ":8000/")";
  }
  for (const std::string& folder : visible) {
    if (!folder.starts_with('/') || std::filesystem::path(folder).lexically_normal() == "/")
      return "each entry of \"visible\" is the absolute path of a folder below /";
  }
  return {};
}

std::string Config::wrong_references(const check::Surroundings& around) const {
  std::multimap<std::string_view, std::string> named;
  for (const std::string& name : depends_on) named.emplace("depends_on", name);
  for (const std::string& name : starts_after) named.emplace("starts_after", name);
  for (const std::string& entry : talks_to) named.emplace("talks_to", partner_in(entry).value_or(Partner()).topic.system);
  for (const auto& [setting, name] : named) {
    const check::Neighbour* other = around.find(name);
    if (other == nullptr || other->protocol != "servers")
      return fmt::format(R"("{}": there is no system "{}" of servers)", setting, name);
  }
  for (const check::Neighbour& other : around.systems) {
    if (other.protocol == "servers" && other.settings<Config>().front().behaviour != behaviour)
      return "\"behaviour\": all systems have one, and " + other.name + " has another";
    const std::string its_date = other.protocol == "servers" ? other.settings<Config>().front().date : "";
    if (!date.empty() && !its_date.empty() && epoch_of(its_date) != epoch_of(date))
      return "\"date\": all systems have one, and " + other.name + " gives another. A fault `clock` sets one node's clock";
  }
  std::set<std::string> seen;
  if (waits_for(around, around.self().name, around.self().name, seen)) return "\"depends_on\": this system would wait for itself";
  return is_docker() ? wrong_network_references(around) : "";
}

}  // namespace sim::servers
