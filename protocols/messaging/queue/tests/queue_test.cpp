// The queue: receipts, visibility timeouts, dead letters, FIFO groups, deduplication and retention as the Amazon SQS Developer
// Guide and API reference describe them, and the closed form for repeated work.
#include <algorithm>
#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "protocols/messaging/queue/clock.hpp"
#include "protocols/messaging/queue/consumer.hpp"
#include "protocols/messaging/queue/cow_set.hpp"
#include "protocols/messaging/queue/machine.hpp"
#include "protocols/messaging/queue/node.hpp"
#include "sim/core/random.hpp"
#include "sim/node/fixture.hpp"
#include "sim/scenario/run.hpp"
#include "tests/unit/catalog_support.hpp"
#include "tests/unit/catch.hpp"
#include "tests/violated.hpp"

namespace {

using namespace protocols::queue;  // NOLINT(google-build-using-namespace)
using sim::NodeId;
namespace log = protocols::log;

constexpr NodeId kAlice{7};
constexpr NodeId kBob{8};
constexpr sim::Duration kDay = 86'400_s;

/// A machine with a clock that the test moves.
struct Queue {
  explicit Queue(const Config& c) : config(c) {}
  Config config;
  Machine machine;
  std::vector<Change> changes;
  sim::Time now{};

  Outcome apply(Command command) {
    command.at = now;
    changes.clear();
    return machine.apply(command, Rules{config}, changes);
  }
  std::uint64_t send(std::int64_t body, std::uint32_t group = 1, std::uint64_t deduplication_id = 0) {
    Command command;
    command.body = body;
    command.group = group;
    command.deduplication_id = deduplication_id;
    return apply(command).message;
  }
  std::vector<Delivery> receive(std::uint32_t most = 1) {
    Command command;
    command.action = Action::receive;
    command.most = most;
    return apply(command).deliveries;
  }
  Outcome remove(const Receipt& receipt) {
    Command command;
    command.action = Action::remove;
    command.receipts = {receipt};
    return apply(command);
  }
  Outcome change_visibility(const Receipt& receipt, sim::Duration visibility) {
    Command command;
    command.action = Action::change_visibility;
    command.receipts = {receipt};
    command.visibility = visibility;
    return apply(command);
  }
  void redrive() {
    Command command;
    command.action = Action::redrive;
    apply(command);
  }
  void wait(sim::Duration d) {
    now = now + d;
    Command command;
    command.action = Action::advance;
    apply(command);
  }
};

std::vector<std::int64_t> bodies(const std::vector<Delivery>& deliveries) {
  std::vector<std::int64_t> out;
  for (const Delivery& delivery : deliveries) out.push_back(delivery.body);
  return out;
}

using Bodies = std::vector<std::int64_t>;

/// A measure of a finished run, as text or as a number.
std::string measure(const sim::Run& run, const std::string& name) {
  for (const sim::MeasureReport& m : run.measures()) {
    if (m.name == name) return m.value.text() != nullptr ? *m.value.text() : m.value.to_json();
  }
  return {};
}

}  // namespace

TEST_CASE("queue: a received message is hidden for the visibility timeout, 30 s, and then has a new receipt", "[queue]") {
  Queue q{Config{}};
  q.send(10);
  const Delivery first = q.receive().at(0);
  CHECK(first.receives == 1);
  CHECK(first.left == 30_s);
  q.wait(29_s);
  CHECK(q.receive().empty());
  q.wait(1_s);
  const Delivery second = q.receive().at(0);
  CHECK(second.receives == 2);
  CHECK(second.receipt.message == first.receipt.message);
  CHECK(second.receipt.number > first.receipt.number);
}

TEST_CASE("queue: DeleteMessage needs the latest receipt, with an older one it answers ok and deletes nothing", "[queue]") {
  Queue q{Config{}};
  q.send(10);
  const Receipt old = q.receive().at(0).receipt;
  q.wait(30_s);
  const Receipt latest = q.receive().at(0).receipt;
  CHECK(q.remove(old).status == Status::ok);
  CHECK(q.machine.leased == 1);
  CHECK(q.remove(latest).status == Status::ok);
  CHECK(q.machine.messages.empty());
  CHECK(q.remove(latest).status == Status::ok);  // it is idempotent
}

