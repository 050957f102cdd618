#include "sim/core/words.hpp"

#include <algorithm>

namespace sim {

namespace {

std::size_t distance(std::string_view a, std::string_view b) {
  std::vector<std::size_t> before(b.size() + 1);
  std::vector<std::size_t> last(b.size() + 1);
  std::vector<std::size_t> row(b.size() + 1);
  for (std::size_t j = 0; j <= b.size(); ++j) last[j] = j;
  for (std::size_t i = 1; i <= a.size(); ++i) {
    row[0] = i;
    for (std::size_t j = 1; j <= b.size(); ++j) {
      row[j] = std::min({last[j] + 1, row[j - 1] + 1, last[j - 1] + (a[i - 1] == b[j - 1] ? 0U : 1U)});
      if (i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1]) row[j] = std::min(row[j], before[j - 2] + 1);
    }
    before.swap(last);
    last.swap(row);
  }
  return last[b.size()];
}

std::string lower_case(std::string_view word) {
  std::string out(word);
  for (char& c : out) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  return out;
}

struct Near {
  std::string word;
  bool alone = false;  // no other word is equally near
};

// Capitals are no distance.
Near near_to(std::string_view typed, std::span<const std::string> known) {
  if (typed.size() > 200) return {};
  const std::string word = lower_case(typed);
  Near best;
  std::size_t best_distance = (word.size() + 2) / 3 + 1;
  for (const std::string& spelled : known) {
    const std::string candidate = lower_case(spelled);
    // A beginning of a word counts as one mistake, even if many letters are missing.
    const bool beginning = word.size() >= 3 && candidate.size() > word.size() && candidate.starts_with(word);
    const std::size_t at_least = std::max(word.size(), candidate.size()) - std::min(word.size(), candidate.size());
    if (!beginning && at_least > best_distance) continue;
    const std::size_t d = beginning ? 1 : distance(word, candidate);
    if (d == best_distance) best.alone = false;
    if (d >= best_distance) continue;
    best_distance = d;
    best = {spelled, true};
  }
  return best;
}

/// The only known name whose last part begins as the typed one does: "raft.linearizable-kv" for "linearizability". Or "".
std::string with_same_stem(std::string_view typed, std::span<const std::string> known) {
  constexpr std::size_t kStem = 8;
  const auto last_part = [](std::string_view name) { return lower_case(name.substr(name.rfind('.') + 1)); };
  const std::string word = last_part(typed);
  for (const std::size_t length : {std::string::npos, kStem}) {
    const auto is_kin = [&](const std::string& name) { return last_part(name).substr(0, length) == word.substr(0, length); };
    if (std::ranges::count_if(known, is_kin) == 1) return *std::ranges::find_if(known, is_kin);
  }
  return {};
}

}  // namespace

std::string nearest(std::string_view word, std::span<const std::string> known) { return near_to(word, known).word; }

std::string expected_one_of(std::string_view found, std::span<const std::string> known) {
  if (const Near near = near_to(found, known); near.alone) return "did you mean \"" + near.word + "\"?";
  if (const std::string kin = with_same_stem(found, known); !kin.empty()) return "did you mean \"" + kin + "\"?";
  constexpr std::size_t most = 100;
  std::string out = "expected ";
  if (known.size() > 1) out += "one of ";
  for (std::size_t i = 0; i < std::min(known.size(), most); ++i) {
    if (i > 0) out += i + 1 == known.size() ? " or " : ", ";
    out += known[i];
  }
  if (known.size() > most) out += " or " + std::to_string(known.size() - most) + " more";
  return out;
}

std::string path_to(std::string_view path, std::string_view member) {
  std::string out{path};
  out += '/';
  out += member;
  return out;
}

}  // namespace sim
