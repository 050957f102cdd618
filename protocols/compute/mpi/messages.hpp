// Packets and timers, and what ranks tell their observers.
#pragma once

#include "protocols/compute/mpi/program.hpp"

namespace protocols::mpi {

/// What decides whether a message fits a receive. `source` is a rank of MPI_COMM_WORLD.
struct Envelope {
  std::uint32_t source = 0;
  std::uint32_t tag = 0;
  std::uint64_t context = 0;
  SIM_DESCRIBE(Envelope, source, tag, context)
};

enum class Sort : std::uint8_t {
  eager,            ///< a message with its data
  request_to_send,  ///< rendezvous: a message without its data
  clear_to_send,
  data,
  matched,     ///< to a sender that waits for the receive
  collective,  ///< one step of a collective
  entered,     ///< the receiver of such a step has entered the collective
  question,    ///< to a library, for a window or a file. Its first piece is a header
  answer,
};
SIM_DESCRIBE_ENUM(Sort, eager, request_to_send, clear_to_send, data, matched, collective, entered, question, answer)

/// A signature that a trace shows as "3 MPI_INT".
struct Holds {
  Signature signature;
  friend bool operator==(const Holds&, const Holds&) = default;
  friend void hash_into(sim::Digest& d, const Holds& holds) { d.add(holds.signature.hash, holds.signature.bytes); }
  friend void json_into(std::string& out, const Holds& holds) { sim::append_json_string(out, holds.signature.text()); }
};

struct Packet {
  Sort sort{};
  Call call{};
  Envelope envelope{};
  Holds holds{};
  std::vector<Bytes> pieces{};
  Mode mode{};
  std::uint32_t rank = 0;  ///< the sender's, in the communicator
  std::uint32_t send = 0;  ///< the requests at both ends
  std::uint32_t receive = 0;
  std::uint64_t sequence = 0;  ///< of a collective
  std::uint64_t number = 0;    ///< counts the packets between two ranks
  SIM_DESCRIBE(Packet, sort, call, envelope, holds, pieces, mode, rank, send, receive, sequence, number)

  /// Headers cost nothing, as in the formulas of the literature.
  std::uint64_t wire_bytes() const {
    std::uint64_t sum = 0;
    for (const Bytes& piece : pieces) sum += piece.size();
    return sum - (sort == Sort::question ? pieces.front().size() : 0);
  }
  std::string_view shown_as() const {
    constexpr std::array<std::string_view, 9> kNames{"Message",    "RTS",     "CTS",      "Data",  "Matched",
                                                     "Collective", "Entered", "Question", "Answer"};
    return kNames[static_cast<std::size_t>(sort)];
  }
};

/// All packets below this number have arrived.
struct Ack {
  std::uint64_t number = 0;
  SIM_DESCRIBE(Ack, number)
  std::uint64_t wire_bytes() const { return 0; }
};

/// Message to the rank itself: its declared work is done.
struct Worked {
  SIM_DESCRIBE(Worked)
};

/// Timers.
struct Wake {
  SIM_DESCRIBE(Wake)
};
struct Resend {
  SIM_DESCRIBE(Resend)
};

/// Saved, so that a host which restarts after the end of its rank does not run it again.
struct Over {
  bool over = false;
  SIM_DESCRIBE(Over, over)
};

/// Told: the rank has broken a promise.
struct Found {
  Promise promise{};
  std::string text;
  std::string key{};  ///< equal for one mistake of the source, whichever rank makes it
  SIM_DESCRIBE(Found, promise, text, key)
};

/// Told with a Found: the rank is taken to be in an endless loop.
struct Looped {
  SIM_DESCRIBE(Looped)
};

/// Told: the verdict does not cover something that the program does.
struct Unchecked {
  std::string what;
  std::string why;
  SIM_DESCRIBE(Unchecked, what, why)
};

/// Told: the rank has entered a collective, or MPI_Finalize.
struct Entered {
  Call call;
  std::uint64_t context = 0;
  std::uint64_t sequence = 0;
  std::uint32_t world_rank = 0;
  std::uint32_t rank = 0;
  std::uint32_t ranks = 0;
  std::uint32_t root = 0;
  bool irregular = false;
  std::string op{};
  std::vector<Signature> gives{};
  std::vector<Signature> takes{};
  SIM_DESCRIBE(Entered, call, context, sequence, world_rank, rank, ranks, root, irregular, op, gives, takes)
};

/// Told: the program has written to its descriptor 1 or 2.
struct Printed {
  std::uint32_t rank = 0;
  std::uint32_t descriptor = 1;
  std::string text;
  SIM_DESCRIBE(Printed, rank, descriptor, text)
};

/// Told: a receive from any source has got its message. `source` is kAny for a wait that the seed or the time decides.
struct Chose {
  Call call;
  std::uint32_t rank = 0;
  std::uint32_t source = 0;
  SIM_DESCRIBE(Chose, call, rank, source)
};

}  // namespace protocols::mpi
