// Host: joins a machine (machine/machine.hpp) to the engine. Servers and clients are built on it.
//
// A machine outlives kills and power losses, so its journal lies on the node's disk. When the node starts again, the machine
// learns how the last life has ended. Its packets travel on the engine's connections, and its syncs wait for the engine's disk.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/check/error_finder.hpp"
#include "sim/check/failure.hpp"
#include "sim/check/roster.hpp"
#include "sim/engine/delegated.hpp"
#include "sim/engine/requested.hpp"
#include "sim/node/disk_condition.hpp"
#include "sim/node/node.hpp"
#include "tools/host/os/program_context.hpp"
#include "tools/programs/guest/journal.hpp"
#include "tools/programs/servers/config.hpp"
#include "tools/programs/servers/conversations.hpp"
#include "tools/programs/servers/dial.hpp"
#include "tools/programs/servers/log_excerpt.hpp"
#include "tools/programs/servers/messages.hpp"
#include "tools/programs/servers/networks.hpp"

namespace sim::servers {

struct Installation;

using verdicts::Failure;
using verdicts::FailureKind;

/// What a runtime has begun to log. The run ends when the rest has had its time, also if the node has started again by then.
struct PendingReport {
  bool is_of_sanitizer = false;
  std::string headline{};
  std::vector<std::string> lines{};  ///< so far
  friend bool operator==(const PendingReport&, const PendingReport&) = default;
};

/// What a node keeps on its disk.
struct PersistentState {
  guest::Journal journal{};
  DiskCondition known{};  ///< what the machine has been told
  bool installed = false;
  std::vector<std::string> remarks{};  ///< what it has done that is not simulated
  std::vector<std::string> missing{};  ///< what its programs were told is not there
  std::string last_crash{};            ///< the call at which a trap has ended its last life
  std::optional<PendingReport> crash_report{};
  std::uint64_t letters_read = 0;    ///< those of its Mailbox that the machine knows
  bool has_completed_setup = false;  ///< of a container, in any life

  static constexpr std::string_view type_name() { return "Remains"; }
  static constexpr std::string_view field_list() { return "installed"; }
  template <class Visitor>
  void fields(Visitor&& visitor) const {
    visitor(installed);
  }
  friend bool operator==(const PersistentState&, const PersistentState&) = default;
  friend void hash_into(Digest& d, const PersistentState& state) { d.add(state.journal.digest()); }
};

/// How the last life has ended, and what has happened to the disk since the machine was last told.
std::string disk_orders(const DiskCondition& known, const DiskCondition& disk, bool restarted);

/// Timers, and the message of a node to itself that waits for its disk.
struct Wake {
  SIM_DESCRIBE(Wake)
};
struct Flush {
  SIM_DESCRIBE(Flush)
};
struct Flushed {
  SIM_DESCRIBE(Flushed)
};
struct CrashReported {
  SIM_DESCRIBE(CrashReported)
};
struct Begin {
  SIM_DESCRIBE(Begin)
};
struct Redial {
  std::int64_t stream = 0;
  SIM_DESCRIBE(Redial, stream)
};

/// The address of a node that is no container. Nodes also know each other by it on shared volumes.
inline constexpr std::uint32_t kFirstAddress = 0x0a000001;  // 10.0.0.1
inline std::uint32_t address_of(NodeId id) { return kFirstAddress + index(id); }
inline NodeId node_at(std::uint32_t address) { return NodeId{address - kFirstAddress}; }

class Host {
 public:
  template <class... More>
  using InboxWith = Accepts<Bytes, Wake, Flush, Flushed, tcp::Connected, tcp::Disconnected, Begin, CrashReported, Ready,
                            check::Roster, More..., VolumeChanged, requested::FaultStatus, requested::PollFault,
                            requested::FaultRepaired, own_kernel::HalfClosed, Redial>;

