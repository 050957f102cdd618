#include "tools/lab/progress.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <sstream>

#include "sim/check/config.hpp"
#include "sim/core/digest.hpp"
#include "sim/core/parse_json.hpp"
#include "tools/host/os/files.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/words.hpp"
#include "tools/lab/student_file.hpp"

namespace sim::cli::lab {

namespace {

constexpr std::string_view kProgressFile = "progress.json";

/// Empty: the stage has no answer.
std::string receipt_of(const Standing& progress, const std::string& stage) {
  const auto answer = progress.answer_to(stage);
  return answer ? hex(digest_of_text(fmt::format("{} {} {} {}", progress.lab, stage, answer->event, answer->rule))) : "";
}

std::string given_entry(const std::string& file, const std::string& text) { return file + " " + hex(digest_of_text(text)); }

bool is_entry_of(const std::string& entry, const std::string& file) { return entry.substr(0, entry.rfind(' ')) == file; }

}  // namespace

bool Standing::has_solved(const std::string& stage) const { return std::find(solved.begin(), solved.end(), stage) != solved.end(); }

void Standing::solve(const std::string& stage, bool solved_now) {
  std::erase(solved, stage);
  if (!solved_now) return;
  solved.push_back(stage);
  if (answer_to(stage) && !has_receipt(stage)) receipts.push_back(receipt_of(*this, stage));
}

std::optional<Answer> Standing::answer_to(const std::string& stage) const {
  for (const std::string& it : found) {
    Answer answer;
    if (it.starts_with(stage + " ") && std::istringstream(it.substr(stage.size())) >> answer.event >> answer.rule) return answer;
  }
  return std::nullopt;
}

void Standing::set_answer(const std::string& stage, const Answer& answer) {
  std::erase(receipts, receipt_of(*this, stage));
  std::erase_if(found, [&](const std::string& it) { return it.starts_with(stage + " "); });
  found.push_back(fmt::format("{} {} {}", stage, answer.event, answer.rule));
}

bool Standing::has_receipt(const std::string& stage) const {
  return answer_to(stage) && std::find(receipts.begin(), receipts.end(), receipt_of(*this, stage)) != receipts.end();
}

void Standing::record_given(const std::string& file, const std::string& text) {
  std::erase_if(given, [&](const std::string& entry) { return is_entry_of(entry, file); });
  given.push_back(given_entry(file, text));
}

bool Standing::knows_given(const std::string& file) const {
  return std::any_of(given.begin(), given.end(), [&](const std::string& entry) { return is_entry_of(entry, file); });
}

bool Standing::was_given(const std::string& file, const std::string& text) const {
  return std::find(given.begin(), given.end(), given_entry(file, text)) != given.end();
}

bool has_progress(const std::filesystem::path& folder) {
  std::error_code none;
  return std::filesystem::is_regular_file(folder / kProgressFile, none);
}

Result<Standing> read_progress(const std::filesystem::path& folder) {
  const auto damaged = [](const Error& why) {
    return Error{"", fmt::format("{} is damaged: {}{}{}", kProgressFile, why.where, why.where.empty() ? "" : ": ", why.what)};
  };
  const auto text = read_plain_text(folder / kProgressFile);
  if (!text) return Error{"", fmt::format("{}: cannot read it: {}", kProgressFile, text.error().what)};
  const auto document = parse_json(*text);
  if (!document) return damaged(document.error());
  const Value* format = document->find("format");  // first, because a newer file can have any members
  if (format != nullptr && format->integer() != nullptr && *format->integer() > kLabFormat)
    return Error{"", fmt::format("{} has format {}, and this Faultline reads format {}: open it with a newer Faultline",
                                 kProgressFile, *format->integer(), kLabFormat)};
  Standing out;
  if (const auto errors = check::read_config(out, *document, ""); !errors.empty()) return damaged(errors.front());
  if (out.format < 1) return damaged({"/format", "expected an integer from 1"});
  if (out.lab.empty()) return damaged({"", "it names no lab"});
  return out;
}

std::string write_progress(const std::filesystem::path& folder, const Standing& progress) {
  std::string text;
  json_into(text, progress);
  return write_file((folder / kProgressFile).string(), text + "\n");
}

// The lock has a file of its own: progress.json is replaced when it is written, and NFS cannot lock a folder. If the file cannot be
// made, nothing else can be written there either.
FolderLock::FolderLock(const std::filesystem::path& folder)
    : file_(open((folder / ".lock").c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0666)) {
  if (file_ < 0 || flock(file_, LOCK_EX | LOCK_NB) == 0 || errno != EWOULDBLOCK) return;
  complain("another `simulate lab` works in this folder: waiting for its end");
  while (flock(file_, LOCK_EX) != 0 && errno == EINTR) {
  }
}

FolderLock::~FolderLock() {
  if (file_ >= 0) close(file_);
}

}  // namespace sim::cli::lab
