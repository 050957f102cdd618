// The JSON files of an OCI or Docker image: index, manifest and config. Of the config, no `Env`, `Cmd` or history text is read.
#include <algorithm>

#include "sim/core/parse_json.hpp"
#include "sim/core/sha256.hpp"
#include "sim/core/tree.hpp"
#include "tools/manifests/compose.hpp"

namespace sim::manifests {

namespace compose {

namespace {

struct ImageFile {
  const cli::TextFile* file = nullptr;
  Value value;
};

/// By what they are.
struct ImageFiles {
  std::vector<ImageFile> indexes;
  std::vector<ImageFile> manifests;
  std::vector<ImageFile> configs;
};

bool is_digest(const std::string& text) {
  const std::size_t digits = text.starts_with("sha256:") ? 64 : text.starts_with("sha512:") ? 128 : 0;
  return digits > 0 && text.size() == 7 + digits && text.find_first_not_of("0123456789abcdef", 7) == std::string::npos;
}

std::string platform_of(const Value& entry) {
  const std::string variant = tree::text(entry, "platform/variant");
  if (!tree::has(entry, "platform")) return "no platform";
  return tree::text(entry, "platform/os") + "/" + tree::text(entry, "platform/architecture") +
         (variant.empty() ? "" : "/" + variant);
}

ImageFiles sorted_files(const std::vector<cli::TextFile>& files, Findings& findings) {
  ImageFiles out;
  for (const cli::TextFile& file : files) {
    const auto value = parse_json(file.text);
    auto* kind = !value                                ? nullptr
                 : value->find("manifests") != nullptr ? &out.indexes
                 : value->find("layers") != nullptr    ? &out.manifests
                 : value->find("rootfs") != nullptr    ? &out.configs
                                                       : nullptr;
    if (kind == nullptr) findings.errors.push_back({file.path, "expected the JSON of an image's index, manifest or config"});
    if (kind != nullptr) kind->push_back({&file, *value});
    if (kind != nullptr && kind->size() > 1)
      findings.errors.push_back({file.path, "expected the files of one image, and this is the second of its kind"});
  }
  return out;
}

/// The manifest that is given must be in it. Without one, the first for linux/amd64 is named.
void read_index(const ImageFile& index, const ImageFiles& all, Findings& findings) {
  const Value::List& entries = tree::items(index.value, "manifests");
  const std::string given = all.manifests.empty() ? "" : sha256_digest(all.manifests.front().file->text);
  const auto chosen = std::find_if(entries.begin(), entries.end(), [&](const Value& entry) {
    return given.empty() ? platform_of(entry).starts_with("linux/amd64") : tree::text(entry, "digest") == given;
  });
  std::string remark = index.file->path + ": " + counted(entries.size(), "manifest");
  for (std::size_t i = 0; i < entries.size(); ++i) {
    remark.append(i == 0 ? ": " : ", ").append(platform_of(entries[i]));
    if (!is_digest(tree::text(entries[i], "digest")))
      findings.errors.push_back({index.file->path, "manifest " + std::to_string(i) + " needs a digest"});
  }
  findings.remarks.push_back(remark);
  if (chosen == entries.end() && !given.empty())
    findings.errors.push_back({all.manifests.front().file->path, "its digest " + given + " is not in " + index.file->path});
  if (chosen != entries.end() && given.empty())
    findings.remarks.push_back("the layers for linux/amd64 are in the manifest " + tree::text(*chosen, "digest") +
                               ", which was not given");
}

Value::List read_layers(const ImageFile& manifest, Findings& findings) {
  Value::List out;
  std::int64_t bytes = 0;
  for (const Value& layer : tree::items(manifest.value, "layers")) {
    const std::int64_t size = tree::integer(layer, "size", -1);
    if (!is_digest(tree::text(layer, "digest")) || size < 0 || size > std::int64_t{1} << 40) {
      findings.errors.push_back(
          {manifest.file->path, "layer " + std::to_string(out.size()) + " needs a digest, and a size of at most 2^40"});
      return {};
    }
    bytes += size;
    out.emplace_back(Value::Map{{"size", size}, {"digest", tree::at(layer, "digest")}});
  }
  if (tree::at(manifest.value, "layers").list() == nullptr)
    findings.errors.push_back({manifest.file->path, "\"layers\" must be a list"});
  findings.remarks.push_back(manifest.file->path + ": " + counted(out.size(), "layer") + ", " + std::to_string(bytes) + " B");
  return out;
}

void read_config(const ImageFile& config, const ImageFiles& all, Value::List& layers, Findings& findings) {
  const auto wrong = [&](std::string what) { findings.errors.push_back({config.file->path, std::move(what)}); };
  const Value::List& ids = tree::items(config.value, "rootfs/diff_ids");
  if (tree::at(config.value, "rootfs/diff_ids").list() == nullptr) return wrong("\"rootfs\" needs a list \"diff_ids\"");
  if (all.manifests.empty()) {
    layers.assign(ids.size(), Value::Map{{"size", std::int64_t{10'000'000}}});
    findings.remarks.emplace_back("assumed: each layer has 10 MB, since the manifest was not given");
  } else {
    const std::string stated = tree::text(all.manifests.front().value, "config/digest");
    const std::string actual = sha256_digest(config.file->text);
    if (stated != actual) return wrong("its digest is " + actual + ", but the manifest names " + stated);
    if (ids.size() != layers.size())
      return wrong("it has " + counted(ids.size(), "diff_id") + ", but the manifest has " + counted(layers.size(), "layer"));
  }
  std::string chain;
  for (std::size_t i = 0; i < ids.size(); ++i) {
    const std::string id = tree::text(ids[i], "");
    if (!is_digest(id)) return wrong("diff_id " + std::to_string(i) + " is no digest");
    tree::put(layers[i], "diff_id", id);
    if (all.manifests.empty()) tree::put(layers[i], "name", id);
    chain = i == 0 ? id : sha256_digest(chain.append(" ").append(id));
  }
  const Value::List& history = tree::items(config.value, "history");
  const auto empty =
      std::count_if(history.begin(), history.end(), [](const Value& step) { return tree::flag(step, "empty_layer"); });
  findings.remarks.push_back(config.file->path + ": " + std::to_string(history.size()) + " history entries, " +
                             std::to_string(empty) + " without a layer" + (chain.empty() ? "" : "; chain id " + chain));
}

/// What the service sets itself wins.
void take_defaults(const Value& config, Value& service) {
  const auto offer = [&](const std::string& setting, Value value) {
    if (!tree::has(service, setting)) tree::put(service, setting, std::move(value));
  };
  if (const std::string signal = tree::text(config, "StopSignal"); !signal.empty()) offer("stop_signal", signal);
  if (tree::text(config, "Healthcheck/Test/0", "NONE") == "NONE") return;
  offer("healthcheck", Value::Map{});
  const Value& check = tree::at(config, "Healthcheck");
  if (tree::integer(check, "Retries") > 0) offer("healthcheck/retries", tree::integer(check, "Retries"));
  for (const auto& [key, setting] : {std::pair{"Interval", "interval"},
                                     {"Timeout", "timeout"},
                                     {"StartPeriod", "start_period"},
                                     {"StartInterval", "start_interval"}}) {
    if (tree::integer(check, key) > 0) offer(std::string("healthcheck/") + setting, to_text(Duration{tree::integer(check, key)}));
  }
}

}  // namespace

Value oci_image(const std::vector<cli::TextFile>& files, const std::string& name, Value& service, Findings& findings) {
  const ImageFiles all = sorted_files(files, findings);
  Value::List layers{Value::Map{{"name", name}, {"size", std::int64_t{50'000'000}}}};
  if (!all.indexes.empty()) read_index(all.indexes.front(), all, findings);
  if (!all.manifests.empty()) layers = read_layers(all.manifests.front(), findings);
  if (!all.manifests.empty() && all.configs.empty())
    findings.remarks.push_back("the chain id needs the config " + tree::text(all.manifests.front().value, "config/digest") +
                               ", which was not given");
  if (!all.configs.empty() && findings.errors.empty()) {
    read_config(all.configs.front(), all, layers, findings);
    take_defaults(tree::at(all.configs.front().value, "config"), service);
  }
  if (all.configs.empty() && !all.manifests.empty()) {
    for (Value& layer : layers) tree::put(layer, "name", tree::text(layer, "digest"));
  }
  return Value::Map{{"name", name}, {"layers", std::move(layers)}};
}

}  // namespace compose

bool is_oci(const Input& input) {
  return std::any_of(input.documents.begin(), input.documents.end(),
                     [](const yaml::Document& it) { return cli::is_image_file(it.value); });
}

Output from_oci(const Input& input) {
  compose::Findings findings;
  Value service(Value::Map{{"name", "app"}, {"image", input.name}});
  Value image = compose::oci_image(input.files, input.name, service, findings);
  if (!findings.errors.empty()) return {{}, findings.errors};
  findings.images.push_back(std::move(image));
  findings.left_out.emplace_back(
      "not simulated: the files in the layers, and all of the config but its stop signal and health check");
  return compose::host_scenario(input, {std::move(service)}, findings);
}

}  // namespace sim::manifests
