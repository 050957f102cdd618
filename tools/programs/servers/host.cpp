#include "tools/programs/servers/host.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "tools/host/os/programs.hpp"
#include "tools/programs/maelstrom/messages.hpp"
#include "tools/programs/servers/remote.hpp"

namespace sim::servers {

namespace {

using Kind = Event::Kind;

constexpr std::uint32_t kFirstAddress = 0x0a000001;  // 10.0.0.1
constexpr Duration kLatestStart = 50_ms;
constexpr Duration kAskAgain = 200_ms;
constexpr std::size_t kLogLines = 12;

std::uint32_t address_of(NodeId id) { return kFirstAddress + index(id); }

std::string address_text(NodeId id) {
  const std::uint32_t address = address_of(id);
  return fmt::format("{}.{}.{}.{}", address >> 24U, address >> 16U & 255U, address >> 8U & 255U, address & 255U);
}

/// The nodes that run real programs, with their systems.
std::vector<std::pair<NodeId, std::string>> named_nodes(const Ctx& ctx, const check::Roster& roster) {
  std::vector<std::pair<NodeId, std::string>> out;
  for (const auto& [system, settings] : roster.settings) {
    for (const NodeId id : ctx.members(system)) out.emplace_back(id, system);
  }
  for (const NodeId id : ctx.members("clients")) out.emplace_back(id, "");
  return out;
}

/// How the last life has ended, and what has happened to the disk since the machine was last told.
std::string disk_orders(const DiskCondition& known, const DiskCondition& disk, bool restarted) {
  std::string out;
  if (disk.power_losses != known.power_losses) {
    append(out, {.kind = Kind::power_loss, .number = disk.last_power_loss.ns});
  } else if (restarted) {
    append(out, {.kind = Kind::kill_all});
  }
  if (disk.full != known.full) append(out, {.kind = Kind::disk_full, .number = disk.full ? 1 : 0});
  if (disk.lying != known.lying) append(out, {.kind = Kind::disk_lies, .number = disk.lying ? 1 : 0});
  return out;
}

/// What a terminal would show of a line, such as that of a progress meter.
std::string after_last_return(const std::string& line) {
  const std::string text = line.substr(0, line.find_last_not_of('\r') + 1);
  return text.substr(text.rfind('\r') + 1);
}

}  // namespace

// ---- the start ------------------------------------------------------------------------------------------------------

void Host::on(Ctx&, const check::Roster& roster) { roster_ = roster; }

void Host::start(Ctx& ctx) {
  if (!ctx.disk().saved(kPayloadType<DiskCondition>)) ctx.save(DiskCondition{});
  // Half an installation is none.
  if (const auto remains = ctx.saved<Remains>(); remains.journal.begun() && !remains.installed) keep(ctx, {});
  ctx.set_timer(Begin{}, std::max(earliest_start(), ctx.steady_now()) - ctx.steady_now() + ctx.jitter({}, kLatestStart));
}

void Host::on(Ctx& ctx, const Begin&) {
  bool waits = false;
  for (const std::string& system : awaited(ctx)) {
    for (const NodeId id : ctx.members(system)) {
      if (ready_.contains(id)) continue;
      ctx.send_at_once(id, AreYouReady{});
      waits = true;
    }
  }
  if (waits) return ctx.set_timer(Begin{}, kAskAgain);
  begin(ctx);
  step(ctx);
}

void Host::on(Ctx&, NodeId from, const Ready&) { ready_.insert(from); }

std::string Host::boot_orders(Ctx& ctx) const {
  std::string hosts = "127.0.0.1 localhost\n";
  for (const auto& [id, system] : named_nodes(ctx, roster_)) {
    const Config config = system.empty() ? Config() : config_in(roster_.settings.at(system));
    hosts += fmt::format("{} {} {} {}\n", address_text(id), ctx.name_of(id), system, fmt::join(config.aliases, " "));
  }
  std::string out;
  append(out, {.kind = Kind::name, .address = address_of(ctx.self()), .text = ctx.name()});
  append(out, {.kind = Kind::hosts, .text = hosts});
  for (const std::string& folder : config_.visible) append(out, {.kind = Kind::show, .text = folder});
  for (const std::string& folder : config_.folders) append(out, {.kind = Kind::folder, .text = on_node(folder)});
  for (const std::string& entry : config_.files) {
    const Copy copy = copy_in(entry);
    append(out, {.kind = Kind::copy, .text = copy.source + '\0' + copy.target});
  }
  if (config_.file_system == FileSystem::posix) append(out, {.kind = Kind::posix});
  return out;
}

// The environment is an input of the run, so nothing of the user's is passed on.
void Host::start_task(const Ctx& ctx, Task task, const std::string& line) {
  const std::span<const NodeId> nodes = ctx.members(cluster(ctx));
  std::vector<std::string_view> names;
  names.reserve(nodes.size());
  for (const NodeId id : nodes) names.emplace_back(ctx.name_of(id));
  const auto place = static_cast<std::size_t>(std::ranges::find(ctx.peers(), ctx.self()) - ctx.peers().begin());
  std::map<std::string, std::string> variables{{"PATH", fmt::format("{}", fmt::join(kProgramFolders, ":"))},
                                               {"HOME", std::string(kHome)},
                                               {"USER", "user"},
                                               {"LANG", "C.UTF-8"},
                                               {"TZ", "UTC"},
                                               {"PYTHONDONTWRITEBYTECODE", "1"},
                                               {"PYTHONUNBUFFERED", "1"},
                                               {"NODE", ctx.name()},
                                               {"INDEX", std::to_string(place + 1)},
                                               {"ADDRESS", address_text(ctx.self())},
                                               {"NODES", fmt::format("{}", fmt::join(names, " "))}};
  if (!names.empty()) variables["SERVER"] = names[place % names.size()];
  for (const std::string& entry : config_.env) variables[entry.substr(0, entry.find('='))] = entry.substr(entry.find('=') + 1);
  for (const auto& [name, value] : variables) order({.kind = Kind::variable, .text = std::string(name).append("=").append(value)});
  order({.kind = Kind::start, .task = task, .text = line});
}

// ---- steps ----------------------------------------------------------------------------------------------------------

void Host::keep(Ctx& ctx, Remains remains) {
  ctx.save(std::move(remains));
  ctx.disk().sync(ctx.disk().written());
}

void Host::remark(Ctx& ctx, const std::string& predicate) {
  auto remains = ctx.saved<Remains>();
  if (std::ranges::count(remains.remarks, predicate) > 0) return;
  remains.remarks.push_back(predicate);
  keep(ctx, std::move(remains));
  cli::add_remark_of_node(ctx.name(), predicate);
}

void Host::step(Ctx& ctx) {
  for (bool first = true; !failed_ && (first || !orders_.empty()); first = false) {
    auto remains = ctx.saved<Remains>();
    const auto disk = ctx.saved<DiskCondition>();
    const bool fresh = !remains.journal.begun();
    std::string input = fresh ? boot_orders(ctx) : "";
    if (fresh) {
      const guest::Command command{.program = kShell, .cpu_seconds = config_.cpu_seconds, .starter = start_machine};
      remains.journal = maelstrom::Journal(command, ctx.choose("machine", std::uint64_t{1} << 62U), ctx.name());
    }
    input += disk_orders(remains.known, disk, !fresh && !awake_) + std::exchange(orders_, {});
    remains.known = disk;
    awake_ = true;

    const Time now = ctx.steady_now();
    const guest::Step done = remains.journal.step({.steady = now.ns, .wall = ctx.now().ns}, std::move(input));
    keep(ctx, std::move(remains));
    for (const std::string& text : done.remarks) remark(ctx, text);
    if (disk.damaged) remark(ctx, "was hit by a fault that damages a disk, which is not carried out for real servers");

    keep_log(ctx, done.log);
    for (const std::string& bytes : done.out) {
      Event news = std::move(events_in(bytes).front());
      if (news.kind == Kind::packet) {
        send_packet(ctx, std::move(news));
      } else if (news.kind == Kind::flush) {
        ctx.set_timer(Flush{}, {});
      } else {
        hear(ctx, news);
      }
    }
    if (!done.end.empty()) fail(ctx, done.unsupported ? kCanBeSimulated : kKeepsRunning, done.end);
    if (done.wake) {
      ctx.set_timer(Wake{}, std::max(Time{*done.wake}, now) - now);
    } else {
      ctx.cancel_timer(Wake{});
    }
  }
}

// In an event of its own, because all messages of a handler that writes wait for the disk.
void Host::on(Ctx& ctx, const Flush&) {
  ctx.save(Flush{});
  ctx.send(ctx.self(), Flushed{});
}

void Host::on(Ctx& ctx, NodeId, const Flushed&) {
  order({.kind = Kind::flushed});
  step(ctx);
}

std::string Host::save_files(Remains remains, const DiskCondition& disk, bool up, guest::Moment now, const std::string& folder) {
  if (!remains.journal.begun()) return "has not started";
  std::string input = disk_orders(remains.known, disk, !up);
  append(input, {.kind = Kind::save_files, .text = folder});
  return remains.journal.step(now, std::move(input)).end;
}

// ---- the network ----------------------------------------------------------------------------------------------------

void Host::send_packet(Ctx& ctx, Event packet) {
  Bytes bytes{.packet = packet.packet,
              .from_port = packet.from_port,
              .to_port = packet.to_port,
              .window = packet.number,
              .data = std::move(packet.text)};
  if (packet.packet == Packet::open || packet.packet == Packet::datagram) {
    const NodeId to{packet.address - kFirstAddress};
    const auto nodes = named_nodes(ctx, roster_);
    const bool exists = std::ranges::any_of(nodes, [&](const auto& it) { return it.first == to; });
    if (packet.packet == Packet::datagram) return exists ? ctx.send_at_once(to, std::move(bytes)) : void();
    if (!exists) return order({.packet = Packet::timed_out, .stream = packet.stream, .number = 1});
    const tcp::Connection connection = ctx.connect(to);
    links_[connection.number] = {connection, packet.stream};
    connections_[packet.stream] = connection.number;
  }
  const auto found = connections_.find(packet.stream);
  if (found == connections_.end()) return;
  const tcp::Connection connection = links_.at(found->second).connection;
  bytes.connection = connection.number;
  if (packet.packet != Packet::close) ctx.send_on(connection, std::move(bytes));
  if (packet.packet != Packet::close && packet.packet != Packet::reset && packet.packet != Packet::refuse) return;
  ctx.close(connection);
  links_.erase(connection.number);
  connections_.erase(found);
}

void Host::on(Ctx& ctx, NodeId, const tcp::Connected& news) {
  if (news.connection.acceptor != ctx.self()) return;
  const auto stream = static_cast<std::int64_t>(2 * news.connection.number);
  links_[news.connection.number] = {news.connection, stream};
  connections_[stream] = news.connection.number;
}

void Host::on(Ctx& ctx, NodeId from, const Bytes& bytes) {
  const auto link = links_.find(bytes.connection);
  if (bytes.packet != Packet::datagram && link == links_.end()) return;
  order({.packet = bytes.packet,
         .from_port = bytes.from_port,
         .to_port = bytes.to_port,
         .address = address_of(from),
         .stream = bytes.packet == Packet::datagram ? 0 : link->second.stream,
         .number = bytes.window,
         .text = bytes.data});
  step(ctx);
}

void Host::on(Ctx& ctx, NodeId, const tcp::Disconnected& news) {
  const auto link = links_.extract(news.connection.number);
  if (link.empty()) return;
  const std::int64_t stream = link.mapped().stream;
  connections_.erase(stream);
  const Packet packet = news.why == tcp::Why::closed      ? Packet::close
                        : news.why == tcp::Why::timed_out ? Packet::timed_out
                                                          : Packet::reset;
  order({.packet = packet, .stream = stream});
  step(ctx);
}

// ---- logs -----------------------------------------------------------------------------------------------------------

void Host::keep_log(Ctx& ctx, const std::vector<std::string>& lines) {
  for (const std::string& line : lines) {
    read_log(line);
    log_.push_back(maelstrom::clipped(after_last_return(line), 300));
    ctx.note(log_.back());
  }
  log_.erase(log_.begin(), log_.end() - static_cast<std::ptrdiff_t>(std::min(log_.size(), kLogLines)));
}

// What follows a semicolon is no part of a violation's cause, by which a sweep counts them.
std::string Host::last_words() const {
  return log_.empty() ? "" : fmt::format("; the last lines of its log: [\n  {}\n  ]", fmt::join(log_, "\n  "));
}

void Host::fail(Ctx& ctx, std::string_view claim, const std::string& predicate) {
  if (std::exchange(failed_, true)) return;
  ctx.expect(claim, false, [&] { return ctx.name() + " " + predicate + last_words(); });
}

}  // namespace sim::servers
