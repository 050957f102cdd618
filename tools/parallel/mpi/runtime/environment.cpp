// The beginning and the end, error handlers, attributes and hints.
#include <malloc.h>

#include <cstdlib>

#include "tools/parallel/mpi/runtime/files.hpp"
#include "tools/parallel/mpi/runtime/singleton.hpp"
#include "tools/parallel/mpi/runtime/threads.hpp"
#include "tools/parallel/mpi/runtime/windows.hpp"

namespace faultline::mpi {

namespace {

struct Keyval {
  MPI_Comm_copy_attr_function* copy;
  MPI_Comm_delete_attr_function* erase;
  void* extra;
};
constexpr int kFirstKeyval = 1000;

const Keyval& keyval(int key) {
  const auto& all = the<std::vector<Keyval>>();
  if (key < kFirstKeyval || key - kFirstKeyval >= std::ssize(all))
    wrong(MPI_ERR_KEYVAL, "key", key, "the program has not created it");
  return all[key - kFirstKeyval];
}

struct Errhandler {
  MPI_Comm_errhandler_function* function = nullptr;
};
struct ErrhandlerHandles : Handles<MPI_Errhandler, Errhandler> {
  ErrhandlerHandles() : Handles("error handler", MPI_ERR_ARG) {
    for (MPI_Errhandler handle : {MPI_ERRORS_ARE_FATAL, MPI_ERRORS_RETURN}) predefine(handle, std::make_shared<Errhandler>());
  }
};

void initialize(int level) {
  if (self().socket < 0) restart_as_singleton();
  if (self().socket < 0 || self().initialized)
    fail(Promise::arguments_valid, "calls " + self().here.text() + " after an earlier MPI_Init");
  grant_thread_level(level);
  self().initialized = true;
}

}  // namespace

void copy_attributes(const Comm& from, Comm& to) {
  for (const auto& [key, value] : from.attributes) {
    const Keyval it = keyval(key);
    void* copy = value;
    int wanted = it.copy == MPI_COMM_DUP_FN ? 1 : 0;
    if (wanted == 0 && it.copy != nullptr && it.copy(from.handle, key, it.extra, value, &copy, &wanted) != MPI_SUCCESS)
      throw Mistake{MPI_ERR_OTHER, "and the function that copies an attribute fails"};
    if (wanted != 0) to.attributes[key] = copy;
  }
}

void set_attribute(Comm& comm, int key, void* value) {
  delete_attribute(comm, key);
  comm.attributes[key] = value;
}

void get_attribute(const Comm& comm, int key, void* value, int* flag) {
  keyval(key);
  give(flag, comm.attributes.contains(key));
  if (*flag != 0) give(static_cast<void**>(value), comm.attributes.at(key));
}

void delete_attribute(Comm& comm, int key) {
  const Keyval it = keyval(key);
  const auto held = comm.attributes.extract(key);
  if (held && it.erase != nullptr && it.erase(comm.handle, key, held.mapped(), it.extra) != MPI_SUCCESS)
    throw Mistake{MPI_ERR_OTHER, "and the function that deletes an attribute fails"};
}

void delete_attributes(Comm& comm) {
  while (!comm.attributes.empty()) delete_attribute(comm, comm.attributes.rbegin()->first);
}

void set_errhandler(Comm& comm, MPI_Errhandler handler) {
  comm.handler = the<ErrhandlerHandles>()[handler]->function;
  comm.errors_return = handler == MPI_ERRORS_RETURN;
  comm.io_errors_return = false;
}

void get_errhandler(const Comm& comm, MPI_Errhandler* handler) {
  if (comm.handler == nullptr)
    return give(handler, comm.errors_return || comm.io_errors_return ? MPI_ERRORS_RETURN : MPI_ERRORS_ARE_FATAL);
  the<ErrhandlerHandles>().hand_out(handler, std::make_shared<Errhandler>(Errhandler{comm.handler}));
}

void call_errhandler(int code) {
  if (!handled_by_program(code, true)) wrong(code, "code", code, "errors are fatal");
}

}  // namespace faultline::mpi

using namespace faultline::mpi;

