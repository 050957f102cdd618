// Programs whose actors compete for something.
#pragma once

#include <vector>

#include "protocols/compute/actors/programs/messaging.hpp"

namespace protocols::actors::programs {

// ---- chameneos: `actors` creatures meet in pairs, `size` times. Each meeting counts for both ------------------------

struct Seek {
  Ref who;
  std::uint32_t colour = 0;
  SIM_DESCRIBE(Seek, who, colour)
};
struct Change {
  std::uint32_t colour = 0;
  SIM_DESCRIBE(Change, colour)
};

struct Creature {
  std::uint32_t colour = 0;
  std::int64_t meetings = 0;
  SIM_DESCRIBE(Creature, colour, meetings)
  using Inbox = sim::Accepts<Seek, Change, Get>;

  void start(Self& self) const { self.send(self.parent(), Seek{self.ref(), colour}); }
  void on(Self& self, const Seek& other) {
    const Change third{colour == other.colour ? colour : 3 - colour - other.colour};
    self.send(other.who, third);
    on(self, third);
  }
  void on(Self& self, const Change& change) {
    colour = change.colour;
    ++meetings;
    start(self);
  }
  void on(Self& self, const Get&) const {
    self.reply(Total{meetings});
    self.stop();
  }
};

struct Chameneos {
  std::uint32_t meetings = 0;
  std::uint32_t creatures = 0;
  Ref alone{};
  std::int64_t sum = 0;
  SIM_DESCRIBE(Chameneos, meetings, creatures, alone, sum)
  using Inbox = sim::Accepts<Seek, Total>;
  static std::string wrong(const Config& config) { return beyond(config, kNobody, 2, 1'000'000); }

  void start(Self& self) {
    meetings = self.config().size_or(200'000);
    self.expect_result(std::int64_t{2} * meetings);
    for (; creatures < self.config().actors_or(100); ++creatures) self.spawn(Creature{creatures % 3});
  }
  void on(Self& self, const Seek& seek) {
    if (meetings == 0) return self.reply(Get{});
    if (!alone) return void(alone = seek.who);
    --meetings;
    self.send(std::exchange(alone, {}), seek);
  }
  void on(Self& self, const Total& part) {
    sum += part.value;
    if (--creatures == 0) self.result(sum);
  }
};

// ---- philosophers: `actors` of them eat `size` meals each. A waiter hands out both forks, or none -------------------

struct Hungry {
  std::uint32_t seat = 0;
  SIM_DESCRIBE(Hungry, seat)
};
struct Full {
  std::uint32_t seat = 0;
  SIM_DESCRIBE(Full, seat)
};
struct Eat {
  SIM_DESCRIBE(Eat)
};

struct Philosopher {
  std::uint32_t seat = 0;
  std::int64_t meals = 0;
  SIM_DESCRIBE(Philosopher, seat, meals)
  using Inbox = sim::Accepts<Eat>;

