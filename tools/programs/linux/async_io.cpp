#include "tools/programs/linux/async_io.hpp"
#include "tools/programs/linux/host.hpp"

#include <sys/eventfd.h>
#include <sys/uio.h>
#include <unistd.h>

namespace sim::kernel {

std::shared_ptr<AsyncIo::Context> AsyncIo::find(const Process& process, aio_context_t id) const {
  const auto found = contexts_.find({process.id, id});
  if (found == contexts_.end()) fail_with(EINVAL);
  return found->second;
}

void AsyncIo::forget(const Process& process) {
  std::erase_if(contexts_, [&](const auto& entry) { return entry.first.first == process.id; });
}

long AsyncIo::transfer(Call& call, const OpenFile& file, const iocb& request, bool writes) {
  const bool is_vector = request.aio_lio_opcode == IOCB_CMD_PREADV || request.aio_lio_opcode == IOCB_CMD_PWRITEV;
  const Buffers buffers = is_vector ? Buffers(call.memory, Ptr<iovec>{request.aio_buf}, request.aio_nbytes)
                                    : Buffers(call.memory, Ptr<char>{request.aio_buf}, request.aio_nbytes);
  if ((file.flags() & O_ACCMODE) == (writes ? O_RDONLY : O_WRONLY)) fail_with(EBADF);
  if (request.aio_offset < 0) fail_with(EINVAL);
  return *catching_errors([&] {
            if (writes) {
              std::string bytes = buffers.gather(0, buffers.size());
              if (file.kind == FileKind::volume)
                bytes.resize(static_cast<std::size_t>(
                    disk_.before_write(file, {request.aio_offset, request.aio_offset + std::ssize(bytes)})));
              return returns(result_or_errno(pwrite(file.fd, bytes.data(), bytes.size(), request.aio_offset)));
            }
            std::string bytes(buffers.size(), '\0');
            const long size = result_or_errno(pread(file.fd, bytes.data(), bytes.size(), request.aio_offset));
            if (size > 0) buffers.scatter(0, std::string_view(bytes).substr(0, static_cast<std::size_t>(size)));
            return returns(size);
          }).result;
}

void AsyncIo::submit(Call& call, const std::shared_ptr<Context>& context, Ptr<iocb> address) {
  const iocb request = call.memory.read(address);
  const OpenFile file = call.file(static_cast<int>(request.aio_fildes));
  const auto counter = std::make_shared<Fd>();
  if ((request.aio_flags & IOCB_FLAG_RESFD) != 0) *counter = call.file(static_cast<int>(request.aio_resfd)).copy;

  const unsigned opcode = request.aio_lio_opcode;
  const bool reads = opcode == IOCB_CMD_PREAD || opcode == IOCB_CMD_PREADV;
  const bool writes = opcode == IOCB_CMD_PWRITE || opcode == IOCB_CMD_PWRITEV;
  const bool only_syncs = opcode == IOCB_CMD_FSYNC || opcode == IOCB_CMD_FDSYNC;
  if ((!reads && !writes && !only_syncs) || (file.kind != FileKind::volume && file.kind != FileKind::plain)) {
    call.remark_on_limit();
    fail_with(EINVAL);
  }
  if (writes) call.host().shared.note_write(file);
  if (file.kind == FileKind::volume && !reads) call.host().traps.before_change(call, file.copy);
  const long result = only_syncs ? 0 : transfer(call, file, request, writes);
  const auto complete = [context, counter, event = io_event{request.aio_data, address.address, result, 0}](int error) {
    context->events.push_back(event);
    if (error != 0) context->events.back().res = -error;
    if (*counter) eventfd_write(counter->get(), 1);
  };
  const bool is_synchronous = (file.flags() & O_DSYNC) != 0 || (request.aio_rw_flags & (RWF_DSYNC | RWF_SYNC)) != 0;
  if (file.kind == FileKind::volume && (only_syncs || (writes && is_synchronous && result > 0)))
    return disk_.start_sync(disk_.volume.begin_flush(file.status.st_ino), complete);
  complete(0);
}

}  // namespace sim::kernel
