// A model as a scenario file: a line for each endpoint and for each call, without the defaults.
#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <cmath>
#include <set>

#include "sim/core/ratio.hpp"
#include "sim/core/utf8.hpp"
#include "tools/traces/model.hpp"

namespace sim::imports {

namespace {

std::string in_quotes(const std::string& text) { return Value(text).to_json(); }

/// To so many digits, and at least 1 unless it is 0.
std::int64_t rounded(double number, int digits) {
  if (number <= 0) return 0;
  number = std::min(number, 1e18);
  const double unit = std::pow(10.0, std::max(0.0, std::floor(std::log10(number)) + 1 - digits));
  return std::max<std::int64_t>(std::llround(number / unit) * std::llround(unit), 1);
}
std::string time_text(Duration d) { return in_quotes(to_text(Duration{rounded(static_cast<double>(d.ns), 3)})); }
std::string percent_text(double share, int digits) {
  return in_quotes(to_text(Ratio{static_cast<std::uint64_t>(rounded(share * 1e9, digits))}));
}
std::string factor_text(double factor, int digits = 3) {
  const std::int64_t billionths = rounded(factor * 1e9, digits);
  std::string out = fmt::format("{}.{:09}", billionths / 1'000'000'000, billionths % 1'000'000'000);
  out.erase(out.find_last_not_of('0') + 1);
  return out.ends_with('.') ? out.substr(0, out.size() - 1) : out;
}
std::string latency_text(const LinkModel& link) {
  return link.least == link.most ? time_text(link.least)
                                 : fmt::format(R"({{"uniform": [{}, {}]}})", time_text(link.least), time_text(link.most));
}

std::string list_text(const std::vector<std::string>& entries, std::size_t indent) {
  std::string out = "[";
  for (const std::string& entry : entries) out += fmt::format("{}\n{:{}}{}", out.size() > 1 ? "," : "", "", indent + 2, entry);
  return fmt::format("{}\n{:{}}]", out, "", indent);
}

double outside_of(const ServiceModel& service) {
  double sum = 0;
  for (const EndpointModel& endpoint : service.endpoints) sum += endpoint.outside;
  return sum;
}

std::string spread_text(const VariantModel& variant) {
  std::string out;
  std::set<std::string> known;
  for (const auto& [at, factor] : variant.spread) {
    // The distance from 100 % has its digits, so that 99.97 % is not 100 %.
    const double shown = at <= 0.5 ? at : 1 - static_cast<double>(rounded((1 - at) * 1e9, 3)) / 1e9;
    const std::string key = percent_text(shown, at <= 0.5 ? 3 : 10);
    if (known.insert(key).second) out += fmt::format("{}{}: {}", out.empty() ? "" : ", ", key, factor_text(factor));
  }
  return out.empty() ? out : ",\n        \"spread\": {" + out + "}";
}

std::string variant_text(const Model& model, const std::vector<std::string>& systems, const EndpointModel& endpoint,
                         const VariantModel& variant, double outside) {
  std::string out = R"({"name": )" + in_quotes(endpoint.name);
  if (endpoint.variants.size() > 1) out += ", \"variant\": " + percent_text(variant.share, 3);
  out += ", \"time\": " + time_text(variant.time);
  const double share = outside > 0 ? variant.share * endpoint.outside / outside : 1;
  if (share < 1) out += ", \"share\": " + percent_text(share, 3);
  if (variant.after > 0) out += ", \"after\": " + percent_text(variant.after, 2);
  if (variant.failures > 0) out += ", \"failures\": " + percent_text(variant.failures, 3);
  if (variant.failures_after > 0) out += ", \"failures_after\": " + percent_text(variant.failures_after, 3);
  out += spread_text(variant);
  std::vector<std::string> calls;
  for (const CallModel& call : variant.calls) {
    std::string text = fmt::format(R"({{"to": {}, "endpoint": {})", in_quotes(systems[call.service]),
                                   in_quotes(model.services[call.service].endpoints[call.endpoint].name));
    // Rounded up to a whole call, a cycle would never end.
    const int digits = call.times > 0.99 && call.times < 1 ? 9 : 3;
    if (call.times != 1) text += ", \"times\": " + factor_text(call.times, digits);
    if (variant.calls.back().step > 0) text += fmt::format(", \"step\": {}", call.step + 1);
    if (call.in_turn) text += ", \"in_turn\": true";
    if (call.fallback) text += ", \"fallback\": true";
    calls.push_back(text + (call.wait ? "}" : ", \"wait\": false}"));
  }
  return out + (calls.empty() ? "}" : ",\n        \"calls\": " + list_text(calls, 8) + "}");
}

std::string system_text(const Model& model, const std::vector<std::string>& systems, std::size_t place) {
  const ServiceModel& service = model.services[place];
  std::vector<std::string> endpoints;
  for (const EndpointModel& endpoint : service.endpoints) {
    for (const VariantModel& variant : endpoint.variants)
      endpoints.push_back(variant_text(model, systems, endpoint, variant, outside_of(service)));
  }
  std::string settings = fmt::format(R"("workers": {}, "queue": {}, "service_distribution": "fixed")",
                                     service.workers.value_or(kUnlimited), kUnlimited);
  if (!calls_of(service).empty())
    settings += fmt::format(R"(, "timeout": {}, "attempts": {}, "pick": "round-robin")",
                            time_text(service.timeout.value_or(model.timeout)), service.attempts);
  if (service.attempts > 1) settings += ", \"backoff_base\": " + time_text(service.backoff);
  return fmt::format("{{\"name\": {}, \"protocol\": \"service\", \"nodes\": {}, \"config\": {{\n      {}, \"endpoints\": {}}}}}",
                     in_quotes(systems[place]), service.instances, settings, list_text(endpoints, 4));
}

std::string plain_name(std::string_view name) {
  std::string out;
  for (std::size_t length = 0; !name.empty() && length < 60; ++length) {
    const char32_t code = exports::take_code(name);
    const bool letter =
        code < 0x80 ? std::isalnum(static_cast<int>(code)) != 0 || code == '_' : code >= 0xC0 && (code < 0x2000 || code >= 0x3040);
    if (letter || (!out.empty() && (code == '.' || code == '-'))) {
      exports::append_code(out, code);
    } else if (!out.empty() && !out.ends_with('-')) {
      out += '-';
    }
  }
  out.erase(out.find_last_not_of('-') + 1);
  return out.empty() ? "service" : out;
}

}  // namespace

std::vector<std::string> system_names(const Model& model) {
  std::set<std::string> stems;
  for (const ServiceModel& service : model.services) stems.insert(plain_name(service.name) + "-");
  stems.insert({"c", "n"});  // with a number, all these are names of nodes
  std::set<std::string> taken{"clients", "any"};
  std::vector<std::string> out;
  for (const ServiceModel& service : model.services) {
    const std::string plain = plain_name(service.name);
    const std::string stem = plain.substr(0, plain.find_last_not_of("0123456789") + 1);
    std::string name = stem != plain && stems.contains(stem) ? plain + "_" : plain;
    for (std::size_t n = out.size() + 1; !taken.insert(name).second; ++n) name = fmt::format("{}_{}", plain, n);
    out.push_back(name);
  }
  return out;
}

std::string scenario_text(const Model& model, const std::string& name) {
  const std::vector<std::string> names = system_names(model);
  double rate = 0;
  for (const ServiceModel& service : model.services) rate += outside_of(service);
  // A client has at most 1,000 open requests. That must be no limit either, also if each request takes ten seconds.
  const double count = std::clamp(std::ceil(std::max(model.in_flight / 250, std::min(rate / 100, 100.0))), 1.0, 10'000.0);
  std::vector<std::string> systems;
  std::vector<std::string> clients;
  std::vector<std::string> own_clients(names.size());
  for (std::size_t i = 0; i < names.size(); ++i) {
    systems.push_back(system_text(model, names, i));
    const double outside = outside_of(model.services[i]);
    if (outside == 0) continue;
    for (std::size_t n = 1; n <= static_cast<std::size_t>(count); ++n)
      own_clients[i] += fmt::format("{}\"c{}\"", n > 1 ? ", " : "", clients.size() * static_cast<std::size_t>(count) + n);
    clients.push_back(fmt::format(
        R"({{"target": {0}, "count": {1:.0f}, "interval": {2}, "in_flight": 1000, "retry_after": {3}, "give_up_after": {3}}})",
        in_quotes(names[i]), count, time_text(Duration{std::max<std::int64_t>(rounded(1e9 * count / outside, 3), 1)}),
        time_text(model.timeout)));
  }
  std::vector<std::string> links;
  for (const LinkModel& link : model.links) {
    links.push_back(fmt::format(R"({{"from": {}, "to": {}, "latency": {}}})", in_quotes(names[link.from]),
                                link.to == kOutside ? "[" + own_clients[link.from] + "]" : in_quotes(names[link.to]),
                                latency_text(link)));
  }
  std::vector<std::string> remarks(model.decisive.size());
  std::transform(model.decisive.begin(), model.decisive.end(), remarks.begin(), in_quotes);
  std::string description = "Imported from traces. Also assumed:";
  for (const std::string& assumed : model.assumptions)
    description += " " + assumed + (&assumed == &model.assumptions.back() ? "." : ";");
  // Long enough for 3,000 requests, and for the slowest of them.
  const double seconds =
      std::ceil(std::max({10.0, std::min(3000 / rate, 86'400.0), 8 * static_cast<double>(model.longest.ns) / 1e9}));
  return fmt::format(
      "{{\n  \"name\": {},\n  \"description\": {},\n  \"remarks\": {},\n  \"systems\": {},\n"
      "  \"network\": {{\"latency\": {}{}}},\n  \"clients\": {},\n"
      "  \"duration\": \"{:.0f}s\"\n}}\n",
      in_quotes(plain_name(name)), in_quotes(description), list_text(remarks, 2), list_text(systems, 2),
      latency_text(model.network), links.empty() ? "" : ", \"links\": " + list_text(links, 2), list_text(clients, 2), seconds);
}

}  // namespace sim::imports
