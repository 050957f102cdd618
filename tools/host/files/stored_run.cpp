#include "tools/host/files/stored_run.hpp"

#include <deque>

#include "sim/core/utf8.hpp"
#include "sim/scenario/timeline_recorder.hpp"
#include "sim/trace/jsonl.hpp"
#include "sim/trace/packets.hpp"
#include "tools/host/files/unrepeatable.hpp"
#include "tools/host/os/packed.hpp"
#include "tools/host/os/version.hpp"
#include "tools/host/report/running.hpp"
#include "tools/host/report/words.hpp"

namespace sim::cli {

namespace {

// The limits of a stored run: its complete events, the bytes of their lines, and its bytes in the bundle.
constexpr std::uint64_t kMostStoredEvents = 100'000;
constexpr std::size_t kMostStoredText = std::size_t{32} << 20U;
constexpr std::size_t kMostPacked = std::size_t{4} << 20U;

constexpr std::string_view kEncoding = "zstd+base64";

/// Keeps all lines of a range of events, and the outline of the run before it.
class Excerpt final : public Sink {
 public:
  Excerpt(const Report& report, const Run& run) : Excerpt(run) {
    follows_ = false;
    part_ = {1, report.counters.events, report.counters.events};
    goal_ = goal_of(report);
    if (part_.of <= kMostStoredEvents) return;
    part_.last = goal_;
    part_.first = goal_ - std::min(goal_, kMostStoredEvents) + 1;
  }

  /// For a run whose length is not known: it keeps the newest events, until end_at().
  explicit Excerpt(const Run& run)
      : run_(&run),
        names_(run.world().directory().node_names.begin(), run.world().directory().node_names.end()),
        detail_(packets::stored_detail(run.scenario().source)),
        part_{1, 0, 0} {}

  void end_at(const Report& report) {
    part_.last = part_.of = report.counters.events;
    goal_ = goal_of(report);
  }

  void write(const Record& record) override {
    if (record.spawn != nullptr && names_.size() == index(record.node)) names_.emplace_back(record.spawn->name);
    const std::uint64_t event = std::max<std::uint64_t>(index(record.event), 1);
    if (follows_ && event > part_.of) move_on_to(event);
    if (event > std::max<std::uint64_t>(part_.last, 1)) return;
    if (event < part_.first) {
      if (outlines(record.kind) && outline_.size() <= kMostStoredText) append_line(outline_, record, names_);
      return;
    }
    scratch_.clear();
    append_line(scratch_, record, names_);
    if (travels(record.kind)) packets::reduce(scratch_, detail_);
    lines_.push_back({event, outlines(record.kind), scratch_});
    bytes_ += scratch_.size();
    if (bytes_ > kMostStoredText) shorten(kMostStoredText);
  }

  /// Gives up events until their lines have at most so many bytes: those after the violation, and then the oldest ones.
  void shorten(std::size_t most) {
    part_.last = goal_;
    for (; !lines_.empty() && lines_.back().event > goal_; lines_.pop_back()) bytes_ -= lines_.back().text.size();
    for (; !lines_.empty() && (bytes_ > most || lines_.front().event < part_.first); lines_.pop_front()) {
      const Line& line = lines_.front();
      part_.first = std::max(part_.first, line.event + 1);
      bytes_ -= line.text.size();
      if (line.outline) outline_ += line.text;
    }
  }

  std::size_t bytes() const { return bytes_; }
  /// Whether it has the outline, and the event that matters most.
  bool useful() const { return outline_.size() <= kMostStoredText && (goal_ == 0 || part_.first <= goal_); }

  std::string text(const Report& report) const {
    const bool whole = part_.first == 1 && part_.last == part_.of;
    // As --trace writes it. Each piece is made valid alone, so that the text is never held twice.
    std::string out =
        exports::valid(trace_header(run_->scenario(), report.seed, kVersion, whole ? nullptr : &part_) + "\n" + outline_);
    const std::string ending = exports::valid(trace_ending(*run_, report));
    out.reserve(out.size() + bytes_ + ending.size());
    for (const Line& line : lines_) out += exports::valid(line.text);
    out += ending;
    return out;
  }

