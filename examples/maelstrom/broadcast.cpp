// A broadcast node that sends all that it knows to a random other node, five times a second. It needs no library: the lines that it
// gets have no white space.
//
//   g++ -std=c++23 -pthread broadcast.cpp -o node
#include <chrono>
#include <iostream>
#include <mutex>
#include <random>
#include <set>
#include <sstream>
#include <string>
#include <thread>
#include <vector>

namespace {

std::mutex lock;
std::string me;  // names keep their quotes
std::vector<std::string> nodes;
std::set<std::string> known;

// The value of a member that is a text, a number or a list of these.
std::vector<std::string> values(const std::string& line, const std::string& name) {
  const std::size_t key = line.find('"' + name + "\":");
  if (key == std::string::npos) return {};
  const std::size_t begin = key + name.size() + 3;
  const std::size_t list = line[begin] == '[' ? 1 : 0;
  std::istringstream text(line.substr(begin + list, line.find_first_of(list == 1 ? "]" : ",}", begin) - begin - list));
  std::vector<std::string> all;
  for (std::string value; std::getline(text, value, ',');) all.push_back(value);
  return all;
}

std::string messages() {
  std::string all;
  for (const std::string& number : known) all += (all.empty() ? "" : ",") + number;
  return ",\"messages\":[" + all + "]";
}

void send(const std::string& dest, const std::string& members) {
  std::cout << "{\"src\":" << me << ",\"dest\":" << dest << ",\"body\":{" << members << "}}" << std::endl;
}

void gossip() {
  std::mt19937 random(std::random_device{}());
  while (true) {
    std::this_thread::sleep_for(std::chrono::milliseconds(200));
    const std::lock_guard guard(lock);
    if (!known.empty()) send(nodes[random() % nodes.size()], R"("type":"gossip")" + messages());
  }
}

}  // namespace

int main() {
  std::cin.tie(nullptr);  // or each read would flush cout without the lock
  std::thread(gossip).detach();
  for (std::string line; std::getline(std::cin, line);) {
    const std::lock_guard guard(lock);
    std::string type = values(line, "type").at(0);
    if (type == R"("init")") {
      me = values(line, "node_id").at(0);
      nodes = values(line, "node_ids");
    }
    for (const char* name : {"message", "messages"}) {
      for (const std::string& number : values(line, name)) known.insert(number);
    }
    if (type == R"("gossip")") continue;
    const std::string more = type == R"("read")" ? messages() : "";
    send(values(line, "src").at(0),
         "\"type\":" + type.insert(type.size() - 1, "_ok") + ",\"in_reply_to\":" + values(line, "msg_id").at(0) + more);
  }
}
