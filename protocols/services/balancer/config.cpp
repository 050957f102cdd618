#include "protocols/services/balancer/config.hpp"

#include <algorithm>
#include <charconv>
#include <limits>
#include <set>

#include "protocols/parts/balancing/maglev.hpp"

namespace protocols::balancer {

namespace {

constexpr std::uint32_t kMostWeight = 1000;
constexpr std::uint32_t kLargestTable = 5'000'011;  // Envoy's limit for Maglev

sim::Value value_of(const std::string& word) {
  if (word == "true" || word == "false") return {word == "true"};
  std::int64_t number = 0;
  const char* end = word.data() + word.size();
  const auto read = std::from_chars(word.data(), end, number);
  return read.ec == std::errc() && read.ptr == end ? sim::Value(number) : sim::Value(word);
}

template <class T>
T line_named(const std::vector<std::string>& lines, std::string_view name) {
  T out;
  for (const std::string& text : lines) {
    if (const Line line(text); line.name == name) line.read(out);
  }
  return out;
}

template <class T>
std::string wrong_lines(const std::vector<std::string>& lines, std::set<std::string>& names) {
  for (const std::string& text : lines) {
    const Line line(text);
    T read;
    if (line.name.empty()) return "\"" + text + "\" does not begin with a name";
    if (std::string wrong = line.read(read); !wrong.empty()) return wrong;
    if (read.weight == 0 || read.weight > kMostWeight) return line.name + ": expected a weight from 1 to 1000";
    if (!names.insert(line.name).second) return line.name + " has two lines";
  }
  return {};
}

std::string wrong_places(const Config& c) {
  std::set<std::string> servers;
  std::set<std::string> localities;
  if (std::string wrong = wrong_lines<Server>(c.servers, servers); !wrong.empty()) return "\"servers\": " + wrong;
  if (std::string wrong = wrong_lines<Locality>(c.localities, localities); !wrong.empty()) return "\"localities\": " + wrong;
  for (const std::string& text : c.servers) {
    const std::string locality = line_named<Server>({text}, Line(text).name).locality;
    if (!locality.empty() && !localities.contains(locality)) return R"("localities" lacks ")" + locality + "\"";
  }
  if (localities.empty() != (c.locality_policy == LocalityPolicy::off))
    return R"("localities" and "locality_policy" need each other)";
  if (!localities.empty() && c.hashes()) return R"(a hash chooses among all localities: "locality_policy" must be off)";
  if (c.locality_policy != LocalityPolicy::zone_aware)
    return c.local.empty() ? "" : R"("local" needs "locality_policy": "zone-aware")";
  return c.locality(c.local).callers > Ratio{} ? "" : R"("local" must name one of the "localities" that has callers)";
}

std::vector<std::string> retry_words() {
  std::vector<std::string> out = sim::enum_names<Result>();
  out.front() = "5xx";  // in the place of ok
  return out;
}

std::string wrong_retries(const Config& c) {
  const std::vector<std::string> known = retry_words();
  for (const std::string& word : split(c.retry_on, ',')) {
    if (std::find(known.begin(), known.end(), word) == known.end())
      return R"("retry_on": unknown word ")" + word + "\", " + sim::expected_one_of(word, known);
  }
  if (c.previous_hosts && !c.redispatch) return R"("previous_hosts" needs "redispatch": without it, a retry keeps its host)";
  if (c.host_selection_retries > 100) return "\"host_selection_retries\" must be at most 100; 0 is no limit";
  if (c.backoff > 3600_s) return "\"backoff\" must be at most 1h";
  return {};
}

}  // namespace

std::vector<std::string> split(std::string_view text, char separator) {
  std::vector<std::string> out;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find(separator), text.size());
    if (end > 0) out.emplace_back(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return out;
}

Line::Line(std::string_view text) {
  for (const std::string& word : split(text, ' ')) {
    const std::size_t sign = word.find('=');
    if (sign == std::string::npos && name.empty() && settings.empty()) {
      name = word;
    } else {
      settings.emplace_back(word.substr(0, sign), sign == std::string::npos ? sim::Value(true) : value_of(word.substr(sign + 1)));
    }
  }
}

// A mesh sends these settings in messages, so they are a part of a run's digest. The last six count only if they are not Istio's:
// runs that were stored without them keep their digests.
void hash_into(sim::Digest& digest, const Config& c) {
  constexpr std::size_t kAlwaysHashed = 50;
  constexpr std::size_t kAll = kAlwaysHashed + 6;
  static_assert(sim::nth_name(Config::field_list(), kAlwaysHashed) == "redispatch");
  static_assert(sim::nth_name(Config::field_list(), kAll).empty());
  const bool retries_as_istio = c.redispatch && c.previous_hosts == !c.hashes() && c.host_selection_retries == 0;
  const bool as_istio = retries_as_istio && c.all_backups && c.reuse_connections && c.queue_timeout == Duration{};
  const std::size_t hashed = as_istio ? kAlwaysHashed : kAll;
  std::size_t place = 0;
  const auto add = [&](const auto& field) {
    if (place < hashed) sim::hash_into(digest, field);
    ++place;
  };
  digest.add(sim::digest_of_text(Config::type_name()));
  c.fields([&](const auto&... field) { (add(field), ...); });
}

