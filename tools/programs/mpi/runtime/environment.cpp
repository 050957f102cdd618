// The beginning and the end, error handlers, attributes and hints.
#include <cstdlib>

#include "tools/programs/mpi/runtime/requests.hpp"
#include "tools/programs/mpi/runtime/singleton.hpp"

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

void delete_attribute(Comm& comm, int key) {
  const Keyval it = keyval(key);
  const auto held = comm.attributes.extract(key);
  if (held && it.erase != nullptr && it.erase(comm.handle, key, held.mapped(), it.extra) != MPI_SUCCESS)
    throw Mistake{MPI_ERR_OTHER, "and the function that deletes an attribute fails"};
}

struct Errhandler {
  MPI_Comm_errhandler_function* function = nullptr;
};
struct ErrhandlerHandles : Handles<MPI_Errhandler, Errhandler> {
  ErrhandlerHandles() : Handles("error handler", MPI_ERR_ARG) {
    for (MPI_Errhandler handle : {MPI_ERRORS_ARE_FATAL, MPI_ERRORS_RETURN}) predefine(handle, std::make_shared<Errhandler>());
  }
};

using Info = std::map<std::string, std::string>;
struct InfoHandles : Handles<MPI_Info, Info> {
  InfoHandles() : Handles("info object", MPI_ERR_INFO) {}
};

void initialize(int level) {
  if (self().socket < 0) restart_as_singleton();
  if (self().socket < 0 || self().initialized)
    fail(Promise::arguments_valid, "calls " + self().here.text() + " after an earlier MPI_Init");
  self().initialized = true;
  self().thread_level = std::min<int>(level, MPI_THREAD_SERIALIZED);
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

void delete_attributes(Comm& comm) {
  while (!comm.attributes.empty()) delete_attribute(comm, comm.attributes.rbegin()->first);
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
    report_open_requests();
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
  return run(HERE, [&] { give(flag, simulated()); });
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
    void** to = given(static_cast<void**>(address), "a result");
    *to = size < 0 ? nullptr : std::malloc(std::max<MPI_Aint>(size, 1));
    if (*to == nullptr) wrong(MPI_ERR_NO_MEM, "size", size, "there is no such memory");
  });
}

int MPI_Free_mem(void* address) {
  return run(HERE, [&] { std::free(address); });
}

int MPI_Comm_create_errhandler(MPI_Comm_errhandler_function* function, MPI_Errhandler* made) {
  return run(HERE, [&] {
    the<ErrhandlerHandles>().hand_out(made, std::make_shared<Errhandler>(Errhandler{given(function, "the function")}));
  });
}

int MPI_Comm_set_errhandler(MPI_Comm comm, MPI_Errhandler handler) {
  return run(HERE, [&] {
    comm_of(comm).handler = the<ErrhandlerHandles>()[handler]->function;
    comm_of(comm).errors_return = handler == MPI_ERRORS_RETURN;
  });
}

int MPI_Errhandler_set(MPI_Comm comm, MPI_Errhandler handler) { return MPI_Comm_set_errhandler(comm, handler); }

int MPI_Comm_get_errhandler(MPI_Comm comm, MPI_Errhandler* handler) {
  return run(HERE, [&] {
    const Comm& it = comm_of(comm);
    if (it.handler == nullptr) return give(handler, it.errors_return ? MPI_ERRORS_RETURN : MPI_ERRORS_ARE_FATAL);
    the<ErrhandlerHandles>().hand_out(handler, std::make_shared<Errhandler>(Errhandler{it.handler}));
  });
}

int MPI_Comm_call_errhandler(MPI_Comm comm, int code) {
  return run(HERE, [&] {
    comm_of(comm);
    if (!handled_by_program(code)) wrong(code, "code", code, "errors are fatal");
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
      "truncated, other error, internal error, error in a status, pending request, invalid key, out of memory, invalid info object";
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
  return run(HERE, [&] { delete_attribute(comm_of(comm), key), comm_of(comm).attributes[key] = value; });
}

int MPI_Comm_get_attr(MPI_Comm comm, int key, void* value, int* flag) {
  static std::array<int, 8> predefined;
  return run(HERE, [&] {
    const auto& attributes = comm_of(comm).attributes;
    predefined = {0, kLargestTag, MPI_PROC_NULL, MPI_ANY_SOURCE, 1, self().ranks, 0, MPI_ERR_LASTCODE};
    const bool known = key >= MPI_TAG_UB && key <= MPI_LASTUSEDCODE;
    if (!known) keyval(key);
    give(flag, known || attributes.contains(key));
    if (*flag != 0) give(static_cast<void**>(value), known ? &predefined[key] : attributes.at(key));
  });
}

int MPI_Attr_get(MPI_Comm comm, int key, void* value, int* flag) { return MPI_Comm_get_attr(comm, key, value, flag); }

int MPI_Comm_delete_attr(MPI_Comm comm, int key) {
  return run(HERE, [&] { delete_attribute(comm_of(comm), key); });
}

int MPI_Info_create(MPI_Info* info) {
  return run(HERE, [&] { the<InfoHandles>().hand_out(info, std::make_shared<Info>()); });
}

int MPI_Info_set(MPI_Info info, const char* key, const char* value) {
  return run(HERE, [&] { (*the<InfoHandles>()[info])[given(key, "the key")] = given(value, "the value"); });
}

int MPI_Info_get(MPI_Info info, const char* key, int room, char* value, int* flag) {
  return run(HERE, [&] {
    const Info& hints = *the<InfoHandles>()[info];
    give(flag, hints.contains(given(key, "the key")));
    if (*flag != 0) copy_text(value, &room, hints.at(key), not_negative(room, "length") + 1L);
  });
}

int MPI_Info_free(MPI_Info* info) {
  return run(HERE, [&] { the<InfoHandles>().free(info); });
}

#define ABSENT(name)                                                                                       \
  int MPI_##name(...) {                                                                                    \
    self().here = HERE;                                                                                    \
    fail(Promise::calls_supported, "calls " + self().here.text() + ", which Faultline does not simulate"); \
  }
FAULTLINE_MPI_ABSENT(ABSENT)
