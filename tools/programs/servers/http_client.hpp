// HttpClient: the workload `http`. It has no machine, and sends the packets of TCP itself.
//
// Each server of its target gets rounds: the setting `requests` in order, each on a new connection. The history has each request
// as an operation, whose output is the status, or a string that says what came in its place.
#pragma once

#include "sim/check/roster.hpp"
#include "sim/check/workload.hpp"
#include "sim/engine/own_kernel.hpp"
#include "sim/engine/requested.hpp"
#include "sim/node/node.hpp"
#include "tools/programs/http/request.hpp"
#include "tools/programs/http/response.hpp"
#include "tools/programs/servers/explorer.hpp"
#include "tools/programs/servers/messages.hpp"

namespace sim::servers {

/// Timers.
struct NextRound {
  NodeId server{};
  SIM_DESCRIBE(NextRound, server)
};
struct RequestTimeout {
  std::uint64_t connection = 0;
  SIM_DESCRIBE(RequestTimeout, connection)
};

class HttpClient {
 public:
  static constexpr std::string_view kRefused = "a refused connection";

  explicit HttpClient(check::Workload workload) : workload_(std::move(workload)) {}

  using Inbox = Accepts<check::Roster, NextRound, RequestTimeout, Ready, Bytes, tcp::Disconnected, FreshKey,
                        requested::FaultRepaired, own_kernel::HalfClosed>;
  void start(Ctx& ctx);
  void on(Ctx& ctx, const check::Roster& roster);
  void on(Ctx& ctx, const NextRound& timer);
  void on(Ctx& ctx, const RequestTimeout& timer);
  void on(Ctx& ctx, NodeId server, const Ready&);
  void on(Ctx& ctx, NodeId, const Bytes& bytes);
  void on(Ctx& ctx, NodeId, const tcp::Disconnected& end);
  void on(Ctx& ctx, NodeId from, const own_kernel::HalfClosed& end);
  void on(Ctx&, NodeId, const FreshKey&) {}
  void on(Ctx& ctx, NodeId, const requested::FaultRepaired&);

  const std::string& target() const { return workload_.target; }
  /// Whether this server answers all requests reliably since the faults.
  bool is_served_by(NodeId server) const;
  /// A request that keeps failing at a server.
  struct Failing {
    std::string predicate;
    std::string how_often;  ///< a clause
  };
  /// Nothing: none does, or it is too early to say.
  std::optional<Failing> failing_at(NodeId server) const;
  /// What keeps the run from ending early, without a subject. Empty: nothing.
  std::string pending(Time now) const;

  static constexpr std::string_view type_name() { return "HttpClient"; }
  static constexpr std::string_view field_list() { return "sent, last_answer"; }
  template <class Visitor>
  void fields(Visitor&& visitor) const {
    visitor(sent_, last_answer_);
  }
  friend bool operator==(const HttpClient& a, const HttpClient& b) {
    return a.sent_ == b.sent_ && a.last_answer_ == b.last_answer_;
  }

 private:
  /// A request that is open.
  struct Exchange {
    NodeId server{};  // a sidecar of it may have the connection
    tcp::Connection connection;
    std::size_t request = 0;
    Time began{};
    http::ResponseReader response;
    std::int64_t unconfirmed = 0;  // received bytes, for which no window has been sent
  };
  /// Of one request at one server, in the quiet time.
  struct Health {
    std::uint64_t ended = 0;
    std::uint64_t failed = 0;
    Time last_failure{};
    Time stable_since{};  // at most one has failed since then
    std::string last_error{};
    bool is_stable = false;
  };

  void plan_round(Ctx& ctx, NodeId server, Duration pause);
  void begin(Ctx& ctx, NodeId server, std::size_t request);
  void send(Ctx& ctx, const Exchange& exchange, Bytes bytes) const;
  void complete(Ctx& ctx, std::uint64_t connection, std::string_view error, check::Outcome if_failed = check::Outcome::fail);
  void explore(const Exchange& exchange, std::string_view error, Time now);
  void record(const Exchange& exchange, bool succeeded, Time now);

  check::Workload workload_;
  std::shared_ptr<const cli::Secrets> secrets_;
  Time quiet_{};
  std::vector<http::Request> requests_;           // as reports show them, with the names of variables
  std::vector<http::Request> resolved_;           // as they are sent
  std::map<NodeId, std::vector<Health>> health_;  // of the servers that have been ready, by request
  std::map<std::uint64_t, Exchange> open_;        // by connection
  std::uint64_t sent_ = 0;
  std::string last_answer_;
  bool has_left_ = false;
  bool has_containers_ = false;
  Explorer explorer_;
};

}  // namespace sim::servers
