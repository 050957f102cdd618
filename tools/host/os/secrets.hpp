// Secrets: the credentials that one scenario has only by name. Its nodes get them, and what these write shows the names again.
#pragma once

#include <bitset>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <shared_mutex>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/core/standard.hpp"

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

  /// From now on this credential is hidden, also in JSON, in Python's repr(), in a URL and in base64. One of under 3 bytes is not.
  void hide(const std::string& name, const std::string& credential);
  /// This word is never hidden, even if it is a credential.
  void show(const std::string& word);

  /// With ${NAME} in place of each hidden credential, and *** in place of any other that its form gives away. It is cut to
  /// `max_size` afterwards, so no beginning of one is left.
  std::string masked(std::string_view text, std::size_t max_size = std::string::npos) const;
  /// With a star for each byte of these, so that the lengths within a packet stay true.
  std::string starred(std::string_view bytes) const;

 private:
  struct Mask {
    std::string text;
    std::string name;
    bool is_word = false;  ///< it could be a part of an ordinary word, where it stays
  };
  struct Hit {
    std::size_t begin = 0;
    std::size_t end = 0;
    const Mask* mask = nullptr;  ///< nullptr: it was found by its form
  };

  void add_mask(const std::string& name, const std::string& text);
  Hit hidden_at(std::string_view text, std::size_t at) const;
  Hit end_after_dots(std::string_view text, std::size_t at) const;
  std::vector<Hit> overlapping_hits_in(std::string_view text) const;
  std::vector<Hit> hits_in(std::string_view text) const;

  mutable std::shared_mutex mutex_;
  std::map<Source, Values> values_;
  std::set<std::pair<std::string, std::string>> hidden_;         // names and credentials
  std::multimap<std::string, Mask, std::less<>> masks_;          // by their first bytes
  std::multimap<std::string, const Mask*, std::less<>> by_end_;  // by the first bytes of each of their ends
  std::bitset<1U << 16U> first_pairs_;                           // so most bytes of a text need no lookup
  std::set<std::string> shown_;
};

}  // namespace sim::cli
