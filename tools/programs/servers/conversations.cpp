#include "tools/programs/servers/conversations.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "sim/core/ascii.hpp"
#include "tools/programs/http/request.hpp"
#include "tools/programs/servers/options_text.hpp"

namespace sim::servers {

namespace {

/// Users' data may begin with any word.
constexpr std::size_t kMaxTopics = 256;

bool is_letter(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); }

// After a reconnect, the handshake is one beat, and heartbeats are too rare to give two more.
bool is_steady(const Conversations::Activity& activity, const Partner& partner, Time since, Time now) {
  const std::size_t needed = partner.every <= Partner::kMaxBriskPause ? activity.beats.size() : 1;
  if (activity.count < needed) return false;
  Time later = now;
  for (std::size_t i = 1; i <= needed; ++i) {
    const Time beat = activity.beats[activity.beats.size() - i];
    if (beat < since || later - beat > partner.max_silence()) return false;
    later = beat;
  }
  return true;
}

/// The first word of a command in a text protocol such as those of Redis, SQL, HTTP and NATS. Empty: there is none.
std::string command_in(std::string_view data) {
  constexpr std::size_t kMaxHeaderBytes = 16;
  constexpr std::size_t kMinLetters = 3;
  constexpr std::size_t kMaxLetters = 20;
  for (std::size_t begin = 0; begin < std::min(data.size(), kMaxHeaderBytes); ++begin) {
    std::size_t end = begin;
    while (end < data.size() && is_letter(data[end])) ++end;
    if (end - begin < kMinLetters) continue;
    const bool is_word = end - begin <= kMaxLetters && end < data.size() && (data[end] == ' ' || data[end] == '\r');
    return is_word ? std::string(data.substr(begin, end - begin)) : "";
  }
  return {};
}

}  // namespace

Duration Partner::max_silence() const { return std::max(Duration{15_s}, every * 3); }

std::string Partner::text() const {
  return fmt::format("{}:{},every={}{}", topic.system, topic.port, to_text(every), topic.says.empty() ? "" : ",says=" + topic.says);
}

std::string Partner::lack() const {
  if (topic.says == kSubscription)
    return fmt::format("no longer gets what it has subscribed to at {}:{}", topic.system, topic.port);
  const std::string verb = topic.says.empty() ? "talks" : "sends " + topic.says;
  return fmt::format("no longer {} to {}:{}", verb, topic.system, topic.port);
}

std::optional<Partner> partner_in(const std::string& entry) {
  const Options options = options_in(entry);
  const std::string& server = options.front().first;
  const std::size_t colon = server.rfind(':');
  if (colon == std::string::npos) return std::nullopt;
  Partner partner{.topic = {.system = server.substr(0, colon), .port = http::parse_port(server.substr(colon + 1))}};
  for (std::size_t i = 1; i < options.size(); ++i) {
    const auto& [key, value] = options[i];
    if (const Result<Duration> every = parse_duration(value); key == "every" && every && *every <= 3'600_s) {
      partner.every = *every;
    } else if (key == "says") {
      partner.topic.says = value;
    } else {
      return std::nullopt;
    }
  }
  return partner.topic.port != 0 && partner.every > Duration{} ? std::optional(partner) : std::nullopt;
}

bool subscribes(std::string_view data) {
  constexpr std::size_t kMaxBytes = 1'024;  // a handshake may come first
  constexpr std::size_t kQueryAt = 5;
  if (data.starts_with("SUBSCRIBE ") || data.starts_with("PSUBSCRIBE ")) return true;
  if (!data.starts_with('*') && !data.starts_with('Q')) return false;
  const std::string text = ascii::to_lower(data.substr(0, kMaxBytes));
  if (data.starts_with('Q')) return text.find("listen ") == kQueryAt;
  return text.find("\nsubscribe\r") != std::string::npos || text.find("\npsubscribe\r") != std::string::npos;
}

Conversations::Activity* Conversations::note(Topic topic, Time now) {
  if (activities_.size() >= kMaxTopics && !topic.says.empty() && !activities_.contains(topic)) return nullptr;
  Activity& activity = activities_[std::move(topic)];
  if (activity.count > 0 && now - activity.beats.back() < kBeat) return &activity;
  activity.beats = {activity.beats[1], activity.beats[2], now};
  ++activity.count;
  return &activity;
}

void Conversations::note_sent(const std::string& system, std::uint16_t port, std::string_view data, bool is_for_request, Time now) {
  note({.system = system, .port = port}, now)->for_requests += is_for_request ? 1 : 0;
  std::string command = command_in(data);
  if (command.empty()) return;
  if (Activity* activity = note({.system = system, .port = port, .says = std::move(command)}, now))
    activity->for_requests += is_for_request ? 1 : 0;
}

void Conversations::note_received(const std::string& system, std::uint16_t port, bool has_subscribed, Time now) {
  note({.system = system, .port = port}, now);
  if (has_subscribed) note({.system = system, .port = port, .says = kSubscription}, now);
}

const Topic* Conversations::going_on(const Partner& partner, const std::vector<Partner>& partners, Time since, Time now) const {
  const Topic* stand_in = nullptr;
  for (const auto& [topic, activity] : activities_) {
    if (topic.port != partner.topic.port || topic.says != partner.topic.says || !is_steady(activity, partner, since, now)) continue;
    if (topic == partner.topic) return &topic;
    if (std::ranges::count(partners, topic, &Partner::topic) == 0) stand_in = &topic;
  }
  return stand_in;
}

}  // namespace sim::servers
