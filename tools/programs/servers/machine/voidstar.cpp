// libvoidstar.so: the library that the SDKs of Antithesis load if it exists. It runs inside users' programs, whatever C library
// they have, so it makes its system calls itself. Coverage guides nothing here, and its hooks are empty.
#include <fcntl.h>
#include <sys/syscall.h>
#include <sys/uio.h>

#include <cstddef>
#include <cstdint>

#include "tools/host/os/processor/bare.hpp"
#include "tools/programs/rootfs/layout.hpp"

using sim::processor::system_call;

#pragma GCC visibility push(default)
extern "C" {

// It keeps no descriptor, which a daemon would close.
void fuzz_json_data(const char* text, std::size_t size) {
  char line_break = '\n';
  const iovec parts[] = {{const_cast<char*>(text), size}, {&line_break, 1}};
  const long fd = system_call(SYS_openat, AT_FDCWD, sim::rootfs::kSdkOutput, O_WRONLY | O_CLOEXEC);
  system_call(SYS_writev, fd, &parts[0], 2);
  system_call(SYS_close, fd);
}

void fuzz_flush() {}

std::uint64_t fuzz_get_random() {
  std::uint64_t number = 0;
  system_call(SYS_getrandom, &number, sizeof number, 0);
  return number;
}

std::size_t init_coverage_module(std::size_t /*edges*/, const char* /*symbols*/) { return 0; }
bool notify_coverage(std::size_t /*edge*/) { return false; }
// NOLINTBEGIN(bugprone-reserved-identifier,readability-identifier-naming): the SDK asks for these names
void __sanitizer_cov_trace_pc_guard_init(std::uint32_t* /*start*/, std::uint32_t* /*stop*/) {}
void __sanitizer_cov_trace_pc_guard_internal(std::uint32_t* /*guard*/, std::uint64_t /*edge*/) {}
// NOLINTEND(bugprone-reserved-identifier,readability-identifier-naming)
}
#pragma GCC visibility pop
