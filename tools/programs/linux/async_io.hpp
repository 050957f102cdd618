// AsyncIo: the contexts of Linux's native AIO. A request is carried out when it is submitted. Only its sync takes time.
#pragma once

#include <linux/aio_abi.h>

#include <deque>
#include <map>
#include <memory>

#include "tools/programs/linux/disk.hpp"

namespace sim::kernel {

class AsyncIo {
 public:
  struct Context {
    std::deque<io_event> events;
    bool is_destroyed = false;  ///< this ends the waits for its events
  };

  explicit AsyncIo(Disk& disk) : disk_(disk) {}

  void add(const Process& process, aio_context_t id) { contexts_[{process.id, id}] = std::make_shared<Context>(); }
  /// It fails with EINVAL.
  std::shared_ptr<Context> find(const Process& process, aio_context_t id) const;
  void remove(const Process& process, aio_context_t id) { contexts_.erase({process.id, id}); }
  void forget(const Process& process);
  void clear() { contexts_.clear(); }

  /// It fails if Linux would not accept the request.
  void submit(Call& call, const std::shared_ptr<Context>& context, Ptr<iocb> address);

 private:
  long transfer(Call& call, const OpenFile& file, const iocb& request, bool writes);

  Disk& disk_;
  std::map<std::pair<long, aio_context_t>, std::shared_ptr<Context>> contexts_;  // by process
};

}  // namespace sim::kernel
