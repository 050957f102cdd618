// Planted bugs, as in bugs.hpp, for a header that other programs include. They may use the names BUG and UNLESS_BUG themselves.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <type_traits>

#include "sim/check/spec.hpp"

// NOLINTBEGIN(bugprone-macro-parentheses): the arguments are names

#define SIM_BUG(name) if (mutant == std::remove_cvref_t<decltype(mutant)>::name)
#define SIM_UNLESS_BUG(name) if (mutant != std::remove_cvref_t<decltype(mutant)>::name)

/// Defines the enum `Type`: `none`, then a value for each (name, origin, description, source). Spec::mutants<Type>() lists them.
/// The value is part of a node's state, so a new bug goes last.
#define SIM_BUG_LIST(Type, ...)                                                                                               \
  enum class Type : std::uint8_t { none SIM_EACH_BUG(SIM_BUG_VALUE, __VA_ARGS__) };                                           \
  [[maybe_unused]] constexpr std::string_view sim_enum_names(Type) { return "none" SIM_EACH_BUG(SIM_BUG_NAME, __VA_ARGS__); } \
  [[maybe_unused]] inline std::span<const ::sim::check::Bug> sim_bugs(Type) {                                                 \
    static constexpr ::sim::check::Bug kBugs[] = {SIM_EACH_BUG(SIM_BUG_ROW, __VA_ARGS__)};                                    \
    return kBugs;                                                                                                             \
  }

#define SIM_BUG_VALUE(name, origin, doc, source) , name
#define SIM_BUG_NAME(name, origin, doc, source) ", " #name
#define SIM_BUG_ROW(name, origin, doc, source) {#name, ::sim::check::Origin::origin, doc, source},

// Applies a macro to each of up to 150 arguments. A macro cannot call itself, so each scan of the text takes one step.
#define SIM_EACH_BUG(macro, ...) SIM_SCAN_125(SIM_NEXT_BUG(macro, __VA_ARGS__))
#define SIM_NEXT_BUG(macro, first, ...) macro first __VA_OPT__(SIM_NEXT_BUG_LATER SIM_NO_ARGUMENTS(macro, __VA_ARGS__))
#define SIM_NEXT_BUG_LATER() SIM_NEXT_BUG
#define SIM_NO_ARGUMENTS ()
#define SIM_SCAN_125(...) SIM_SCAN_25(SIM_SCAN_25(SIM_SCAN_25(SIM_SCAN_25(SIM_SCAN_25(__VA_ARGS__)))))
#define SIM_SCAN_25(...) SIM_SCAN_5(SIM_SCAN_5(SIM_SCAN_5(SIM_SCAN_5(SIM_SCAN_5(__VA_ARGS__)))))
#define SIM_SCAN_5(...) SIM_SCAN_1(SIM_SCAN_1(SIM_SCAN_1(SIM_SCAN_1(SIM_SCAN_1(__VA_ARGS__)))))
#define SIM_SCAN_1(...) __VA_ARGS__

// A program that declares bugs with SIM_BUGS means our BUG and UNLESS_BUG, whichever header it includes. A macro cannot define
// another, but it can restore one. So the two wait on the preprocessor's stack until SIM_BUGS is used.
#if defined(BUG) || defined(UNLESS_BUG)
#define SIM_BUGS(...) SIM_BUG_LIST(__VA_ARGS__)
#else
#define BUG(name) SIM_BUG(name)
#define UNLESS_BUG(name) SIM_UNLESS_BUG(name)
#pragma push_macro("BUG")
#pragma push_macro("UNLESS_BUG")
#undef BUG
#undef UNLESS_BUG
// clang-format off
#define SIM_BUGS(...)                                                         \
  _Pragma("pop_macro(\"BUG\")") _Pragma("push_macro(\"BUG\")")                \
  _Pragma("pop_macro(\"UNLESS_BUG\")") _Pragma("push_macro(\"UNLESS_BUG\")")  \
  SIM_BUG_LIST(__VA_ARGS__)
// clang-format on
#endif

// NOLINTEND(bugprone-macro-parentheses)
