// The arrow test: which part of the source may include which. It reads every include of our own headers under the source folder.
// It fails on one that the build's own list of arrows (arrows.txt, written by CMake) does not have. That list must itself point
// down: no arrow goes to a higher layer, and none closes a circle. In sim and in protocols it also fails on headers of the
// operating system, and on those of the standard library that are wrong in a deterministic run. The only other library allowed
// there is nlohmann-json, in sim/core/parse_json.cpp.
//
//   arrows SOURCE_DIR ARROWS     checks the sources
//   arrows --control ARROWS      checks that a bad arrow would be caught
#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace {

namespace fs = std::filesystem;

struct Part {
  std::string path;               // a folder ("sim/core") or files of one name ("protocols/catalog")
  std::vector<std::string> sees;  // parts that it may include, besides itself
};

bool lies_in(std::string_view file, std::string_view part) {
  if (!file.starts_with(part)) return false;
  const std::string_view rest = file.substr(part.size());
  return rest.empty() || rest.front() == '/' || rest.front() == '.';
}

// The most specific part that contains a file: "protocols/catalog" before "protocols".
const Part* part_of(const std::vector<Part>& parts, std::string_view file) {
  const Part* best = nullptr;
  for (const Part& part : parts) {
    if (lies_in(file, part.path) && (best == nullptr || part.path.size() > best->path.size())) best = &part;
  }
  return best;
}

std::vector<Part> read_arrows(const fs::path& file) {
  std::vector<Part> parts;
  std::ifstream in(file);
  for (std::string line; std::getline(in, line);) {
    std::istringstream words(line);
    Part part;
    if (!(words >> part.path)) continue;
    for (std::string word; words >> word;) part.sees.push_back(word);
    // A folder with several libraries has a line for each.
    const auto same = std::find_if(parts.begin(), parts.end(), [&](const Part& known) { return known.path == part.path; });
    if (same == parts.end()) {
      parts.push_back(std::move(part));
    } else {
      same->sees.insert(same->sees.end(), part.sees.begin(), part.sees.end());
    }
  }
  return parts;
}

// From the bottom up. A part lies in the last one that contains it.
constexpr std::string_view kLayers[] = {"sim", "protocols", "viz", "tools", "tools/cli"};

// The host lies below the other tools, and above all else.
int height_of(std::string_view part) {
  int height = -1;
  for (std::size_t i = 0; i < std::size(kLayers); ++i) {
    if (lies_in(part, kLayers[i])) height = 2 * static_cast<int>(i);
  }
  return lies_in(part, "tools/host") ? height - 1 : height;
}

// The arrows of the list that point up, or lie on a circle.
std::vector<std::string> arrows_not_down(const std::vector<Part>& parts) {
  std::vector<std::string> wrong;
  for (const Part& part : parts) {
    for (const std::string& seen : part.sees) {
      if (height_of(seen) > height_of(part.path)) wrong.push_back("arrow " + part.path + " -> " + seen + " points up");
    }
    std::vector<std::string> reached;
    const auto follow = [&](const Part& from) {
      for (const std::string& seen : from.sees) {
        if (seen != from.path && std::find(reached.begin(), reached.end(), seen) == reached.end()) reached.push_back(seen);
      }
    };
    follow(part);
    for (std::size_t i = 0; i < reached.size(); ++i) {
      if (reached[i] == part.path) wrong.push_back(part.path + " lies on a circle of arrows");
      if (const Part* next = part_of(parts, reached[i])) follow(*next);
    }
  }
  return wrong;
}

// The path that a line includes in quotes, or nothing.
std::string_view included(std::string_view line) {
  const auto skip_blanks = [&] { line.remove_prefix(std::min(line.find_first_not_of(" \t"), line.size())); };
  skip_blanks();
  if (!line.starts_with('#')) return {};
  line.remove_prefix(1);
  skip_blanks();
  if (!line.starts_with("include")) return {};
  line.remove_prefix(7);
  skip_blanks();
  if (line.empty() || (line.front() != '"' && line.front() != '<')) return {};
  line.remove_prefix(1);
  return line.substr(0, line.find_first_of("\">"));
}

struct Report {
  std::size_t files = 0;
  std::size_t includes = 0;
  std::vector<std::string> wrong;
};

// Clocks, threads, entropy, files, streams and locales; containers whose order depends on the library; functions whose last bit
// differs between libraries. The symbol check finds these in compiled code. This test finds them also in headers that nobody has
// compiled yet.
constexpr std::string_view kBarred[] = {
    "chrono",     "ctime",      "thread",   "mutex",         "shared_mutex",  "condition_variable",
    "future",     "semaphore",  "latch",    "barrier",       "stop_token",    "random",
    "filesystem", "fstream",    "iostream", "istream",       "ostream",       "sstream",
    "iomanip",    "syncstream", "locale",   "clocale",       "cctype",        "cwctype",
    "format",     "regex",      "cstdio",   "unordered_map", "unordered_set", "cmath",
    "complex",    "valarray",   "cfenv",    "typeinfo",      "typeindex",     "any",
    "csignal",    "execution"};

