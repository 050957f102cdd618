// Outputs: the files that a command writes. What fails is reported on stderr.
#pragma once

#include <initializer_list>
#include <string>
#include <string_view>

namespace sim::cli {

/// Whether a file can be written at each of these paths, and replaces neither an input nor another output. Ask once, before the
/// work begins. From then on, these files cannot be opened as inputs. Reports each path that fails. Empty paths are ignored.
bool all_writable(std::initializer_list<std::string> paths);
/// Whether files can be written into that folder. It is created if necessary. Errors are reported on stderr.
bool make_folder(const std::string& path);

/// Whether `why_not`, the result of a function of files.hpp, is empty. If not, it is reported for that path.
bool check_write(const std::string& path, const std::string& why_not);
/// As write_file(). False: it has failed, which is reported.
bool write_output(const std::string& path, std::string_view text);

}  // namespace sim::cli
