// What a lab and the engine give to a student, without the time that the engine takes to compile.
#pragma once

#define LAB_IS_STRICT

constexpr int kWanted = 3;
constexpr int kOther = 0;

namespace sim {
struct Engine {
  static int linked();
  bool operator==(const Engine&) const { return false; }
};
namespace check {
template <class T>
int limit() {
  return 1;
}
}  // namespace check
namespace cli {
inline int run() { return 0; }
}  // namespace cli
}  // namespace sim

inline bool is_right(long number) { return number > 0; }
