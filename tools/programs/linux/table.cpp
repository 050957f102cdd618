// One row for each system call, in the order of x86-64. Other processors have only some. A row without anything passes everywhere.
#include <fcntl.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/syscall.h>

#include <algorithm>

#include "tools/programs/linux/handlers.hpp"
#include "tools/programs/ptrace/linux_abi.hpp"

namespace sim::kernel {

namespace {

/// Writes a row. What it says first is about a host.
struct Row : Syscall {
  constexpr Row(int of_number, std::string_view of_name) : Syscall{.number = of_number, .name = of_name} {}

  constexpr Row simulated(Handler handler) {
    support = Support::simulated;
    host.handler = handler;
    return *this;
  }
  constexpr Row partial(Handler handler, std::string_view missing) {
    simulated(handler);
    support = Support::partial;
    note = missing;
    return *this;
  }
  constexpr Row refused(int with_error, std::string_view why) {
    partial(refuse, why);
    support = Support::refused;
    error = with_error;
    return *this;
  }
  constexpr Row absent(int with_error, std::string_view why) {
    refused(with_error, why);
    support = Support::absent;
    return *this;
  }
  constexpr Row free() {
    host.cost = Cost::free;
    return *this;
  }
  constexpr Row passes_if(std::span<const ArgumentTest> tests) {
    host.passes_if = tests;
    return *this;
  }

  constexpr Row in_containers(Handler handler) {
    container = {.handler = handler, .cost = Cost::free};
    note = "in a container, users and their rights are simulated";
    return *this;
  }

  /// Without a handler, programs have that of hosts.
  constexpr Row in_programs() { return in_programs(host.handler); }
  constexpr Row in_programs(Handler handler, std::span<const ArgumentTest> passing = {}) {
    program = {.handler = handler, .passes_if = passing};
    return *this;
  }
  constexpr Row free_in_programs() {
    program.cost = Cost::free;
    return *this;
  }
  /// Isolation takes no time, so a program that writes no file has the same run without it.
  constexpr Row in_isolated() { return in_isolated(host.handler); }
  constexpr Row in_isolated(Handler handler, std::span<const ArgumentTest> passing = {}) {
    isolated_program = {.handler = handler, .cost = program.handler == nullptr ? Cost::free : Cost::timed, .passes_if = passing};
    return *this;
  }
  constexpr Row isolated_from(const Channel& what) {
    channel = what;
    return in_isolated(refuse_channel);
  }

