#include "protocols/compute/actors/config.hpp"

namespace protocols::actors {

std::string Config::wrong() const {
  if (message_time < 1_ns || message_time > 1_s) return "\"message_time\" is from 1ns to 1s";
  if (batch < 1 || batch > 10'000) return "\"batch\" is from 1 to 10000";
  if (actors > kMostActors / 2) return "\"actors\" is at most " + std::to_string(kMostActors / 2);
  if (period < 1_s || period.ns % (1_s).ns != 0) return "\"period\" is a whole number of seconds, as in Erlang";
  if (heartbeat < 1_ms) return "\"heartbeat\" must be at least 1ms";
  if (unreachable_after < heartbeat * 3) return "\"unreachable_after\" must be at least three times \"heartbeat\"";
  if (shards < 1) return "\"shards\" must be at least 1";
  return {};
}

std::vector<std::string> Config::dependencies() const {
  if (journal.empty()) return {};
  return {journal + ":actors-journal"};
}

std::string kebab(std::string_view type) {
  std::string out;
  for (const char c : type) {
    const bool capital = c >= 'A' && c <= 'Z';
    if (capital && !out.empty()) out += '-';
    out += capital ? static_cast<char>(c - 'A' + 'a') : c;
  }
  return out;
}

}  // namespace protocols::actors
