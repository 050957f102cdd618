// Reads and writes of files. Each is carried out in the call that begins it, and a collective one ends with a barrier.
#include <unistd.h>

#include <cerrno>

#include "tools/parallel/mpi/runtime/files.hpp"
#include "tools/parallel/mpi/runtime/threads.hpp"

namespace faultline::mpi {

namespace {

enum class Pointer { given, own, shared, ordered };

struct Transfer {
  MPI_File file;
  bool writes;  // the file
  Pointer pointer;
  MPI_Offset offset;
  const void* address;
  int count;
  MPI_Datatype type;
};

void check_allowed(const File& file, const Transfer& call, const Buffer& buffer) {
  if ((file.mode & (call.writes ? MPI_MODE_RDONLY : MPI_MODE_WRONLY)) != 0) {
    throw Mistake{call.writes ? MPI_ERR_READ_ONLY : MPI_ERR_ACCESS,
                  std::string("with a file that was opened with ") + (call.writes ? "MPI_MODE_RDONLY" : "MPI_MODE_WRONLY")};
  }
  if ((file.mode & MPI_MODE_SEQUENTIAL) != 0 && call.pointer < Pointer::shared)
    throw Mistake{MPI_ERR_UNSUPPORTED_OPERATION, "with a file of MPI_MODE_SEQUENTIAL, which has only the shared pointer"};
  if (call.offset < 0) wrong(MPI_ERR_ARG, "offset", call.offset, "it must not be negative");
  const std::string text =
      "with " + buffer.signature().text() + ", but the etype of the view is " + file.etype->signature(file.etype->size).text();
  if (buffer.bytes() % file.etype->size != 0) throw Mistake{MPI_ERR_TYPE, text, Promise::types_match};
  const auto untyped = [](const Type& type) { return type.only != nullptr && type.only->handle == MPI_BYTE; };
  if (!untyped(*file.etype) && !untyped(*buffer.type) && !file.etype->signature(buffer.bytes()).fits(buffer.signature()))
    report(Promise::types_match, "calls " + self().here.text() + " " + text);
}

/// The ranks take their parts of the shared pointer in their order.
MPI_Offset take_in_order(File& file, MPI_Offset length) {
  const auto words = [](MPI_Offset number) {
    return std::vector{static_cast<int>(number >> 31), static_cast<int>(number & INT32_MAX)};
  };
  const auto number = [](const std::vector<int>& of) { return of.size() == 2 ? MPI_Offset{of[0]} << 31 | of[1] : 0; };
  MPI_Offset before = 0;
  MPI_Offset total = 0;
  const auto lengths = share(*file.comm, words(length));
  for (int rank = 0; rank < std::ssize(lengths); ++rank) {
    if (rank == file.comm->rank) before = total;
    total += number(lengths[rank]);
  }
  return before + number(share(*file.comm, words(file.comm->rank == 0 ? file.move_shared(total, false) : 0))[0]);
}

MPI_Offset take_offset(File& file, const Transfer& call, MPI_Offset length) {
  switch (call.pointer) {
    case Pointer::given: return call.offset;
    case Pointer::own: return std::exchange(file.position, file.position + length);
    case Pointer::shared: return file.move_shared(length, false);
    case Pointer::ordered: break;
  }
  return take_in_order(file, length);
}

/// Returns the number of bytes, which is less than all only at the end of a file that is read.
MPI_Aint copy_ranges(const File& file, const Ranges& ranges, char* data, bool writes) {
  MPI_Aint done = 0;
  for (Range rest : ranges) {
    while (rest.bytes() > 0) {
      const ssize_t more = writes ? pwrite(file.descriptor, data + done, rest.bytes(), rest.begin)
                                  : pread(file.descriptor, data + done, rest.bytes(), rest.begin);
      if (more < 0 && errno != EINTR) throw_io_error(errno, file.path);
      if (more == 0) return done;
      done += std::max<ssize_t>(more, 0);
      rest.begin += std::max<ssize_t>(more, 0);
    }
  }
  return done;
}

/// Returns a request that needs no answer of the node. What it has read reaches the buffer when it is completed.
Pending transfer(const Transfer& call) {
  File& file = file_of(call.file);
  const Buffer buffer(call.address, call.count, call.type);
  check_allowed(file, call, buffer);
  if (!call.writes) check_written_once({buffer});
  check_against_loans(buffer, !call.writes, self().here);
  const Ranges ranges = file.ranges_of(take_offset(file, call, buffer.bytes() / file.etype->size), buffer.bytes());
  const Question question{.topic = Topic::file_access, .exclusive = call.writes};
  finish(start(question_to(*file.comm, 0, question, "to order its access to the file", file.atomic ? Ranges() : ranges)));
  std::string data = call.writes ? buffer.pack() : std::string(buffer.bytes(), '\0');
  data.resize(copy_ranges(file, ranges, data.data(), call.writes));
  Pending request = completed_request(std::ssize(data));
  (call.writes ? request->reads : request->writes) = {buffer};
  if (call.writes) note_thread_access(buffer, false);
  if (!call.writes) request->result->pieces = {Bytes(std::move(data))};
  return request;
}

Pending transfer_together(const Transfer& call) {
  const Pending alone = transfer(call);
  Pending request = start_barrier(*file_of(call.file).comm);
  request->reads = alone->reads;
  request->writes = alone->writes;
  request->transferred = std::make_unique<Frame>(*alone->result);
  return request;
}

void begin_split(const Transfer& call) {
  File& file = file_of(call.file);
  if (file.split) throw Mistake{MPI_ERR_OTHER, "before the end of " + file.split->made.text()};
  file.split = transfer_together(call);
  lend_buffers(*file.split);
}

void end_split(MPI_File handle, MPI_Status* status) {
  File& file = file_of(handle);
  std::string begin = self().here.function;
  begin.replace(begin.rfind("end"), 3, "begin");
  if (!file.split || file.split->made.function != begin) throw Mistake{MPI_ERR_OTHER, "without " + begin};
  give_status(status, finish(std::exchange(file.split, nullptr)));
}

}  // namespace

}  // namespace faultline::mpi

