#include "protocols/platform/container/spec.hpp"

#include <algorithm>

#include "protocols/platform/container/claims.hpp"
#include "protocols/platform/container/sketch.hpp"
#include "protocols/platform/container/stand_in.hpp"
#include "protocols/platform/container/troubles.hpp"
#include "sim/check/tolerance.hpp"

namespace protocols::container {

namespace {

using sim::check::Spec;
using Row = std::vector<std::string>;

std::string rounded(Duration time) { return sim::to_text(Duration{time.ns / 10'000'000 * 10'000'000}); }
std::string rounded(const std::optional<Time>& time) { return time ? rounded(*time - Time{}) : "-"; }

/// As `docker ps` words it.
std::string status_text(const Daemon& daemon, const Container& c) {
  const std::string code = " (" + std::to_string(c.exit_code) + ")";
  if (c.state == State::running) return daemon.service_of(c).healthcheck ? "up (" + sim::enum_name(c.health) + ")" : "up";
  if (c.state == State::exited) return "exited" + code + " at " + rounded(c.ended);
  return sim::enum_name(c.state) + (c.state == State::restarting ? code : "");
}

/// Processor time is that of its latest process.
std::string remarks_on(const Hosts& hosts, const Daemon& daemon, const Container& c) {
  std::string out = c.error;
  const auto add = [&](const std::string& text) { out += (out.empty() ? "" : ", ") + text; };
  if (c.oom_kills > 0) add(std::to_string(c.oom_kills) + " killed for memory");
  const auto* stand_in = c.first_started ? hosts.other<StandIn>(c.address) : nullptr;
  const sim::CpuUse cpu = c.state == State::running ? hosts.cpu_use(c.address)
                          : stand_in != nullptr     ? stand_in->cpu
                                                    : sim::CpuUse{};
  if (cpu.used >= 10_ms && (stand_in == nullptr || daemon.service_of(c).stand_in.threads > 0 || cpu.throttled > 0))
    add(rounded(cpu.used) + " of CPU");
  if (cpu.throttled > 0)
    add("throttled in " + std::to_string(cpu.throttled) + " of " + std::to_string(cpu.periods) + " periods for " +
        rounded(cpu.throttled_for));
  return out;
}

Row aligned(const std::vector<Row>& rows) {
  std::vector<std::size_t> widths(rows.front().size(), 0);
  for (const Row& row : rows) {
    for (std::size_t i = 0; i < row.size(); ++i) widths[i] = std::max(widths[i], row[i].size());
  }
  Row out;
  for (const Row& row : rows) {
    std::string& line = out.emplace_back();
    for (std::size_t i = 0; i < row.size(); ++i) line.append(row[i]).append(widths[i] + 2 - row[i].size(), ' ');
    line.erase(line.find_last_not_of(' ') + 1);
  }
  return out;
}

Row container_lines(const Hosts& hosts) {
  std::vector<Row> rows{{"NAME", "STATUS", "STARTED", "HEALTHY", "RESTARTS"}};
  Row remarks{""};
  Row refusals;
  for (const NodeId id : hosts.members()) {
    const Daemon& daemon = hosts.node(id);
    std::multimap<Time, const Container*> by_start;
    for (const Container& c : daemon.containers) by_start.emplace(c.first_started.value_or(Time::max()), &c);
    for (const auto& [start, c] : by_start) {
      rows.push_back({c->name, hosts.up(id) ? status_text(daemon, *c) : "its daemon is down", rounded(c->first_started),
                      rounded(c->first_healthy), std::to_string(c->restarts)});
      remarks.push_back(remarks_on(hosts, daemon, *c));
    }
    for (const std::string& refusal : daemon.refusals) refusals.push_back("refused: " + refusal);
  }
  const Row lines = aligned(rows);
  Row out;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    out.push_back(lines[i]);
    if (!remarks[i].empty()) out.push_back("  " + remarks[i]);
  }
  out.insert(out.end(), refusals.begin(), refusals.end());
  return out;
}

Row image_lines(const Hosts& hosts) {
  std::vector<Row> rows{{"HOST", "IMAGE", "LAYERS", "BYTES", "CHAIN ID"}};
  for (const NodeId id : hosts.members()) {
    for (const auto& [name, layers] : hosts.node(id).store.stored.images) {
      std::uint64_t bytes = 0;
      for (const StoredLayer& layer : layers) bytes += layer.blob.size;
      rows.push_back(
          {hosts.name(id), name, std::to_string(layers.size()), std::to_string(bytes), layers.empty() ? "-" : layers.back().key});
    }
  }
  return aligned(rows);
}

Row file_lines(const Hosts& hosts) {
  std::vector<Row> rows{{"CONTAINER", "FILE", "LAYER", "CONTENT"}};
  for (const NodeId id : hosts.members()) {
    const Daemon& daemon = hosts.node(id);
    for (const Container& c : daemon.containers) {
      if (c.state == State::removed) continue;
      for (const auto& [path, file] : c.overlay.view(daemon.store.rootfs(daemon.service_of(c).image)))
        rows.push_back({c.name, "/" + path + (file.directory ? "/" : ""), c.overlay.upper.contains(path) ? "writable" : "image",
                        file.content});
    }
  }
  return aligned(rows);
}

template <Row (*Lines)(const Hosts&)>
std::string as_text(const Hosts& hosts) {
  std::string out;
  for (const std::string& line : Lines(hosts)) out.append(line).append("\n");
  return out;
}

void add_figures(Spec<Daemon>& s) {
  s.measure("table", "each container, with its first start", [](const Hosts& hosts) {
    const Row lines = container_lines(hosts);
    return sim::Value::List(lines.begin(), lines.end());
  });
  s.measure("downloaded", "bytes of layers", [](const Hosts& hosts) {
    std::uint64_t sum = 0;
    for (const NodeId id : hosts.members()) sum += hosts.node(id).store.stored.downloaded;
    return sum == 0 ? sim::Value() : sim::Value(static_cast<std::int64_t>(sum));
  });
  s.measure("pulled-ms", "milliseconds until the last pull was complete", [](const Hosts& hosts) {
    Time last{};
    for (const NodeId id : hosts.members()) last = std::max(last, hosts.node(id).store.stored.last_pull);
    return last == Time{} ? sim::Value() : sim::Value(last.ns / 1'000'000);
  });
  s.observe("services", "for each service: its trouble at the end, its restarts, and its time without a ready container",
            Outages{});
  s.show("containers", "the containers, as `docker ps -a` lists them", as_text<container_lines>);
  s.show("images", "the images of each host", as_text<image_lines>);
  s.show("files", "what each container sees", as_text<file_lines>);
}

void add_claims(Spec<Daemon>& s) {
  const sim::check::Occasion told = sim::check::when_told();
  s.always("rootfs-is-the-image", "a container starts with exactly the files that its image's layers give", rootfs_is_the_image,
           told);
  s.always("writes-stay-private", "no container sees another's writable layer", writes_stay_private, told);
  s.always("layers-in-use-stay", "no layer of a running container is removed", layers_in_use_stay, told);
  s.always("dependencies-first", "a service is brought up only after its dependencies have met their conditions",
           DependenciesFirst{}, told);
  s.always("restarts-follow-policy", "the policy decides on a restart; its delay doubles from 100 ms to 1 min, until a run of 10 s",
           RestartsFollowPolicy{}, told);
  s.always("stops-hold", "a stopped container stays so; only the policy always starts it with the daemon", StopsHold{}, told);
  s.always("grace-is-given", "a stop kills a process only after its grace period", GraceIsGiven{}, told);
  s.eventually("services-come-up", "every container has been started", services_come_up, sim::check::patiently(30_s));
  s.eventually("services-stay-up", "with must_stay_up: no container is dead, crash-looping or unhealthy, or was killed for memory",
               services_stay_up, sim::check::patiently(5_s));
  s.conformance("runtime-states", "a container is created only when its last process has been deleted");
  s.sometimes("layer-shared", "a pull finds a layer that another image has brought");
  s.sometimes("digest-refused", "a download has another digest than the manifest states");
  s.sometimes("restarted", "a policy restarts a container");
  s.sometimes("oom-killed", "a process is killed for its memory");
  s.sometimes("grace-ran-out", "a stop ends in SIGKILL");
}

// Only its restart policy brings a container back after a reboot.
void adjust_tolerance(const sim::Value& settings, std::size_t /*nodes*/, sim::check::FaultTolerance& tolerance) {
  const auto config = sim::check::settings_as<Config>(settings);
  const auto returns = [](const Service& service) {
    return service.restart == Policy::always || service.restart == Policy::unless_stopped;
  };
  if (!std::ranges::all_of(config.services, returns)) tolerance.faults.remove(sim::check::kRestarts);
}

}  // namespace

