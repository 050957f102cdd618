// Files: reads and writes whole files. A written file appears either complete or not at all.
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>

#include "sim/core/result.hpp"

namespace sim::cli {

/// Maximum size of a text that is read as a whole, in bytes. It is necessary because a few hundred bytes of zstd can hold
/// gigabytes.
inline constexpr std::size_t kMostText = std::size_t{64} << 20U;

/// The content of a file; "-" is standard input. A name that ends in ".zst" is decompressed. Error: it cannot be read, or is longer
/// than 64 MiB.
Result<std::string> read_file(const std::string& path);
/// The same without decompression, whatever the name is: for the input of a user's program.
Result<std::string> read_bytes(const std::string& path);
/// What read_file("-") has returned, since standard input cannot be read again.
const std::string& standard_input_text();

/// Reads a file piece by piece, for files that do not fit in memory. Otherwise like read_file().
class InputFile {
 public:
  static Result<InputFile> open(const std::string& path);
  /// Without decompression, whatever the name is.
  static Result<InputFile> open_raw(const std::string& path);
  /// A file that is in memory already.
  static InputFile of_text(std::string text);
  InputFile(InputFile&&) noexcept;
  InputFile& operator=(InputFile&&) noexcept;
  ~InputFile();

  /// The next line, without its line break. False: there is none, or there is an error(), for example a line of more than 64 MiB.
  bool line(std::string& out);
  /// Up to `room` bytes. 0: the end of the file, or there is an error().
  std::size_t read(char* to, std::size_t room);
  /// The rest of the file, up to 64 MiB. If it is longer, there is an error().
  std::string rest();
  /// The reason why reading stopped before the end. Empty: it did not.
  const std::string& error() const;

 private:
  struct State;
  explicit InputFile(std::unique_ptr<State> state);
  std::unique_ptr<State> state_;
};

/// Writes a file: first next to its final place, and commit() then syncs it and moves it there. Without commit() no file remains,
/// however the program ends. A symbolic link stays a link. A replaced file keeps its mode. "-" is standard output. If the name ends
/// with ".zst", zstd compresses it at level 1. It does not replace an input or another output: see guard.hpp.
class OutputFile {
 public:
  static Result<OutputFile> create(const std::string& path);
  OutputFile(OutputFile&&) noexcept;
  OutputFile& operator=(OutputFile&&) noexcept;
  ~OutputFile();

  /// Writes text as complete UTF-8 characters, with U+FFFD for invalid bytes. On standard output, it is visible(). commit()
  /// reports errors. One is a bundle, a trace or a history with a line that is too long for InputFile.
  void write(std::string_view text);
  /// Writes these bytes unchanged.
  void write_bytes(std::string_view bytes);
  /// Returns the error, or an empty text.
  std::string commit();

 private:
  struct State;
  explicit OutputFile(std::unique_ptr<State> state);
  std::unique_ptr<State> state_;
};

/// Tests whether a file can be written there, before the work begins. Returns the error, or an empty text. No file remains. An
/// empty path means no file, and is accepted.
std::string why_unwritable(const std::string& path);

/// Writes a whole text file. Returns the error, or an empty text.
std::string write_file(const std::string& path, std::string_view text);
/// The same for a file that read_file() must take later, such as a scenario. It refuses a text that is too long for that.
std::string write_document(const std::string& path, std::string_view text);
/// The same for a binary file.
std::string write_bytes(const std::string& path, std::string_view bytes);

}  // namespace sim::cli
