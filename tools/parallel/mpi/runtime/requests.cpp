// The life of a request.
#include "tools/parallel/mpi/runtime/requests.hpp"

#include "tools/parallel/mpi/runtime/fold_offer.hpp"
#include "tools/parallel/mpi/runtime/threads.hpp"

// mpi.h sets it in each program. In one that was built against an earlier mpi.h, MPI_STATUS_IGNORE is the null pointer.
extern "C" {
int faultline_mpi_null_is_no_status = 0;
}

namespace faultline::mpi {

namespace {

/// The requests that the node has, by number.
using AtNode = std::map<std::uint32_t, Pending>;

struct RequestHandles : Handles<MPI_Request, Request> {
  RequestHandles() : Handles("request", MPI_ERR_REQUEST) {}
};

MPI_Aint attached_bytes(const Request& request) {
  return request.frame.mode == Mode::buffered ? static_cast<MPI_Aint>(request.frame.signature.bytes) + MPI_BSEND_OVERHEAD : 0;
}

std::uint64_t checksum_of(const std::vector<Buffer>& buffers) {
  sim::Digest digest;
  for (const Buffer& buffer : buffers) digest.add(buffer.checksum());
  return digest.value();
}

void check_buffers(const Request& request) {
  if (!request.checksums) return;
  const bool read = request.checksums->first != checksum_of(request.reads);
  if (!read && request.checksums->second == checksum_of(request.writes)) return;
  report(Promise::buffers_untouched, std::string("changes the ") + (read ? "send" : "receive") + " buffer of " +
                                         request.made.text() + " before " + self().here.text() + " completes the request" +
                                         (read ? "" : ", or another receive writes to it"));
}

void check_message(const Request& request) {
  const Frame& message = *request.result;
  const Buffer& buffer = request.writes[0];
  const bool too_long = message.signature.bytes > static_cast<std::uint64_t>(buffer.bytes());
  if (!too_long && buffer.type->signature(static_cast<MPI_Aint>(message.signature.bytes)).fits(message.signature)) return;
  const std::string sent = "rank " + to_string(message.peer) + " sends " + message.signature.text() + " in " + message.function +
                           site_mark(message.site);
  if (!too_long)
    return report(Promise::types_match, "expects " + buffer.signature().text() + " in " + request.made.text() + ", but " + sent);
  const std::string of = request.made.site == self().here.site ? "" : "for " + request.made.text() + " ";
  throw Mistake{MPI_ERR_TRUNCATE, of + "with room for " + buffer.signature().text() + ", but " + sent, Promise::types_match};
}

void write_result(const Request& request, const Buffer& buffer, std::string_view data) {
  buffer.unpack(data);
  if (!instrumented() && exposure_in(buffer.bounds()) == nullptr) return;
  const Buffer written(buffer.base, std::min<MPI_Aint>(buffer.count, std::ssize(data) / std::max<MPI_Aint>(buffer.type->size, 1)),
                       buffer.type);
  if (request.loans.empty()) use_buffer(written, true, request.made);
  if (!request.abandoned) note_thread_access(written, true);
  for (const Range& part : buffer.parts(std::ssize(data))) note_written(part);
}

/// Whether a poll may fail without asking the node.
bool poll_is_free() {
  const bool free = self().free_polls > 0 && self().outbox.size() <= sizeof(std::uint64_t);
  if (free) --self().free_polls;
  return free;
}

}  // namespace

Handles<MPI_Request, Request>& requests() { return the<RequestHandles>(); }

// The data reaches the program's buffers only now, so a program that reads them too early sees the old values.
MPI_Status settle(Request& request) {
  if (request.status) return *request.status;
  const Frame& result = request.transferred ? *request.transferred : *request.result;
  const bool receives = request.frame.verb == Verb::receive && result.mode != Mode::cancelled;
  request.status = receives ? status_of(result) : kEmptyStatus;
  request.status->faultline_cancelled = result.mode == Mode::cancelled ? 1 : 0;
  if (!receives) request.status->faultline_bytes = static_cast<MPI_Count>(result.signature.bytes);
  self().comm = request.comm;
  learn(request.result->clock);
  check_buffers(request);
  for (std::size_t i = 0; i < std::min(request.writes.size(), result.pieces.size()); ++i)
    write_result(request, request.writes[i], result.pieces[i].view());
  request.loans.clear();
  if (receives && !request.to_nobody) check_message(request);
  for (std::size_t i = 0; request.frame.kind == Kind::neighbors && i < result.pieces.size(); ++i) {
    if (std::cmp_equal(result.pieces[i].size(), request.writes[i].bytes())) continue;
    report(Promise::types_match, "expects " + request.writes[i].signature().text() + " in " + request.made.text() +
                                     ", but a neighbour sends " + to_string(result.pieces[i].size()) + " bytes");
  }
  return *request.status;
}

Pending start(Pending request) {
  static std::uint32_t next = 0;
  request->active = true;
  request->status.reset();
  request->result.reset();
  if (request->to_nobody) {
    request->result = {{.rank = static_cast<std::uint32_t>(MPI_PROC_NULL), .tag = static_cast<std::uint32_t>(MPI_ANY_TAG)}};
    return request;
  }
  check_written_once(request->writes);
  charge_work();
  Attached& attached = the<Attached>();
  if (const MPI_Aint needed = attached_bytes(*request); needed > attached.size - attached.used) {
    throw Mistake{MPI_ERR_BUFFER, "and needs " + to_string(needed) + " bytes of the attached buffer, which has " +
                                      to_string(attached.size - attached.used) + " free"};
  }
  attached.used += attached_bytes(*request);
  Frame& frame = request->frame;
  if (!request->unanswered) frame.request = next = next == kAny ? 1 : next + 1;
  notice_stores();
  for (const Buffer& buffer : request->writes) check_against_loans(buffer, true, self().here);
  for (const Buffer& buffer : request->reads) {
    check_against_loans(buffer, false, self().here);
    use_buffer(buffer, false, request->made);
    note_thread_access(buffer, false);
    frame.pieces.emplace_back(buffer.pack());
  }
  frame.clock = stamp();
  post(frame);
  frame.pieces.clear();
  if (request->unanswered) {
    request->result.emplace();
    return request;
  }
  the<AtNode>()[frame.request] = request;
  if (frame.mode != Mode::buffered) return request;
  // A buffered send is complete at once. Its copy holds the room until the message has left.
  auto copy = std::make_shared<Request>(Request{.frame = frame});
  the<AtNode>()[frame.request] = std::move(copy);
  request->result.emplace();
  return request;
}

Pending completed_request(MPI_Count bytes) {
  auto request = std::make_shared<Request>();
  request->frame.verb = Verb::ask;
  request->active = true;
  request->result.emplace().signature.bytes = bytes;
  return request;
}

void await(std::span<const Pending> list, Mode mode) {
  const bool any = mode == Mode::any || mode == Mode::poll_any;
  const auto open = [](const Pending& it) { return it && !it->result; };
  const auto over = [&] {
    return (any && std::any_of(list.begin(), list.end(), [](const Pending& it) { return it && it->result; })) ||
           std::none_of(list.begin(), list.end(), open);
  };
  if (over() || (mode >= Mode::poll_all && poll_is_free())) return;
  charge_work();
  if (over()) return;
  if (mode < Mode::poll_all && waits_among_threads()) return await_among_threads(list, mode);
  Frame wait = frame_of({.verb = Verb::wait, .mode = mode});
  wait.text = remark_on_threads();
  wait.numbers.reserve(list.size());
  for (const Pending& request : list) {
    if (!open(request)) continue;
    wait.numbers.push_back(request->frame.request);
    if (request->reduction && wait.pieces.empty()) offer_fold(wait, request->frame.request, *request->reduction);
  }
  block(wait);
}

void poll_for_nothing() { await(std::array{std::make_shared<Request>()}, Mode::poll_all); }

bool Poll::fails_again() const {
  const auto& vain = self().vain_polls;
  return std::find(vain.begin(), vain.end(), key_) != vain.end() && poll_is_free();
}

bool Poll::has(bool succeeded) const {
  auto& vain = self().vain_polls;
  // The level must be checked for each thread.
  if (succeeded || others_can_run() || std::find(vain.begin(), vain.end(), key_) != vain.end()) return succeeded;
  std::shift_right(vain.begin(), vain.end(), 1);
  vain.front() = key_;
  return false;
}

void complete(Frame&& done) {
  const auto it = the<AtNode>().find(done.request);
  if (it == the<AtNode>().end()) return;
  Request& request = *it->second;
  request.result = std::move(done);
  the<Attached>().used -= attached_bytes(request);
  if (request.abandoned) settle(request);
  the<AtNode>().erase(it);
}

Bytes fold_for(std::uint32_t request, std::string_view left, std::string_view right) {
  return Bytes(the<AtNode>().at(request)->reduction->apply(left, right));
}

MPI_Status status_of(const Frame& result) {
  return {static_cast<int>(result.rank), static_cast<int>(result.tag), MPI_SUCCESS, 0,
          static_cast<MPI_Count>(result.signature.bytes)};
}

Frame result_of(const Pending& request) {
  await({&request, 1}, Mode::all);
  learn(request->result->clock);
  return *request->result;
}

MPI_Status finish(const Pending& request) {
  await({&request, 1}, Mode::all);
  return settle(*request);
}

void finish_all(const std::vector<Pending>& list) {
  await(list, Mode::all);
  for (const Pending& request : list) settle(*request);
}

bool glance(const Pending& request) {
  if (!request->to_nobody && poll_is_free()) return false;
  start(request);
  await({&request, 1}, Mode::poll_all);
  the<AtNode>().erase(request->frame.request);
  return request->result.has_value();
}

void lend_buffers(Request& request) {
  if (request.to_nobody) return;
  if (instrumented()) not_checked("a free or delete of an open request's buffer", "it is seen only if it changes the buffer");
  if (!instrumented() && !request.writes.empty())
    not_checked("loads from an open request's buffer", "build with `simulate cc --instrument`");
  request.checksums = {checksum_of(request.reads), checksum_of(request.writes)};
  request.loans.reserve(request.reads.size() + request.writes.size());
  for (const Buffer& buffer : request.writes) request.loans.emplace_back(buffer, true, request.made);
  for (const Buffer& buffer : request.reads) request.loans.emplace_back(buffer, false, request.made);
}

void hand_out_request(MPI_Request* to, const Pending& request) {
  requests().hand_out(to, request);
  if (request->active) lend_buffers(*request);
}

void report_open_requests() { requests().report_leaks(Promise::requests_complete); }

MPI_Status* status_place(MPI_Status* status, int count) {
  if (status == nullptr && count > 0 && faultline_mpi_null_is_no_status != 0 && !self().null_ignores_status) {
    throw Mistake{
        MPI_ERR_ARG,
        "with a null pointer for the status; that stands for MPI_STATUS_IGNORE only in some libraries, as with --library open-mpi"};
  }
  return status == MPI_STATUS_IGNORE ? nullptr : status;
}

void give_status(MPI_Status* to, const MPI_Status& status) {
  if (status_place(to) != nullptr) give(to, status);
}

}  // namespace faultline::mpi
