// A header with an include guard, which a student's file could define in advance.
#ifndef LATER_HPP
#define LATER_HPP
inline bool later() { return false; }
#endif
