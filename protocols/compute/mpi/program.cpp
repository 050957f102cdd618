#include "protocols/compute/mpi/program.hpp"

#include <cstdlib>

#include "protocols/compute/mpi/launcher.hpp"

namespace protocols::mpi {

namespace {

/// The bytes of all journals of a run. A rank that has used up its share keeps none, so memory does not grow with a long run.
constexpr std::uint64_t kJournalBytes = std::uint64_t{128} << 20U;

/// What must be equal when a program is repeated: all that the run's digest can depend on.
std::uint64_t shape_of(const std::vector<Frame>& frames) {
  sim::Digest d;
  for (const Frame& f : frames) {
    if (f.verb == Verb::output || f.verb == Verb::caveat) continue;
    d.add(static_cast<std::uint64_t>(f.verb), f.request);
    d.add(f.peer, f.tag);
    d.add(f.signature.bytes, static_cast<std::uint64_t>(f.amount));
  }
  return d.value();
}

}  // namespace

struct Guest::Live {
  std::unique_ptr<Process> process;
  std::uint64_t steps = 0;
  std::string journal{};  // for each step: the replies, and the shape of the calls that followed
  bool too_long = false;

  std::vector<Frame> step(std::string_view replies, std::uint32_t ranks) {
    std::vector<Frame> frames = process->exchange(replies);
    ++steps;
    too_long = too_long || journal.size() + replies.size() > kJournalBytes / ranks;
    if (too_long) {
      std::string().swap(journal);
    } else {
      wire::put(journal, replies);
      wire::put(journal, std::array{shape_of(frames)});
    }
    return frames;
  }
};

std::unique_ptr<Process> start_program(const Config& config, std::uint32_t rank) {
  struct Refusal final : Process {
    std::vector<Frame> exchange(std::string_view) override {
      return {{{.verb = Verb::fail, .promise = Promise::ranks_start},
               "",
               "cannot start: programs need the command of Faultline (FAULTLINE_COMMAND, sim::cli::run)"}};
    }
  };
  if (find_launcher == nullptr) return std::make_unique<Refusal>();
  return find_launcher()->start(config, rank);
}

void cannot_repeat(const std::string& why, bool differs) {
  if (find_launcher != nullptr) find_launcher()->give_up(why, differs);
  std::abort();
}

std::vector<Frame> Guest::exchange(const Config& config, std::uint32_t rank, std::uint32_t ranks, std::string_view replies) {
  if (!live_ || live_->steps != steps_) {
    const std::shared_ptr<Live> ahead = std::move(live_);
    const std::string who = "rank " + std::to_string(rank);
    if (ahead && ahead->too_long)
      cannot_repeat(who + " has received too much for its journal, so this run can only go forward: use a smaller problem", false);
    live_ = std::make_shared<Live>(Live{config.program.empty() ? start_pattern(config, rank, ranks) : start_program(config, rank)});
    source_ = live_->process->source();
    for (std::string_view journal = ahead ? std::string_view(ahead->journal) : ""; live_->steps < steps_;) {
      std::string given;
      std::vector<std::uint64_t> shape;
      const bool read = wire::take(journal, given) && wire::take(journal, shape);
      if (!read || shape_of(live_->step(given, ranks)) != shape.front())
        cannot_repeat(who + " makes other calls when it gets the same messages again: it depends on something outside the run",
                      true);
    }
  }
  ++steps_;
  return live_->step(replies, ranks);
}

}  // namespace protocols::mpi
