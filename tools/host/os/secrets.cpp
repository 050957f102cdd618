#include "tools/host/os/secrets.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <mutex>

#include "sim/core/base64.hpp"
#include "sim/core/scan.hpp"
#include "sim/core/value.hpp"
#include "tools/host/os/credentials.hpp"

namespace sim::cli {

namespace {

constexpr std::size_t kMinMaskBytes = 3;
/// pytest and others cut the middle out of a long string. A shorter part beside the dots may be there by chance.
constexpr std::size_t kMinCutPart = 6;
constexpr std::size_t kMaxCutPart = 128;
constexpr std::string_view kDots = "...";

std::size_t pair_at(std::string_view text, std::size_t at) {
  return std::size_t{static_cast<unsigned char>(text[at])} << 8U | static_cast<unsigned char>(text[at + 1]);
}

std::string percent_encoded(std::string_view text) {
  std::string out;
  for (const char c : text) {
    const bool is_unreserved = scan::is_digit(c) || scan::is_lower(c) || scan::is_upper(c) || scan::contains("-._~", {&c, 1});
    out += is_unreserved ? std::string(1, c) : fmt::format("%{:02X}", static_cast<unsigned char>(c));
  }
  return out;
}

/// As Python's repr() writes it between single quotes.
std::string python_spelling(std::string_view text, bool as_bytes) {
  std::string out;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (c == '\\' || (c == '\'' && scan::contains(text, "\""))) out += '\\';
    out += as_bytes && byte >= 0x80U ? fmt::format("\\x{:02x}", byte) : std::string(1, c);
  }
  return out;
}

/// The letters of base64 that depend only on the credential, if so many other bytes of their group of three come before it.
std::string within_base64(const std::string& credential, std::size_t bytes_before) {
  constexpr std::size_t kBitsOfLetter = 6;
  const std::size_t first = (8 * bytes_before + kBitsOfLetter - 1) / kBitsOfLetter;
  const std::size_t end = 8 * (bytes_before + credential.size()) / kBitsOfLetter;
  return to_base64(std::string(bytes_before, ' ') + credential).substr(first, end - first);
}

bool is_in_word(std::string_view text, std::size_t at) { return at < text.size() && (scan::is_alnum(text[at]) || text[at] == '_'); }

}  // namespace

Secrets::Values Secrets::values_of(const Source& source, const std::function<Values()>& read) {
  const std::unique_lock lock(mutex_);
  Values& known = values_[source];
  if (!known) known = read();
  return known;
}

void Secrets::add_mask(const std::string& name, const std::string& text) {
  constexpr std::size_t kMaxWordBytes = 10;
  const bool is_plain = std::ranges::all_of(text, scan::is_lower) || std::ranges::all_of(text, scan::is_digit);
  const Mask fresh{.text = text, .name = name, .is_word = is_plain && text.size() <= kMaxWordBytes};
  const Mask& mask = masks_.emplace(text.substr(0, kMinMaskBytes), fresh)->second;
  first_pairs_.set(pair_at(text, 0));
  for (std::size_t size = kMinCutPart; size < std::min(text.size(), kMaxCutPart); ++size)
    by_end_.emplace(text.substr(text.size() - size, kMinCutPart), &mask);
}

void Secrets::hide(const std::string& name, const std::string& credential) {
  const std::unique_lock lock(mutex_);
  if (credential.size() < kMinMaskBytes || shown_.contains(credential) || !hidden_.emplace(name, credential).second) return;
  const std::string json = Value(credential).to_json();
  std::set<std::string> spellings{credential, json.substr(1, json.size() - 2), percent_encoded(credential),
                                  python_spelling(credential, false), python_spelling(credential, true)};
  if (credential.size() >= kMinCutPart) {
    for (const std::size_t bytes_before : {0U, 1U, 2U}) spellings.insert(within_base64(credential, bytes_before));
  }
  for (const std::string& spelling : spellings) add_mask(name, spelling);
}

void Secrets::show(const std::string& word) {
  const std::unique_lock lock(mutex_);
  shown_.insert(word);
}

