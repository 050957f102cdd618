// The bugs of mutant.hpp, with the macros that plant them.
#pragma once

#include "protocols/parts/resilience/mutant.hpp"
#include "sim/check/bugs.hpp"
