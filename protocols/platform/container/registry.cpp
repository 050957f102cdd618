#include "protocols/platform/container/registry.hpp"

#include <algorithm>

namespace protocols::container {

namespace {

std::string stated_digest(const Layer& layer) { return layer.digest.empty() ? layer.true_digest() : layer.digest; }

}  // namespace

std::optional<Image> Registry::image(const std::string& name) const {
  for (const Image& known : config.images) {
    if (known.name == name) return known;
  }
  if (config.other_images == 0) return std::nullopt;
  return Image{name, {{name, config.other_images, {}, "", ""}}};
}

void Registry::on(sim::Ctx& ctx, NodeId from, const GetManifest& get) const {
  const std::optional<Image> found = image(get.image);
  Manifest out{get.image, found.has_value(), {}};
  for (const Layer& layer : found.value_or(Image{}).layers)
    out.layers.push_back({stated_digest(layer), layer.diff_id.empty() ? layer.true_diff_id() : layer.diff_id, layer.size});
  ctx.send(from, std::move(out));
}

// For a blob that it does not have, the answer is empty, and so fails the check of its digest.
void Registry::on(sim::Ctx& ctx, NodeId from, const GetBlob& get) const {
  const std::vector<Layer> layers = image(get.image).value_or(Image{}).layers;
  const auto found = std::find_if(layers.begin(), layers.end(), [&](const Layer& it) { return stated_digest(it) == get.digest; });
  const Layer layer = found == layers.end() ? Layer{} : *found;
  const std::uint64_t left = layer.size - std::min(layer.size, get.offset);
  Chunk out{get.digest, get.offset, std::min(kChunk, left), std::nullopt};
  if (left <= kChunk) out.blob = ctx.stream("torn").chance(config.torn) ? layer.torn() : layer;
  ctx.send(from, std::move(out));
}

}  // namespace protocols::container
