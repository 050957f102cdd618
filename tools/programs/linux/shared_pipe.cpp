#include "tools/programs/linux/shared_pipe.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <filesystem>

namespace sim::kernel {

namespace {

/// The permissions of a link in /proc/PID/fd say how its file was opened.
shared::PipeEnds ends_held_by(Processes& processes, FileId pipe) {
  shared::PipeEnds ends;
  for (const Process& process : processes.all()) {
    std::error_code has_ended;
    for (const auto& entry : std::filesystem::directory_iterator(path_in_proc(process.pid, "fd"), has_ended)) {
      struct stat file {};
      struct stat link {};
      if (stat(entry.path().c_str(), &file) != 0 || FileId::of(file) != pipe || lstat(entry.path().c_str(), &link) != 0) continue;
      ends.has_reader = ends.has_reader || (link.st_mode & S_IRUSR) != 0;
      ends.has_writer = ends.has_writer || (link.st_mode & S_IWUSR) != 0;
    }
  }
  return ends;
}

}  // namespace

Fd SharedPipe::open_end(int access) const { return Fd(open(file_.proc_path().c_str(), access | O_NONBLOCK | O_CLOEXEC)); }

void SharedPipe::note_open(bool for_writing) {
  was_opened_ = true;
  was_opened_for_writing_ = was_opened_for_writing_ || for_writing;
}

void SharedPipe::set_ends(std::uint32_t host, shared::PipeEnds ends) {
  others_[host] = ends;
  if (ends == shared::PipeEnds{}) others_.erase(host);
}

void SharedPipe::receive(const std::string& bytes) {
  if (!backlog_) backlog_.emplace();
  *backlog_ += bytes;
}

void SharedPipe::forget_processes() {
  own_ = {};
  backlog_.reset();
}

void SharedPipe::pass_on_backlog() {
  const ssize_t written = write(writer_.get(), backlog_->data(), backlog_->size());
  backlog_->erase(0, static_cast<std::size_t>(std::max<ssize_t>(written, 0)));
  if (backlog_->empty()) backlog_.reset();
}

// A reader on this host gets what is written here, so only one of the two ends is ever held.
void SharedPipe::stand_in_for_others() {
  const bool others_read = std::ranges::any_of(others_, [](const auto& other) { return other.second.has_reader; });
  const bool others_write = std::ranges::any_of(others_, [](const auto& other) { return other.second.has_writer; });
  if (!own_.has_reader) {
    backlog_.reset();
    writer_ = Fd();
    if (others_read != static_cast<bool>(reader_)) reader_ = others_read ? open_end(O_RDONLY) : Fd();
    return;
  }
  reader_ = Fd();
  if (!writer_ && (others_write || backlog_)) writer_ = open_end(O_WRONLY);
  if (backlog_) pass_on_backlog();
  if (!others_write && !backlog_) writer_ = Fd();
}

std::optional<shared::Piped> SharedPipe::take_written() {
  const bool has_had_writer = was_opened_for_writing_;
  was_opened_for_writing_ = false;
  was_drained_ = false;
  const auto has_room = [](const auto& other) { return other.second.has_reader && !other.second.is_full; };
  const auto receiver = std::ranges::find_if(others_, has_room);
  if (!reader_ || receiver == others_.end()) return std::nullopt;
  shared::Piped piped{.to = receiver->first};
  std::array<char, 65536> bytes;  // read fills it
  for (ssize_t size = 0; (size = read(reader_.get(), bytes.data(), bytes.size())) > 0;)
    piped.bytes.append(bytes.data(), static_cast<std::size_t>(size));
  was_drained_ = !piped.bytes.empty();
  return was_drained_ || has_had_writer ? std::optional(std::move(piped)) : std::nullopt;
}

std::optional<shared::PipeEnds> SharedPipe::take_ends(Processes& processes) {
  if (!was_opened_ && own_ == shared::PipeEnds{}) return std::nullopt;
  was_opened_ = false;
  shared::PipeEnds ends = ends_held_by(processes, FileId::of(file_.get()));
  ends.is_full = ends.has_reader && backlog_;
  if (ends == own_) return std::nullopt;
  own_ = ends;
  return ends;
}

bool SharedPipe::has_work() const {
  if (was_drained_) return true;
  if (!own_.has_reader) return false;
  if (writer_) return backlog_ && poll_now(writer_.get(), POLLOUT) == POLLOUT;
  return std::ranges::any_of(others_, [](const auto& other) { return other.second.has_writer; });
}

}  // namespace sim::kernel
