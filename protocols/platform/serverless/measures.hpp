// Figures for the report. Their memory does not grow with the length of the run.
#pragma once

#include "protocols/platform/serverless/claims.hpp"

namespace protocols::serverless {

void add_measures(sim::check::Spec<Node>& spec);

}  // namespace protocols::serverless
