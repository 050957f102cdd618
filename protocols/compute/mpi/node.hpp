// One rank of an MPI job: the library's progress engine, with the program as its guest.
//
// The program runs in no time, until it blocks. Its node then matches messages, runs collectives as plans of messages, and lets it
// go on when its requests are complete. Where MPI leaves a choice, the seed makes it: whether a send is buffered, whether a
// collective waits for its receivers, and which message a wildcard takes. A correct program works with every choice.
//
// Matching follows the standard. A message takes the first posted receive that fits, or joins the unexpected ones. A receive takes
// the first message of some sender. A wildcard may hold back, as if its messages were late, and later receives cannot pass it.
//
// Left out: contention at a host's network card, and any recovery from the loss of a rank.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>

#include "protocols/compute/mpi/messages.hpp"
#include "protocols/compute/mpi/plans.hpp"
#include "sim/node/node.hpp"

namespace protocols::mpi {

enum class State : std::uint8_t { starting, waiting, polling, computing, sleeping, finished, failed };
SIM_DESCRIBE_ENUM(State, starting, waiting, polling, computing, sleeping, finished, failed)

/// A posted receive or probe.
struct Receive {
  Call call;
  Envelope wants;
  Mode mode{};
  std::uint32_t request = 0;
  std::optional<sim::Time> due{};  ///< of a wildcard that has seen a message: when it takes one
  SIM_DESCRIBE(Receive, call, wants, mode, request, due)
};

/// A queue that is part of a described state.
template <class T>
struct Queue : std::deque<T> {
  friend void hash_into(sim::Digest& d, const Queue& queue) { sim::detail::hash_range(d, queue); }
  friend void json_into(std::string& out, const Queue& queue) { sim::detail::json_range(out, queue); }
};

/// For the measures.
struct Totals {
  std::uint64_t messages = 0;
  std::uint64_t bytes = 0;
  sim::Duration waited{};
  sim::Time ended{};
  std::set<std::pair<Kind, Algorithm>> algorithms{};
};

/// What a blocked rank waits for.
struct Obstacle {
  std::vector<std::uint32_t> ranks;  ///< kAny: any rank
  std::string text;                  ///< "waits in MPI_Recv at ring.c:12 for a message from rank 1 (tag 0)"
  bool unbuffered = false;           ///< a library that buffers would let it go on
};

class Node {
 public:
  explicit Node(const Config& config, Mutant planted = Mutant::none) : config_(std::make_shared<Config>(config)), mutant(planted) {}

  // Data, plans and the guest follow from the events so far, and would only hide the queues in a viewer.
  static constexpr std::string_view type_name() { return "Node"; }
  static constexpr std::string_view field_list() { return "rank, state, call, posted, unexpected, finalized, steps"; }
  template <class Visitor>
  void fields(Visitor&& visitor) const {
    const std::uint64_t steps = guest_.steps();
    visitor(rank, state, wait_.call, posted_, unexpected_, finalized_, steps);
  }

  using Inbox = sim::Accepts<Packet, Ack, Worked, Wake, Resend>;
  void start(sim::Ctx& ctx);
  void on(sim::Ctx& ctx, sim::NodeId from, const Packet& packet);
  void on(sim::Ctx& ctx, sim::NodeId from, const Ack& ack);
  void on(sim::Ctx& ctx, sim::NodeId from, const Worked&);
  void on(sim::Ctx& ctx, const Wake&);
  void on(sim::Ctx& ctx, const Resend&);

  /// Summed over all ranks: the packets on their way, and the ranks that can go on without one. At 0, nothing more happens.
  std::int64_t activity() const;
  Obstacle obstacle() const;
  /// The call in which it waits or polls.
  const Call& blocking_call() const { return wait_.call; }
  bool has_packet_in_flight_to(const Node& peer) const;
  const Queue<Packet>& unexpected() const { return unexpected_; }
  bool finalized() const { return finalized_; }
  /// In this life of its host.
  bool has_run_program() const { return guest_.steps() > 0; }

  std::uint32_t rank = 0;
  State state = State::starting;
  Totals totals;

 private:
  using Key = std::pair<std::uint64_t, std::uint64_t>;  // of a collective: context and sequence

  struct Wait {
    Call call{};
    Mode mode = Mode::all;
    std::vector<std::uint32_t> requests{};  // sorted
    std::size_t complete = 0;
    sim::Time latest{};
    std::optional<sim::Time> due{};  // when enough of them are complete
    sim::Time since{};
    sim::Time until{};     // of a poll or a sleep
    std::string remark{};  // for a deadlock
  };
  struct Done {
    sim::Time at;
    Frame frame;
  };
  /// A send that waits for its receiver.
  struct Sending {
    std::uint32_t to = 0;
    Packet message;
    sim::Time left{};
  };
  struct Collective {
    std::multimap<std::uint32_t, std::vector<Bytes>> arrived{};  // by sender; also before this rank has entered
    std::set<std::uint32_t> entered{};
    std::uint32_t request = 0;  // 0: this rank has not entered
    Call call{};                // until then, that of the first packet
    VectorClock heard{};        // of all packets so far
    std::vector<std::uint32_t> members{};
    Plan plan{};
    std::size_t next = 0;
    std::vector<Bytes> slots{};
    std::set<std::uint32_t> receivers{};  // it ends only when these have entered
    sim::Time sent_until{};
    sim::Time folds_until{};