// The defaults of nginx's upstream and proxy modules, and of HAProxy's backends. Neither panics, and both use a backup only when no
// other server is left. HAProxy has no default timeouts, and warns of that: it gets those of nginx.
Config Config::of(Preset preset) {
  Config c;
  c.preset = preset;
  if (preset == Preset::envoy) return c;
  c.policy = Policy::smooth_weighted;
  c.choices = 0;
  c.overprovisioning = 100'000;
  c.panic_threshold = {};
  c.idle_check_interval = c.timeout = c.backoff = {};
  c.try_timeout = c.connect_timeout = 60_s;
  c.max_requests = c.max_retries = 0;
  c.host_selection_retries = 0;
  c.reuse_connections = false;
  if (preset == Preset::nginx) {
    c.previous_hosts = true;
    c.max_pending = 0;
    c.ejection = Ejection::max_fails;
    c.attempts = 0;
    c.retry_on = "connect-failure,reset,timeout";
    c.idle_timeout = 600_s;
    c.check_interval = 5_s;
    c.fall = c.rise = 1;
  } else {
    c.mode = Mode::connection;
    c.attempts = 4;
    c.bad_status_at_once = false;
    c.redispatch = false;
    c.all_backups = false;
    c.max_pending = std::numeric_limits<std::uint32_t>::max();
  }
  return c;
}

std::string Config::wrong() const {
  if (backends.empty() || backends.find(':') != std::string::npos) return "\"backends\" must name a system";
  if (std::string wrong = wrong_places(*this); !wrong.empty()) return wrong;
  if (std::string wrong = wrong_retries(*this); !wrong.empty()) return wrong;
  if (choices > 100) return "\"choices\" must be at most 100; 0 looks at all hosts";
  if (ring_size == 0 || ring_size > kLargestTable) return "\"ring_size\" must be from 1 to 5000011";
  if (table_size > kLargestTable || !balancing::Maglev::prime(table_size)) return "\"table_size\" must be a prime up to 5000011";
  if (load_factor != 0 && (load_factor < 100 || !hashes())) return "\"load_factor\" is at least 100, and needs ring-hash or maglev";
  if (slow_start > Duration{} && (hashes() || policy == Policy::original)) return R"("slow_start" does not go with this "policy")";
  if (policy == Policy::original && (sticky || !localities.empty()))
    return R"("policy": "original" chooses nothing, so it has no use for "sticky" or "localities")";
  if (aggression < Ratio::percent(1)) return "\"aggression\" must be at least 0.01";
  if (overprovisioning < 100) return "\"overprovisioning\" is in percent: at least 100";
  if (std::max({panic_threshold, max_ejection, retry_budget}) > Ratio::one())
    return R"("panic_threshold", "max_ejection" and "retry_budget" must be at most 100%)";
  if (success_rate_factor > Ratio::percent(10'000)) return "\"success_rate_factor\" must be at most 100";
  if (fall == 0 || rise == 0) return R"("fall" and "rise" must be at least 1)";
  if (std::min({ewma_decay, check_interval, check_timeout, ejection_interval, connect_timeout, idle_timeout}) < 1_ms)
    return R"("ewma_decay", the intervals, "check_timeout", "connect_timeout" and "idle_timeout" must be at least 1ms)";
  if (shutdown_sessions && check == Check::off) return R"("shutdown_sessions" needs a "check")";
  return {};
}

std::vector<std::string> Config::dependencies() const {
  return {backends + (check == Check::http ? ":service" : check == Check::leader ? ":raft|paxos" : "")};
}

std::size_t Config::max_attempts(std::size_t hosts) const {
  if (attempts == 0) return hosts;
  return tries_each_once() ? std::min<std::size_t>(attempts, hosts) : attempts;
}

Duration Config::turnaround() const { return preset == Preset::haproxy ? std::min(connect_timeout, 1_s) : Duration{}; }

std::uint32_t Config::retry_bits() const {
  const std::vector<std::string> known = retry_words();
  std::uint32_t bits = 0;
  for (const std::string& word : split(retry_on, ',')) {
    const auto place = static_cast<std::uint32_t>(std::find(known.begin(), known.end(), word) - known.begin());
    bits |= place == 0 ? ~0U << static_cast<unsigned>(Result::http_500) : 1U << place;
  }
  return bits;
}

Server Config::server(std::string_view name) const { return line_named<Server>(servers, name); }
Locality Config::locality(std::string_view name) const { return line_named<Locality>(localities, name); }

// A balancer reads these lines when it starts, so a node that a fault adds later does not count.
std::string Config::wrong_references(const sim::check::Surroundings& around) const {
  const sim::check::Neighbour* hosts = around.find(backends);
  if (hosts == nullptr) return R"("backends" names the unknown system ")" + backends + "\"";
  if (hosts->nodes.empty()) return {};  // only the run can tell
  const std::set<std::string> known(hosts->nodes.begin(), hosts->nodes.end());
  const std::vector<std::string> at_start = around.self().settings<Config>().front().servers;
  for (const std::string& text : servers) {
    const std::string name = Line(text).name;
    const bool may_come = !hosts->complete && std::find(at_start.begin(), at_start.end(), text) == at_start.end();
    if (!known.contains(name) && !may_come)
      return R"("servers" names ")" + name + "\", " + sim::expected_one_of(name, hosts->nodes);
  }
  return {};
}

}  // namespace protocols::balancer