int MPI_Init(int*, char***) {
  return run_any_time(HERE, [&] { initialize(MPI_THREAD_SINGLE); });
}

int MPI_Init_thread(int*, char***, int required, int* provided) {
  return run_any_time(HERE, [&] { initialize(required), give(provided, self().thread_level); });
}

int MPI_Finalize() {
  return run(HERE, [&] {
    delete_attributes(comm_of(MPI_COMM_SELF));
    charge_work();
    report_open_requests();
    the<Attached>().loan.reset();
    name_unchecked_threads();
    leave_windows();
    leave_files();
    for (const AnyHandles* handles : std::initializer_list<const AnyHandles*>{&comms(), &groups(), &types(), &ops()})
      handles->report_leaks(Promise::handles_freed);
    post(frame_of({.verb = Verb::finalize, .sequence = comm_of(MPI_COMM_WORLD).collectives}));
    block(frame_of({.verb = Verb::wait, .mode = Mode::all}));
    self().finalized = true;
  });
}

int MPI_Abort(MPI_Comm, int code) {
  self().here = HERE;
  fail(Promise::ranks_succeed, "calls " + self().here.text() + " with code " + to_string(code));
}

int MPIX_Check(int holds, const char* text) {
  return run(HERE, [&] {
    if (holds == 0)
      report(Promise::results_right, "fails the check" + site_mark(self().here.site) + ": " + given(text, "the text"));
  });
}

int MPI_Initialized(int* flag) {
  return run_any_time(HERE, [&] { give(flag, self().initialized); });
}

int MPI_Finalized(int* flag) {
  return run_any_time(HERE, [&] { give(flag, self().finalized); });
}

int MPI_Query_thread(int* provided) {
  return run(HERE, [&] { give(provided, self().thread_level); });
}

int MPI_Is_thread_main(int* flag) {
  return run(HERE, [&] { give(flag, is_main_thread()); });
}

int MPI_Get_version(int* version, int* subversion) {
  return run_any_time(HERE, [&] { give(version, MPI_VERSION), give(subversion, MPI_SUBVERSION); });
}

int MPI_Get_library_version(char* text, int* length) {
  return run_any_time(HERE, [&] { copy_text(text, length, "Faultline", MPI_MAX_LIBRARY_VERSION_STRING); });
}

int MPI_Get_processor_name(char* name, int* length) {
  return run(HERE, [&] { copy_text(name, length, self().host, MPI_MAX_PROCESSOR_NAME); });
}

int MPI_Pcontrol(int, ...) { return MPI_SUCCESS; }

int MPI_Alloc_mem(MPI_Aint size, MPI_Info, void* address) {
  return run(HERE, [&] {
    void** to = to_write(static_cast<void**>(address), "a result");
    *to = size < 0 ? nullptr : std::malloc(std::max<MPI_Aint>(size, 1));
    if (*to == nullptr) wrong(MPI_ERR_NO_MEM, "size", size, "there is no such memory");
  });
}

int MPI_Free_mem(void* address) {
  return run(HERE, [&] {
    const auto begin = reinterpret_cast<MPI_Aint>(address);
    if (const Exposure* window = exposure_in({begin, begin + 1}))
      throw Mistake{MPI_ERR_BASE, "with memory that is still in the window of " + window->call.text()};
    use_at_once({address, static_cast<MPI_Aint>(malloc_usable_size(address)), MPI_BYTE}, true);
    std::free(address);
  });
}

int MPI_Comm_create_errhandler(MPI_Comm_errhandler_function* function, MPI_Errhandler* made) {
  return run(HERE, [&] {
    the<ErrhandlerHandles>().hand_out(made, std::make_shared<Errhandler>(Errhandler{given(function, "the function")}));
  });
}

int MPI_Comm_set_errhandler(MPI_Comm comm, MPI_Errhandler handler) {
  return run(HERE, [&] { set_errhandler(comm_of(comm), handler); });
}

int MPI_Errhandler_set(MPI_Comm comm, MPI_Errhandler handler) { return MPI_Comm_set_errhandler(comm, handler); }

