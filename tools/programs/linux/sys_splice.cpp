// The calls that move data from one descriptor of a host to another.
#include <sys/sendfile.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <climits>
#include <memory>

#include "tools/programs/linux/handlers.hpp"
#include "tools/programs/linux/host.hpp"
#include "tools/programs/linux/socket_calls.hpp"

namespace sim::kernel {

namespace {

struct End {
  int fd = -1;
  Ptr<off_t> offset{};
  OpenFile file{};
};

bool may_wait(const OpenFile& file) { return file.kind == FileKind::stream || file.kind == FileKind::socket; }

/// Files whose data the kernel does not have answer as those that cannot be spliced. Libraries then read and write.
std::optional<Outcome> check_end(Call& call, const End& end, Direction direction) {
  if (end.file.kind == FileKind::socket) {
    Socket& socket = socket_of(call, end.fd, end.file);
    return socket.protocol == Protocol::tcp ? check_connection(call, socket, end.file, direction, 0) : fails(EINVAL);
  }
  const bool is_real = end.file.kind == FileKind::plain || end.file.kind == FileKind::volume || end.file.kind == FileKind::stream;
  return is_real ? std::nullopt : std::optional(fails(EINVAL));
}

off_t position_of(const Call& call, const End& end) {
  return end.offset ? call.memory.read(end.offset) : lseek(end.file.fd, 0, SEEK_CUR);
}

/// The most that the call can move.
off_t available_in(const Call& call, const End& in, size_t count) {
  constexpr off_t kMaxPipeBytes = 1 << 20U;
  const off_t held = S_ISREG(in.file.status.st_mode) ? in.file.status.st_size - position_of(call, in) : kMaxPipeBytes;
  return std::clamp<off_t>(held, 0, static_cast<off_t>(std::min<size_t>(count, INT_MAX)));
}

/// Returns the call as it is to be made: with a smaller count, if the disk has room for only a part.
Request prepare_transfer(Call& call, const End& in, const End& out, size_t count) {
  if (in.file.kind == FileKind::volume) call.host().inodes.note_read(in.file.id());
  call.host().shared.note_write(out.file);
  if (out.file.kind != FileKind::volume || (out.file.flags() & O_ACCMODE) == O_RDONLY) return call.request;
  const off_t from = position_of(call, out);
  const off_t length = available_in(call, in, count);
  if (from < 0 || length == 0) return call.request;
  call.host().traps.before_change(call, out.file.copy);
  const off_t fits = call.host().disk.before_write(out.file, {from, from + std::min(length, LONG_MAX - from)});
  const size_t count_index = call.request.number == SYS_sendfile ? 3 : 4;
  return fits == length ? call.request : call.request.with(count_index, fits);
}

/// Makes the call once neither end has to wait. `out` stays for the caller.
Outcome move_between(Call& call, End& in, End& out, size_t count, bool pipes_wait) {
  in.file = call.file(in.fd);
  out.file = call.file(out.fd);
  if (const std::optional<Outcome> outcome = check_end(call, in, Direction::read)) return *outcome;
  if (const std::optional<Outcome> outcome = check_end(call, out, Direction::write)) return *outcome;
  const Request request = prepare_transfer(call, in, out, count);
  long result = 0;
  {
    const Nonblocking source(in.file);
    result = execute_without_waiting(call, out.file, request);
  }
  if (result > 0 && out.file.kind == FileKind::volume && (out.file.flags() & O_DSYNC) != 0)
    return call.host().disk.sync(call, {call.host().disk.volume.begin_flush(out.file.status.st_ino)}, result, out.fd);
  if (result != -EAGAIN) return returns(result);

  const Direction direction = may_wait(in.file) && poll_now(in.file.fd, POLLIN) == 0 ? Direction::read : Direction::write;
  OpenFile& lagging = direction == Direction::read ? in.file : out.file;
  const std::int64_t patience = patience_with(call, lagging, direction, S_ISFIFO(lagging.status.st_mode) && !pipes_wait);
  if (patience == 0) return fails(EAGAIN);
  return call.block(wait_for_file(call, std::move(lagging), direction, patience));
}

}  // namespace

// To a blocking socket it is whole, as a write is.
Outcome sys_sendfile(Call& call, int out, int in, Ptr<off_t> in_offset, size_t count) {
  const auto source = std::make_shared<End>(End{.fd = in, .offset = in_offset});
  End sink{.fd = out};
  const Outcome first = move_between(call, *source, sink, count, true);
  if (first.result.value_or(0) <= 0 || !S_ISSOCK(sink.file.status.st_mode) || patience_with(call, sink.file, Direction::write) == 0)
    return first;
  const auto more = [source, count, memory = call.memory](const OpenFile& socket, size_t done) -> long {
    if ((poll_now(socket.fd, 0) & POLLHUP) != 0) return -EPIPE;
    off_t offset = source->offset ? memory.read(source->offset) : 0;
    const long moved = result_or_errno(sendfile(socket.fd, source->file.fd, source->offset ? &offset : nullptr, count - done));
    memory.write_optional(source->offset, offset);
    return moved;
  };
  return finish_transfer(call, std::move(sink.file), Direction::write, static_cast<size_t>(*first.result), count, more);
}

Outcome sys_splice(Call& call, int in, Ptr<off_t> in_offset, int out, Ptr<off_t> out_offset, size_t count, unsigned flags) {
  End source{.fd = in, .offset = in_offset};
  End sink{.fd = out, .offset = out_offset};
  return move_between(call, source, sink, count, (flags & SPLICE_F_NONBLOCK) == 0);
}

Outcome sys_tee(Call& call, int in, int out, size_t count, unsigned flags) {
  return sys_splice(call, in, {}, out, {}, count, flags);
}

Outcome sys_copy_file_range(Call& call, int in, Ptr<off_t> in_offset, int out, Ptr<off_t> out_offset, size_t count) {
  // Between two file systems, the answer depends on the kernel and on what they really are.
  const OpenFile source = call.file(in);
  const OpenFile sink = call.file(out);
  if (S_ISREG(source.status.st_mode) && S_ISREG(sink.status.st_mode) && source.status.st_dev != sink.status.st_dev)
    return fails(EXDEV);
  return sys_splice(call, in, in_offset, out, out_offset, count, 0);
}

}  // namespace sim::kernel
