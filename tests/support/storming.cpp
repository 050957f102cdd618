// The protocol `cave` as a module, for tests/cli/endings.sh.
#include "sim/modules/module.hpp"
#include "tests/support/cave.hpp"

FAULTLINE_MODULE(catalog) { catalog.add(cave::spec()); }
