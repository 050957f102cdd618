// A villager that is a program. ../../rumours/any/node describes its messages.
#pragma once

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "tools/host/os/programs.hpp"
#include "tools/programs/maelstrom/json_text.hpp"
#include "tools/programs/maelstrom/program.hpp"

using namespace sim::literals;
namespace ms = sim::maelstrom;

struct Rumour {
  std::string text;
  SIM_DESCRIBE(Rumour, text)
};

struct Villager {
  std::set<std::string> board;
  ms::Program program{
      ms::forgiving({.bin = sim::cli::first_allowed_program(), .topology = ms::Topology::grid, .own_files = true}), {"board"}};
  SIM_DESCRIBE(Villager, board, program)
  using Inbox = sim::Accepts<Rumour, ms::Message, ms::Wake>;

  void start(sim::Ctx& ctx) { write(ctx, program.start(ctx)); }
  void on(sim::Ctx& ctx, sim::NodeId from, const Rumour& rumour) {
    write(ctx, program.request(ctx, ms::message_of(ctx.name_of(from), "rumour", "\"text\":" + ms::json::quoted(rumour.text))));
  }
  void on(sim::Ctx& ctx, sim::NodeId, const ms::Message& message) { write(ctx, program.request(ctx, message)); }
  void on(sim::Ctx& ctx, const ms::Wake&) { write(ctx, program.wake(ctx)); }

  void write(sim::Ctx& ctx, const std::vector<ms::Local>& notices) {
    for (const ms::Local& notice : notices) {
      const auto text = ms::json::text(ms::json::member(notice.message.body, "text"));
      if (notice.message.type != "write" || !text)
        return program.fail(ctx, ms::kSpeaksTheProtocol, "sent the board something other than the type write with a text");
      board.insert(*text);
    }
  }
};
