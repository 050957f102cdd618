#include "protocols/platform/serverless/config.hpp"

#include <algorithm>
#include <charconv>
#include <map>
#include <set>

#include "protocols/messaging/broker/config.hpp"

namespace protocols::serverless {

namespace {

constexpr std::uint32_t kMostFunctions = 100'000;
constexpr std::uint32_t kMostAhead = 100'000;  // instances that a setting starts without a request
constexpr std::int64_t kLeftUnreserved = 100;
constexpr std::uint32_t kMostBatches = 1000;  // of one of Lambda's event source mappings
constexpr std::uint32_t kLeastMemory = 128;
constexpr std::uint32_t kMostMemory = 10'240;

std::vector<std::string> words_of(std::string_view line) {
  std::vector<std::string> out;
  for (std::size_t at = line.find_first_not_of(' '); at != std::string_view::npos; at = line.find_first_not_of(' ', at)) {
    out.emplace_back(line.substr(at, line.find(' ', at) - at));
    at += out.back().size();
  }
  return out;
}

sim::Value value_of(const std::string& key, const std::string& text) {
  if (key == "route" || key == "function" || key == "queue" || key == "broker" || key == "topic") return text;
  if (text == "true" || text == "false") return text == "true";
  std::int64_t n = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), n);
  return error == std::errc() && end == text.data() + text.size() ? sim::Value(n) : sim::Value(text);
}

/// Reads words of the form SETTING=VALUE.
template <class Settings>
std::string read_words(std::span<const std::string> words, Settings& into) {
  sim::Value::Map settings;
  for (const std::string& word : words) {
    const std::size_t at = word.find('=');
    if (at == std::string::npos) return "found \"" + word + "\", expected SETTING=VALUE";
    settings.emplace_back(word.substr(0, at), value_of(word.substr(0, at), word.substr(at + 1)));
  }
  const std::vector<sim::Error> errors = sim::check::read_config(into, sim::Value(std::move(settings)), "");
  return errors.empty() ? "" : errors.front().where.substr(1) + ": " + errors.front().what;
}

/// The names of the fields from `first` to `last` in which two settings differ.
std::vector<std::string> differing(const Config& a, const Config& b, std::string_view first, std::string_view last) {
  std::vector<bool> same;
  a.fields([&](const auto&... x) { b.fields([&](const auto&... y) { same = {(x == y)...}; }); });
  std::vector<std::string> out;
  bool inside = false;
  for (std::size_t n = 0; n < same.size(); ++n) {
    const std::string_view name = sim::nth_name(Config::field_list(), n);
    inside = inside || name == first;
    if (inside && !same[n]) out.emplace_back(name);
    if (name == last) break;
  }
  return out;
}

std::string wrong_scaling(const Config& c) {
  const sim::Ratio one = sim::Ratio::one();
  if (c.stable_window < 6_s || c.stable_window > 3600_s)
    return "stable_window is " + to_text(c.stable_window) + ", expected 6s to 1h";
  if (c.panic_window < sim::Ratio::percent(1) || c.panic_window > one)
    return "panic_window is a share of stable_window, from 1% to 100%";
  if (c.panic_threshold < sim::Ratio::percent(110) || c.panic_threshold > sim::Ratio::percent(1000))
    return "panic_threshold is " + to_text(c.panic_threshold) + ", expected 110% to 1000%";
  if (c.target_utilization < sim::Ratio::percent(1) || c.target_utilization > one)
    return "target_utilization must be from 1% to 100%";
  if (c.max_scale_up_rate <= one || c.max_scale_down_rate <= one)
    return "max_scale_up_rate and max_scale_down_rate must be above 1";
  if (c.target_burst_capacity < -1) return "target_burst_capacity is negative, expected -1 (always through the activator) or more";
  if (c.max_scale > 0 && std::max(c.min_scale, c.activation_scale) > c.max_scale)
    return "min_scale and activation_scale must not be above max_scale, " + std::to_string(c.max_scale);
  if (std::max({c.min_scale, c.initial_scale, c.activation_scale, c.provisioned_concurrency}) > kMostAhead)
    return "at most " + std::to_string(kMostAhead) + " instances of a function can start ahead of requests";
  if (c.scale_down_delay > 3600_s) return "scale_down_delay is " + to_text(c.scale_down_delay) + ", expected at most 1h";
  return {};
}

