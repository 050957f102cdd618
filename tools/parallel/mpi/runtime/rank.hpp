// The MPI library inside a rank's process. It checks arguments, keeps handles, and packs data. Messages and time belong to the
// rank's node in the simulator (protocols/compute/mpi), to which it speaks over a socket.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "protocols/compute/mpi/wire.hpp"
#include "tools/parallel/mpi/runtime/include/mpi.h"
#include "tools/parallel/mpi/runtime/sites.hpp"

namespace faultline::mpi {

using namespace protocols::mpi;
using std::to_string;

/// The MPI function that the program has called.
struct Here {
  const char* function = "";
  std::uint64_t site = 0;
  std::uintptr_t pc = 0;        ///< where it returns to
  const void* frame = nullptr;  ///< its frame on the stack
  std::string text() const { return function + site_mark(site); }
};
inline Here call_at(const char* function, const void* return_address, const void* frame) {
  return {function, site_of(return_address, frame), reinterpret_cast<std::uintptr_t>(return_address), frame};
}
#define HERE (::faultline::mpi::call_at(__func__, __builtin_return_address(0), __builtin_frame_address(0)))

/// Thrown inside an MPI function, for the error handler of its communicator. `text` follows "calls MPI_Send at ring.c:12".
struct Mistake {
  int code;
  std::string text;
  Promise promise = Promise::arguments_valid;
  bool of_system = false;  ///< a file is missing or the disk is full, which a right program may meet
};

/// The body of an MPI function, without a copy of the error handling for each of them.
class Body {
 public:
  template <class F>
  Body(const F& f)
      : f_(&f), call_([](const void* it) { (*static_cast<const F*>(it))(); }) {}  // NOLINT(google-explicit-constructor)
  void operator()() const { call_(f_); }

 private:
  const void* f_;
  void (*call_)(const void*);
};
/// Runs an MPI function that needs MPI_Init, or one that does not. Returns its error code.
int run(const Here& here, Body body);
int run_any_time(const Here& here, Body body);

struct Comm;
struct Rank {
  int socket = -1;  ///< -1: `simulate` has not started this process
  int rank = 0;
  int ranks = 1;
  int part = 0;  ///< of a job with several programs
  std::string host;
  bool initialized = false;
  bool finalized = false;
  int thread_level = MPI_THREAD_SINGLE;

  Here here;                   ///< the running call, or the last one
  int depth = 0;               ///< of running calls: an operator may make some
  std::shared_ptr<Comm> comm;  ///< whose error handler the running call has

  std::int64_t now = 0;
  bool counted_clock = false;
  bool compute_time = false;
  bool null_ignores_status = false;
  bool may_have_stored = false;  ///< the program has run since its windows were last compared
  std::uint64_t luck = 0;
  std::uint64_t free_polls = 0;
  std::array<std::uint64_t, 8> vain_polls{};  ///< digests of polls that have failed since the node last spoke
  std::string outbox;
  std::string aside;
};
/// The state of the library. It is never destroyed, because the program's destructors may still call MPI.
template <class T>
T& the() {
  static T* const it = new T;
  return *it;
}
inline Rank& self() { return the<Rank>(); }

/// A frame that names the running call.
Frame frame_of(Head head);
/// Queues a frame for the node.
void post(const Frame& frame);
/// The same for a frame that changes nothing in the run. It goes first, and also if the rank crashes.
void post_aside(const Frame& frame);
/// Sends the queue and this frame, and returns when the node lets the program go on.
void block(const Frame& frame);
/// Reports a broken promise. `text` follows "rank 3".
void report(Promise promise, const std::string& text);
[[noreturn]] void fail(Promise promise, const std::string& text);
/// Puts a caveat beside the verdict.
void not_checked(const std::string& what, const std::string& why);
/// Whether `simulate` has started this process, and it has begun.
bool is_rank();
/// Whether this thread of this process may speak to the node.
bool simulated();

/// The rank's virtual time in nanoseconds, as its program reads it.
std::int64_t read_clock();

/// What the node asks of requests.cpp and questions.cpp.
void serve(const Frame& question);
void complete(Frame&& done);
Bytes fold_for(std::uint32_t request, std::string_view left, std::string_view right);

[[noreturn]] void wrong(int code, const std::string& what, long long value, const std::string& rule);
int not_negative(int value, const char* what, int code = MPI_ERR_ARG);
/// The place for a result, or an array of `count` arguments.
template <class T>
T* given(T* pointer, const char* what, int count = 1) {
  if (pointer == nullptr && count > 0) throw Mistake{MPI_ERR_ARG, std::string("with a null pointer for ") + what};
  return pointer;
}
/// The running call reads or writes these bytes of the program now, which must not race with another thread.
void note_thread_access(const void* address, std::size_t bytes, bool writes);
/// given(), for what the running call reads or writes now.
template <class T>
T* accessed(T* pointer, bool writes, const char* what, int count = 1) {
  given(pointer, what, count);
  // NOLINTNEXTLINE(bugprone-sizeof-expression): a handle is a pointer
  if (count > 0) note_thread_access(pointer, sizeof(T) * count, writes);
  return pointer;
}
template <class T>
T* to_read(T* pointer, const char* what, int count = 1) {
  return accessed(pointer, false, what, count);
}
template <class T>
T* to_write(T* pointer, const char* what, int count = 1) {
  return accessed(pointer, true, what, count);
}
template <class T, class V>
void give(T* to, V value) {
  *to_write(to, "a result") = static_cast<T>(value);
}
void copy_text(char* to, int* length, const std::string& text, std::size_t room);

/// The objects behind the handles of one kind.
class AnyHandles {
 public:
  AnyHandles(const char* kind, int code) : kind_(kind), code_(code) {}
  /// Reports those that the program has made and not freed.
  void report_leaks(Promise promise) const;

 protected:
  static constexpr std::uintptr_t kFirstOwn = 0x10000;
  struct Entry {
    std::shared_ptr<void> object;
    Here made;
  };
  std::uintptr_t add(std::shared_ptr<void> object);
  const std::shared_ptr<void>& find(std::uintptr_t handle) const;
  void remove(std::uintptr_t handle);
  std::map<std::uintptr_t, Entry> entries_;

 private:
  const char* kind_;
  int code_;
  std::array<std::pair<std::uintptr_t, Here>, 16> freed_{};  // the last ones
  std::size_t frees_ = 0;
};

template <class Handle, class T>
class Handles : public AnyHandles {
 public:
  using AnyHandles::AnyHandles;
  void predefine(Handle handle, std::shared_ptr<T> object) { entries_[number(handle)].object = std::move(object); }
  /// Gives the program a new handle.
  void hand_out(Handle* to, std::shared_ptr<T> object) {
    to_write(to, "the new handle");
    *to = reinterpret_cast<Handle>(add(std::move(object)));  // NOLINT(performance-no-int-to-ptr)
  }
  std::shared_ptr<T> operator[](Handle handle) const { return std::static_pointer_cast<T>(find(number(handle))); }
  /// In the order in which they were made.
  std::vector<std::shared_ptr<T>> all() const {
    std::vector<std::shared_ptr<T>> out;
    for (const auto& entry : entries_) out.push_back(std::static_pointer_cast<T>(entry.second.object));
    return out;
  }
  void free(Handle* handle) {
    remove(number(*to_write(handle, "the handle")));
    *handle = nullptr;
  }

 private:
  static std::uintptr_t number(Handle handle) { return reinterpret_cast<std::uintptr_t>(handle); }
};

}  // namespace faultline::mpi
