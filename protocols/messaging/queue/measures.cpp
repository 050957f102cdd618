#include "protocols/messaging/queue/measures.hpp"

#include <algorithm>
#include <string>

#include "sim/core/percentile.hpp"

namespace protocols::queue {

namespace {

constexpr std::int64_t kSecond = 1'000'000'000;
constexpr std::size_t kColumns = 60;  // of a series, at most

std::string number(std::uint64_t n) { return std::to_string(n); }

/// With two decimal places: 498 of 10,000 is "4.98%".
std::string percent(std::uint64_t part, std::uint64_t all) {
  const std::uint64_t hundredths = all == 0 ? 0 : (part * 10'000 + all / 2) / all;
  const std::string rest = number(hundredths % 100);
  return number(hundredths / 100) + (rest.size() < 2 ? ".0" : ".") + rest + "%";
}

std::string milliseconds(sim::Duration d) { return to_text(sim::Duration{d.ns / 1'000'000 * 1'000'000}); }

}  // namespace

void Lag::operator()(const Cluster& cluster, sim::NodeId changed) {
  const auto second = static_cast<std::size_t>(cluster.now().ns / kSecond);
  if (second < seconds_.size()) return;
  const Node& node = cluster.node(changed);
  if (!node.log.leads) return;
  const Machine& m = node.machine;
  std::int64_t value = 0;
  if (figure_ == Figure::visible) value = static_cast<std::int64_t>(m.visible());
  if (figure_ == Figure::leased) value = static_cast<std::int64_t>(m.leased);
  if (figure_ == Figure::oldest && !m.ages.empty())
    value = (node.time(cluster.steady_clock(changed)) - m.ages.begin()->first).ns / kSecond;
  seconds_.resize(second + 1, value);
}

// A long run has more seconds than fit into a line. Then each column shows the largest value of its time.
sim::Value Lag::value() const {
  if (std::all_of(seconds_.begin(), seconds_.end(), [](std::int64_t v) { return v == 0; })) return {};
  const std::size_t each = (seconds_.size() + kColumns - 1) / kColumns;
  sim::Value::List out;
  for (std::size_t i = 0; i < seconds_.size(); i += each) {
    const auto begin = seconds_.begin() + static_cast<std::ptrdiff_t>(i);
    out.emplace_back(*std::max_element(begin, begin + static_cast<std::ptrdiff_t>(std::min(each, seconds_.size() - i))));
  }
  return sim::Value(std::move(out));
}

void Tally::operator()(const Cluster& cluster, sim::NodeId changed) {
  for (const Change& change : fresh_.after(cluster, changed)) {
    ++events_[static_cast<std::size_t>(change.event)];
    now_ = change.at;
    if (figure_ == Figure::repeated && change.event == Event::received) leases_.push_back(change.until);
  }
}

sim::Value Tally::value() const {
  const std::uint64_t sent = of(Event::sent) + of(Event::delayed);
  const std::uint64_t received = of(Event::received);
  if (figure_ == Figure::deliveries) return sim::Value(static_cast<std::int64_t>(received));
  if (figure_ == Figure::timeouts) return sim::Value(static_cast<std::int64_t>(of(Event::timed_out)));
  if (figure_ == Figure::repeated) {
    const auto over = std::count_if(leases_.begin(), leases_.end(), [&](sim::Time end) { return end <= now_; });
    return over == 0 ? sim::Value() : sim::Value(percent(of(Event::timed_out), static_cast<std::uint64_t>(over)));
  }
  const std::uint64_t dead = of(Event::buried) - of(Event::redriven);
  const std::uint64_t gone = of(Event::deleted) + of(Event::expired) + of(Event::buried);
  std::string out = number(sent - of(Event::redriven)) + " sent: " + number(of(Event::deleted)) + " deleted";
  if (of(Event::buried) > 0) out += ", " + number(dead) + " dead letters";
  if (of(Event::redriven) > 0) out += " (" + number(of(Event::redriven)) + " others went back)";
  if (of(Event::expired) > 0) out += ", " + number(of(Event::expired)) + " expired";
  return sim::Value(out + ", " + number(sent > gone ? sent - gone : 0) + " left");
}

void Work::operator()(const Consumers& cluster, sim::NodeId) {
  for (const Done& done : cluster.told<Done>()) {
    ++done_;
    if (figure_ == Figure::again && !messages_.insert(done.delivery.receipt.message).second) ++again_;
    if (figure_ == Figure::latency) took_.push_back(done.took);
  }
}

sim::Value Work::value() const {
  if (figure_ == Figure::done) return sim::Value(static_cast<std::int64_t>(done_));
  if (figure_ == Figure::again) return sim::Value(static_cast<std::int64_t>(again_));
  if (took_.empty()) return {};
  std::vector<sim::Duration> sorted = took_;
  std::sort(sorted.begin(), sorted.end());
  return sim::Value("p50 " + milliseconds(percentile(sorted, sim::Ratio::percent(50))) + ", p99 " +
                    milliseconds(percentile(sorted, sim::Ratio::percent(99))) + ", max " + milliseconds(sorted.back()));
}

}  // namespace protocols::queue
