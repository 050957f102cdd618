#include "tools/programs/linux/findings.hpp"

#include <sys/wait.h>

#include <cerrno>
#include <cstring>
#include <system_error>

namespace sim::guest {

std::string end_by_status(int wait_status) {
  if (WIFEXITED(wait_status)) return "exited with code " + std::to_string(WEXITSTATUS(wait_status));
  return "was ended by signal " + std::to_string(WTERMSIG(wait_status)) + " (" + strsignal(WTERMSIG(wait_status)) + ")";
}

std::string end_by_lost_track(int error) {
  return "cannot be traced any further: " + std::generic_category().message(error) +
         (error == EMFILE ? " (raise `ulimit -n`)" : "");
}

std::string end_by_flood(std::string_view stream) {
  return "floods its " + std::string(stream) + ": it wrote 64 MiB, or half a million lines, within a second";
}

std::string end_by_loop(std::uint32_t cpu_seconds) {
  return "loops: it computed for " + std::to_string(cpu_seconds) + " s of CPU time without waiting for input or time";
}

}  // namespace sim::guest

namespace sim::kernel {

void Findings::end(Ending ending) {
  if (!ending_) ending_ = std::move(ending);
}

void Findings::remark(const std::string& sentence) {
  if (remarks_.insert(sentence).second) new_remarks_.push_back(sentence);
}

void Findings::remark_on_file(std::string_view verb, std::string_view path, std::string_view rest) {
  constexpr std::size_t kMaxFiles = 6;
  const auto sentence_with = [&](std::string_view object) { return std::string(verb).append(" ").append(object).append(rest); };
  if (remarks_.contains(sentence_with(path))) return;
  const std::size_t files = ++files_by_kind_[sentence_with("")];
  remark(sentence_with(files <= kMaxFiles ? path : "further files"));
}

void Findings::note_missing(const std::string& what) {
  constexpr std::size_t kMaxMissing = 40;
  const std::string entry = missing_.size() < kMaxMissing || missing_.contains(what) ? what : "and more";
  if (missing_.insert(entry).second) new_missing_.push_back(entry);
}

}  // namespace sim::kernel
