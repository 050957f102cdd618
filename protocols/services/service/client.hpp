// A client of a service. It sends requests and reports their results for the history.
//
// protocols/parts/clients/arrivals.hpp says when requests begin. Each request has its own idempotency key. It is sent again with
// the same key if it is not answered within `retry_after`, or if the answer is a conflict (the same request is in progress). After
// `give_up_after` its result is unknown. The rest of that time travels with the request as its deadline, so each attempt is a
// separate call. An answer that comes after its attempt has timed out is ignored.
//
// If a scenario has `maybe`, the client sometimes has the bug that mismatch (422) detects: it uses the key of its last request
// for another one.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "protocols/parts/clients/arrivals.hpp"
#include "protocols/services/service/messages.hpp"
#include "sim/check/workload.hpp"
#include "sim/node/node.hpp"

namespace protocols::services {

/// A message to oneself: the record of start() is durable, so the client may begin.
struct Begin {
  SIM_DESCRIBE(Begin)
};
/// Timer: the next request is due.
struct Next {
  SIM_DESCRIBE(Next)
};

/// One request at a time.
struct Caller {
  std::optional<sim::CallId> call;  ///< the latest attempt of its request; empty: it is idle
  std::uint64_t generation = 0;     ///< number of requests that this caller gave up
  std::string key;
  std::uint64_t payload = 0;
  sim::Time began{};
  SIM_DESCRIBE(Caller, call, generation, key, payload, began)
};

struct Client : clients::Arrivals<Client, Next> {
  static constexpr std::uint32_t kMaxCallers = kMaxSlots;

  explicit Client(const sim::check::Workload& workload);
  static void step_grammar(const sim::check::Workload& workload, const sim::Value& config, sim::check::StepGrammar& out);

  sim::check::Workload workload;
  std::vector<Caller> callers;
  sim::Calls calls;
  std::uint64_t issued = 0;
  std::uint64_t shed = 0;  ///< arrivals that found every caller busy
  std::string last_key;
  std::map<sim::NodeId, std::string> receipts;  ///< by server: the last that it has got, for claims
  SIM_DESCRIBE(Client, workload, callers, calls, issued, shed, last_key, receipts)

  using Inbox = sim::Accepts<sim::Answer, Begin, Next, sim::Wake>;
  using Arrivals::on;
  void start(sim::Ctx& ctx);
  void on(sim::Ctx& ctx, sim::NodeId from, const Begin&);
  void on(sim::Ctx& ctx, sim::NodeId from, const sim::Answer& answer);
  void on(sim::Ctx& ctx, const sim::Wake& timer);

 private:
  friend Arrivals;

  bool busy(std::uint32_t caller) const { return callers[caller].call.has_value(); }
  std::uint32_t caller_of(sim::CallId call) const;
  std::uint64_t process(const sim::Ctx& ctx, std::uint32_t caller) const;
  void begin(sim::Ctx& ctx, std::uint32_t caller);
  void begin_step(sim::Ctx& ctx);
  void ask(sim::Ctx& ctx, std::uint32_t caller);
  void finish(sim::Ctx& ctx, std::uint32_t caller, sim::check::Outcome outcome, const std::string& body);
};

}  // namespace protocols::services
