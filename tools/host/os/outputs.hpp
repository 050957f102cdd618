// Outputs: the checks of the files that a command will write, before its work begins.
#pragma once

#include <initializer_list>
#include <string>

namespace sim::cli {

/// Whether a file can be written at each of these paths, and replaces neither an input nor another output. Ask once, before the
/// work begins. From then on, these files cannot be opened as inputs. Reports each path that fails. Empty paths are ignored.
bool all_writable(std::initializer_list<std::string> paths);
/// Whether files can be written into that folder. It is created if necessary. Errors are reported on stderr.
bool make_folder(const std::string& path);

}  // namespace sim::cli
