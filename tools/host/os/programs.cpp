#include "tools/host/os/programs.hpp"

#include <algorithm>
#include <atomic>
#include <filesystem>
#include <map>
#include <mutex>
#include <set>
#include <system_error>
#include <vector>

namespace sim::cli {

namespace {

struct Allowed {
  std::vector<std::string> paths;
  bool all = false;
  std::string folder_for_nodes;
  std::atomic<bool> remembered{false};
  std::mutex remarks_mutex;
  std::map<std::string, std::set<std::string>> nodes_by_remark;
};

Allowed& allowed_programs() {
  static Allowed allowed;
  return allowed;
}

}  // namespace

void allow_program(const std::string& path) { allowed_programs().paths.push_back(path); }

void allow_all_programs() { allowed_programs().all = true; }

std::string first_allowed_program() { return allowed_programs().paths.empty() ? "" : allowed_programs().paths.front(); }

void remember_steps_of_programs() { allowed_programs().remembered = true; }

bool steps_are_remembered() { return allowed_programs().remembered; }

void add_remark_of_node(const std::string& node, const std::string& remark) {
  const std::lock_guard lock(allowed_programs().remarks_mutex);
  allowed_programs().nodes_by_remark[remark].insert(node);
}

std::vector<std::string> remarks_of_nodes() {
  const std::lock_guard lock(allowed_programs().remarks_mutex);
  std::vector<std::string> out;
  for (const auto& [remark, nodes] : allowed_programs().nodes_by_remark) {
    std::string sentence;
    for (const std::string& node : nodes) sentence.append(sentence.empty() ? "" : ", ").append(node);
    out.push_back(sentence.append(" ").append(remark));
  }
  return out;
}

void set_folder_for_nodes(const std::string& folder) { allowed_programs().folder_for_nodes = folder; }

std::string folder_for_nodes() { return allowed_programs().folder_for_nodes; }

bool program_allowed(const std::string& path) {
  const auto is_it = [&](const std::string& known) {
    std::error_code none;
    return known == path || std::filesystem::equivalent(known, path, none);
  };
  const Allowed& allowed = allowed_programs();
  return allowed.all || std::any_of(allowed.paths.begin(), allowed.paths.end(), is_it);
}

}  // namespace sim::cli
