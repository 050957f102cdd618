// Admission: what the API server of Kubernetes 1.34 does with an object before it stores it. It decodes strictly, as for
// `kubectl apply --validate=strict`, fills in the defaults, and validates.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/core/result.hpp"
#include "sim/core/value.hpp"

namespace protocols::admission {

struct Admitted {
  sim::Value object;  ///< with its defaults, and without members that are null
  /// Its kind, if `kubernetes` simulates such objects; otherwise empty. A Service of Knative is no "Service".
  std::string simulated;
  std::vector<sim::Error> errors;        ///< `where` is a pointer: "/spec/replicas". None repeats a value of a Secret
  std::vector<std::string> unsimulated;  ///< pointers to the fields that affect behaviour and are not simulated
};

Admitted admit(const sim::Value& object);

/// For each object, whether a controller among them owns it, as in the output of `kubectl get`. That controller makes it anew.
std::vector<bool> owned(const std::vector<Admitted>& all);
/// Sentences that name the kinds and the fields that are not simulated.
std::vector<std::string> not_simulated(const std::vector<Admitted>& all);

/// The pointer to an object's pod or pod template: "/spec/template", or "" for a Pod. Nothing for other kinds.
std::optional<std::string> template_of(std::string_view kind);
/// Whether a label selector, with matchLabels and matchExpressions, selects these labels.
bool selects(const sim::Value& selector, const sim::Value& labels);
/// The Service that a DNS name means in that namespace: "web.shop.svc.cluster.local" is "shop/web".
std::string service_of(std::string_view host, const std::string& space);
/// It does not depend on the order of a map's keys.
std::uint64_t digest_of(const sim::Value& value);
/// "default" if it names none.
std::string namespace_of(const sim::Value& object);

/// A quantity in thousandths, rounded up: "0.5" is 500. Nothing if it is none. It saturates at 2^60.
std::optional<std::int64_t> milli(const sim::Value& quantity);
/// The same in whole units: "1Ki" is 1024.
std::optional<std::int64_t> units(const sim::Value& quantity);
/// The number in "25%". Nothing for any other value.
std::optional<std::int64_t> percent(const sim::Value& amount);
/// A duration of Go in nanoseconds: "1m30s", "1.000s".
std::optional<std::int64_t> nanoseconds(std::string_view duration);
/// The seconds for which a lifecycle hook sleeps, by `sleep` or by a command that has one. Nothing: it does something else.
std::optional<std::int64_t> sleep_of(const sim::Value& hook);

}  // namespace protocols::admission
