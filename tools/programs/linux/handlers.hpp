// The handlers that the table (table.cpp) names. Their parameters are those of the man pages.
#pragma once

#include <linux/aio_abi.h>
#include <linux/capability.h>
#include <sys/epoll.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/statfs.h>
#include <sys/sysinfo.h>
#include <sys/time.h>
#include <sys/times.h>
#include <sys/timex.h>
#include <sys/utsname.h>
#include <utime.h>

#include <csignal>

#include "tools/programs/linux/call.hpp"

namespace sim::kernel {

using std::size_t;
using std::uint32_t;
using std::uint64_t;

/// As the row of the call says.
Outcome refuse(Call& call);

// sys_transfer.cpp
Outcome sys_read(Call&, int fd, Ptr<char> buffer, size_t count);
Outcome sys_readv(Call&, int fd, Ptr<iovec> parts, unsigned count);
Outcome sys_pread(Call&, int fd, Ptr<char> buffer, size_t count, off_t offset);
Outcome sys_preadv(Call&, int fd, Ptr<iovec> parts, unsigned count, off_t offset);
Outcome preadv_of_program(Call&, int fd, Ptr<iovec> parts, unsigned count, off_t offset);
Outcome sys_preadv2(Call&, int fd, Ptr<iovec> parts, unsigned count, off_t offset, off_t high_offset, int flags);
Outcome sys_recvfrom(Call&, int fd, Ptr<char> buffer, size_t count, int flags, Ptr<sockaddr> address, Ptr<socklen_t> size);
Outcome sys_recvmsg(Call&, int fd, Ptr<msghdr> message, int flags);
Outcome sys_recvmmsg(Call&, int fd, Ptr<mmsghdr> messages, unsigned count, int flags, Ptr<timespec> timeout);
Outcome sys_write(Call&, int fd, Ptr<char> buffer, size_t count);
Outcome sys_writev(Call&, int fd, Ptr<iovec> parts, unsigned count);
Outcome sys_pwrite(Call&, int fd, Ptr<char> buffer, size_t count, off_t offset);
Outcome sys_pwritev(Call&, int fd, Ptr<iovec> parts, unsigned count, off_t offset);
Outcome sys_pwritev2(Call&, int fd, Ptr<iovec> parts, unsigned count, off_t offset, off_t high_offset, int flags);
Outcome sys_sendto(Call&, int fd, Ptr<char> buffer, size_t count, int flags, Ptr<sockaddr> address, socklen_t size);
Outcome sys_sendmsg(Call&, int fd, Ptr<msghdr> message, int flags);
Outcome sys_sendmmsg(Call&, int fd, Ptr<mmsghdr> messages, unsigned count, int flags);

// sys_splice.cpp
Outcome sys_sendfile(Call&, int out, int in, Ptr<off_t> in_offset, size_t count);
Outcome sys_splice(Call&, int in, Ptr<off_t> in_offset, int out, Ptr<off_t> out_offset, size_t count, unsigned flags);
Outcome sys_tee(Call&, int in, int out, size_t count, unsigned flags);
Outcome sys_copy_file_range(Call&, int in, Ptr<off_t> in_offset, int out, Ptr<off_t> out_offset, size_t count);

// sys_poll.cpp
Outcome sys_poll(Call&, Ptr<pollfd> files, unsigned count, int timeout);
Outcome sys_ppoll(Call&, Ptr<pollfd> files, unsigned count, Ptr<timespec> timeout, Ptr<SignalSet> mask);
Outcome sys_select(Call&, int count, Ptr<char> readable, Ptr<char> writable, Ptr<char> exceptional, Ptr<timeval> timeout);
Outcome sys_pselect(Call&, int count, Ptr<char> readable, Ptr<char> writable, Ptr<char> exceptional, Ptr<timespec> timeout,
                    Ptr<Ptr<SignalSet>> mask);
Outcome sys_epoll_wait(Call&, int fd, Ptr<epoll_event> events, int count, int timeout);
Outcome sys_epoll_pwait(Call&, int fd, Ptr<epoll_event> events, int count, int timeout, Ptr<SignalSet> mask);
Outcome sys_epoll_pwait2(Call&, int fd, Ptr<epoll_event> events, int count, Ptr<timespec> timeout, Ptr<SignalSet> mask);

// sys_descriptor.cpp
Outcome sys_close(Call&);
Outcome sys_fcntl(Call&, int fd, int command, uint64_t argument);
Outcome sys_flock(Call&, int fd, int operation);
Outcome sys_ioctl(Call&, int fd, unsigned request, uint64_t argument);

// sys_path.cpp
Outcome sys_open(Call&, PathArgument path, int flags, mode_t mode);
Outcome sys_openat(Call&, int folder, PathArgument path, int flags, mode_t mode);
Outcome sys_creat(Call&, PathArgument path, mode_t mode);
Outcome sys_stat(Call&, PathArgument path, Ptr<struct stat> status);
Outcome sys_lstat(Call&, PathArgument path, Ptr<struct stat> status);
Outcome sys_fstat(Call&, int fd, Ptr<struct stat> status);
Outcome sys_fstatat(Call&, int folder, PathArgument path, Ptr<struct stat> status, int flags);
Outcome sys_statx(Call&, int folder, PathArgument path, int flags, unsigned mask, Ptr<struct statx> status);
Outcome sys_statfs(Call&, PathArgument path, Ptr<struct statfs> status);
Outcome sys_fstatfs(Call&, int fd, Ptr<struct statfs> status);
Outcome sys_access(Call&, PathArgument path, int mode);
Outcome sys_faccessat(Call&, int folder, PathArgument path, int mode);
Outcome sys_faccessat2(Call&, int folder, PathArgument path, int mode, int flags);
Outcome sys_readlink(Call&, PathArgument path, Ptr<char> buffer, int size);
Outcome sys_readlinkat(Call&, int folder, PathArgument path, Ptr<char> buffer, int size);
Outcome sys_getdents64(Call&, int fd, Ptr<char> buffer, unsigned size);
Outcome sys_getxattr(Call&, PathArgument path);
Outcome sys_lgetxattr(Call&, PathArgument path);
Outcome sys_setxattr(Call&, PathArgument path);
Outcome sys_lsetxattr(Call&, PathArgument path);
Outcome sys_fsetxattr(Call&, int fd);
Outcome sys_execve(Call&, PathArgument path);
Outcome sys_execveat(Call&, int folder, PathArgument path, uint64_t arguments, uint64_t environment, int flags);
Outcome sys_chdir(Call&, PathArgument path);
Outcome sys_fchdir(Call&, int fd);
Outcome sys_getcwd(Call&, Ptr<char> buffer, size_t size);
Outcome sys_mkdir(Call&, PathArgument path, mode_t mode);
Outcome sys_mkdirat(Call&, int folder, PathArgument path, mode_t mode);
Outcome sys_mknod(Call&, PathArgument path, mode_t mode);
Outcome sys_mknodat(Call&, int folder, PathArgument path, mode_t mode);
Outcome sys_symlink(Call&, Ptr<char> target, PathArgument path);
Outcome sys_symlinkat(Call&, Ptr<char> target, int folder, PathArgument path);
Outcome sys_link(Call&, PathArgument from, PathArgument to);
Outcome sys_linkat(Call&, int from_folder, PathArgument from, int to_folder, PathArgument to, int flags);
Outcome sys_rename(Call&, PathArgument from, PathArgument to);
Outcome sys_renameat(Call&, int from_folder, PathArgument from, int to_folder, PathArgument to);
Outcome sys_renameat2(Call&, int from_folder, PathArgument from, int to_folder, PathArgument to, unsigned flags);
Outcome sys_unlink(Call&, PathArgument path);
Outcome sys_unlinkat(Call&, int folder, PathArgument path, int flags);
Outcome sys_rmdir(Call&, PathArgument path);
Outcome sys_truncate(Call&, PathArgument path, off_t length);
Outcome sys_ftruncate(Call&, int fd, off_t length);
Outcome sys_chmod(Call&, PathArgument path, mode_t mode);
Outcome sys_fchmod(Call&, int fd, mode_t mode);
Outcome sys_fchmodat(Call&, int folder, PathArgument path, mode_t mode);
Outcome sys_chown(Call&, PathArgument path, uid_t owner, gid_t group);
Outcome sys_lchown(Call&, PathArgument path, uid_t owner, gid_t group);
Outcome sys_fchown(Call&, int fd, uid_t owner, gid_t group);
Outcome sys_fchownat(Call&, int folder, PathArgument path, uid_t owner, gid_t group, int flags);
Outcome sys_utime(Call&, PathArgument path, Ptr<utimbuf> times);
Outcome sys_utimes(Call&, PathArgument path, Ptr<timeval> times);
Outcome sys_futimesat(Call&, int folder, PathArgument path, Ptr<timeval> times);
Outcome sys_utimensat(Call&, int folder, PathArgument path, Ptr<timespec> times, int flags);

// sys_disk.cpp
Outcome sys_fsync(Call&, int fd);
Outcome sys_sync(Call&);
Outcome sys_syncfs(Call&, int fd);
Outcome sys_fallocate(Call&, int fd, int mode, off_t offset, off_t length);
Outcome sys_mmap(Call&, uint64_t address, size_t length, int protection, int flags, int fd, off_t offset);
Outcome sys_msync(Call&, uint64_t address, size_t length, int flags);
Outcome sys_inotify_add_watch(Call&, int fd, PathArgument path, uint32_t mask);

// sys_aio.cpp
Outcome sys_io_setup(Call&, unsigned capacity, Ptr<aio_context_t> context);
Outcome sys_io_destroy(Call&, aio_context_t context);
Outcome sys_io_submit(Call&, aio_context_t context, long count, Ptr<Ptr<iocb>> requests);
Outcome sys_io_getevents(Call&, aio_context_t context, long min_events, long max_events, Ptr<io_event> events,
                         Ptr<timespec> timeout);

// sys_socket.cpp
Outcome sys_socket(Call&, int domain, int type, int protocol);
Outcome sys_bind(Call&, int fd, Ptr<sockaddr> address, socklen_t size);
Outcome sys_listen(Call&, int fd, int backlog);
Outcome sys_connect(Call&, int fd, Ptr<sockaddr> address, socklen_t size);
Outcome sys_accept(Call&, int fd, Ptr<sockaddr> address, Ptr<socklen_t> size);
Outcome sys_shutdown(Call&, int fd, int how);
Outcome sys_getsockname(Call&, int fd, Ptr<sockaddr> address, Ptr<socklen_t> size);
Outcome sys_getpeername(Call&, int fd, Ptr<sockaddr> address, Ptr<socklen_t> size);

// sys_sockopt.cpp
Outcome sys_getsockopt(Call&, int fd, int level, int name, Ptr<char> value, Ptr<socklen_t> size);
Outcome sys_setsockopt(Call&, int fd, int level, int name, Ptr<char> value, socklen_t size);

// sys_time.cpp
Outcome sys_clock_gettime(Call&, clockid_t clock, Ptr<timespec> time);
Outcome sys_clock_getres(Call&, clockid_t clock, Ptr<timespec> resolution);
Outcome sys_gettimeofday(Call&, Ptr<timeval> time, Ptr<struct timezone> zone);
Outcome sys_time(Call&, Ptr<time_t> time);
Outcome sys_adjtimex(Call&, Ptr<timex> state);
Outcome sys_clock_adjtime(Call&, clockid_t clock, Ptr<timex> state);
Outcome sys_nanosleep(Call&, Ptr<timespec> duration, Ptr<timespec> remaining);
Outcome sys_clock_nanosleep(Call&, clockid_t clock, int flags, Ptr<timespec> time, Ptr<timespec> remaining);
Outcome sys_sched_yield(Call&);
/// The turn ends, and the call counts as a poll.
Outcome yield(Call&, long result);

// sys_timer.cpp
Outcome sys_alarm(Call&, unsigned seconds);
Outcome sys_getitimer(Call&, int which, Ptr<itimerval> current);
Outcome sys_setitimer(Call&, int which, Ptr<itimerval> wanted, Ptr<itimerval> old);
Outcome sys_timer_create(Call&, clockid_t clock, Ptr<sigevent> event, Ptr<int> id);
Outcome sys_timer_settime(Call&, int id, int flags, Ptr<itimerspec> wanted, Ptr<itimerspec> old);
Outcome sys_timer_gettime(Call&, int id, Ptr<itimerspec> current);
Outcome sys_timer_getoverrun(Call&, int id);
Outcome sys_timer_delete(Call&, int id);
Outcome sys_timerfd_create(Call&, clockid_t clock, int flags);
Outcome sys_timerfd_settime(Call&, int fd, int flags, Ptr<itimerspec> wanted, Ptr<itimerspec> old);
Outcome sys_timerfd_gettime(Call&, int fd, Ptr<itimerspec> current);

// sys_futex.cpp
Outcome sys_futex(Call&, Ptr<uint32_t> word, int operation, uint32_t value, Ptr<timespec> timeout, Ptr<uint32_t> word2,
                  uint32_t value3);

// sys_signal.cpp
Outcome sys_kill(Call&, pid_t id, int signal);
Outcome sys_tkill(Call&, pid_t thread, int signal);
Outcome sys_tgkill(Call&, pid_t process, pid_t thread, int signal);
Outcome sys_rt_sigqueueinfo(Call&, pid_t process, int signal);
Outcome sys_pidfd_send_signal(Call&, int fd, int signal);
Outcome sys_pause(Call&);
Outcome sys_rt_sigsuspend(Call&, Ptr<SignalSet> mask);
Outcome sys_rt_sigtimedwait(Call&, Ptr<SignalSet> signals, Ptr<siginfo_t> info, Ptr<timespec> timeout);
Outcome sys_signalfd(Call&, int fd, Ptr<SignalSet> signals);
Outcome sys_signalfd4(Call&, int fd, Ptr<SignalSet> signals, size_t size, int flags);

// sys_process.cpp
Outcome sys_exit(Call&, int code);
Outcome sys_exit_group(Call&);
Outcome sys_wait4(Call&, pid_t id, Ptr<int> status, int options, Ptr<rusage> usage);
Outcome sys_waitid(Call&, int type, pid_t id, Ptr<siginfo_t> info, int options, Ptr<rusage> usage);
Outcome sys_getpid(Call&);
Outcome sys_gettid(Call&);
Outcome sys_getppid(Call&);
Outcome sys_getpgrp(Call&);
Outcome sys_getpgid(Call&, pid_t id);
Outcome sys_getsid(Call&, pid_t id);
Outcome sys_setpgid(Call&, pid_t id, pid_t group);
Outcome sys_setsid(Call&);
/// For the calls of a program whose first argument is a process. The kernel gets its real id.
Outcome with_real_id(Call&, pid_t id);
/// The same for getpriority and its like, whose first argument says what the second is.
Outcome with_real_id_of_priority(Call&, int which, pid_t id);

// sys_credentials.cpp. The handlers for user ids serve the calls for group ids too.
Outcome sys_getuid(Call&);
Outcome sys_geteuid(Call&);
Outcome sys_getresuid(Call&, Ptr<uid_t> real, Ptr<uid_t> effective, Ptr<uid_t> saved);
Outcome sys_setuid(Call&, uid_t id);
Outcome sys_setreuid(Call&, uid_t real, uid_t effective);
Outcome sys_setresuid(Call&, uid_t real, uid_t effective, uid_t saved);
Outcome sys_setfsuid(Call&, uid_t id);
Outcome sys_getgroups(Call&, int size, Ptr<gid_t> groups);
Outcome sys_setgroups(Call&, unsigned size, Ptr<gid_t> groups);
Outcome sys_capget(Call&, Ptr<__user_cap_header_struct> header, Ptr<__user_cap_data_struct> data);
Outcome sys_capset(Call&, Ptr<__user_cap_header_struct> header, Ptr<__user_cap_data_struct> data);
Outcome sys_chroot(Call&, PathArgument path);
Outcome sys_prctl(Call&, int option, uint64_t second, uint64_t third);

// sys_machine.cpp
Outcome sys_getrandom(Call&, Ptr<char> buffer, size_t count, unsigned flags);
Outcome sys_sched_setaffinity(Call&, pid_t id, size_t size, Ptr<unsigned char> cores);
Outcome sys_sched_getaffinity(Call&, pid_t id, size_t size, Ptr<uint64_t> cores);
Outcome sys_getcpu(Call&, Ptr<unsigned> core, Ptr<unsigned> node);
Outcome sys_getrusage(Call&, int who, Ptr<rusage> usage);
Outcome sys_times(Call&, Ptr<tms> times);
Outcome sys_sysinfo(Call&, Ptr<struct sysinfo> info);
Outcome sys_uname(Call&, Ptr<utsname> names);
Outcome sys_getrlimit(Call&, unsigned resource, Ptr<rlimit> old);
Outcome sys_setrlimit(Call&, unsigned resource, Ptr<rlimit> wanted);
Outcome sys_prlimit(Call&, pid_t id, unsigned resource, Ptr<rlimit> wanted, Ptr<rlimit> old);
Outcome sys_getpriority(Call&, int which, pid_t id);
Outcome sys_setpriority(Call&, int which, pid_t id, int nice);
Outcome sys_sched_getparam(Call&, pid_t id, Ptr<int> priority);
Outcome sys_sched_setparam(Call&, pid_t id, Ptr<int> priority);
Outcome sys_sched_getscheduler(Call&, pid_t id);
Outcome sys_sched_setscheduler(Call&, pid_t id, int policy, Ptr<int> priority);
Outcome sys_sched_rr_get_interval(Call&, pid_t id, Ptr<timespec> interval);
/// For calls that only tune the real machine.
Outcome succeeds(Call&);

// sys_ipc.cpp
Outcome sys_semop(Call&, int id, uint64_t operations, size_t count);
Outcome sys_semtimedop(Call&, int id, uint64_t operations, size_t count, Ptr<timespec> timeout);
Outcome sys_semctl(Call&, int id, int number, int command, Ptr<char> buffer);
Outcome sys_shmctl(Call&, int id, int command, Ptr<char> buffer);
Outcome sys_msgctl(Call&, int id, int command, Ptr<char> buffer);
Outcome sys_msgsnd(Call&, int id, uint64_t message, size_t size, int flags);
Outcome sys_msgrcv(Call&, int id, uint64_t message, size_t size, long type, int flags);

// sys_isolation.cpp: a program has no network, and an isolated one reaches no other process in any way
Outcome as_on_old_kernel(Call&);
Outcome refuse_network(Call&, int fd, Ptr<sockaddr> address);
Outcome refuse_channel(Call&);
Outcome refusal_to_use(Call&, std::string_view what, int error);
Outcome isolated_fcntl(Call&, int fd, int command, uint64_t argument);
Outcome isolated_flock(Call&, int fd, int operation);
Outcome isolated_ioctl(Call&, int fd, unsigned request, Ptr<int> argument);
Outcome isolated_connect(Call&, int fd, Ptr<sockaddr> address);
Outcome isolated_sendto(Call&, int fd, uint64_t buffer, size_t count, int flags, Ptr<sockaddr> address);
Outcome isolated_sendmsg(Call&, int fd, Ptr<msghdr> message);
Outcome isolated_sendmmsg(Call&, int fd, Ptr<mmsghdr> messages, unsigned count);

}  // namespace sim::kernel
