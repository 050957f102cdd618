// The calls that read and write.
#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>
#include <climits>

#include "tools/programs/linux/handlers.hpp"
#include "tools/programs/linux/host.hpp"
#include "tools/programs/linux/socket_calls.hpp"

namespace sim::kernel {

namespace {

using Single = Transfer::Single;
using Vector = Transfer::Vector;

constexpr size_t kMaxBytesAtOnce = size_t{1} << 26U;

/// Only a host's threads may be switched before a call that cannot wait. Those of a program could close its file meanwhile.
Outcome passes_promptly(const Call& call) { return call.kernel.settings.is_host() ? passes() : passes_at_once(); }

// ---- reading

Outcome read_random(Call& call, const Transfer& transfer) {
  const Buffers buffers = transfer.buffers(call.memory);
  return returns_size(buffers.scatter(0, call.kernel.random_bytes(std::min(buffers.size(), kMaxBytesAtOnce))));
}

Outcome read_proc(Call& call, const OpenFile& file, const Transfer& transfer) {
  const off_t offset = transfer.offset ? *transfer.offset : lseek(file.fd, 0, SEEK_CUR);
  if (offset < 0 || (file.flags() & O_ACCMODE) == O_WRONLY) return passes();
  const std::string* const content = call.host().procfs.content_of(file, offset);
  if (content == nullptr) return passes();
  const std::string_view rest = std::string_view(*content).substr(std::min(content->size(), static_cast<size_t>(offset)));
  const size_t size = transfer.buffers(call.memory).scatter(0, rest);
  if (!transfer.offset) lseek(file.fd, offset + static_cast<off_t>(size), SEEK_SET);
  return returns_size(size);
}

Outcome read_timer(Call& call, OpenFile file, const Transfer& transfer) {
  const Buffers buffers = transfer.buffers(call.memory);
  if (buffers.size() < sizeof(uint64_t)) return fails(EINVAL);
  const uint64_t expirations = call.kernel.timers.take_expirations(file);
  if (expirations == 0) return pass_when_ready(call, std::move(file), Direction::read);
  call.thread.polls = 0;
  return {.result = buffers.scatter(0, bytes_of(expirations)), .turn = Turn::goes_on};
}

Outcome read_signals(Call& call, OpenFile file, const Transfer& transfer) {
  const Buffers buffers = transfer.buffers(call.memory);
  if (buffers.size() < sizeof(signalfd_siginfo)) return fails(EINVAL);
  size_t size = 0;
  while (size + sizeof(signalfd_siginfo) <= buffers.size()) {
    const std::optional<signalfd_siginfo> info = call.kernel.signals.take(call.thread, file);
    if (!info) break;
    size += buffers.scatter(size, bytes_of(*info));
  }
  return size > 0 ? returns_size(size) : pass_when_ready(call, std::move(file), Direction::read);
}

Outcome read_file(Call& call, const Transfer& transfer) {
  OpenFile file = call.kernel.descriptors.find(call.process, transfer.fd);
  if (transfer.socket_flags && !S_ISSOCK(file.status.st_mode)) return passes_promptly(call);
  switch (file.kind) {
    case FileKind::random: return read_random(call, transfer);
    case FileKind::proc: return read_proc(call, file, transfer);
    case FileKind::timer: return transfer.offset ? fails(ESPIPE) : read_timer(call, std::move(file), transfer);
    case FileKind::signals: return transfer.offset ? fails(ESPIPE) : read_signals(call, std::move(file), transfer);
    case FileKind::socket: return read_socket(call, std::move(file), transfer);
    case FileKind::input:
    case FileKind::stream: return read_stream(call, std::move(file), transfer);
    case FileKind::volume: call.host().inodes.note_read(file.id()); return passes();
    default: return passes_promptly(call);
  }
}

// ---- writing

Outcome write_console(Call& call, FileKind kind, const Transfer& transfer) {
  constexpr uint64_t kOneSwitchIn = 16;
  Console& console = *call.kernel.console;
  Console::Output& output = kind == FileKind::output ? console.out : console.err;
  const std::string bytes = transfer.buffers(call.memory).gather(0, kMaxBytesAtOnce);
  const size_t lines_before = output.lines.size();
  if (!output.splitter.add(bytes, call.kernel.clock.now(), output.lines))
    call.kernel.findings.fail(guest::end_by_flood(kind == FileKind::output ? "stdout" : "stderr"));
  console.lines_written += output.lines.size() - lines_before;
  if (kind == FileKind::output) {
    call.thread.polls = 0;
    if (!std::exchange(console.has_answered, true)) console.on_first_answer(call.process);
  }
  return {.result = bytes.size(), .turn = call.kernel.scheduler.rng().below(kOneSwitchIn) == 0 ? Turn::ends : Turn::may_end};
}

/// A short write: only `range` has room.
long write_part(const Call& call, const OpenFile& file, const Transfer& transfer, ByteRange range) {
  const std::string bytes = transfer.buffers(call.memory).gather(0, static_cast<size_t>(range.to - range.from));
  const long written = result_or_errno(pwrite(file.fd, bytes.data(), bytes.size(), range.from));
  if (written > 0 && !transfer.offset) lseek(file.fd, range.from + written, SEEK_SET);
  return written;
}

Outcome write_volume(Call& call, const OpenFile& file, const Transfer& transfer) {
  const int flags = file.flags();
  const auto length = static_cast<off_t>(transfer.buffers(call.memory).size());
  const bool appends = (flags & O_APPEND) != 0 || (transfer.file_flags & RWF_APPEND) != 0;
  const off_t from = appends ? file.status.st_size : transfer.offset ? *transfer.offset : lseek(file.fd, 0, SEEK_CUR);
  if (length == 0 || from < 0 || transfer.offset.value_or(0) < 0 || (flags & O_ACCMODE) == O_RDONLY) return passes();
  Disk& disk = call.host().disk;
  call.host().traps.before_change(call, file.copy);
  const off_t fits = disk.before_write(file, {from, from + std::min(length, LONG_MAX - from)});
  const bool syncs = (flags & O_DSYNC) != 0 || (transfer.file_flags & (RWF_DSYNC | RWF_SYNC)) != 0;
  if (fits == length && !syncs) return passes_at_once();
  const long result = fits == length ? call.execute() : write_part(call, file, transfer, {from, from + fits});
  return syncs ? disk.sync(call, {disk.volume.begin_flush(file.status.st_ino, ByteRange{from, from + fits})}, result, transfer.fd)
               : returns(result);
}

Outcome write_report(Call& call, const Transfer& transfer) {
  const std::string bytes = transfer.buffers(call.memory).gather(0, kMaxBytesAtOnce);
  call.host().on_report(call.process, bytes);
  return returns_size(bytes.size());
}

Outcome write_file(Call& call, const Transfer& transfer) {
  OpenFile file = call.kernel.descriptors.find(call.process, transfer.fd);
  if (transfer.socket_flags && !S_ISSOCK(file.status.st_mode)) return passes_promptly(call);
  const bool is_file = file.kind == FileKind::volume || file.kind == FileKind::plain;
  if (is_file && call.kernel.host != nullptr && call.host().on_file_write)
    call.host().on_file_write(call.process, file.id(), transfer.buffers(call.memory));
  switch (file.kind) {
    case FileKind::output:
    case FileKind::errors: return write_console(call, file.kind, transfer);
    case FileKind::volume: return write_volume(call, file, transfer);
    case FileKind::report: return write_report(call, transfer);
    case FileKind::control: return call.host().on_control(call, transfer.buffers(call.memory).gather(0, kMaxBytesAtOnce));
    case FileKind::socket: return write_socket(call, std::move(file), transfer);
    case FileKind::stream: return write_stream(call, std::move(file), transfer);
    case FileKind::timer:
    case FileKind::signals: return fails(EINVAL);
    case FileKind::plain:
      if (call.kernel.host == nullptr || !S_ISREG(file.status.st_mode)) return passes_promptly(call);
      call.host().inodes.note_write(file.id());
      return call.host().shared.is_shared(file.status) ? passes_at_once() : passes_promptly(call);
    default: return passes_promptly(call);
  }
}

/// -1 means the file's position.
std::optional<off_t> offset_unless_current(off_t offset) { return offset == -1 ? std::nullopt : std::optional(offset); }

/// The datagrams of a host's socket, one after the other. The first error or wait ends the batch.
Outcome transfer_batch(Call& call, int fd, Ptr<mmsghdr> messages, unsigned count, int flags,
                       Outcome (*one)(Call&, const Transfer&)) {
  unsigned done = 0;
  for (; done < std::min<unsigned>(count, IOV_MAX); ++done) {
    const Ptr<mmsghdr> message = messages + done;
    const Transfer transfer{.fd = fd, .data = message.as<msghdr>(), .socket_flags = done == 0 ? flags : flags | MSG_DONTWAIT};
    const Outcome outcome = catching_errors([&] { return one(call, transfer); });
    if (outcome.result.value_or(-1) < 0) return done == 0 ? outcome : returns(done);
    call.memory.write(message.as<unsigned>(offsetof(mmsghdr, msg_len)), static_cast<unsigned>(*outcome.result));
  }
  return returns(done);
}

/// The kernel moves the messages of any other socket.
Outcome transfer_many(Call& call, int fd, Ptr<mmsghdr> messages, unsigned count, int flags, Direction direction) {
  OpenFile file = call.file(fd);
  if (file.kind == FileKind::socket) {
    Socket& socket = socket_of(call, fd, file);
    if (socket.protocol != Protocol::tcp)
      return transfer_batch(call, fd, messages, count, flags, direction == Direction::read ? read_file : write_file);
    if (const std::optional<Outcome> outcome = check_connection(call, socket, file, direction, flags)) return *outcome;
  }
  const long result = execute_without_waiting(call, file, call.request.with(4, 0));
  const std::int64_t patience = patience_with(call, file, direction, (flags & MSG_DONTWAIT) != 0);
  if (result != -EAGAIN || patience == 0) return returns(result);
  return call.block(wait_for_file(call, std::move(file), direction, patience));
}

}  // namespace

Outcome sys_read(Call& call, int fd, Ptr<char> buffer, size_t count) {
  return read_file(call, {.fd = fd, .data = Single{buffer, count}});
}

Outcome sys_readv(Call& call, int fd, Ptr<iovec> parts, unsigned count) {
  return read_file(call, {.fd = fd, .data = Vector{parts, count}});
}

Outcome sys_pread(Call& call, int fd, Ptr<char> buffer, size_t count, off_t offset) {
  return read_file(call, {.fd = fd, .data = Single{buffer, count}, .offset = offset});
}

Outcome sys_preadv(Call& call, int fd, Ptr<iovec> parts, unsigned count, off_t offset) {
  return read_file(call, {.fd = fd, .data = Vector{parts, count}, .offset = offset});
}

// Only a random device needs the seed.
Outcome preadv_of_program(Call& call, int fd, Ptr<iovec> parts, unsigned count, off_t offset) {
  const bool is_random = call.kernel.descriptors.find(call.process, fd).kind == FileKind::random;
  return is_random ? sys_preadv(call, fd, parts, count, offset) : passes();
}

Outcome sys_preadv2(Call& call, int fd, Ptr<iovec> parts, unsigned count, off_t offset, off_t, int flags) {
  if ((flags & RWF_NOWAIT) != 0) return fails(EOPNOTSUPP);  // whether tmpfs knows it depends on the kernel
  return read_file(call, {.fd = fd, .data = Vector{parts, count}, .offset = offset_unless_current(offset), .file_flags = flags});
}

Outcome sys_recvfrom(Call& call, int fd, Ptr<char> buffer, size_t count, int flags, Ptr<sockaddr> address, Ptr<socklen_t> size) {
  return read_file(
      call, {.fd = fd, .data = Single{buffer, count}, .socket_flags = flags, .peer = {.address = address, .size_field = size}});
}

Outcome sys_recvmsg(Call& call, int fd, Ptr<msghdr> message, int flags) {
  return read_file(call, {.fd = fd, .data = message, .socket_flags = flags});
}

Outcome sys_recvmmsg(Call& call, int fd, Ptr<mmsghdr> messages, unsigned count, int flags, Ptr<timespec>) {
  return transfer_many(call, fd, messages, count, flags, Direction::read);
}

Outcome sys_write(Call& call, int fd, Ptr<char> buffer, size_t count) {
  return write_file(call, {.fd = fd, .data = Single{buffer, count}});
}

Outcome sys_writev(Call& call, int fd, Ptr<iovec> parts, unsigned count) {
  return write_file(call, {.fd = fd, .data = Vector{parts, count}});
}

Outcome sys_pwrite(Call& call, int fd, Ptr<char> buffer, size_t count, off_t offset) {
  return write_file(call, {.fd = fd, .data = Single{buffer, count}, .offset = offset});
}

Outcome sys_pwritev(Call& call, int fd, Ptr<iovec> parts, unsigned count, off_t offset) {
  return write_file(call, {.fd = fd, .data = Vector{parts, count}, .offset = offset});
}

Outcome sys_pwritev2(Call& call, int fd, Ptr<iovec> parts, unsigned count, off_t offset, off_t, int flags) {
  if ((flags & RWF_NOWAIT) != 0) return fails(EOPNOTSUPP);
  return write_file(call, {.fd = fd, .data = Vector{parts, count}, .offset = offset_unless_current(offset), .file_flags = flags});
}

Outcome sys_sendto(Call& call, int fd, Ptr<char> buffer, size_t count, int flags, Ptr<sockaddr> address, socklen_t size) {
  return write_file(call,
                    {.fd = fd, .data = Single{buffer, count}, .socket_flags = flags, .peer = {.address = address, .size = size}});
}

Outcome sys_sendmsg(Call& call, int fd, Ptr<msghdr> message, int flags) {
  return write_file(call, {.fd = fd, .data = message, .socket_flags = flags});
}

Outcome sys_sendmmsg(Call& call, int fd, Ptr<mmsghdr> messages, unsigned count, int flags) {
  return transfer_many(call, fd, messages, count, flags, Direction::write);
}

}  // namespace sim::kernel
