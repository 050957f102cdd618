// Connects your Node to the simulator. This file belongs to the lab, and you need not read it.
//
// It calls one function of your Node at a time, so you need no threads and no locks.
#pragma once

#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdio>
#include <iostream>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <random>
#include <string>

using Json = nlohmann::json;

namespace runtime {

using Clock = std::chrono::steady_clock;

namespace detail {

inline std::string name;
inline std::map<std::string, Clock::time_point> timers;
inline std::string saved;
inline std::string messages;

inline std::string line(const std::string& to, const Json& body) {
  return Json{{"src", name}, {"dest", to}, {"body", body}}.dump() + "\n";
}

inline void flush() {
  const std::string text = saved + messages;
  saved.clear();
  messages.clear();
  if (std::fwrite(text.data(), 1, text.size(), stdout) != text.size() || std::fflush(stdout) != 0) std::abort();
}

/// Waits for input, or until that time. False: there will be no more input.
inline bool read_into(std::string& input, std::optional<Clock::time_point> until) {
  pollfd in{STDIN_FILENO, POLLIN, 0};
  long wait = -1;
  if (until) wait = std::max(0L, std::chrono::ceil<std::chrono::milliseconds>(*until - Clock::now()).count());
  if (poll(&in, 1, static_cast<int>(wait)) <= 0) return true;
  std::array<char, 1U << 14U> buffer{};
  const ssize_t size = read(STDIN_FILENO, buffer.data(), buffer.size());
  if (size > 0) input.append(buffer.data(), static_cast<std::size_t>(size));
  return size > 0;
}

}  // namespace detail

/// Sends a message. It needs a "type", and may be lost, late or doubled.
inline void send(const std::string& to, const Json& body) { detail::messages += detail::line(to, body); }

/// Replaces what is on the disk. No message leaves before it is safe there. Returns a little more than its size in bytes.
inline std::size_t save(const Json& value) {
  detail::saved = detail::line("disk", {{"type", "save"}, {"value", value}});
  return detail::saved.size();
}

/// Calls on_timer(name) once, after that time. If this timer is set already, it moves.
inline void set_timer(const std::string& name, std::chrono::milliseconds after) { detail::timers[name] = Clock::now() + after; }
inline void cancel_timer(const std::string& name) { detail::timers.erase(name); }

/// A number from `low` to `high` that follows the seed. std::random_device would not.
inline int random(int low, int high) {
  static std::mt19937_64 generator(static_cast<std::uint64_t>(Clock::now().time_since_epoch().count()));
  return std::uniform_int_distribution(low, high)(generator);
}

template <class Node>
void handle(std::optional<Node>& node, const Json& message) {
  const Json& body = message.at("body");
  const std::string sender = message.at("src");
  if (!node) {
    detail::name = body.at("node_id");
    send(sender, {{"type", "init_ok"}, {"in_reply_to", body.at("msg_id")}});
    node.emplace(body);
  } else if (sender == "monitor") {
    Json answer = node->status(body);
    answer["type"] = "status_ok";
    answer["in_reply_to"] = body.at("msg_id");
    send(sender, answer);
  } else {
    node->on_message(sender, body);
  }
}

template <class Node>
void run() {
  std::cout.rdbuf(std::cerr.rdbuf());  // so std::cout writes to the log, and cannot spoil a message
  std::optional<Node> node;
  std::string input;
  while (true) {
    for (std::size_t end = 0; (end = input.find('\n')) != std::string::npos; input.erase(0, end + 1))
      handle(node, Json::parse(input.substr(0, end)));
    detail::flush();
    const auto sooner = [](const auto& a, const auto& b) { return a.second < b.second; };
    const auto first = std::min_element(detail::timers.begin(), detail::timers.end(), sooner);
    const auto due = first == detail::timers.end() ? std::nullopt : std::optional(first->second);
    if (due && *due <= Clock::now()) {
      const std::string timer = first->first;
      detail::timers.erase(first);
      node->on_timer(timer);
    } else if (!detail::read_into(input, due)) {
      return;
    }
  }
}

}  // namespace runtime
