// In place of protobuf.cpp, in a build without protozero.
#include "tools/traces/protobuf.hpp"

namespace sim::imports {

bool first_field_fits(std::string_view /*head*/, std::size_t /*length*/) { return true; }

std::optional<Error> add_protobuf(Recording& /*into*/, std::string_view /*message*/) {
  return Error{"",
               "it looks like protobuf, but this program was built without protozero. Export the traces as JSON, or install "
               "protozero (libprotozero-dev, protozero-devel) and build again"};
}

}  // namespace sim::imports
