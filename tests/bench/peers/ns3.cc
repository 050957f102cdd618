// The workloads of ../workloads.hpp in ns-3, by its cheapest way to move an event: Simulator::Schedule of a plain function. There
// is no message, no link and no digest. Prints nanoseconds of processor time per event.
//
//   ns3 SCHEDULER pingpong|phold|timers NODES POPULATION EVENTS
#include <ns3/core-module.h>

#include <cmath>
#include <cstdint>
#include <cstdio>
#include <ctime>
#include <string>
#include <vector>

namespace {

using ns3::Simulator;

constexpr std::uint64_t kMs = 1'000'000;

std::uint32_t nodes = 0;
std::uint64_t events_left = 0;
std::vector<ns3::EventId> election_timers;

// Knuth's linear congruential generator: ns-3's own streams would cost more than its queue.
std::uint64_t below(std::uint64_t bound) {
  static std::uint64_t state = 1;
  state = state * 6364136223846793005U + 1442695040888963407U;
  return (state >> 32U) * bound >> 32U;
}

ns3::Time exponential(double mean) {
  constexpr std::uint64_t steps = std::uint64_t{1} << 32U;
  const double uniform = static_cast<double>(below(steps) + 1) / steps;
  return ns3::NanoSeconds(static_cast<std::uint64_t>(-mean * std::log(uniform)));
}

std::uint32_t any_node() { return static_cast<std::uint32_t>(below(nodes)); }

void count_event() {
  if (--events_left == 0) Simulator::Stop();
}

void pingpong(std::uint32_t node) {
  count_event();
  Simulator::Schedule(ns3::NanoSeconds(kMs), pingpong, 1 - node);
}

void phold(std::uint32_t) {
  count_event();
  Simulator::Schedule(exponential(kMs), phold, any_node());
}

void time_out(std::uint32_t node) {
  count_event();
  election_timers[node] = Simulator::Schedule(ns3::NanoSeconds(150 * kMs + below(150 * kMs)), time_out, node);
}

void append(std::uint32_t node) {
  Simulator::Schedule(exponential(50 * kMs), append, any_node());
  Simulator::Cancel(election_timers[node]);
  time_out(node);
}

void run(std::uint64_t events) {
  events_left = events;
  Simulator::Run();
}

}  // namespace

int main(int argc, char** argv) {
  const std::string workload = argc == 6 ? argv[2] : "";
  if (workload != "pingpong" && workload != "phold" && workload != "timers") {
    std::fputs("usage: ns3 SCHEDULER pingpong|phold|timers NODES POPULATION EVENTS\n", stderr);
    return 2;
  }
  Simulator::SetScheduler(ns3::ObjectFactory(std::string("ns3::") + argv[1] + "Scheduler"));
  nodes = static_cast<std::uint32_t>(std::stoul(argv[3]));
  const std::uint64_t messages = nodes * std::stoull(argv[4]);
  const std::uint64_t events = std::stoull(argv[5]);

  election_timers.resize(nodes);
  Simulator::ScheduleNow([&] {
    if (workload == "pingpong") return pingpong(0);
    for (std::uint64_t i = 0; i < messages; ++i) (workload == "phold" ? phold : append)(static_cast<std::uint32_t>(i % nodes));
  });
  run(messages + events / 4);
  const std::clock_t begun = std::clock();
  run(events);
  std::printf("%.1f\n", static_cast<double>(std::clock() - begun) / CLOCKS_PER_SEC * 1e9 / static_cast<double>(events));
  Simulator::Destroy();
}
