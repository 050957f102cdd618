// A key-value store on libraft, for the stock clients. Every operation goes through the log, also a read.
#include <array>
#include <charconv>
#include <cstdlib>
#include <map>

#include "adapter.hpp"
#include "protocols/parts/kv/client.hpp"
#include "protocols/parts/kv/machine.hpp"
#include "sim/check/spec.hpp"
#include "sim/modules/module.hpp"
#include "sim/script/replayed.hpp"

namespace libraft {
namespace {

namespace kv = protocols::kv;
using namespace sim::literals;

// libraft replicates bytes. A number is "12 ", and a string is its length and its bytes.
struct Writer {
  std::string bytes;
  void operator()(const auto&... fields) { (write(fields), ...); }
  void write(const std::string& text) {
    write(text.size());
    bytes += text;
  }
  template <class T>
  void write(const T& value) {
    if constexpr (sim::Described<T>) {
      value.fields(*this);
    } else {
      bytes.append(std::to_string(static_cast<std::uint64_t>(value))).push_back(' ');
    }
  }
};

struct Reader {
  explicit Reader(const raft_buffer& buffer) : bytes(static_cast<const char*>(buffer.base), buffer.len) {}
  std::string_view bytes;
  template <class... T>
  void operator()(T&... fields) {
    ((fields = read<T>()), ...);
  }
  template <class T>
  T read() {
    T value{};
    if constexpr (sim::Described<T>) {
      value.fields(*this);
    } else if constexpr (std::same_as<T, std::string>) {
      const auto size = read<std::size_t>();
      value = bytes.substr(0, size);
      bytes.remove_prefix(size);
    } else {
      std::uint64_t number = 0;
      const char* space = std::from_chars(bytes.data(), bytes.data() + bytes.size(), number).ptr;
      bytes.remove_prefix(static_cast<std::size_t>(space + 1 - bytes.data()));
      value = static_cast<T>(number);
    }
    return value;
  }
};

// libraft leaves the padding of an encoded configuration uninitialised. It would reach the disk, and differ in each repetition.
raft_heap zeroing_heap{.data = nullptr,
                       .malloc = [](void*, std::size_t size) { return std::calloc(1, size); },
                       .free = [](void*, void* block) { std::free(block); },
                       .calloc = [](void*, std::size_t n, std::size_t size) { return std::calloc(n, size); },
                       .realloc = [](void*, void* block, std::size_t size) { return std::realloc(block, size); },
                       .aligned_alloc = [](void*, std::size_t align, std::size_t size) { return std::aligned_alloc(align, size); },
                       .aligned_free = [](void*, std::size_t, void* block) { std::free(block); }};

struct Config {
  std::uint32_t snapshot_threshold = 1024;
  std::uint32_t snapshot_trailing = 2048;
  bool pre_vote = false;
  SIM_DESCRIBE(Config, snapshot_threshold, snapshot_trailing, pre_vote)
  std::string wrong() const {
    return snapshot_threshold == 0 || snapshot_trailing == 0 ? "snapshot_threshold and snapshot_trailing must be at least 1" : "";
  }
};

enum class Role : std::uint8_t { unavailable, follower, candidate, leader };  // as raft_state() numbers them
SIM_DESCRIBE_ENUM(Role, unavailable, follower, candidate, leader)

/// What claims and the viewer see of a server.
struct Status {
  Role role{};
  std::uint64_t term = 0;
  std::uint64_t last_index = 0;
  std::uint64_t last_applied = 0;
  SIM_DESCRIBE(Status, role, term, last_index, last_applied)
};

class Server : public Adapter {
 public:
  Server(const Config& config, Mutant planted) : Adapter(planted), config_(config) {
    fsm_.version = 1;
    fsm_.data = this;
    fsm_.apply = apply;
    fsm_.snapshot = snapshot;
    fsm_.restore = restore;
  }
  ~Server() { raft_close(&raft_, nullptr); }

  using Inbox =
      sim::Accepts<kv::Request, RequestVote, RequestVoteResult, AppendEntries, AppendEntriesResult, InstallSnapshot, Synced, Tick>;
  using Adapter::on;

  void start(sim::Ctx& ctx) {
    enter(ctx, [&] {
      raft_init(&raft_, &io, &fsm_, id_of(ctx.self()), ctx.name().c_str());
      raft_set_snapshot_threshold(&raft_, config_.snapshot_threshold);
      raft_set_snapshot_trailing(&raft_, config_.snapshot_trailing);
      raft_set_pre_vote(&raft_, config_.pre_vote);
      raft_configuration configuration = voters(ctx);
      raft_bootstrap(&raft_, &configuration);  // refused after a restart
      raft_configuration_close(&configuration);
      if (const int error = raft_start(&raft_)) {
        ctx.note(raft_strerror(error));
        ctx.exit(1);
      }
    });
  }

  void on(sim::Ctx& ctx, sim::NodeId, const kv::Request& request) {
    Writer command;
    command(request);
    const raft_buffer buffer = buffer_of(command.bytes);
    auto* proposal = new struct raft_apply();
    const auto release = [](struct raft_apply* done, int, void*) { delete done; };
    enter(ctx, [&] {
      if (raft_apply(&raft_, proposal, &buffer, 1, release) == 0) return;
      delete proposal;
      raft_free(buffer.base);
      answer(request, kv::Status::not_leader, {});
    });
  }

