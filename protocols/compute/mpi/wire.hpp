// What a rank's program and its node say to each other: batches of frames. The program's last frame of a batch blocks it, and the
// node's last frame lets it go on. Both sides run on one machine, so numbers keep their bytes. The runtime
// (tools/parallel/mpi/runtime) includes this file and links nothing of Faultline.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "protocols/compute/mpi/vector_clock.hpp"
#include "sim/core/describe.hpp"
#include "sim/core/rc.hpp"

namespace protocols::mpi {

/// A rank's process finds its socket by this variable, and a program names this library if `simulate cc` has linked it.
inline constexpr const char* kSocketVariable = "FAULTLINE_MPI_SOCKET";
inline constexpr std::string_view kRuntimeLibrary = "libfaultline-mpi.so";

/// A batch crosses the socket as its length and its bytes, in packets of at most this size. A shorter read would lose the rest.
inline constexpr std::size_t kLargestPacket = 1 << 16;

/// MPI_ANY_SOURCE and MPI_ANY_TAG.
inline constexpr std::uint32_t kAny = ~std::uint32_t{0};

/// The data of a message. A digest has only its size: programs send padding and pointers, which differ from run to run.
class Bytes {
 public:
  Bytes() = default;
  explicit Bytes(std::string bytes) : held_(sim::Rc<std::string>::make(std::move(bytes))) {}
  std::string_view view() const { return held_ ? std::string_view(*held_) : std::string_view(""); }
  std::size_t size() const { return view().size(); }

  friend bool operator==(const Bytes& a, const Bytes& b) { return a.view() == b.view(); }
  friend void hash_into(sim::Digest& d, const Bytes& b) { d.add(b.size()); }
  friend void json_into(std::string& out, const Bytes& b) { out.append("\"").append(std::to_string(b.size())).append(" bytes\""); }

 private:
  sim::Rc<std::string> held_;
};

/// The sequence of basic types that a buffer holds (MPI 4.1, section 5.1).
struct Signature {
  std::uint64_t hash = 0;  ///< 0: MPI_PACKED, which fits everything of its size
  std::uint64_t bytes = 0;
  std::uint64_t items = 0;       ///< number of basic values
  std::array<char, 32> basic{};  ///< the name of their type, if they have only one
  SIM_DESCRIBE(Signature, hash, bytes, items, basic)