Spec<Daemon> spec() {
  Spec<Daemon> s("container", "A container engine: images, cgroups, health checks, restart policies; it runs compose files");
  s.tolerates(adjust_tolerance);
  s.config<Config, Mutant>({
      {"services",
       "what each host runs: objects with name, image, replicas, profiles, depends_on, healthcheck, restart, max_restarts, "
       "stop_signal, "
       "stop_grace_period, init, limits, oom_score_adj, failing_hook, server, notes, and either protocol, settings and mutant, or "
       "stand_in"},
      {"profiles", "a service that has profiles runs only if one of them is here; \"*\": all"},
      {"commands", R"(such as {"at": "5s", "run": "stop web"}: start, stop, restart, rm, crash, kill NAME [SIGNAL], )"
                   "write or delete NAME PATH, prune"},
      {"registry", "the system that images are pulled from; empty: all images are there, and have no files"},
      {"max_concurrent_downloads", "layers that are downloaded at once"},
      {"max_download_attempts", "a pull fails after so many downloads of one layer with a wrong digest"},
      {"unpack_rate", "bytes of a layer that one core unpacks in a second"},
      {"create_takes", "the time from the decision to start a container to its process"},
      {"must_stay_up", "a container that fails violates the claim services-stay-up; compose files set it"},
  });
  add_claims(s);
  add_figures(s);
  s.mutants<Mutant>();
  s.sketch<&draw_state>();
  return s;
}

Spec<Registry> registry_spec() {
  Spec<Registry> s("container-registry", "A registry of container images: manifests, and layers by their digests");
  s.config<RegistryConfig>({
      {"images",
       R"(objects with a name and layers; a layer has a name, a size, a digest, a diff_id, and files such as "etc/motd=hello")"},
      {"other_images", "any other image is one layer of so many bytes; 0: it is not found"},
      {"torn", "the share of downloads that arrive damaged"},
  });
  return s;
}

}  // namespace protocols::container
