#include "protocols/parts/admission/redacted.hpp"

#include <charconv>

#include "protocols/parts/admission/steps.hpp"

namespace protocols::admission {

std::string annotation_of(const Value& object, std::string_view key) {
  const Value* found = tree::at(object, "metadata/annotations").find(key);
  return found == nullptr ? "" : tree::text(*found, "");
}

namespace {

std::optional<std::uint64_t> hexadecimal(std::string_view digits) {
  const char* const end = digits.data() + digits.size();
  std::uint64_t out = 0;
  const std::from_chars_result parsed = std::from_chars(digits.data(), end, out, 16);
  return parsed.ec == std::errc() && parsed.ptr == end ? std::optional(out) : std::nullopt;
}

/// A Pod is its own template.
Value without_instructions(Value pod) {
  if (!tree::has(pod, "kind") || tree::members(pod, "metadata/annotations").empty()) return pod;
  Value::Map& annotations = tree::map_at(pod, "metadata/annotations");
  std::erase_if(annotations, [](const auto& it) { return is_instruction(it.first); });
  if (annotations.empty()) tree::erase(pod, "metadata/annotations");
  return pod;
}

}  // namespace

bool is_instruction(std::string_view key) {
  return key.starts_with("faultline.dev/") || key == "faultline/assumed" || key == kImmutableAnnotation ||
         key == kOtherRequestsAnnotation || key == kMirrorAnnotation;
}

void erase_digests(Value& annotations) {
  if (annotations.map() == nullptr) return;
  std::erase_if(tree::map_at(annotations), [](const auto& it) { return it.first == kDigestAnnotation || it.first == "digest"; });
}

void restore_immutable_fields(std::vector<Immutable>& fields, const Value& object) {
  for (const std::string& word : words_of(annotation_of(object, kImmutableAnnotation), ' ')) {
    const std::size_t equals = word.find('=');
    for (Immutable& field : fields) {
      if (field.pointer == word.substr(0, equals)) field.value ^= hexadecimal(word.substr(equals + 1)).value_or(0);
    }
  }
}

std::vector<std::string> removed_fields(const Value& object) {
  return words_of(annotation_of(object, kNotSimulatedAnnotation), ' ');
}

std::uint64_t template_digest(const Value& pod) {
  Value rest = without_instructions(pod);
  const std::optional<std::uint64_t> difference = hexadecimal(annotation_of(pod, kDigestAnnotation));
  if (!difference) return digest_of(rest);  // any other text is an annotation like all others
  tree::slot(tree::reach(rest, "metadata/annotations"), kDigestAnnotation) = "";
  return digest_of(rest) ^ *difference;
}

}  // namespace protocols::admission
