// The registry: it serves manifests, and blobs in ranges. It keeps no state.
#pragma once

#include "protocols/platform/container/messages.hpp"
#include "sim/node/node.hpp"

namespace protocols::container {

struct Registry {
  static constexpr std::uint64_t kChunk = 1'000'000;
  using Inbox = sim::Accepts<GetManifest, GetBlob>;

  explicit Registry(RegistryConfig c) : config(std::move(c)) {}
  void start(sim::Ctx&) {}
  void on(sim::Ctx& ctx, NodeId from, const GetManifest& get) const;
  void on(sim::Ctx& ctx, NodeId from, const GetBlob& get) const;
  /// Empty if it has no such image.
  std::optional<Image> image(const std::string& name) const;

  RegistryConfig config;
  SIM_DESCRIBE(Registry, config)
};

}  // namespace protocols::container
