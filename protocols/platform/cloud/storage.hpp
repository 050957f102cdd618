// Storage: the object store, and the authority over who may write to a volume. It belongs to the data plane.
//
// An object is a key of the key-value clients, and a read sees every write that was answered. A volume has one writer, because an
// attachment gets its lease only when that of every earlier one is released or over.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "protocols/parts/kv/machine.hpp"
#include "protocols/platform/cloud/bugs.hpp"
#include "protocols/platform/cloud/messages.hpp"
#include "sim/node/node.hpp"

namespace protocols::cloud {

struct StorageConfig {
  Duration lease = 30_s;
  std::uint32_t burst_credits = 5'400'000;  // Amazon EBS, gp2
  std::uint32_t burst_iops = 3000;
  std::uint32_t object_kib = 1024;
  SIM_DESCRIBE(StorageConfig, lease, burst_credits, burst_iops, object_kib)

  std::string wrong(std::size_t nodes) const;
};

struct Writer {
  std::uint64_t epoch = 0;
  std::uint64_t wanted = 0;  ///< the highest epoch that has asked
  Time until{};
  Credits credits;
  SIM_DESCRIBE(Writer, epoch, wanted, until, credits)
};

/// On the disk.
struct Writers {
  std::map<std::string, Writer> by_disk;
  SIM_DESCRIBE(Writers, by_disk)
};

/// On the disk.
struct ObjectMeter {
  std::uint64_t reads = 0;
  std::uint64_t writes = 0;
  std::uint64_t object_ms = 0;  ///< up to `at`
  std::uint64_t objects = 0;
  Time at{};
  SIM_DESCRIBE(ObjectMeter, reads, writes, object_ms, objects, at)

  void advance(Time now);
};

struct Storage {
  Storage(const StorageConfig& settings, Mutant bug) : config(settings), mutant(bug) {}

  StorageConfig config;
  Mutant mutant;
  Writers writers;
  kv::Machine objects;
  ObjectMeter meter;
  SIM_DESCRIBE(Storage, config, mutant, writers, objects, meter)

  using Inbox = sim::Accepts<Mount, kv::Request>;
  void start(sim::Ctx& ctx);
  void on(sim::Ctx& ctx, NodeId from, const Mount& mount);
  void on(sim::Ctx& ctx, NodeId from, const kv::Request& request);

  billing::Bill bill(Time now) const;
};

}  // namespace protocols::cloud