  void start(Ctx& ctx);
  void on(Ctx& ctx, const check::Roster& roster);
  void on(Ctx& ctx, NodeId from, const Bytes& bytes);
  void on(Ctx& ctx, NodeId from, const tcp::Connected& news);
  void on(Ctx& ctx, NodeId from, const tcp::Disconnected& news);
  void on(Ctx& ctx, NodeId from, const own_kernel::HalfClosed& news);
  void on(Ctx& ctx, const Redial& timer);
  void on(Ctx& ctx, const Wake&) { step(ctx); }
  void on(Ctx& ctx, const Flush&);
  void on(Ctx& ctx, NodeId, const Flushed&);
  void on(Ctx& ctx, const Begin&);
  void on(Ctx& ctx, const CrashReported&) { fail_if_crashed(ctx); }
  void on(Ctx& ctx, NodeId from, const Ready&);
  void on(Ctx& ctx, NodeId, const VolumeChanged&);
  void on(Ctx& ctx, NodeId, const requested::FaultStatus& status);
  static void on(Ctx& ctx, const requested::PollFault& poll) { ctx.tell(poll); }
  void on(Ctx& ctx, NodeId, const requested::FaultRepaired&) { check_again(ctx); }

  const Config& config() const { return config_; }
  const check::Schedule& schedule() const { return roster_.schedule; }
  /// A failure with this node's evidence: what faults have done to it, what it has missed, its last crash and its log.
  Failure failure(FailureKind kind, std::string what) const;
  /// Whether its machine has made a step in this life.
  bool is_awake() const { return awake_; }
  /// The environment of its commands.
  const std::vector<std::string>& environment() const { return environment_; }
  /// That of its scenario. nullptr: it has neither got a Roster nor started.
  const std::shared_ptr<ProgramContext>& context() const { return context_; }
  /// That with which it has ended the run.
  const std::optional<Failure>& fatal_failure() const { return fatal_failure_; }
  /// Only of a container.
  const Conversations& conversations() const { return conversations_; }
  /// The servers to which its main process has a connection. One that has subscribed is there a second time, with kSubscription.
  std::set<Topic> open_connections(const Directory& directory) const;
  /// Those that it has looked up, and that are outside of the scenario.
  std::vector<std::string> outside_names() const;
  bool has_completed_setup() const { return has_completed_setup_; }
  /// False: it only tells others what to run.
  virtual bool has_machine() const { return true; }

 protected:
  /// Whether it has started with the run, and not later or again.
  bool is_first_life() const { return is_first_life_; }
  /// Empty unless ProgramContext::lists_unsynced.
  const std::vector<UnsyncedFile>& unsynced() const { return unsynced_; }
  Host() = default;
  explicit Host(Config config) : config_(std::move(config)) {}
  Host(const Host&) = default;
  Host& operator=(const Host&) = default;
  ~Host() = default;

  virtual bool is_server() const { return false; }
  virtual bool is_paused() const { return false; }
  virtual Time earliest_start() const { return {}; }
  /// The systems that must be ready before begin().
  virtual std::vector<std::string> awaited(const Ctx& ctx) const = 0;
  /// The system whose nodes are $NODES.
  virtual const std::string& cluster(const Ctx& ctx) const = 0;
  virtual void begin(Ctx& ctx) = 0;
  /// Orders that these give are carried out in the same event.
  virtual void hear(Ctx& ctx, const guest::event::Output& output) = 0;
  virtual void hear(Ctx& ctx, const guest::event::Exited& exited) = 0;
  virtual void hear(Ctx&, const guest::event::Listening&) {}
  virtual void hear(Ctx&, const guest::event::StoppedListening&) {}
  virtual void hear(Ctx&, const guest::event::Commands&) {}
  virtual void read_log(const std::string&) {}
  /// A test's fault has ended, so an earlier success does not show that the service has returned.
  virtual void check_again(Ctx&) {}
  /// An installation is not under test, so none of its calls fails.
  virtual bool is_in_setup() const { return false; }
  /// As guest::Command::snapshot.
  virtual int snapshot(Ctx&) const { return -1; }
  /// Whether a crash of any of its processes is a failure. Tests and jobs are judged by their exit codes.
  virtual bool must_not_crash() const { return false; }

