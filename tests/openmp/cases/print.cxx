// Threads print whole lines. std::println writes straight into the buffer of stdout; the first argument names who prints beside it.
// With a second argument, a result follows whose digits depend on the schedule.
#include <omp.h>

#include <cstdio>
#include <iostream>
#include <print>
#include <sstream>
#include <string>

/// Other threads run while it is formatted.
struct Slow {
  int number;
};
template <>
struct std::formatter<Slow> : std::formatter<int> {
  auto format(const Slow& slow, std::format_context& context) const {
    for (volatile int i = 0; i < 20'000;) i = i + 1;
    return std::formatter<int>::format(slow.number, context);
  }
};
template <>
constexpr bool std::enable_nonlocking_formatter_optimization<Slow> = true;

int main(int argc, char** argv) {
  const std::string beside = argv[1];
  std::ostringstream stream;
  int result = 0;
#pragma omp parallel
  {
#pragma omp for schedule(dynamic)
    for (int i = 0; i < 24; ++i) {
      if (beside == "stream") {
        std::println(stream, "{}", i);
      } else if (i % 2 == 0 || beside == "nobody") {
        std::println("line {} of 24", Slow{i});
      } else if (beside == "printf") {
        std::printf("line %d of 24\n", i);
      } else {
        std::cout << std::format("line {} of 24\n", i);
      }
    }
#pragma omp critical
    result = result * 10 + omp_get_thread_num() + 1;
  }
  if (argc > 2) std::println("result {}", result);
}
