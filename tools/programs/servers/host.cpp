#include "tools/programs/servers/host.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "sim/check/finding.hpp"
#include "tools/programs/guest/wire.hpp"
#include "tools/programs/servers/container.hpp"
#include "tools/programs/servers/docker_options.hpp"
#include "tools/programs/servers/installation.hpp"
#include "tools/programs/servers/remote.hpp"
#include "tools/programs/servers/secrets.hpp"

namespace sim::servers {

namespace {

namespace wire = guest::wire;

constexpr Duration kLatestStart = 50_ms;
constexpr Duration kAskAgain = 200_ms;

std::string hosts_line(const Ctx& ctx, NodeId id, const std::string& system, const std::vector<std::string>& aliases) {
  return fmt::format("{} {} {} {}\n", address_text(address_of(id)), ctx.name_of(id), system, fmt::join(aliases, " "));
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

}  // namespace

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

// ---- the start ------------------------------------------------------------------------------------------------------

// The values come first, since an env_file does not see the image's Env.
Config Host::completed(Config config) const { return with_image_defaults(with_values(std::move(config), *context_)); }

void Host::take_context(const Ctx& ctx) {
  context_ = cli::context_or_default(ctx.program_context());
  config_ = completed(std::move(config_));
}

void Host::adopt_settings_of(const std::string& system) {
  config_ = completed(config_in(roster_.settings.at(system)));
  config_.volumes.clear();
}

void Host::on(Ctx& ctx, const check::Roster& roster) {
  roster_ = roster;
  take_context(ctx);
}

void Host::start(Ctx& ctx) {
  if (!context_) {  // another node has started it, perhaps with settings that the loader has not seen
    const std::string mistake = wrong_values(config_, *cli::context_or_default(ctx.program_context()));
    take_context(ctx);
    if (!mistake.empty()) return give_up(ctx, "has a wrong setting: " + mistake);
  }
  is_first_life_ = ctx.steady_now() == Time{};
  if (!ctx.disk().saved(kPayloadType<DiskCondition>)) ctx.save(DiskCondition{});
  // Half an installation is none.
  if (const auto left = ctx.saved<PersistentState>(); left.journal.begun() && !left.installed) keep(ctx, {});
  auto state = ctx.saved<PersistentState>();
  missing_ = state.missing;
  has_completed_setup_ = state.has_completed_setup;
  if (!state.last_crash.empty()) {
    harm_ = {"a fault had taken it down " + std::exchange(state.last_crash, {})};
    keep(ctx, std::move(state));
  }
  if (is_server()) take(ctx, guest::event::Abortive{});
  if (config_.is_docker()) join_bridge(ctx);
  environment_ = make_environment(ctx);
  if (config_.has_image() && !image_layer_of(config_)) return give_up(ctx, "lacks its image " + config_.image);
  join_volumes(ctx, address_of(ctx.self()));
  fail_if_crashed(ctx);
  ctx.set_timer(Begin{}, std::max(earliest_start(), ctx.steady_now()) - ctx.steady_now() + ctx.jitter({}, kLatestStart));
}

void Host::on(Ctx& ctx, const Begin&) {
  bool waits = is_paused() || !may_attach(ctx);
  for (const std::string& system : awaited(ctx)) {
    for (const NodeId id : ctx.members(system)) {
      if (ready_.contains(id)) continue;
      ctx.send_at_once(id, AreYouReady{});
      waits = true;
    }
  }
  if (waits) return ctx.set_timer(Begin{}, kAskAgain);
  if (has_machine()) attach(ctx);
  begin(ctx);
  if (has_machine()) step(ctx);
}

void Host::on(Ctx&, NodeId from, const Ready&) { ready_.insert(from); }

guest::order::Boot Host::boot_order(Ctx& ctx) const {
  guest::order::Boot boot = boot_order_alone(ctx);
  for (const NodeId id : config_.is_docker() ? std::span<const NodeId>() : ctx.members("clients"))
    boot.layout.hosts += hosts_line(ctx, id, "", {});
  boot.crashes_at_calls = roster_.crashes_at_calls;
  boot.preempts_at_calls = roster_.preempts;
  boot.keeps_cores = cli::inspection_of_nodes(*context_).dumps_cores;
  boot.lists_unsynced = context_->lists_unsynced;
  return boot;
}

guest::order::Boot Host::boot_order_alone(Ctx& ctx) const {
  guest::order::Boot boot{
      .layout = {.name = ctx.name(), .hosts = "127.0.0.1 localhost\n::1 ip6-localhost ip6-loopback\n", .shown = config_.visible},
      .address = {address_of(ctx.self())},
      .follows_posix = config_.file_system == FileSystem::posix,
      .has_sdk = config_.assertions,
      .has_own_kernel = is_server()};
  for (const auto& [id, system] : named_nodes(ctx, roster_)) {
    if (system.empty()) continue;
    const Config config = config_in(roster_.settings.at(system));
    boot.layout.hosts += hosts_line(ctx, id, system, config.aliases);
    boot.epoch = epoch_of(config.date).value_or(boot.epoch);
  }
  for (const std::string& folder : config_.folders) boot.layout.folders.push_back(on_node(folder));
  for (const std::string& entry : config_.files) boot.layout.copies.push_back(copy_in(entry));
  for (const std::string& entry : config_.inline_files) {
    if (const auto file = inline_file_in(entry)) boot.layout.inline_files.push_back(*file);
  }
  for (const std::string& entry : config_.tmpfs) boot.layout.tmpfs.push_back(on_node(tmpfs_path_in(config_, entry)));
  for (const std::string& path : config_.read_only) boot.layout.read_only.push_back(on_node(path));
  for (const std::string& entry : config_.volumes) boot.layout.shared.push_back(shared_mount_in(entry));
  boot.layout.working_dir = on_node(config_.working_dir);
  boot.layout.image = image_layer_of(config_);
  if (config_.is_docker()) boot_as_container(ctx, boot);
  return boot;
}

// It has the addresses of a container that runs alone, so that an Installation does not depend on the seed.
void Host::boot_as_container(const Ctx& ctx, guest::order::Boot& boot) const {
  const Port alone{
      .node = ctx.self(), .is_up = true, .addresses = networks_->free_addresses({}).value_or(std::vector<std::uint32_t>())};
  boot.layout.hosts = networks_->hosts_file(alone);
  boot.layout.docker = docker_layout_of(config_, networks_->hostname());
  boot.attachment = networks_->attachment(ctx, {.ports = {alone}}, alone);
  boot.docker = container_options_of(config_);
  boot.docker->has_pid_namespace = is_server();
}

std::map<std::string, std::string> Host::cluster_variables(const Ctx& ctx) const {
  const std::span<const NodeId> nodes = ctx.members(cluster(ctx));
  std::vector<std::string_view> names;
  names.reserve(nodes.size());
  for (const NodeId id : nodes) names.emplace_back(ctx.name_of(id));
  const auto place = static_cast<std::size_t>(std::ranges::find(ctx.peers(), ctx.self()) - ctx.peers().begin());
  std::map<std::string, std::string> variables{
      {"NODE", ctx.name()}, {"INDEX", std::to_string(place + 1)}, {"NODES", fmt::format("{}", fmt::join(names, " "))}};
  if (!config_.is_docker()) variables["ADDRESS"] = address_text(address_of(ctx.self()));
  if (!port_.addresses.empty()) variables["ADDRESS"] = address_text(port_.addresses.front());
  if (!names.empty()) variables["SERVER"] = names[place % names.size()];
  return variables;
}

// The environment is an input of the run, so nothing of the user's is passed on.
std::vector<std::string> Host::make_environment(const Ctx& ctx, bool describes_cluster) const {
  std::map<std::string, std::string> variables{{"PATH", fmt::format("{}", fmt::join(rootfs::kProgramFolders, ":"))}};
  if (config_.has_image()) {
    variables["HOSTNAME"] = ctx.name();
  } else {
    variables.insert({{"HOME", std::string(rootfs::kHome)},
                      {"USER", "user"},
                      {"LANG", "C.UTF-8"},
                      {"TZ", "UTC"},
                      {"PYTHONDONTWRITEBYTECODE", "1"},
                      {"PYTHONUNBUFFERED", "1"}});
  }
  if (config_.is_docker()) variables["HOSTNAME"] = networks_->hostname();
  if (config_.tty) variables["TERM"] = "xterm";
  if (describes_cluster) variables.merge(cluster_variables(ctx));
  if (config_.assertions) {
    variables["ANTITHESIS_OUTPUT_DIR"] = rootfs::kSdkFolder;
    variables["ANTITHESIS_SDK_LOCAL_OUTPUT"] = rootfs::kSdkOutput;
  }
  for (const std::string& entry : config_.env) variables[entry.substr(0, entry.find('='))] = entry.substr(entry.find('=') + 1);
  std::vector<std::string> environment;
  environment.reserve(variables.size());
  for (const auto& [name, value] : variables) environment.push_back(fmt::format("{}={}", name, value));
  return environment;
}

void Host::start_task(const Ctx& ctx, Task task, const std::string& line, std::optional<NodeId> server) {
  std::vector<std::string> environment = make_environment(ctx);
  for (std::string& variable : environment) {
    if (server && variable.starts_with("SERVER=")) variable = "SERVER=" + ctx.name_of(*server);
  }
  order(guest::order::Start{.task = task, .line = line, .environment = std::move(environment)});
}

void Host::load(Ctx& ctx, const Installation& installation) {
  order(guest::order::LoadSnapshot{installation.recipe_digest});
  for (const guest::event::Missing& missing : installation.missing) take(ctx, missing);
  for (const std::string& text : installation.remarks) remark(ctx, masked(text));
  keep_log(ctx, {}, installation.log);
}

// ---- steps ----------------------------------------------------------------------------------------------------------

void Host::order(const guest::Order& order) { wire::put(orders_, order); }

void Host::keep(Ctx& ctx, PersistentState state) {
  ctx.save(std::move(state));
  ctx.disk().sync(ctx.disk().written());
}

void Host::remark(Ctx& ctx, const std::string& predicate) const {
  auto state = ctx.saved<PersistentState>();
  if (std::ranges::count(state.remarks, predicate) > 0) return;
  state.remarks.push_back(predicate);
  keep(ctx, std::move(state));
  const verdicts::Remark told{.kind = verdicts::Remark::Kind::not_simulated, .node = ctx.name(), .text = predicate};
  context_->announce(told);
  ctx.tell(told);
}

void Host::step(Ctx& ctx) {
  for (bool first = true; !failed_ && (first || !orders_.empty()); first = false) {
    auto state = ctx.saved<PersistentState>();
    auto disk = ctx.saved<DiskCondition>();
    disk.full = disk.full && !is_in_setup();
    const bool fresh = !state.journal.begun();
    std::string input = fresh ? wire::encode(guest::Order(boot_order(ctx))) : "";
    if (fresh) {
      if (config_.test_cases && !must_not_crash()) input += wire::encode(guest::Order(guest::order::ListTestCases{}));
      const guest::Command command{.program = kShell,
                                   .cpu_seconds = config_.cpu_seconds,
                                   .starter = start_machine,
                                   .snapshot = snapshot(ctx),
                                   .context = context_};
      state.journal = guest::Journal(command, ctx.choose("machine", std::uint64_t{1} << 62U), ctx.name());
    }
    input += disk_orders(state.known, disk, !fresh && !awake_);
    input += volume_orders(ctx, state) + network_orders(ctx);
    input += fault_orders(ctx) + std::exchange(orders_, {});
    state.known = disk;
    awake_ = true;

    const Time now = ctx.steady_now();
    const guest::Step done = state.journal.step({.steady = now.ns, .wall = ctx.now().ns}, std::move(input));
    const guest::Spool spooled_log = state.journal.spooled_log();
    keep(ctx, std::move(state));
    for (const verdicts::Remark& told : done.run_remarks) ctx.tell(told);
    if (done.has_diverged()) {
      failed_ = true;
      return ctx.tell(verdicts::GaveUp{.claim = std::string(kCanBeSimulated),
                                       .limit = verdicts::Limit::diverged,
                                       .reason = ctx.name() + " " + masked(done.end)});
    }
    for (const std::string& text : done.remarks) remark(ctx, masked(text));
    if (disk.damaged) remark(ctx, "was hit by a fault that damages a disk, which is not carried out for real servers");

    take_all(ctx, done, spooled_log);
    if (done.unsupported) give_up(ctx, masked(done.end));
    if (!done.end.empty()) fail(ctx, kKeepsRunning, masked(done.end));
    if (done.wake) {
      ctx.set_timer(Wake{}, std::max(Time{*done.wake}, now) - now);
    } else {
      ctx.cancel_timer(Wake{});
    }
  }
}

// An error of the disk excuses a panic in the log, and the log explains the other events.
void Host::take_all(Ctx& ctx, const guest::Step& done, const guest::Spool& spooled_log) {
  std::vector<guest::Event> events;
  for (const std::string& bytes : done.out) {
    events.push_back(wire::decode<guest::Event>(bytes));
    if (std::holds_alternative<guest::event::DiskError>(events.back())) last_disk_error_ = ctx.steady_now();
  }
  keep_log(ctx, spooled_log, done.log);
  for (guest::Event& event : events) std::visit([&](auto& alternative) { this->take(ctx, std::move(alternative)); }, event);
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

}  // namespace sim::servers
