// Stack traces: reads what C, C++, Go, Java, Node, Python, Rust and the sanitizers print, and picks the frames that name a bug.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "sim/check/process_evidence.hpp"

namespace sim::explore {

struct TracedFrame {
  enum class Owner : std::uint8_t { program, dependency, runtime };
  std::string function{};  ///< without arguments, and without the numbers that compilers give to closures
  Owner owner{};
};

/// An exception, a panic, or any other error.
struct TracedError {
  std::string message{};              ///< with its values
  std::string source{};               ///< the statement or condition that has failed, if that says more. It has no values
  std::vector<TracedFrame> frames{};  ///< innermost first
  bool is_stack_overflow = false;
};

/// `lines` are those of a verdicts::LoggedError. The first result is the error that has surfaced, and the others are its causes.
std::vector<TracedError> read_errors(std::span<const std::string> lines);

/// Without those of a handler that has caught the signal and raised it again.
std::vector<TracedFrame> frames_of(const verdicts::Crash& crash);

/// " in withdraw, called by main". Of a stack overflow, it names the functions that recur, since any of them may be the innermost.
/// Empty: no frame is known.
std::string place_of(const TracedError& error);

}  // namespace sim::explore
