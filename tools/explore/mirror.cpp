#include "tools/explore/mirror.hpp"

#include <algorithm>
#include <tuple>

#include "sim/scenario/client_end.hpp"

namespace sim::states {

namespace {

std::string json_with(const Payload& what, std::span<const std::string> names) {
  std::string out;
  what.json(out);
  name_nodes(out, names);
  return out;
}

/// The beginnings and ends of clients' operations.
std::vector<Payload> operations_in(const Outcome& outcome) {
  std::vector<Payload> out = outcome.details->observed;
  std::erase_if(out, [](const Payload& what) { return !end_of(what); });
  return out;
}

/// All that a search itself reads of a node.
auto shape_of(const Local& it) {
  return std::tuple(it.started, it.exited, it.stalled, it.down, it.timers.size(), it.disk.written());
}

}  // namespace

bool KnownImages::agree(std::uint64_t key, std::uint64_t image) {
  const std::scoped_lock lock(mutex_);
  return images_.add(key, image).first == image;
}

std::size_t KnownImages::growth() {
  constexpr std::size_t kMore = 256;
  const std::scoped_lock lock(mutex_);
  return images_.growth(kMore);
}

Mirror::Mirror(const Plan& plan, std::size_t number, Locals& locals, Notes& notes, KnownImages& known)
    : renaming_(&plan.renamings[number]), number_(number), locals_(&locals), notes_(&notes), known_(&known) {
  for (const NodeId image : *renaming_) new_names_.push_back(plan.scenario->name_of(image));
}

void Mirror::break_because(const std::string& why) {
  is_broken_ = true;
  notes_->asymmetries.emplace(number_, why);
}

bool Mirror::may_run() {
  if (!is_broken_ && !locals_->may_store(0)) break_because("the search has stopped");
  return !is_broken_;
}

void Mirror::break_at(Number local, const std::string& event) {
  const NodeId id = (*locals_)[local].id;
  break_because(locals_->run().scenario().name_of(id) + " acts differently at " + event);
}

void Mirror::pair_first(Number local) {
  if (!pair_locals(local, locals_->first(node((*locals_)[local].id)))) break_at(local, "its start");
}

void Mirror::pair_start(Number local) { pair_outcomes(local, locals_->start(local), locals_->start(this->local(local)), {}); }

void Mirror::pair_delivery(Number local, Number message) {
  const Payload input = locals_->message(message).what;
  const Outcomes twins = locals_->deliver(this->local(local), this->message(message));
  pair_outcomes(local, locals_->deliver(local, message), twins, input);
}

void Mirror::pair_timer(Number local, std::size_t timer) {
  const Local& before = (*locals_)[local];
  const Payload& input = before.timers[timer].what;
  const std::optional<std::size_t> twin = twin_of_timer(before, (*locals_)[this->local(local)], timer);
  if (!twin) return break_at(local, "setting " + std::string(input.name()));
  pair_outcomes(local, locals_->fire(local, timer), locals_->fire(this->local(local), *twin), input);
}

void Mirror::pair_crash(Number local) {
  const std::vector<Wreck>& wrecks = locals_->wrecks(local);
  const std::vector<Wreck>& twins = locals_->wrecks(this->local(local));
  const auto pair = [&](const Wreck& wreck, const Wreck& twin) { return pair_locals(wreck.down, twin.down); };
  if (!std::equal(wrecks.begin(), wrecks.end(), twins.begin(), twins.end(), pair)) break_at(local, "a crash");
}

void Mirror::pair_restart(Number local) {
  const Number twin = locals_->restarted(this->local(local));
  if (!pair_locals(locals_->restarted(local), twin)) break_at(local, "a restart");
}

// The outcomes of a choice among peers come in another order at the twin. So each takes the first one of its shape that is left. A
// wrong guess does no harm: it is still a step of the twin, and at worst breaks the mirror later. An empty `input` is the start.
void Mirror::pair_outcomes(Number local, Outcomes outcomes, Outcomes twins, const Payload& input) {
  const auto fail = [&] { break_at(local, input ? std::string(input.name()) : "its start"); };
  if (outcomes.size() != twins.size()) return fail();
  std::vector<const Outcome*> left;  // the first one last
  for (auto twin = twins.rbegin(); twin != twins.rend(); ++twin) left.push_back(&*twin);
  for (const Outcome& outcome : outcomes) {
    const std::size_t bytes = known_->growth() + growth_of(local_images_, 1);
    if (!locals_->may_store(bytes)) return fail();  // the search has stopped, and reads no reason
    const auto fits = [&](const Outcome* it) { return have_one_shape((*locals_)[local].id, outcome, *it); };
    const auto found = std::find_if(left.rbegin(), left.rend(), fits);
    if (found == left.rend()) return fail();
    const Outcome& twin = **found;
    left.erase(std::next(found).base());
    outcome_images_.emplace(&outcome, &twin);
    if (!pair_locals(outcome.next, twin.next)) return fail();
    const std::vector<Number> sent = twins_of_sent(outcome, twin).value_or(std::vector<Number>());
    for (std::size_t i = 0; i < sent.size(); ++i) {
      if (!pair_messages(outcome.sent[i], sent[i])) return fail();
    }
  }
}

// Whether the search treats the two alike. The history of the clients is not renamed, so it must be the same.
bool Mirror::have_one_shape(NodeId id, const Outcome& outcome, const Outcome& twin) const {
  const auto shape = [](const Outcome& it) { return std::tuple(it.wrote, it.unsynced, it.is_silent); };
  if (shape(outcome) != shape(twin)) return false;
  if (shape_of((*locals_)[outcome.next]) != shape_of((*locals_)[twin.next])) return false;
  const std::vector<Payload> operations = operations_in(outcome);
  if (operations != operations_in(twin) || (!operations.empty() && node(id) != id)) return false;
  return twins_of_sent(outcome, twin).has_value();
}

// A broadcast goes out in the order of the ids. So only the order of the messages to one receiver counts.
std::optional<std::vector<Number>> Mirror::twins_of_sent(const Outcome& outcome, const Outcome& twin) const {
  if (outcome.sent.size() != twin.sent.size()) return std::nullopt;
  std::vector<Number> left(twin.sent.begin(), twin.sent.end());
  std::vector<Number> out;
  for (const Number number : outcome.sent) {
    const Message& sent = locals_->message(number);
    const auto found = std::find_if(left.begin(), left.end(), [&](Number it) { return locals_->message(it).to == node(sent.to); });
    if (found == left.end()) return std::nullopt;
    const Message& image = locals_->message(*found);
    if (&image.what.type() != &sent.what.type() || image.ordered != sent.ordered) return std::nullopt;
    out.push_back(*found);
    left.erase(found);
  }
  return out;
}

// The timer of the twin that reads the same with the new names. No two timers get the same one.
std::optional<std::size_t> Mirror::twin_of_timer(const Local& before, const Local& twin, std::size_t timer) const {
  const std::vector<std::string>& names = locals_->run().scenario().node_names;
  std::vector<bool> is_taken(twin.timers.size());
  std::size_t found = 0;
  for (std::size_t i = 0; i <= timer; ++i) {
    const Payload& what = before.timers[i].what;
    const std::string renamed = json_with(what, new_names_);
    for (found = 0; found < twin.timers.size(); ++found) {
      const Payload& other = twin.timers[found].what;
      if (!is_taken[found] && &other.type() == &what.type() && json_with(other, names) == renamed) break;
    }
    if (found == twin.timers.size()) return std::nullopt;
    is_taken[found] = true;
  }
  return found;
}

// False: it has another image.
bool Mirror::pair_locals(Number number, Number image) {
  if (local_images_.size() <= number) local_images_.resize(number + 1, kNone);
  if (local_images_[number] != kNone) return local_images_[number] == image;
  local_images_[number] = image;
  const Local& original = (*locals_)[number];
  const Local& twin = (*locals_)[image];
  assert(twin.id == node(original.id));
  return shape_of(original) == shape_of(twin) && agree(Fact::local, original.digest, twin.digest);
}

// Equal messages merge if they form a set. So different ones must have different images.
bool Mirror::pair_messages(Number number, Number image) {
  if (message_images_.size() <= number) message_images_.resize(number + 1, kNone);
  if (message_images_[number] != kNone) return message_images_[number] == image;
  message_images_[number] = image;
  const std::uint64_t original = locals_->message(number).digest;
  const std::uint64_t twin = locals_->message(image).digest;
  return agree(Fact::message, original, twin) && agree(Fact::original_message, twin, original);
}

bool Mirror::agree(Fact fact, std::uint64_t digest, std::uint64_t image) {
  Digest key(digest);
  key.add(number_, static_cast<std::uint64_t>(fact));
  return known_->agree(std::max<std::uint64_t>(key.value(), 1), image);
}

}  // namespace sim::states
