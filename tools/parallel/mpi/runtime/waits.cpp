// The functions that wait for requests, test them, and start or free them.
#include "tools/parallel/mpi/runtime/requests.hpp"

namespace faultline::mpi {

namespace {

/// The program's array of requests. Null and inactive ones are nullptr.
class Awaited {
 public:
  /// `several`: the call has a status for each request, which then takes that one's error.
  Awaited(int count, MPI_Request* handles, Mode mode, bool several = false)
      : handles_(to_read(handles, "the requests", not_negative(count, "count", MPI_ERR_COUNT))), several_(several) {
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
    if (none() && status != nullptr) give(status, kEmptyStatus);
    return !found.empty() || none();
  }
  bool some(int* count, int* indices, MPI_Status* place) {
    MPI_Status* statuses = status_place(place, static_cast<int>(list_.size()));
    const std::vector<int> found = complete();
    give(count, none() ? MPI_UNDEFINED : std::ssize(found));
    std::copy(found.begin(), found.end(), to_write(indices, "the indices", *count));
    for (int i = 0; i < *count; ++i) retire(found[i], statuses == nullptr ? nullptr : statuses + i);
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
    if (to != nullptr) give(to, status);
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
  return run(HERE, [&] { restart(*to_read(request, "the request")); });
}

int MPI_Startall(int count, MPI_Request list[]) {
  return run(HERE,
             [&] { std::for_each_n(to_read(list, "the requests", count), not_negative(count, "count", MPI_ERR_COUNT), restart); });
}

int MPI_Cancel(MPI_Request* handle) {
  return run(HERE, [&] {
    const Pending request = requests()[*to_read(handle, "the request")];
    if (request->frame.verb == Verb::collective) throw Mistake{MPI_ERR_REQUEST, "with the request of a collective"};
    if (request->active && !request->result) post({{.verb = Verb::cancel, .request = request->frame.request}});
  });
}

int MPI_Test_cancelled(const MPI_Status* status, int* flag) {
  return run(HERE, [&] { give(flag, to_read(status, "the status")->faultline_cancelled); });
}
