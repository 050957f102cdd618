// Fleet: the records of the control plane, and the indices that follow from them. All that one event changes is one record of
// its log, so a crash never leaves a launch without its token.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "protocols/platform/cloud/bugs.hpp"
#include "protocols/platform/cloud/messages.hpp"

namespace protocols::cloud {

struct Instance {
  std::uint32_t number = 0;  ///< from 1
  std::string name;
  std::uint32_t image = 0;
  std::optional<std::uint32_t> group;
  std::vector<std::pair<Time, State>> past;  ///< for reads that lag; the last is the present
  std::uint32_t start = 0;
  std::uint64_t version = 0;  ///< the record with its last change
  std::string zone;
  NodeId rack{};
  std::uint32_t host = 0;
  std::optional<std::uint32_t> address;  ///< among those of its image
  std::string volume;
  bool detached = false;  ///< its program has lost its volume, and waits for the next
  bool booted = false;    ///< it is there when the run begins
  bool serving = false;
  bool draining = false;
  bool noticed = false;
  std::optional<Time> due;  ///< when it is terminated if it is draining or noticed; else when it gets its notice
  std::int64_t credits = 0;
  SIM_DESCRIBE(Instance, number, name, image, group, past, start, version, zone, rack, host, address, volume, detached, booted,
               serving, draining, noticed, due, credits)

  State state() const { return past.back().second; }
  Time since() const { return past.back().first; }
  /// Empty: it did not exist yet.
  std::optional<State> state_at(Time time) const;
  bool wanted() const { return state() == State::pending || state() == State::running; }
  bool on_rack() const { return state() != State::stopped && state() != State::terminated; }
  /// Whether it counts for the size of its group.
  bool stays() const { return wanted() && !draining && !noticed; }
};

struct Volume {
  std::string name;
  std::string disk;
  std::uint32_t gib = 0;
  std::string zone;
  Time created{};
  std::optional<Time> deleted{};
  std::uint32_t holder = 0;  ///< 0: none
  std::uint64_t epoch = 0;
  SIM_DESCRIBE(Volume, name, disk, gib, zone, created, deleted, holder, epoch)
};

struct Token {
  std::string principal;
  Request request;
  std::vector<std::uint32_t> instances;
  SIM_DESCRIBE(Token, principal, request, instances)
};

struct Size {
  std::uint32_t group = 0;
  std::uint32_t desired = 0;
  std::optional<Time> stepped{};
  SIM_DESCRIBE(Size, group, desired, stepped)
};

/// A rack, as it has described itself.
struct Site {
  NodeId rack{};
  std::string zone;
  std::uint64_t life = 0;
  Hardware hardware;
  SIM_DESCRIBE(Site, rack, zone, life, hardware)
};

/// A record of the log.
struct Change {
  std::vector<Site> sites;
  std::vector<Instance> instances;
  std::vector<Volume> volumes;
  std::vector<Token> tokens;
  std::vector<Size> sizes;
  SIM_DESCRIBE(Change, sites, instances, volumes, tokens, sizes)
};

struct Room {
  std::int64_t vcpus = 0;
  std::int64_t memory_mib = 0;
  SIM_DESCRIBE(Room, vcpus, memory_mib)

  bool fits(const InstanceType& type) const { return vcpus >= type.vcpus && memory_mib >= type.memory_mib; }
};

struct RackView {
  Site site;
  std::vector<Room> free;              ///< by host
  std::vector<std::int32_t> by_image;  ///< how many instances it has
  std::set<std::uint32_t> instances;
  std::uint64_t version = 0;  ///< the record with the last change of an instance on it
  std::uint64_t report = 0;
  Time heard{};
  SIM_DESCRIBE(RackView, site, free, by_image, instances, version, report, heard)
};

struct Spot {
  NodeId rack{};
  std::uint32_t host = 0;
};

/// The addresses of an image.
struct Subnet {
  std::vector<NodeId> addresses;
  std::vector<std::uint32_t> holders;  ///< 0: none
  std::set<std::uint32_t> free;
  SIM_DESCRIBE(Subnet, addresses, holders, free)
};

struct Fleet {
  Fleet(const Config& config, Mutant bug);

  Mutant mutant;
  std::vector<InstanceType> types;  ///< by image
  std::vector<Subnet> subnets;      ///< by image
  std::vector<Instance> instances;
  std::map<std::string, Volume> volumes;
  std::uint64_t deleted_gib_seconds = 0;
  std::map<std::pair<std::string, std::string>, Token> tokens;  ///< by principal and token
  std::map<std::uint32_t, Size> sizes;
  std::map<NodeId, RackView> racks;
  std::map<std::string, std::set<std::uint32_t>> by_name;
  std::vector<std::set<std::uint32_t>> members;  ///< by group: its instances that are pending or running
  std::int64_t vcpus = 0;                        ///< of all that are pending or running
  std::uint64_t version = 1;                     ///< the number of the next record
  Change change;                                 ///< that record
  SIM_DESCRIBE(Fleet, mutant, types, subnets, instances, volumes, deleted_gib_seconds, tokens, sizes, racks, by_name, members,
               vcpus, version, change)

  const Instance& operator[](std::uint32_t number) const { return instances[number - 1]; }

  // Each changes the state, and adds to `change`.
  void put(const Site& site);
  void put(Instance instance);
  void put(const Volume& volume);
  void put(const Token& token);
  void put(const Size& size);
  /// Ends the record, and returns it.
  Change take();
  void replay(const Change& record);

  /// The rack with the fewest instances of that image, and there the fullest host that has room. Only racks that were heard since.
  std::optional<Spot> place(std::uint32_t image, const std::string& zone, Time since) const;

 private:
  void count(const Instance& instance, std::int32_t sign);
};

}  // namespace protocols::cloud
