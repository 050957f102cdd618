// C++ in a parallel region. With an argument, the vector is not protected.
#include <chrono>
#include <iostream>
#include <mutex>
#include <stdexcept>
#include <string>
#include <vector>

static const std::vector<int>& table() {
  static const std::vector<int> once(20000, 1);
  return once;
}

int main(int argc, char**) {
  int n = 0;
  std::cin >> n;
  std::vector<std::string> all;
  std::mutex mutex;
  const auto begun = std::chrono::steady_clock::now();
#pragma omp parallel for schedule(dynamic)
  for (int i = 0; i < n; i++) {
    try {
      throw std::runtime_error(std::string(30 + i, 'x'));
    } catch (const std::exception& error) {
      std::string text = error.what();
      std::unique_lock<std::mutex> lock(mutex, std::defer_lock);
      if (argc == 1 && table()[i] == 1) lock.lock();
      all.push_back(text);  // unprotected
    }
  }
  std::cout << all.size() << " texts in " << (std::chrono::steady_clock::now() - begun).count() << "\n";
}