std::string wrong_function(const Config& c) {
  if (c.failures > sim::Ratio::one() || c.init_failures > sim::Ratio::one()) return "failures and init_failures are at most 100%";
  if (c.percent > 100) return "percent is " + std::to_string(c.percent) + ", expected at most 100";
  if (c.memory == 0) return "memory is 0, expected a number of MiB";
  if (!c.knative() && c.timeout > 900_s) return "timeout is " + to_text(c.timeout) + ", and Lambda allows at most 900s";
  if (c.retry_attempts > 16) return "retry_attempts is " + std::to_string(c.retry_attempts) + ", expected at most 16";
  if (c.retry_delay > 21'600_s) return "retry_delay is " + to_text(c.retry_delay) + ", expected at most 6h";
  if (c.scaling_rate == 0) return "scaling_rate is 0: no instance could start";
  if (c.reserved_concurrency < -1) return "reserved_concurrency is negative, expected -1 (none) or more";
  if (c.reserved_concurrency >= 0 && std::int64_t{c.provisioned_concurrency} > c.reserved_concurrency)
    return "provisioned_concurrency is above reserved_concurrency, " + std::to_string(c.reserved_concurrency);
  return wrong_scaling(c);
}

std::string read_function(const std::string& line, Plan& plan) {
  const std::vector<std::string> words = words_of(line);
  if (words.empty() || words.front().find('=') != std::string::npos) return "expected a name first";
  Config kind = plan.kinds.front();
  if (std::string wrong = read_words(std::span(words).subspan(1), kind); !wrong.empty()) return wrong;
  const std::vector<std::string> shared = differing(kind, plan.kinds.front(), "platform", "prices");
  if (!shared.empty()) return shared.front() + " is a setting of the whole platform";
  plan.functions.emplace_back(words.front(), words.size() == 1 ? 0 : static_cast<std::uint32_t>(plan.kinds.size()));
  if (words.size() > 1) plan.kinds.push_back(kind);
  return wrong_function(kind);
}

std::string read_trigger(const std::string& line, Plan& plan) {
  Trigger trigger;
  const std::vector<std::string> words = words_of(line);
  if (std::string wrong = read_words(words, trigger); !wrong.empty()) return wrong;
  const bool fixed =
      std::any_of(words.begin(), words.end(), [](const std::string& word) { return word.starts_with("concurrency="); });
  if (trigger.max_concurrency == 0)
    trigger.max_concurrency = fixed || plan.kinds.front().knative() ? trigger.concurrency : kMostBatches;
  if (fixed && trigger.concurrency > trigger.max_concurrency) return "concurrency is above max_concurrency";
  trigger.concurrency = std::min(trigger.concurrency, trigger.max_concurrency);
  if (trigger.queue.empty() == trigger.broker.empty()) return "expected either queue=SYSTEM or broker=SYSTEM";
  if (trigger.batch_size == 0 || (!trigger.queue.empty() && trigger.batch_size > 10))
    return "batch_size must be at least 1, and for a queue at most 10";
  if (trigger.concurrency == 0) return "concurrency is 0: no batch could run";
  if (trigger.function.empty() && !plan.functions.empty()) trigger.function = plan.functions.front().first;
  const auto is_it = [&](const auto& f) { return f.first == trigger.function; };
  if (std::none_of(plan.functions.begin(), plan.functions.end(), is_it)) return "there is no function \"" + trigger.function + "\"";
  const auto same_queue = [&](const Trigger& other) { return !other.queue.empty() && other.queue == trigger.queue; };
  if (std::any_of(plan.triggers.begin(), plan.triggers.end(), same_queue)) return "this queue has a trigger already";
  plan.triggers.push_back(trigger);
  return {};
}

std::string wrong_together(const Plan& plan) {
  std::set<std::string> names;
  std::map<std::string, std::uint32_t> routes;
  std::int64_t reserved = 0;
  for (const auto& [name, kind] : plan.functions) {
    const Config& c = plan.kinds[kind];
    if (!names.insert(name).second) return "functions: \"" + name + "\" is named twice";
    routes[c.route.empty() ? name : c.route] += c.percent;
    reserved += std::max<std::int64_t>(c.reserved_concurrency, c.provisioned_concurrency);
  }
  for (const auto& [route, sum] : routes) {
    if (sum != 100)
      return "functions: the percents of the route \"" + route + "\" add up to " + std::to_string(sum) + ", expected 100";
  }
  const Config& all = plan.kinds.front();
  if (all.knative() || reserved == 0 || reserved + kLeftUnreserved <= all.account_concurrency) return {};
  return "functions reserve or provision " + std::to_string(reserved) + " of account_concurrency, " +
         std::to_string(all.account_concurrency) + ", and 100 must stay unreserved";
}

}  // namespace

