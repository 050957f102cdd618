// Compose files (the Compose Specification) and OCI images, as scenarios of the protocol `container`.
//
// Only fields that are simulated are ever read as text. So no password in `environment`, a command or a health check can reach a
// scenario, a remark or an error.
#pragma once

#include <cstdint>
#include <deque>
#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/core/time.hpp"
#include "tools/manifests/convert.hpp"

namespace sim::dotenv {
struct Environment;
}

namespace sim::manifests {

bool is_compose(const Input& input);
Output from_compose(const Input& input);
/// An image's manifest, config or index.
bool is_oci(const Input& input);
Output from_oci(const Input& input);

namespace compose {

using Variables = std::map<std::string, std::string>;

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
  std::set<std::string> consulted{};                         ///< the variables that were looked up

  /// The errors of its files, and the names that they use.
  void add(const dotenv::Environment& environment);
};

struct Source {
  yaml::Document document;
  Variables variables;
  std::vector<std::string> origins{};      ///< of the variables, as in tools/host/files/variables.hpp
  std::filesystem::path project_folder{};  ///< an included project has its own
  std::filesystem::path folder{};          ///< of relative paths: that of the project, but for an extended file its own
};

/// Where `simulate test` takes a project's variables from.
struct VariableOptions {
  std::vector<std::string> env_files{};  ///< empty: .env
  bool reads_shell = false;
};
/// By the shell's COMPOSE_DISABLE_ENV_FILE.
bool is_dotenv_disabled();
/// Absolute, and through the links of $PWD, as Go names it. Empty means the current folder.
std::filesystem::path logical_folder(const std::filesystem::path& folder);
/// With the home folder in place of a leading `~`.
std::string expand_user(const std::string& path);

/// A place in a compose file. Each reader gives nothing if the field is absent or empty, or wrong; then it adds an error.
///
/// A field may lie over earlier definitions of it, from other files or from `extends`. Then the last single value counts, and
/// mappings and lists add up.
struct Field {
  const Source* source = nullptr;
  Findings* findings = nullptr;
  std::string pointer;
  const Value* value = nullptr;
  std::vector<Field> earlier{};  ///< the first is the lowest. They have none themselves
  std::size_t definition = 0;    ///< the same for a service in one file, and for those that it extends
  bool inherited = false;        ///< by `extends`

  /// Lays a later definition over this one.
  void add(const Field& later);
  /// The definitions that count, each alone.
  std::vector<Field> layers() const;

  Field operator[](const std::string& key) const;
  explicit operator bool() const { return value != nullptr && !value->is_nil(); }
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
  /// The same, of a field that is not simulated: it adds no error or remark, and gives nothing if a variable has no value.
  std::optional<std::string> peek() const;
  /// The place of the text among these words.
  std::optional<std::size_t> choice(std::string_view words) const;
  std::optional<bool> flag() const;
  std::optional<std::int64_t> integer(std::int64_t least, std::int64_t most) const;
  std::optional<double> number() const;
  std::optional<std::int64_t> bytes() const;
  std::optional<Duration> duration() const;
  /// The path that it names, from the folder of its source.
  std::optional<std::string> path() const;
};

/// A service on its way into the scenario.
struct Draft {
  std::string name;
  Field where;                                  ///< its first definition
  Field definition{};                           ///< all of them
  Value settings{};                             ///< those of the protocol `container`, without `depends_on`
  Value own{};                                  ///< its `x-faultline`
  std::map<std::string, Value> depends_on{};    ///< by service
  std::map<std::string, Field> dependencies{};  ///< where each is named, also by `links` and the like
  std::optional<std::int64_t> cpu_quota{};      ///< microseconds
  bool built = false;
  bool unchecked = false;  ///< its health check is disabled
  bool binds_port = false;
  bool enabled = true;   ///< by the active profiles
  bool dropped = false;  ///< it is not enabled, and Compose would refuse it if it were
  bool job = false;      ///< another service waits for it to complete
};

/// Reads the settings of a service from its definitions.
void read_service(Draft& draft);

// What Compose refuses. The first four hold for each file and each service.
void check_variables(const Field& root);
void check_root_types(const Field& root);
void check_service_types(const Field& service);
void check_ports(const Field& ports);
/// For a service that is enabled: fields that contradict each other, and names that `root` does not declare.
void check_consistency(const Draft& draft, const Field& root);
void check_declarations(const Field& root);

/// Reads files with their includes and extensions. Its drafts refer to it.
class Project {
 public:
  void add(const yaml::Document& document);

