// Letters: what ranks send to each other. They are not JSON, because the output of a program need not be UTF-8.
//
//   rank 0 begins a job     {description, files, programs, environment}; nil: no job follows
//   a worker writes         {results: [[number, result]], want, remarks}, once with its `fingerprint`, and at last with `left`
//   rank 0 answers          {first, count, first_open}, or {over}
//
// A worker waits for the answer before it writes again, so no two ranks block in sending to each other.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/check/caveats.hpp"
#include "sim/core/value.hpp"

namespace sim::cli {

std::string encode_letter(const Value& value);
/// The bytes must come from encode_letter().
Value decode_letter(std::string_view bytes);

// Parts of letters, and their readers. Nothing is lost on the way.
Value number_value(std::uint64_t number);
std::uint64_t number_at(const Value& root, std::string_view path);
Value texts_value(const std::vector<std::string>& texts);
std::vector<std::string> texts_at(const Value& root, std::string_view path);
Value caveats_value(const check::Caveats& caveats);
check::Caveats caveats_at(const Value& root, std::string_view path);

}  // namespace sim::cli
