#include "tools/programs/linux/fifo.hpp"

#include <sys/syscall.h>

#include <memory>

namespace sim::kernel {

bool lacks_writer(int reader) {
  const Pipe scratch;
  return tee(reader, scratch.writer.get(), 1, SPLICE_F_NONBLOCK) == 0;
}

Outcome open_fifo(Call& call, OpenHow how) {
  const Request request = how.flags_index
                              ? call.request.with(*how.flags_index, how.flags | O_NONBLOCK)
                              : Request::of(SYS_openat, AT_FDCWD, call.request.arguments[0], how.flags | O_NONBLOCK, how.mode);
  const long fd = call.execute(request);
  if (fd == -ENXIO) return call.retry_later();  // no reader
  if (fd < 0) return returns(fd);
  const auto file = std::make_shared<OpenFile>(call.file(static_cast<int>(fd)));
  fcntl(file->fd, F_SETFL, file->flags() & ~O_NONBLOCK);
  if ((how.flags & O_ACCMODE) == O_WRONLY) return returns(fd);

  // It counts as a reader while it waits, as on Linux. A writer that has come and gone leaves POLLHUP.
  const auto has_seen_writer = [file] { return poll_now(file->fd, POLLIN) != 0 || !lacks_writer(file->fd); };
  if (has_seen_writer()) return returns(fd);
  const auto finish_wait = [fd](Call& again, WaitEnd end) -> std::optional<Outcome> {
    if (end == WaitEnd::ready) return returns(fd);
    again.execute(Request::of(SYS_close, fd));
    return std::nullopt;
  };
  return call.block({.condition = has_seen_writer, .then = finish_wait});
}

}  // namespace sim::kernel
