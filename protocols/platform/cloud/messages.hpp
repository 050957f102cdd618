// Messages within the cloud, and what its nodes tell claims.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "protocols/platform/cloud/api.hpp"
#include "protocols/platform/cloud/credits.hpp"

namespace protocols::cloud {

/// A volume at an instance. Each attachment has a higher epoch than the last.
struct Attachment {
  NodeId storage{};
  std::string disk;  ///< no other volume ever has this name
  std::uint32_t gib = 0;
  std::uint64_t epoch = 0;
  SIM_DESCRIBE(Attachment, storage, disk, gib, epoch)
};

/// An instance that should run on a rack.
struct Order {
  std::uint32_t instance = 0;
  std::uint32_t start = 0;  ///< how often it was started
  std::uint64_t version = 0;
  std::string id;
  std::uint32_t host = 0;
  InstanceType type;
  bool spot = false;
  bool booted = false;     ///< it is there when the run begins
  bool stoppable = false;  ///< so its root disk must outlive its machine
  std::int64_t credits = 0;
  std::optional<NodeId> address;  ///< of its program; empty: none runs
  sim::Launch::Program program;
  std::optional<Attachment> volume;
  SIM_DESCRIBE(Order, instance, start, version, id, host, type, spot, booted, stoppable, credits, address, program, volume)
};

/// To a rack: all that should run on it. It counts only in that life of the rack.
struct Plan {
  std::uint64_t life = 0;
  std::uint64_t version = 0;
  Duration heartbeat{};
  std::vector<Order> orders;
  SIM_DESCRIBE(Plan, life, version, heartbeat, orders)
};

/// From an instance's agent to its rack.
struct Reading {
  std::uint64_t number = 0;
  std::uint64_t version = 0;  ///< of its order
  bool serving = false;       ///< its program runs
  bool failed = false;        ///< its program has ended
  bool slowed = false;        ///< it is out of credits
  std::int64_t credits = 0;
  std::int64_t surplus = 0;  ///< core-nanoseconds beyond all that it can borrow
  SIM_DESCRIBE(Reading, number, version, serving, failed, slowed, credits, surplus)
};

/// An instance on a rack.
struct Status {
  std::uint32_t instance = 0;
  std::uint32_t start = 0;
  State state{};
  Reading reading;
  Duration cpu{};
  SIM_DESCRIBE(Status, instance, start, state, reading, cpu)
};

struct Hardware {
  std::uint32_t hosts = 0;
  std::uint32_t vcpus = 0;  ///< of each host
  std::uint32_t memory_mib = 0;
  SIM_DESCRIBE(Hardware, hosts, vcpus, memory_mib)
};

/// From a rack, with each heartbeat and after each change.
struct Report {
  std::uint64_t life = 0;
  std::uint64_t number = 0;
  std::uint64_t version = 0;  ///< of the last plan that it has carried out
  Time at{};
  Hardware hardware;
  std::vector<Status> instances;  ///< ordered
  SIM_DESCRIBE(Report, life, number, version, at, hardware, instances)
};

/// To the storage: an agent wants to write to a volume for some more time, or never again.
struct Mount {
  Attachment volume;
  Time sent{};
  std::optional<std::int64_t> credits;
  bool release = false;
  SIM_DESCRIBE(Mount, volume, sent, credits, release)
};

struct Lease {
  std::uint64_t epoch = 0;
  Time sent{};  ///< of the Mount
  Duration lasts{};
  Credits credits;
  SIM_DESCRIBE(Lease, epoch, sent, lasts, credits)
};

// ---- for claims -----------------------------------------------------------------------------------------------------

/// A call has launched instances.
struct Launched {
  NodeId caller{};
  sim::CallId call;
  std::string principal;
  std::string token;
  std::uint32_t first = 0;
  SIM_DESCRIBE(Launched, caller, call, principal, token, first)
};

struct Permitted {
  std::string principal;
  Action action{};
  std::string resource;
  SIM_DESCRIBE(Permitted, principal, action, resource)
};

/// Simple scaling has changed a group's size.
struct Stepped {
  std::uint32_t group = 0;
  SIM_DESCRIBE(Stepped, group)
};

/// What a rack has done.
enum class Did : std::uint8_t { placed, powered_on, powered_off, metered };
SIM_DESCRIBE_ENUM(Did, placed, powered_on, powered_off, metered)

struct Deed {
  Did did{};
  std::uint32_t instance = 0;
  SIM_DESCRIBE(Deed, did, instance)
};

/// An agent tells this once a second while it has a volume, and once more when it gives it up.
struct Writing {
  std::string disk;
  bool goes_on = true;
  SIM_DESCRIBE(Writing, disk, goes_on)
};

}  // namespace protocols::cloud
