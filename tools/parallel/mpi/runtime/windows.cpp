// The functions that make windows, free them, and ask about them.
#include "tools/parallel/mpi/runtime/windows.hpp"

#include <cstdlib>

#include "tools/parallel/mpi/runtime/threads.hpp"

namespace faultline::mpi {

namespace {

struct WindowHandles : Handles<MPI_Win, Window> {
  WindowHandles() : Handles("window", MPI_ERR_WIN) {}
};

Range memory_at(void* base, MPI_Aint size) {
  if (size < 0) wrong(MPI_ERR_SIZE, "size", size, "it must not be negative");
  const auto begin = reinterpret_cast<MPI_Aint>(given(base, "the memory", size > 0 ? 1 : 0));
  return {begin, begin + size};
}

void make_window(int flavor, void* base, MPI_Aint size, int unit, MPI_Info info, MPI_Comm handle, MPI_Win* to) {
  Comm& parent = comm_of(handle);
  if (parent.both) throw Mistake{MPI_ERR_COMM, "with an intercommunicator"};
  const Range range = memory_at(base, size);
  if (unit <= 0) wrong(MPI_ERR_DISP, "a displacement unit of", unit, "it must be positive");
  check_info(info);
  const auto window = std::make_shared<Window>();
  windows().hand_out(to, window);
  window->comm = private_copy(parent, *to);
  window->made = self().here;
  window->flavor = flavor;
  window->base = base;
  window->size = size;
  window->unit = unit;
  window->target.base = range.begin;
  start_clock();
  // Another rank may leave the collective first, and access the window at once.
  if (flavor != MPI_WIN_FLAVOR_DYNAMIC) window->target.memory.emplace_back(range, self().here);
  servers()[window->comm->context] = [it = window.get()](const Asked& asked) {
    if (asked.topic != Topic::await_complete) return it->target.serve(asked);
    it->awaiting_complete.insert_or_assign(asked.member, asked);
  };
  for (const std::vector<int>& words : share(parent, {static_cast<int>(size >> 31), static_cast<int>(size & INT32_MAX), unit})) {
    if (words.size() != 3) throw Mistake{MPI_ERR_OTHER, "while another rank makes another call"};
    window->members.push_back({.size = MPI_Aint{words[0]} << 31 | words[1], .unit = words[2]});
  }
}

void allocate_window(int flavor, MPI_Aint size, int unit, MPI_Info info, MPI_Comm comm, void* base, MPI_Win* to) {
  comm_of(comm);
  void** address = to_write(static_cast<void**>(base), "the address");
  *address = size > 0 ? std::calloc(size, 1) : nullptr;
  if (size > 0 && *address == nullptr) wrong(MPI_ERR_NO_MEM, "size", size, "there is no such memory");
  make_window(flavor, *address, size, unit, info, comm, to);
}

Window& dynamic_window_of(MPI_Win handle) {
  Window& window = window_of(handle);
  if (window.flavor != MPI_WIN_FLAVOR_DYNAMIC)
    throw Mistake{MPI_ERR_RMA_FLAVOR, "with the window of " + window.made.text() + ", which is not dynamic"};
  return window;
}

void* predefined_attribute(Window& window, int key) {
  switch (key) {
    case MPI_WIN_BASE: return window.base;
    case MPI_WIN_SIZE: return &window.size;
    case MPI_WIN_DISP_UNIT: return &window.unit;
    case MPI_WIN_CREATE_FLAVOR: return &window.flavor;
    default: return &window.model;
  }
}

/// Stacks grow downwards, so what lies between this function and the frame of the program's call belongs to MPI now.
bool is_dead_stack(const Range& range) {
  constexpr MPI_Aint kDeepest = 1 << 20;  // the heap and other mappings are farther below the stack of the main thread
  const auto caller = reinterpret_cast<MPI_Aint>(self().here.frame);
  return range.bytes() > 0 && is_main_thread() && range.begin < caller && range.begin > caller - kDeepest;
}

}  // namespace

Handles<MPI_Win, Window>& windows() { return the<WindowHandles>(); }

Window& window_of(MPI_Win handle) {
  Window& window = *windows()[handle];
  self().comm = window.comm;
  if (is_dead_stack(memory_at(window.base, window.size))) {
    fail(Promise::arguments_valid, "calls " + self().here.text() + ", but the memory of " + window.made.text() +
                                       " was a variable of a function that has returned");
  }
  return window;
}

int Window::checked_target(int rank) const { return comm->checked(rank, "target"); }

std::string Window::unfinished() const {
  if (unfenced) return "no MPI_Win_fence has completed " + unfenced->text();
  if (!locks.empty() || started) return "the epoch of " + access_epoch.text() + " is open";
  return posted ? "the epoch of " + exposure_epoch.text() + " is open" : "";
}

void leave_windows() {
  for (const std::shared_ptr<Window>& window : windows().all()) {
    if (const std::string open = window->unfinished(); !open.empty())
      report(Promise::requests_complete, "calls " + self().here.text() + " while " + open);
    finish(start_barrier(*window->comm));
  }
  windows().report_leaks(Promise::handles_freed);
}

}  // namespace faultline::mpi