  constexpr Row never_preempted() {
    is_never_preempted = true;
    return *this;
  }
  constexpr Row preemption_point() {
    is_preemption_point = true;
    return free();
  }
  constexpr Row reading_clock() {
    reads_clock = true;
    return *this;
  }
};

constexpr std::string_view kOldKernel = "as on an older kernel";
constexpr std::string_view kContainer = "as in a container";
constexpr std::string_view kNoNuma = "as on a kernel without NUMA";
constexpr std::string_view kNoQueues = "POSIX message queues are not simulated";
constexpr std::string_view kSendFlags = "TCP has no urgent data (MSG_OOB) and no Fast Open, and MSG_MORE joins no datagrams";
constexpr std::string_view kDirect = "O_DIRECT asks for no alignment";
constexpr std::string_view kLimits = "only the limits of files, file size, stack, data and address space are enforced";
constexpr std::string_view kKeptByPowerLoss = "a power loss never undoes it";
constexpr std::string_view kAttributes = "a power loss never undoes it, and it needs Linux 6.6";

constexpr Channel kSystemV{"System V IPC", ENOSYS};
constexpr Channel kQueue{"a POSIX message queue", ENOSYS};
constexpr Channel kKeyring{"a keyring", ENOSYS};
constexpr Channel kWatch{"a watch on files", EPERM};
constexpr Channel kExtendedAttributes{"extended attributes", ENOTSUP};
constexpr Channel kDebugger{"a debugger's call", EPERM};
constexpr Channel kMounts{"mounts or namespaces", EPERM};
constexpr Channel kMachineSetting{"a setting of the machine", EPERM};

template <class... Value>
constexpr auto argument_is(unsigned argument, Value... values) {
  return std::array{ArgumentTest{.argument = argument, .value = static_cast<std::uint64_t>(values)}...};
}

constexpr std::array kPrivateMapping{ArgumentTest{.argument = 3, .value = 0, .mask = MAP_SHARED}};
constexpr std::array kFirstIsNotStandard{ArgumentTest{.argument = 0, .value = 2, .kind = ArgumentTest::Kind::exceeds}};
constexpr std::array kSecondIsNotStandard{ArgumentTest{.argument = 1, .value = 2, .kind = ArgumentTest::Kind::exceeds}};
constexpr auto kPlainFcntl = argument_is(1, F_DUPFD, F_DUPFD_CLOEXEC, F_GETFD, F_SETFD, F_GETFL, F_SETFL, F_GETLK, F_SETLK);
constexpr auto kPlainIoctl = argument_is(1, FIONBIO, FIOCLEX, FIONCLEX, TCGETS, TIOCGWINSZ);
/// Runtimes ask of each file whether it is a terminal.
constexpr std::array kTerminalIoctl{
    ArgumentTest{.argument = 1, .value = 'T' << _IOC_TYPESHIFT, .mask = _IOC_TYPEMASK << _IOC_TYPESHIFT}};

// The numbers from 424 on are the same on all processors, and an older libseccomp lacks their names. It is asked for the others.
constexpr int kByName = -1;
#define ROW(name) Row(kByName, #name)

// clang-format off
constexpr auto kTable = std::to_array<Syscall>({
    ROW(read).simulated(typed<sys_read>).in_programs(),
    ROW(write).simulated(typed<sys_write>).in_programs(),
    ROW(open).partial(typed<sys_open>, kDirect).in_programs(),
    ROW(close).preemption_point().in_programs(typed<sys_close>, kFirstIsNotStandard),
    ROW(stat).simulated(typed<sys_stat>).in_isolated(),
    ROW(fstat).simulated(typed<sys_fstat>).in_isolated(),
    ROW(lstat).simulated(typed<sys_lstat>).in_isolated(),
    ROW(poll).simulated(typed<sys_poll>).in_programs(),
    ROW(lseek).preemption_point(),
    ROW(mmap).partial(typed<sys_mmap>, "writes through a mapping change no mtime and meet no full disk; if mprotect has allowed them, no power loss takes them").passes_if(kPrivateMapping).never_preempted(),
    ROW(mprotect).never_preempted(),
    ROW(munmap).preemption_point().never_preempted(),
    ROW(brk).never_preempted(),
    ROW(rt_sigaction),
    ROW(rt_sigprocmask),
    ROW(rt_sigreturn).never_preempted(),
    ROW(ioctl).partial(typed<sys_ioctl>, "files on the disk know no request of a file system").free().passes_if(kPlainIoctl).in_isolated(typed<isolated_ioctl>, kTerminalIoctl),
    ROW(pread64).simulated(typed<sys_pread>).free().in_programs(),
    ROW(pwrite64).simulated(typed<sys_pwrite>),
    ROW(readv).simulated(typed<sys_readv>).in_programs(),
    ROW(writev).simulated(typed<sys_writev>).in_programs(),
    ROW(access).simulated(typed<sys_access>).free().in_isolated(),
    ROW(pipe),
    ROW(select).simulated(typed<sys_select>).in_programs(),
    ROW(sched_yield).simulated(typed<sys_sched_yield>).in_programs(),
    ROW(mremap).never_preempted(),
    ROW(msync).simulated(typed<sys_msync>),
    ROW(mincore).absent(ENOSYS, kOldKernel),
    ROW(madvise).never_preempted(),
    ROW(shmget).isolated_from(kSystemV),
    ROW(shmat).isolated_from(kSystemV),
    ROW(shmctl).simulated(typed<sys_shmctl>).free().isolated_from(kSystemV),
    ROW(dup),
    ROW(dup2).in_programs(typed<sys_close>, kSecondIsNotStandard),
    ROW(pause).simulated(typed<sys_pause>).in_programs(),
    ROW(nanosleep).simulated(typed<sys_nanosleep>).in_programs(),
    ROW(getitimer).simulated(typed<sys_getitimer>).in_programs(),
    ROW(alarm).simulated(typed<sys_alarm>).in_programs(),
    ROW(setitimer).simulated(typed<sys_setitimer>).in_programs(),
    ROW(getpid).in_programs(typed<sys_getpid>),
    ROW(sendfile).simulated(typed<sys_sendfile>).in_programs(as_on_old_kernel),
    ROW(socket).partial(typed<sys_socket>, "there are only Unix sockets, TCP, UDP, netlink for links, addresses and routes, and ping in containers"),
    ROW(connect).simulated(typed<sys_connect>).in_programs(typed<refuse_network>).in_isolated(typed<isolated_connect>),
    ROW(accept).simulated(typed<sys_accept>).in_programs(),
    ROW(sendto).partial(typed<sys_sendto>, kSendFlags).in_programs().in_isolated(typed<isolated_sendto>),
    ROW(recvfrom).simulated(typed<sys_recvfrom>).in_programs(),
    ROW(sendmsg).partial(typed<sys_sendmsg>, kSendFlags).in_programs().in_isolated(typed<isolated_sendmsg>),
    ROW(recvmsg).simulated(typed<sys_recvmsg>).in_programs(),
    ROW(shutdown).partial(typed<sys_shutdown>, "data that arrives after SHUT_RD is dropped").free(),
    ROW(bind).simulated(typed<sys_bind>).in_programs(typed<refuse_network>),
    ROW(listen).simulated(typed<sys_listen>),
    ROW(getsockname).simulated(typed<sys_getsockname>),
    ROW(getpeername).simulated(typed<sys_getpeername>),
    ROW(socketpair),
    ROW(setsockopt).partial(typed<sys_setsockopt>, "multicast reaches nobody; SO_RCVLOWAT, SO_BINDTODEVICE, IP_RECVERR, TCP_DEFER_ACCEPT, TCP_SYNCNT, and options that tune speed have no effect"),
    ROW(getsockopt).simulated(typed<sys_getsockopt>),
    ROW(clone).never_preempted(),
    ROW(fork).never_preempted(),
    ROW(vfork).never_preempted(),
    ROW(execve).in_isolated(typed<sys_execve>).never_preempted(),
    ROW(exit).simulated(typed<sys_exit>).in_programs(),
    ROW(wait4).simulated(typed<sys_wait4>).in_programs(),
    ROW(kill).simulated(typed<sys_kill>).in_programs(),
    ROW(uname).simulated(typed<sys_uname>).free(),
    ROW(semget).isolated_from(kSystemV),
    ROW(semop).simulated(typed<sys_semop>).isolated_from(kSystemV),
    ROW(semctl).simulated(typed<sys_semctl>).isolated_from(kSystemV),
    ROW(shmdt),
    ROW(msgget).isolated_from(kSystemV),
    ROW(msgsnd).simulated(typed<sys_msgsnd>).isolated_from(kSystemV),
    ROW(msgrcv).simulated(typed<sys_msgrcv>).isolated_from(kSystemV),
    ROW(msgctl).simulated(typed<sys_msgctl>).isolated_from(kSystemV),
    ROW(fcntl).preemption_point().partial(typed<sys_fcntl>, "leases and F_NOTIFY fail, and waits for locks find no deadlock").passes_if(kPlainFcntl).in_isolated(typed<isolated_fcntl>),
    ROW(flock).simulated(typed<sys_flock>).in_isolated(typed<isolated_flock>),
    ROW(fsync).simulated(typed<sys_fsync>),
    ROW(fdatasync).simulated(typed<sys_fsync>),
    ROW(truncate).simulated(typed<sys_truncate>).in_isolated(),
    ROW(ftruncate).simulated(typed<sys_ftruncate>),
    ROW(getdents).refused(ENOSYS, "C libraries use getdents64"),
    ROW(getcwd).in_isolated(typed<sys_getcwd>),
    ROW(chdir).in_containers(typed<sys_chdir>).in_isolated(typed<sys_chdir>),
    ROW(fchdir).in_isolated(typed<sys_fchdir>),
    ROW(rename).simulated(typed<sys_rename>).in_isolated(),
    ROW(mkdir).simulated(typed<sys_mkdir>).in_isolated(),
    ROW(rmdir).simulated(typed<sys_rmdir>).in_isolated(),
    ROW(creat).simulated(typed<sys_creat>).in_programs(),
    ROW(link).simulated(typed<sys_link>).in_isolated(),
    ROW(unlink).simulated(typed<sys_unlink>).in_isolated(),
    ROW(symlink).simulated(typed<sys_symlink>).in_isolated(),
    ROW(readlink).simulated(typed<sys_readlink>).free().in_isolated(),
    ROW(chmod).partial(typed<sys_chmod>, kKeptByPowerLoss).free().in_isolated(),
    ROW(fchmod).partial(typed<sys_fchmod>, kKeptByPowerLoss).free().in_isolated(),
    ROW(chown).partial(typed<sys_chown>, kKeptByPowerLoss).free().in_isolated(),
    ROW(fchown).partial(typed<sys_fchown>, kKeptByPowerLoss).free().in_isolated(),
    ROW(lchown).partial(typed<sys_lchown>, kKeptByPowerLoss).free().in_isolated(),
    ROW(umask),
    ROW(gettimeofday).simulated(typed<sys_gettimeofday>).in_programs().reading_clock(),
    ROW(getrlimit).simulated(typed<sys_getrlimit>).free(),
    ROW(getrusage).simulated(typed<sys_getrusage>).in_programs(),
    ROW(sysinfo).simulated(typed<sys_sysinfo>).in_programs(),
    ROW(times).simulated(typed<sys_times>).in_programs(),
    ROW(ptrace).refused(EPERM, "a process can have only one tracer").isolated_from(kDebugger),
    ROW(getuid).in_containers(typed<sys_getuid>),
    ROW(syslog).absent(EPERM, kContainer).isolated_from(kMachineSetting),
    ROW(getgid).in_containers(typed<sys_getuid>),
    ROW(setuid).in_containers(typed<sys_setuid>),
    ROW(setgid).in_containers(typed<sys_setuid>),
    ROW(geteuid).in_containers(typed<sys_geteuid>),
    ROW(getegid).in_containers(typed<sys_geteuid>),
    ROW(setpgid).simulated(typed<sys_setpgid>).in_programs(),
    ROW(getppid).in_programs(typed<sys_getppid>),
    ROW(getpgrp).in_programs(typed<sys_getpgrp>),
    ROW(setsid).simulated(typed<sys_setsid>).in_programs(),
    ROW(setreuid).in_containers(typed<sys_setreuid>),
    ROW(setregid).in_containers(typed<sys_setreuid>),
    ROW(getgroups).simulated(typed<sys_getgroups>).free(),
    ROW(setgroups).in_containers(typed<sys_setgroups>),
    ROW(setresuid).in_containers(typed<sys_setresuid>),
    ROW(getresuid).in_containers(typed<sys_getresuid>),
    ROW(setresgid).in_containers(typed<sys_setresuid>),
    ROW(getresgid).in_containers(typed<sys_getresuid>),
    ROW(getpgid).in_programs(typed<sys_getpgid>),
    ROW(setfsuid).in_containers(typed<sys_setfsuid>),
    ROW(setfsgid).in_containers(typed<sys_setfsuid>),
    ROW(getsid).in_programs(typed<sys_getsid>),
    ROW(capget).in_containers(typed<sys_capget>),
    ROW(capset).in_containers(typed<sys_capset>),
    ROW(rt_sigpending),
    ROW(rt_sigtimedwait).simulated(typed<sys_rt_sigtimedwait>).in_programs(),
    ROW(rt_sigqueueinfo).simulated(typed<sys_rt_sigqueueinfo>).in_programs(),
    ROW(rt_sigsuspend).simulated(typed<sys_rt_sigsuspend>).in_programs(),
    ROW(sigaltstack),
    ROW(utime).simulated(typed<sys_utime>).in_isolated(),
    ROW(mknod).simulated(typed<sys_mknod>).in_isolated(),
    ROW(uselib).absent(ENOSYS, "obsolete"),
    ROW(personality),
    ROW(ustat).absent(ENOSYS, "obsolete"),
    ROW(statfs).simulated(typed<sys_statfs>).in_isolated(),
    ROW(fstatfs).simulated(typed<sys_fstatfs>),
    ROW(sysfs).absent(ENOSYS, "obsolete"),
    ROW(getpriority).simulated(typed<sys_getpriority>).free().in_programs(typed<with_real_id_of_priority>),
    ROW(setpriority).simulated(typed<sys_setpriority>).free().in_programs(typed<with_real_id_of_priority>),
    ROW(sched_setparam).simulated(typed<sys_sched_setparam>).in_programs(typed<with_real_id>),
    ROW(sched_getparam).simulated(typed<sys_sched_getparam>).free().in_programs(typed<with_real_id>),
    ROW(sched_setscheduler).simulated(typed<sys_sched_setscheduler>).in_programs(typed<with_real_id>),
    ROW(sched_getscheduler).simulated(typed<sys_sched_getscheduler>).free().in_programs(typed<with_real_id>),
    ROW(sched_get_priority_max),
    ROW(sched_get_priority_min),
    ROW(sched_rr_get_interval).simulated(typed<sys_sched_rr_get_interval>).free().in_isolated(typed<with_real_id>),
    ROW(mlock).simulated(typed<succeeds>).free(),
    ROW(munlock).simulated(typed<succeeds>).free(),
    ROW(mlockall).simulated(typed<succeeds>).free(),
    ROW(munlockall).simulated(typed<succeeds>).free(),
    ROW(vhangup).absent(EPERM, kContainer),
    ROW(modify_ldt),
    ROW(pivot_root).absent(EPERM, kContainer).isolated_from(kMounts),
    ROW(_sysctl).absent(ENOSYS, "obsolete"),
    ROW(prctl).in_containers(typed<sys_prctl>),
    ROW(arch_prctl),
    ROW(adjtimex).simulated(typed<sys_adjtimex>).in_programs(as_on_old_kernel),
    ROW(setrlimit).partial(typed<sys_setrlimit>, kLimits).free(),
    ROW(chroot).in_containers(typed<sys_chroot>).absent(EPERM, kContainer).isolated_from(kMounts),
    ROW(sync).simulated(typed<sys_sync>),
    ROW(acct).absent(EPERM, kContainer).isolated_from(kMachineSetting),
    ROW(settimeofday).absent(EPERM, kContainer).isolated_from(kMachineSetting),
    ROW(mount).absent(EPERM, kContainer).isolated_from(kMounts),
    ROW(umount2).absent(EPERM, kContainer).isolated_from(kMounts),
    ROW(swapon).absent(EPERM, kContainer).isolated_from(kMachineSetting),
    ROW(swapoff).absent(EPERM, kContainer),
    ROW(reboot).absent(EPERM, kContainer),
    ROW(sethostname).absent(EPERM, kContainer).isolated_from(kMachineSetting),
    ROW(setdomainname).absent(EPERM, kContainer).isolated_from(kMachineSetting),
    ROW(iopl).absent(EPERM, kContainer),
    ROW(ioperm).absent(EPERM, kContainer),
    ROW(create_module).absent(ENOSYS, "obsolete"),
    ROW(init_module).absent(EPERM, kContainer),
    ROW(delete_module).absent(EPERM, kContainer),
    ROW(get_kernel_syms).absent(ENOSYS, "obsolete"),
    ROW(query_module).absent(ENOSYS, "obsolete"),
    ROW(quotactl).absent(EPERM, kContainer).isolated_from(kMachineSetting),
    ROW(nfsservctl).absent(ENOSYS, "obsolete"),
    ROW(getpmsg).absent(ENOSYS, "obsolete"),
    ROW(putpmsg).absent(ENOSYS, "obsolete"),
    ROW(afs_syscall).absent(ENOSYS, "obsolete"),
    ROW(tuxcall).absent(ENOSYS, "obsolete"),
    ROW(security).absent(ENOSYS, "obsolete"),
    ROW(gettid).in_programs(typed<sys_gettid>),
    ROW(readahead),
    ROW(setxattr).partial(typed<sys_setxattr>, kAttributes).isolated_from(kExtendedAttributes),
    ROW(lsetxattr).partial(typed<sys_lsetxattr>, kAttributes).isolated_from(kExtendedAttributes),
    ROW(fsetxattr).partial(typed<sys_fsetxattr>, kAttributes).isolated_from(kExtendedAttributes),
    ROW(getxattr).in_isolated(typed<sys_getxattr>),
    ROW(lgetxattr).in_isolated(typed<sys_lgetxattr>),
    ROW(fgetxattr),
    ROW(listxattr).in_isolated(typed<sys_getxattr>),
    ROW(llistxattr).in_isolated(typed<sys_lgetxattr>),
    ROW(flistxattr),
    ROW(removexattr).partial(typed<sys_setxattr>, kAttributes).isolated_from(kExtendedAttributes),
    ROW(lremovexattr).partial(typed<sys_lsetxattr>, kAttributes).isolated_from(kExtendedAttributes),
    ROW(fremovexattr).partial(typed<sys_fsetxattr>, kAttributes).isolated_from(kExtendedAttributes),
    ROW(tkill).simulated(typed<sys_tkill>).in_programs(),
    ROW(time).simulated(typed<sys_time>).in_programs().reading_clock(),
    ROW(futex).partial(typed<sys_futex>, "a requeue wakes all waiters, and FUTEX_WAIT_REQUEUE_PI makes the run undecided").in_programs(),
    ROW(sched_setaffinity).simulated(typed<sys_sched_setaffinity>).in_programs(),
    ROW(sched_getaffinity).simulated(typed<sys_sched_getaffinity>).in_programs(),
    ROW(set_thread_area),
    ROW(io_setup).simulated(typed<sys_io_setup>).in_programs(as_on_old_kernel),
    ROW(io_destroy).simulated(typed<sys_io_destroy>),
    ROW(io_getevents).simulated(typed<sys_io_getevents>),
    ROW(io_submit).partial(typed<sys_io_submit>, "it only reads, writes and syncs files"),
    ROW(io_cancel).absent(EINVAL, "no request of a file can be cancelled, as on Linux"),
    ROW(get_thread_area),
    ROW(lookup_dcookie).absent(ENOSYS, "obsolete"),
    ROW(epoll_create),
    ROW(epoll_ctl_old).absent(ENOSYS, "obsolete"),
    ROW(epoll_wait_old).absent(ENOSYS, "obsolete"),
    ROW(remap_file_pages).absent(ENOSYS, kOldKernel),
    ROW(getdents64).simulated(typed<sys_getdents64>).free().in_isolated(),
    ROW(set_tid_address),
    ROW(restart_syscall),
    ROW(semtimedop).simulated(typed<sys_semtimedop>).isolated_from(kSystemV),
    ROW(fadvise64),
    ROW(timer_create).simulated(typed<sys_timer_create>).in_programs(),
    ROW(timer_settime).simulated(typed<sys_timer_settime>).in_programs(),
    ROW(timer_gettime).simulated(typed<sys_timer_gettime>).in_programs(),
    ROW(timer_getoverrun).partial(typed<sys_timer_getoverrun>, "it counts no overruns").in_programs(),
    ROW(timer_delete).simulated(typed<sys_timer_delete>).in_programs(),
    ROW(clock_settime).absent(EPERM, kContainer).isolated_from(kMachineSetting),
    ROW(clock_gettime).simulated(typed<sys_clock_gettime>).in_programs().reading_clock(),
    ROW(clock_getres).simulated(typed<sys_clock_getres>).free(),
    ROW(clock_nanosleep).simulated(typed<sys_clock_nanosleep>).in_programs(),
    ROW(exit_group).simulated(typed<sys_exit_group>).in_programs(),
    ROW(epoll_wait).simulated(typed<sys_epoll_wait>).in_programs(),
    ROW(epoll_ctl),
    ROW(tgkill).simulated(typed<sys_tgkill>).in_programs(),
    ROW(utimes).simulated(typed<sys_utimes>).in_isolated(),
    ROW(vserver).absent(ENOSYS, "obsolete"),
    ROW(mbind).absent(ENOSYS, kNoNuma),
    ROW(set_mempolicy).absent(ENOSYS, kNoNuma),
    ROW(get_mempolicy).absent(ENOSYS, kNoNuma),
    ROW(mq_open).refused(ENOSYS, kNoQueues).isolated_from(kQueue),
    ROW(mq_unlink).refused(ENOSYS, kNoQueues).isolated_from(kQueue),
    ROW(mq_timedsend).refused(ENOSYS, kNoQueues),
    ROW(mq_timedreceive).refused(ENOSYS, kNoQueues),
    ROW(mq_notify).refused(ENOSYS, kNoQueues),
    ROW(mq_getsetattr).refused(ENOSYS, kNoQueues),
    ROW(kexec_load).absent(EPERM, kContainer),
    ROW(waitid).simulated(typed<sys_waitid>).in_programs(),
    ROW(add_key).absent(EPERM, kContainer).isolated_from(kKeyring),
    ROW(request_key).absent(EPERM, kContainer).isolated_from(kKeyring),
    ROW(keyctl).absent(EPERM, kContainer).isolated_from(kKeyring),
    ROW(ioprio_set).simulated(typed<succeeds>).in_isolated(typed<with_real_id_of_priority>),
    ROW(ioprio_get).simulated(typed<succeeds>).in_isolated(typed<with_real_id_of_priority>),
    ROW(inotify_init),
    ROW(inotify_add_watch).partial(typed<sys_inotify_add_watch>, "a sync can cause an IN_CLOSE_NOWRITE").free().isolated_from(kWatch),
    ROW(inotify_rm_watch),
    ROW(migrate_pages).absent(ENOSYS, kNoNuma).in_isolated(typed<with_real_id>),
    ROW(openat).partial(typed<sys_openat>, kDirect).in_programs(),
    ROW(mkdirat).simulated(typed<sys_mkdirat>).in_isolated(),
    ROW(mknodat).simulated(typed<sys_mknodat>).in_isolated(),
    ROW(fchownat).partial(typed<sys_fchownat>, kKeptByPowerLoss).free().in_isolated(),
    ROW(futimesat).simulated(typed<sys_futimesat>).in_isolated(),
    ROW(newfstatat).simulated(typed<sys_fstatat>).in_isolated(),
    ROW(unlinkat).simulated(typed<sys_unlinkat>).in_isolated(),
    ROW(renameat).simulated(typed<sys_renameat>).in_isolated(),
    ROW(linkat).simulated(typed<sys_linkat>).in_isolated(),
    ROW(symlinkat).simulated(typed<sys_symlinkat>).in_isolated(),
    ROW(readlinkat).simulated(typed<sys_readlinkat>).free().in_isolated(),
    ROW(fchmodat).partial(typed<sys_fchmodat>, kKeptByPowerLoss).free().in_isolated(),
    ROW(faccessat).simulated(typed<sys_faccessat>).free().in_isolated(),
    ROW(pselect6).simulated(typed<sys_pselect>).in_programs(),
    ROW(ppoll).simulated(typed<sys_ppoll>).in_programs(),
    ROW(unshare).absent(EPERM, kContainer).isolated_from(kMounts),
    ROW(set_robust_list),
    ROW(get_robust_list).in_isolated(typed<with_real_id>),
    ROW(splice).simulated(typed<sys_splice>).in_programs(as_on_old_kernel),
    ROW(tee).simulated(typed<sys_tee>).in_programs(as_on_old_kernel),
    ROW(sync_file_range),
    ROW(vmsplice).absent(ENOSYS, kOldKernel).in_programs(as_on_old_kernel),
    ROW(move_pages).absent(ENOSYS, kNoNuma).in_isolated(typed<with_real_id>),
    ROW(utimensat).simulated(typed<sys_utimensat>).in_isolated(),
    ROW(epoll_pwait).simulated(typed<sys_epoll_pwait>).in_programs(),
    ROW(signalfd).simulated(typed<sys_signalfd>).in_programs(),
    ROW(timerfd_create).simulated(typed<sys_timerfd_create>).in_programs(),
    ROW(eventfd),
    ROW(fallocate).partial(typed<sys_fallocate>, "it cannot collapse, insert or zero a range"),
    ROW(timerfd_settime).partial(typed<sys_timerfd_settime>, "TFD_TIMER_CANCEL_ON_SET has no effect").in_programs(),
    ROW(timerfd_gettime).simulated(typed<sys_timerfd_gettime>).in_programs(),
    ROW(accept4).simulated(typed<sys_accept>).in_programs(),
    ROW(signalfd4).simulated(typed<sys_signalfd4>).in_programs(),
    ROW(eventfd2),
    ROW(epoll_create1),
    ROW(dup3).in_programs(typed<sys_close>, kSecondIsNotStandard),
    ROW(pipe2),
    ROW(inotify_init1),
    ROW(preadv).simulated(typed<sys_preadv>).free().in_programs(typed<preadv_of_program>).free_in_programs(),
    ROW(pwritev).simulated(typed<sys_pwritev>),
    ROW(rt_tgsigqueueinfo).simulated(typed<sys_tgkill>).in_programs(),
    ROW(perf_event_open).absent(EPERM, kContainer).isolated_from(kDebugger),
    ROW(recvmmsg).partial(typed<sys_recvmmsg>, "it returns when it has one message, as with MSG_WAITFORONE"),
    ROW(fanotify_init).absent(EPERM, kContainer).isolated_from(kWatch),
    ROW(fanotify_mark).absent(EPERM, kContainer),
    ROW(prlimit64).partial(typed<sys_prlimit>, kLimits).free().in_programs(typed<with_real_id>),
    ROW(name_to_handle_at).absent(ENOSYS, kOldKernel),
    ROW(open_by_handle_at).absent(EPERM, kContainer).isolated_from(kMounts),
    ROW(clock_adjtime).simulated(typed<sys_clock_adjtime>).in_programs(as_on_old_kernel),
    ROW(syncfs).simulated(typed<sys_syncfs>),
    ROW(sendmmsg).partial(typed<sys_sendmmsg>, kSendFlags).in_isolated(typed<isolated_sendmmsg>),
    ROW(setns).absent(EPERM, kContainer).isolated_from(kMounts),
    ROW(getcpu).simulated(typed<sys_getcpu>).in_programs(),
    ROW(process_vm_readv).in_isolated(typed<with_real_id>),
    ROW(process_vm_writev).in_isolated(typed<with_real_id>),
    ROW(kcmp).absent(EPERM, kContainer).isolated_from(kDebugger),
    ROW(finit_module).absent(EPERM, kContainer),
    ROW(sched_setattr).absent(ENOSYS, kOldKernel).in_isolated(typed<with_real_id>),
    ROW(sched_getattr).absent(ENOSYS, kOldKernel).in_isolated(typed<with_real_id>),
    ROW(renameat2).simulated(typed<sys_renameat2>).in_isolated(),
    ROW(seccomp),
    ROW(getrandom).simulated(typed<sys_getrandom>).in_programs(),
    ROW(memfd_create),
    ROW(kexec_file_load).absent(EPERM, kContainer),
    ROW(bpf).absent(EPERM, kContainer).isolated_from(kDebugger),
    ROW(execveat).in_isolated(typed<sys_execveat>).never_preempted(),
    ROW(userfaultfd).absent(ENOSYS, kOldKernel),
    ROW(membarrier),
    ROW(mlock2).simulated(typed<succeeds>).free(),
    ROW(copy_file_range).simulated(typed<sys_copy_file_range>).in_programs(as_on_old_kernel),
    ROW(preadv2).simulated(typed<sys_preadv2>).in_programs(as_on_old_kernel),
    ROW(pwritev2).simulated(typed<sys_pwritev2>).in_programs(as_on_old_kernel),
    ROW(pkey_mprotect).absent(ENOSYS, kOldKernel),
    ROW(pkey_alloc).absent(ENOSYS, kOldKernel),
    ROW(pkey_free).absent(ENOSYS, kOldKernel),
    ROW(statx).simulated(typed<sys_statx>).in_isolated(),
    ROW(io_pgetevents).absent(ENOSYS, kOldKernel),
    ROW(rseq).partial(as_on_old_kernel, "glibc always asks for it, and gets ENOSYS").in_programs(),
    Row(335, "uretprobe"),
    Row(336, "uprobe"),
    Row(424, "pidfd_send_signal").simulated(typed<sys_pidfd_send_signal>).in_programs(),
    Row(425, "io_uring_setup").refused(ENOSYS, "its operations would bypass the simulation").in_programs(as_on_old_kernel),
    Row(426, "io_uring_enter").refused(ENOSYS, "its operations would bypass the simulation"),
    Row(427, "io_uring_register").refused(ENOSYS, "its operations would bypass the simulation"),
    Row(428, "open_tree").absent(EPERM, kContainer).isolated_from(kMounts),
    Row(429, "move_mount").absent(EPERM, kContainer).isolated_from(kMounts),
    Row(430, "fsopen").absent(EPERM, kContainer).isolated_from(kMounts),
    Row(431, "fsconfig").absent(EPERM, kContainer),
    Row(432, "fsmount").absent(EPERM, kContainer),
    Row(433, "fspick").absent(EPERM, kContainer).isolated_from(kMounts),
    Row(434, "pidfd_open").in_programs(typed<with_real_id>),
    Row(435, "clone3").never_preempted(),
    Row(436, "close_range").in_programs(typed<sys_close>),
    Row(437, "openat2").absent(ENOSYS, kOldKernel).in_programs(as_on_old_kernel),
    Row(438, "pidfd_getfd").absent(EPERM, kContainer).isolated_from(kDebugger),
    Row(439, "faccessat2").simulated(typed<sys_faccessat2>).free().in_isolated(),
    Row(440, "process_madvise").absent(ENOSYS, kOldKernel),
    Row(441, "epoll_pwait2").simulated(typed<sys_epoll_pwait2>).in_programs(),
    Row(442, "mount_setattr").absent(EPERM, kContainer).isolated_from(kMounts),
    Row(443, "quotactl_fd").absent(EPERM, kContainer),
    Row(444, "landlock_create_ruleset").absent(ENOSYS, kOldKernel),
    Row(445, "landlock_add_rule").absent(ENOSYS, kOldKernel),
    Row(446, "landlock_restrict_self").absent(ENOSYS, kOldKernel),
    Row(447, "memfd_secret").absent(ENOSYS, kOldKernel),
    Row(448, "process_mrelease").absent(ENOSYS, kOldKernel),
    Row(449, "futex_waitv").absent(ENOSYS, kOldKernel).in_programs(as_on_old_kernel),
    Row(450, "set_mempolicy_home_node").absent(ENOSYS, kNoNuma),
    Row(451, "cachestat").absent(ENOSYS, kOldKernel),
    Row(452, "fchmodat2").absent(ENOSYS, kOldKernel).in_isolated(as_on_old_kernel),
    Row(453, "map_shadow_stack").absent(ENOSYS, kOldKernel).in_isolated(as_on_old_kernel),
    Row(454, "futex_wake").absent(ENOSYS, kOldKernel).in_isolated(as_on_old_kernel),
    Row(455, "futex_wait").absent(ENOSYS, kOldKernel).in_isolated(as_on_old_kernel),
    Row(456, "futex_requeue").absent(ENOSYS, kOldKernel).in_isolated(as_on_old_kernel),
    Row(457, "statmount").absent(ENOSYS, kOldKernel).in_isolated(as_on_old_kernel),
    Row(458, "listmount").absent(ENOSYS, kOldKernel).in_isolated(as_on_old_kernel),
    Row(459, "lsm_get_self_attr").absent(ENOSYS, kOldKernel).in_isolated(as_on_old_kernel),
    Row(460, "lsm_set_self_attr").absent(ENOSYS, kOldKernel).in_isolated(as_on_old_kernel),
    Row(461, "lsm_list_modules").absent(ENOSYS, kOldKernel).in_isolated(as_on_old_kernel),
    Row(462, "mseal").absent(ENOSYS, kOldKernel).in_isolated(as_on_old_kernel),
    Row(463, "setxattrat").absent(ENOSYS, kOldKernel).in_isolated(as_on_old_kernel),
    Row(464, "getxattrat").absent(ENOSYS, kOldKernel).in_isolated(as_on_old_kernel),
    Row(465, "listxattrat").absent(ENOSYS, kOldKernel).in_isolated(as_on_old_kernel),
    Row(466, "removexattrat").absent(ENOSYS, kOldKernel).in_isolated(as_on_old_kernel),
    Row(467, "open_tree_attr").absent(ENOSYS, kOldKernel).in_isolated(as_on_old_kernel),
    Row(468, "file_getattr").absent(ENOSYS, kOldKernel).in_isolated(as_on_old_kernel),
    Row(469, "file_setattr").absent(ENOSYS, kOldKernel).in_isolated(as_on_old_kernel),
});
// clang-format on

#undef ROW

std::vector<Syscall> rows_of_this_processor() {
  std::vector<Syscall> rows;
  for (Syscall row : kTable) {
    if (row.number == kByName) row.number = number_of_syscall(std::string(row.name).c_str()).value_or(kByName);
    if (row.number != kByName) rows.push_back(row);
  }
  std::ranges::sort(rows, {}, &Syscall::number);
  assert(std::ranges::adjacent_find(rows, {}, &Syscall::number) == rows.end());
  return rows;
}

}  // namespace

std::span<const Syscall> all_syscalls() {
  static const auto& rows = *new std::vector(rows_of_this_processor());  // never destroyed: one thread may exit while others run
  return rows;
}

}  // namespace sim::kernel
