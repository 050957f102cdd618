#include "tools/programs/servers/spec.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "sim/check/measure_names.hpp"
#include "sim/check/spec.hpp"
#include "sim/check/tolerance.hpp"
#include "sim/check/typed_claim.hpp"
#include "tools/host/os/program_context.hpp"
#include "tools/programs/rootfs/test_commands.hpp"
#include "tools/programs/servers/claims.hpp"
#include "tools/programs/servers/client.hpp"
#include "tools/programs/servers/composer.hpp"
#include "tools/programs/servers/http_client.hpp"
#include "tools/programs/servers/inspection.hpp"
#include "tools/programs/servers/secrets.hpp"
#include "tools/programs/servers/server.hpp"
#include "tools/programs/servers/step_grammar.hpp"

namespace sim::servers {

namespace {

/// A step of a machine takes about 100 us, and its start 0.3 s. An ordinary event takes 0.3 us.
constexpr check::Costs kCosts{.event = 300, .start = 1'000'000};

const Host& host_of(const Servers& servers, NodeId id) {
  if (const auto* client = servers.other<Client>(id)) return *client;
  if (const auto* composer = servers.other<Composer>(id)) return *composer;
  return servers.node(id);
}

bool has_unused_test_commands(const Servers& servers) {
  if (servers.members().empty() || !clients_of<Composer>(servers).empty()) return false;
  const auto runs_them_all = [&](NodeId id) {
    return servers.other<Composer>(id) != nullptr && !servers.other<Composer>(id)->has_machine();
  };
  if (std::ranges::any_of(servers.members("clients"), runs_them_all)) return false;
  return std::ranges::any_of(servers.node(servers.members().front()).config().files, rootfs::brings_test_commands, copy_in);
}

Value remarks_of(const Servers& servers) {
  std::vector<std::pair<std::string, std::vector<std::string>>> names;  // by remark
  for (const NodeId id : hosts_of(servers)) {
    for (const std::string& remark : servers.saved<PersistentState>(id).remarks) {
      auto known = std::ranges::find_if(names, [&](const auto& it) { return it.first == remark; });
      if (known == names.end()) known = names.insert(known, {remark, {}});
      known->second.push_back(servers.name(id));
    }
  }
  Value::List out;
  for (const auto& [remark, who] : names) out.emplace_back(fmt::format("{} {}", fmt::join(who, ", "), remark));
  if (has_unused_test_commands(servers)) out.emplace_back("the test commands, since no client has the workload test-commands");
  return out;
}

check::Readiness readiness_of(const View& view, std::span<const NodeId> members) {
  const Servers servers(view, members);
  bool listen = true;
  bool have_finished = true;
  for (const NodeId id : members) {
    const Server& server = servers.node(id);
    if (!servers.up(id) || server.why_not_ready({})) return check::Readiness::not_ready;
    listen = listen && server.listens();
    have_finished = have_finished && server.has_finished();
  }
  if (have_finished) return check::Readiness::finished;
  return listen ? check::Readiness::listening : check::Readiness::ready;
}

std::string readiness_text(const Servers& servers) {
  constexpr std::array kWords{"not ready", "ready", "listening", "finished"};
  std::vector<std::string> names;
  for (const NodeId id : servers.members()) names.push_back(servers.name(id));
  const auto state = static_cast<std::size_t>(readiness_of(servers.view(), servers.members()));
  return fmt::format("{}: {}\n", fmt::join(names, ", "), kWords.at(state));
}

std::string save_files(const Servers& servers) {
  std::string out;
  for (const NodeId id : hosts_of(servers)) {
    const Host& host = host_of(servers, id);
    if (!host.has_machine()) continue;
    const std::shared_ptr<ProgramContext> context = cli::context_or_default(host.context());
    const std::string folder = cli::folder_for_nodes(*context) + "/" + servers.name(id);
    const guest::Moment now{.steady = servers.steady_clock(id).ns, .wall = servers.clock(id).ns};
    const cli::NodeInspection wanted = cli::inspection_of_nodes(*context);
    const bool is_meant = wanted.node.empty() ? std::ranges::count(servers.members(), id) > 0 : wanted.node == servers.name(id);
    const std::string failure = inspect({.state = servers.saved<PersistentState>(id),
                                         .disk = servers.saved<DiskCondition>(id),
                                         .is_up = servers.up(id) && host.is_awake(),
                                         .now = now,
                                         .environment = host.environment(),
                                         .secrets = context->secrets},
                                        is_meant ? wanted : cli::NodeInspection{}, folder);
    if (!failure.empty()) out += fmt::format("{}: {}\n", servers.name(id), failure);
  }
  return out;
}

/// A run keeps the view of the last role, to notice a change. So the text must not be the node's own, which is overwritten.
std::string_view role_of(const Server& server) {
  return server.role().empty() ? std::string_view() : server.context()->roles->intern(server.role());
}

std::string admit(const Value& settings, std::shared_ptr<ProgramContext>& context) {
  cli::admit_programs(settings, context);
  return wrong_values(config_in(settings.to_json()), *context);
}

template <Load L>
check::WorkloadInfo workload(std::string name, std::string doc, check::WorkloadKind kind = check::WorkloadKind::own) {
  check::WorkloadInfo out{std::move(name), std::move(doc), kind,
                          [](const check::Workload& given) { return NodeBox(Client(L, given)); }};
  if (L == Load::script) return out;
  out.step_grammar = [](const check::Workload& given, const Value&, check::StepGrammar& grammar) {
    grammar = step_grammar_of(L, given.kind);
  };
  return out;
}

check::SystemInfo servers() {
  check::Spec<Server> spec("servers", "real servers, unchanged, on simulated sockets and disks");
  spec.config<Config>(
      {{"behaviour",
        "linux-host: kills and pauses look to other nodes as on Linux. docker: the node is also a container, with Docker's names, "
        "addresses, health checks and restarts"},
       {"command", "the shell command that runs the server, in the foreground. The command line must allow it: `--allow /bin/sh`"},
       {"setup", "a shell command that runs before it, once for each fresh disk. What it writes is durable"},
       {"reuse", "what runs only once for all seeds, which then start from the disk that it has left"},
       {"env", "environment variables, as NAME=value"},
       {"variables", "where the values of ${.env:NAME} and ${env_file:NAME} are read, as dotenv:PATH or env_file:PATH"},
       {"files", "files and folders that are copied into /node, or PATH:TARGET. Paths are relative to the scenario's folder"},
       {"inline_files", "as files, but with the content, as /etc/motd:644:hello. A target that ends with / is an empty folder"},
       {"folders", "empty folders on its disk. They and the targets of files may also lie below /usr or /opt"},
       {"visible", "folders of your machine that it can read, besides /usr, /opt, /home and the like"},
       {"aliases", "further host names of the system"},
       {"port", "it is ready when it listens on this TCP port; 0: none"},
       {"listens", "it is ready when it listens on any TCP port that other nodes can reach"},
       {"published", "with listens: only one of these ports counts, each written as a string"},
       {"healthcheck", "a shell command: it is ready when this exits with 0. It runs after each start, and after the faults"},
       {"role", "a shell command. Each line that it prints is the node's role from then on. It runs again when it has ended"},
       {"role_lines", "as ROLE=TEXT: the node has this role after a line of its log with this text"},
       {"probe_every", "the pause between two runs of healthcheck, or of role"},
       {"probe_timeout", "a health check that takes longer has failed"},
       {"depends_on", "systems whose nodes must be ready before its first start"},
       {"start_at", "it does not start before this time"},
       {"sync_at", "all that it has written becomes durable at this time, as if it had started long ago; 0s: never"},
       {"on_exit",
        "what an exit of the command means: a violation, a restart, a restart only after a failure, or (done) that exit code 0 "
        "makes the node ready"},
       {"may_finish", "exit code 0 is never a failure, whatever on_exit says"},
       {"retry", "with on_exit done: a failed job is started again after 1s, until it exits with 0"},
       {"client",
        "the shell command of the clients' program, which reads a line for each operation and writes one for its outcome"},
       {"test", "the shell command that the workload script runs. Its exit code is the verdict"},
       {"requests", "what the workload http sends, each as `[METHOD] [:PORT]/PATH [STATUS]`; headers and a body may follow"},
       {"file_system", "ext4: syncing a new file also makes its name durable; posix: only syncing its directory does"},
       {"cpu_seconds", "a program that computes for this CPU time without waiting makes the run undecided"},
       {"date",
        "the wall-clock time of all nodes when the run begins: 2026-12-29T08:00:00Z, or a day for its last minute; empty: "
        "2023-11-14"},
       {"assertions",
        "what the SDKs of Antithesis report are claims, and an abort, a panic or a sanitizer's report is a violation"},
       {"setup_complete", "it is ready when one of its programs has said so through an SDK of Antithesis"},
       {"image",
        "its root is this OCI image: the path of an archive or a layout, or a name in the store of Docker, Podman or Buildah"},
       {"image_id", "the image must have this id, as sha256:HEX. A bundle stores it"},
       {"entrypoint",
        "the program and its first arguments, in place of the image's Entrypoint and Cmd. One empty string means none"},
       {"cmd", "in place of the image's Cmd. Without an image: the program and its arguments, in place of command"},
       {"healthcheck_test", "a health check in Docker's form: NONE, or CMD and its words, or CMD-SHELL and a shell command"},
       {"user", "in place of the image's User: USER or USER:GROUP, by name or number"},
       {"working_dir", "the folder in which commands run; empty: the image's WorkingDir, or /node without an image"},
       {"stop_signal",
        "a fault stop sends this to the main process alone; empty: the image's StopSignal, or without an image SIGTERM to the "
        "process group"},
       {"init", "as in Docker: without it, the main process of an image ignores a stop signal for which it has no handler"},
       {"tmpfs", "folders that are empty at each start. With docker, options may follow, as /run:size=1m,mode=700,uid=9"},
       {"read_only", "paths of an image's node that nobody can write"},
       {"volumes", "as NAME:PATH: all nodes that name a volume see the same files in it"},
       {"test_cases", "its job, test or test commands are asked for their cases, and each case is a claim"},
       {"discovers", "ports on which the workload http also sends the GETs that the first page or an OpenAPI document names"},
       {"health_interval", "docker: the time before each health check; 0s: the image's, or 30s"},
       {"health_timeout", "docker: a health check that takes longer has failed; 0s: the image's, or 30s"},
       {"health_retries", "docker: so many failures in a row make it unhealthy; 0: the image's, or 3"},
       {"health_start_period", "docker: failures in this time after a start do not count; 0s: the image's"},
       {"health_start_interval", "docker: the interval in the start period; 0s: the image's, or 5s"},
       {"max_restarts", "docker: restart-on-failure gives up after so many; 0: never"},
       {"stop_grace_period", "docker: a stop kills it after this time, unless the fault's own grace is shorter"},
       {"starts_after", "docker: systems whose containers must have started before its first start"},
       {"hostname", "docker: its own name, which others can look up too; empty: twelve hexadecimal digits"},
       {"domainname", "docker: follows the hostname in /etc/hosts"},
       {"container_names", "docker: a name for each node; empty: those of the nodes"},
       {"networks",
        "docker: each as NAME, and then any of subnet, ip_range, gateway, ip and alias, as back,subnet=192.0.2.0/24,ip=192.0.2.7; "
        "empty: default"},
       {"network_mode", "docker: none, or service:SYSTEM to share the network of its first node"},
       {"extra_hosts", "docker: lines for its /etc/hosts, as NAME:ADDRESS"},
       {"tty", "docker: the standard streams of its main process are a terminal"},
       {"stdin_open", "docker: a read from stdin waits"},
       {"ulimits", "docker: as nofile=200:300; -1 means no limit"},
       {"sysctls", "docker: as net.core.somaxconn=777"},
       {"cap_add", "docker: capabilities that root has besides the default ones, or ALL"},
       {"cap_drop", "docker: capabilities that it lacks, or ALL"},
       {"shm_size", "docker: the size of /dev/shm; empty: 64m"},
       {"nocopy", "docker: paths of folders and volumes that do not begin with the files of the image"},
       {"talks_to",
        "docker: servers with which it must exchange data again after the faults, as broker:6379,every=1s. With says=BRPOP, it "
        "must send that command"},
       {"secrets", "paths on the node of files whose content is masked in logs and packets, besides those in /run/secrets"}});
  spec.costs(kCosts).watches_all().role<role_of>();
  spec.conformance(kKeepsRunning, "no server ends by itself, crashes, loops, or floods its log");
  spec.conformance(kCanBeSimulated,
                   "the programs can be started, and need nothing that is not simulated. Otherwise it is undecided");
  spec.conformance(kSpeaksTheProtocol, "each client program answers each operation with one line of the right form");
  spec.conformance(kTestPasses, "each test script and each job exits with 0");
  spec.sometimes("restarted", "a server has ended by itself, and was started again");
  spec.eventually("service-returns", "all servers are ready, and each client has had a success", ServiceReturns{}, kRecovery);
  spec.measure(check::kRemarks, "what the programs have done that is not simulated", remarks_of);
  spec.show("readiness", "whether a system is not ready, ready, listening or finished", readiness_text);
  spec.show("pending", "what its servers and clients have yet to do before the run may end early", pending_of);
  spec.show(cli::kNodeFiles, "saves the log and the files of each node", save_files);

  std::vector<check::WorkloadInfo> workloads{
      workload<Load::keyed>("kv", "get, put, cas, append and delete on keys", check::WorkloadKind::kv),
      workload<Load::keyed>("register", "get and put of one key", check::WorkloadKind::reg),
      workload<Load::keyed>("cas-register", "get, put and cas of one key", check::WorkloadKind::cas_register),
      workload<Load::set>("set", "add an element, and read all; it ends with a read"),
      workload<Load::counter>("counter", "add to a counter, and read it; it ends with a read"),
      workload<Load::unique_ids>("unique-ids", "generate an id"),
      workload<Load::script>("script", "runs the setting test once"),
      {.name = "http",
       .doc = "sends the setting requests to each server",
       .kind = check::WorkloadKind::own,
       .make = [](const check::Workload& given) { return NodeBox(HttpClient(given)); },
       .repeats = false},
      {"test-commands", "runs the commands in /opt/antithesis/test/v1, each as its prefix says", check::WorkloadKind::own,
       [](const check::Workload& given) { return NodeBox(Composer(given)); }}};
  spec.history("linearizable-kv", "kv")
      .history("set-full", "set")
      .history("counter", "counter")
      .history("unique-ids", "unique-ids");
  for (const char* isolation : {"strict-serializable", "serializable", "snapshot-isolation", "read-committed"}) {
    const std::string name = fmt::format("{}-list-append", isolation);
    spec.history(name, name);
    workloads.push_back(workload<Load::list_append>(name, fmt::format("transactions on lists, judged as {}", isolation)));
  }
  check::SystemInfo out = spec.info();
  out.admit = admit;
  out.workloads = std::move(workloads);
  out.opaque = true;
  out.traits = {.has_foreign_clients = true, .has_real_files = true, .tells_assertions = true, .usual_progress = 20_s};
  out.readiness = readiness_of;
  out.is_settled = [](const View& view, std::span<const NodeId> members) { return pending_of(Servers(view, members)).empty(); };
  // Servers get a mix of their own. So only a job is asked, and it takes none of the faults of simulated systems beside it.
  out.tolerates = [](const Value&, std::size_t, check::FaultTolerance& tolerance) { tolerance.faults.keep_only({}); };
  return out;
}

}  // namespace

}  // namespace sim::servers

void faultline_add_servers(sim::check::Catalog& catalog) { catalog.add(sim::servers::servers()); }
