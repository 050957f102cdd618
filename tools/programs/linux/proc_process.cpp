// The files of /proc/PID. Of the real ones only that is kept which repeats.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <sstream>

#include "tools/programs/linux/hardware.hpp"
#include "tools/programs/linux/mappings.hpp"
#include "tools/programs/linux/procfs.hpp"

namespace sim::kernel {

namespace {

using Source = Procfs::Source;

/// A thread or a zombie, or process 1.
struct Subject {
  explicit Subject(const Source& source) : id(source.thread) {
    Processes& processes = source.kernel.processes;
    thread = processes.find_thread(id);
    process = thread != nullptr ? thread->process : processes.find(id);
    if (process == nullptr && id != kInit) fail_with(ESRCH);
    if (process == nullptr) return;
    threads = std::max<std::size_t>(1, processes.count_threads(*process));
    const std::string line = real("stat");
    const std::size_t name_begins = line.find('(') + 1;
    const std::size_t name_ends = line.rfind(')');
    name = line.substr(name_begins, std::min(name_ends, line.find('\n')) - name_begins);
    std::istringstream words(line.substr(name_ends + 1));
    fields_after_name.assign(std::istream_iterator<std::string>(words), {});
  }

  std::string real(const std::string& file) const { return read_text(fmt::format("/proc/{}/{}", id, file)); }
  /// Of the real stat, by its number in proc_pid_stat(5).
  std::string real_field(std::size_t number) const {
    const std::size_t index = number - 3;
    return index < fields_after_name.size() ? fields_after_name[index] : "0";
  }
  std::string_view state() const {
    if (process == nullptr) return "S (sleeping)";
    if (thread == nullptr || thread->has_exited) return "Z (zombie)";
    if (process->state == Process::State::stopped) return "T (stopped)";
    return thread->wait && thread->wait->purpose == Wait::Purpose::call ? "S (sleeping)" : "R (running)";
  }
  std::int64_t virtual_pages() const { return std::stoll(real_field(23)) / getpagesize(); }
  /// What really is in memory depends on the machine's caches. This is made up.
  std::int64_t resident_pages() const { return std::min<std::int64_t>(virtual_pages() / 4, (32 << 20U) / getpagesize()); }

