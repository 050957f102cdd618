// Progress: how far a student has come, in the file `progress.json` of the lab's folder.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "sim/core/describe.hpp"
#include "sim/core/result.hpp"

namespace sim::cli::lab {

/// Of progress.json and of `lab grade --json`. It rises only if an older program would misread a new file.
inline constexpr std::int64_t kLabFormat = 1;

/// The answer to a hunt: the decisive event, and the number of the missing rule.
struct Answer {
  std::uint64_t event = 0;
  std::uint64_t rule = 0;
};

struct Standing {
  std::string lab{};
  std::vector<std::string> solved{};    ///< names of stages
  std::vector<std::string> hints{};     ///< the name of the stage, once for each hint that was shown
  std::vector<std::string> found{};     ///< hunts: "STAGE EVENT RULE" for each answered stage
  std::vector<std::string> receipts{};  ///< hunts: a checksum of each answer that was accepted. It is no secret and no signature
  std::int64_t format = kLabFormat;
  std::string language{};            ///< empty: C++, or none
  std::uint64_t edition = 0;         ///< of the lab, when the folder began; 0: it was not recorded
  std::vector<std::string> given{};  ///< "FILE DIGEST" for each file that belongs to the lab, as it was written into the folder
  SIM_DESCRIBE(Standing, lab, solved, hints, found, receipts, format, language, edition, given)

  bool has_solved(const std::string& stage) const;
  /// For a hunt, it also gives the stage's answer its receipt.
  void solve(const std::string& stage, bool solved_now);
  std::optional<Answer> answer_to(const std::string& stage) const;
  void set_answer(const std::string& stage, const Answer& answer);
  /// Whether the file says that the stage's answer was accepted when it was given. Anybody can write that.
  bool has_receipt(const std::string& stage) const;

  void record_given(const std::string& file, const std::string& text);
  bool knows_given(const std::string& file) const;
  /// Whether the file was given with this content, so that nothing in it is the student's.
  bool was_given(const std::string& file, const std::string& text) const;
};

/// Whether the folder has that file, in any state.
bool has_progress(const std::filesystem::path& folder);
/// Error: one sentence that says that it is missing, damaged or of a newer format.
Result<Standing> read_progress(const std::filesystem::path& folder);
/// Returns the error, or an empty text.
std::string write_progress(const std::filesystem::path& folder, const Standing& progress);

/// While it exists, other commands for the lab in this folder wait, and say so on stderr.
class FolderLock {
 public:
  explicit FolderLock(const std::filesystem::path& folder);
  FolderLock(const FolderLock&) = delete;
  FolderLock& operator=(const FolderLock&) = delete;
  ~FolderLock();

 private:
  int file_ = -1;
};

}  // namespace sim::cli::lab
