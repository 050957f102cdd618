// Trap: a fault that waits for a program to reach a place, and the rule by which it picks that place.
//
// Nobody knows a program's places in advance, and a seed may not learn them from other seeds. So a trap counts the distinct places
// that the program reaches, and takes the one whose number is its turn. A rare place, such as the rotation of a log, then counts
// as much as one that each request passes.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "sim/core/describe.hpp"

namespace sim::kernel {

/// As sim::Fault::Trap.
struct Trap {
  enum class Kind : std::uint8_t { crash, preemption };

  std::uint32_t fault = 0;
  Kind kind{};
  std::string call{};
  std::uint64_t turn = 0;
  std::uint32_t instructions = 0;
  std::int64_t lasts = 0;
  std::int64_t until = 0;
  SIM_DESCRIBE(Trap, fault, kind, call, turn, instructions, lasts, until)
};

/// The digest of a call and of what came before it.
enum class PlaceId : std::uint64_t {};

class Aim {
 public:
  /// The turns go round `known_places`. If there are none, as before a first start, they count on.
  Aim(const Trap& trap, std::uint64_t known_places, std::int64_t now);

  /// Whether the trap strikes at this visit.
  bool takes(PlaceId place, std::int64_t now);

 private:
  void begin_round(std::uint64_t places, std::int64_t now);

  Trap::Kind kind_;
  std::uint64_t turn_;
  std::int64_t until_;
  std::set<PlaceId> seen_;            // in this round
  std::uint64_t places_to_pass_ = 0;  // then so many calls
  std::uint64_t calls_to_pass_ = 0;
  std::int64_t round_ends_ = 0;
};

}  // namespace sim::kernel
