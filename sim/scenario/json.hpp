// The name under which releases offer parse_json().
#pragma once

#include "sim/core/parse_json.hpp"
