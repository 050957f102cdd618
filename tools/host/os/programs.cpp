#include "tools/host/os/programs.hpp"

#include <algorithm>
#include <atomic>
#include <filesystem>
#include <map>
#include <mutex>
#include <set>
#include <system_error>
#include <vector>

#include "sim/core/tree.hpp"
#include "tools/host/os/replay_switches.hpp"
#include "tools/host/os/terminal.hpp"

namespace sim::cli {

namespace {

struct Allowed {
  std::vector<std::string> paths;
  bool all = false;
  std::string folder_for_nodes;
  std::atomic<bool> remembered{false};
  std::mutex remarks_mutex;
  std::map<std::string, std::set<std::string>> nodes_by_remark;
  std::vector<std::string> program_remarks;
  std::set<std::string> missing_traps;
  std::string refusal;
  std::atomic<bool> quiet{false};
  std::atomic<bool> real_time{false};
};

Allowed& allowed_programs() {
  static Allowed allowed;
  return allowed;
}

}  // namespace

void allow_program(const std::string& path) { allowed_programs().paths.push_back(path); }

void allow_all_programs() { allowed_programs().all = true; }

std::string first_allowed_program() { return allowed_programs().paths.empty() ? "" : allowed_programs().paths.front(); }

std::vector<std::string> all_allowed_programs() { return allowed_programs().paths; }

void remember_steps_of_programs() { allowed_programs().remembered = true; }

bool steps_are_remembered() { return allowed_programs().remembered; }

FreshSteps::FreshSteps() : were_remembered_(allowed_programs().remembered.exchange(false)) {}

FreshSteps::~FreshSteps() { allowed_programs().remembered = were_remembered_; }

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

void add_remark_of_program(const std::string& sentence) {
  constexpr std::size_t kMaxRemarks = 50;
  const std::lock_guard lock(allowed_programs().remarks_mutex);
  std::vector<std::string>& all = allowed_programs().program_remarks;
  if (all.size() > kMaxRemarks || std::find(all.begin(), all.end(), sentence) != all.end()) return;
  all.push_back(all.size() < kMaxRemarks ? sentence : "more of what the programs did, which is not listed");
  if (!allowed_programs().quiet) complain(all.back());
}

std::vector<std::string> remarks_of_programs() {
  const std::lock_guard lock(allowed_programs().remarks_mutex);
  return allowed_programs().program_remarks;
}

void note_run_in_real_time() { allowed_programs().real_time = true; }

bool programs_ran_in_real_time() { return allowed_programs().real_time; }

void note_missing_trap(const std::string& assumption) {
  const std::lock_guard lock(allowed_programs().remarks_mutex);
  allowed_programs().missing_traps.insert(assumption);
}

std::vector<std::string> noted_missing_traps() {
  const std::lock_guard lock(allowed_programs().remarks_mutex);
  return {allowed_programs().missing_traps.begin(), allowed_programs().missing_traps.end()};
}

void note_refusal_of_tracer(const std::string& advice) {
  const std::lock_guard lock(allowed_programs().remarks_mutex);
  allowed_programs().refusal = advice;
}

std::string refusal_of_tracer() {
  const std::lock_guard lock(allowed_programs().remarks_mutex);
  return allowed_programs().refusal;
}

void keep_remarks_quiet() { allowed_programs().quiet = true; }

Value export_remarks() {
  const std::lock_guard lock(allowed_programs().remarks_mutex);
  Value::Map of_nodes;
  for (const auto& [remark, nodes] : allowed_programs().nodes_by_remark)
    of_nodes.emplace_back(remark, Value::List(nodes.begin(), nodes.end()));
  const std::vector<std::string>& sentences = allowed_programs().program_remarks;
  const std::set<std::string>& traps = allowed_programs().missing_traps;
  return Value::Map{{"nodes", std::move(of_nodes)},
                    {"programs", Value::List(sentences.begin(), sentences.end())},
                    {"missing_traps", Value::List(traps.begin(), traps.end())},
                    {"real_time", programs_ran_in_real_time()}};
}

void import_remarks(const Value& remarks) {
  for (const auto& [remark, nodes] : tree::members(remarks, "nodes")) {
    for (const Value& node : tree::items(nodes)) add_remark_of_node(tree::text(node, ""), remark);
  }
  for (const Value& sentence : tree::items(remarks, "programs")) add_remark_of_program(tree::text(sentence, ""));
  for (const Value& assumption : tree::items(remarks, "missing_traps")) note_missing_trap(tree::text(assumption, ""));
  if (tree::flag(remarks, "real_time")) note_run_in_real_time();
}

void set_folder_for_nodes(const std::string& folder) { allowed_programs().folder_for_nodes = folder; }

NodeInspection& inspection_of_nodes() {
  static NodeInspection inspection;
  return inspection;
}

ReplaySwitches& replay_switches() {
  static ReplaySwitches switches;
  return switches;
}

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
