// The files of a student, of which nothing is trusted.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

#include "sim/core/result.hpp"

namespace sim::cli::lab {

inline constexpr std::uintmax_t kMaxFileBytes = 1'000'000;

/// A link is none: it could point at a file of the teacher.
bool is_plain_file(const std::filesystem::path& path);

/// Its content as plain_text().
Result<std::string> read_plain_text(const std::filesystem::path& file);
/// The same. Empty: it is missing, a link or too long.
std::string text_of_student(const std::filesystem::path& file);

}  // namespace sim::cli::lab