// The rooms that deal with the world outside of a run.
constexpr std::string_view kOutside[] = {"tools", "viz"};

// The problem with an include from outside of this project, or nothing.
std::string_view judge_foreign(std::string_view file, std::string_view target) {
  // A path relative to the file's own folder would slip past the arrows.
  if (target.find("../") != std::string_view::npos) return "climbs; include by the path from the top folder";
  for (const std::string_view room : kOutside) {
    if (lies_in(file, room)) return {};
  }
  if (target.starts_with("nlohmann/") && file == "sim/core/parse_json.cpp") return {};
  if (target.find_first_of("/.") != std::string_view::npos) return "is no header of C++ or of ours";
  if (std::find(std::begin(kBarred), std::end(kBarred), target) != std::end(kBarred)) return "is barred in deterministic code";
  return {};
}

void check_line(const std::vector<Part>& parts, const std::string& file, std::size_t number, std::string_view line,
                Report& report) {
  const std::string_view target = included(line);
  if (target.empty()) return;
  const std::string place = file + ":" + std::to_string(number) + ": ";
  const Part* from = part_of(parts, file);
  if (target == "sim/stamp.hpp" || target.ends_with(".inc")) return;  // the build writes these
  const bool ours = height_of(target) >= 0;
  if (!ours) {
    const std::string_view why = judge_foreign(file, target);
    if (!why.empty()) report.wrong.push_back(place + "\"" + std::string(target) + "\" " + std::string(why));
    return;
  }
  ++report.includes;
  const Part* to = part_of(parts, target);
  if (from == nullptr || to == nullptr) {
    report.wrong.push_back(place + "\"" + std::string(target) + "\": no library holds " +
                           (from == nullptr ? "the file itself" : "what it includes"));
    return;
  }
  const bool seen = from == to || std::find(from->sees.begin(), from->sees.end(), to->path) != from->sees.end();
  if (!seen) {
    std::string allowed;
    for (const std::string& part : from->sees) allowed += " " + part;
    report.wrong.push_back(place + "arrow " + from->path + " -> " + to->path + " (\"" + std::string(target) + "\"); " + from->path +
                           " may see" + (allowed.empty() ? " nothing" : allowed));
  }
}

void check_file(const std::vector<Part>& parts, const fs::path& root, const std::string& file, Report& report) {
  ++report.files;
  std::ifstream in(root / file);
  std::size_t number = 0;
  for (std::string line; std::getline(in, line);) check_line(parts, file, ++number, line, report);
}

Report check_tree(const std::vector<Part>& parts, const fs::path& root) {
  std::vector<std::string> files;
  for (const char* top : {"sim", "protocols", "viz", "tools"}) {
    if (!fs::exists(root / top)) continue;
    for (const auto& entry : fs::recursive_directory_iterator(root / top)) {
      const std::string extension = entry.path().extension().string();
      const bool test = entry.path().parent_path().filename() == "tests";
      if (!test && (extension == ".hpp" || extension == ".cpp")) files.push_back(fs::relative(entry.path(), root).generic_string());
    }
  }
  std::sort(files.begin(), files.end());
  Report report;
  report.wrong = arrows_not_down(parts);
  for (const std::string& file : files) check_file(parts, root, file, report);
  // Each file belongs to a library, so a system cannot be missing in protocols/systems.cmake.
  for (const std::string& file : files) {
    if (part_of(parts, file) == nullptr) report.wrong.push_back(file + ": no library holds it");
  }
  return report;
}

