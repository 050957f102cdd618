// faultline-machine SEED CPU_SECONDS: one machine. `simulate` starts it, with a socket as its stdin (../remote.cpp).
// faultline-machine --system-calls: the tables of docs/reference/system-calls.md.
#include <sys/prctl.h>
#include <unistd.h>

#include <csignal>
#include <cstdio>
#include <exception>
#include <filesystem>
#include <optional>

#include "tools/host/os/cpu_traps.hpp"
#include "tools/programs/guest/wire.hpp"
#include "tools/programs/rootfs/mounting.hpp"
#include "tools/programs/rootfs/root.hpp"
#include "tools/programs/servers/machine/machine.hpp"

namespace sim::servers {

namespace {

namespace wire = guest::wire;

/// A program that polls lets time pass, and a long start is many steps.
constexpr std::int64_t kCallTakes = guest::kMicrosecond;

std::optional<guest::StepRequest> next_request() {
  const std::optional<std::string> frame = wire::receive_frame(STDIN_FILENO);
  return frame ? std::optional(wire::decode<guest::StepRequest>(*frame)) : std::nullopt;
}

bool reply(const guest::StepReply& answer) { return wire::send_frame(STDIN_FILENO, wire::encode(answer)); }

void reply_refused(const std::string& advice) { reply({.step = {.end = advice, .unsupported = true, .is_refused = true}}); }

void serve(std::uint64_t seed, std::uint32_t cpu_seconds) {
  std::optional<guest::StepRequest> request = next_request();
  if (!request) return;
  auto boot = std::get<guest::order::Boot>(wire::decode<guest::Order>(request->orders));
  const std::filesystem::path home = std::filesystem::read_symlink("/proc/self/exe").parent_path();
  if (boot.has_sdk) boot.layout.copies.push_back({.source = home / "libvoidstar.so", .target = rootfs::kSdkLibrary});
  if (boot.docker && boot.docker->init)
    boot.layout.copies.push_back({.source = home / "faultline-init", .target = rootfs::kInitProgram});
  cli::cpu_traps();  // later, its children would take ids from the guests
  rootfs::become_init();
  const kernel::Mounts mounts = rootfs::build_root(boot.layout);
  Machine machine({.mode = boot.layout.image ? kernel::Mode::container : kernel::Mode::host,
                   .seed = seed,
                   .cpu_seconds = cpu_seconds,
                   .call_takes = kCallTakes,
                   .epoch = boot.epoch,
                   .clock_file = rootfs::kClockFile,
                   .spins = request->spins,
                   .crashes_at_calls = boot.crashes_at_calls,
                   .preempts_at_calls = boot.preempts_at_calls,
                   .shares_files = !mounts.shared.empty(),
                   .logs_calls = request->logs_calls,
                   .relays_channels = boot.has_own_kernel,
                   .docker = boot.docker},
                  boot, mounts);
  machine.on_partial_reply = [](const guest::StepReply& part) {
    if (reply(part)) wire::receive_frame(STDIN_FILENO);
  };
#ifndef FAULTLINE_SANITIZED  // a sanitizer reads the clock
  // Guests may not read the processor's counter. If this process may, each switch writes a control register, which is slow in a
  // virtual machine. It reads no clock of the vDSO.
  prctl(PR_SET_TSC, PR_TSC_SIGSEGV);
#endif
  while (request && reply(machine.step(*request))) request = next_request();
}

}  // namespace

}  // namespace sim::servers

int main(int argc, char** argv) {
  if (argc == 2 && std::string_view(argv[1]) == "--system-calls")
    return std::fputs(sim::kernel::syscalls_page().c_str(), stdout) < 0 ? 1 : 0;
  if (argc != 3) {
    std::fputs("This program is a part of `simulate`, which starts it for each real server.\n", stderr);
    return 2;
  }
  try {
    sim::servers::serve(std::stoull(argv[1]), static_cast<std::uint32_t>(std::stoul(argv[2])));
  } catch (const sim::rootfs::Refused& refusal) {
    sim::servers::reply_refused(std::string("cannot be simulated: ") + refusal.what());
  } catch (const sim::kernel::TracingRefused& refusal) {
    sim::servers::reply_refused(
        "cannot be traced: " + refusal.why +
        ". Real servers need ptrace: kernel.yama.ptrace_scope at most 1, and in Docker --security-opt seccomp=unconfined");
  } catch (const std::exception& error) {
    sim::servers::reply({.step = {.end = std::string("cannot be simulated: ") + error.what(), .unsupported = true}});
  }
  _exit(0);  // a leak checker would need ptrace
}
