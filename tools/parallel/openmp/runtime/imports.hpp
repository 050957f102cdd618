// The calls of a program into libraries, whose accesses the compiler does not report.
//
// The runtime rewrites the program's table of imports. If it exports a function __wrap_NAME, that takes the place of NAME. Any
// other call passes a stub. In a parallel region, the stub runs the function's model, which checks the memory that the call will
// touch. A function without one is listed as not checked, unless it is known to touch nothing of the program's.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace omp {

/// A call that is about to happen.
struct Call {
  std::array<char*, 6> arguments;  ///< those that are pointers or integers
  std::uintptr_t pc;
};
using Model = void (*)(const Call&);

/// nullptr: there is none.
Model model_of(const char* function);
/// Whether the function shares no memory with the program. `library` is the name of its file.
bool is_harmless(const char* function, std::string_view library);
/// The function of the C library whose hidden state this address stands for, or "".
const char* hidden_state_at(const void* address);

/// Rewrites the imports of the module with this address, once. nullptr: the executable.
void watch_imports(const void* address);
/// Logs the functions without a model that were called in a parallel region, each once.
void log_unchecked_calls();
void log_unchecked_call(const char* function);

}  // namespace omp
