// Masking: replaces what varies between the runs of one bug. A node's name becomes "NODE", and any other value "N".
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace sim::explore {

/// The rest of a longer text is not read.
inline constexpr std::size_t kMaxMaskedBytes = 2000;

/// The names must outlive it.
class NodeNames {
 public:
  explicit NodeNames(std::span<const std::string> names);
  /// The length of the longest name with which the text begins, and that ends where a word does; or 0.
  std::size_t length_in(std::string_view text) const;

 private:
  std::vector<std::string_view> sorted_;
};

/// The folders of an absolute path may be those of one checkout, but in a URL they tell requests apart.
enum class Folders : std::uint8_t { dropped, kept };

/// For what programs write. It masks numbers and their units, dates, addresses, random ids, temporary files, quoted values and
/// the values of `key=value`. It keeps exit codes, signals, statuses and errno.
std::string mask_log_text(std::string_view text, const NodeNames& names, Folders folders = Folders::dropped);

/// For what the author of a claim writes, up to its first semicolon: cause_of() without its rule for lists.
std::string mask_claim_text(std::string_view message, const NodeNames& names);

/// In a masked text, leaves one item of each list: "waits for NODE (term N), NODE (term N) and NODE (term N)".
std::string with_lists_as_one(std::string_view text);

}  // namespace sim::explore