  void start(Self& self) const { self.send(self.parent(), Hungry{seat}); }
  void on(Self& self, const Eat&) {
    self.reply(Full{seat});
    if (++meals < self.config().size_or(10'000)) return start(self);
    self.reply(Total{meals});
    self.stop();
  }
};

struct Philosophers {
  struct Seat {
    Ref guest;
    bool hungry = false;
    bool fork_taken = false;
    SIM_DESCRIBE(Seat, guest, hungry, fork_taken)
  };
  std::vector<Seat> seats{};
  std::uint32_t left = 0;
  std::int64_t meals = 0;
  SIM_DESCRIBE(Philosophers, seats, left, meals)
  using Inbox = sim::Accepts<Hungry, Full, Total>;
  static std::string wrong(const Config& config) { return beyond(config, kNobody, 2, 1'000'000); }

  void start(Self& self) {
    for (; left < self.config().actors_or(20); ++left) seats.push_back({self.spawn(Philosopher{left})});
    self.expect_result(std::int64_t{left} * self.config().size_or(10'000));
  }
  Seat& at(std::size_t seat) { return seats[seat % seats.size()]; }
  void serve(Self& self, std::size_t seat) {
    if (!at(seat).hungry || at(seat).fork_taken || at(seat + 1).fork_taken) return;
    at(seat).hungry = false;
    at(seat).fork_taken = at(seat + 1).fork_taken = true;
    self.send(at(seat).guest, Eat{});
  }
  void on(Self& self, const Hungry& it) {
    at(it.seat).hungry = true;
    serve(self, it.seat);
  }
  void on(Self& self, const Full& it) {
    self.expect(at(it.seat).fork_taken && at(it.seat + 1).fork_taken, "a philosopher has eaten without two forks");
    at(it.seat).fork_taken = at(it.seat + 1).fork_taken = false;
    serve(self, it.seat + 1);
    serve(self, it.seat + seats.size() - 1);
  }
  void on(Self& self, const Total& part) {
    meals += part.value;
    if (--left == 0) self.result(meals);
  }
};

// ---- banking: `size` transfers among `actors` accounts keep the sum -------------------------------------------------

struct Transfer {
  Ref to;
  std::int64_t amount = 0;
  SIM_DESCRIBE(Transfer, to, amount)
};
struct Credit {
  std::int64_t amount = 0;
  SIM_DESCRIBE(Credit, amount)
};
struct Done {
  SIM_DESCRIBE(Done)
};

struct OpenAccount {
  std::int64_t balance = 0;
  SIM_DESCRIBE(OpenAccount, balance)
  using Inbox = sim::Accepts<Transfer, Credit, Get>;

  void on(Self& self, const Transfer& it) const;
  void on(Self& self, const Credit& it) {
    balance += it.amount;
    self.reply(Done{});
  }
  void on(Self& self, const Get&) const { self.reply(Total{balance}); }
};

/// An account in the middle of a transfer.
struct PayingAccount {
  std::int64_t balance = 0;
  SIM_DESCRIBE(PayingAccount, balance)
  using Inbox = sim::Accepts<Done, Transfer, Credit>;

  void on(Self& self, const Done&) const {
    self.send(self.parent(), Done{});
    self.become(OpenAccount{balance});
    self.unstash_all();
  }
  static void on(Self& self, const Transfer&) { self.stash(); }
  // If it stashed these too, two accounts could wait for each other.
  void on(Self& self, const Credit& it) {
    balance += it.amount;
    self.reply(Done{});
  }
};

inline void OpenAccount::on(Self& self, const Transfer& it) const {
  self.send(it.to, Credit{it.amount});
  self.become(PayingAccount{balance - it.amount});
}

struct Banking {
  static constexpr std::int64_t kOpening = 1'000'000;
  std::vector<Ref> accounts{};
  std::uint32_t transfers = 0;
  std::uint32_t counted = 0;
  std::int64_t sum = 0;
  SIM_DESCRIBE(Banking, accounts, transfers, counted, sum)
  using Inbox = sim::Accepts<Done, Total>;
  static std::string wrong(const Config& config) {
    if (config.size_or(50'000) / config.actors_or(1000) > 1000) return "banking takes at most 1000 transfers for each account";
    return beyond(config, 5'000'000, 2, 1'000'000);
  }

  void start(Self& self) {
    const std::uint32_t n = self.config().actors_or(1000);
    self.expect_result(n * kOpening);
    while (accounts.size() < n) accounts.push_back(self.spawn(OpenAccount{kOpening}));
    for (; transfers < self.config().size_or(50'000); ++transfers) {
      const std::uint64_t from = self.ctx().choose("payer", n);
      const std::uint64_t to = (from + 1 + self.ctx().choose("payee", n - 1)) % n;
      self.send(accounts[from], Transfer{accounts[to], static_cast<std::int64_t>(self.ctx().choose("amount", 1000))});
    }
  }
  void on(Self& self, const Done&) {
    if (--transfers > 0) return;
    for (const Ref account : accounts) self.send(account, Get{});
  }
  void on(Self& self, const Total& part) {
    sum += part.value;
    if (++counted == accounts.size()) self.result(sum);
  }
};

}  // namespace protocols::actors::programs