// Lines that must be caught and lines that must pass. So a test that finds nothing at all cannot pass as a clean tree.
int control(const std::vector<Part>& parts) {
  struct Case {
    const char* file;
    const char* line;
    bool good;
  };
  constexpr Case kCases[] = {
      {"sim/core/time.hpp", "#include \"sim/core/result.hpp\"", true},
      {"sim/core/time.hpp", "#include <vector>", true},
      {"sim/core/time.hpp", "#include \"sim/node/ctx.hpp\"", false},
      {"sim/core/time.hpp", "  #  include <sim/node/ctx.hpp>", false},
      {"sim/node/ctx.hpp", "#include \"sim/engine/world.hpp\"", false},
      {"sim/engine/world.cpp", "#include \"sim/script/script.hpp\"", false},
      {"sim/engine/world.cpp", "#include \"sim/node/ctx.hpp\"", true},
      {"sim/consistency/linearizable.cpp", "#include \"sim/engine/world.hpp\"", false},
      {"tools/run/command.cpp", "#include \"protocols/catalog.hpp\"", false},
      {"protocols/consensus/raft/node.cpp", "#include \"sim/check/spec.hpp\"", true},
      {"protocols/consensus/raft/node.cpp", "#include \"sim/engine/world.hpp\"", false},
      {"protocols/consensus/raft/node.cpp", "#include \"sim/scenario/registry.hpp\"", false},
      {"protocols/consensus/raft/node.cpp", "#include \"../../../sim/engine/world.hpp\"", false},
      {"protocols/consensus/raft/node.cpp", "#include \"protocols/parts/kv/client.hpp\"", true},
      {"protocols/consensus/raft/node.cpp", "#include \"protocols/replication/chain/node.hpp\"", false},
      {"protocols/catalog.cpp", "#include \"sim/scenario/registry.hpp\"", true},
      {"protocols/catalog.cpp", "#include \"sim/engine/world.hpp\"", false},
      {"sim/core/value.cpp", "#include <unordered_map>", false},
      {"sim/core/value.cpp", "#include <stdlib.h>", false},
      {"sim/engine/world.cpp", "#include <nlohmann/json.hpp>", false},
      {"sim/core/parse_json.cpp", "#include <nlohmann/json.hpp>", true},
      {"tools/run/command.cpp", "#include <chrono>", true},
      {"tools/run/command.cpp", "#include <fmt/format.h>", true},
      {"protocols/parts/kv/node.hpp", "#include <cmath>", false},
      {"viz/model/index.cpp", "#include \"protocols/consensus/raft/node.hpp\"", false},
      {"sim/core/value.cpp", "#include <unistd.h>", false},
      {"sim/shrink/why.cpp", "#include \"tools/host/os/files.hpp\"", false},
      {"sim/shrink/why.cpp", "#include \"viz/model/scene.hpp\"", false},
      {"sim/check/spec.hpp", "#include \"protocols/parts/kv/client.hpp\"", false},
      {"protocols/compute/mpi/node.cpp", "#include \"tools/parallel/mpi/binary.hpp\"", false},
      {"tools/host/os/files.cpp", "#include \"tools/sweep/crew.hpp\"", false},
      {"tools/sweep/sweep.cpp", "#include \"tools/host/os/files.hpp\"", true},
      {"tools/sweep/sweep.cpp", "#include \"sim/os/files.hpp\"", false},
      {"sim/nowhere/x.cpp", "#include \"sim/core/time.hpp\"", false},
  };
  int failed = 0;
  for (const Case& c : kCases) {
    Report report;
    check_line(parts, c.file, 1, c.line, report);
    if (report.wrong.empty() != c.good) {
      std::printf("%s: %s: should %s\n", c.file, c.line, c.good ? "pass" : "be caught");
      ++failed;
    }
  }
  const std::vector<Part> kWrongLists[] = {
      {{"sim/core", {"protocols/parts/kv"}}},
      {{"protocols/compute/mpi", {"tools/parallel/mpi"}}},
      {{"viz/app", {"tools/host/os"}}},
      {{"tools/host/files", {"tools/sweep"}}},
      {{"tools/lab", {"tools/cli"}}},
      {{"tools/lab", {"tools/why"}}, {"tools/why", {"tools/sweep"}}, {"tools/sweep", {"tools/lab"}}},
  };
  for (const std::vector<Part>& list : kWrongLists) {
    if (!arrows_not_down(list).empty()) continue;
    std::printf("%s -> %s: should be caught\n", list.front().path.c_str(), list.front().sees.front().c_str());
    ++failed;
  }
  std::printf("%zu lines judged, %d wrongly\n", std::size(kCases), failed);
  return failed == 0 ? 0 : 1;
}

}  // namespace

int main(int argc, char** argv) {
  if (argc != 3) {
    std::fputs("usage: arrows SOURCE_DIR ARROWS | arrows --control ARROWS\n", stderr);
    return 2;
  }
  const std::vector<Part> parts = read_arrows(argv[2]);
  if (parts.empty()) {
    std::fprintf(stderr, "%s: no arrows in it\n", argv[2]);
    return 2;
  }
  if (std::string_view(argv[1]) == "--control") return control(parts);
  const Report report = check_tree(parts, argv[1]);
  for (const std::string& line : report.wrong) std::printf("%s\n", line.c_str());
  std::printf("%zu files, %zu includes of our own, %zu wrong arrows\n", report.files, report.includes, report.wrong.size());
  return report.wrong.empty() && report.files > 0 ? 0 : 1;
}
