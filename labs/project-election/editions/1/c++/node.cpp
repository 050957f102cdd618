// Your node. Each server runs this program by itself. You may add files: all that end with .cpp are compiled.
//
//   runtime::send(to, {{"type", "hello"}, {"term", 3}})   sends a message. Json is nlohmann::json
//   runtime::set_timer("late", 200ms)                     calls on_timer("late") then. If this timer is set already, it moves
//   runtime::cancel_timer("late")
//   runtime::save({{"term", 3}})                          replaces what is on the disk. After a crash, init["saved"] has it
//   runtime::random(300, 600)                             follows the seed, as do all clocks
//   std::cout << ... << "\n"                              writes a line that the viewer shows
#include <string>
#include <vector>

#include "runtime.hpp"

using namespace std::chrono_literals;

struct Node {
  std::string name;
  std::vector<std::string> peers;
  int term = 0;
  std::string leader;  ///< of this term; empty: this node knows none

  /// Called at each start, also after a crash.
  explicit Node(const Json& init) : name(init.at("node_id")) {
    for (const Json& other : init.at("node_ids")) {
      if (other != name) peers.push_back(other);
    }
  }

  void on_message(const std::string& /*sender*/, const Json& /*body*/) {}

  void on_timer(const std::string& /*timer*/) {}

  /// The monitor asks this after each message of a peer.
  Json status(const Json& /*request*/) const { return {{"term", term}, {"leader", leader}}; }
};

int main() { runtime::run<Node>(); }  // NOLINT(bugprone-exception-escape): the check shows the text of an exception
