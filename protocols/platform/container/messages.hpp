// Messages between the daemon, the registry and the stand-ins; timers; and what the daemon tells its claims.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "protocols/platform/container/config.hpp"

namespace protocols::container {

// ---- pulls ----------------------------------------------------------------------------------------------------------

struct GetManifest {
  std::string image;
  SIM_DESCRIBE(GetManifest, image)
};

struct Descriptor {
  std::string digest;
  std::string diff_id;
  std::uint64_t size = 0;
  SIM_DESCRIBE(Descriptor, digest, diff_id, size)
};

/// With the DiffIDs of the image's config.
struct Manifest {
  std::string image;
  bool found = false;
  std::vector<Descriptor> layers;
  SIM_DESCRIBE(Manifest, image, found, layers)
};

/// A range request. A download that is interrupted goes on where it was.
struct GetBlob {
  std::string image;
  std::string digest;
  std::uint64_t offset = 0;
  SIM_DESCRIBE(GetBlob, image, digest, offset)
};

struct Chunk {
  std::string digest;
  std::uint64_t offset = 0;
  std::uint64_t bytes = 0;
  std::optional<Layer> blob;  ///< in the last one: what all chunks make up
  SIM_DESCRIBE(Chunk, digest, offset, bytes, blob)

  std::uint64_t wire_bytes() const { return bytes; }
};

/// Timer: a request for this image's manifest, or for the blob of this digest, has had no answer.
struct PullAgain {
  std::string what;
  SIM_DESCRIBE(PullAgain, what)
};

/// To itself, after the work.
struct Unpacked {
  std::string parent;
  std::string key;
  Layer layer;
  SIM_DESCRIBE(Unpacked, parent, key, layer)
};

// ---- the stand-in ---------------------------------------------------------------------------------------------------

struct Probe {
  std::uint64_t number = 0;
  SIM_DESCRIBE(Probe, number)
};
struct Probed {
  std::uint64_t number = 0;
  bool passed = false;
  SIM_DESCRIBE(Probed, number, passed)
};
struct Signal {
  std::int32_t number = 0;
  SIM_DESCRIBE(Signal, number)
};
/// To the daemon, which knows the containers of that service. Refused follows if none of them is ready.
struct Connect {
  std::string service;
  SIM_DESCRIBE(Connect, service)
};
struct Refused {
  std::string service;
  SIM_DESCRIBE(Refused, service)
};
/// To the daemon, as memory.events tells it.
struct ChildKilled {
  SIM_DESCRIBE(ChildKilled)
};

// ---- the daemon -----------------------------------------------------------------------------------------------------

enum class Step : std::uint8_t { restart, create, probe, probe_timeout, grace };
SIM_DESCRIBE_ENUM(Step, restart, create, probe, probe_timeout, grace)

/// Timer of one container.
struct Due {
  Step step{};
  std::uint32_t container = 0;
  SIM_DESCRIBE(Due, step, container)
};
/// Timer.
struct NextCommand {
  SIM_DESCRIBE(NextCommand)
};
/// These two go to the daemon itself, and so arrive when the container's record is durable.
struct Prepared {
  std::uint32_t container = 0;
  std::uint64_t launch = 0;
  SIM_DESCRIBE(Prepared, container, launch)
};
struct Ordered {
  std::uint32_t container = 0;
  std::uint64_t launch = 0;
  std::int32_t signal = 0;
  bool grace = false;  ///< SIGKILL follows
  SIM_DESCRIBE(Ordered, container, launch, signal, grace)
};
/// On the disk.
struct CommandsDone {
  std::uint64_t count = 0;
  SIM_DESCRIBE(CommandsDone, count)
};

enum class Did : std::uint8_t {
  brought_up,  ///< its first launch
  started_by_user,
  started_by_policy,
  started_at_boot,
  ran,
  became_healthy,
  exited,  ///< with `code`; `delay` is the time until its restart, or 0
  stopped_by_user,
  killed_after_grace,
  wrote,  ///< to `path`
  pruned
};
SIM_DESCRIBE_ENUM(Did, brought_up, started_by_user, started_by_policy, started_at_boot, ran, became_healthy, exited,
                  stopped_by_user, killed_after_grace, wrote, pruned)

struct Deed {
  Did did{};
  std::uint32_t container = 0;
  std::int32_t code = 0;
  Duration delay{};
  std::string path{};
  SIM_DESCRIBE(Deed, did, container, code, delay, path)
};

}  // namespace protocols::container