  /// With the values of its variables, and the defaults of its image.
  Config completed(Config config) const;
  /// Without the scenario's secrets. All that its programs have written passes this before anybody sees it.
  std::string masked(std::string_view text) const { return context_->secrets->masked(text); }
  /// For a client: it has the root and the files of that system, but none of its shared volumes.
  void adopt_settings_of(const std::string& system);
  void order(const guest::Order& order);
  /// `server` replaces the usual $SERVER.
  void start_task(const Ctx& ctx, Task task, const std::string& line, std::optional<NodeId> server = {});
  std::vector<std::string> make_environment(const Ctx& ctx, bool describes_cluster = true) const;
  /// Without what only matters in a run: its clients, its faults and its inspection.
  guest::order::Boot boot_order_alone(Ctx& ctx) const;
  /// Its machine loads the disk, and the node learns what was logged and found when that was made.
  void load(Ctx& ctx, const Installation& installation);
  /// Whether a fault waits for one of its calls, to take it down there.
  static bool has_crash_trap(Ctx& ctx);
  /// Gives the machine the orders so far, and lets it run.
  void step(Ctx& ctx);
  /// The server starts, so what it has logged before explains no failure.
  void begin_life();
  /// Ends the run. The node's name becomes the subject of `found.what`.
  void fail(Ctx& ctx, std::string_view claim, Failure found);
  /// The same for a program that has misbehaved.
  void fail(Ctx& ctx, std::string_view claim, const std::string& predicate);
  /// Of a task that has just exited. `task` begins the predicate: "has a setup that ".
  Failure exit_failure(const Ctx& ctx, const std::string& task, int wait_status) const;
  /// The same, with the case that has failed.
  Failure test_failure(const Ctx& ctx, const std::string& task, int wait_status) const;
  /// The same for the server, whose message quotes its error at once.
  Failure server_failure(const Ctx& ctx, int wait_status) const;
  /// Whether an error of the disk is so recent that to stop is a fair answer.
  bool may_stop(const Ctx& ctx) const;
  /// Ends the run if its log has the report of a panic or of a sanitizer.
  void fail_if_crashed(Ctx& ctx);
  /// The same for a limit of Faultline: the run is undecided.
  void give_up(Ctx& ctx, const std::string& predicate);
  /// Lists a sentence about this node as not checked.
  void remark(Ctx& ctx, const std::string& predicate) const;
  /// Saves them at no cost: they are no write of the program.
  static void keep(Ctx& ctx, PersistentState state);

  // host_bridge.cpp. These do nothing for a node that is no container.
  /// Whether the containers have started that it must follow.
  bool may_attach(const Ctx& ctx) const;
  /// It gets its addresses and names, or loses them.
  void attach(Ctx& ctx);
  void detach(Ctx& ctx);
  void share_listeners(Ctx& ctx, const std::vector<kernel::Endpoint>& listeners);

  Config config_;
  check::Roster roster_;
  std::optional<Time> last_disk_error_;  // since the server was started
  bool has_completed_setup_ = false;

 private:
  struct Link {
    tcp::Connection connection;
    std::int64_t stream = 0;
    // The rest is for containers.
    kernel::Endpoint peer{};
    bool is_of_init = false;  ///< the main process or a descendant has opened it
    bool is_half_closed = false;
    bool has_subscribed = false;
    bool owes_answer = false;  ///< to a request of the workload `http`
  };

  void take_context(const Ctx& ctx);
  guest::order::Boot boot_order(Ctx& ctx) const;
  std::map<std::string, std::string> cluster_variables(const Ctx& ctx) const;
  void take_all(Ctx& ctx, const guest::Step& done, const guest::Spool& spooled_log);
  static void take(Ctx&, const guest::event::DiskError&) {}
  void take(Ctx& ctx, const guest::event::Output& output) { hear(ctx, output); }
  void take(Ctx& ctx, const guest::event::Exited& exited) {
    end_faults_of(ctx, exited.task);
    hear(ctx, exited);
  }
  void take(Ctx& ctx, const guest::event::Listening& listening) { hear(ctx, listening); }
  void take(Ctx& ctx, const guest::event::StoppedListening& stopped) { hear(ctx, stopped); }
  static void take(Ctx& ctx, const guest::event::Flush&) { ctx.set_timer(Flush{}, {}); }
  void take(Ctx& ctx, const guest::event::Commands& commands) { hear(ctx, commands); }
  void take(Ctx&, UnsyncedFiles unsynced) { unsynced_ = std::move(unsynced.files); }
  void boot_as_container(const Ctx& ctx, guest::order::Boot& boot) const;

  // host_network.cpp
  void take(Ctx& ctx, kernel::Segment segment);
  void take(Ctx& ctx, const guest::event::Abortive& abortive);
  void add_link(Link link);
  void close_link(Ctx& ctx, std::int64_t stream);
  bool runs_programs(const Ctx& ctx, NodeId id) const;
  Bytes bytes_of(kernel::Segment segment) const;
  void send_datagram(Ctx& ctx, const kernel::Segment& segment);
  void open_link(Ctx& ctx, const tcp::Connection& connection, const kernel::Segment& open);
  void open_within_machine(Ctx& ctx, NodeId to, const kernel::Segment& open);
  void send_packet(Ctx& ctx, kernel::Segment segment);
  void note_sent(const Ctx& ctx, Link& link, Bytes& bytes);
  bool address(const Ctx& ctx, NodeId from, const Bytes& bytes, kernel::Segment& segment) const;
  void note_received(Ctx& ctx, Link& link, const Bytes& bytes);

