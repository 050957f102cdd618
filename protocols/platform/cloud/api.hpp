// The API of the control plane: one call, with an action.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "protocols/platform/cloud/config.hpp"
#include "sim/node/calls.hpp"

namespace protocols::cloud {

enum class State : std::uint8_t { pending, running, stopping, stopped, shutting_down, terminated };
SIM_DESCRIBE_ENUM(State, pending, running, stopping, stopped, shutting_down, terminated)

enum class Code : std::uint8_t {
  ok,
  throttled,    ///< RequestLimitExceeded
  denied,       ///< UnauthorizedOperation
  unavailable,  ///< the control plane does not know its racks yet
  invalid,
  not_found,
  mismatch,     ///< IdempotentParameterMismatch
  no_capacity,  ///< InsufficientInstanceCapacity
  no_address,   ///< InsufficientFreeAddressesInSubnet
  over_quota,   ///< VcpuLimitExceeded
  wrong_state,
  wrong_zone,
  in_use,
  no_answer,  ///< only a caller says this
};
SIM_DESCRIBE_ENUM(Code, ok, throttled, denied, unavailable, invalid, not_found, mismatch, no_capacity, no_address, over_quota,
                  wrong_state, wrong_zone, in_use, no_answer)

/// An instance, as an answer shows it.
struct Seen {
  std::string id;
  State state{};
  std::string zone;
  std::optional<NodeId> address;
  bool noticed = false;  ///< a spot instance that will be taken back
  SIM_DESCRIBE(Seen, id, state, zone, address, noticed)
};

struct Reply {
  Code code{};
  std::string why{};  ///< if it is invalid
  std::vector<Seen> instances{};
  std::uint32_t desired = 0;  ///< this and the rest describe a group
  std::uint32_t min = 0;
  std::uint32_t max = 0;
  std::uint32_t vcpus = 0;  ///< of each instance
  std::uint32_t memory_mib = 0;
  SIM_DESCRIBE(Reply, code, why, instances, desired, min, max, vcpus, memory_mib)
};

struct Request {
  using Answer = Reply;
  Action action{};
  std::string name{};   ///< of a group, or of all instances that were launched with it; or the id of one
  std::string image{};  ///< run
  std::string zone{};   ///< run, create-volume; empty: any
  std::string volume{};
  std::uint32_t count = 1;  ///< run: at most so many; create-volume: GiB; set-desired: the size
  bool shrink = false;      ///< terminate: the instance's group does not replace it
  std::string token{};      ///< run
  SIM_DESCRIBE(Request, action, name, image, zone, volume, count, shrink, token)
};

}  // namespace protocols::cloud
