// The bugs of types/mutant.hpp, with the macros that plant them.
#pragma once

#include "protocols/eventual/crdt/types/mutant.hpp"
#include "sim/check/bugs.hpp"
