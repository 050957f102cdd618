// What runs in a container. A manifest names only an image, so a scenario says how that behaves.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "protocols/platform/kubernetes/pod.hpp"
#include "protocols/services/service/config.hpp"
#include "sim/node/process.hpp"

namespace protocols::kubernetes {

enum class OnTerm : std::uint8_t {
  drain,   ///< it refuses new requests, and exits when the open ones are answered
  exit,    ///< at once
  ignore,  ///< it serves until it is killed
};
SIM_DESCRIBE_ENUM(OnTerm, drain, exit, ignore)

/// The defaults are assumptions, not measurements.
struct Image {
  bool exists = true;    ///< false: every pull fails
  Duration pull = 2_s;   ///< once on each machine
  Duration start = 2_s;  ///< until it listens
  bool ready = true;     ///< false: it fails startup and readiness probes, and every request
  Duration cost = 2_ms;  ///< the mean core time of a request
  std::uint32_t workers = 16;
  std::uint32_t queue = 1000;
  std::vector<std::string> calls;  ///< the Services that each request calls
  Duration keep_alive{};           ///< how long its calls keep a connection; 0: each has a new one
  OnTerm on_term{};
  Duration crash_after{};  ///< 0: never
  Duration run_for{};      ///< 0: 1 s as an init container, 5 s in a pod that may finish, else for ever
  std::int32_t exit_code = 0;
  std::uint64_t memory = 0;
  std::uint64_t memory_per_request = 0;
  // A system of the catalogue, or the user's own, in place of a stand-in.
  std::string protocol;
  std::string settings;  ///< JSON
  std::string mutant;
  std::string system;  ///< its group; empty: the name of its workload
  SIM_DESCRIBE(Image, exists, pull, start, ready, cost, workers, queue, calls, keep_alive, on_term, crash_after, run_for, exit_code,
               memory, memory_per_request, protocol, settings, mutant, system)

  sim::Launch::Program program() const { return {.protocol = protocol, .settings = settings, .mutant = mutant}; }
  std::string group(const std::string& workload) const {
    return system.empty() ? workload.substr(workload.rfind('/') + 1) : system;
  }
};

/// An entry of the setting `images`.
struct ImageRule {
  std::string image;     ///< exact, without its tag, or with * at an end; empty: all
  std::string workload;  ///< as Key::text(); empty: all
  Image values;
  std::set<std::string> given;  ///< the fields of `values` that it sets
  services::Config service;     ///< the `settings` of a stand-in
  std::set<std::string> service_given;
  /// The probe fails while one of these Services has no ready endpoint. Empty: the entry does not say.
  Unhashed<std::optional<std::vector<std::string>>> liveness_needs{};
  Unhashed<std::optional<std::vector<std::string>>> readiness_needs{};
  SIM_DESCRIBE(ImageRule, image, workload, values, given, service, service_given, liveness_needs, readiness_needs)

  bool matches_image(std::string_view name) const;
  /// `serves`: the container gets the requests of its pod.
  bool applies_to(std::string_view container_image, const std::string& of_workload, bool serves) const;
  /// The Services that it names, also those that its probes need.
  std::vector<std::string> callees() const;
};

/// All that is known of one container.
struct Behaviour {
  Image image;
  services::Config service;
  Unhashed<std::vector<std::string>> liveness_needs{};
  Unhashed<std::vector<std::string>> readiness_needs{};
  SIM_DESCRIBE(Behaviour, image, service, liveness_needs, readiness_needs)
};

/// Every rule that matches applies, in order. An entry for a workload is for the container that `serves`, unless it names an image.
/// No other container calls anything.
Behaviour behaviour_of(const std::vector<ImageRule>& rules, const std::string& image, const std::string& workload, bool serves);

/// Of the container kSidecar. Only the entries that name its image apply.
Behaviour sidecar_behaviour(const std::vector<ImageRule>& rules, const std::string& workload);
/// The same image, told for whom it speaks.
sim::Launch::Program sidecar_program(const Image& image, const std::string& identity, const Labels& labels);

/// "registry:5000/web:v1" without ":v1", or without a digest.
std::string_view without_tag(std::string_view image);

/// Reads one entry. Returns its first mistake, beginning with the place, or "".
std::string read_image_rule(ImageRule& into, const sim::Value& from, const std::string& path);

}  // namespace protocols::kubernetes
