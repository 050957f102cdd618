#include "protocols/platform/container/store.hpp"

#include <algorithm>

namespace protocols::container {

namespace {

template <class Request>
void ask_registry(sim::Ctx& ctx, const Config& config, Request request, const std::string& what, Duration patience) {
  const auto replicas = ctx.members(config.registry);
  if (!replicas.empty()) ctx.send_at_once(replicas[ctx.choose("replica", replicas.size())], std::move(request));
  ctx.set_timer(PullAgain{what}, patience);
}

}  // namespace

const Tree& Store::rootfs(const std::string& image) const {
  static const Tree kEmpty;
  const auto layers = stored.images.find(image);
  if (layers == stored.images.end() || layers->second.empty()) return kEmpty;
  const auto top = stored.snapshots.find(layers->second.back().key);
  return top == stored.snapshots.end() ? kEmpty : top->second;
}

Download* Store::download_of(const std::string& digest) {
  const auto found = std::find_if(downloads.begin(), downloads.end(), [&](const Download& d) { return d.next.digest == digest; });
  return found == downloads.end() ? nullptr : &*found;
}

void Store::pull(sim::Ctx& ctx, const Config& config, const std::string& image) {
  if (image.empty() || config.registry.empty() || stored.images.contains(image) || pulls.contains(image)) return;
  failed.erase(image);
  if (asked.insert(image).second) ask_registry(ctx, config, GetManifest{image}, image, 1_s);
}

void Store::fail(sim::Ctx& ctx, const std::string& image, const std::string& why) {
  ctx.note(failed[image] = "the pull of " + image + " failed: " + why);
}

void Store::on(sim::Ctx& ctx, const Config& config, const Manifest& manifest) {
  if (asked.erase(manifest.image) == 0) return;
  ctx.cancel_timer(PullAgain{manifest.image});
  if (!manifest.found) return fail(ctx, manifest.image, "the registry has no such image");
  std::vector<StoredLayer>& layers = pulls[manifest.image];
  std::string key;
  for (const Descriptor& blob : manifest.layers) {
    key = chain_id(key, blob.diff_id);
    BUG(layers_by_diff_id) key = blob.diff_id;
    layers.push_back({blob, key});
    if (stored.snapshots.contains(key) || download_of(blob.digest) != nullptr) ctx.mark("layer-shared");
  }
  advance(ctx, config);
}

void Store::on(sim::Ctx& ctx, const Config& config, const Chunk& chunk) {
  Download* download = download_of(chunk.digest);
  if (download == nullptr || !download->active || download->next.offset != chunk.offset) return;
  download->next.offset += chunk.bytes;
  stored.downloaded += chunk.bytes;
  if (!chunk.blob) return ask_registry(ctx, config, download->next, chunk.digest, download->patience);
  ctx.cancel_timer(PullAgain{chunk.digest});
  download->active = false;
  download->next.offset = 0;
  ++download->attempts;
  bool sound = chunk.blob->true_digest() == chunk.digest;
  BUG(digest_unchecked) sound = true;
  if (sound) download->blob = chunk.blob;
  if (!sound) ctx.mark("digest-refused");
  advance(ctx, config);
}

// On a slow link the chunk is only late, so the patience grows and stays.
void Store::on(sim::Ctx& ctx, const Config& config, const PullAgain& timer) {
  if (asked.contains(timer.what)) return ask_registry(ctx, config, GetManifest{timer.what}, timer.what, 1_s);
  Download* download = download_of(timer.what);
  if (download == nullptr || !download->active) return;
  download->patience = std::min(download->patience * 2, 16_s);
  ask_registry(ctx, config, download->next, timer.what, download->patience);
}

void Store::on(sim::Ctx& ctx, const Config& config, const Unpacked& done) {
  unpacking.erase(done.key);
  if (const auto parent = stored.snapshots.find(done.parent); parent != stored.snapshots.end() || done.parent.empty()) {
    stored.snapshots[done.key] = unpack(done.parent.empty() ? Tree{} : parent->second, done.layer, mutant);
    ctx.save(stored);
  }
  advance(ctx, config);
}

// True if the pull has ended. It adds the digests that it still needs.
bool Store::advance_pull(sim::Ctx& ctx, const Config& config, const std::string& image, std::set<std::string>& needed) {
  std::string parent;
  bool complete = true;
  for (const StoredLayer& layer : pulls.at(image)) {
    const std::string below = std::exchange(parent, layer.key);
    if (stored.snapshots.contains(layer.key)) continue;
    const bool lowest = std::exchange(complete, false);
    needed.insert(layer.blob.digest);
    if (download_of(layer.blob.digest) == nullptr) downloads.push_back({.next = {image, layer.blob.digest, 0}});
    const Download& download = *download_of(layer.blob.digest);
    bool refused =
        download.blob ? download.blob->true_diff_id() != layer.blob.diff_id : download.attempts >= config.max_download_attempts;
    BUG(digest_unchecked) refused = false;
    if (refused) {
      fail(ctx, image, "a layer does not have the digest " + (download.blob ? layer.blob.diff_id : layer.blob.digest));
      return true;
    }
    if (!lowest || !download.blob || !unpacking.insert(layer.key).second) continue;
    ctx.work(1_us * static_cast<std::int64_t>(download.blob->size * 1'000'000 / config.unpack_rate));
    ctx.send(ctx.self(), Unpacked{below, layer.key, *download.blob});
  }
  if (!complete) return false;
  stored.images[image] = pulls.at(image);
  stored.last_pull = ctx.steady_now();
  ctx.save(stored);
  ctx.note("pulled " + image);
  return true;
}

void Store::advance(sim::Ctx& ctx, const Config& config) {
  std::set<std::string> needed;
  for (auto it = pulls.begin(); it != pulls.end();) {
    std::set<std::string> own;
    const bool ended = advance_pull(ctx, config, it->first, own);
    if (!ended) needed.merge(own);
    it = ended ? pulls.erase(it) : std::next(it);
  }
  std::erase_if(downloads, [&](const Download& d) { return !needed.contains(d.next.digest); });
  auto active = std::count_if(downloads.begin(), downloads.end(), [](const Download& d) { return d.active; });
  for (Download& download : downloads) {
    if (download.active || download.blob || active >= config.max_concurrent_downloads) continue;
    download.active = true;
    ++active;
    ctx.set_timer(PullAgain{download.next.digest}, {});  // a request sent here would wait for the work of unpacking
  }
}

void Store::prune(sim::Ctx& ctx, std::set<std::string> in_use) {
  for (const auto& [image, layers] : pulls) in_use.insert(image);
  std::set<std::string> kept;
  for (const auto* images : {&stored.images, &pulls}) {
    for (const auto& [image, layers] : *images) {
      for (const StoredLayer& layer : layers) {
        if (in_use.contains(image)) kept.insert(layer.key);
        BUG(prune_takes_shared_layers)
          if (!in_use.contains(image)) stored.snapshots.erase(layer.key);
      }
    }
  }
  std::erase_if(stored.images, [&](const auto& image) { return !in_use.contains(image.first); });
  std::erase_if(stored.snapshots, [&](const auto& snapshot) { return !kept.contains(snapshot.first); });
  ctx.save(stored);
}

}  // namespace protocols::container
