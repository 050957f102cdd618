#include "protocols/services/rate_limit/spec.hpp"

#include <algorithm>

#include "protocols/services/rate_limit/sketch.hpp"
#include "protocols/services/service/client.hpp"
#include "sim/check/tolerance.hpp"

namespace protocols::rate_limit {

namespace {

using Cluster = sim::check::Cluster<Node>;

/// By the true time, so it holds only while no clock runs fast.
class TotalBounded {
 public:
  sim::check::Violation operator()(const Cluster& cluster, sim::NodeId changed) {
    const Config& c = cluster.node(changed).config;
    const Wide slack = c.store.empty() ? 0 : Wide{c.lease_for.ns} * c.limit_count;
    const Wide allowed = Wide{c.limit_per.ns} * c.limit_burst + slack;
    for (const Decided& d : cluster.told<Decided>()) {
      if (!d.admitted || d.unchecked) continue;
      excess_ = c.limit_per.ns + std::max<Wide>(excess_ - Wide{(cluster.now() - last_).ns} * c.limit_count, 0);
      last_ = cluster.now();
      if (excess_ <= allowed) continue;
      const auto requests = [&](Wide amount) { return std::to_string(static_cast<std::int64_t>(amount / c.limit_per.ns)); };
      return "the servers together have admitted " + requests(excess_ + c.limit_per.ns - 1) +
             " requests more than the rate; burst and leases allow " + requests(allowed);
    }
    return {};
  }

 private:
  __extension__ using Wide = __int128;
  sim::Time last_{};
  Wide excess_ = 0;  // the maximum, over spans that end at `last_`, of admitted * per - count * t
};

/// Counts what the servers admit, and what one bucket would that sees all requests.
class Counted {
 public:
  enum class Figure : std::uint8_t { error, admitted, ideal, trips };
  explicit Counted(Figure figure) : figure_(figure) {}

  void operator()(const Cluster& cluster, sim::NodeId changed) {
    if (!bucket_) bucket_.emplace(cluster.node(changed).config.quota());
    for (const sim::SpanEvent& e : cluster.told<sim::SpanEvent>())
      ideal_ += e.phase == services::Phase::arrived && bucket_->admits(cluster.now()) ? 1 : 0;
    for (const Decided& d : cluster.told<Decided>()) admitted_ += d.admitted ? 1 : 0;
    trips_ += cluster.told<Take>().empty() ? 0 : 1;
  }
  sim::Value value() const {
    if (figure_ != Figure::error) return {figure_ == Figure::admitted ? admitted_ : figure_ == Figure::ideal ? ideal_ : trips_};
    if (ideal_ == 0) return {};
    const std::int64_t tenths = (std::max(admitted_, ideal_) - std::min(admitted_, ideal_)) * 1000 / ideal_;
    return {(admitted_ < ideal_ && tenths > 0 ? "-" : "") + std::to_string(tenths / 10) + "." + std::to_string(tenths % 10)};
  }

 private:
  Figure figure_;
  std::optional<resilience::TokenBucket> bucket_;
  std::int64_t admitted_ = 0;
  std::int64_t ideal_ = 0;
  std::int64_t trips_ = 0;
};

// A fast clock fills a bucket faster than the limit allows.
void adjust_tolerance(const sim::Value& /*settings*/, std::size_t /*nodes*/, sim::check::FaultTolerance& tolerance) {
  tolerance.faults.remove({sim::check::FaultClass::clock_drift});
}

}  // namespace

sim::check::Spec<Node> spec() {
  sim::check::Spec<Node> s("rate-limiter", "One rate limit for many servers: equal shares, a central store, or leased tokens");
  s.tolerates(adjust_tolerance);
  s.config<Config, Mutant>({
      {"limit_count", "requests that all servers together admit in each limit_per"},
      {"limit_per", "the time in which limit_count new tokens arrive"},
      {"limit_burst", "requests that may pass at the same moment"},
      {"store", "the system with the bucket (protocol rate-store); empty: each server has an equal share of the limit"},
      {"lease", "tokens that a server takes from the store at once; 1: it asks for each request"},
      {"lease_for", "how long tokens are good, counted from the question; also how long a server waits for the store"},
      {"fail_open", "admit requests while the store does not answer; otherwise they are refused"},
      {"calls", "the service that gets the admitted requests; empty: they are answered at once"},
  });
  s.clients<services::Client>("calls", "sends requests, and takes a refusal as a failure");
  s.always("total-bounded",
           "in any time t, all servers together admit at most burst + rate * (t + lease_for) requests with a token", TotalBounded{},
           sim::check::when_told());
  s.sometimes("limited", "a request is refused");
  s.sometimes("store-silent", "the store does not answer in time");
  s.observe("error", "percent more that were admitted than by one ideal limiter", Counted(Counted::Figure::error));
  s.observe("admitted", "requests that the servers admitted", Counted(Counted::Figure::admitted));
  s.observe("ideal", "requests that one token bucket would have admitted", Counted(Counted::Figure::ideal));
  s.observe("store-trips", "questions to the store", Counted(Counted::Figure::trips));
  s.mutants<Mutant>();
  s.sketch<&draw_state>();
  return s;
}

sim::check::Spec<Store> store_spec() {
  sim::check::Spec<Store> s("rate-store", "The central token bucket of a rate-limiter");
  s.tolerates(adjust_tolerance);
  s.config<StoreConfig, StoreMutant>({});
  s.sometimes("bucket-empty", "a server gets fewer tokens than it asked for");
  s.mutants<StoreMutant>();
  return s;
}

}  // namespace protocols::rate_limit
