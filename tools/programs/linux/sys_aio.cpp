// The calls of native AIO. async_io.hpp has the model.
#include <sys/mman.h>
#include <sys/syscall.h>

#include "tools/programs/linux/handlers.hpp"
#include "tools/programs/linux/hardware.hpp"
#include "tools/programs/linux/host.hpp"

namespace sim::kernel {

namespace {

Outcome take_events(Call& call, AsyncIo::Context& context, long max_events, Ptr<io_event> events) {
  long count = 0;
  for (; count < max_events && !context.events.empty(); ++count) {
    call.memory.write(events + static_cast<size_t>(count), context.events.front());
    context.events.pop_front();
  }
  return returns(count);
}

}  // namespace

// The id is the address of a ring, in which libaio looks for events. It finds no magic number there, and so asks by a call.
Outcome sys_io_setup(Call& call, unsigned capacity, Ptr<aio_context_t> context) {
  if (capacity == 0 || call.memory.read(context) != 0) return fails(EINVAL);
  const long ring = call.execute(Request::of(SYS_mmap, 0, kPageBytes, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0));
  if (ring < 0) return returns(ring);
  call.memory.write(context, static_cast<aio_context_t>(ring));
  call.host().async_io.add(call.process, static_cast<aio_context_t>(ring));
  return returns(0);
}

Outcome sys_io_destroy(Call& call, aio_context_t context) {
  call.host().async_io.find(call.process, context)->is_destroyed = true;
  call.host().async_io.remove(call.process, context);
  return returns(call.execute(Request::of(SYS_munmap, context, kPageBytes)));
}

Outcome sys_io_submit(Call& call, aio_context_t context, long count, Ptr<Ptr<iocb>> requests) {
  AsyncIo& async_io = call.host().async_io;
  const auto found = async_io.find(call.process, context);
  if (count < 0) return fails(EINVAL);
  for (long done = 0; done < count; ++done) {
    try {
      async_io.submit(call, found, call.memory.read(requests + static_cast<size_t>(done)));
    } catch (const SyscallError& error) {
      return done > 0 ? returns(done) : fails(error.number);
    } catch (const Held&) {
      if (done > 0) call.thread.wait->then = [done](Call&, WaitEnd) { return returns(done); };
      throw;
    }
  }
  return returns(count);
}

Outcome sys_io_getevents(Call& call, aio_context_t context, long min_events, long max_events, Ptr<io_event> events,
                         Ptr<timespec> timeout) {
  const auto found = call.host().async_io.find(call.process, context);
  if (min_events < 0 || min_events > max_events) return fails(EINVAL);
  const std::int64_t span = call.read_timeout(timeout);
  const auto has_enough = [found, min_events] { return found->is_destroyed || std::ssize(found->events) >= min_events; };
  if (has_enough() || span == 0) return take_events(call, *found, max_events, events);
  const auto finish_wait = [=](Call& again, WaitEnd end) {
    if (found->is_destroyed && found->events.empty()) return fails(EINVAL);
    return end == WaitEnd::interrupted && found->events.empty() ? fails(EINTR) : take_events(again, *found, max_events, events);
  };
  return call.block({.deadline = call.kernel.clock.after(span), .condition = has_enough, .then = finish_wait});
}

}  // namespace sim::kernel
