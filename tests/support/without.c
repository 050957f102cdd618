// without WHAT[,WHAT...] COMMAND...: runs the command as on a machine that lacks something.
//   ptrace, namespaces   these calls are refused, as some containers do
//   userfaultfd          it is missing, so nothing tracks the writes to a mapping
//   cpuid                cpuid cannot be trapped, as on most processors of AMD
//   rdtsc, breakpoints   these traps are accepted and never delivered, as in some virtual machines
#include <errno.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <stddef.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { kAnyArgument = -1, kSetCpuid = 0x1012, kSkipped = 77 };

// The call returns `error`, or 0, and does nothing.
static void answer(int call, int first_argument, int error) {
  struct sock_filter code[] = {
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, call, 0, 3),
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, args)),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, first_argument, 0, first_argument == kAnyArgument ? 0 : 1),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | error),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW)};
  const struct sock_fprog filter = {sizeof code / sizeof *code, code};
  if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0 || prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter) != 0) _exit(kSkipped);
}

int main(int argc, char** argv) {
  if (argc < 3) return 125;
  if (strstr(argv[1], "ptrace")) answer(SYS_ptrace, kAnyArgument, EPERM);
  if (strstr(argv[1], "namespaces")) answer(SYS_unshare, kAnyArgument, EPERM);
  if (strstr(argv[1], "userfaultfd")) answer(SYS_userfaultfd, kAnyArgument, ENOSYS);
  if (strstr(argv[1], "rdtsc")) answer(SYS_prctl, PR_SET_TSC, 0);
#ifdef __x86_64__
  if (strstr(argv[1], "cpuid")) answer(SYS_arch_prctl, kSetCpuid, ENODEV);
  if (strstr(argv[1], "breakpoints")) answer(SYS_ptrace, PTRACE_POKEUSER, 0);
#endif
  execvp(argv[2], argv + 2);
  return 127;
}
