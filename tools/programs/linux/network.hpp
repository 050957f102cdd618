// Network: the sockets of a host, joined to each other and to the engine.
#pragma once

#include "tools/programs/linux/tcp.hpp"
#include "tools/programs/linux/udp.hpp"

namespace sim::kernel {

class Network {
 public:
  Network(IpAddress address, const Clock& clock, Processes& processes, Descriptors& descriptors)
      : sockets(address, clock, descriptors), tcp(sockets, watcher, clock, processes) {}

  /// Its negative keys are for the owner.
  Watcher watcher;
  Sockets sockets;
  Tcp tcp;

  void receive(const Segment& segment);
  /// Makes packets of all that the programs have written, and delivers those for this host. `other` gets the owner's keys.
  void collect(const std::function<void(std::int64_t key)>& other = {});
  /// The same for the connections within this host alone.
  void settle_loopback();
  void clear();

 private:
  bool deliver_loopback();
};

}  // namespace sim::kernel
