// Each resource is put into the form of OTLP/JSON, so that one reader judges both encodings.
#include "tools/traces/protobuf.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <protozero/pbf_reader.hpp>

#include "sim/core/utf8.hpp"

namespace sim::imports {

namespace {

using protozero::pbf_reader;
using protozero::pbf_wire_type;

// A field of another wire type is unknown, and skipped.
constexpr std::uint32_t bytes_field(std::uint32_t number) {
  return protozero::tag_and_type(number, pbf_wire_type::length_delimited);
}
constexpr std::uint32_t varint_field(std::uint32_t number) { return protozero::tag_and_type(number, pbf_wire_type::varint); }
constexpr std::uint32_t fixed64_field(std::uint32_t number) { return protozero::tag_and_type(number, pbf_wire_type::fixed64); }

/// The messages in a repeated field.
std::vector<pbf_reader> messages_in(pbf_reader message, std::uint32_t number) {
  std::vector<pbf_reader> out;
  while (message.next(number, pbf_wire_type::length_delimited)) out.push_back(message.get_message());
  return out;
}

/// A string field must be UTF-8, but protozero does not check that, and neither does every writer.
std::string get_text(pbf_reader& field) { return exports::valid(field.get_string()); }

std::string hex_id(const std::string& bytes) {
  constexpr std::string_view digits = "0123456789abcdef";
  std::string out;
  for (const char c : bytes) {
    const auto byte = static_cast<unsigned char>(c);
    out += digits[byte >> 4U];
    out += digits[byte & 0xFU];
  }
  return out;
}

/// Only strings and numbers say something about services, peers and samplers.
Value any_value(pbf_reader value) {
  while (value.next()) {
    if (value.tag_and_type() == bytes_field(1)) return get_text(value);
    if (value.tag_and_type() == varint_field(3)) return value.get_int64();
    if (value.tag_and_type() == fixed64_field(4)) return fmt::to_string(value.get_double());
    value.skip();
  }
  return {};
}

Value key_value(pbf_reader pair) {
  std::string key;
  Value value;
  while (pair.next()) {
    switch (pair.tag_and_type()) {
      case bytes_field(1): key = get_text(pair); break;
      case bytes_field(2): value = any_value(pair.get_message()); break;
      default: pair.skip();
    }
  }
  return Value::Map{{"key", std::move(key)}, {"value", std::move(value)}};
}

Value status_value(pbf_reader status) {
  const std::int64_t code = status.next(3, pbf_wire_type::varint) ? status.get_int64() : 0;
  return Value::Map{{"code", code}};
}

Value span_value(pbf_reader span) {
  Value::Map out;
  Value::List attributes;
  Value::List links;
  while (span.next()) {
    switch (span.tag_and_type()) {
      case bytes_field(1): out.emplace_back("traceId", hex_id(span.get_string())); break;
      case bytes_field(2): out.emplace_back("spanId", hex_id(span.get_string())); break;
      case bytes_field(3): out.emplace_back("traceState", get_text(span)); break;
      case bytes_field(4): out.emplace_back("parentSpanId", hex_id(span.get_string())); break;
      case bytes_field(5): out.emplace_back("name", get_text(span)); break;
      case varint_field(6): out.emplace_back("kind", span.get_int64()); break;
      case fixed64_field(7): out.emplace_back("startTimeUnixNano", std::to_string(span.get_fixed64())); break;
      case fixed64_field(8): out.emplace_back("endTimeUnixNano", std::to_string(span.get_fixed64())); break;
      case bytes_field(9): attributes.push_back(key_value(span.get_message())); break;
      case bytes_field(13):
        links.emplace_back();
        span.skip();
        break;
      case bytes_field(15): out.emplace_back("status", status_value(span.get_message())); break;
      default: span.skip();
    }
  }
  out.emplace_back("attributes", std::move(attributes));
  out.emplace_back("links", std::move(links));
  return out;
}

/// Metrics and logs have the same envelope. Neither has a time in field 7 or 8.
bool is_span(pbf_reader item) {
  while (item.next()) {
    if (item.tag_and_type() == fixed64_field(7) || item.tag_and_type() == fixed64_field(8)) return true;
    item.skip();
  }
  return false;
}

/// An entry of `resourceSpans`. Nil: it has metrics or logs.
Value resource_value(const pbf_reader& resource) {
  constexpr std::uint32_t kLibrarySpans = 1000;  // before OTLP 0.19, in place of field 2
  std::vector<pbf_reader> items;
  for (const std::uint32_t field : {2U, kLibrarySpans}) {
    for (const pbf_reader& scope : messages_in(resource, field)) {
      for (const pbf_reader& item : messages_in(scope, 2)) items.push_back(item);
    }
  }
  if (!items.empty() && std::none_of(items.begin(), items.end(), is_span)) return {};
  Value::List attributes;
  for (const pbf_reader& described : messages_in(resource, 1)) {
    for (const pbf_reader& pair : messages_in(described, 1)) attributes.push_back(key_value(pair));
  }
  Value::List spans;
  spans.reserve(items.size());
  for (const pbf_reader& item : items) spans.push_back(span_value(item));
  const auto holding = [](const char* key, Value::List list) {
    Value::Map out;
    out.emplace_back(key, std::move(list));
    return out;
  };
  Value::List scopes;
  scopes.emplace_back(holding("spans", std::move(spans)));
  Value::Map out = holding("scopeSpans", std::move(scopes));
  out.emplace_back("resource", holding("attributes", std::move(attributes)));
  return out;
}

}  // namespace

bool first_field_fits(std::string_view head, std::size_t length) {
  try {
    const char* at = head.data() + 1;
    const std::uint64_t size = protozero::decode_varint(&at, head.data() + head.size());
    return size <= length - static_cast<std::size_t>(at - head.data());
  } catch (const protozero::exception&) {
    return false;
  }
}

std::optional<Error> add_protobuf(Recording& into, std::string_view message) {
  std::size_t number = 1;
  try {
    for (pbf_reader request(message.data(), message.size()); request.next(1, pbf_wire_type::length_delimited); ++number) {
      const Value resource = resource_value(request.get_message());
      if (resource.is_nil()) {
        into.notes.emplace(kOtherSignals);
      } else if (const auto error = add_resource(into, resource)) {
        return Error{fmt::format("resource {}: {}", number, error->where), error->what};
      }
    }
  } catch (const protozero::exception& error) {
    return Error{fmt::format("resource {}", number),
                 fmt::format("the protobuf is cut short, damaged or not OTLP ({})", error.what())};
  }
  return std::nullopt;
}

}  // namespace sim::imports
