// The rules for names, labels and selectors.
#include <algorithm>
#include <charconv>
#include <set>

#include "protocols/parts/admission/steps.hpp"

namespace protocols::admission {

namespace {

bool is_small(char c) { return c >= 'a' && c <= 'z'; }
bool is_small_or_digit(char c) { return is_small(c) || (c >= '0' && c <= '9'); }
bool is_letter_or_digit(char c) { return is_small_or_digit(c) || (c >= 'A' && c <= 'Z'); }

/// Characters for which `plain` holds, with some of `inner` between them.
bool is_word(std::string_view text, bool (*plain)(char), std::string_view inner) {
  return !text.empty() && plain(text.front()) && plain(text.back()) &&
         std::all_of(text.begin(), text.end(), [&](char c) { return plain(c) || inner.find(c) != std::string_view::npos; });
}

bool is_subdomain(std::string_view text) {
  const std::vector<std::string> parts = words_of(text, '.');
  return text.size() <= 253 && is_word(text, is_small_or_digit, "-.") &&
         std::all_of(parts.begin(), parts.end(), [](const std::string& part) { return is_word(part, is_small_or_digit, "-"); });
}

bool is_label_value(std::string_view text) { return text.size() <= 63 && is_word(text, is_letter_or_digit, "-_."); }

bool is_label_key(std::string_view text) {
  const std::size_t slash = text.find('/');
  return is_label_value(text.substr(slash + 1)) && (slash == std::string_view::npos || is_subdomain(text.substr(0, slash)));
}

/// The server still takes leading zeros.
bool is_number_up_to(std::string_view text, unsigned most) {
  unsigned n = 0;
  const auto read = std::from_chars(text.data(), text.data() + text.size(), n);
  return read.ec == std::errc() && read.ptr == text.data() + text.size() && n <= most;
}

bool is_ipv4(std::string_view text) {
  const std::vector<std::string> parts = words_of(text, '.');
  return parts.size() == 4 && !text.ends_with('.') &&
         std::all_of(parts.begin(), parts.end(), [](const std::string& part) { return is_number_up_to(part, 255); });
}

bool is_ipv6(std::string_view text) {
  const std::size_t gap = text.find("::");
  if (gap != text.rfind("::")) return false;
  std::size_t groups = 0;
  for (const std::string& part : words_of(text, ':')) {
    if (part.empty()) continue;
    const bool embedded = is_ipv4(part) && text.ends_with(part);
    if (!embedded && (part.size() > 4 || part.find_first_not_of("0123456789abcdefABCDEF") != std::string::npos)) return false;
    groups += embedded ? 2 : 1;
  }
  return gap == std::string_view::npos ? groups == 8 : groups < 8;
}

constexpr std::string_view kLabelRule = "up to 63 letters, digits, '-', '_' and '.', with a letter or digit at both ends";

}  // namespace

bool is_ip(std::string_view text) { return is_ipv4(text) || is_ipv6(text); }

bool is_cidr(std::string_view text) {
  const std::size_t slash = text.find('/');
  const std::string_view address = text.substr(0, slash);
  return slash != std::string_view::npos && is_ip(address) && is_number_up_to(text.substr(slash + 1), is_ipv4(address) ? 32 : 128);
}

bool is_data_key(std::string_view text) {
  return !text.empty() &&
         std::all_of(text.begin(), text.end(), [](char c) { return is_letter_or_digit(c) || c == '-' || c == '_' || c == '.'; });
}

void check_name(const Field& name, NameRule rule) {
  const std::string text = name.text();
  if (text.empty()) return name.refuse("it is required");
  const bool label = text.size() <= 63 && is_word(text, is_small_or_digit, "-");
  const auto expect = [&](bool good, std::string_view what) {
    if (!good) name.refuse("found " + name.value.to_json() + ", expected " + std::string(what));
  };
  switch (rule) {
    case NameRule::subdomain:
      return expect(is_subdomain(text), "up to 253 small letters, digits, '-' and '.', with a letter or digit at both ends");
    case NameRule::label: return expect(label, "up to 63 small letters, digits and '-', with a letter or digit at both ends");
    case NameRule::service:
      return expect(label && is_small(text[0]), "up to 63 small letters, digits and '-', from a letter to a letter or digit");
    case NameRule::qualified: return expect(is_label_key(text), "an optional domain with '/', and " + std::string(kLabelRule));
    case NameRule::port:
      return expect(
          label && text.size() <= 15 && text.find("--") == std::string::npos && std::any_of(text.begin(), text.end(), is_small),
          "the name of a port: up to 15 small letters, digits and single '-', with at least one letter");
  }
}

void check_label_value(const Field& value) {
  if (!value.text().empty() && !is_label_value(value.text())) value.refuse("a label's value has " + std::string(kLabelRule));
}

void check_labels(const Field& labels) {
  for (const auto& [key, value] : labels.members()) {
    if (!is_label_key(key)) value.refuse("a label's key is an optional domain with '/', and " + std::string(kLabelRule));
    check_label_value(value);
  }
}

void check_annotations(const Field& annotations) {
  constexpr std::size_t kMostBytes = std::size_t{256} << 10U;
  std::size_t bytes = 0;
  for (const auto& [key, value] : annotations.members()) {
    std::string lower = key;
    for (char& c : lower) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    if (!is_label_key(lower)) value.refuse("an annotation's key is an optional domain with '/', and " + std::string(kLabelRule));
    bytes += key.size() + value.text().size();
  }
  annotations.refuse_if(bytes > kMostBytes, "together they may have at most 262144 bytes");
}

void check_selector(const Field& selector) {
  check_labels(selector["matchLabels"]);
  for (const char* list : {"matchExpressions", "matchFields"}) {
    for (const Field& requirement : selector[list].items()) {
      const std::string op = requirement["operator"].text();
      const Field values = requirement["values"];
      const std::size_t count = tree::items(values.value).size();
      requirement["key"].refuse_if(!is_label_key(requirement["key"].text()), "this is not the key of a label");
      values.refuse_if(op.ends_with("In") && count == 0, "In and NotIn need a value");
      values.refuse_if(op.find("Exist") != std::string::npos && count != 0, "Exists and DoesNotExist take no values");
      // The server lets a preference for nodes have any value.
      if (std::string_view(list) == "matchExpressions" && !selector.pointer.ends_with("/preference")) {
        for (const Field& value : values.items()) check_label_value(value);
      }
      values.refuse_if((op == "Gt" || op == "Lt") && count != 1, "Gt and Lt take one value");
    }
  }
}

void check_unique(const std::vector<Field>& items, std::string_view key) {
  std::set<std::string> seen;
  for (const Field& item : items) {
    const Field name = key.empty() ? item : item[key];
    if (!name.text().empty() && !seen.insert(name.text()).second) name.refuse(name.value.to_json() + " stands twice");
  }
}

void check_port(const Field& port) {
  if (port.value.text() != nullptr) return check_name(port, NameRule::port);
  port.refuse_if(port && (port.number() < 1 || port.number() > 65'535), "expected a port from 1 to 65535");
}

}  // namespace protocols::admission
