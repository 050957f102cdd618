// YAML text: writes a value in block style, as people write manifests.
#pragma once

#include <string>
#include <string_view>

#include "sim/core/value.hpp"

namespace sim::drill {

/// A document without its "---". A text gets quotes wherever a reader of YAML 1.1 or 1.2 could take it for something else.
std::string yaml_text(const Value& value);

/// One line of comment, whatever the text has.
std::string yaml_comment(std::string_view text);

}  // namespace sim::drill
