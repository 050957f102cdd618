#include "protocols/platform/cloud/config.hpp"

#include <algorithm>

namespace protocols::cloud {

namespace {

constexpr std::uint32_t kMostInstances = 1'000'000;  // of a group or an image
constexpr std::uint32_t kMostVcpus = 1024;
constexpr Duration kWeek = 3600_s * 24 * 7;

std::vector<InstanceType> stock_types() {
  const auto credits = [](std::uint64_t an_hour) { return Ratio{an_hour * Ratio::kOne}; };
  return {{"t2.micro", 1, 1024, credits(6), false, {}},
          {"t3.nano", 2, 512, credits(6), true, kWeek},
          {"t3.micro", 2, 1024, credits(12), true, kWeek},
          {"t3.medium", 2, 4096, credits(24), true, kWeek},
          {"c5.large", 2, 4096},
          {"m5.large", 2, 8192},
          {"m5.xlarge", 4, 16'384},
          {"m5.2xlarge", 8, 32'768},
          {"m5.4xlarge", 16, 65'536}};
}

template <class T>
std::optional<std::uint32_t> place_of(const std::vector<T>& all, std::string_view name) {
  const auto at = std::find_if(all.begin(), all.end(), [&](const T& one) { return one.name == name; });
  return at == all.end() ? std::nullopt : std::optional(static_cast<std::uint32_t>(at - all.begin()));
}

template <class T>
std::vector<std::string> names_of(const std::vector<T>& all) {
  std::vector<std::string> out;
  out.reserve(all.size());
  for (const T& one : all) out.push_back(one.name);
  return out;
}

/// The first mistake in a list of named objects, with the name of its object.
template <class T, class Check>
std::string wrong_in(const std::vector<T>& all, const std::string& noun, const Check& check) {
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (all[i].name.empty()) return "each " + noun + " needs a \"name\"";
    const std::string wrong = place_of(all, all[i].name) == i ? check(all[i]) : "the name is taken";
    if (!wrong.empty()) return (noun + " " + sim::to_json(all[i].name)).append(": ").append(wrong);
  }
  return {};
}

std::string wrong_type(const InstanceType& type) {
  if (type.vcpus == 0 || type.vcpus > kMostVcpus) return "\"vcpus\" must be from 1 to 1024";
  if (type.memory_mib == 0) return "\"memory_mib\" must be at least 1";
  if (type.earns == Ratio{}) return {};
  const bool fits = type.earns >= Ratio::percent(10) && type.earns.billionths <= Ratio::kOne * 60 * type.vcpus;
  return fits ? "" : "\"earns\" must be from 0.1 to 60 for each vCPU";
}

std::string wrong_image(const Config& config, const Image& image) {
  if (!config.type(image.type)) {
    std::vector<std::string> known = names_of(stock_types());
    for (const InstanceType& type : config.types) known.push_back(type.name);
    return "unknown type " + sim::to_json(image.type) + ", " + sim::expected_one_of(image.type, known);
  }
  if (image.runs.system.empty()) return image.addresses + image.volume > 0 ? R"("addresses" and "volume" need "runs")" : "";
  const auto same = [&](const Image& other) { return other.runs.system == image.runs.system; };
  if (std::count_if(config.images.begin(), config.images.end(), same) > 1) return "another image runs the same system";
  if (config.addresses(image) == 0 || config.addresses(image) > kMostInstances)
    return "\"addresses\" must say how many nodes its system has, from 1 to 1000000";
  if (image.volume > 0 && config.storage.empty()) return R"(a "volume" needs "storage")";
  return {};
}

std::string wrong_group(const Config& config, const Group& group) {
  const auto image = config.image(group.image);
  if (!image && config.images.empty()) return R"(it needs one of "images", and there are none)";
  if (!image)
    return "unknown image " + sim::to_json(group.image) + ", " + sim::expected_one_of(group.image, names_of(config.images));
  if (group.max < group.min || group.max > kMostInstances) return R"("max" must be from "min" to 1000000)";
  if (group.desired < group.min || group.desired > group.max) return R"("desired" must be from "min" to "max")";
  const Image& own = config.images[*image];
  if (own.addresses > 0 && own.addresses < group.max) return R"("max" is more than the "addresses" of its image)";
  if (std::max({group.target_cpu, group.above, group.below}) > Ratio::one()) return "a share of the CPU must be at most 100%";
  if (group.above > Ratio{} && group.below >= group.above) return R"("below" must be less than "above")";
  if (group.step == 0 || group.high_periods == 0 || group.low_periods == 0)
    return R"("step", "high_periods" and "low_periods" must be at least 1)";
  if (group.period < config.heartbeat) return R"("period" must be at least the cloud's "heartbeat")";
  if (group.balancer.empty() && (group.health == Health::balancer || group.target_requests > Ratio{}))
    return R"("target_requests" and the health checks of a balancer need "balancer")";
  if (!group.balancer.empty() && own.runs.system.empty()) return R"(a "balancer" needs an image with "runs")";
  return {};
}

std::string wrong_statement(const Statement& statement) {
  const std::vector<std::string> known = sim::enum_names<Action>();
  for (const std::string& action : statement.actions) {
    if (std::none_of(known.begin(), known.end(), [&](const std::string& name) { return matches(action, name); }))
      return "\"policies\": unknown action " + sim::to_json(action) + ", " + sim::expected_one_of(action, known);
  }
  return {};
}

}  // namespace

bool matches(std::string_view pattern, std::string_view name) {
  return pattern.ends_with('*') ? name.starts_with(pattern.substr(0, pattern.size() - 1)) : pattern == name;
}

bool Statement::applies(std::string_view who, Action action, std::string_view resource) const {
  const auto any = [](const std::vector<std::string>& patterns, std::string_view name) {
    return std::any_of(patterns.begin(), patterns.end(), [&](const std::string& pattern) { return matches(pattern, name); });
  };
  return matches(principal, who) && any(actions, sim::enum_name(action)) && any(resources, resource);
}

// An entry with the name of a stock type changes only what it states.
void complete(InstanceType& type, const sim::Value& stated) {
  const std::vector<InstanceType> stock = stock_types();
  if (const auto known = place_of(stock, type.name)) type = stock[*known];
  sim::check::read_config(type, stated, "");
}

void complete(Image& image, const sim::Value&) {
  if (image.name.empty()) image.name = image.runs.system;
}

void complete(Group& group, const sim::Value& stated) {
  if (group.image.empty()) group.image = group.name;
  if (stated.find("desired") == nullptr) group.desired = group.min;
  if (stated.find("max") == nullptr) group.max = std::max(group.min, group.desired);
}

std::string read_runs(void* into, const sim::Value& from) {
  const auto text = [&](std::string_view key) {
    const sim::Value* member = from.find(key);
    return member == nullptr || member->text() == nullptr ? std::string() : *member->text();
  };
  if (text("system").empty()) return "found " + from.to_json() + R"(, expected the name of a system that has "nodes": 0)";
  *static_cast<Runs*>(into) = {text("system"),
                               {.protocol = text("protocol"), .settings = text("settings"), .mutant = text("mutant")}};
  return {};
}

std::optional<InstanceType> Config::type(std::string_view name) const {
  if (const auto own = place_of(types, name)) return types[*own];
  const std::vector<InstanceType> stock = stock_types();
  const auto known = place_of(stock, name);
  return known ? std::optional(stock[*known]) : std::nullopt;
}

std::optional<std::uint32_t> Config::image(std::string_view name) const { return place_of(images, name); }

std::optional<std::uint32_t> Config::group(std::string_view name) const { return place_of(groups, name); }

std::uint32_t Config::addresses(const Image& of) const {
  if (of.runs.system.empty() || of.addresses > 0) return of.addresses;
  std::uint64_t sum = 0;
  for (const Group& one : groups) sum += one.image == of.name ? one.max : 0;
  return static_cast<std::uint32_t>(std::min<std::uint64_t>(sum, kMostInstances + 1));
}

std::string Config::wrong(std::size_t nodes) const {
  if (nodes > 1) return R"(a control plane is one node: for another region, add another system, with its own "racks")";
  if (racks.empty()) return "\"racks\" must name a system";
  if (heartbeat < 1_s) return "\"heartbeat\" must be at least 1s";
  if (std::min({api_burst, api_rate, launch_burst, launch_rate}) == 0) return "the bursts and rates of the API must be at least 1";
  std::string out = wrong_in(types, "type", wrong_type);
  if (out.empty()) out = wrong_in(groups, "group", [&](const Group& one) { return wrong_group(*this, one); });
  if (out.empty()) out = wrong_in(images, "image", [&](const Image& one) { return wrong_image(*this, one); });
  for (const Statement& statement : policies) {
    if (out.empty()) out = wrong_statement(statement);
  }
  return out.empty() ? prices.wrong(names_of(types)) : out;
}

std::vector<std::string> Config::dependencies() const {
  std::vector<std::string> out;
  out.reserve(racks.size());
  for (const std::string& system : racks) out.push_back(system + ":cloud-rack");
  if (!storage.empty()) out.push_back(storage + ":cloud-storage");
  for (const Group& one : groups) {
    if (!one.balancer.empty()) out.push_back(one.balancer + ":balancer");
  }
  return out;
}

std::vector<std::string> Config::starts() const {
  std::vector<std::string> out;
  for (const Image& one : images) {
    if (!one.runs.system.empty()) out.push_back(one.runs.program.protocol);
  }
  return out;
}

}  // namespace protocols::cloud