  /// Null if there is no such service.
  Draft* find(const std::string& name);
  /// Those of COMPOSE_PROFILES.
  std::vector<std::string> profiles() const;
  /// COMPOSE_PROJECT_NAME, the last `name` of the added files, or that of the project's folder. Call add() first.
  std::string name() const;

  Findings findings;
  std::vector<Draft> services;
  Field root;  ///< of all files
  /// Set it before add(). Nothing: no program will run, so a `.env` may require variables that only the shell has.
  std::optional<VariableOptions> variable_options{};

 private:
  void add_source(const Source& source);
  void include(const Field& entry);
  /// By service: the definitions in the files that one file includes.
  using Included = std::map<std::string, std::vector<Field>>;
  Included defined_since(std::size_t first) const;
  void add_service(const std::string& name, const Field& definition, const Included& included, std::size_t first_included);
  void define(Draft& draft, const Field& definition, const std::string& name, std::size_t depth, const Included& included);
  /// `like` has its variables and its folders.
  const Source* open(const Field& name, const Source& like);
  Source with_variables(std::vector<std::string> origins);
  Source first_variables(const std::filesystem::path& folder);
  void set_default_name(const std::string& name);

  std::deque<Source> sources_;
  std::set<std::string> included_;
  std::vector<std::string> including_;         // the files that are being read, from the outside in
  std::map<std::string, std::size_t> places_;  // in `services`
  std::size_t definitions_ = 0;
  std::string given_name_;    // by COMPOSE_PROJECT_NAME
  std::string default_name_;  // by the files or the folder
};

/// Checks the services against each other, and gives them their `depends_on`.
void link_services(Project& project);

/// The text of a regular file.
Result<std::string> read_named_file(const std::string& path);
/// An entry of a registry's `images`, from the files of one image. It adds remarks and errors, and the image's own stop signal and
/// health check to `service`.
Value oci_image(const std::vector<cli::TextFile>& files, const std::string& name, Value& service, Findings& findings);
/// Upper bounds, for the settings of `container` and of its registry.
struct Schedule {
  std::map<std::string, Duration> starts;  ///< by service
  Duration settles{};                      ///< by then each service is healthy, has ended, or has failed
};
Schedule schedule_of(const Value::List& services, const Value::List& images);
/// The whole minutes of a run that shows this time and a quiet time after it, or of the longest default run.
Duration run_length(Duration settles);
inline constexpr std::int64_t kBandwidth = 50'000'000;  ///< of pulls, in bytes a second
inline constexpr Duration kLongestRun = 3'600_s * 48;
/// The duration at a path of some settings.
Duration time_at(const Value& settings, std::string_view path, Duration otherwise);
/// The engine has a group "clients", so a service of this name gets another.
std::string group_name(const std::string& service);
/// "a, b, c".
template <class Texts>
std::string with_commas(const Texts& texts) {
  std::string out;
  for (const std::string& text : texts) out.append(out.empty() ? "" : ", ").append(text);
  return out;
}

/// One host that runs these services, and a registry.
Output host_scenario(const Input& input, Value::List services, Findings findings);
/// "1 service", "2 services".
std::string counted(std::size_t n, const std::string& noun);

}  // namespace compose

}  // namespace sim::manifests
