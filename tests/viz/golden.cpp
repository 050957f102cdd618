// Pictures of the viewer against the stored ones. At most 2% of the pixels may differ by more than 24 of 255 levels of a colour.
// So another version of Dear ImGui or of the font may move an edge. But nothing may be missing, cut off or new.
//
//   view_golden                              compares; FAULTLINE_REWRITE_GOLDEN=1 writes them again
#include <png.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "stage.hpp"

namespace {

constexpr int kLevels = 24;
constexpr double kShare = 0.02;

struct Case {
  const char* name;
  const char* scenario;  // none: shows the picker
  std::uint64_t seed;
  viz::ViewOptions options;
};

std::vector<Case> cases() {
  const char* raft = "scenarios/raft/partition.json";
  return {{"run", raft, 8, {}},
          {"event", raft, 8, {.at = "5518", .zoom = "60ms"}},
          {"state", raft, 8, {.at = "5548", .zoom = "60ms", .panel = "state", .scale = viz::Scale::events, .light = true}},
          {"fork", raft, 8, {.at = "3.21s", .zoom = "60ms", .panel = "claims", .fork = "crash n5"}},
          {"picker", nullptr, 0, {.width = 960, .height = 600}}};
}

struct Pixels {
  int width = 0;
  int height = 0;
  std::vector<unsigned char> rgba;
};

std::optional<Pixels> decoded(const std::string& png) {
  png_image image{};
  image.version = PNG_IMAGE_VERSION;
  if (png_image_begin_read_from_memory(&image, png.data(), png.size()) == 0) return std::nullopt;
  image.format = PNG_FORMAT_RGBA;
  Pixels out{static_cast<int>(image.width), static_cast<int>(image.height), {}};
  out.rgba.resize(std::size_t{image.width} * image.height * 4);
  if (png_image_finish_read(&image, nullptr, out.rgba.data(), 0, nullptr) == 0) return std::nullopt;
  return out;
}

/// The share of pixels that differ; 1 if the sizes differ.
double difference(const Pixels& a, const Pixels& b) {
  if (a.width != b.width || a.height != b.height) return 1;
  std::size_t differ = 0;
  for (std::size_t i = 0; i < a.rgba.size(); i += 4) {
    int most = 0;
    for (std::size_t c = 0; c < 3; ++c) most = std::max(most, std::abs(int{a.rgba[i + c]} - int{b.rgba[i + c]}));
    differ += most > kLevels ? 1 : 0;
  }
  return static_cast<double>(differ) / (static_cast<double>(a.rgba.size()) / 4);
}

/// A picture as PNG; its error goes to stderr.
std::string drawn(const Case& wanted) {
  viz::Door door = viz::test_door();
  std::string out;
  door.write = [&](const std::string&, const std::string& text) {
    out = text;
    return true;
  };
  std::unique_ptr<viz::Session> session;
  if (wanted.scenario != nullptr) session = viz::test_session(wanted.scenario, wanted.seed);
  const std::string error = viz::screenshot(session.get(), door, wanted.options, "a picture");
  if (!error.empty()) std::fprintf(stderr, "%s: %s\n", wanted.name, error.c_str());
  return error.empty() ? out : std::string();
}

bool compare(const Case& wanted, const std::string& path, const viz::Door& door) {
  const std::string fresh = drawn(wanted);
  const auto kept = door.read(path);
  const auto a = decoded(fresh);
  const auto b = kept ? decoded(*kept) : std::nullopt;
  if (!a || !b) {
    std::printf("%s: there is no picture to compare\n", wanted.name);
    return false;
  }
  const double differs = difference(*a, *b);
  std::printf("%s: %.3f%% of the pixels differ\n", wanted.name, differs * 100);
  if (differs <= kShare) return true;
  const std::string seen = (std::filesystem::temp_directory_path() / (std::string("view-") + wanted.name + ".png")).string();
  door.write(seen, fresh);
  std::printf("  more than %.0f%%: see %s and %s\n", kShare * 100, path.c_str(), seen.c_str());
  return false;
}

/// The comparison finds differences that a person would see: another event in focus gives another picture.
bool control() {
  Case other = cases()[1];
  const auto a = decoded(drawn(other));
  other.options.at = "3.3s";
  const auto b = decoded(drawn(other));
  return a && b && difference(*a, *b) > kShare;
}

}  // namespace

int main() {
  const viz::Door door = viz::test_door();
  if (!door.read(door.fonts.front())) {
    std::printf("SKIPPED: no font here, so pictures cannot be compared: %s\n", door.fonts.front().c_str());
    return 77;
  }
  const bool rewrite = std::getenv("FAULTLINE_REWRITE_GOLDEN") != nullptr;
  bool good = true;
  for (const Case& wanted : cases()) {
    const std::string path = std::string(FAULTLINE_SOURCE_DIR) + "/tests/golden/view-" + wanted.name + ".png";
    if (rewrite) {
      good = door.write(path, drawn(wanted)) && good;
    } else {
      good = compare(wanted, path, door) && good;
    }
  }
  if (!control()) {
    std::printf("two different pictures pass for the same\n");
    good = false;
  }
  return good ? 0 : 1;
}
