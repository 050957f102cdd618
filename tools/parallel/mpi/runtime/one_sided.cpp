// The origin's side of puts, gets and accumulations.
#include "tools/parallel/mpi/runtime/windows.hpp"

namespace faultline::mpi {

namespace {

/// The arguments that name the memory of the target.
struct Remote {
  int rank;
  MPI_Aint displacement;
  int count;
  MPI_Datatype type;
  MPI_Win window;
};

/// One call, while it is put together.
class OneSided {
 public:
  OneSided(Topic topic, const Remote& remote)
      : window_(window_of(remote.window)), remote_(remote), layout_(layout_of(remote)), question_{.topic = topic} {
    if (remote.rank != MPI_PROC_NULL) window_.checked_target(remote.rank);
  }

  OneSided& giving(const void* address, int count, MPI_Datatype type) {
    reads_.emplace_back(address, count, type);
    check_fit(reads_.back(), "origin", layout_, "target");
    return *this;
  }
  OneSided& taking(void* address, int count, MPI_Datatype type) {
    writes_.emplace_back(address, count, type);
    check_fit(layout_, "target", writes_.back(), question_.topic == Topic::get ? "origin" : "result");
    return *this;
  }

  /// After the buffers.
  OneSided& with(MPI_Op op) {
    if (ops()[op]->function != nullptr)
      throw Mistake{MPI_ERR_OP, "with an operator of its own, but only predefined ones are allowed"};
    if (op == MPI_NO_OP && writes_.empty()) throw Mistake{MPI_ERR_OP, "with MPI_NO_OP, which is only for calls that fetch"};
    question_.op = op;
    if (atomic() && op != MPI_REPLACE && op != MPI_NO_OP) static_cast<void>(Reduction(op, question_.basic));
    return *this;
  }
  OneSided& swapping() {
    atomic();
    const Basic& basic = *layout_.type->only;
    if (!basic.fold(Fold::band, nullptr, nullptr, 0) && !basic.fold(Fold::land, nullptr, nullptr, 0))
      throw Mistake{MPI_ERR_TYPE, std::string("with ") + basic.name + ", but only integers, logical values and bytes are allowed"};
    return *this;
  }

  /// `handle`: of a call that gives a request.
  void begin(std::optional<MPI_Request*> handle = {}) {
    if (handle) given(*handle, "the request");
    if (remote_.rank == MPI_PROC_NULL) {
      if (handle) hand_out_request(*handle, completed_request(0));
      return;
    }
    check_epoch(handle.has_value());
    if (overlap(reads_, writes_)) throw Mistake{MPI_ERR_BUFFER, "with origin and result buffers that overlap"};
    if (question_.topic != Topic::get) check_written_once({layout_});
    question_.ends_alone = handle.has_value();
    const bool fetches = !writes_.empty();
    const Pending request = question_to(*window_.comm, remote_.rank, question_, fetches ? "to answer" : nullptr, offsets());
    request->frame.signature = layout_.signature();
    request->reads = std::move(reads_);
    request->writes = std::move(writes_);
    start(request);
    handle ? hand_out_request(*handle, request) : lend_buffers(*request);
    Window::Running& running = window_.running[remote_.rank];
    running.requests.push_back(request);
    running.reads = running.reads || (fetches && !handle);
  }

 private:
  static Buffer layout_of(const Remote& remote) {
    const auto type = types()[remote.type];
    if (!type->committed) throw Mistake{MPI_ERR_TYPE, "with a datatype that is not committed"};
    return {nullptr, not_negative(remote.count, "count", MPI_ERR_COUNT), type};
  }

  /// As if the one were sent and the other received it.
  void check_fit(const Buffer& from, const char* from_name, const Buffer& to, const char* to_name) const {
    const bool too_long = from.bytes() > to.bytes();
    if (remote_.rank == MPI_PROC_NULL || (!too_long && to.type->signature(from.bytes()).fits(from.signature()))) return;
    const std::string text =
        "with " + from.signature().text() + " at the " + from_name + ", but " + to.signature().text() + " at the " + to_name;
    if (too_long) throw Mistake{MPI_ERR_TRUNCATE, text, Promise::types_match};
    report(Promise::types_match, "calls " + self().here.text() + " " + text);
  }

  /// Returns false if there are no elements.
  bool atomic() {
    if (layout_.type->size == 0) return false;
    const auto same = [&](const Buffer& it) { return it.type->size == 0 || it.type->only == layout_.type->only; };
    if (layout_.type->only == nullptr || !std::all_of(reads_.begin(), reads_.end(), same) ||
        !std::all_of(writes_.begin(), writes_.end(), same))
      throw Mistake{MPI_ERR_TYPE, "with datatypes that are not all made of one predefined type"};
    question_.basic = layout_.type->only->handle;
    return true;
  }