// The longest credential that begins there, or its beginning if dots follow.
Secrets::Hit Secrets::hidden_at(std::string_view text, std::size_t at) const {
  Hit longest{.begin = at, .end = at};
  const std::string_view rest = text.substr(at);
  const auto [first, last] = masks_.equal_range(rest.substr(0, kMinMaskBytes));
  for (auto entry = first; entry != last; ++entry) {
    const Mask& mask = entry->second;
    const auto size = static_cast<std::size_t>(std::ranges::mismatch(rest, mask.text).in1 - rest.begin());
    const bool is_cut = size >= kMinCutPart && rest.substr(size).starts_with(kDots);
    const bool is_within_word = mask.is_word && ((at > 0 && is_in_word(text, at - 1)) || is_in_word(rest, size));
    if ((size < mask.text.size() && !is_cut) || is_within_word || shown_.contains(mask.text)) continue;
    if (at + size > longest.end) longest = {.begin = at, .end = at + size, .mask = &mask};
  }
  return longest;
}

// The longest end of a credential that begins there.
Secrets::Hit Secrets::end_after_dots(std::string_view text, std::size_t at) const {
  Hit longest{.begin = at, .end = at};
  const std::string_view rest = text.substr(at);
  const auto [first, last] = by_end_.equal_range(rest.substr(0, kMinCutPart));
  for (auto entry = first; entry != last; ++entry) {
    const Mask& mask = *entry->second;
    for (std::size_t size = kMinCutPart; size <= std::min(rest.size(), kMaxCutPart); ++size) {
      const bool is_longer = at + size > longest.end;
      if (is_longer && mask.text.ends_with(rest.substr(0, size)) && !shown_.contains(mask.text))
        longest = {.begin = at, .end = at + size, .mask = &mask};
    }
  }
  return longest;
}

// By their beginnings.
std::vector<Secrets::Hit> Secrets::overlapping_hits_in(std::string_view text) const {
  std::vector<Hit> hits;
  std::size_t reached = 0;
  const auto add = [&](const Hit& hit) {
    if (hit.begin == hit.end) return;
    hits.push_back(hit);
    reached = std::max(reached, hit.end);
  };
  for (std::size_t at = 0; at + 1 < text.size(); ++at) {
    if (first_pairs_[pair_at(text, at)]) add(hidden_at(text, at));
    const bool follows_dots = at >= kDots.size() && text[at - 1] == '.' && text[at] != '.' && text.substr(0, at).ends_with(kDots);
    if (follows_dots) add(end_after_dots(text, at));
    if (!credentials::is_mark(text[at]) || at < reached) continue;
    if (const auto span = credentials::marked_at(text, at)) add({.begin = span->begin, .end = span->end});
  }
  // A form is found at its mark, so before a hidden credential that stands between the two, such as the user of a URL.
  std::ranges::stable_sort(hits, {}, &Hit::begin);
  return hits;
}

// In their order. They do not overlap, though credentials may: the later one then keeps only its rest.
std::vector<Secrets::Hit> Secrets::hits_in(std::string_view text) const {
  std::vector<Hit> hits;
  for (Hit hit : overlapping_hits_in(text)) {
    const std::size_t covered = hits.empty() ? 0 : hits.back().end;
    const bool names_form = !hits.empty() && hits.back().mask == nullptr && hits.back().begin == hit.begin && covered == hit.end;
    if (names_form) hits.back().mask = hit.mask;
    hit.begin = std::max(hit.begin, covered);
    if (hit.begin < hit.end) hits.push_back(hit);
  }
  return hits;
}

std::string Secrets::masked(std::string_view text, std::size_t max_size) const {
  const std::shared_lock lock(mutex_);
  std::string out;
  std::size_t copied = 0;
  for (const Hit& hit : hits_in(text)) {
    out += text.substr(copied, hit.begin - copied);
    out += hit.mask == nullptr ? "***" : "${" + hit.mask->name + "}";
    copied = hit.end;
  }
  out += text.substr(copied);
  out.resize(std::min(out.size(), max_size));
  return out;
}

std::string Secrets::starred(std::string_view bytes) const {
  const std::shared_lock lock(mutex_);
  std::string out(bytes);
  for (const Hit& hit : hits_in(bytes)) out.replace(hit.begin, hit.end - hit.begin, hit.end - hit.begin, '*');
  return out;
}

}  // namespace sim::cli