TEST_CASE("queue: after the timeout the latest receipt deletes in a standard queue, but has expired in a FIFO queue", "[queue]") {
  for (const bool fifo : {false, true}) {
    Queue q{Config{.fifo = fifo}};
    q.send(10);
    const Receipt receipt = q.receive().at(0).receipt;
    q.wait(31_s);
    CHECK(q.remove(receipt).status == (fifo ? Status::not_in_flight : Status::ok));
    CHECK(q.machine.messages.size() == (fifo ? 1 : 0));
  }
}

TEST_CASE("queue: ChangeMessageVisibility counts from the call, and 0 makes the message visible at once", "[queue]") {
  Queue q{Config{}};
  q.send(10);
  const Receipt first = q.receive().at(0).receipt;
  q.wait(20_s);
  CHECK(q.change_visibility(first, 60_s).deliveries.at(0).left == 60_s);
  q.wait(59_s);
  CHECK(q.receive().empty());
  q.wait(1_s);
  const Receipt second = q.receive().at(0).receipt;
  CHECK(q.change_visibility(first, 60_s).status == Status::not_in_flight);
  CHECK(q.change_visibility(second, 0_s).status == Status::ok);
  CHECK(q.receive().size() == 1);
}

TEST_CASE("queue: with maxReceiveCount m there are m deliveries, and the next receive moves the message to the dead letters",
          "[queue]") {
  Queue q{Config{.max_receive_count = 3}};
  q.send(10);
  for (int i = 0; i < 3; ++i) {
    CHECK(q.receive().size() == 1);
    q.wait(30_s);
  }
  CHECK(q.machine.dead.empty());
  CHECK(q.receive().empty());
  CHECK(q.machine.dead.size() == 1);
  q.redrive();
  const Delivery again = q.receive().at(0);
  CHECK(again.body == 10);
  CHECK(again.receives == 1);
  CHECK(again.receipt.message == 2);  // a new message
}

TEST_CASE("queue: a dead letter keeps its age in a standard queue, and begins again in a FIFO queue", "[queue]") {
  // AWS: one day in the queue, and a retention of four days: it goes after three days, or after four.
  for (const bool fifo : {false, true}) {
    Queue q{Config{.fifo = fifo, .max_receive_count = 1}};
    q.send(10);
    q.receive();
    q.wait(kDay);
    q.receive();
    REQUIRE(q.machine.dead.size() == 1);
    q.wait(kDay * 3 - 1_s);
    CHECK(q.machine.dead.size() == 1);
    q.wait(1_s);
    CHECK(q.machine.dead.size() == (fifo ? 1 : 0));
    q.wait(kDay);
    CHECK(q.machine.messages.empty());
  }
}

TEST_CASE("queue: while a message of a FIFO group is in flight, no later one of this group is given", "[queue]") {
  Queue q{Config{.fifo = true}};
  for (const std::int64_t body : {11, 12, 13, 14, 15}) q.send(body, 1);
  q.send(21, 2);
  const auto first = q.receive(3);
  CHECK(bodies(first) == Bodies{11, 12, 13});  // one answer may hold several, in order
  CHECK(bodies(q.receive(3)) == Bodies{21});
  q.remove(first.at(0).receipt);
  q.remove(first.at(1).receipt);
  CHECK(q.receive().empty());
  q.wait(30_s);
  CHECK(bodies(q.receive(10)) == Bodies{13, 14, 15, 21});
}

TEST_CASE("queue: a group waits for its first message, though the later ones are visible again", "[queue]") {
  // localstack#12457: three messages are received, and the timeout of the first one is longer.
  Queue q{Config{.fifo = true, .visibility_timeout = 10_s}};
  for (const std::int64_t body : {1, 2, 3}) q.send(body);
  q.change_visibility(q.receive(5).at(0).receipt, 15_s);
  q.wait(12_s);
  CHECK(q.receive(5).empty());
  q.wait(3_s);
  CHECK(bodies(q.receive(5)) == Bodies{1, 2, 3});
}

