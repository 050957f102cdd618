// The kinds of objects and their fields, as tables. Internal to this part.
//
// A type is a list of fields, each `[!~]NAMES:TYPE[=DEFAULT]`, with commas between names that have the same type.
//   !  required        ~  affects behaviour and is not simulated, unless it is empty, false or the default
// `+Type` includes the fields of another type, and the name `*` stands for all other fields. TYPE is the name of a type, or
//   s  string          b  boolean        i  32-bit integer     l  64-bit integer   f  number
//   n  0 or more       p  1 or more      z  as n, but 0 means the default          port  1 to 65535
//   q  quantity        x  integer or string                    d  duration         any
//   A|B  one of these words              [TYPE]  a list        {TYPE}  a map with any keys
#pragma once

#include <span>
#include <string_view>

namespace protocols::admission {

/// The kinds that one API group has in these versions. `simulated` and `others` are lists of words.
struct Group {
  std::string_view name;
  std::string_view versions;
  std::string_view simulated;
  std::string_view others;
  bool built_in = true;  ///< otherwise custom resources, of which there may be more
};

std::span<const Group> groups();
/// Empty if there is no such type. A kind whose fields depend on the version is "Kind.v1".
std::string_view fields_of(std::string_view type);

}  // namespace protocols::admission