using namespace faultline::mpi;

int MPI_Win_create(void* base, MPI_Aint size, int unit, MPI_Info info, MPI_Comm comm, MPI_Win* window) {
  return run(HERE, [&] { make_window(MPI_WIN_FLAVOR_CREATE, base, size, unit, info, comm, window); });
}

int MPI_Win_allocate(MPI_Aint size, int unit, MPI_Info info, MPI_Comm comm, void* base, MPI_Win* window) {
  return run(HERE, [&] { allocate_window(MPI_WIN_FLAVOR_ALLOCATE, size, unit, info, comm, base, window); });
}

int MPI_Win_allocate_shared(MPI_Aint size, int unit, MPI_Info info, MPI_Comm comm, void* base, MPI_Win* window) {
  return run(HERE, [&] {
    if (comm_of(comm).size() > 1) {
      fail(Promise::calls_supported,
           "calls " + self().here.text() + " for several ranks, but each has a host of its own; MPI_Comm_split_type says so");
    }
    allocate_window(MPI_WIN_FLAVOR_SHARED, size, unit, info, comm, base, window);
  });
}

int MPI_Win_shared_query(MPI_Win handle, int rank, MPI_Aint* size, int* unit, void* base) {
  return run(HERE, [&] {
    const Window& window = window_of(handle);
    if (window.flavor != MPI_WIN_FLAVOR_SHARED)
      throw Mistake{MPI_ERR_RMA_FLAVOR, "with the window of " + window.made.text() + ", which is not shared"};
    if (rank != MPI_PROC_NULL) window.checked_target(rank);
    give(size, window.size);
    give(unit, window.unit);
    give(static_cast<void**>(base), window.base);
  });
}

int MPI_Win_create_dynamic(MPI_Info info, MPI_Comm comm, MPI_Win* window) {
  return run(HERE, [&] { make_window(MPI_WIN_FLAVOR_DYNAMIC, MPI_BOTTOM, 0, 1, info, comm, window); });
}

int MPI_Win_attach(MPI_Win handle, void* base, MPI_Aint size) {
  return run(HERE, [&] {
    std::list<Exposure>& parts = dynamic_window_of(handle).target.memory;
    const Range range = memory_at(base, size);
    for (const Exposure& part : parts) {
      if (part.range.overlaps(range)) throw Mistake{MPI_ERR_RMA_ATTACH, "with memory that " + part.call.text() + " has attached"};
    }
    parts.emplace_front(range, self().here);
  });
}