sim::Ratio Config::pod_capacity() const {
  const sim::Ratio limit{metric == Metric::concurrency ? container_concurrency * sim::Ratio::kOne : 0};
  if (target > sim::Ratio{}) return limit > sim::Ratio{} ? std::min(target, limit) : target;
  return limit > sim::Ratio{} ? limit : sim::Ratio{(metric == Metric::rps ? 200 : 100) * sim::Ratio::kOne};
}

sim::Ratio Config::pod_target() const {
  __extension__ using Wide = unsigned __int128;
  const Wide share = Wide{pod_capacity().billionths} * target_utilization.billionths / sim::Ratio::kOne;
  return std::max(sim::Ratio{static_cast<std::uint64_t>(share)}, sim::Ratio::percent(1));
}

std::vector<std::string> Config::unused() const {
  if (!knative()) return differing(*this, {}, "millicores", "overshoot_limit");
  std::vector<std::string> out = differing(*this, {}, "keep_alive", "scaling_rate");
  if (account_concurrency != Config{}.account_concurrency) out.emplace_back("account_concurrency");
  return out;
}

std::string Plan::read(const Config& config) {
  kinds = {config};
  kinds.front().functions.clear();
  if (std::string wrong = wrong_function(config); !wrong.empty()) return wrong;
  if (!config.route.empty() || config.percent != 100) return "route and percent belong into a line of functions";
  if (config.function_count > kMostFunctions) return "function_count is above " + std::to_string(kMostFunctions);
  if (!config.functions.empty() && config.function_count != 1) return "functions and function_count exclude each other";
  for (std::uint32_t n = 1; config.functions.empty() && n <= config.function_count; ++n)
    functions.emplace_back("f" + std::to_string(n), 0);
  for (const std::string& line : config.functions) {
    if (std::string wrong = read_function(line, *this); !wrong.empty()) return wrong.insert(0, "functions: \"" + line + "\": ");
  }
  for (const std::string& line : config.triggers) {
    if (std::string wrong = read_trigger(line, *this); !wrong.empty()) return wrong.insert(0, "triggers: \"" + line + "\": ");
  }
  return wrong_together(*this);
}

std::string Config::wrong(std::size_t nodes) const {
  if (nodes == 1) return "it has one node, expected at least 2: the first is the front end, and the others run the instances";
  if (worker_timeout < 2_s)
    return "worker_timeout is " + to_text(worker_timeout) + ", expected at least 2s: workers report once a second";
  if (std::string price = prices.wrong(); !price.empty()) return price;
  return Plan{}.read(*this);
}

std::vector<std::string> Config::dependencies() const {
  Plan plan;
  plan.read(*this);
  std::vector<std::string> out;
  out.reserve(plan.triggers.size());
  for (const Trigger& trigger : plan.triggers)
    out.push_back(trigger.queue.empty() ? trigger.broker + ":broker" : trigger.queue + ":queue");
  return out;
}

std::string Config::wrong_references(const sim::check::Surroundings& around) const {
  Plan plan;
  plan.read(*this);
  // It is here, and not in wrong(), so that a stored run with such a size still opens.
  for (const Config& kind : plan.kinds) {
    if (!knative() && (kind.memory < kLeastMemory || kind.memory > kMostMemory))
      return "memory is " + std::to_string(kind.memory) + ", and Lambda allows 128 to 10240 MiB";
  }
  for (const Trigger& trigger : plan.triggers) {
    const sim::check::Neighbour* system = around.find(trigger.broker);
    if (system == nullptr) continue;  // it polls a queue
    if (const std::string wrong = broker::wrong_topic(*system, trigger.topic); !wrong.empty()) return "triggers: " + wrong;
  }
  return {};
}

}  // namespace protocols::serverless
