// Connects your Node to the simulator. This file belongs to the lab, and you need not read it.
//
// It calls one function of your Node at a time, so you need no threads and no locks. If you start threads, they may call send,
// save, set_timer, cancel_timer and random too.
#pragma once

#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdio>
#include <iostream>
#include <map>
#include <mutex>
#include <nlohmann/json.hpp>
#include <optional>
#include <random>
#include <string>

using Json = nlohmann::json;

namespace runtime {

using Clock = std::chrono::steady_clock;

namespace detail {

inline std::string name;
inline std::array<int, 2> wake_pipe{};

inline std::mutex mutex;   // guards the rest, and is never held while your code runs
inline bool idle = false;  // the loop waits for input, so other threads cannot leave their output and timers to it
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

inline auto first_timer() {
  return std::min_element(timers.begin(), timers.end(), [](const auto& a, const auto& b) { return a.second < b.second; });
}

inline std::optional<std::string> take_due_timer() {
  const std::lock_guard lock(mutex);
  flush();
  const auto first = first_timer();
  if (first == timers.end() || first->second > Clock::now()) return std::nullopt;
  return timers.extract(first).key();
}

/// False: a timer is due, or another thread has set one.
inline bool wait_for_input() {
  std::unique_lock lock(mutex);
  flush();
  long wait = -1;
  if (!timers.empty())
    wait = std::max(0L, std::chrono::ceil<std::chrono::milliseconds>(first_timer()->second - Clock::now()).count());
  idle = true;
  lock.unlock();
  std::array<pollfd, 2> files{{{STDIN_FILENO, POLLIN, 0}, {wake_pipe[0], POLLIN, 0}}};
  poll(files.data(), files.size(), static_cast<int>(wait));
  lock.lock();
  idle = false;
  if (char byte = 0; files[1].revents != 0 && read(wake_pipe[0], &byte, 1) != 1) std::abort();
  return files[0].revents != 0;
}

/// False: there will be no more input.
inline bool read_into(std::string& input) {
  std::array<char, 1U << 14U> buffer{};
  const ssize_t size = read(STDIN_FILENO, buffer.data(), buffer.size());
  if (size > 0) input.append(buffer.data(), static_cast<std::size_t>(size));
  return size > 0;
}

}  // namespace detail

/// Sends a message. It needs a "type", and may be lost, late or doubled.
inline void send(const std::string& to, const Json& body) {
  const std::lock_guard lock(detail::mutex);
  detail::messages += detail::line(to, body);
  if (detail::idle) detail::flush();
}

/// Replaces what is on the disk. Later messages wait until it is safe there. Returns a little more than its size in bytes.
inline std::size_t save(const Json& value) {
  const std::lock_guard lock(detail::mutex);
  detail::saved = detail::line("disk", {{"type", "save"}, {"value", value}});
  const std::size_t size = detail::saved.size();
  if (detail::idle) detail::flush();
  return size;
}

/// Calls on_timer(name) once, after that time. If this timer is set already, it moves.
inline void set_timer(const std::string& name, std::chrono::milliseconds after) {
  const std::lock_guard lock(detail::mutex);
  detail::timers[name] = Clock::now() + after;
  if (!detail::idle) return;
  detail::idle = false;
  if (write(detail::wake_pipe[1], "!", 1) != 1) std::abort();
}

inline void cancel_timer(const std::string& name) {
  const std::lock_guard lock(detail::mutex);
  detail::timers.erase(name);
}

/// A number from `low` to `high` that follows the seed. std::random_device would not.
inline int random(int low, int high) {
  const std::lock_guard lock(detail::mutex);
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
  if (pipe(detail::wake_pipe.data()) != 0) std::abort();
  std::optional<Node> node;
  std::string input;
  while (true) {
    for (std::size_t end = 0; (end = input.find('\n')) != std::string::npos; input.erase(0, end + 1))
      handle(node, Json::parse(input.substr(0, end)));
    if (const std::optional<std::string> timer = detail::take_due_timer()) {
      node->on_timer(*timer);
    } else if (detail::wait_for_input() && !detail::read_into(input)) {
      return;
    }
  }
}

}  // namespace runtime