  // host_bridge.cpp
  void join_bridge(Ctx& ctx);
  Bridge bridge(const Ctx& ctx) const;
  void publish_port(Ctx& ctx);
  void vacate_addresses(Ctx& ctx);
  std::string network_orders(const Ctx& ctx);
  bool is_own_address(kernel::IpAddress address) const;
  bool is_on_link(kernel::IpAddress address) const;
  void send_from_container(Ctx& ctx, const kernel::Segment& datagram);
  void begin_dial(Ctx& ctx, kernel::Segment open);
  void dial(Ctx& ctx, std::int64_t stream);
  void lose_syn(Ctx& ctx, std::int64_t stream);
  void end_dial(Ctx& ctx, std::int64_t stream);
  std::shared_ptr<const Networks> networks_;
  Port port_;
  Bridge told_bridge_;  // as its machine knows it
  std::vector<kernel::Ethernet> interfaces_;
  std::map<std::int64_t, Dial> dials_;  // by stream
  Neighbours neighbours_;
  Conversations conversations_;

  // host_faults.cpp
  std::string fault_orders(Ctx& ctx);
  static bool reads_segments(Ctx& ctx);
  bool resets(Ctx& ctx, std::int64_t stream, std::string_view direction, std::size_t size);
  static void take(Ctx& ctx, const guest::event::NewPlace& reached);
  void take(Ctx& ctx, const guest::event::Struck& struck) const;
  void take(Ctx& ctx, const guest::event::Lost& lost);

  // host_volumes.cpp
  void join_volumes(Ctx& ctx, std::uint32_t address);
  std::string volume_orders(Ctx& ctx, PersistentState& state) const;
  void take(Ctx& ctx, kernel::shared::Changes changes) const;

  // host_failures.cpp
  void keep_log(Ctx& ctx, const guest::Spool& earlier_lines, const std::vector<std::string>& lines);
  void find_error(const Ctx& ctx, std::string_view whole);
  void judge_log_line(Ctx& ctx, const std::string& whole);
  void take(Ctx& ctx, const guest::event::Missing& missing);
  void take(Ctx& ctx, const guest::event::Crashed& crashed);
  void take(Ctx& ctx, const guest::event::Reported& reported);

  // host_tests.cpp
  struct FaultRequest {
    std::optional<Task> task{};  ///< nothing: it has exited meanwhile
    Time at{};
    Duration grace{};  ///< of a stop
    std::optional<Duration> lasts{};
  };
  void take(Ctx& ctx, const guest::event::FaultAsked& asked);
  void take(Ctx& ctx, const guest::event::TestCases& ended);
  void end_faults_of(Ctx& ctx, Task task);
  FaultRequest request_;                                    // the latest
  std::map<Task, std::vector<std::uint32_t>> open_faults_;  // those that end with their task
  std::vector<guest::TestCase> failed_cases_;               // of the last test

  std::shared_ptr<ProgramContext> context_;
  std::string orders_;  // as guest/wire.hpp writes them
  std::vector<std::string> missing_;
  std::vector<std::string> environment_;
  LogExcerpt log_;
  verdicts::ErrorFinder errors_;
  std::vector<std::string> harm_;                          // what faults have done to it before this life, as clauses
  std::optional<verdicts::Crash> crash_;                   // the last in this life
  std::optional<std::vector<std::uint32_t>> told_faults_;  // the delegated ones that the machine knows
  std::map<std::uint32_t, std::uint64_t> packets_seen_;    // by the fault that will reset a connection
  bool is_first_life_ = false;
  bool awake_ = false;  // the machine has made a step in this life
  bool failed_ = false;
  std::optional<Failure> fatal_failure_;
  std::set<NodeId> ready_;
  std::vector<UnsyncedFile> unsynced_;
  std::map<std::uint64_t, Link> links_;                // by the number of the connection
  std::map<std::int64_t, std::uint64_t> connections_;  // by stream
};

}  // namespace sim::servers
