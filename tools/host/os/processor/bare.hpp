// What differs between processors in the code that runs inside users' programs. It needs no library. The definitions are in each
// processor's folder `bare`.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

#pragma GCC visibility push(hidden)

// system_call.cpp. It returns a negative errno.
extern "C" long faultline_system_call(long number, long first, long second, long third, long fourth);

// start.cpp has the entry of a program without a C library, which calls this. The stack has argc, argv and envp.
extern "C" [[noreturn]] void faultline_start(long* stack);

namespace sim::processor {

template <class First = long, class Second = long, class Third = long>
long system_call(long number, First first = {}, Second second = {}, Third third = {}, long fourth = 0) {
  const auto word = [](auto value) { return (long)value; };  // of a pointer or an integer
  return faultline_system_call(number, word(first), word(second), word(third), fourth);
}

// ---- threads.cpp, for the runtime of OpenMP

/// False: that is not possible here.
bool set_thread_pointer(void* pointer);

/// The types of relocations that store the address of a function.
extern const std::array<std::uint64_t, 3> kAddressRelocations;

/// The code that leads to faultline_imports[index] (tools/parallel/openmp/runtime/imports.cpp). Null: this processor has none.
void* stub_of_import(std::size_t index);

}  // namespace sim::processor

#pragma GCC visibility pop
