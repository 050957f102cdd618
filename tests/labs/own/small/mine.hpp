// The student's file. The lab reads its macro.
#pragma once

#include "given.hpp"

#define MY_ANSWER 0

inline int answer() { return 0; }
