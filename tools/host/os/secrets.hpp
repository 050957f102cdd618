// Secrets: the values that one scenario has only by name. Its nodes get them, and what these write shows the names again.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <shared_mutex>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace sim::dotenv {
struct Environment;  // tools/host/files/variables.hpp
}

namespace sim::cli {

/// Any thread may use it.
class Secrets {
 public:
  using Source = std::pair<std::vector<std::string>, std::vector<std::string>>;  ///< the settings `variables` and `env`
  using Values = std::shared_ptr<const dotenv::Environment>;

  /// It calls `read` once for a source, so all runs of the scenario get the same values.
  Values values_of(const Source& source, const std::function<Values()>& read);
  /// From now on, masked() hides this value, unless it is too short for a password.
  void hide(const std::string& name, const std::string& value);
  /// This word is never hidden, even if it is a value.
  void show(const std::string& word);

  /// With ${NAME} in place of each hidden value. It is cut to `max_size` afterwards, so no beginning of one is left.
  std::string masked(std::string_view text, std::size_t max_size = std::string::npos) const;

 private:
  void add_mask(const std::string& name, const std::string& text, std::size_t min_size);

  mutable std::shared_mutex mutex_;
  std::map<Source, Values> values_;
  /// The names, by the first byte and the text. A text comes before its own beginnings.
  std::map<char, std::map<std::string, std::string, std::greater<>>> masks_;
  std::set<std::string> shown_;
};

}  // namespace sim::cli
