// Arrivals: reads the files that groups of clients name into the scenario's document, so that a bundle needs no other file.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "tools/host/files/named_files.hpp"

namespace sim::cli {

/// `options` is the object "arrivals" (sim/scenario/arrivals.hpp), and `bytes` the content of its file: CSV, or another
/// format of arrivals_formats.hpp, also compressed. Returns the object with the members "times", "read_as" and so on. The `where`
/// of an error is a line of the file, or empty.
Result<Value> arrivals_of_csv(std::string_view bytes, const Value& options);

/// Does so for each group of clients that names a file. A unit that it had to assume is added to the scenario's "remarks".
void inline_arrivals(Value& scenario, const NamedFiles& files, std::vector<Error>& errors);
/// The same for the one group whose arrivals are at `path`. `simulate` has the readers in a module, and finds this function there.
extern "C" void faultline_inline_arrivals(Value& scenario, const std::string& path, const Value& options, const NamedFiles& files,
                                          std::vector<Error>& errors);

}  // namespace sim::cli
