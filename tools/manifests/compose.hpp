// Compose files (the Compose Specification) and OCI images, as scenarios of the protocol `container`.
//
// Only fields that are simulated are ever read as text. So no password in `environment`, a command or a health check can reach a
// scenario, a remark or an error.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/core/time.hpp"
#include "tools/manifests/convert.hpp"

namespace sim::manifests {

bool is_compose(const Input& input);
Output from_compose(const Input& input);
/// An image's manifest, config or index.
bool is_oci(const Input& input);
Output from_oci(const Input& input);

namespace compose {

using Variables = std::map<std::string, std::string>;

/// Of the text of a `.env` file.
Variables read_variables(std::string_view text);
/// Replaces `$NAME`, `${NAME:-default}` and their kin. Variables without a value count as empty, and are added to `unset`.
Result<std::string> interpolate(std::string_view text, const Variables& variables, std::set<std::string>& unset);

/// What the reading of a project gives beside its services.
struct Findings {
  std::vector<Error> errors;
  std::vector<std::string> remarks;
  std::vector<std::string> left_out;  ///< for the scenario's `not_simulated`
  std::set<std::string> unset;
  std::map<std::string, std::set<std::string>> unsimulated;  ///< the services, by field
  Value::List images;                                        ///< for the registry
};

struct Source {
  yaml::Document document;
  Variables variables;
};

/// A place in a compose file. Each reader gives nothing if the field is absent or empty, or wrong; then it adds an error.
struct Field {
  const Source* source = nullptr;
  Findings* findings = nullptr;
  std::string pointer;
  const Value* value = nullptr;

  Field operator[](const std::string& key) const;
  explicit operator bool() const { return !value->is_nil(); }
  void wrong(std::string what) const;
  /// Reports a mapping or a list with more entries than can be read quickly. items() and keys() give none of them.
  bool too_large() const;
  /// Those of a list. A single value counts as a list of one.
  std::vector<Field> items() const;
  /// Those of a map, without extensions (`x-`). Any that is not `known` is an error; an empty `known` allows all.
  std::vector<std::string> keys(std::string_view known = {}) const;
  /// It has the tag !reset or !override, so what earlier files said goes.
  bool replaces() const;

  std::optional<std::string> text() const;
  /// The place of the text among these words.
  std::optional<std::size_t> choice(std::string_view words) const;
  std::optional<bool> flag() const;
  std::optional<std::int64_t> integer(std::int64_t least, std::int64_t most) const;
  std::optional<double> number() const;
  std::optional<std::int64_t> bytes() const;
  std::optional<Duration> duration() const;
  /// The path that it names, from the folder of its file.
  std::optional<std::string> path() const;
};

/// A service, as far as its definitions have been applied.
struct Draft {
  std::string name;
  Field where;
  Value settings{};                             ///< those of the protocol `container`, without `depends_on`
  Value own{};                                  ///< its `x-faultline`
  std::map<std::string, Value> depends_on{};    ///< by service
  std::map<std::string, Field> dependencies{};  ///< where each is named, also by `links` and the like
  std::optional<std::int64_t> cpu_quota{};      ///< microseconds
  bool built = false;
  bool unchecked = false;  ///< its health check is disabled
  bool binds_port = false;
  bool named = false;  ///< by container_name
};

/// Lays one definition over a service.
void apply_definition(Draft& draft, const Field& definition);

/// Reads files with their includes and extensions. Its drafts refer to it.
class Project {
 public:
  void add(const yaml::Document& document);

  Findings findings;
  std::vector<Draft> services;

 private:
  void add_source(const Source& source);
  void include(const Field& entry);
  void define(Draft& draft, const Field& definition, std::size_t depth);
  const Source* open(const Field& name, const Variables& variables);

  std::deque<Source> sources_;
  std::set<std::string> included_;
};

/// The text of a regular file.
Result<std::string> read_named_file(const std::string& path);
/// An entry of a registry's `images`, from the files of one image. It adds remarks and errors, and the image's own stop signal and
/// health check to `service`.
Value oci_image(const std::vector<cli::TextFile>& files, const std::string& name, Value& service, Findings& findings);
/// One host that runs these services, and a registry.
Output host_scenario(const Input& input, Value::List services, Findings findings);
/// "1 service", "2 services".
std::string counted(std::size_t n, const std::string& noun);

}  // namespace compose

}  // namespace sim::manifests