int MPI_Comm_get_errhandler(MPI_Comm comm, MPI_Errhandler* handler) {
  return run(HERE, [&] { get_errhandler(comm_of(comm), handler); });
}

int MPI_Comm_call_errhandler(MPI_Comm comm, int code) {
  return run(HERE, [&] {
    comm_of(comm);
    call_errhandler(code);
  });
}

int MPI_Errhandler_free(MPI_Errhandler* handler) {
  return run(HERE, [&] {
    const bool own = the<ErrhandlerHandles>()[*given(handler, "the error handler")]->function != nullptr;
    own ? the<ErrhandlerHandles>().free(handler) : give(handler, MPI_ERRHANDLER_NULL);
  });
}

int MPI_Error_class(int code, int* error_class) {
  return run_any_time(HERE, [&] { give(error_class, code); });
}

int MPI_Error_string(int code, char* text, int* length) {
  constexpr std::string_view kErrors =
      "no error, invalid buffer, invalid count, invalid datatype, invalid tag, invalid communicator, invalid rank, invalid "
      "request, "
      "invalid root, invalid group, invalid operator, invalid topology, invalid dimension, invalid argument, unknown error, "
      "message "
      "truncated, other error, internal error, error in a status, pending request, invalid key, out of memory, invalid info "
      "object, "
      "no such key, invalid window, invalid size, invalid displacement, invalid base address, invalid assertion, invalid lock "
      "type, "
      "wrong synchronization of a window, conflicting accesses to a window, access outside a window, memory cannot be attached, "
      "memory cannot be shared, wrong kind of window, invalid file, ranks differ, invalid access mode, unsupported data "
      "representation, "
      "unsupported operation, no such file, file exists, invalid file name, permission denied, no space left, quota exceeded, "
      "file is read-only, file is in use, input/output error";
  return run_any_time(HERE, [&] {
    const int known = code >= 0 && code < MPI_ERR_LASTCODE ? code : int{MPI_ERR_UNKNOWN};
    copy_text(text, length, std::string(sim::nth_name(kErrors, known)), MPI_MAX_ERROR_STRING);
  });
}

int MPI_Comm_create_keyval(MPI_Comm_copy_attr_function* copy, MPI_Comm_delete_attr_function* erase, int* key, void* extra) {
  return run(HERE, [&] {
    give(key, kFirstKeyval + the<std::vector<Keyval>>().size());
    the<std::vector<Keyval>>().push_back({copy, erase, extra});
  });
}

// Attributes may outlive their key, so its functions stay.
int MPI_Comm_free_keyval(int* key) {
  return run(HERE, [&] { keyval(*given(key, "the key")), *key = MPI_KEYVAL_INVALID; });
}

int MPI_Comm_set_attr(MPI_Comm comm, int key, void* value) {
  return run(HERE, [&] { set_attribute(comm_of(comm), key, value); });
}

int MPI_Comm_get_attr(MPI_Comm comm, int key, void* value, int* flag) {
  static std::array<int, 8> predefined;
  return run(HERE, [&] {
    const Comm& it = comm_of(comm);
    if (key < MPI_TAG_UB || key > MPI_LASTUSEDCODE) return get_attribute(it, key, value, flag);
    predefined = {0, kLargestTag, MPI_PROC_NULL, MPI_ANY_SOURCE, 1, self().ranks, self().part, MPI_ERR_LASTCODE};
    give(flag, 1);
    give(static_cast<void**>(value), &predefined[key]);
  });
}

int MPI_Attr_get(MPI_Comm comm, int key, void* value, int* flag) { return MPI_Comm_get_attr(comm, key, value, flag); }

int MPI_Comm_delete_attr(MPI_Comm comm, int key) {
  return run(HERE, [&] { delete_attribute(comm_of(comm), key); });
}

#define ABSENT(name)                                                                                       \
  int MPI_##name(...) {                                                                                    \
    self().here = HERE;                                                                                    \
    fail(Promise::calls_supported, "calls " + self().here.text() + ", which Faultline does not simulate"); \
  }
FAULTLINE_MPI_ABSENT(ABSENT)
