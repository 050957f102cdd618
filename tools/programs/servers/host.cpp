#include "tools/programs/servers/host.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "sim/check/no_evidence.hpp"
#include "tools/host/os/programs.hpp"
#include "tools/programs/guest/plumbing.hpp"
#include "tools/programs/guest/wire.hpp"
#include "tools/programs/servers/remote.hpp"

namespace sim::servers {

namespace {

namespace event = guest::event;
namespace wire = guest::wire;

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
  const auto add = [&](const guest::Order& order) { wire::put(out, order); };
  if (disk.power_losses != known.power_losses) {
    add(guest::order::LosePower{.at = disk.last_power_loss.ns});
  } else if (restarted) {
    add(guest::order::KillAll{});
  }
  if (disk.full != known.full || disk.lying != known.lying) add(guest::order::SetDisk{.is_full = disk.full, .lies = disk.lying});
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
  if (const auto state = ctx.saved<PersistentState>(); state.journal.begun() && !state.installed) keep(ctx, {});
  missing_ = ctx.saved<PersistentState>().missing;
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

guest::order::Boot Host::boot_order(Ctx& ctx) const {
  guest::order::Boot boot{
      .layout = {.name = ctx.name(), .hosts = "127.0.0.1 localhost\n::1 ip6-localhost ip6-loopback\n", .shown = config_.visible},
      .address = {address_of(ctx.self())},
      .follows_posix = config_.file_system == FileSystem::posix};
  for (const auto& [id, system] : named_nodes(ctx, roster_)) {
    const Config config = system.empty() ? Config() : config_in(roster_.settings.at(system));
    boot.layout.hosts += fmt::format("{} {} {} {}\n", address_text(id), ctx.name_of(id), system, fmt::join(config.aliases, " "));
    boot.epoch = epoch_of(config.date).value_or(boot.epoch);
  }
  for (const std::string& folder : config_.folders) boot.layout.folders.push_back(on_node(folder));
  for (const std::string& entry : config_.files) boot.layout.copies.push_back(copy_in(entry));
  return boot;
}

// The environment is an input of the run, so nothing of the user's is passed on.
void Host::start_task(const Ctx& ctx, Task task, const std::string& line) {
  const std::span<const NodeId> nodes = ctx.members(cluster(ctx));
  std::vector<std::string_view> names;
  names.reserve(nodes.size());
  for (const NodeId id : nodes) names.emplace_back(ctx.name_of(id));
  const auto place = static_cast<std::size_t>(std::ranges::find(ctx.peers(), ctx.self()) - ctx.peers().begin());
  std::map<std::string, std::string> variables{{"PATH", fmt::format("{}", fmt::join(rootfs::kProgramFolders, ":"))},
                                               {"HOME", std::string(rootfs::kHome)},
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
  guest::order::Start start{.task = task, .line = line};
  for (const auto& [name, value] : variables) start.environment.push_back(fmt::format("{}={}", name, value));
  order(start);
}

// ---- steps ----------------------------------------------------------------------------------------------------------

void Host::order(const guest::Order& order) { wire::put(orders_, order); }

void Host::keep(Ctx& ctx, PersistentState state) {
  ctx.save(std::move(state));
  ctx.disk().sync(ctx.disk().written());
}

void Host::remark(Ctx& ctx, const std::string& predicate) {
  auto state = ctx.saved<PersistentState>();
  if (std::ranges::count(state.remarks, predicate) > 0) return;
  state.remarks.push_back(predicate);
  keep(ctx, std::move(state));
  cli::add_remark_of_node(ctx.name(), predicate);
}

void Host::step(Ctx& ctx) {
  for (bool first = true; !failed_ && (first || !orders_.empty()); first = false) {
    auto state = ctx.saved<PersistentState>();
    const auto disk = ctx.saved<DiskCondition>();
    const bool fresh = !state.journal.begun();
    std::string input = fresh ? wire::encode(guest::Order(boot_order(ctx))) : "";
    if (fresh) {
      const guest::Command command{.program = kShell, .cpu_seconds = config_.cpu_seconds, .starter = start_machine};
      state.journal = guest::Journal(command, ctx.choose("machine", std::uint64_t{1} << 62U), ctx.name());
    }
    input += disk_orders(state.known, disk, !fresh && !awake_) + std::exchange(orders_, {});
    state.known = disk;
    awake_ = true;

    const Time now = ctx.steady_now();
    const guest::Step done = state.journal.step({.steady = now.ns, .wall = ctx.now().ns}, std::move(input));
    keep(ctx, std::move(state));
    for (const std::string& text : done.remarks) remark(ctx, text);
    if (disk.damaged) remark(ctx, "was hit by a fault that damages a disk, which is not carried out for real servers");

    keep_log(ctx, done.log);
    for (const std::string& bytes : done.out) take(ctx, wire::decode<guest::Event>(bytes));
    if (done.unsupported) give_up(ctx, done.end);
    if (!done.end.empty()) fail(ctx, kKeepsRunning, done.end);
    if (done.wake) {
      ctx.set_timer(Wake{}, std::max(Time{*done.wake}, now) - now);
    } else {
      ctx.cancel_timer(Wake{});
    }
  }
}

void Host::take(Ctx& ctx, guest::Event event) {
  if (auto* segment = std::get_if<kernel::Segment>(&event)) return send_packet(ctx, std::move(*segment));
  if (const auto* output = std::get_if<event::Output>(&event)) return hear(ctx, *output);
  if (const auto* exited = std::get_if<event::Exited>(&event)) return hear(ctx, *exited);
  if (const auto* listening = std::get_if<event::Listening>(&event)) return hear(ctx, *listening);
  if (std::holds_alternative<event::Flush>(event)) return ctx.set_timer(Flush{}, {});
  auto state = ctx.saved<PersistentState>();
  state.missing.push_back(std::get<event::Missing>(event).what);
  missing_ = state.missing;
  keep(ctx, std::move(state));
}

// In an event of its own, because all messages of a handler that writes wait for the disk.
void Host::on(Ctx& ctx, const Flush&) {
  ctx.save(Flush{});
  ctx.send(ctx.self(), Flushed{});
}

void Host::on(Ctx& ctx, NodeId, const Flushed&) {
  order(guest::order::Flushed{});
  step(ctx);
}

std::string Host::save_files(PersistentState state, const DiskCondition& disk, bool up, guest::Moment now,
                             const std::string& folder) {
  if (!state.journal.begun()) return "has not started";
  std::string input = disk_orders(state.known, disk, !up);
  wire::put(input, guest::Order(guest::order::SaveFiles{folder}));
  return state.journal.step(now, std::move(input)).end;
}

// ---- the network ----------------------------------------------------------------------------------------------------

void Host::send_packet(Ctx& ctx, kernel::Segment segment) {
  const Packet kind = segment.kind;
  Bytes bytes{.packet = kind,
              .from_port = segment.from.port,
              .to_port = segment.to.port,
              .window = segment.number,
              .data = std::move(segment.data)};
  if (kind == Packet::open || kind == Packet::datagram) {
    const NodeId to{segment.to.address.value - kFirstAddress};
    const bool exists = std::ranges::any_of(named_nodes(ctx, roster_), [&](const auto& node) { return node.first == to; });
    if (kind == Packet::datagram) {
      if (exists) ctx.send_at_once(to, std::move(bytes));
      return;
    }
    if (!exists) return order(kernel::Segment{.kind = Packet::timed_out, .stream = segment.stream, .number = 1});
    const tcp::Connection connection = ctx.connect(to);
    links_[connection.number] = {connection, segment.stream};
    connections_[segment.stream] = connection.number;
  }
  const auto found = connections_.find(segment.stream);
  if (found == connections_.end()) return;
  const tcp::Connection connection = links_.at(found->second).connection;
  bytes.connection = connection.number;
  if (kind != Packet::close) ctx.send_on(connection, std::move(bytes));
  if (kind != Packet::close && kind != Packet::reset && kind != Packet::refuse) return;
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
  order(kernel::Segment{.kind = bytes.packet,
                        .from = {{address_of(from)}, bytes.from_port},
                        .to = {{address_of(ctx.self())}, bytes.to_port},
                        .stream = bytes.packet == Packet::datagram ? 0 : link->second.stream,
                        .number = bytes.window,
                        .data = bytes.data});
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
  order(kernel::Segment{.kind = packet, .stream = stream});
  step(ctx);
}

// ---- logs -----------------------------------------------------------------------------------------------------------

void Host::keep_log(Ctx& ctx, const std::vector<std::string>& lines) {
  for (const std::string& line : lines) {
    read_log(line);
    log_.push_back(guest::clipped(after_last_return(line), 300));
    ctx.note(log_.back());
  }
  log_.erase(log_.begin(), log_.end() - static_cast<std::ptrdiff_t>(std::min(log_.size(), kLogLines)));
}

// What follows a semicolon is no part of a violation's cause, by which a sweep counts them.
std::string Host::last_words() const {
  std::string words;
  if (!missing_.empty()) words = fmt::format("; Faultline has refused or hidden from it: {}", fmt::join(missing_, ", "));
  if (!log_.empty()) words += fmt::format("; the last lines of its log: [\n  {}\n  ]", fmt::join(log_, "\n  "));
  return words;
}

void Host::give_up(Ctx& ctx, const std::string& predicate) {
  if (std::exchange(failed_, true)) return;
  ctx.expect(kCanBeSimulated, false, [&] { return *check::no_evidence(ctx.name() + " " + predicate + last_words()); });
}

void Host::fail(Ctx& ctx, std::string_view claim, const std::string& predicate) {
  if (std::exchange(failed_, true)) return;
  ctx.expect(claim, false, [&] { return ctx.name() + " " + predicate + last_words(); });
}

}  // namespace sim::servers