using namespace faultline::mpi;

// The forms of a read or a write. `call` is its Transfer, and the parameters follow.
#define BLOCKING(name, begin, call, ...)                                 \
  int MPI_File_##name(MPI_File file, __VA_ARGS__, MPI_Status* status) {  \
    return run(HERE, [&] { give_status(status, finish(begin(call))); }); \
  }
#define IMMEDIATE(name, begin, call, ...)                                  \
  int MPI_File_i##name(MPI_File file, __VA_ARGS__, MPI_Request* request) { \
    return run(HERE, [&] { hand_out_request(request, begin(call)); });     \
  }
#define SPLIT(name, Address, call, ...)                                   \
  int MPI_File_##name##_begin(MPI_File file, __VA_ARGS__) {               \
    return run(HERE, [&] { begin_split(call); });                         \
  }                                                                       \
  int MPI_File_##name##_end(MPI_File file, Address, MPI_Status* status) { \
    return run(HERE, [&] { end_split(file, status); });                   \
  }
#define CALL(writes, pointer, offset) (Transfer{file, writes, Pointer::pointer, offset, address, count, type})
#define DATA(Address) Address address, int count, MPI_Datatype type

// clang-format off
#define TRANSFERS(verb, writes, Address) \
  BLOCKING(verb, transfer, CALL(writes, own, 0), DATA(Address)) \
  IMMEDIATE(verb, transfer, CALL(writes, own, 0), DATA(Address)) \
  BLOCKING(verb##_all, transfer_together, CALL(writes, own, 0), DATA(Address)) \
  IMMEDIATE(verb##_all, transfer_together, CALL(writes, own, 0), DATA(Address)) \
  SPLIT(verb##_all, Address, CALL(writes, own, 0), DATA(Address)) \
  BLOCKING(verb##_at, transfer, CALL(writes, given, offset), MPI_Offset offset, DATA(Address)) \
  IMMEDIATE(verb##_at, transfer, CALL(writes, given, offset), MPI_Offset offset, DATA(Address)) \
  BLOCKING(verb##_at_all, transfer_together, CALL(writes, given, offset), MPI_Offset offset, DATA(Address)) \
  IMMEDIATE(verb##_at_all, transfer_together, CALL(writes, given, offset), MPI_Offset offset, DATA(Address)) \
  SPLIT(verb##_at_all, Address, CALL(writes, given, offset), MPI_Offset offset, DATA(Address)) \
  BLOCKING(verb##_shared, transfer, CALL(writes, shared, 0), DATA(Address)) \
  IMMEDIATE(verb##_shared, transfer, CALL(writes, shared, 0), DATA(Address)) \
  BLOCKING(verb##_ordered, transfer_together, CALL(writes, ordered, 0), DATA(Address)) \
  SPLIT(verb##_ordered, Address, CALL(writes, ordered, 0), DATA(Address))
TRANSFERS(read, false, void*)
TRANSFERS(write, true, const void*)
// clang-format on
