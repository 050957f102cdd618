// Programs for faults: a supervised pair of actors, a slow consumer on another node, and sharded accounts.
#pragma once

#include <map>

#include "protocols/compute/actors/programs/messaging.hpp"

namespace protocols::actors::programs {

struct Again {
  SIM_DESCRIBE(Again)
};

// ---- workers: `size` jobs. A worker needs a session of the store, and every 20th job is poison for the store --------

struct Job {
  static constexpr std::uint32_t kPoison = 20;
  std::uint32_t number = 0;
  SIM_DESCRIBE(Job, number)
};
struct Session {
  std::uint64_t id = 0;
  SIM_DESCRIBE(Session, id)
};
struct Write {
  Session session;
  Job job;
  Ref client;
  SIM_DESCRIBE(Write, session, job, client)
};
struct Flush {
  SIM_DESCRIBE(Flush)
};

struct Store {
  Session session{};
  std::uint32_t unflushed = 0;
  SIM_DESCRIBE(Store, session, unflushed)
  using Inbox = sim::Accepts<Get, Write, Flush>;

  void start(Self& self) { session.id = static_cast<std::uint64_t>(self.ctx().steady_now().ns); }
  void on(Self& self, const Get&) const { self.reply(session); }
  void on(Self& self, const Write& write) {
    self.expect(write.session == session, "the worker uses a session from before the store's restart");
    if (write.job.number % Job::kPoison == 0) return self.fail("a job that it cannot parse");
    ++unflushed;
    self.send(write.client, write.job);
  }
  void on(Self&, const Flush&) { unflushed = 0; }
};

struct Worker {
  Ref store;
  Session session;
  SIM_DESCRIBE(Worker, store, session)
  using Inbox = sim::Accepts<Job>;

  void on(Self& self, const Job& job) const {
    self.send(store, Write{session, job, self.sender()});
    self.send(store, Flush{});
  }
};

struct NewWorker {
  Ref store;
  SIM_DESCRIBE(NewWorker, store)
  using Inbox = sim::Accepts<Session, Job>;

  void start(Self& self) const { self.send(store, Get{}); }
  static void on(Self& self, const Job&) { self.stash(); }
  void on(Self& self, const Session& session) const {
    self.become(Worker{store, session});
    self.unstash_all();
  }
};

struct Supervisor {
  SIM_DESCRIBE(Supervisor)
  using Inbox = sim::Accepts<>;

  static void start(Self& self) {
    const Ref store = self.spawn(Store{}, {.name = "store", .restart = Restart::permanent});
    self.spawn(NewWorker{store}, {.name = "worker", .restart = Restart::permanent});
  }
};

struct Workers {
  std::uint32_t asked = 0;
  std::int64_t done = 0;
  SIM_DESCRIBE(Workers, asked, done)
  using Inbox = sim::Accepts<Again, Job, TimedOut>;
  static std::string wrong(const Config& config) { return beyond(config, kNobody, 0, 0); }

  void start(Self& self) {
    const std::uint32_t jobs = self.config().size_or(100);
    self.expect_result(jobs - jobs / Job::kPoison);
    self.spawn(Supervisor{}, {.name = "supervisor"});
    self.after(20_ms, Again{});
  }
  void on(Self& self, const Again&) {
    if (asked == self.config().size_or(100)) return self.result(done);
    self.ask(named(self.ctx().self(), "worker"), Job{++asked}, 100_ms);
  }
  void on(Self& self, const Job&) {
    ++done;
    self.after(20_ms, Again{});
  }
  void on(Self& self, const TimedOut&) { on(self, Again{}); }
};

// ---- pipeline: the first node sends `size` items in bursts, twice as fast as the last node consumes them ------------

struct Item {
  std::uint32_t number = 0;
  SIM_DESCRIBE(Item, number)
};

struct Consumer {
  std::uint32_t consumed = 0;
  SIM_DESCRIBE(Consumer, consumed)
  using Inbox = sim::Accepts<Item>;

  void on(Self& self, const Item&) {
    ++consumed;
    self.pause(4_ms);
  }
};

struct Producer {
  static constexpr std::uint32_t kBurst = 5;
  Ref consumer;
  std::uint32_t made = 0;
  SIM_DESCRIBE(Producer, consumer, made)
  using Inbox = sim::Accepts<Again, Terminated>;

  static void start(Self& self) { self.after(10_ms, Again{}); }
  void on(Self& self, const Again&) {
    const std::uint32_t items = self.config().size_or(1000);
    self.watch(consumer);
    for (std::uint32_t i = 0; i < kBurst && made < items; ++i) self.send(consumer, Item{++made});
    made < items ? start(self) : self.stop();
  }
  static void on(Self& self, const Terminated&) { self.pause(500_ms); }
};

struct Pipeline {
  SIM_DESCRIBE(Pipeline)
  using Inbox = sim::Accepts<>;
  static std::string wrong(const Config& config) { return beyond(config, kNobody, 0, 0); }

  static void start(Self& self) {
    const auto nodes = self.ctx().peers();
    if (self.ctx().self() == nodes.back()) self.spawn(Consumer{}, {.name = "consumer"});
    if (self.ctx().self() == nodes.front()) self.spawn(Producer{named(nodes.back(), "consumer")}, {.name = "producer"});
  }
};

// ---- accounts: each node deposits into `actors` sharded accounts, for ever ------------------------------------------

struct Deposit {
  std::int64_t known = 0;  ///< the highest balance that its sender had been told
  SIM_DESCRIBE(Deposit, known)
};
struct Deposited {
  std::int64_t amount = 0;
  SIM_DESCRIBE(Deposited, amount)
};
struct Balance {
  std::uint64_t account = 0;
  std::int64_t amount = 0;
  SIM_DESCRIBE(Balance, account, amount)
};

struct Account {
  std::int64_t balance = 0;
  SIM_DESCRIBE(Account, balance)
  using Inbox = sim::Accepts<Deposit>;
  using Events = sim::Accepts<Deposited>;

  void apply(const Deposited& event) { balance += event.amount; }
  void on(Self& self, const Deposit& deposit) const {
    self.expect(balance >= deposit.known, "a deposit that was confirmed is gone");
    self.persist(Deposited{1});
    self.reply(Balance{self.entity_id(), balance});
  }
};

struct Accounts {
  std::map<std::uint64_t, std::int64_t> known{};
  std::uint64_t confirmed = 0;
  std::uint64_t unanswered = 0;
  SIM_DESCRIBE(Accounts, known, confirmed, unanswered)
  using Inbox = sim::Accepts<Again, Balance, TimedOut>;
  static std::string wrong(const Config& config) {
    if (config.journal.empty()) return "accounts needs \"journal\": the name of a system of the protocol actors-journal";
    return config.size > 1000 ? "\"size\" of accounts, its deposits at a time, is at most 1000" : "";
  }

  static void start(Self& self) {
    self.shard(Account{});
    self.after(self.ctx().jitter(50_ms, 100_ms), Again{});
  }
  void on(Self& self, const Again&) {
    const std::uint64_t id = self.ctx().choose("account", self.config().actors_or(12));
    for (std::uint32_t i = 0; i < self.config().size_or(2); ++i) self.ask(entity<Account>(id), Deposit{known[id]}, 1_s);
    self.after(self.ctx().jitter(50_ms, 100_ms), Again{});
  }
  void on(Self&, const Balance& it) {
    ++confirmed;
    known[it.account] = std::max(known[it.account], it.amount);
  }
  void on(Self&, const TimedOut&) { ++unanswered; }
};

}  // namespace protocols::actors::programs
