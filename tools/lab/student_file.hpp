// The files of a student, of which nothing is trusted.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

namespace sim::cli::lab {

inline constexpr std::uintmax_t kMaxFileBytes = 1'000'000;

/// A link is none: it could point at a file of the teacher.
bool is_plain_file(const std::filesystem::path& path);

/// Empty: it is missing or too long.
std::string text_of_student(const std::filesystem::path& file);

}  // namespace sim::cli::lab
