// A header that a student's file could include within a namespace.
#pragma once

inline int once() { return 0; }
