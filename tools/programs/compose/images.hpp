// The images that a local program can stand for. A script in images/ does for it what the image's entry point does.
#pragma once

#include <string>
#include <string_view>

namespace sim::servers::compose {

struct Image {
  std::string_view name;          ///< of its script, which takes `setup` or `run`, and then the service's command
  std::string_view repositories;  ///< with spaces between them
  std::string_view command;       ///< if the service has none
  std::string_view folder;        ///< its working directory; empty: none
  std::string_view program;       ///< must be installed: a name in PATH, or a path
  std::string_view package;       ///< of Debian
  std::string_view stop_signal = "SIGTERM";
  bool creates_database = false;  ///< in its setup, which is then worth reusing

  std::string script() const;
};

/// nullptr: it is none of them. The tag makes no difference.
const Image* known_image(const std::string& reference);
/// Whether a node would find this program.
bool is_installed(std::string_view program);

}  // namespace sim::servers::compose
