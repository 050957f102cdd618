// Small programs that need no compiler, for scenarios. They speak to their node as the runtime does, and check what they receive.
#include "protocols/compute/mpi/program.hpp"

namespace protocols::mpi {

namespace {

using Words = std::vector<std::uint64_t>;

Bytes bytes_of(const Words& words) { return Bytes(std::string(reinterpret_cast<const char*>(words.data()), words.size() * 8)); }
Words words_of(const Bytes& bytes) {
  Words out(bytes.size() / 8);
  if (!out.empty()) std::memcpy(out.data(), bytes.view().data(), out.size() * 8);
  return out;
}

class PatternProcess final : public Process {
 public:
  PatternProcess(const Config& config, std::uint32_t rank, std::uint32_t ranks)
      : config_(config), rank_(rank), ranks_(ranks), next_of_(ranks) {}

  std::vector<Frame> exchange(std::string_view batch) override {
    std::vector<Frame> replies;
    decode(batch, replies);
    if (replies.back().verb == Verb::fold) return {sum(replies.back())};
    // Receives take messages in the order in which they were posted, but a wildcard may end later than the next one.
    std::sort(replies.begin(), replies.end(), [](const Frame& a, const Frame& b) { return a.request < b.request; });
    for (const Frame& reply : replies) {
      if (!reply.pieces.empty()) check(reply);
      if (reply.verb == Verb::done) std::erase(open_, reply.request);  // a later wait for it would never end
    }
    go_on();
    return std::exchange(out_, {});
  }

 private:
  /// What a rank sends: its i-th word is (rank + 1) * (number + 1) + i.
  Words words(std::uint64_t rank, std::uint64_t number) const {
    Words out(config_.bytes / 8);
    for (std::size_t i = 0; i < out.size(); ++i) out[i] = (rank + 1) * (number + 1) + i;
    return out;
  }

  static Frame sum(const Frame& fold) {
    Words total = words_of(fold.pieces[0]);
    const Words other = words_of(fold.pieces[1]);
    for (std::size_t i = 0; i < total.size(); ++i) total[i] += other[i];
    Frame out{{.verb = Verb::folded}};
    out.pieces = {bytes_of(total)};
    return out;
  }

  void check(const Frame& reply) {
    Words right = words(config_.pattern == Pattern::bcast ? 0 : reply.peer,
                        config_.pattern == Pattern::workers ? next_of_[reply.peer]++ : round_ - 1);
    if (config_.pattern == Pattern::allreduce) {
      for (std::size_t i = 0; i < right.size(); ++i) right[i] = std::uint64_t{ranks_} * (ranks_ + 1) / 2 * round_ + i * ranks_;
    }
    if (config_.pattern == Pattern::workers && reply.request >= first_farewell_) right = words(reply.peer, kFarewell);
    const Words got = words_of(reply.pieces[0]);
    if (got == right) return;
    Frame finding{{.verb = Verb::finding, .promise = Promise::results_right}};
    finding.text =
        "gets data that begins with " + std::to_string(got.empty() ? 0 : got[0]) + ", and expects " + std::to_string(right[0]);
    out_.push_back(std::move(finding));
  }

  Frame& post(Head head, const char* function) {
    head.request = ++requests_;
    head.rank = rank_;
    head.signature = {.hash = 1, .bytes = config_.bytes, .items = config_.bytes / 8, .basic = {"MPI_UINT64_T"}};
    open_.push_back(head.request);
    return out_.emplace_back(Frame{head, function});
  }
  void send(const char* function, std::uint32_t to, std::uint64_t number, std::uint64_t context = 0) {
    post({.verb = Verb::send, .peer = to % ranks_, .context = context}, function).pieces = {bytes_of(words(rank_, number))};
  }
  void receive(const char* function, std::uint32_t from, std::uint64_t context = 0) {
    post({.verb = Verb::receive, .peer = from, .context = context}, function);
  }
  void collective(Kind kind, const char* function) {
    Frame& frame = post({.verb = Verb::collective, .kind = kind, .sequence = collectives_++, .amount = 8}, function);
    if (kind == Kind::allreduce || rank_ == 0) frame.pieces = {bytes_of(words(rank_, round_))};
  }
  void wait(const char* function) {
    out_.emplace_back(Frame{{.verb = Verb::wait, .mode = Mode::all}, function}).numbers = std::exchange(open_, {});
  }

  // A round is declared work, and then the calls of the pattern.
  void go_on() {
    if (round_ >= config_.rounds) return finish();
    if (config_.work > sim::Duration{} && !std::exchange(worked_, true))
      return out_.push_back({{.verb = Verb::work, .amount = config_.work.ns}, "MPIX_Work"});
    if (!communicate()) return;
    worked_ = false;
    ++round_;
  }

  // False: the round has another blocking call.
  bool communicate() {
    const std::uint32_t left = (rank_ + ranks_ - 1) % ranks_;
    switch (config_.pattern) {
      case Pattern::allreduce:
        collective(Kind::allreduce, "MPI_Allreduce");
        wait("MPI_Allreduce");
        break;
      case Pattern::bcast:
        collective(Kind::bcast, "MPI_Bcast");
        wait("MPI_Bcast");
        break;
      case Pattern::halo:
        for (const std::uint32_t peer : {left, (rank_ + 1) % ranks_}) receive("MPI_Irecv", peer);
        for (const std::uint32_t peer : {left, rank_ + 1}) send("MPI_Isend", peer, round_);
        wait("MPI_Waitall");
        break;
      case Pattern::head_to_head:
        sent_ = !sent_;
        sent_ ? send("MPI_Send", rank_ + 1, round_) : receive("MPI_Recv", left);
        wait(sent_ ? "MPI_Send" : "MPI_Recv");
        return !sent_;
      case Pattern::workers: workers(); break;
    }
    return true;
  }

  // Each worker sends its farewell on a second communicator, and then a result in each round. Rank 0 takes the farewells last.
  void workers() {
    if (rank_ == 0) {
      for (std::uint32_t i = 1; i < ranks_; ++i) receive("MPI_Irecv", kAny);
    } else {
      if (round_ == 0) send("MPI_Isend", 0, kFarewell, 1);
      send("MPI_Isend", 0, round_);
    }
    if (round_ + 1 < config_.rounds && rank_ > 0) return out_.push_back({{.verb = Verb::wait, .mode = Mode::all}, "MPI_Isend"});
    if (round_ + 1 == config_.rounds && rank_ == 0) {
      first_farewell_ = requests_ + 1;
      for (std::uint32_t i = 1; i < ranks_; ++i) receive("MPI_Irecv", i, 1);
    }
    wait("MPI_Waitall");
  }

  void finish() {
    out_.push_back({{.verb = Verb::finalize, .sequence = collectives_}, "MPI_Finalize"});
    out_.push_back({{.verb = Verb::exit}});
  }

  static constexpr std::uint64_t kFarewell = 999'999;
  Config config_;
  std::uint32_t rank_;
  std::uint32_t ranks_;
  Words next_of_;  // by worker: the number of its next result
  std::uint64_t round_ = 0;
  std::uint64_t collectives_ = 0;
  std::uint32_t requests_ = 0;
  std::uint32_t first_farewell_ = kAny;
  bool worked_ = false;
  bool sent_ = false;
  std::vector<std::uint32_t> open_;
  std::vector<Frame> out_;
};

}  // namespace

std::unique_ptr<Process> start_pattern(const Config& config, std::uint32_t rank, std::uint32_t ranks) {
  return std::make_unique<PatternProcess>(config, rank, ranks);
}

}  // namespace protocols::mpi