  bool fits(const Signature& other) const { return bytes == other.bytes && (hash == other.hash || hash == 0 || other.hash == 0); }
  /// "3 MPI_INT".
  std::string text() const {
    if (bytes == 0) return "nothing";
    if (basic[0] == 0) return std::to_string(bytes) + " bytes of mixed types";
    return std::to_string(items) + " " + std::string(basic.begin(), std::find(basic.begin(), basic.end(), '\0'));
  }
};

enum class Verb : std::uint8_t {
  // From the program, which goes on.
  send,
  receive,
  cancel,
  collective,
  finalize,
  finding,  ///< `text` breaks `promise`
  output,   ///< `text`, to the descriptor `tag`
  ask,      ///< a question to the library of `peer`. `request`: 0 if it needs no answer; `text`: what the rank then waits for
  answer,   ///< to the question `request` of `peer`
  alarm,    ///< `request` is complete after `amount` nanoseconds
  caveat,   ///< `function` is not checked, and `text` says why
  stack,    ///< `site` stands for the addresses in `numbers`: a call and its callers. Only the launcher sees it
  // From the program, which blocks.
  wait,    ///< for the requests in `numbers`
  work,    ///< `amount` nanoseconds of a core
  sleep,   ///< `amount` nanoseconds
  fail,    ///< a finding after which it cannot go on
  exit,    ///< with the code `amount`; `tag` is 1 if it has not skipped a needed MPI_Finalize
  folded,  ///< the end of the answer to `fold` or `serve`
  // From the node.
  done,    ///< `request` is complete
  fold,    ///< apply the operator of `request` to two pieces
  serve,   ///< what `peer` has asked
  resume,  ///< at the time `amount`, with a random number in `context`. It may answer `sequence` polls with "no" by itself
};

enum class Mode : std::uint8_t {
  plain,
  synchronous,  ///< these three: of a send
  buffered,
  ready,
  probe,   ///< of a receive: it takes nothing
  glance,  ///< the same, and it ends with the next wait (MPI_Iprobe)
  all,     ///< these four: of a wait
  any,
  poll_all,
  poll_any,
  cancelled,  ///< of `done`
};
SIM_DESCRIBE_ENUM(Mode, plain, synchronous, buffered, ready, probe, glance, all, any, poll_all, poll_any, cancelled)

enum class Kind : std::uint8_t {
  barrier,
  bcast,
  gather,
  scatter,
  allgather,
  alltoall,
  reduce,
  allreduce,
  reduce_scatter,
  scan,
  exscan,
  neighbors,
};
SIM_DESCRIBE_ENUM(Kind, barrier, bcast, gather, scatter, allgather, alltoall, reduce, allreduce, reduce_scatter, scan, exscan,
                  neighbors)

/// The claims that one rank can break by itself.
enum class Promise : std::uint8_t {
  ranks_survive,
  ranks_succeed,
  arguments_valid,
  types_match,
  buffers_untouched,
  requests_complete,
  handles_freed,
  calls_supported,
  results_right,
  race_free,
  ranks_start,
};
SIM_DESCRIBE_ENUM(Promise, ranks_survive, ranks_succeed, arguments_valid, types_match, buffers_untouched, requests_complete,
                  handles_freed, calls_supported, results_right, race_free, ranks_start)

/// The `tag` of a collective.
inline constexpr std::uint32_t kIrregular = 1;    // each rank may have another count
inline constexpr std::uint32_t kOwnOperator = 2;  // of MPI_Op_create
inline constexpr std::uint32_t kKeepsOrder = 4;   // the operator does not commute

/// The `tag` of Verb::fail.
inline constexpr std::uint32_t kLoops = 1;

/// The `tag` of Verb::resume.
inline constexpr std::uint32_t kCountedClock = 1;
inline constexpr std::uint32_t kComputeTime = 2;
inline constexpr std::uint32_t kNullIgnoresStatus = 4;  // as in Open MPI

/// The part of a frame that has a fixed size.
struct Head {
  Verb verb{};
  Mode mode{};
  Kind kind{};
  Promise promise{};
  std::uint32_t request = 0;
  std::uint32_t peer = 0;  ///< the other end, as a rank of MPI_COMM_WORLD; of a collective: the root, as a rank of its communicator
  std::uint32_t rank = 0;  ///< the sender's or the caller's rank in the communicator
  std::uint32_t tag = 0;
  std::uint32_t has_clock = 0;  ///< only on the wire
  std::uint64_t context = 0;    ///< the communicator; 0: MPI_COMM_WORLD
  std::uint64_t sequence = 0;   ///< of a collective: how many came before it on its communicator
  std::uint64_t site = 0;       ///< the address of the call in the program's file, or a name from Verb::stack; 0: unknown
  std::int64_t amount = 0;      ///< of a reduction: the bytes of one element
  Signature signature{};
};

struct Frame : Head {
  std::string function{};  ///< "MPI_Send"
  std::string text{};      ///< of a reduction: its operator. In a finding, site_mark() stands for a place in the source
  std::vector<Bytes> pieces{};
  std::vector<std::uint32_t> numbers{};  ///< of a collective: the world ranks of the members; empty: all
  /// Of a collective, by rank: what the caller gives and takes. A single entry counts for every rank.
  std::vector<Signature> gives{};
  std::vector<Signature> takes{};
  /// Of Kind::neighbors: the ranks that get the pieces, and those whose pieces make the result.
  std::vector<std::uint32_t> to{};
  std::vector<std::uint32_t> from{};
  VectorClock clock{};
};

/// The piece of a Verb::wait for a common reduction. It lets the launcher answer Verb::fold, so that the rank need not wake.
/// Only the launcher sees it.
struct FoldOffer {
  enum class Op : std::uint8_t { max, min, sum };
  enum class Element : std::uint8_t { int32, uint32, int64, uint64, float32, float64 };

