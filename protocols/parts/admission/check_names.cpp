// The rules for names, labels and selectors.
#include <algorithm>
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

constexpr std::string_view kLabelRule = "up to 63 letters, digits, '-', '_' and '.', with a letter or digit at both ends";

}  // namespace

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
    case NameRule::port:
      return expect(
          label && text.size() <= 15 && text.find("--") == std::string::npos && std::any_of(text.begin(), text.end(), is_small),
          "the name of a port: up to 15 small letters, digits and single '-', with at least one letter");
  }
}

void check_labels(const Field& labels) {
  for (const auto& [key, value] : labels.members()) {
    if (!is_label_key(key)) value.refuse("a label's key is an optional domain with '/', and " + std::string(kLabelRule));
    if (!value.text().empty() && !is_label_value(value.text())) value.refuse("a label's value has " + std::string(kLabelRule));
  }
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
      values.refuse_if((op == "Gt" || op == "Lt") && count != 1, "Gt and Lt take one value");
    }
  }
}

void check_unique(const std::vector<Field>& items, std::string_view key) {
  std::set<std::string> seen;
  for (const Field& item : items) {
    const std::string text = item[key].text();
    if (!text.empty() && !seen.insert(text).second) item[key].refuse(item[key].value.to_json() + " stands twice");
  }
}

void check_port(const Field& port) {
  if (port.value.text() != nullptr) return check_name(port, NameRule::port);
  port.refuse_if(port && (port.number() < 1 || port.number() > 65'535), "expected a port from 1 to 65535");
}

}  // namespace protocols::admission