int MPI_Win_detach(MPI_Win handle, const void* base) {
  return run(HERE, [&] {
    std::list<Exposure>& parts = dynamic_window_of(handle).target.memory;
    const auto part = std::find_if(parts.begin(), parts.end(), [&](const Exposure& it) { return it.range.memory() == base; });
    if (part == parts.end()) throw Mistake{MPI_ERR_RMA_ATTACH, "with memory that is not attached"};
    notice_stores();
    parts.erase(part);
  });
}

int MPI_Win_free(MPI_Win* handle) {
  return run(HERE, [&] {
    Window& window = window_of(*given(handle, "the window"));
    if (const std::string open = window.unfinished(); !open.empty()) throw Mistake{MPI_ERR_RMA_SYNC, "while " + open};
    finish(start_barrier(*window.comm));
    delete_attributes(*window.comm);
    servers().erase(window.comm->context);
    void* own = window.flavor == MPI_WIN_FLAVOR_ALLOCATE || window.flavor == MPI_WIN_FLAVOR_SHARED ? window.base : nullptr;
    windows().free(handle);
    std::free(own);
  });
}

int MPI_Win_get_group(MPI_Win window, MPI_Group* group) {
  return run(HERE, [&] { groups().hand_out(group, std::make_shared<Group>(window_of(window).comm->group)); });
}

int MPI_Win_set_name(MPI_Win window, const char* name) {
  return run(HERE, [&] { window_of(window).comm->name = given(name, "the name"); });
}

int MPI_Win_get_name(MPI_Win window, char* name, int* length) {
  return run(HERE, [&] { copy_text(name, length, window_of(window).comm->name, MPI_MAX_OBJECT_NAME); });
}

int MPI_Win_set_info(MPI_Win window, MPI_Info info) {
  return run(HERE, [&] { window_of(window), check_info(info); });
}

int MPI_Win_get_info(MPI_Win window, MPI_Info* info) {
  return run(HERE, [&] { window_of(window), hand_out_empty_info(info); });
}

// The callbacks of a window get the handle of its communicator, which is its own.
int MPI_Win_create_keyval(MPI_Win_copy_attr_function*, MPI_Win_delete_attr_function* erase, int* key, void* extra) {
  return MPI_Comm_create_keyval(MPI_COMM_NULL_COPY_FN, reinterpret_cast<MPI_Comm_delete_attr_function*>(erase), key, extra);
}

int MPI_Win_free_keyval(int* key) { return MPI_Comm_free_keyval(key); }

int MPI_Win_set_attr(MPI_Win window, int key, void* value) {
  return run(HERE, [&] { set_attribute(*window_of(window).comm, key, value); });
}

int MPI_Win_get_attr(MPI_Win handle, int key, void* value, int* flag) {
  return run(HERE, [&] {
    Window& window = window_of(handle);
    if (key < MPI_WIN_BASE || key > MPI_WIN_MODEL) return get_attribute(*window.comm, key, value, flag);
    give(flag, 1);
    give(static_cast<void**>(value), predefined_attribute(window, key));
  });
}

int MPI_Win_delete_attr(MPI_Win window, int key) {
  return run(HERE, [&] { delete_attribute(*window_of(window).comm, key); });
}

int MPI_Win_create_errhandler(MPI_Win_errhandler_function* function, MPI_Errhandler* made) {
  return MPI_Comm_create_errhandler(reinterpret_cast<MPI_Comm_errhandler_function*>(function), made);
}

int MPI_Win_set_errhandler(MPI_Win window, MPI_Errhandler handler) {
  return run(HERE, [&] { set_errhandler(*window_of(window).comm, handler); });
}

int MPI_Win_get_errhandler(MPI_Win window, MPI_Errhandler* handler) {
  return run(HERE, [&] { get_errhandler(*window_of(window).comm, handler); });
}

int MPI_Win_call_errhandler(MPI_Win window, int code) {
  return run(HERE, [&] { window_of(window), call_errhandler(code); });
}
