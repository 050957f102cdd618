// Raft's election with a thread for each message and each timer, and one for a leader's heartbeats, which nobody answers.
#include <mutex>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "labs/project-election/c++/runtime.hpp"

class Node {
 public:
  explicit Node(const Json& init) : name_(init.at("node_id")), nodes_(init.at("node_ids").get<std::vector<std::string>>()) {
    if (init.contains("saved")) {
      term_ = init["saved"]["term"];
      voted_for_ = init["saved"]["voted_for"];
    }
    wait_for_leader();
  }

  void on_message(const std::string& sender, const Json& body) { std::thread(&Node::handle, this, sender, body).detach(); }
  void on_timer(const std::string& /*timer*/) { std::thread(&Node::campaign, this).detach(); }

  Json status(const Json& /*request*/) {
    const std::lock_guard lock(mutex_);
    return {{"term", term_}, {"leader", leader_}};
  }

 private:
  static void wait_for_leader() { runtime::set_timer("election", std::chrono::milliseconds(runtime::random(300, 600))); }
  void persist() const { runtime::save({{"term", term_}, {"voted_for", voted_for_}}); }

  void tell_peers(const char* type) const {
    for (const std::string& node : nodes_) {
      if (node != name_) runtime::send(node, {{"type", type}, {"term", term_}});
    }
  }

  void enter(int term, const std::string& vote) {
    term_ = term;
    voted_for_ = vote;
    leader_.clear();
    voters_.clear();
    persist();
    wait_for_leader();
  }

  void campaign() {
    const std::lock_guard lock(mutex_);
    if (leader_ == name_) return;
    enter(term_ + 1, name_);
    tell_peers("ask");
  }

  void lead(int term) {
    std::unique_lock lock(mutex_);
    while (term_ == term) {
      tell_peers("heartbeat");
      lock.unlock();
      std::this_thread::sleep_for(std::chrono::milliseconds(100));
      lock.lock();
    }
  }

  void count_vote(const std::string& voter) {
    voters_.insert(voter);
    if (!leader_.empty() || voters_.size() < nodes_.size() / 2) return;
    leader_ = name_;
    runtime::cancel_timer("election");
    std::thread(&Node::lead, this, term_).detach();
  }

  void handle(const std::string& sender, const Json& body) {
    std::unique_lock lock(mutex_);
    const int term = body["term"];
    if (term > term_) enter(term, "");
    if (term < term_) return runtime::send(sender, {{"type", "newer_term"}, {"term", term_}});
    if (body["type"] == "vote") {
      count_vote(sender);
    } else if (body["type"] == "heartbeat") {
      leader_ = sender;
      wait_for_leader();
    } else if (body["type"] == "ask" && (voted_for_.empty() || voted_for_ == sender)) {
      voted_for_ = sender;
      persist();
      lock.unlock();
      runtime::send(sender, {{"type", "vote"}, {"term", term}});
    }
  }

  std::string name_;
  std::vector<std::string> nodes_;
  std::mutex mutex_;  // guards the rest
  int term_ = 0;
  std::string voted_for_;
  std::string leader_;
  std::set<std::string> voters_;  // besides itself
};

int main() { runtime::run<Node>(); }  // NOLINT(bugprone-exception-escape)
