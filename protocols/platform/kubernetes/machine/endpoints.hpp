// What a machine knows of Services: the part of kube-proxy that watches. A change takes effect only after `endpoint_lag`.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "protocols/platform/kubernetes/messages.hpp"

namespace protocols::kubernetes {

struct Backend {
  Ref service;
  std::vector<Ref> slices;
  SIM_DESCRIBE(Backend, service, slices)
};

/// It is also the message that gives a pod the latest rules.
struct Table {
  std::map<std::string, Frozen<Backend>> by_host;
  SIM_DESCRIBE(Table, by_host)

  /// Whether a new connection to this Service would reach a pod that is ready and not terminating.
  bool serves(const std::string& host) const;
};

/// Timer: the oldest update takes effect.
struct Lagged {
  std::uint64_t number = 0;
  SIM_DESCRIBE(Lagged, number)
};

struct EndpointCache {
  struct Update {
    bool listed = false;
    std::vector<Event> events;
    SIM_DESCRIBE(Update, listed, events)
  };

  Frozen<Facts> facts;
  std::vector<Update> pending;
  std::uint64_t updates = 0;
  std::map<Key, Ref> objects;
  Table table;
  SIM_DESCRIBE(EndpointCache, facts, pending, updates, objects, table)

  /// It passes over pods.
  void on(sim::Ctx& ctx, const Events& events);
  void on(const Lagged&);

 private:
  void rebuild(const Key& service);
};

}  // namespace protocols::kubernetes
