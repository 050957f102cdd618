#include "sim/core/describe.hpp"

#include <algorithm>
#include <charconv>

#include "sim/core/names.hpp"

namespace sim::detail {

std::string enum_name(std::string_view list, std::size_t n) {
  std::string out{nth_name(list, n)};
  std::replace(out.begin(), out.end(), '_', '-');
  return out;
}

std::vector<std::string> enum_names(std::string_view list) {
  std::vector<std::string> out;
  for (const std::string_view name : split_names(list)) out.push_back(enum_name(name, 0));
  return out;
}

void json_number(std::string& out, std::uint64_t value) {
  char text[24];
  out.append(text, std::to_chars(text, text + sizeof text, value).ptr);
}
void json_number(std::string& out, std::int64_t value) {
  char text[24];
  out.append(text, std::to_chars(text, text + sizeof text, value).ptr);
}

void json_object(std::string& out, std::string_view names, std::initializer_list<JsonField> fields) {
  out += '{';
  for (const JsonField& field : fields) {
    std::size_t length = 0;  // names are short: a search by the library would take longer
    while (length < names.size() && names[length] != ',' && names[length] != ' ') ++length;
    out += '"';
    out += names.substr(0, length);
    out += '"';
    out += ':';
    field.write(out, field.value);
    out += ',';
    while (length < names.size() && (names[length] == ',' || names[length] == ' ')) ++length;
    names.remove_prefix(length);
  }
  if (fields.size() == 0) {
    out += '}';
  } else {
    out.back() = '}';
  }
}

template void json_field<bool>(std::string&, const void*);
template void json_field<std::uint32_t>(std::string&, const void*);
template void json_field<std::uint64_t>(std::string&, const void*);
template void json_field<std::string>(std::string&, const void*);
template void json_field<Duration>(std::string&, const void*);
template void json_field<Time>(std::string&, const void*);
template void json_field<NodeId>(std::string&, const void*);
template void json_field<std::vector<NodeId>>(std::string&, const void*);
template void json_field<std::optional<NodeId>>(std::string&, const void*);

}  // namespace sim::detail

namespace sim {

namespace {
// JSON text never contains these characters, because strings escape them.
constexpr char kZero = 0x10;
constexpr bool is_node_digit(char c) { return c >= kZero && c < kZero + 10; }
}  // namespace

void json_into(std::string& out, NodeId node) {
  const std::size_t begin = out.size();
  detail::json_number(out, std::uint64_t{index(node)});
  for (std::size_t i = begin; i < out.size(); ++i) out[i] = static_cast<char>(out[i] - '0' + kZero);
}

void name_nodes(std::string& json, std::span<const std::string> names, std::size_t begin) {
  const auto first = std::find_if(json.begin() + static_cast<std::ptrdiff_t>(begin), json.end(), is_node_digit);
  if (first == json.end()) return;
  const std::string rest(first, json.end());
  json.erase(first, json.end());
  for (std::size_t i = 0; i < rest.size();) {
    if (!is_node_digit(rest[i])) {
      json += rest[i++];
      continue;
    }
    std::uint64_t node = 0;
    for (; i < rest.size() && is_node_digit(rest[i]); ++i) node = node * 10 + static_cast<std::uint64_t>(rest[i] - kZero);
    if (node < names.size()) {
      const bool goes_on = !json.empty() && json.back() == '"';  // a string that begins with a node, such as "n3.0"
      if (goes_on) json.pop_back();
      append_json_string(json, names[node]);
      if (goes_on) json.pop_back();
    } else {
      detail::json_number(json, node);
    }
  }
}

}  // namespace sim
