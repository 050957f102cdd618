#include "protocols/compute/mpi/program.hpp"

#include <cstdlib>

#include "protocols/compute/mpi/launcher.hpp"

namespace protocols::mpi {

namespace {

/// The bytes of all journals of a run. A rank that has used up its share keeps none, so memory does not grow with a long run.
constexpr std::uint64_t kJournalBytes = std::uint64_t{128} << 20U;
constexpr std::uint64_t kJournalBlockBytes = std::uint64_t{32} << 10U;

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
  // For each step: the replies, and the shape of the calls that followed. It has blocks, so that it grows without being copied.
  std::vector<std::string> journal{};
  std::uint64_t journal_bytes = 0;
  bool too_long = false;

  std::vector<Frame> step(std::string_view replies, std::uint32_t ranks) {
    std::vector<Frame> frames = process->exchange(replies);
    ++steps;
    too_long = too_long || journal_bytes + replies.size() > kJournalBytes / ranks;
    if (too_long) {
      journal.clear();
    } else {
      record(replies, shape_of(frames));
    }
    return frames;
  }

  void record(std::string_view replies, std::uint64_t shape) {
    const std::size_t bytes = replies.size() + 3 * sizeof shape;  // with the two lengths
    if (journal.empty() || journal.back().size() + bytes > journal.back().capacity()) {
      const auto usual = static_cast<std::size_t>(std::min(journal_bytes, kJournalBlockBytes));
      // A block for a few large steps could stay half empty.
      journal.emplace_back().reserve(bytes > usual / 8 ? bytes : usual);
    }
    wire::put(journal.back(), replies);
    wire::put(journal.back(), std::array{shape});
    journal_bytes += bytes;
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
    std::string_view block;
    for (std::size_t next_block = 0; live_->steps < steps_;) {
      if (block.empty() && ahead && next_block < ahead->journal.size()) block = ahead->journal[next_block++];
      std::string given;
      std::vector<std::uint64_t> shape;
      const bool read = wire::take(block, given) && wire::take(block, shape);
      if (!read || shape_of(live_->step(given, ranks)) != shape.front())
        cannot_repeat(who + " makes other calls when it gets the same messages again: it depends on something outside the run",
                      true);
    }
  }
  ++steps_;
  return live_->step(replies, ranks);
}

}  // namespace protocols::mpi