 private:
  static std::uint64_t goal_of(const Report& report) {
    const ClaimReport* violation = report.violation();
    return violation == nullptr ? report.counters.events : index(violation->event);
  }

  void move_on_to(std::uint64_t event) {
    goal_ = part_.of = event;
    part_.first = std::max(part_.first, event - std::min(event, kMostStoredEvents) + 1);
    shorten(kMostStoredText);
  }

  struct Line {
    std::uint64_t event;
    bool outline;
    std::string text;
  };
  const Run* run_;
  std::vector<std::string> names_;
  packets::Detail detail_;
  TracePart part_;
  bool follows_ = true;
  std::uint64_t goal_ = 0;  // the violation, or the last event
  std::string outline_;
  std::string scratch_;  // a copy of it has no spare capacity
  std::deque<Line> lines_;
  std::size_t bytes_ = 0;  // of lines_
};

Result<StoredRun> packed_run(Excerpt& excerpt, const Report& report) {
  while (excerpt.useful()) {
    const std::string text = excerpt.text(report);
    std::string packed = packed_text(text);
    if (packed.size() <= kMostPacked && text.size() <= 2 * kMostStoredText) return StoredRun{hex(report.digest), std::move(packed)};
    if (excerpt.bytes() == 0) break;
    excerpt.shorten(excerpt.bytes() * std::min(kMostPacked, packed.size()) / packed.size() / 10 * 9);
  }
  return Error{"",
               "its scenario, nodes, roles and faults alone exceed the limit of " + std::to_string(kMostPacked >> 20U) + " MiB"};
}

Report finish_into(Excerpt& excerpt, Run& run) {
  run.world().watch(&excerpt);
  finish(run);
  run.world().watch(nullptr);
  return run.report();
}

Error another_run() { return {std::string(StoredRun::kOtherDigest), "a second run of the seed is another one"}; }

}  // namespace

Result<StoredRun> StoredRun::record(const Scenario& scenario, const Report& report, const Decisions& decisions) {
  // The report has the verdicts and says where the run ends, so no claim is checked again.
  Run run(scenario, report.seed, {.claims = false, .history = false, .decisions = decisions});
  Excerpt excerpt(report, run);
  run.world().watch(&excerpt);
  advance(run, report.counters.events);
  if (run.world().now() < Time{} + report.virtual_time) run.step();  // messages can be lost after the last event
  run.world().watch(nullptr);
  if (run.world().trace_digest() != report.digest) return another_run();
  return packed_run(excerpt, report);
}

Result<StoredRun> StoredRun::record_judged(const Scenario& scenario, const Report& report) {
  Run run(scenario, report.seed);
  Excerpt excerpt(report, run);
  if (!is_same_run(finish_into(excerpt, run), report)) return another_run();
  return packed_run(excerpt, report);
}

std::pair<Report, Result<StoredRun>> StoredRun::record(Run& run) {
  Excerpt excerpt(run);
  const Report report = finish_into(excerpt, run);
  excerpt.end_at(report);
  return {report, packed_run(excerpt, report)};
}

Result<StoredRun> StoredRun::read(const Value& member) {
  const auto text = [&](std::string_view key) { return member.find(key) == nullptr ? nullptr : member.find(key)->text(); };
  if (text("encoding") == nullptr || *text("encoding") != kEncoding || text("digest") == nullptr || text("trace") == nullptr)
    return Error{"/run", R"(expected the texts "digest" and "trace", and "encoding": "zstd+base64")"};
  return StoredRun{*text("digest"), *text("trace")};
}

Value StoredRun::to_value() const {
  return Value::Map{{"digest", Value(digest)}, {"encoding", Value(kEncoding)}, {"trace", Value(packed)}};
}

Result<std::string> StoredRun::trace() const {
  auto text = unpacked_text(packed, 2 * kMostStoredText);
  if (!text) return Error{"/run/trace", text.error().what};
  return exports::valid(*text);  // a program's output may have been stored as it was
}

}  // namespace sim::cli
