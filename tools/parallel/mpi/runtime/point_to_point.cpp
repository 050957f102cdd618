// Sends, receives and probes.
#include "tools/parallel/mpi/runtime/requests.hpp"

namespace faultline::mpi {

namespace {

Pending request_with(Verb verb, Mode mode, int peer, int tag, MPI_Comm handle) {
  const Comm& comm = comm_of(handle);
  const bool receives = verb == Verb::receive;
  auto request = std::make_shared<Request>();
  request->frame = frame_of({.verb = verb,
                             .mode = mode,
                             .peer = kAny,
                             .rank = static_cast<std::uint32_t>(comm.rank),
                             .tag = kAny,
                             .context = comm.context});
  request->to_nobody = peer == MPI_PROC_NULL;
  if (!request->to_nobody && !(receives && peer == MPI_ANY_SOURCE))
    request->frame.peer = comm.partners()[comm.checked(peer, receives ? "source" : "destination")];
  if (receives && tag == MPI_ANY_TAG) return request;
  if (tag < 0 || tag > kLargestTag) wrong(MPI_ERR_TAG, "tag", tag, "tags go from 0 to " + to_string(kLargestTag));
  request->frame.tag = tag;
  return request;
}

Pending persistent(Pending request) {
  request->persistent = true;
  return request;
}

void exchange(const Pending& out, const Pending& in, MPI_Status* status) {
  start(in);
  // One wait for both, so that a deadlock's report names both.
  start(out);
  await(std::array{in, out}, Mode::all);
  finish(out);
  give_status(status, finish(in));
}

/// A matched probe takes the whole message, and keeps it until the program names a buffer.
struct MessageHandles : Handles<MPI_Message, Request> {
  MessageHandles() : Handles("message", MPI_ERR_ARG) {}
};

void take_message(int source, int tag, MPI_Comm comm, MPI_Message* message, MPI_Status* status) {
  const Pending request = start(request_with(Verb::receive, Mode::plain, source, tag, comm));
  give_status(status, status_of(result_of(request)));
  request->to_nobody ? give(message, MPI_MESSAGE_NO_PROC) : the<MessageHandles>().hand_out(message, request);
}

Pending receive_taken(Buffer buffer, MPI_Message* message) {
  if (*given(message, "the message") == MPI_MESSAGE_NO_PROC) {
    *message = MPI_MESSAGE_NULL;
    return start(receive_of(std::move(buffer), MPI_PROC_NULL, 0, MPI_COMM_SELF));
  }
  Pending request = the<MessageHandles>()[*message];
  the<MessageHandles>().free(message);
  request->made = self().here;
  request->writes = {std::move(buffer)};
  check_written_once(request->writes);
  check_against_loans(request->writes[0], true, request->made);
  return request;
}

}  // namespace

Pending send_of(Buffer buffer, int destination, int tag, MPI_Comm comm, Mode mode) {
  Pending request = request_with(Verb::send, mode, destination, tag, comm);
  request->frame.signature = buffer.signature();
  request->reads.push_back(std::move(buffer));
  return request;
}

Pending receive_of(Buffer buffer, int source, int tag, MPI_Comm comm) {
  Pending request = request_with(Verb::receive, Mode::plain, source, tag, comm);
  request->writes.push_back(std::move(buffer));
  return request;
}

}  // namespace faultline::mpi

using namespace faultline::mpi;

// The blocking, the immediate and the persistent send of one mode. The communicator comes first, for its error handler.
#define SENDS(Blocking, Immediate, mode)                                                                                   \
  int MPI_##Blocking(const void* buffer, int count, MPI_Datatype type, int destination, int tag, MPI_Comm comm) {          \
    return run(HERE, [&] { comm_of(comm), finish(start(send_of({buffer, count, type}, destination, tag, comm, mode))); }); \
  }                                                                                                                        \
  int MPI_##Immediate(const void* buffer, int count, MPI_Datatype type, int destination, int tag, MPI_Comm comm,           \
                      MPI_Request* request) {                                                                              \
    return run(HERE, [&] {                                                                                                 \
      comm_of(comm), hand_out_request(request, start(send_of({buffer, count, type}, destination, tag, comm, mode)));       \
    });                                                                                                                    \
  }                                                                                                                        \
  int MPI_##Blocking##_init(const void* buffer, int count, MPI_Datatype type, int destination, int tag, MPI_Comm comm,     \
                            MPI_Request* request) {                                                                        \
    return run(HERE, [&] {                                                                                                 \
      comm_of(comm), hand_out_request(request, persistent(send_of({buffer, count, type}, destination, tag, comm, mode)));  \
    });                                                                                                                    \
  }
SENDS(Send, Isend, Mode::plain)
SENDS(Ssend, Issend, Mode::synchronous)
SENDS(Bsend, Ibsend, Mode::buffered)
SENDS(Rsend, Irsend, Mode::ready)

