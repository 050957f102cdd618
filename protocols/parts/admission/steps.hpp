// The steps of admit(). Internal to this part.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/parts/admission/admission.hpp"
#include "sim/core/tree.hpp"

namespace protocols::admission {

using sim::Value;
namespace tree = sim::tree;

/// A member of the object that is being admitted, or the place where it would be.
struct Field {
  Admitted& all;
  const Value& value;
  std::string pointer;

  Field operator[](std::string_view path) const { return {all, tree::at(value, path), pointer + "/" + std::string(path)}; }
  explicit operator bool() const { return !value.is_nil(); }
  std::string text() const { return tree::text(value, ""); }
  std::int64_t number() const { return tree::integer(value, ""); }
  std::vector<Field> items() const;
  /// With their keys.
  std::vector<std::pair<std::string, Field>> members() const;

  void refuse(std::string why) const { all.errors.push_back({pointer, std::move(why)}); }
  void refuse_if(bool wrong, std::string_view why) const {
    if (wrong) refuse(std::string(why));
  }
  void not_simulated() const { all.unsimulated.push_back(pointer); }
};

std::vector<std::string> words_of(std::string_view text, char separator);

/// The field as a value of that type (types.hpp), with its defaults.
Value decode(const Field& field, std::string_view type);

// ---- Validation of decoded objects.
/// Decodes a field that its table takes as it is, only for the errors: what is admitted decides digests. True: it is there, and
/// right.
bool check_as(const Field& field, std::string_view type);
bool is_ip(std::string_view text);
bool is_cidr(std::string_view text);
/// Of a ConfigMap or a Secret.
bool is_data_key(std::string_view text);
enum class NameRule : std::uint8_t { subdomain, label, service, port, qualified };
void check_name(const Field& name, NameRule rule);
void check_label_value(const Field& value);
void check_labels(const Field& labels);
void check_annotations(const Field& annotations);
void check_selector(const Field& selector);
/// Refuses items whose `key` an earlier one has. Without a key, the items are texts.
void check_unique(const std::vector<Field>& items, std::string_view key);
/// A port's number or name.
void check_port(const Field& port);
/// `claims` are the claim templates of a StatefulSet, which its containers may mount.
void check_pod(const Field& pod, const Value::List& claims);
/// `containers` has the init containers too.
void check_runtime(const Field& spec, const std::vector<Field>& containers);
void check_service(const Field& spec);
void check_object(const Field& object, const std::string& kind);

}  // namespace protocols::admission
