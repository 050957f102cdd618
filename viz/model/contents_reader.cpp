#include "viz/model/contents_reader.hpp"

#include <algorithm>
#include <cassert>
#include <optional>
#include <utility>

#include "sim/check/tracker.hpp"
#include "viz/model/framing.hpp"
#include "viz/model/session.hpp"

namespace viz {

class ContentsReader::Pass final : public sim::Sink, public sim::check::SubjectSink {
 public:
  explicit Pass(const Branch& branch)
      : scenario_(branch.wish().scenario),
        run_(*scenario_, branch.wish().seed, {.decisions = branch.wish().decisions}),
        last_event_(branch.timeline().events.size()),
        wants_logs_(is_short(branch.timeline())) {
    for (const sim::check::Tracking* tracking : branch.sketches().trackings) trackers_.push_back(tracking->make());
    run_.world().watch(this);
  }

  /// False: the run is over.
  bool step() {
    const bool stepped = run_.step() && run_.world().counters().events <= last_event_;
    if (delivered_) track(*delivered_);
    if (stepped && run_.world().last().kind != sim::EventKind::fault) {
      for (const auto& tracker : trackers_) tracker->see_event(run_.world(), run_.world().last().node, *this);
      if (wants_logs_) see_log(run_.world().last().node);
    }
    for (const Carried& message : lost_) track(message);
    delivered_.reset();
    lost_.clear();
    return stepped;
  }

  Contents finish() {
    for (Subject& subject : out_.subjects) std::sort(subject.lost.begin(), subject.lost.end());
    return std::move(out_);
  }

  void write(const sim::Record& record) override {
    if (index(record.event) > last_event_) return;
    const bool has_room = field_bytes_ < Contents::kMaxFieldBytes;
    if (record.kind <= sim::RecordKind::fault) {
      event_ = static_cast<std::uint32_t>(index(record.event));
      if (has_room) out_.event_fields.push_back(fields_of(record));
    }
    if (record.what == nullptr) return;
    if (record.kind == sim::RecordKind::deliver)
      delivered_ = Carried{.from = record.peer, .to = record.node, .payload = *record.what, .lost_as = {}};
    if (record.kind != sim::RecordKind::drop || record.node == record.peer) return;
    const MessageKey key{.from = index(record.peer), .number = static_cast<std::uint32_t>(record.number)};
    if (has_room) out_.lost_fields.emplace(key, fields_of(record));
    lost_.push_back({.from = record.peer, .to = record.node, .payload = *record.what, .lost_as = key});
  }

  sim::check::SubjectId add(std::string name, std::string detail) override {
    out_.subjects.push_back({.name = std::move(name), .detail = std::move(detail), .begin = run_.world().now()});
    return static_cast<sim::check::SubjectId>(out_.subjects.size() - 1);
  }

  void concerns(sim::check::SubjectId id) override {
    Subject& subject = subject_of(id);
    if (tracked_loss_) {
      subject.lost.push_back(*tracked_loss_);
    } else if (subject.events.empty() || subject.events.back() != event_) {
      subject.events.push_back(event_);
    }
  }

  void set_phase(sim::check::SubjectId id, sim::NodeId node, std::string_view phase, Sketch::Health health) override {
    Subject& subject = subject_of(id);
    const Subject::Phase* current = subject.phase_at(index(node), event_);
    if (current != nullptr && current->name == phase) return;
    subject.phases.push_back({.event = event_, .node = index(node), .name = std::string(phase), .health = health});
  }

 private:
  /// Records come in the middle of a step, so their messages are kept until the world can be read.
  struct Carried {
    sim::NodeId from{};
    sim::NodeId to{};
    sim::Payload payload;
    std::optional<MessageKey> lost_as;
  };

  Subject& subject_of(sim::check::SubjectId id) {
    assert(static_cast<std::size_t>(id) < out_.subjects.size());
    return out_.subjects[static_cast<std::size_t>(id)];
  }

  void see_log(sim::NodeId node) {
    const Sketch sketch = sketch_of(run_, run_.world().directory().system_of[index(node)], true);
    const auto log = std::ranges::find(sketch.logs, node, &Sketch::Log::node);
    if (log == sketch.logs.end() || log->stretches.empty()) return;
    LogChange now{.event = event_, .terms = {}, .last_index = log->stretches.back().last};
    for (const Sketch::Log::Stretch& stretch : log->stretches) {
      for (std::uint64_t entry = stretch.first; entry <= stretch.last; ++entry) {
        if (entry + LogChange::kMaxEntries > now.last_index) now.terms.push_back(stretch.term);
      }
    }
    std::vector<LogChange>& changes = out_.logs[index(node)];
    if (changes.empty() || changes.back().terms != now.terms || changes.back().last_index != now.last_index)
      changes.push_back(std::move(now));
  }

  void track(const Carried& message) {
    tracked_loss_ = message.lost_as;
    for (const auto& tracker : trackers_) tracker->see_message(run_.world(), message.from, message.to, message.payload, *this);
    tracked_loss_.reset();
  }

  std::string fields_of(const sim::Record& record) {
    std::string json;
    if (record.what != nullptr && *record.what) record.what->json(json);
    sim::name_nodes(json, run_.world().directory().node_names);
    json.shrink_to_fit();
    field_bytes_ += sizeof(std::string) + json.size();
    return json;
  }

  std::shared_ptr<const sim::Scenario> scenario_;
  sim::Run run_;
  std::uint64_t last_event_;
  bool wants_logs_;
  std::vector<std::unique_ptr<sim::check::Tracker>> trackers_;
  std::optional<Carried> delivered_;
  std::vector<Carried> lost_;
  std::optional<MessageKey> tracked_loss_;  // while the trackers look at a lost message
  std::uint32_t event_ = 0;
  std::size_t field_bytes_ = 0;
  Contents out_;
};

void ContentsReader::request(const Branch& branch) {
  assert(branch.finished());
  if (branch.live() && pass_ == nullptr && contents_ == nullptr) pass_ = std::make_shared<Pass>(branch);
}

const Contents& ContentsReader::read_all(const Branch& branch) {
  assert(branch.live());
  request(branch);
  advance(UINT64_MAX);
  return *contents_;
}

void ContentsReader::advance(std::uint64_t events) {
  for (std::uint64_t i = 0; i < events && pass_ != nullptr; ++i) {
    if (pass_->step()) continue;
    contents_ = std::make_shared<const Contents>(pass_->finish());
    pass_.reset();
  }
}

}  // namespace viz