    std::uint32_t world_rank(std::uint32_t member) const { return members.empty() ? member : members[member]; }
  };
  struct Asked {
    Call call{};
    std::uint32_t peer = 0;
    std::string what{};
  };
  struct Link {
    std::uint64_t sent = 0;
    std::uint64_t expected = 0;
    std::map<std::uint64_t, Packet> early{};
    std::map<std::uint64_t, std::pair<sim::Time, Packet>> unacked{};
    bool owes_ack = false;
    sim::Time heard{};  // the last acknowledgement, or the first packet after it
  };

  // node.cpp: the program.
  void advance(sim::Ctx& ctx);
  void resume(sim::Ctx& ctx);
  std::vector<Frame> exchange(std::string_view replies) { return guest_.exchange(*config_, rank, ranks_, replies); }
  std::uint64_t free_polls(sim::Ctx& ctx);
  void obey(sim::Ctx& ctx, Frame& frame);
  bool well_formed(const Frame& frame) const;
  void begin_wait(sim::Ctx& ctx, Frame& frame);
  void end(sim::Ctx& ctx, const Frame& exit);
  void complete(sim::Ctx& ctx, Frame&& frame, sim::Time at);
  void count_complete(sim::Ctx& ctx, std::uint32_t request, sim::Time at);
  void wake_at(sim::Ctx& ctx, sim::Time at);
  sim::Duration hesitation(sim::Ctx& ctx) const;
  void find(sim::Ctx& ctx, Promise promise, std::string_view text, std::string key = {}) const;
  void fail(sim::Ctx& ctx, Promise promise, std::string_view text);
  void fail_in_loop(sim::Ctx& ctx, std::string_view text);
  Call call_of(const Frame& frame) const { return {frame.function, frame.site, guest_.source(), frame.clock}; }

  // matching.cpp: point-to-point.
  void post_send(sim::Ctx& ctx, Frame& frame);
  void post_receive(sim::Ctx& ctx, const Frame& frame);
  void cancel(sim::Ctx& ctx, std::uint32_t request);
  void arrive(sim::Ctx& ctx, const Packet& message);
  void release(sim::Ctx& ctx, const Packet& answer);
  void deliver(sim::Ctx& ctx, std::uint32_t request, const Packet& message, bool with_data);
  bool fits(const Envelope& wants, const Envelope& message) const;
  std::vector<std::size_t> candidates(std::size_t receive) const;
  bool try_match(sim::Ctx& ctx, std::size_t receive);
  void consume(sim::Ctx& ctx, const Receive& receive, const Packet& message);
  void match_all(sim::Ctx& ctx);

  // collectives.cpp
  void enter(sim::Ctx& ctx, Frame& frame);
  void proceed(sim::Ctx& ctx, Key key);
  bool take_step(sim::Ctx& ctx, Key key, Collective& collective);
  bool fold(sim::Ctx& ctx, Collective& collective, const Step& step, std::vector<Bytes>& theirs);

  // questions.cpp
  void ask(sim::Ctx& ctx, Frame& frame);
  void answer(sim::Ctx& ctx, Frame& frame);
  void serve(sim::Ctx& ctx, const Packet& question);
  void take_answer(sim::Ctx& ctx, const Packet& answer);

  // obstacle.cpp
  std::string near_miss(const Envelope& wants) const;

  // transport.cpp: each packet arrives once and in order.
  sim::Time transmit(sim::Ctx& ctx, std::uint32_t to, Packet&& packet);
  void accept(sim::Ctx& ctx, const Packet& packet);
  void expect_resend(sim::Ctx& ctx);

  std::shared_ptr<const Config> config_;
  Mutant mutant;
  std::uint32_t ranks_ = 1;
  std::shared_ptr<const std::vector<sim::NodeId>> addresses_;  // by rank; peers() would lose a rank that is stopped
  Buffering buffering_{};                                      // of this run; by_seed: each send has its own choice
  bool hesitates_ = false;

  Guest guest_;
  Wait wait_;
  std::vector<Done> done_;
  std::optional<sim::Time> alarm_;
  std::uint64_t calls_ = 0;
  std::uint64_t vain_rounds_ = 0;  // polls in a row that the node has answered with "no"
  std::uint64_t vain_polls_ = 0;   // the same with those that the program has answered itself
  std::uint64_t burst_ = 0;        // bytes sent since time last passed
  bool finalized_ = false;

  Queue<Receive> posted_;
  Queue<Packet> unexpected_;
  std::uint64_t unexpected_bytes_ = 0;
  std::size_t holding_ = 0;  // posted receives with a `due`
  std::optional<Envelope> probed_;
  std::map<std::uint32_t, Sending> sending_;
  std::map<Key, Collective> collectives_;
  std::map<std::uint32_t, Asked> asked_;
  std::uint64_t own_answers_ = 0;  // in a row

  std::map<std::uint32_t, Link> links_;
  std::int64_t balance_ = 0;  // packets sent, minus those accepted
  sim::Time port_free_{};
  bool resending_ = false;
  std::uint32_t back_off_ = 0;
};

/// The time of so many bytes at a rate; 0: no time.
sim::Duration time_of(std::uint64_t bytes, std::uint64_t per_second);

}  // namespace protocols::mpi
