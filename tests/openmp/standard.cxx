// The library of C++ in parallel regions, one case for each argument. A comment with its name marks the lines that the report
// must have.
#include <omp.h>

#include <cassert>
#include <condition_variable>
#include <future>
#include <iostream>
#include <list>
#include <memory>
#include <set>
#include <shared_mutex>
#include <sstream>
#include <string>

#define CASE(name) if (which == name)

static void right() {
  std::once_flag once;
  std::shared_mutex shared;
  std::mutex mutex;
  std::condition_variable changed;
  std::promise<int> promise;
  std::future<int> future = promise.get_future();
  std::string letters(4, ' '), all;
  int table = 0, arrived = 0;
  std::set<int> keys;
#pragma omp parallel num_threads(4)
  {
    const int me = omp_get_thread_num();
    std::call_once(once, [&] { table = 7; });
    assert(table == 7);
    letters[me] = 'a';
    std::ostringstream own;
    own << "a text that is too long to lie inside of its string " << me;
    std::cout << "line\n";
    {
      const std::unique_lock<std::shared_mutex> writing(shared);
      all += own.str();
      for (int i = 0; i < 200; i++) keys.insert((i * 37 + me) % 101);
      for (int i = 0; i < 60; i++) keys.erase((i * 53 + me) % 101);
    }
    {
      const std::shared_lock<std::shared_mutex> reading(shared);
      assert(!all.empty());
      std::list<int> up(keys.begin(), keys.end()), down(keys.rbegin(), keys.rend());
      down.sort();
      assert(up == down);
    }
    if (me == 3) promise.set_value(5);
    if (me == 0) assert(future.get() == 5);
    std::unique_lock<std::mutex> held(mutex);
    ++arrived;
    changed.notify_all();
    if (me % 2 == 0) changed.wait(held, [&] { return arrived == 4; });
    if (me == 1) assert(!changed.wait_for(held, std::chrono::seconds(3), [] { return false; }));
  }
  std::cout << letters << " " << all.size() << "\n";
}

int main(int argc, char** argv) {
  const std::string which = argv[argc - 1];
  std::string text;
  std::ostringstream stream;
  int* number = new int(1);
  CASE("string") {
#pragma omp parallel for
    for (int i = 0; i < 100; i++) text += "ab";  // string
  }
  CASE("stream") {
#pragma omp parallel for
    for (int i = 0; i < 100; i++) stream << i;  // stream
  }
  CASE("delete") {
#pragma omp parallel sections
    {
      std::cout << *number;  // delete
#pragma omp section
      delete number;  // delete
    }
  }
  std::list<int> list{1, 2, 3};
  CASE("list") {
#pragma omp parallel
    list.reverse();  // list
  }
  std::set<int> keys{0, 2, 4, 6, 8};
  auto last = keys.find(8);
  CASE("tree") {
#pragma omp parallel sections
    {
      keys.insert(9);  // tree
#pragma omp section
      ++last;  // tree
    }
  }
  CASE("right") right();
}