  std::uint32_t request = 0;
  Op op{};
  Element element{};
  bool may_round = false;  ///< the rank rounds to nearest, and could not tell that one more result was inexact
};

/// Stands for " at ring.c:12" in a finding. Only the simulator reads the debug information.
inline std::string site_mark(std::uint64_t site) { return '\1' + std::to_string(site) + '\2'; }

/// Stands for the two accesses and the variable in the finding of a race between threads. Its `function` is the log of the OpenMP
/// runtime. The launcher reads that, fills in the mark, and leaves a key of the race in `function`.
inline constexpr char kRaceMark = '\3';

/// The site that stands for a call and its callers in a program. No address is so large.
inline std::uint64_t name_of_stack(std::string_view program, const std::vector<std::uint32_t>& addresses) {
  sim::Digest digest;
  digest.add(program);
  for (const std::uint32_t address : addresses) digest.add(std::uint64_t{address});
  return digest.value() | std::uint64_t{1} << 63U;
}

namespace wire {

template <class Range>
void put(std::string& out, const Range& range) {
  const std::uint64_t count = range.size();
  out.append(reinterpret_cast<const char*>(&count), sizeof count);
  if (count > 0) out.append(reinterpret_cast<const char*>(range.data()), count * sizeof range[0]);
}

inline bool take_bytes(std::string_view& in, void* to, std::size_t size) {
  if (in.size() < size) return false;
  if (size > 0) std::memcpy(to, in.data(), size);
  in.remove_prefix(size);
  return true;
}

template <class Range>
bool take(std::string_view& in, Range& range) {
  std::uint64_t count = 0;
  if (!take_bytes(in, &count, sizeof count) || count > in.size() / sizeof range[0]) return false;
  if (count == 0) return true;
  if constexpr (std::is_same_v<Range, std::string>) {
    range.assign(in.data(), count);  // resize() would first fill a large message with zeros
    in.remove_prefix(count);
    return true;
  } else {
    range.resize(count);
    return take_bytes(in, range.data(), count * sizeof range[0]);
  }
}

}  // namespace wire

inline void encode(std::string& out, const Frame& frame) {
  Head head = static_cast<const Head&>(frame);
  head.has_clock = frame.clock.empty() ? 0 : 1;
  out.append(reinterpret_cast<const char*>(&head), sizeof head);
  if (head.has_clock != 0) wire::put(out, frame.clock.ticks());
  wire::put(out, frame.function);
  wire::put(out, frame.text);
  wire::put(out, frame.numbers);
  if (frame.verb == Verb::collective) {
    wire::put(out, frame.gives);
    wire::put(out, frame.takes);
    wire::put(out, frame.to);
    wire::put(out, frame.from);
  }
  const std::uint64_t pieces = frame.pieces.size();
  out.append(reinterpret_cast<const char*>(&pieces), sizeof pieces);
  for (const Bytes& piece : frame.pieces) wire::put(out, piece.view());
}

/// Appends the frames of a batch. False: it is damaged, as a program with a wild pointer can leave it.
inline bool decode(std::string_view in, std::vector<Frame>& frames) {
  using wire::take;
  frames.reserve(std::min<std::size_t>(in.size() / sizeof(Head), 12));
  while (!in.empty()) {
    Frame& f = frames.emplace_back();
    std::uint64_t pieces = 0;
    if (!wire::take_bytes(in, static_cast<Head*>(&f), sizeof(Head))) return false;
    if (f.verb > Verb::resume || f.mode > Mode::cancelled || f.kind > Kind::neighbors || f.promise > Promise::ranks_start)
      return false;
    if (f.has_clock != 0) {
      std::vector<std::uint32_t> ticks;
      if (!take(in, ticks)) return false;
      f.clock = VectorClock(std::move(ticks));
    }
    if (!take(in, f.function) || !take(in, f.text) || !take(in, f.numbers)) return false;
    if (f.verb == Verb::collective && !(take(in, f.gives) && take(in, f.takes) && take(in, f.to) && take(in, f.from))) return false;
    if (!wire::take_bytes(in, &pieces, sizeof pieces)) return false;
    for (; pieces > 0; --pieces) {
      std::string piece;
      if (!take(in, piece)) return false;
      f.pieces.emplace_back(std::move(piece));
    }
  }
  return true;
}

}  // namespace protocols::mpi
