// Refuses an older standard than C++23. Every public header includes this one, itself or through another.
#pragma once

// After an #error the compiler would go on, and bury the message under those of each use of C++23. Only a missing file stops it.
#if __cplusplus < 202302L
#include "Faultline needs C++23: pass -std=c++23 to g++ 16 or clang 22"
#endif
