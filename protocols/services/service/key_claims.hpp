// Claims about requests with an idempotency key: what takes effect, and what the client is told.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "protocols/services/service/claims.hpp"
#include "sim/check/per_node.hpp"
#include "sim/core/pair_table.hpp"

namespace protocols::services {

/// Values by the 64-bit digest of a name. A run has a key for each request, so a look-up must not grow with their number.
template <class T>
class ByDigest {
 public:
  T& operator[](std::uint64_t digest) {
    return values_(static_cast<std::uint32_t>(digest >> 32U), static_cast<std::uint32_t>(digest));
  }

 private:
  sim::PairTable<T> values_;
};

/// Finds the newest effect with some name in the log of a service. A crash takes only the end of a log. So the index takes back
/// what was lost, and never reads a log again.
class EffectIndex {
 public:
  using Naming = std::string (*)(const Effect&);
  explicit EffectIndex(Naming naming) : naming_(naming) {}

  /// Catches up with the log of a service. Returns the place of the first effect that is new.
  std::uint64_t read(const Cluster& cluster, sim::NodeId service);
  /// The newest effect of that name that was read, or nullptr.
  const Effect* newest(const Cluster& cluster, sim::NodeId service, const std::string& name);
  /// The last effect before this place that has the same name, or nullptr.
  const Effect* before(const Cluster& cluster, sim::NodeId service, std::uint64_t place);

 private:
  struct Entry {
    std::uint64_t name = 0;    // its digest
    std::uint64_t before = 0;  // 0: none
  };
  struct Index {
    std::vector<Entry> entries;      // the effect at place n is entry n - 1
    ByDigest<std::uint64_t> newest;  // 0: none
  };
  Naming naming_;
  sim::check::PerNode<Index> indices_;
};

/// The key of an effect with its tenant, as name_of() gives it for the request.
std::string key_of(const Effect& effect);

/// Calls are spread over all servers of the other service. Otherwise one of them has all the work, and more servers help nobody.
/// All calls with one key go to the same server, also if several clients have equal keys. So only different keys count.
class ServersShareWork {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  static constexpr std::size_t kMany = 40;
  struct Last {
    sim::NodeId to{};
    std::vector<std::string> keys;  // the different ones whose calls went there since another server had one
  };
  sim::check::PerNode<std::vector<Last>> last_;  // by caller and dependency
};

/// A request with a key is refused only if the same key is in progress (conflict), or belongs to another payload (mismatch).
class KeyRefusedForReason {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  EffectIndex effects_{key_of};
};

/// A key takes effect once in its retention time, also across crashes, and at one member only. (If the system has grown since, the
/// key may belong to another member.)
class OneEffectPerKey {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Place {
    sim::NodeId member{};
    std::size_t members = 0;
    sim::Time at{};
  };
  Violation elsewhere(const Cluster& cluster, sim::NodeId changed, const Effect& effect);
  EffectIndex effects_{key_of};
  ByDigest<std::optional<Place>> places_;  // by tenant, key and payload
};

/// An ok answer carries the receipt of an effect of the caller's own request. After the retention time, the work is done again.
class AnsweredIsDone {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  static std::string receipt_of(const Effect& effect) { return effect.receipt; }
  EffectIndex effects_{receipt_of};
};

/// If a client has got a receipt, the service has the work on its disk, also after a power failure. A new process that takes
/// over an address without its volume owes nothing for the receipts of the old one.
class ReceiptsLast {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  PerLife<bool> looked_;
  std::map<std::pair<sim::NodeId, sim::NodeId>, std::string> void_;  // by server and client: the last receipt of an old process
};

/// The ok answers of each key, with their payloads. The two claims below share it.
class Answers {
 public:
  struct Answer {
    std::uint64_t payload = 0;
    std::string receipt;
    sim::Time at{};
  };
  /// Calls differs(first answer, deed) for each answer of a key after the first.
  template <class Differs>
  Violation follow(const Cluster& cluster, sim::NodeId changed, Differs&& differs);

 private:
  struct Life {
    bool begun = false;
    ByDigest<std::optional<Answer>> answers;  // by key
  };
  PerLife<Life> lives_;
  EffectIndex earlier_{key_of};  // the effects of earlier lives
};

/// All ok answers of a key are the same.
class RepliesIdentical {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  Answers answers_;
};

/// An ok answer is never given for a payload that differs from the key's first one.
class ReplayMatchesRequest {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  Answers answers_;
};

}  // namespace protocols::services
