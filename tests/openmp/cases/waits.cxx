// One thread hands `item` to another, which waits in the way that the argument names.
#include <omp.h>
#include <unistd.h>

#include <atomic>
#include <barrier>
#include <chrono>
#include <cstdio>
#include <latch>
#include <semaphore>
#include <string>

int item = 0;

template <class Give, class Take>
void hand_over(const Give& give, const Take& take) {
#pragma omp parallel num_threads(2)
  if (omp_get_thread_num() == 0) {
    usleep(1000);
    item = 7;
    give();
  } else {
    take();
    std::printf("item %d\n", item);
  }
}

template <class T>
void by_atomic(std::memory_order order) {
  std::atomic<T> ready{0};
  const auto give = [&] {
    ready.store(1);
    ready.notify_one();
  };
  hand_over(give, [&] { ready.wait(0, order); });
}

int main(int, char** argv) {
  using namespace std::chrono_literals;
  const std::string how = argv[1];
  std::latch latch(1);
  std::barrier barrier(2);
  std::binary_semaphore semaphore(0);
  const auto meet = [&] { barrier.arrive_and_wait(); };
  const auto release = [&] { semaphore.release(); };
  if (how == "int") by_atomic<int>(std::memory_order_acquire);
  if (how == "long") by_atomic<long>(std::memory_order_acquire);
  if (how == "relaxed") by_atomic<long>(std::memory_order_relaxed);
  if (how == "latch") hand_over([&] { latch.count_down(); }, [&] { latch.wait(); });
  if (how == "never") hand_over([] {}, [&] { latch.wait(); });
  if (how == "barrier") hand_over(meet, meet);
  if (how == "semaphore") hand_over(release, [&] { semaphore.acquire(); });
  if (how == "in-time") hand_over(release, [&] { std::printf("got %d\n", semaphore.try_acquire_for(1h)); });
  if (how == "completion") {
    std::barrier of_four(4, []() noexcept { std::printf("%d ", omp_get_thread_num()); });
#pragma omp parallel num_threads(4)
    for (int phase = 0; phase < 8; ++phase) of_four.arrive_and_wait();
  }
  if (how == "timeout") {
    const bool got = semaphore.try_acquire_for(0s) || semaphore.try_acquire_for(1h);
    std::printf("got %d after %.0f s\n", got, omp_get_wtime());
  }
}
