#include "tools/host/os/secrets.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <mutex>
#include <sstream>

#include "sim/core/value.hpp"

namespace sim::cli {

namespace {

/// Shorter values, such as 1, true or 5432, stand all over a log by chance.
constexpr std::size_t kMinMasked = 6;
constexpr std::size_t kMinMaskedPassword = 3;
constexpr std::size_t kMaxCutPart = 128;

bool names_password(std::string name) {
  for (char& c : name) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  constexpr std::array kEndings{"PASSWORD", "PASSWD", "PASS", "PWD", "PW", "SECRET", "TOKEN", "KEY"};
  return std::ranges::any_of(kEndings, [&](const char* ending) { return name.ends_with(ending); });
}

/// Of scheme://user:password@host, which a client sends alone.
std::string password_in_url(const std::string& url) {
  const std::size_t scheme = url.find("://");
  const std::size_t at = url.rfind('@');
  if (scheme == std::string::npos || at == std::string::npos) return {};
  const std::size_t colon = url.find(':', scheme + 1);
  return colon < at ? url.substr(colon + 1, at - colon - 1) : "";
}

}  // namespace

Secrets::Values Secrets::values_of(const Source& source, const std::function<Values()>& read) {
  const std::unique_lock lock(mutex_);
  Values& known = values_[source];
  if (!known) known = read();
  return known;
}

void Secrets::add_mask(const std::string& name, const std::string& text, std::size_t min_size) {
  if (text.size() < min_size) return;
  const std::string json = Value(text).to_json();
  masks_[text[0]].emplace(text, name);
  masks_[json[1]].emplace(json.substr(1, json.size() - 2), name);
  // pytest and others cut the middle out of a long string.
  for (std::size_t size = kMinMasked; size < std::min(text.size(), kMaxCutPart); ++size) {
    masks_[text[0]].emplace(text.substr(0, size) + "...", name);
    masks_['.'].emplace("..." + text.substr(text.size() - size), name);
  }
}

void Secrets::hide(const std::string& name, const std::string& value) {
  const std::unique_lock lock(mutex_);
  std::istringstream lines(value);  // a log is masked line by line
  for (std::string line; std::getline(lines, line);) add_mask(name, line, names_password(name) ? kMinMaskedPassword : kMinMasked);
  add_mask(name, password_in_url(value), kMinMaskedPassword);
}

void Secrets::show(const std::string& word) {
  const std::unique_lock lock(mutex_);
  shown_.insert(word);
}

std::string Secrets::masked(std::string_view text, std::size_t max_size) const {
  const std::shared_lock lock(mutex_);
  if (masks_.empty()) return std::string(text.substr(0, max_size));
  std::string out;
  std::size_t hidden_until = 0;  // values may overlap
  for (std::size_t i = 0; i < text.size() && out.size() < max_size; ++i) {
    if (const auto candidates = masks_.find(text[i]); candidates != masks_.end()) {
      for (const auto& [value, name] : candidates->second) {
        if (i + value.size() <= hidden_until || !text.substr(i).starts_with(value) || shown_.contains(value)) continue;
        out.append("${").append(name).append("}");
        hidden_until = i + value.size();
      }
    }
    if (i >= hidden_until) out += text[i];
  }
  return out.substr(0, max_size);
}

}  // namespace sim::cli
