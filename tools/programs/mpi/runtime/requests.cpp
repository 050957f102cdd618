// The life of a request, and the functions that wait and test.
#include "tools/programs/mpi/runtime/requests.hpp"

#include "tools/programs/mpi/runtime/threads.hpp"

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
RequestHandles& requests() { return the<RequestHandles>(); }

constexpr MPI_Status kEmptyStatus{MPI_ANY_SOURCE, MPI_ANY_TAG, MPI_SUCCESS, 0, 0};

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

/// Whether a poll may fail without asking the node.
bool poll_is_free() {
  const bool free = self().free_polls > 0 && self().outbox.size() <= sizeof(std::uint64_t);
  if (free) --self().free_polls;
  return free;
}

/// The program's array of requests. Null and inactive ones are nullptr.
class Awaited {
 public:
  /// `several`: the call has a status for each request, which then takes that one's error.
  Awaited(int count, MPI_Request* handles, Mode mode, bool several = false)
      : handles_(given(handles, "the requests", not_negative(count, "count", MPI_ERR_COUNT))), several_(several) {
    list_.reserve(count);
    for (int i = 0; i < count; ++i) {
      list_.push_back(handles[i] == MPI_REQUEST_NULL ? nullptr : requests()[handles[i]]);
      if (list_.back() && !list_.back()->active) list_.back().reset();
    }
    std::vector<MPI_Request> sorted(handles, handles + count);
    std::erase(sorted, MPI_REQUEST_NULL);
    std::sort(sorted.begin(), sorted.end());
    if (std::adjacent_find(sorted.begin(), sorted.end()) != sorted.end()) throw Mistake{MPI_ERR_REQUEST, "with one request twice"};
    await(list_, mode);
  }

  bool all(MPI_Status* place) {
    MPI_Status* statuses = status_place(place, static_cast<int>(list_.size()));
    if (std::any_of(list_.begin(), list_.end(), [](const Pending& it) { return it && !it->result; })) return false;
    for (int i = 0; i < std::ssize(list_); ++i) retire(i, statuses == nullptr ? nullptr : statuses + i);
    throw_first_mistake();
    return true;
  }
  bool any(int* index, MPI_Status* place) {
    MPI_Status* status = status_place(place);
    const std::vector<int> found = complete();
    give(index, found.empty() ? MPI_UNDEFINED : found[(self().luck = sim::digest_of(self().luck)) % found.size()]);
    if (!found.empty()) retire(*index, status);
    if (none() && status != nullptr) *status = kEmptyStatus;
    return !found.empty() || none();
  }
  bool some(int* count, int* indices, MPI_Status* place) {
    MPI_Status* statuses = status_place(place, static_cast<int>(list_.size()));
    const std::vector<int> found = complete();
    give(count, none() ? MPI_UNDEFINED : std::ssize(found));
    for (int i = 0; i < *count; ++i)
      retire(given(indices, "the indices")[i] = found[i], statuses == nullptr ? nullptr : statuses + i);
    throw_first_mistake();
    return *count != 0;
  }

 private:
  bool none() const { return std::count(list_.begin(), list_.end(), nullptr) == std::ssize(list_); }
  std::vector<int> complete() const {
    std::vector<int> out;
    for (int i = 0; i < std::ssize(list_); ++i) {
      if (list_[i] && list_[i]->result) out.push_back(i);
    }
    return out;
  }
  void retire(int i, MPI_Status* to) {
    if (list_[i]) list_[i]->active = false;
    if (list_[i] && !list_[i]->persistent) requests().free(handles_ + i);
    MPI_Status status = kEmptyStatus;
    try {
      if (list_[i]) status = settle(*list_[i]);
    } catch (const Mistake& mistake) {
      if (!several_) throw;
      status = *list_[i]->status;
      status.MPI_ERROR = mistake.code;
      if (!failed_) failed_.emplace(mistake, list_[i]->comm);
    }
    if (to != nullptr) *to = status;
  }
  // MPI 3.1, 3.7.5.
  void throw_first_mistake() {
    if (!failed_) return;
    self().comm = failed_->second;
    throw Mistake{MPI_ERR_IN_STATUS, failed_->first.text, failed_->first.promise};
  }

  MPI_Request* handles_;
  bool several_;
  std::vector<Pending> list_;
  std::optional<std::pair<Mistake, std::shared_ptr<Comm>>> failed_;
};

void restart(MPI_Request handle) {
  const Pending request = requests()[handle];
  if (!request->persistent || request->active)
    throw Mistake{MPI_ERR_REQUEST, "with the request of " + request->made.text() + ", which is active"};
  lend_buffers(*start(request));
}

}  // namespace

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
    if (open(request)) wait.numbers.push_back(request->frame.request);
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

