// The text formats of fastlin and fptlin: the operations of one collection, one per line, with their start and end times.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "sim/consistency/objects/log.hpp"

namespace sim::check::objects {

/// Reads such a text line by line. The first line names the collection, for example "# queue". A line of fastlin is "method value
/// start end" (enq 5 3 12). A line of fptlin is "process start end method value" (2 3 12 enq 5). The second line shows which
/// format it is. If a take has the value -1, the collection was empty. Empty lines and other lines with # are skipped. Equal
/// times do not order operations: one that ends at 5 overlaps one that starts at 5.
class FastlinReader {
 public:
  /// Reads the next line, without its end; `number` counts from 1. Returns true while more lines may follow. Error: an invalid
  /// kind, method, number or interval. `where` is "line N, column M".
  Result<bool> line(std::string_view text, std::uint32_t number);
  /// The log. Error: there was no header.
  Result<Log> finish() &&;

  /// A whole text. Error: as `line`.
  static Result<Log> read(std::string_view text);

  /// A word for a method of a collection.
  struct Word {
    Kind kind;
    std::string_view text;
    Method method;
    Result3 result;
  };

 private:
  enum class Dialect : std::uint8_t { unknown, fastlin, fptlin };

  Result<bool> header(std::string_view text, std::uint32_t number);
  Result<bool> row(std::string_view text, std::uint32_t number);
  bool usual(std::string_view text, std::uint32_t number);

  std::optional<Log> log_;
  Dialect dialect_ = Dialect::unknown;
  const Word* last_ = nullptr;  // the method of the last line, because the next line often has the same
};

}  // namespace sim::check::objects
