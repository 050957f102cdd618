#ifdef __x86_64__

#include "tools/programs/ptrace/one_core.hpp"

#include <asm/prctl.h>
#include <cpuid.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <thread>

#include "tests/unit/catch.hpp"

TEST_CASE("cpuid works between the steps of a guest, and in threads that start then") {
  const auto highest_leaf = [] { return __get_cpuid_max(0, nullptr); };
  const auto expected = highest_leaf();
  {
    sim::guest::OneCore core;
    core.enter();
    core.leave();
    bool works_in_thread = false;
    std::thread([&] { works_in_thread = highest_leaf() == expected; }).join();
    CHECK(works_in_thread);
    CHECK(highest_leaf() == expected);
    core.enter();
    core.leave();
  }
  CHECK(syscall(SYS_arch_prctl, ARCH_GET_CPUID, 0L) != 0);
}

#endif
