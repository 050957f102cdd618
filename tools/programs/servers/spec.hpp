// The protocol `servers`.
#pragma once

#include "sim/check/catalog.hpp"

extern "C" void faultline_add_servers(sim::check::Catalog& catalog);
