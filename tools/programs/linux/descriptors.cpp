#include "tools/programs/linux/descriptors.hpp"
#include "tools/programs/ptrace/linux_abi.hpp"

#include <fcntl.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>

namespace sim::kernel {

namespace {

/// That of /dev/null, /dev/zero, /dev/full and the two random devices.
constexpr unsigned kMemoryDevices = 1;
constexpr std::size_t kMaxKept = 256;

bool poll_without_waiting(std::span<pollfd> files) {
  while (true) {
    const int ready = ::poll(files.data(), files.size(), 0);
    if (ready >= 0) return ready > 0;
    if (errno != EINTR) throw Unsupported{guest::end_by_lost_track(EMFILE)};
  }
}

}  // namespace

short poll_now(int fd, short events) {
  pollfd file{fd, events, 0};
  poll_without_waiting({&file, 1});
  return file.revents;
}

FileId FileId::of(int fd) {
  struct stat status {};
  if (fstat(fd, &status) != 0) throw Unsupported{guest::end_by_lost_track(EMFILE)};
  return of(status);
}

int OpenFile::flags() const { return fcntl(fd, F_GETFL); }

Nonblocking::Nonblocking(const OpenFile& file) : fd_(file.fd), flags_(file.flags()) {
  if ((flags_ & O_NONBLOCK) == 0) fcntl(fd_, F_SETFL, flags_ | O_NONBLOCK);
}

Nonblocking::~Nonblocking() {
  const int error = errno;  // of the call that it was made for
  if ((flags_ & O_NONBLOCK) == 0) fcntl(fd_, F_SETFL, flags_);
  errno = error;
}

void Doorbell::ring() {
  if (!is_ringing_ && !is_abandoned()) is_ringing_ = write(writer_.get(), "!", 1) == 1;
}

void Doorbell::silence(int reader) {
  char byte = 0;
  if (is_ringing_) is_ringing_ = read(reader, &byte, 1) != 1;
}

bool Doorbell::is_abandoned() const { return (poll_now(writer_.get(), 0) & POLLERR) != 0; }

// ---- what a descriptor is -------------------------------------------------------------------------------------------

Descriptors::Descriptors(Console* console) : console_(console) {
  if (console_ == nullptr) return;
  set_kind(FileId::of(console_->input.reader()), FileKind::input);
  set_kind(FileId::of(console_->out.pipe.writer.get()), FileKind::output);
  set_kind(FileId::of(console_->err.pipe.writer.get()), FileKind::errors);
}

Fd Descriptors::copy_of(const Process& process, int fd) {
  Fd copy(syscall(SYS_pidfd_getfd, process.handle.get(), fd, 0));
  if (!copy && errno != EBADF) throw Unsupported{guest::end_by_lost_track(errno)};
  return copy;
}

FileKind Descriptors::kind_of(const struct stat& status) const {
  if (S_ISREG(status.st_mode)) {
    const auto device = devices_.find(status.st_dev);
    if (device != devices_.end()) return device->second;
    const auto stand_in = stand_ins_.find(FileId::of(status));
    return stand_in == stand_ins_.end() ? FileKind::plain : stand_in->second;
  }
  if (S_ISDIR(status.st_mode) || S_ISLNK(status.st_mode) || S_ISBLK(status.st_mode)) return FileKind::plain;
  if (S_ISCHR(status.st_mode) && major(status.st_rdev) == kMemoryDevices)
    return minor(status.st_rdev) == 8 || minor(status.st_rdev) == 9 ? FileKind::random : FileKind::plain;
  const auto stand_in = stand_ins_.find(FileId::of(status));
  return stand_in == stand_ins_.end() ? FileKind::stream : stand_in->second;
}

// Only a program stops when it closes one of these.
std::optional<FileKind>* Descriptors::known_kind(const Process& process, int fd) {
  if (console_ == nullptr || fd < STDIN_FILENO || fd > STDERR_FILENO) return nullptr;
  return &standard_streams_[process.id].at(static_cast<std::size_t>(fd));
}

OpenFile Descriptors::inspect(const Process& process, int fd) {
  std::optional<FileKind>* const known = known_kind(process, fd);
  if (known != nullptr && *known == FileKind::input) return {.kind = FileKind::input, .fd = console_->input.reader()};
  if (known != nullptr && (*known == FileKind::output || *known == FileKind::errors)) return {.kind = **known};

  OpenFile file{.copy = copy_of(process, fd)};
  file.fd = file.copy.get();
  if (file.copy && fstat(file.fd, &file.status) == 0) file.kind = kind_of(file.status);
  if (known != nullptr) *known = file.kind;
  return file;
}

OpenFile Descriptors::get(const Process& process, int fd) {
  OpenFile file = inspect(process, fd);
  if (file.kind == FileKind::closed) fail_with(EBADF);
  return file;
}

// Event loops wake themselves through such a pipe.
bool Descriptors::has_used_both_ends(const Process& process, int fd, const OpenFile& pipe) {
  if (pipe_uses_.size() >= kMaxKept) pipe_uses_.clear();
  PipeUse& use = pipe_uses_[{pipe.id(), process.id}];
  if (fd != use.reader && fd != use.writer) {
    const int access = pipe.flags() & O_ACCMODE;
    if (access == O_RDONLY) use.reader = fd;
    if (access == O_WRONLY) use.writer = fd;
  }
  return use.reader >= 0 && use.writer >= 0;
}

// After exit or exec, the copies are closed a moment after the process's own descriptors, before anybody runs. The reader of two
// pipes would see that in the order of its events. So a file is kept only if no other process waits at its other end.
bool Descriptors::is_for_keeping(const Process& process, int fd, const OpenFile& file) {
  if (!may_keep(fd)) return false;
  if (file.kind == FileKind::socket || file.kind == FileKind::timer || file.kind == FileKind::signals) return true;
  if (file.kind != FileKind::stream) return false;
  const bool is_anonymous = (file.status.st_mode & S_IFMT) == 0;
  return is_anonymous || (S_ISFIFO(file.status.st_mode) && has_used_both_ends(process, fd, file));
}

OpenFile Descriptors::find(const Process& process, int fd) {
  const std::pair key(static_cast<unsigned>(fd), process.id);
  auto entry = kept_.find(key);
  if (entry == kept_.end()) {
    OpenFile file = inspect(process, fd);
    if (!is_for_keeping(process, fd, file)) return file;
    if (kept_.size() == kMaxKept) drop_copies();
    entry = kept_.emplace(key, Kept{std::make_shared<Fd>(std::move(file.copy)), file.status}).first;
  }
  const Kept& kept = entry->second;
  return {.kind = kind_of(kept.status), .fd = kept.copy->get(), .kept_copy = kept.copy, .status = kept.status};
}

void Descriptors::forget(const Process& process) {
  standard_streams_.erase(process.id);
  std::erase_if(kept_, [&](const auto& entry) { return entry.first.second == process.id; });
}

// Those numbers are forgotten for all processes, because some may share a table.
void Descriptors::before_closing(const Request& request) {
  const bool duplicates = request.number != SYS_close && request.number != SYS_close_range;
  const auto first = static_cast<unsigned>(request.arguments[duplicates ? 1 : 0]);
  const auto last = request.number == SYS_close_range ? static_cast<unsigned>(request.arguments[1]) : first;
  if (first <= last) kept_.erase(kept_.lower_bound({first, 0}), kept_.upper_bound({last, LONG_MAX}));
}

Descriptors::Made Descriptors::make_stand_in(Thread& thread, FileKind kind, int flags) {
  using Ends = std::array<int, 2>;
  const StackScratch room(thread, bytes_of(Ends{}));
  if (const long result = thread.execute(Request::of(SYS_pipe2, room.pointer(), flags)); result < 0)
    fail_with(static_cast<int>(-result));
  const auto [reader, writer] = thread.memory().read(room.pointer<Ends>());
  Fd own_end = copy_of(*thread.process, writer);
  thread.execute(Request::of(SYS_close, writer));
  const FileId file = FileId::of(own_end.get());
  set_kind(file, kind);
  return {.fd = reader, .file = file, .doorbell = Doorbell(std::move(own_end))};
}

// ---- readiness ------------------------------------------------------------------------------------------------------

void Descriptors::watch(Wait& wait, const Process& process, int fd, short events) {
  const std::optional<FileKind>* const known = known_kind(process, fd);
  if (known != nullptr && *known == FileKind::input) return wait.files.push_back({console_->input.reader(), events, 0});
  OpenFile file = may_keep(fd) ? find(process, fd) : OpenFile{.copy = copy_of(process, fd)};
  if (file.copy) file.fd = file.copy.get();
  if (file.fd >= 0) return watch(wait, std::move(file), events);
  wait.condition = [] { return true; };  // the kernel says at once that it is closed
}

void Descriptors::watch(Wait& wait, OpenFile file, short events) {
  wait.files.push_back({file.fd, events, 0});
  if (file.copy) wait.copies.push_back(std::move(file.copy));
  if (file.kept_copy) wait.kept_copies.push_back(std::move(file.kept_copy));
}

// Most waits of a program are for stdin alone, which stays empty until this process writes to it.
bool Descriptors::poll(std::span<pollfd> files) {
  if (files.empty()) return false;
  const auto is_for_input = [&](const pollfd& file) { return file.fd == console_->input.reader() && file.events == POLLIN; };
  if (console_ == nullptr || !std::ranges::all_of(files, is_for_input)) return poll_without_waiting(files);
  for (pollfd& file : files) file.revents = 0;
  if (!console_->is_input_empty) console_->is_input_empty = !poll_without_waiting(files);
  return !console_->is_input_empty;
}

}  // namespace sim::kernel
