// The report of imported traces: the recording and its model side by side, and what was assumed.
#pragma once

#include <string>

#include "tools/import/proof.hpp"

namespace sim::cli {

/// `out` is the file that was written, or empty.
std::string imported_text(const Imported& imported, const Result<Proof>& proof, const std::string& out);
std::string imported_json(const Imported& imported, const Result<Proof>& proof);

}  // namespace sim::cli