  void check_epoch(bool gives_request) {
    const std::string target = "rank " + to_string(remote_.rank);
    question_.number = -1;
    if (window_.locks.contains(remote_.rank)) return;
    if (gives_request || !window_.locks.empty()) throw Mistake{MPI_ERR_RMA_SYNC, "without a lock on " + target};
    if (window_.started) {
      question_.number = 0;
      if (place_in(*window_.started, remote_.rank) != MPI_UNDEFINED) return;
      throw Mistake{MPI_ERR_RMA_SYNC, "for " + target + ", which is not in the group of " + window_.access_epoch.text()};
    }
    if (!window_.fence_open) {
      throw Mistake{MPI_ERR_RMA_SYNC, window_.fences > 0
                                          ? "outside an epoch: the last MPI_Win_fence has MPI_MODE_NOSUCCEED"
                                          : "outside an epoch: MPI_Win_fence, MPI_Win_lock or MPI_Win_start opens one"};
    }
    question_.number = window_.fences;
    if (!window_.unfenced) window_.unfenced = self().here;
  }

  /// In the target's window, in the order of the datatype.
  Ranges offsets() const {
    const Window::Member& member = window_.members[remote_.rank];
    const bool dynamic = window_.flavor == MPI_WIN_FLAVOR_DYNAMIC;
    if (remote_.displacement < 0 && !dynamic) wrong(MPI_ERR_DISP, "displacement", remote_.displacement, "it must not be negative");
    const MPI_Aint start = std::min(remote_.displacement, PTRDIFF_MAX / 2 / member.unit) * member.unit;
    const Range bounds = layout_.bounds();
    if (!dynamic && layout_.bytes() > 0 && (start + bounds.begin < 0 || start + bounds.end > member.size)) {
      throw Mistake{MPI_ERR_RMA_RANGE, "for the bytes " + to_string(start + bounds.begin) + " to " +
                                           to_string(start + bounds.end - 1) + ", but the window of rank " +
                                           to_string(remote_.rank) + " has " + to_string(member.size) + " bytes, in units of " +
                                           to_string(member.unit)};
    }
    Ranges out = layout_.parts(writes_.empty() ? reads_[0].bytes() : layout_.bytes());
    for (Range& range : out) range = {start + range.begin, start + range.end};
    return out;
  }

  Window& window_;
  Remote remote_;
  Buffer layout_;  // of the target's memory, from address 0
  Question question_;
  std::vector<Buffer> reads_;
  std::vector<Buffer> writes_;
};

OneSided fetching(const void* origin, int count, MPI_Datatype type, void* result, int result_count, MPI_Datatype result_type,
                  const Remote& remote, MPI_Op op) {
  OneSided call(Topic::fetch, remote);
  if (op != MPI_NO_OP) call.giving(origin, count, type);
  return call.taking(result, result_count, result_type).with(op);
}

MPI_Datatype predefined(MPI_Datatype type) {
  const Basic* basic = types()[type]->only;
  if (basic == nullptr || basic->handle != type) throw Mistake{MPI_ERR_TYPE, "with a datatype that is not predefined"};
  return type;
}

}  // namespace

}  // namespace faultline::mpi

using namespace faultline::mpi;

// The plain and the request-based form of an access. `call` puts it together, and the parameters follow.
#define ONE_SIDED(Plain, Requested, call, ...)             \
  int MPI_##Plain(__VA_ARGS__) {                           \
    return run(HERE, [&] { call.begin(); });               \
  }                                                        \
  int MPI_##Requested(__VA_ARGS__, MPI_Request* request) { \
    return run(HERE, [&] { call.begin(request); });        \
  }
#define TARGET int rank, MPI_Aint displacement, int target_count, MPI_Datatype target_type
#define REMOTE (Remote{rank, displacement, target_count, target_type, window})

// clang-format off
ONE_SIDED(Put, Rput, OneSided(Topic::put, REMOTE).giving(origin, count, type),
          const void* origin, int count, MPI_Datatype type, TARGET, MPI_Win window)
ONE_SIDED(Get, Rget, OneSided(Topic::get, REMOTE).taking(origin, count, type),
          void* origin, int count, MPI_Datatype type, TARGET, MPI_Win window)
ONE_SIDED(Accumulate, Raccumulate, OneSided(Topic::accumulate, REMOTE).giving(origin, count, type).with(op),
          const void* origin, int count, MPI_Datatype type, TARGET, MPI_Op op, MPI_Win window)
ONE_SIDED(Get_accumulate, Rget_accumulate, fetching(origin, count, type, result, result_count, result_type, REMOTE, op),
          const void* origin, int count, MPI_Datatype type, void* result, int result_count, MPI_Datatype result_type, TARGET,
          MPI_Op op, MPI_Win window)
// clang-format on

int MPI_Fetch_and_op(const void* origin, void* result, MPI_Datatype type, int rank, MPI_Aint displacement, MPI_Op op,
                     MPI_Win window) {
  return run(HERE, [&] {
    window_of(window);
    fetching(origin, 1, type, result, 1, type, {rank, displacement, 1, predefined(type), window}, op).begin();
  });
}

int MPI_Compare_and_swap(const void* origin, const void* expected, void* result, MPI_Datatype type, int rank, MPI_Aint displacement,
                         MPI_Win window) {
  return run(HERE, [&] {
    window_of(window);
    OneSided call(Topic::compare_and_swap, {rank, displacement, 1, predefined(type), window});
    call.giving(origin, 1, type).giving(expected, 1, type).taking(result, 1, type).swapping().begin();
  });
}
