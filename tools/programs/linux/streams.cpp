#include <unistd.h>

#include <climits>
#include <csignal>
#include <memory>

#include "tools/programs/linux/fifo.hpp"
#include "tools/programs/linux/host.hpp"
#include "tools/programs/linux/transfer.hpp"

namespace sim::kernel {

namespace {

constexpr std::size_t kMaxPiece = std::size_t{1} << 18U;

short events_of(Direction direction) { return direction == Direction::read ? POLLIN : POLLOUT; }

bool is_stream_socket(const OpenFile& file) {
  return S_ISSOCK(file.status.st_mode) && socket_option<int>(file, SO_TYPE) == SOCK_STREAM;
}

/// A call that would not wait although poll() says nothing.
bool returns_at_once(const Call& call, const OpenFile& file, Direction direction) {
  if ((file.flags() & O_ACCMODE) == (direction == Direction::read ? O_WRONLY : O_RDONLY)) return true;
  const Host* const host = call.kernel.host;
  const bool is_named_pipe = host != nullptr && host->inodes.is_named_pipe(file.status);
  return is_named_pipe && direction == Direction::read && lacks_writer(file.fd);
}

/// A writable pipe has a free page, and a writable socket has room for one more packet, even with the smallest buffer.
bool fits_at_once(const OpenFile& file, const Transfer& transfer) {
  constexpr std::size_t kPacketBytes = 2048;
  const auto* const single = std::get_if<Transfer::Single>(&transfer.data);
  const bool is_pipe = S_ISFIFO(file.status.st_mode);
  if (single == nullptr || transfer.peer.address || (!is_pipe && file.kind != FileKind::socket)) return false;
  return single->size <= (is_pipe ? PIPE_BUF : kPacketBytes) && poll_now(file.fd, POLLOUT) == POLLOUT;
}

/// The state of a call that has moved a part.
struct Progress {
  OpenFile file;
  Direction direction{};
  std::size_t done = 0;
  std::size_t wanted = 0;
  Deadline deadline{};
  MoveMore more;
};

Outcome go_on(Call& call, const std::shared_ptr<Progress>& progress) {
  long moved = 0;
  do {
    const Nonblocking mode(progress->file);
    moved = *catching_errors([&] { return returns(progress->more(progress->file, progress->done)); }).result;
    progress->done += static_cast<std::size_t>(std::max(moved, 0L));
  } while (moved > 0 && progress->done < progress->wanted);
  if (moved != -EAGAIN) return returns_size(progress->done);
  const auto resume = [progress](Call& again, WaitEnd end) {
    return end == WaitEnd::ready ? go_on(again, progress) : returns_size(progress->done);
  };
  return call.block(
      {.deadline = progress->deadline, .files = {{progress->file.fd, events_of(progress->direction), 0}}, .then = resume});
}

/// This process must not get the SIGPIPE.
long write_more(Signals& signals, Thread& writer, const OpenFile& file, std::string_view bytes) {
  if (S_ISSOCK(file.status.st_mode)) return result_or_errno(send(file.fd, bytes.data(), bytes.size(), MSG_NOSIGNAL));
  if ((poll_now(file.fd, 0) & POLLERR) == 0) return result_or_errno(write(file.fd, bytes.data(), bytes.size()));
  signals.send(writer, SIGPIPE);
  return -EPIPE;
}

}  // namespace

Buffers Transfer::buffers(const Memory& memory) const {
  if (const auto* single = std::get_if<Single>(&data)) return {memory, single->start, single->size};
  if (const auto* vector = std::get_if<Vector>(&data)) return {memory, vector->parts, vector->count};
  const msghdr message = memory.read(std::get<Ptr<msghdr>>(data));
  return {memory, remote<iovec>(message.msg_iov), message.msg_iovlen};
}

AddressBuffer Transfer::address(const Memory& memory) const {
  const auto* header = std::get_if<Ptr<msghdr>>(&data);
  if (header == nullptr) return peer;
  const msghdr message = memory.read(*header);
  return {remote<sockaddr>(message.msg_name), message.msg_namelen, header->as<socklen_t>(offsetof(msghdr, msg_namelen))};
}

std::int64_t patience_with(const Call& call, const OpenFile& file, Direction direction, bool dont_wait) {
  if (dont_wait || (file.flags() & O_NONBLOCK) != 0) return 0;
  const int option = direction == Direction::read ? SO_RCVTIMEO : SO_SNDTIMEO;
  if (file.kind == FileKind::socket) return call.host().network.sockets.of(file).options.timeout(option);
  const std::int64_t span = S_ISSOCK(file.status.st_mode) ? nanoseconds_of(socket_option<timeval>(file, option)) : 0;
  return span == 0 ? kNever : span;
}

Wait wait_for_file(const Call& call, OpenFile file, Direction direction, std::int64_t patience) {
  Wait wait{.deadline = call.kernel.clock.after(patience),
            .timeout_result = -EAGAIN,
            .on_signal = patience == kNever ? Wait::OnSignal::restart : Wait::OnSignal::fail};
  Descriptors::watch(wait, std::move(file), events_of(direction));
  return wait;
}

Outcome pass_when_ready(Call& call, OpenFile file, Direction direction, bool dont_wait) {
  const std::int64_t patience = patience_with(call, file, direction, dont_wait);
  // On a host each call takes time, so a loop of such calls need not be found.
  if (patience == 0 && call.kernel.settings.is_host()) return passes();
  if (patience != 0 && file.kind == FileKind::stream && returns_at_once(call, file, direction)) return passes_at_once();
  return call.kernel.scheduler.pass_when_ready(call.thread, wait_for_file(call, std::move(file), direction, patience));
}

long execute_without_waiting(const Call& call, const OpenFile& file, const Request& request) {
  const Nonblocking mode(file);
  return call.execute(request);
}

Outcome finish_transfer(Call& call, OpenFile file, Direction direction, std::size_t done, std::size_t wanted, MoveMore more) {
  if (done >= wanted) return returns_size(done);
  const Deadline deadline = call.kernel.clock.after(patience_with(call, file, direction));
  return go_on(call, std::make_shared<Progress>(Progress{std::move(file), direction, done, wanted, deadline, std::move(more)}));
}

Outcome read_stream(Call& call, OpenFile file, const Transfer& transfer) {
  const auto* const single = std::get_if<Transfer::Single>(&transfer.data);
  if (transfer.offset || (single != nullptr && single->size == 0 && !transfer.socket_flags)) return passes_at_once();
  const bool dont_wait = transfer.has_flag(MSG_DONTWAIT | MSG_OOB | MSG_ERRQUEUE);
  const bool wants_all =
      transfer.has_flag(MSG_WAITALL) && is_stream_socket(file) && patience_with(call, file, Direction::read, dont_wait) != 0;
  if (!wants_all || poll_now(file.fd, POLLIN) == 0) return pass_when_ready(call, std::move(file), Direction::read, dont_wait);

  const Buffers buffers = transfer.buffers(call.memory);
  const long first = execute_without_waiting(call, file, call.request);
  if (first <= 0) return returns(first);
  if (transfer.has_flag(MSG_PEEK)) {
    const bool is_all = static_cast<std::size_t>(first) == buffers.size() || poll_now(file.fd, POLLRDHUP) != 0;
    return is_all ? returns(first) : call.retry_later();
  }
  return finish_transfer(call, std::move(file), Direction::read, static_cast<std::size_t>(first), buffers.size(),
                         [buffers](const OpenFile& source, std::size_t done) {
                           std::string bytes(std::min(kMaxPiece, buffers.size() - done), '\0');
                           const long size = result_or_errno(recv(source.fd, bytes.data(), bytes.size(), 0));
                           if (size > 0) buffers.scatter(done, std::string_view(bytes).substr(0, static_cast<std::size_t>(size)));
                           return size;
                         });
}

// It is tried first: poll() says that a file is full long before it is.
Outcome write_stream(Call& call, OpenFile file, const Transfer& transfer) {
  if (transfer.offset) return passes_at_once();
  const bool dont_wait = transfer.has_flag(MSG_DONTWAIT);
  const std::int64_t patience = patience_with(call, file, Direction::write, dont_wait);
  if (patience == 0) return pass_when_ready(call, std::move(file), Direction::write, true);
  // To learn the result would take a second stop.
  if (call.kernel.scheduler.passes_in_this_turn(call.thread) && fits_at_once(file, transfer)) return passes();

  const long first = execute_without_waiting(call, file, call.request);
  if (first == -EAGAIN) {
    // A datagram may wait for room at its receiver, and an event counter for a read.
    if (poll_now(file.fd, POLLOUT) != 0) return call.retry_later();
    return call.block(wait_for_file(call, std::move(file), Direction::write, patience));
  }
  const bool is_counter = (file.status.st_mode & S_IFMT) == 0;  // it takes eight bytes of any buffer
  if (first <= 0 || is_counter) return returns(first);
  const Buffers buffers = transfer.buffers(call.memory);
  return finish_transfer(call, std::move(file), Direction::write, static_cast<std::size_t>(first), buffers.size(),
                         [buffers, &signals = call.kernel.signals, &thread = call.thread](const OpenFile& sink, std::size_t done) {
                           return write_more(signals, thread, sink, buffers.gather(done, kMaxPiece));
                         });
}

}  // namespace sim::kernel
