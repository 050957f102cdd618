// OTLP as protobuf (opentelemetry-proto: trace.proto, resource.proto and common.proto).
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>

#include "tools/traces/recording.hpp"

namespace sim::imports {

/// Whether the field with which `head` begins ends within `length` bytes.
bool first_field_fits(std::string_view head, std::size_t length);

/// Adds an ExportTraceServiceRequest, or several that were joined. Requests with metrics or logs are skipped, with a note.
std::optional<Error> add_protobuf(Recording& into, std::string_view message);

}  // namespace sim::imports
