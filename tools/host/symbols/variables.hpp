// Variables on the stack, by the debug information. Addresses of code are as for source_places(). "": the name is not known.
#pragma once

#include <cstdint>
#include <string>

namespace sim::cli {

/// A byte in the frame of a function that is making a call.
struct FrameByte {
  std::uint64_t call = 0;
  std::uint64_t below_top = 0;     ///< its distance from the canonical frame address
  std::uint64_t above_bottom = 0;  ///< from the stack pointer
};

std::string variable_in_frame(const std::string& binary, const FrameByte& byte);

/// The member at this offset of the structure that the first parameter of a function refers to.
std::string member_of_parameter(const std::string& binary, std::uint64_t function, std::uint64_t offset);

}  // namespace sim::cli
