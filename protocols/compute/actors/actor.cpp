#include "protocols/compute/actors/actor.hpp"

#include "protocols/compute/actors/node.hpp"

namespace protocols::actors {

bool Self::may(bool allowed, std::string_view what) const {
  ctx_.expect("library-used-rightly", allowed, [&] { return (node_.name_of(slot_) + " ").append(what); });
  return allowed;
}

Ref Self::ref() const { return node_.ref_of(ctx_, slot_); }

Ref Self::parent() const {
  const std::uint32_t slot = node_.cells[slot_].parent;
  return slot == kNobody ? Ref{} : node_.ref_of(ctx_, slot);
}

Ref Self::sender() const {
  if (letter_ == nullptr) return {};
  return letter_->kind == Kind::question ? Ref{letter_->from.node, Ref::kAsk, letter_->ask} : letter_->from;
}

const Config& Self::config() const { return node_.config; }

// ---- mail -----------------------------------------------------------------------------------------------------------

void Self::post(Ref to, Payload what, std::uint64_t ask) {
  if (to.is_entity() && !may(node_.region.kinds.contains(to.slot), "sends to an entity whose type has had no shard() on this node"))
    return;
  Letter letter{.what = std::move(what),
                .from = ref(),
                .number = ++node_.counts.sent,
                .ask = ask,
                .signature = node_.config.trace ? node_.cells[slot_].name : Payload(),
                .kind = ask == 0 ? Kind::plain : Kind::question};
  if (node_.config.trace)
    node_.say(ctx_, slot_, "sends " + std::string(letter.what.name()), " (letter " + std::to_string(letter.number) + ")");
  bool waits = !events_.empty();
  const Mutant mutant = node_.mutant;
  BUG(reply_before_journal) waits = false;
  if (waits) return node_.entity_in(slot_).held.push_back({to, std::move(letter)});
  node_.dispatch(ctx_, to, std::move(letter));
}

std::uint64_t Self::open_ask(Duration timeout) {
  const std::uint64_t ask = node_.next_number();
  if (!may(timeout > Duration{}, "asks with a timeout that is not above 0")) return ask;
  node_.asks[ask] = {ref(), node_.cells[slot_].restarts};
  ctx_.set_timer(Deadline{ask}, timeout);
  return ask;
}

void Self::alarm(Duration delay, Payload what) {
  if (!may(delay >= Duration{}, "waits for a negative time")) return;
  // A second pause has the same timer, and so replaces the first.
  const std::uint64_t number = what ? node_.next_number() : 0;
  ctx_.set_timer(Alarm{ref(), node_.cells[slot_].restarts, number, std::move(what)}, delay);
}

void Self::pause(Duration time) {
  node_.cells[slot_].paused = true;
  alarm(time, {});
}

void Self::stash() {
  if (!may(letter_ != nullptr && !stashed_, "stashes without a message, or stashes one twice")) return;
  Letters& aside = node_.extras[slot_].stash;
  if (aside.size() >= node_.config.stash) return fail("its stash is full");
  aside.push_back(*letter_);
  aside.back().stashed = stashed_ = true;
  node_.say(ctx_, slot_, "stashes it");
}

void Self::unstash_all() {
  const auto extra = node_.extras.find(slot_);
  Letters& mailbox = node_.cells[slot_].mailbox;
  if (extra != node_.extras.end()) mailbox.splice(mailbox.begin(), extra->second.stash);
}

void Self::listen_to_dead_letters() {
  const std::uint32_t before = node_.find(node_.listener);
  if (may(before == kNobody || before == slot_, "listens to dead letters, and so does another actor")) node_.listener = ref();
}

// ---- life -----------------------------------------------------------------------------------------------------------

Ref Self::add_child(Behaviour actor, const Options& options) {
  const bool unique = options.name.empty() || node_.find(named(ctx_.self(), options.name)) == kNobody;
  const bool allowed = may(!ending_, "spawns in stopped()") && may(unique, "spawns a child with the name of a living actor") &&
                       may(node_.cells.size() - node_.vacant.size() < kMostActors, "spawns more actors than a node can have");
  if (!allowed) return {};
  const std::uint32_t child = node_.create(ctx_, std::move(actor), slot_, options);
  node_.births.push_back(child);
  if (node_.config.trace) node_.say(ctx_, slot_, "spawns ", node_.name_of(child));
  return node_.ref_of(ctx_, child);
}

void Self::stop() {
  if (!end_) end_ = Why::normal;
}

void Self::stop(Ref other) {
  if (may(!ending_ && !other.is_entity(), "stops an entity by its id, or stops an actor in stopped()")) stops_.push_back(other);
}

void Self::fail(std::string_view reason) {
  end_ = Why::failed;
  node_.say(ctx_, slot_, "fails: ", reason);
}

void Self::supervise(const Supervision& how) {
  if (may(how.period >= 1_s && how.period.ns % (1_s).ns == 0, "supervises with a period that is no whole number of seconds"))
    node_.extras[slot_].supervision = how;
}

void Self::watch(Ref other) {
  if (!may(other && !other.is_entity() && other.slot != Ref::kAsk, "watches an address that is not that of one actor")) return;
  if (node_.extras[slot_].watching.insert(other).second)
    node_.signal(ctx_, {.order = Order::watch, .actor = other, .watcher = ref()});
}

void Self::unwatch(Ref other) {
  if (node_.extras[slot_].watching.erase(other) > 0)
    node_.signal(ctx_, {.order = Order::unwatch, .actor = other, .watcher = ref()});
}

// ---- entities -------------------------------------------------------------------------------------------------------

void Self::add_kind(Ref kind, Behaviour first) {
  if (!may(!node_.config.journal.empty(), "shards entities, which needs the setting \"journal\"")) return;
  // The address of an entity has only the short name of its type.
  Behaviour& known = node_.region.kinds[kind.slot];
  const bool is_alone = !known || &known->type() == &first->type();
  if (may(is_alone, "shards two types of entities with the name " + std::string(first->type().name))) known = std::move(first);
}

std::uint64_t Self::entity_id() const {
  return may(node_.cells[slot_].entity, "asks for its id, and is no entity") ? node_.extras.at(slot_).entity.uid : 0;
}

void Self::record(Payload event) {
  if (!may(node_.cells[slot_].entity && !ending_, "persists, and is no entity or is in stopped()")) return;
  if (!may(node_.cells[slot_].behaviour->apply(event), "persists an event that its Events do not list")) return;
  node_.say(ctx_, slot_, "persists ", event.name());
  events_.push_back(std::move(event));
}

void Self::passivate() {
  if (may(node_.cells[slot_].entity, "passivates, and is no entity")) node_.entity_in(slot_).passivating = true;
}

// ---- claims ---------------------------------------------------------------------------------------------------------

void Self::expect(bool holds, std::string_view what_is_wrong) {
  ctx_.expect("program-is-right", holds, [&] { return (node_.name_of(slot_) + ": ").append(what_is_wrong); });
}

void Self::expect_result(std::int64_t value) { node_.expected = value; }

void Self::result(std::int64_t value) {
  node_.result = value;
  node_.say(ctx_, slot_, "has the result ", std::to_string(value));
}

}  // namespace protocols::actors
