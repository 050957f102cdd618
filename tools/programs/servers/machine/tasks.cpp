#include "tools/programs/servers/machine/tasks.hpp"

#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>

#include "tools/programs/guest/plumbing.hpp"
#include "tools/programs/linux/hardware.hpp"

namespace sim::servers {

using guest::Task;
using kernel::Process;

namespace {

constexpr const char* kShellOfTasks = "/bin/sh";

bool speaks_to_node(Task task) { return task == Task::role || task == Task::client || task == Task::inspection; }

bool is_under_test(Task task) {
  return task != Task::setup && task != Task::healthcheck && task != Task::role && task != Task::inspection;
}

using Limits = std::array<rlimit, RLIM_NLIMITS>;

Limits limits_under(const kernel::Settings& settings) {
  Limits limits = kernel::default_limits();
  if (!settings.docker) return limits;
  for (const kernel::Ulimit& ulimit : settings.docker->ulimits) limits.at(ulimit.resource) = {ulimit.soft, ulimit.hard};
  return limits;
}

/// Those that the kernel enforces. linux/sys_machine.cpp answers for all. Real CPU time and the user's other processes must not
/// count.
std::vector<cli::ResourceLimit> real_limits(const Limits& shown) {
  std::vector<cli::ResourceLimit> limits{{.resource = RLIMIT_CPU, .soft = RLIM_INFINITY},
                                         {.resource = RLIMIT_NPROC, .soft = RLIM_INFINITY}};
  for (const int resource : {RLIMIT_NOFILE, RLIMIT_STACK, RLIMIT_FSIZE, RLIMIT_AS})
    limits.push_back({.resource = resource, .soft = shown.at(static_cast<std::size_t>(resource)).rlim_cur});
  return limits;
}

std::optional<std::string> value_in(const std::vector<std::string>& environment, const std::string& name) {
  const auto found = std::ranges::find_if(environment, [&](const std::string& entry) { return entry.starts_with(name + "="); });
  return found == environment.end() ? std::nullopt : std::optional(found->substr(name.size() + 1));
}

}  // namespace

Tasks::Tasks(kernel::Kernel& kernel, kernel::Host& host, const rootfs::Layout& layout, Outputs outputs)
    : kernel_(kernel), host_(host), working_dir_(layout.working_dir), outputs_(std::move(outputs)) {
  if (layout.image) account_ = rootfs::account_of(layout.image->user);
  if (account_ && kernel.settings.docker) account_->credentials.set_bounding(kernel.settings.docker->capabilities);
  kernel.on_end = [this](const Process& process, int wait_status) {
    for (auto& [task, running] : running_) {
      if (running.root == process.id && !running.wait_status) running.wait_status = wait_status;
    }
  };
}

std::int64_t Tasks::key_of(Task task, Stream stream) {
  return -1 - (static_cast<std::int64_t>(task) * 2 + static_cast<std::int64_t>(stream));
}

std::vector<std::string> Tasks::environment_of(const guest::order::Start& order) const {
  std::vector<std::string> environment = order.environment;
  if (account_ && !value_in(environment, "HOME")) environment.push_back("HOME=" + account_->home);
  return environment;
}

// With the exit codes of a shell, and of Docker.
void Tasks::report_failed_start(Task task, const std::string& program, const cli::Spawned& spawned) {
  if (std::string_view(spawned.failed) != "execve" || spawned.error == ENOMEM)
    return kernel_.findings.give_up(guest::end_by_failed_start({.program = program}, spawned));
  log(task, "exec " + program + ": " + spawned.why());
  running_.at(task).wait_status = W_EXITCODE(spawned.error == ENOENT ? 127 : 126, 0);
}

void Tasks::start(const guest::order::Start& order) {
  assert(!running_.contains(order.task));
  Running& running = running_[order.task];
  running.input = std::make_unique<guest::Input>();
  std::array<guest::Pipe, 2> pipes;
  const auto writer = [&](Stream stream) { return pipes.at(static_cast<std::size_t>(stream)).writer.get(); };
  const bool is_main = order.task == Task::server && kernel_.settings.docker;
  const kernel::ContainerOptions options = is_main ? *kernel_.settings.docker : kernel::ContainerOptions();
  const bool has_input = order.task == Task::client || options.stdin_open || options.tty;
  const Limits limits = limits_under(kernel_.settings);
  cli::Spawn plan{
      .arguments = order.arguments.empty() ? std::vector<std::string>{kShellOfTasks, "-c", order.line} : order.arguments,
      .environment = environment_of(order),
      .folder = working_dir_,
      .descriptors = {has_input ? running.input->reader() : cli::Spawn::kNull,
                      writer(speaks_to_node(order.task) ? Stream::to_node : Stream::to_log), writer(Stream::to_log)},
      .limits = real_limits(limits)};
  if (options.init) plan.arguments.insert(plan.arguments.begin(), rootfs::kInitProgram);
  if (options.tty) host_.terminal.attach({kernel::FileId::of(running.input->reader()), kernel::FileId::of(writer(Stream::to_log))});
  for (const Stream stream : {Stream::to_node, Stream::to_log}) {
    guest::Fd& pipe = running.outputs.at(static_cast<std::size_t>(stream)).pipe;
    pipe = std::move(pipes.at(static_cast<std::size_t>(stream)).reader);
    fcntl(pipe.get(), F_SETFL, O_NONBLOCK);
    host_.network.watcher.control(EPOLL_CTL_ADD, pipe, key_of(order.task, stream), EPOLLIN);
  }

  setenv("PATH", value_in(order.environment, "PATH").value_or("").c_str(), 1);  // where spawn() looks for the program
  cli::Spawned spawned;
  Process* const process = kernel_.start(plan, spawned);
  if (process == nullptr) return report_failed_start(order.task, plan.arguments.front(), spawned);
  if (kernel::Thread* const thread = kernel_.processes.main_thread(*process); thread != nullptr && account_) {
    thread->credentials = account_->credentials;
    host_.permissions.note_exec(*thread);
  }
  process->limits = limits;
  running.root = process->id;
  if (is_under_test(order.task)) host_.traps.expose(process->id);
}

std::optional<Task> Tasks::task_of(const Process& process) const {
  for (const auto& [task, running] : running_) {
    if (running.root == process.task) return task;
  }
  return std::nullopt;
}

void Tasks::add_input(const guest::order::Input& order) {
  if (const auto found = running_.find(order.task); found != running_.end()) found->second.input->add(order.line + "\n");
}

void Tasks::signal(const guest::order::Signal& order) {
  const auto found = running_.find(order.task);
  if (found == running_.end()) return;
  if (order.signal == SIGTERM) found->second.is_asked_to_stop = true;
  const long root = found->second.root;
  for (Process& process : kernel_.processes.all()) {
    if (process.task == root && (order.signal == SIGKILL || process.group == root)) kernel_.signals.send(process, order.signal);
  }
}

void Tasks::stop(const guest::order::Stop& order) {
  const auto found = running_.find(Task::server);
  Process* const main = found == running_.end() ? nullptr : kernel_.processes.find(found->second.root);
  if (main == nullptr || !main->is_alive()) return;
  const bool is_expected = kernel::Signals::is_expected(*kernel_.processes.main_thread(*main), order.signal);
  if (order.is_init && !is_expected && order.signal != SIGKILL)
    return log(Task::server, "faultline: the main process has no handler for the stop signal, so it ignores it, as in Docker");
  kernel_.signals.send(*main, order.signal);
}

void Tasks::read_output(std::int64_t key) { read_output(static_cast<Task>((-1 - key) / 2), static_cast<Stream>((-1 - key) % 2)); }

void Tasks::read_output(Task task, Stream stream) {
  Running& running = running_.at(task);
  Output& output = running.outputs.at(static_cast<std::size_t>(stream));
  std::vector<std::string> lines;
  std::array<char, 65536> buffer;  // read fills it, and takes all that a pipe holds
  const ssize_t size = output.pipe ? read(output.pipe.get(), buffer.data(), buffer.size()) : -1;
  if (size == 0) output.pipe = guest::Fd();
  if (size > 0 && !output.lines.add({buffer.data(), static_cast<std::size_t>(size)}, kernel_.clock.now(), lines))
    kernel_.findings.fail(guest::end_by_flood("output"));
  if (has_ended(running)) output.lines.close(lines);
  for (std::string& line : lines) {
    if (stream == Stream::to_log) {
      log(task, std::move(line));
    } else {
      outputs_.event(guest::event::Output{task, std::move(line)});
    }
  }
}

void Tasks::log(Task task, std::string line) {
  if (on_log) on_log(task, line);
  if (task != Task::server && task != Task::client && task != Task::test) line.insert(0, enum_name(task) + ": ");
  outputs_.log(std::move(line));
}

// As in a container, a task ends with its first process. But a shell dies of SIGTERM at once, and the server that it has started
// must still get its grace period.
bool Tasks::has_ended(const Running& running) {
  if (!running.wait_status) return false;
  const bool was_terminated =
      running.is_asked_to_stop && WIFSIGNALED(*running.wait_status) && WTERMSIG(*running.wait_status) == SIGTERM;
  const auto shuts_down = [&](const Process& process) {
    return process.is_alive() && process.task == running.root && process.group == running.root;
  };
  return !was_terminated || std::ranges::none_of(kernel_.processes.all(), shuts_down);
}

void Tasks::between_turns() {
  for (auto entry = running_.begin(); entry != running_.end();) {
    auto& [task, running] = *entry;
    if (!has_ended(running)) {
      running.input->flush();
      ++entry;
      continue;
    }
    signal({task, SIGKILL});
    read_output(task, Stream::to_node);
    read_output(task, Stream::to_log);
    outputs_.event(guest::event::Exited{.task = task, .wait_status = *running.wait_status});
    entry = running_.erase(entry);
  }
}

}  // namespace sim::servers