// What the real service does, from the tests of LocalStack that are marked as validated with AWS (test_fifo_message_group_*).
TEST_CASE("queue: which messages of three FIFO groups are given, as Amazon SQS does", "[queue]") {
  const auto filled = [](const Bodies& all) {
    Queue q{Config{.fifo = true}};
    for (const std::int64_t body : all) q.send(body, static_cast<std::uint32_t>(body / 10));
    return q;
  };
  const auto received = [](Queue& q, std::uint32_t most) {
    Bodies out = bodies(q.receive(most));
    std::sort(out.begin(), out.end());  // the order of groups is free
    return out;
  };
  SECTION("one answer has the messages of a group together") {
    Queue q = filled({11, 21, 12, 13});
    CHECK(bodies(q.receive(10)) == Bodies{11, 12, 13, 21});
  }
  SECTION("the rest of a group is hidden too") {
    Queue q = filled({11, 12, 13, 14, 21, 31});
    CHECK(bodies(q.receive(2)) == Bodies{11, 12});
    CHECK(bodies(q.receive(1)) == Bodies{21});
  }
  SECTION("the first message is visible again, and the second is in flight") {
    Queue q = filled({11, 12, 21});
    const auto first = q.receive(2);
    const bool at_once = GENERATE(true, false);
    q.change_visibility(first.at(0).receipt, at_once ? 0_s : 1_s);
    if (!at_once) q.wait(2_s);
    CHECK(received(q, 3) == Bodies{11, 21});
  }
  SECTION("one of two messages is deleted, and then the other") {
    Queue q = filled({11, 21, 12, 22, 13, 14, 31});
    const auto first = q.receive(2);
    q.remove(first.at(0).receipt);
    const bool both = GENERATE(true, false);
    if (both) q.remove(first.at(1).receipt);
    CHECK(received(q, 10) == (both ? Bodies{13, 14, 21, 22, 31} : Bodies{21, 22, 31}));
  }
}

TEST_CASE("queue: DeleteMessageBatch deletes all of its messages", "[queue]") {
  Queue q{Config{}};
  for (const std::int64_t body : {1, 2, 3}) q.send(body);
  Command command;
  command.action = Action::remove;
  for (const Delivery& delivery : q.receive(3)) command.receipts.push_back(delivery.receipt);
  CHECK(q.apply(command).status == Status::ok);
  CHECK(q.machine.messages.empty());
}

TEST_CASE("queue: a FIFO queue stores a deduplication id once in 5 minutes, also if the message was deleted", "[queue]") {
  Queue q{Config{.fifo = true}};
  const std::uint64_t message = q.send(10, 1, 77);
  q.remove(q.receive().at(0).receipt);
  q.wait(299_s);
  CHECK(q.send(10, 1, 77) == message);
  CHECK(q.receive().empty());
  q.wait(1_s);
  CHECK(q.send(10, 1, 77) == message + 1);
  Queue standard{Config{}};
  CHECK(standard.send(10, 1, 77) != standard.send(10, 1, 77));
}

TEST_CASE("queue: the delay of a message replaces that of the queue, but not in a FIFO queue", "[queue]") {
  for (const bool fifo : {false, true}) {
    Queue q{Config{.fifo = fifo, .delay = 10_s}};
    Command at_once;
    at_once.group = 1;
    at_once.delay = 0_s;
    q.apply(at_once);
    CHECK(q.receive().size() == (fifo ? 0 : 1));
    q.wait(10_s);
    CHECK(q.receive().size() == (fifo ? 1 : 0));
  }
}