void complete(Frame done) {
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
  if (status_place(to) != nullptr) *to = status;
}

}  // namespace faultline::mpi

using namespace faultline::mpi;

int MPI_Wait(MPI_Request* request, MPI_Status* status) {
  return run(HERE, [&] { Awaited(1, request, Mode::all).all(status); });
}

int MPI_Waitall(int count, MPI_Request list[], MPI_Status* statuses) {
  return run(HERE, [&] { Awaited(count, list, Mode::all, true).all(statuses); });
}

int MPI_Waitany(int count, MPI_Request list[], int* index, MPI_Status* status) {
  return run(HERE, [&] { Awaited(count, list, Mode::any).any(index, status); });
}

int MPI_Waitsome(int count, MPI_Request list[], int* completed, int indices[], MPI_Status* statuses) {
  return run(HERE, [&] { Awaited(count, list, Mode::any, true).some(completed, indices, statuses); });
}

int MPI_Test(MPI_Request* request, int* flag, MPI_Status* status) {
  const Poll poll = Poll(__func__, flag, status).of(1, request);
  if (poll.fails_again()) return failed_poll(flag);
  return run(HERE, [&] { give(flag, poll.has(Awaited(1, request, Mode::poll_all).all(status))); });
}

int MPI_Testall(int count, MPI_Request list[], int* flag, MPI_Status* statuses) {
  const Poll poll = Poll(__func__, flag, statuses).of(count, list);
  if (poll.fails_again()) return failed_poll(flag);
  return run(HERE, [&] {
    give(flag, 1);  // also if a request has failed
    give(flag, poll.has(Awaited(count, list, Mode::poll_all, true).all(statuses)));
  });
}

int MPI_Testany(int count, MPI_Request list[], int* index, int* flag, MPI_Status* status) {
  const Poll poll = Poll(__func__, index, flag, status).of(count, list);
  if (poll.fails_again()) {
    *index = MPI_UNDEFINED;
    return failed_poll(flag);
  }
  return run(HERE, [&] { give(flag, poll.has(Awaited(count, list, Mode::poll_any).any(index, status))); });
}

int MPI_Testsome(int count, MPI_Request list[], int* completed, int indices[], MPI_Status* statuses) {
  const Poll poll = Poll(__func__, completed, statuses).of(count, list);
  if (poll.fails_again()) return failed_poll(completed);
  return run(HERE, [&] { poll.has(Awaited(count, list, Mode::poll_any, true).some(completed, indices, statuses)); });
}

int MPI_Request_get_status(MPI_Request handle, int* flag, MPI_Status* status) {
  const Poll poll(__func__, handle, flag, status);
  if (poll.fails_again()) return failed_poll(flag);
  return run(HERE, [&] {
    const Pending request = handle == MPI_REQUEST_NULL ? nullptr : requests()[handle];
    const bool active = request && request->active;
    if (active) await({&request, 1}, Mode::poll_all);
    give(flag, poll.has(!active || request->result));
    give_status(status, active && request->result ? settle(*request) : kEmptyStatus);
  });
}

int MPI_Request_free(MPI_Request* handle) {
  return run(HERE, [&] {
    const Pending request = requests()[*given(handle, "the request")];
    if (request->frame.verb == Verb::collective || request->frame.verb == Verb::ask)
      throw Mistake{MPI_ERR_REQUEST, "with the request of " + request->made.text() + ", which only a wait or a test may end"};
    requests().free(handle);
    request->abandoned = true;
    request->checksums.reset();  // the program may learn of its end in another way
    request->loans.clear();
    if (request->active && request->result) settle(*request);
  });
}

int MPI_Start(MPI_Request* request) {
  return run(HERE, [&] { restart(*given(request, "the request")); });
}

int MPI_Startall(int count, MPI_Request list[]) {
  return run(HERE,
             [&] { std::for_each_n(given(list, "the requests", count), not_negative(count, "count", MPI_ERR_COUNT), restart); });
}

int MPI_Cancel(MPI_Request* handle) {
  return run(HERE, [&] {
    const Pending request = requests()[*given(handle, "the request")];
    if (request->frame.verb == Verb::collective) throw Mistake{MPI_ERR_REQUEST, "with the request of a collective"};
    if (request->active && !request->result) post({{.verb = Verb::cancel, .request = request->frame.request}});
  });
}

int MPI_Test_cancelled(const MPI_Status* status, int* flag) {
  return run(HERE, [&] { give(flag, given(status, "the status")->faultline_cancelled); });
}
