// faultline-machine SEED CPU_SECONDS: one machine. `simulate` starts it, with a socket as its stdin (../remote.cpp).
#include <sys/prctl.h>
#include <sys/resource.h>
#include <unistd.h>

#include <csignal>
#include <cstdio>
#include <exception>
#include <optional>

#include "tools/programs/servers/machine/machine.hpp"
#include "tools/programs/servers/machine/root.hpp"

namespace sim::servers {

namespace {

Layout layout_in(const std::vector<Event>& request) {
  Layout layout;
  for (const Event& event : request) {
    if (event.kind == Event::Kind::name) {
      layout.name = event.text;
      layout.address = event.address;
    }
    if (event.kind == Event::Kind::hosts) layout.hosts = event.text;
    if (event.kind == Event::Kind::show) layout.shown.push_back(event.text);
    if (event.kind == Event::Kind::folder) layout.folders.push_back(event.text);
    if (event.kind == Event::Kind::copy) {
      const std::size_t zero = event.text.find('\0');
      layout.copies.emplace_back(event.text.substr(0, zero), event.text.substr(zero + 1));
    }
  }
  return layout;
}

bool reply(const std::vector<Event>& news) {
  std::string bytes;
  for (const Event& event : news) append(bytes, event);
  return send_frame(STDIN_FILENO, bytes);
}

void serve(std::uint64_t seed, std::uint32_t cpu_seconds) {
  std::optional<std::string> request = receive_frame(STDIN_FILENO);
  if (!request) return;
  const Layout layout = layout_in(events_in(*request));
  become_init();
  build_root(layout);
  Machine machine(seed, cpu_seconds, layout.address);
#ifndef FAULTLINE_SANITIZED  // a sanitizer reads the clock
  // Guests may not read the processor's counter. If this process may, each switch writes a control register, which is slow in a
  // virtual machine. It reads no clock of the vDSO.
  prctl(PR_SET_TSC, PR_TSC_SIGSEGV);
#endif
  while (request && reply(machine.advance(events_in(*request)))) request = receive_frame(STDIN_FILENO);
}

}  // namespace

}  // namespace sim::servers

int main(int argc, char** argv) {
  using sim::servers::Event;
  if (argc != 3) {
    std::fputs("This program is a part of `simulate`, which starts it for each real server.\n", stderr);
    return 2;
  }
  try {
    sim::servers::serve(std::stoull(argv[1]), static_cast<std::uint32_t>(std::stoul(argv[2])));
  } catch (const std::exception& error) {
    sim::servers::reply({{.kind = Event::Kind::failed, .number = 1, .text = std::string("cannot be simulated: ") + error.what()}});
  }
  _exit(0);  // a leak checker would need ptrace
}
