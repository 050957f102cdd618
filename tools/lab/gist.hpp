// Gist: the message of a violation in a few rows. That of a program may quote a whole traceback.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

namespace sim::cli::lab {

struct GistWish {
  std::size_t rows = 0;
  std::size_t columns = 0;
  std::string place{};               ///< is added to the first line, in brackets; empty: nothing is
  std::vector<std::string> files{};  ///< the student's own ones
  std::string folder{};              ///< where they lie; paths lose it
};

/// The rows to show, in the order of the message. Its first line always stays, with at least two rows. Of the lines that it quotes
/// (see wrapped_message), the error stays first, and then the nearest one that names a file of the student.
std::vector<std::string> gist_of(const std::string& message, const GistWish& wish);

}  // namespace sim::cli::lab
