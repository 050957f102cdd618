// Door: the viewer's access to files. Panels call it, and the command implements it.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "viz/model/session.hpp"

namespace viz {

/// A scenario that the picker offers.
struct Offer {
  std::string path;
  std::string name;
  std::string description;  ///< the lesson of the scenario
  std::string system;       ///< the protocol of the first system
  std::string expect;       ///< the claim that it violates on purpose; empty: none
  bool lab = false;         ///< a lab; its path is that of its folder. Labs come before most scenarios
  bool directed = false;    ///< it chooses its operations or single messages. These come before labs
  bool to_play = false;     ///< is_to_play(). These come first
};

/// The viewer's access to files, which the command implements.
struct Door {
  std::vector<Offer> offers;
  /// Reads a scenario, applies "PATH=VALUE" changes, and makes a Wish from it. Error: a message for people.
  std::function<sim::Result<Wish>(const std::string& path, const std::vector<std::string>& sets, std::uint64_t seed)> open;
  /// Writes a branch as a bundle. Returns the error, or an empty text.
  std::function<std::string(const Branch& branch, const std::string& path)> save;
  /// The file that stores the layout; empty: none.
  std::string settings_path;
  /// The text of a file, or nothing; and writing one.
  std::function<std::optional<std::string>(const std::string& path)> read;
  std::function<bool(const std::string& path, const std::string& text)> write;
  /// Fonts to try, in this order. If none works, the built-in font is used.
  std::vector<std::string> fonts;
  /// Keeps the text of a scenario, and replaces nothing by it. Returns a message that says how to repeat its run.
  std::function<sim::Result<std::string>(const std::string& name, const std::string& text, std::uint64_t seed)> save_scenario{};
  /// The first of these fonts that exists supplies the letters that the main font lacks.
  std::vector<std::string> fallback_fonts{};
};

}  // namespace viz