TEST_CASE("queue: the quota of messages in flight is 120,000", "[queue]") {
  CHECK(Config{}.in_flight_limit() == 120'000);
  Queue q{Config{.max_in_flight = 2}};
  for (std::int64_t body = 0; body < 5; ++body) q.send(body);
  CHECK(q.receive(10).size() == 2);
  Command receive;
  receive.action = Action::receive;
  CHECK(q.apply(receive).status == Status::over_limit);
}

TEST_CASE("queue: a FIFO queue can have the 120,000 messages in flight that SQS allows", "[queue]") {
  const Config config{.fifo = true};
  CHECK(config.wrong().empty());
  Queue q{config};
  for (std::uint32_t group = 1; group <= 120'001; ++group) q.send(group, group);
  CHECK(q.receive(200'000).size() == 120'000);
}

TEST_CASE("queue: with a visibility timeout of 0s, a message that was received is visible again at once", "[queue]") {
  const Config config{.visibility_timeout = 0_s};
  CHECK(config.wrong().empty());
  Queue q{config};
  q.send(10);
  CHECK(bodies(q.receive(10)) == Bodies{10});
  const Delivery again = q.receive().at(0);
  CHECK(again.receives == 2);
  q.remove(again.receipt);
  CHECK(q.receive().empty());
}

TEST_CASE("queue: a run with a visibility timeout of 0s ends, and every claim holds", "[queue]") {
  for (const std::string fifo : {"false", "true"}) {
    for (const std::string extends : {"false", "true"}) {
      INFO("fifo " << fifo << ", extends " << extends);
      const sim::Scenario scenario = catalog_support::scenario(
          "queue/fifo.json",
          {"systems.0.config.visibility_timeout=0s", "systems.0.config.fifo=" + fifo, "systems.1.config.extends=" + extends});
      CHECK(tests::violated(scenario, 1).empty());
    }
  }
}

TEST_CASE("queue: consumers ask for batches while earlier messages of their groups are in flight", "[queue]") {
  CHECK(tests::violated(catalog_support::scenario("queue/fifo-batches.json"), 1).empty());
  const sim::Scenario unlocked = catalog_support::scenario("queue/fifo-batches.json", {"systems.0.mutant=group-not-locked"});
  CHECK(tests::violated(unlocked, 1) == "queue.groups-in-order");
}

TEST_CASE("queue: a CowSet is a std::set, and its copies stay as they were", "[queue]") {
  sim::Rng rng(1);
  CowSet<Moment> set;
  std::set<Moment> plain;
  for (int round = 0; round < 40; ++round) {
    const CowSet<Moment> copy = set;
    const std::uint64_t digest = sim::digest_of(plain);
    const bool grows = round % 20 < 5;
    for (int i = 0; i < 500; ++i) {
      const Moment value{sim::Time{}, rng.below(1000)};
      const auto expected = plain.lower_bound(value);
      const Moment* found = set.lower_bound(value);
      REQUIRE((found == nullptr ? expected == plain.end() : expected != plain.end() && *found == *expected));
      if (grows) {
        set.insert(value);
        plain.insert(value);
      } else {
        set.erase(value);
        plain.erase(value);
      }
    }
    REQUIRE(sim::to_json(set, {}) == sim::to_json(plain, {}));
    REQUIRE(sim::digest_of(set) == sim::digest_of(plain));
    REQUIRE(sim::digest_of(copy) == digest);
    REQUIRE((copy == set) == (digest == sim::digest_of(plain)));
  }
}

TEST_CASE("queue: work is repeated with the probability P(X > V), e^-3 for a mean of 10 s and a timeout of 30 s", "[queue]") {
  // 3 sigma of this number of deliveries are less than 2% of the expected share.
  constexpr std::int64_t kDeliveries = 450'000;
  Queue q{Config{}};
  sim::Rng rng(1);
  std::int64_t late = 0;
  std::int64_t delivered = 0;
  while (delivered < kDeliveries) {
    if (q.machine.messages.empty()) q.send(delivered);
    const auto got = q.receive();
    if (got.size() != 1) FAIL("no message");
    ++delivered;
    const sim::Duration takes = sim::exponential(rng, 10_s);
    q.wait(std::min(takes, 30_s));
    if (takes < 30_s) q.remove(got.front().receipt);
    late += q.machine.messages.empty() ? 0 : 1;
  }
  const double expected = 0.049787;
  const double sigma = 0.000324;  // sqrt(p (1 - p) / 450,000)
  const double share = static_cast<double>(late) / static_cast<double>(delivered);
  INFO(share);
  CHECK(share > expected - 3 * sigma);
  CHECK(share < expected + 3 * sigma);
}

TEST_CASE("queue: the same share in a whole run, with servers, network and 400 consumers", "[queue]") {
  const sim::Scenario scenario = catalog_support::scenario("queue/duplicates.json");
  sim::Run run(scenario, 1, {.measures = true});
  run.finish();
  CHECK(run.report().violation() == nullptr);
  const double deliveries = std::stod(measure(run, "queue.deliveries"));
  const double share = std::stod(measure(run, "queue.timeout-share"));  // in percent
  INFO(share << "% of " << deliveries);
  CHECK(deliveries > 18'000);
  // 3 sigma of 17,000 deliveries that are older than the timeout are 0.5 percentage points.
  CHECK(share > 4.98 - 0.5);
  CHECK(share < 4.98 + 0.5);
}

// A paused leader told a lease that was longer than what was left: its clock could not show the time of the pause.
TEST_CASE("queue: the time in the log goes on while the leader is paused", "[queue]") {
  const Clock clock{.log = sim::Time{} + 7_s, .steady = sim::Time{} + 100_s};
  CHECK(clock.now(sim::Time{} + 100_s) == sim::Time{} + 7_s);
  CHECK(clock.now(sim::Time{} + 103_s) == sim::Time{} + 10_s);
}

TEST_CASE("queue: a long poll waits at the leader until a message is committed, a short one is answered at once", "[queue]") {
  sim::Fixture f({.nodes = 3});
  Node node{Config{}};
  node.start(f.ctx());
  const NodeId own = node.log.node;
  node.on(f.ctx(), own, log::Leadership{own, 1});
  Command poll;
  poll.client = kAlice;
  poll.sequence = 1;
  poll.action = Action::receive;
  node.on(f.ctx(), kAlice, poll);
  REQUIRE(f.sent<Answer>(kAlice) != nullptr);
  CHECK(f.sent<Answer>(kAlice)->deliveries.empty());
  poll.sequence = 2;
  poll.wait = 20_s;
  node.on(f.ctx(), kAlice, poll);
  CHECK(f.sent<Answer>(kAlice) == nullptr);
  CHECK(f.timer_set<WaitOver>() == 20_s);

  Command send;
  send.client = kBob;
  send.body = 5;
  sim::Ctx& ctx = f.ctx();
  node.on(ctx, own, log::Committed{1, {ctx.share(send)}});
  CHECK(f.sent<Answer>(kBob)->message == 1);
  const auto* proposal = f.sent<log::Propose>(own);
  REQUIRE(proposal != nullptr);
  const sim::Payload receive = proposal->command;
  node.on(f.ctx(), own, log::Committed{2, {receive}});
  REQUIRE(f.sent<Answer>(kAlice) != nullptr);
  CHECK(f.sent<Answer>(kAlice)->sequence == 2);
  CHECK(bodies(f.sent<Answer>(kAlice)->deliveries) == Bodies{5});
}

TEST_CASE("queue: settings beyond the limits of SQS are refused", "[queue]") {
  CHECK(Config{}.wrong().empty());
  CHECK_FALSE(Config{.visibility_timeout = 43'201_s}.wrong().empty());
  CHECK_FALSE(Config{.message_retention_period = kDay * 15}.wrong().empty());
  CHECK_FALSE(Config{.delay = 901_s}.wrong().empty());
  CHECK_FALSE(Config{.max_receive_count = 1001}.wrong().empty());
  CHECK(ConsumerConfig{}.wrong().empty());
  CHECK_FALSE(ConsumerConfig{.max_number_of_messages = 11}.wrong().empty());
  CHECK_FALSE(ConsumerConfig{.wait_time = 21_s}.wrong().empty());
  CHECK_FALSE(ConsumerConfig{.wait_time = 0_s, .pause = 0_s}.wrong().empty());
}
