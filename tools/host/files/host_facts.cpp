#include "tools/host/files/host_facts.hpp"

#include <fmt/format.h>
#include <sys/resource.h>
#include <sys/utsname.h>

#include <algorithm>
#include <array>
#include <fstream>
#include <set>

#include "sim/core/digest.hpp"
#include "sim/core/tree.hpp"
#include "tools/host/os/cpu_traps.hpp"
#include "tools/host/os/inherited.hpp"
#include "tools/host/os/processor/processor.hpp"

namespace sim::cli {

namespace {

/// Raise it with each release in which a corrected system call can change a run.
constexpr std::int64_t kRevisionOfCalls = 3;
/// No node may open more, so a higher limit makes no difference.
constexpr rlim_t kMaxOpenFiles = 16384;

struct Fact {
  const char* member;
  const char* name;
  const char* effect;
};

constexpr std::array<Fact, 7> kFacts{{
    {"cpu", "the CPU", "rdrand, approximate results and the size of a signal's frame depend on it"},
    {"cpu_suffices", "whether the CPU has all features of the simulated one", "programs choose their code by them"},
    {"cpuid_traps", "whether cpuid traps", "where it does not, code that is made at run time sees the real processor"},
    {"rdtsc_traps", "whether the counter traps", "where it does not, code that is made at run time reads the real time"},
    {"single_steps_trap", "whether single steps trap", "where they do not, no thread is preempted between calls"},
    {"kernel", "the kernel", "it carries out the system calls that are not simulated"},
    {"open_files", "the hard limit of open files", "a node cannot open more"},
}};

std::string cpu_info(std::string_view key) {
  std::ifstream file("/proc/cpuinfo");
  for (std::string line; std::getline(file, line);) {
    const std::size_t colon = line.find(": ");
    if (line.starts_with(key) && colon != std::string::npos) return line.substr(colon + 2);
  }
  return {};
}

/// The names that only one of the two has, or for which they have different digests.
std::set<std::string> changed_variables(const Value& stored, const Value& current) {
  std::set<std::string> out;
  for (const Value* const variables : {&stored, &current}) {
    for (const auto& [name, digest] : tree::members(*variables)) {
      if (tree::at(stored, name) != tree::at(current, name)) out.insert(name);
    }
  }
  return out;
}

}  // namespace

// A value can be a token, such as NODE_AUTH_TOKEN. 16 bits tell that it has changed, and too little to find it.
Value digests_of_inherited_variables() {
  Value::Map out;
  for (const auto& [name, value] : inherited_variables())
    out.emplace_back(name, fmt::format("{:04x}", digest_of_text(value) & 0xFFFFU));
  return out;
}

Value this_host() {
  utsname system{};
  uname(&system);
  rlimit files{};
  getrlimit(RLIMIT_NOFILE, &files);
  return Value::Map{{"calls", kRevisionOfCalls},
                    {"processor", std::string(processor::kIdentity.name)},
                    {"cpu", cpu_info("model name")},
                    {"cpu_suffices", processor::has_simulated_features()},
                    {"cpuid_traps", cpu_traps().cpuid},
                    {"rdtsc_traps", cpu_traps().counter},
                    {"breakpoints_trap", cpu_traps().breakpoint},
                    {"single_steps_trap", cpu_traps().single_step},
                    {"kernel", std::string(system.release)},
                    {"open_files", static_cast<std::int64_t>(std::min(files.rlim_max, kMaxOpenFiles))}};
}

std::string other_processor_of(const Value& stored) {
  std::string name = tree::text(stored, "processor", "x86-64");  // the releases have traced programs on no other
  return name == processor::kIdentity.name ? "" : name;
}

std::vector<std::string> changes_of_host(const Value& stored, const Value& current) {
  std::vector<std::string> out;
  if (tree::at(stored, "calls") != tree::at(current, "calls"))
    out.emplace_back(
        "system calls were corrected between the two versions of Faultline, which can change the run of the same program");
  if (stored.is_nil()) return out;
  for (const Fact& fact : kFacts) {
    const Value& then = tree::at(stored, fact.member);
    const Value& now = tree::at(current, fact.member);
    if (!then.is_nil() && then != now)
      out.push_back(fmt::format("{} differs: {} then, {} now; {}", fact.name, then.to_json(), now.to_json(), fact.effect));
  }
  if (tree::has(stored, "variables")) {
    for (const std::string& name : changed_variables(tree::at(stored, "variables"), tree::at(current, "variables")))
      out.push_back(fmt::format("the environment variable {} is not as it was then; the nodes inherit it", name));
  }
  for (const std::string& assumption : missing_cpu_traps()) out.push_back("this run has assumed that " + assumption);
  return out;
}

}  // namespace sim::cli