int MPI_Recv(void* buffer, int count, MPI_Datatype type, int source, int tag, MPI_Comm comm, MPI_Status* status) {
  return run(HERE, [&] {
    comm_of(comm), give_status(status, finish(start(receive_of({buffer, count, type}, source, tag, comm))));
  });
}

int MPI_Irecv(void* buffer, int count, MPI_Datatype type, int source, int tag, MPI_Comm comm, MPI_Request* request) {
  return run(HERE, [&] { comm_of(comm), hand_out_request(request, start(receive_of({buffer, count, type}, source, tag, comm))); });
}

int MPI_Recv_init(void* buffer, int count, MPI_Datatype type, int source, int tag, MPI_Comm comm, MPI_Request* request) {
  return run(HERE, [&] {
    comm_of(comm), hand_out_request(request, persistent(receive_of({buffer, count, type}, source, tag, comm)));
  });
}

int MPI_Sendrecv(const void* send_buffer, int send_count, MPI_Datatype send_type, int destination, int send_tag, void* buffer,
                 int count, MPI_Datatype type, int source, int tag, MPI_Comm comm, MPI_Status* status) {
  return run(HERE, [&] {
    comm_of(comm);
    const Pending out = send_of({send_buffer, send_count, send_type}, destination, send_tag, comm, Mode::plain);
    const Pending in = receive_of({buffer, count, type}, source, tag, comm);
    if (!out->to_nobody && !in->to_nobody && overlap(out->reads, in->writes))
      throw Mistake{MPI_ERR_BUFFER, "with buffers that overlap; MPI_Sendrecv_replace allows that"};
    exchange(out, in, status);
  });
}

int MPI_Sendrecv_replace(void* buffer, int count, MPI_Datatype type, int destination, int send_tag, int source, int tag,
                         MPI_Comm comm, MPI_Status* status) {
  return run(HERE, [&] {
    comm_of(comm);
    const Pending out = send_of({buffer, count, type}, destination, send_tag, comm, Mode::plain);
    exchange(out, receive_of({buffer, count, type}, source, tag, comm), status);
  });
}

int MPI_Probe(int source, int tag, MPI_Comm comm, MPI_Status* status) {
  return run(
      HERE, [&] { give_status(status, status_of(result_of(start(request_with(Verb::receive, Mode::probe, source, tag, comm))))); });
}

int MPI_Iprobe(int source, int tag, MPI_Comm comm, int* flag, MPI_Status* status) {
  const Poll poll(__func__, source, tag, comm, flag, status);
  if (poll.fails_again()) return failed_poll(flag);
  return run(HERE, [&] {
    const Pending probe = request_with(Verb::receive, Mode::glance, source, tag, comm);
    status_place(status);
    give(flag, poll.has(glance(probe)));
    if (*flag != 0) give_status(status, status_of(*probe->result));
  });
}

int MPI_Mprobe(int source, int tag, MPI_Comm comm, MPI_Message* message, MPI_Status* status) {
  return run(HERE, [&] { take_message(source, tag, comm, message, status); });
}

int MPI_Improbe(int source, int tag, MPI_Comm comm, int* flag, MPI_Message* message, MPI_Status* status) {
  const Poll poll(__func__, source, tag, comm, flag, status);
  if (poll.fails_again()) return failed_poll(flag);
  return run(HERE, [&] {
    give(flag, poll.has(glance(request_with(Verb::receive, Mode::glance, source, tag, comm))));
    if (*flag != 0) take_message(source, tag, comm, message, status);
  });
}

int MPI_Mrecv(void* buffer, int count, MPI_Datatype type, MPI_Message* message, MPI_Status* status) {
  return run(HERE, [&] { give_status(status, finish(receive_taken({buffer, count, type}, message))); });
}

int MPI_Imrecv(void* buffer, int count, MPI_Datatype type, MPI_Message* message, MPI_Request* request) {
  return run(HERE, [&] { hand_out_request(request, receive_taken({buffer, count, type}, message)); });
}

int MPI_Buffer_attach(void* buffer, int size) {
  return run(HERE, [&] {
    Attached& attached = the<Attached>();
    if (attached.address != nullptr) throw Mistake{MPI_ERR_BUFFER, "while a buffer is attached"};
    attached.address = given(buffer, "the buffer", not_negative(size, "size"));
    attached.size = size;
    const Buffer room(buffer, size, MPI_BYTE);
    check_against_loans(room, true, self().here);
    attached.loan.emplace(room, true, self().here);
  });
}

int MPI_Buffer_detach(void* address, int* size) {
  return run(HERE, [&] {
    Attached& attached = the<Attached>();
    for (std::int64_t ns = 1000; attached.used > 0; ns *= 2) block(frame_of({.verb = Verb::sleep, .amount = ns}));
    attached.loan.reset();
    give(static_cast<void**>(address), std::exchange(attached.address, nullptr));
    give(size, std::exchange(attached.size, 0));
  });
}
