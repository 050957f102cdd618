// A bank and a teller that are programs. ../../ask-twice/any/node describes their messages.
#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "tools/host/os/programs.hpp"
#include "tools/programs/maelstrom/json_text.hpp"
#include "tools/programs/maelstrom/program.hpp"

using namespace sim::literals;
namespace ms = sim::maelstrom;

using Receipt = ms::Message;
using Impatient = ms::Wake;

struct Teller {
  ms::Program program{
      ms::forgiving({.bin = sim::cli::first_allowed_program(), .talks_to = {"bank"}, .own_files = true}), {"customer"}};
  SIM_DESCRIBE(Teller, program)

  void start(sim::Ctx& ctx) { confirm_later(ctx, program.start(ctx)); }
  void deposit(sim::Ctx& ctx, std::uint64_t amount) {
    confirm_later(ctx, program.request(ctx, ms::message_of("customer", "pay", "\"coins\":" + std::to_string(amount))));
  }
  bool on(sim::Ctx& ctx, const Receipt& message) { return message == done() || confirms(ctx, program.request(ctx, message)); }
  void on(sim::Ctx& ctx, const Impatient&) { confirm_later(ctx, program.wake(ctx)); }

  static Receipt done() { return ms::message_of("customer", "done", ""); }
  bool confirms(sim::Ctx& ctx, const std::vector<ms::Local>& said) {
    if (std::any_of(said.begin(), said.end(), [](const ms::Local& it) { return it.message.type != "done"; }))
      program.fail(ctx, ms::kSpeaksTheProtocol, "sent the customer something other than the type done");
    return !said.empty();
  }
  // A customer listens only when a receipt arrives, but a program may take its time.
  void confirm_later(sim::Ctx& ctx, const std::vector<ms::Local>& said) {
    if (confirms(ctx, said)) ctx.send(ctx.self(), done());
  }
};

struct Bank {
  // The balance of the last save. It counts after a restart until the program has answered init, which may take a moment.
  struct Shown {
    std::uint64_t balance = 0;
    SIM_DESCRIBE(Shown, balance)
  };
  std::uint64_t balance = 0;
  std::uint64_t shown = 0;
  ms::Program program{
      ms::forgiving({.bin = sim::cli::first_allowed_program(), .talks_to = {"customers"}, .own_files = true}), {"board"}};
  SIM_DESCRIBE(Bank, balance, shown, program)
  using Inbox = sim::Accepts<ms::Message, ms::Wake>;

  void start(sim::Ctx& ctx) {
    step(ctx, [&] { return program.start(ctx); });
  }
  void on(sim::Ctx& ctx, sim::NodeId, const ms::Message& message) {
    step(ctx, [&] { return program.request(ctx, message); });
  }
  void on(sim::Ctx& ctx, const ms::Wake&) {
    step(ctx, [&] { return program.wake(ctx); });
  }

  template <class Act>
  void step(sim::Ctx& ctx, const Act& act) {
    const std::uint64_t written = ctx.disk().written();
    for (const ms::Local& notice : act()) {
      const auto number = ms::json::integer(ms::json::member(notice.message.body, "balance"));
      if (notice.message.type != "write" || !number || *number < 0)
        return program.fail(ctx, ms::kSpeaksTheProtocol, "sent the board something other than the type write with a balance");
      shown = static_cast<std::uint64_t>(*number);
    }
    if (ctx.disk().written() != written) ctx.save(Shown{shown});
    balance = program.ready() ? shown : ctx.saved<Shown>().balance;
  }
};