  Status state() {
    return {.role = static_cast<Role>(raft_state(&raft_)),
            .term = raft_.current_term,
            .last_index = raft_last_index(&raft_),
            .last_applied = raft_last_applied(&raft_)};
  }

 private:
  static Server& of(raft_fsm* fsm) { return *static_cast<Server*>(fsm->data); }

  static int apply(raft_fsm* fsm, const raft_buffer* command, void** result) {
    Server& server = of(fsm);
    const auto request = Reader(*command).read<kv::Request>();
    const std::optional<kv::Answer> outcome = server.machine_.apply(request);
    if (outcome && raft_state(&server.raft_) == RAFT_LEADER) server.answer(request, kv::Status::ok, *outcome);
    *result = nullptr;
    return 0;
  }
  static int snapshot(raft_fsm* fsm, raft_buffer** buffers, unsigned* n) {
    const kv::Tables& tables = *of(fsm).machine_.tables;
    Writer out;
    out(tables.values.size());
    for (const auto& [key, value] : tables.values) out(key, value);
    for (const kv::Done& session : tables.sessions) out(session);
    const raft_buffer buffer = buffer_of(out.bytes);
    *buffers = raft_copy(&buffer);
    *n = 1;
    return 0;
  }
  static int restore(raft_fsm* fsm, raft_buffer* buffer) {
    Reader in(*buffer);
    kv::Tables tables;
    for (auto values = in.read<std::size_t>(); values > 0; --values) {
      const auto key = in.read<std::uint32_t>();
      tables.values[key] = in.read<std::string>();
    }
    while (!in.bytes.empty()) tables.sessions.push_back(in.read<kv::Done>());
    of(fsm).machine_.tables.write() = std::move(tables);
    of(fsm).ctx_->mark("snapshot-restored");
    raft_free(buffer->base);
    return 0;
  }

  void answer(const kv::Request& request, kv::Status status, const kv::Answer& outcome) {
    raft_id leader = 0;
    const char* address = nullptr;
    raft_leader(&raft_, &leader, &address);
    // Not send(): waiting for the disk is libraft's job, and is what the sweep tests.
    ctx_->send_at_once(request.session.client, kv::Reply{.slot = request.session.slot,
                                                         .sequence = request.sequence,
                                                         .status = status,
                                                         .leader = leader == 0 ? std::nullopt : std::optional(node_of(leader)),
                                                         .found = outcome.found,
                                                         .value = outcome.value});
  }

  Config config_;
  kv::Machine machine_;
  raft_fsm fsm_{};
  raft raft_{};
};

using Node = sim::Replayed<Server, Config, Mutant>;
using Cluster = sim::check::Cluster<Node>;

std::string_view role_of(const Node& node) {
  constexpr std::array<std::string_view, 4> names{"unavailable", "follower", "candidate", "leader"};
  return names[static_cast<std::size_t>(node.state().role)];
}
std::uint64_t term_of(const Node& node) { return node.state().term; }

struct ElectionSafety {
  std::map<std::uint64_t, sim::NodeId> leaders;  ///< by term
  SIM_DESCRIBE(ElectionSafety, leaders)

  sim::check::Violation operator()(const Cluster& cluster, sim::NodeId changed) {
    const Status& status = cluster.node(changed).state();
    if (status.role != Role::leader) return {};
    const sim::NodeId first = leaders.try_emplace(status.term, changed).first->second;
    if (first == changed) return {};
    return cluster.name(first) + " and " + cluster.name(changed) + " both lead term " + std::to_string(status.term);
  }
};

bool leader_exists(const Cluster& cluster, sim::NodeId) {
  const auto leads = [&](sim::NodeId id) { return cluster.up(id) && cluster.node(id).state().role == Role::leader; };
  return std::any_of(cluster.members().begin(), cluster.members().end(), leads);
}

sim::check::Spec<Node> spec() {
  sim::check::Spec<Node> out("libraft", "a key-value store on Canonical's C library of Raft");
  out.config<Config, Mutant>({{"snapshot_threshold", "entries between two snapshots"},
                              {"snapshot_trailing", "entries that stay in the log behind a snapshot"},
                              {"pre_vote", "a candidate asks before it raises its term"}})
      .mutants<Mutant>()
      .role<&role_of>({"unavailable", "follower", "candidate", "leader"})
      .epoch<&term_of>("term")
      .always("election-safety", "a term has at most one leader", ElectionSafety{})
      .eventually("leader-exists", "a server leads", &leader_exists, sim::check::usually(10_s))
      .sometimes("snapshot-restored", "a server continues from a snapshot")
      .clients<kv::Client>()
      .history("linearizable-kv");
  return out;
}

}  // namespace
}  // namespace libraft

FAULTLINE_MODULE(catalog) {
  raft_heap_set(&libraft::zeroing_heap);
  catalog.add(libraft::spec());
}