  long id;
  const Thread* thread = nullptr;
  const Process* process = nullptr;
  std::size_t threads = 1;
  std::string name = "init";
  std::vector<std::string> fields_after_name;
};

std::vector<Mapping> mappings_of(const Subject& subject) {
  const std::vector<Mapping> real = parse_mappings(subject.process == nullptr ? "" : subject.real("maps"));
  return as_on_every_kernel(real);
}

std::string line_of(const Source& source, const Mapping& mapping) {
  const FileId file = mapping.file.inode == 0 ? FileId{} : source.inodes.shown(mapping.file);
  const std::string line = fmt::format("{:08x}-{:08x} {} {:08x} {:02x}:{:02x} {} ", mapping.start, mapping.end, mapping.permissions,
                                       mapping.offset, major(file.device), minor(file.device), file.inode);
  return mapping.path.empty() ? line + "\n" : fmt::format("{:<72} {}\n", line, mapping.path);
}

std::string limit_text(rlim_t limit) { return limit == RLIM_INFINITY ? "unlimited" : std::to_string(limit); }

}  // namespace

// proc_pid_stat(5) numbers the fields.
std::string proc_stat(const Source& source) {
  constexpr std::size_t kFields = 52;
  constexpr std::int64_t kUsualPriority = 20;
  const Subject subject(source);
  std::vector<std::string> fields(kFields + 1, "0");
  const auto set = [&](std::size_t field, auto value) { fields[field] = fmt::format("{}", value); };
  set(1, subject.id);
  set(2, "(" + subject.name + ")");
  set(3, subject.state().front());
  set(8, -1);
  set(18, kUsualPriority);
  set(20, subject.threads);
  if (const Process* process = subject.process) {
    // Ids, and addresses of the program, its stack and its arguments.
    for (const std::size_t field : {4U, 5U, 6U, 26U, 27U, 28U, 38U, 45U, 46U, 47U, 48U, 49U, 50U, 51U})
      fields[field] = subject.real_field(field);
    set(14, (subject.id == process->id ? process->cpu_time : subject.thread->cpu_time) / kClockTick);
    set(16, process->cpu_time_of_children / kClockTick);
    set(18, kUsualPriority + process->nice);
    set(19, process->nice);
    set(22, process->born_at / kClockTick);
    set(23, subject.virtual_pages() * getpagesize());
    set(24, subject.resident_pages());
    set(25, RLIM_INFINITY);
  }
  return fmt::format("{}\n", fmt::join(fields.begin() + 1, fields.end(), " "));
}

std::string proc_statm(const Source& source) {
  const Subject subject(source);
  return fmt::format("{0} {1} 0 1 0 {1} 0\n", subject.virtual_pages(), subject.resident_pages());
}

std::string proc_status(const Source& source) {
  const Subject subject(source);
  const std::string status = subject.process == nullptr ? "" : subject.real("status");
  const long process = subject.process == nullptr ? kInit : subject.process->id;
  std::string text = fmt::format("Name:\t{}\nUmask:\t{:04o}\nState:\t{}\nTgid:\t{}\nNgid:\t0\nPid:\t{}\nPPid:\t{}\nTracerPid:\t0\n",
                                 subject.name, status_field(status, "Umask", 8), subject.state(), process, subject.id,
                                 subject.process == nullptr ? 0 : subject.process->parent);
  const Credentials who = subject.thread == nullptr ? Credentials() : subject.thread->credentials;
  for (const auto& [name, ids] : {std::pair("Uid", who.user), std::pair("Gid", who.group)})
    text += fmt::format("{}:\t{}\t{}\t{}\t{}\n", name, ids.real, ids.effective, ids.saved, ids.file_system);
  text += fmt::format("FDSize:\t256\nGroups:\t{}\n", fmt::join(who.groups, " "));
  const auto add_size = [&](const char* name, std::int64_t pages) {
    text += fmt::format("{}:\t{:>8} kB\n", name, pages * getpagesize() / 1024);
  };
  for (const char* name : {"VmPeak", "VmSize"}) add_size(name, subject.virtual_pages());
  for (const char* name : {"VmHWM", "VmRSS", "RssAnon", "VmData"}) add_size(name, subject.resident_pages());
  for (const char* name : {"VmLck", "RssFile", "RssShmem", "VmStk", "VmExe", "VmLib", "VmSwap"}) add_size(name, 0);
  text += fmt::format("Threads:\t{}\n", subject.threads);
  for (const char* name : {"SigPnd", "ShdPnd", "SigBlk", "SigIgn", "SigCgt"})
    text += fmt::format("{}:\t{:016x}\n", name, status_field(status, name, 16));
  text += fmt::format("CapInh:\t{:016x}\nCapPrm:\t{:016x}\nCapEff:\t{:016x}\n", who.capabilities.inheritable,
                      who.capabilities.permitted, who.capabilities.effective);
  return text +
         "NoNewPrivs:\t1\nSeccomp:\t2\nCpus_allowed:\t1\nCpus_allowed_list:\t0\nMems_allowed:\t1\nMems_allowed_list:\t0\n"
         "voluntary_ctxt_switches:\t0\nnonvoluntary_ctxt_switches:\t0\n";
}

std::string proc_limits(const Source& source) {
  using Row = std::pair<std::string_view, std::string_view>;
  constexpr auto kRows = std::to_array<Row>({{"cpu time", "seconds"},
                                             {"file size", "bytes"},
                                             {"data size", "bytes"},
                                             {"stack size", "bytes"},
                                             {"core file size", "bytes"},
                                             {"resident set", "bytes"},
                                             {"processes", "processes"},
                                             {"open files", "files"},
                                             {"locked memory", "bytes"},
                                             {"address space", "bytes"},
                                             {"file locks", "locks"},
                                             {"pending signals", "signals"},
                                             {"msgqueue size", "bytes"},
                                             {"nice priority", ""},
                                             {"realtime priority", ""},
                                             {"realtime timeout", "us"}});
  const Subject subject(source);
  const auto limits = subject.process == nullptr ? default_limits() : subject.process->limits;
  std::string text = fmt::format("{:<26}{:<21}{:<21}{:<10}\n", "Limit", "Soft Limit", "Hard Limit", "Units");
  for (std::size_t i = 0; i < kRows.size(); ++i) {
    text += fmt::format("Max {:<22}{:<21}{:<21}{:<10}\n", kRows[i].first, limit_text(limits.at(i).rlim_cur),
                        limit_text(limits.at(i).rlim_max), kRows[i].second);
  }
  return text;
}

std::string proc_maps(const Source& source) {
  std::string text;
  for (const Mapping& mapping : mappings_of(Subject(source))) text += line_of(source, mapping);
  return text;
}

// What is in memory is made up: one page of each mapping that can be written to. After fork, it is shared with the parent. Redis
// does not start on arm64 unless it finds that.
std::string proc_smaps(const Source& source) {
  constexpr std::uint64_t kForkedWithoutExec = 0x40;
  const Subject subject(source);
  const bool shares = (std::stoull(subject.real_field(9)) & kForkedWithoutExec) != 0;
  const auto page = static_cast<std::uint64_t>(getpagesize());
  std::string text;
  const auto add = [&](std::string_view name, std::uint64_t bytes) { text += fmt::format("{:<16}{:>8} kB\n", name, bytes / 1024); };
  for (const Mapping& mapping : mappings_of(subject)) {
    const std::uint64_t dirty = mapping.permissions[1] == 'w' ? page : 0;
    text += line_of(source, mapping);
    add("Size:", mapping.end - mapping.start);
    add("Rss:", dirty);
    add("Pss:", dirty);
    add("Shared_Dirty:", shares ? dirty : 0);
    add("Private_Dirty:", shares ? 0 : dirty);
  }
  return text;
}

std::string proc_auxv(const Source& source) {
  const Subject subject(source);
  if (subject.process == nullptr) return {};
  return subject.process->auxiliary_vector;
}

std::string proc_fdinfo(const Source& source) {
  const std::string real = "\n" + Subject(source).real("fdinfo/" + source.name);
  std::string text =
      fmt::format("pos:\t{}\nflags:\t0{:o}\nmnt_id:\t1\n", status_field(real, "pos"), status_field(real, "flags", 8));
  if (real.find("\nPid:") != std::string::npos) text += fmt::format("Pid:\t{}\n", static_cast<long>(status_field(real, "Pid")));
  return text;
}

std::string proc_cmdline(const Source& source) {
  const Subject subject(source);
  return subject.process == nullptr ? subject.name + '\0' : subject.real("cmdline");
}

std::string proc_comm(const Source& source) { return Subject(source).name + "\n"; }

}  // namespace sim::kernel
