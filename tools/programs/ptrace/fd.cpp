#include "tools/programs/ptrace/fd.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>

namespace sim::guest {

namespace {

Fd above_standard(int fd) {
  Fd own(fd);
  return fd < 0 || fd > 2 ? std::move(own) : Fd(fcntl(fd, F_DUPFD_CLOEXEC, 3));
}

}  // namespace

std::shared_mutex& births() {
  static std::shared_mutex lock;
  return lock;
}

std::string& own_proc() {
  static std::string folder = "/proc/";
  return folder;
}

Fd::~Fd() {
  if (fd_ < 0) return;
  const int error = errno;  // the caller may still look at that of an earlier call
  const std::shared_lock lock(births());
  close(fd_);
  errno = error;
}

Pipe::Pipe() {
  std::array<int, 2> ends{-1, -1};
  if (pipe2(ends.data(), O_CLOEXEC) != 0) return;
  reader = above_standard(ends[0]);
  writer = above_standard(ends[1]);
}

}  // namespace sim::guest

namespace sim::kernel {

namespace {

std::string read_link_at(int folder, const std::string& path) {
  std::array<char, PATH_MAX> buffer;  // readlinkat fills it
  const ssize_t size = readlinkat(folder, path.c_str(), buffer.data(), buffer.size());
  return {buffer.data(), static_cast<std::size_t>(std::max<ssize_t>(size, 0))};
}

}  // namespace

std::string read_text(const std::string& path) {
  const Fd file(open(path.c_str(), O_RDONLY | O_CLOEXEC));
  std::string text;
  std::array<char, 4096> buffer;  // read fills it
  while (true) {
    const ssize_t size = read(file.get(), buffer.data(), buffer.size());
    if (size < 0 && errno == EINTR) continue;
    if (size <= 0) return text;
    text.append(buffer.data(), static_cast<std::size_t>(size));
  }
}

std::string read_link(const std::string& path) { return read_link_at(AT_FDCWD, path); }

std::string read_link(const Fd& link) { return read_link_at(link.get(), ""); }

std::string path_in_proc(long id, const std::string& name) { return guest::own_proc() + std::to_string(id) + "/" + name; }

std::string path_in_guest_proc(long vpid, const std::string& name) { return "/proc/" + std::to_string(vpid) + "/" + name; }

}  // namespace sim::kernel
