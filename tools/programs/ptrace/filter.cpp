#include "tools/programs/ptrace/filter.hpp"

#include <seccomp.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cerrno>
#include <memory>
#include <system_error>

#include "tools/programs/ptrace/fd.hpp"

namespace sim::kernel {

namespace {

/// libseccomp returns a negative errno.
void check_seccomp(long result) {
  if (result < 0) throw std::system_error(static_cast<int>(-result), std::generic_category(), "libseccomp");
}

scmp_arg_cmp comparison_of(const ArgumentTest& test) {
  if (test.kind == ArgumentTest::Kind::exceeds) return {test.argument, SCMP_CMP_GT, test.value, 0};
  if (test.kind == ArgumentTest::Kind::is_below) return {test.argument, SCMP_CMP_LT, test.value, 0};
  if (test.kind == ArgumentTest::Kind::differs) return {test.argument, SCMP_CMP_NE, test.value, 0};
  return {test.argument, SCMP_CMP_MASKED_EQ, test.mask, test.value};
}

}  // namespace

std::optional<int> number_of_syscall(const char* name) {
  const int number = seccomp_syscall_resolve_name(name);
  if (number < 0) return std::nullopt;
  return number;
}

Filter::Filter(Action usual, const std::vector<Exception>& exceptions) {
  constexpr std::uint32_t kStop = SCMP_ACT_TRACE(0U);
  constexpr std::uint32_t kBinaryTree = 2;
  const std::unique_ptr<void, void (*)(void*)> context(seccomp_init(usual == Action::stop ? kStop : SCMP_ACT_ALLOW),
                                                       seccomp_release);
  if (!context) check_seccomp(-ENOSYS);
  check_seccomp(seccomp_attr_set(context.get(), SCMP_FLTATR_ACT_BADARCH, kStop));
  check_seccomp(seccomp_attr_set(context.get(), SCMP_FLTATR_CTL_OPTIMIZE, kBinaryTree));

  const std::uint32_t action = usual == Action::stop ? SCMP_ACT_ALLOW : kStop;
  for (const Exception& exception : exceptions) {
    const auto add_rule = [&](std::vector<scmp_arg_cmp> all) {
      for (const ArgumentTest& test : exception.needs) all.push_back(comparison_of(test));
      check_seccomp(
          seccomp_rule_add_array(context.get(), action, exception.syscall, static_cast<unsigned>(all.size()), all.data()));
    };
    if (exception.tests.empty()) add_rule({});
    for (const ArgumentTest& test : exception.tests) add_rule({comparison_of(test)});
  }

  const Fd file(memfd_create("filter", MFD_CLOEXEC));
  if (!file) check_seccomp(-errno);
  check_seccomp(seccomp_export_bpf(context.get(), file.get()));
  const off_t size = lseek(file.get(), 0, SEEK_CUR);
  code_.resize(static_cast<std::size_t>(size) / sizeof(sock_filter));
  if (pread(file.get(), code_.data(), static_cast<std::size_t>(size), 0) != size) check_seccomp(-EIO);
}

}  // namespace sim::kernel
