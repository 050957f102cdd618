#include "protocols/eventual/crdt/types/sequence.hpp"

#include <algorithm>
#include <cassert>

#include "sim/check/bugs.hpp"

namespace protocols::crdt {

// Small functions are inline here: a call would pass a Place through memory, which takes longer than the search.

// ---- who typed what --------------------------------------------------------------------------------------------------

inline const Sequence::Agent* Sequence::find_agent(const ReplicaId& replica) const {
  for (const Agent& agent : agents_) {
    if (agent.id == replica) return &agent;
  }
  return nullptr;
}

std::uint32_t Sequence::agent_of(const ReplicaId& replica) {
  if (const Agent* known = find_agent(replica)) return static_cast<std::uint32_t>(known - agents_.data());
  agents_.push_back({replica, 0, {}});
  return static_cast<std::uint32_t>(agents_.size() - 1);
}

std::uint64_t Sequence::known(const ReplicaId& replica) const {
  const Agent* agent = find_agent(replica);
  return agent == nullptr ? 0 : agent->known;
}

// The serial number of a character, kNone for no character, kMissing if it is not known.
inline Sequence::Serial Sequence::find(const Dot& dot) const {
  if (dot.n == 0) return kNone;
  const Agent* agent = find_agent(dot.replica);
  if (agent == nullptr || dot.n > agent->known) return kMissing;
  const Batch* batch = &batches_[agent->batches.back()];
  if (dot.n < batch->n) {
    const auto behind = std::upper_bound(agent->batches.begin(), agent->batches.end(), dot.n,
                                         [this](std::uint64_t n, std::uint32_t b) { return n < batches_[b].n; });
    batch = &batches_[*std::prev(behind)];
  }
  return batch->serial + static_cast<Serial>(dot.n - batch->n);
}

inline const Sequence::Batch& Sequence::batch_of(Serial serial) const {
  if (serial >= batches_.back().serial) return batches_.back();
  const auto behind =
      std::upper_bound(batches_.begin(), batches_.end(), serial, [](Serial s, const Batch& batch) { return s < batch.serial; });
  return *std::prev(behind);
}

inline Dot Sequence::dot(Serial serial) const {
  if (serial == kNone) return {};
  const Batch& batch = batch_of(serial);
  return {agents_[batch.agent].id, std::uint64_t{batch.n} + (serial - batch.serial)};
}

// ---- looking ---------------------------------------------------------------------------------------------------------

std::uint64_t Sequence::runs() const {
  std::uint64_t sum = 0;
  for (const Block& block : blocks_) sum += block.size;
  return sum;
}

std::string Sequence::text() const {
  std::string out;
  out.reserve(size());
  for (std::uint32_t block = 0; block < blocks_.size(); block = order_.next(block)) {
    for (std::uint32_t i = 0; i < blocks_[block].size; ++i) {
      const Run& run = blocks_[block].runs[i];
      out.append(text_, run.first, run.visible());
    }
  }
  return out;
}

/// Calls f with each run of the list, joined with the runs that continue it.
template <class F>
void Sequence::each_item(F&& f) const {
  // Each item has three ids. A table of all is cheaper than three searches for each item.
  std::vector<std::uint32_t> batch_by_serial(text_.size());
  for (std::uint32_t batch = 0; batch < batches_.size(); ++batch) {
    const std::size_t end = batch + 1 < batches_.size() ? batches_[batch + 1].serial : text_.size();
    for (std::size_t serial = batches_[batch].serial; serial < end; ++serial) batch_by_serial[serial] = batch;
  }
  const auto id_of = [&](Serial serial) {
    if (serial == kNone) return Dot{};
    const Batch& batch = batches_[batch_by_serial[serial]];
    return Dot{agents_[batch.agent].id, std::uint64_t{batch.n} + (serial - batch.serial)};
  };
  TextItem whole;
  Serial last = kNone;
  Serial right = kNone;
  for (std::uint32_t block = 0; block < blocks_.size(); block = order_.next(block)) {
    for (std::uint32_t i = 0; i < blocks_[block].size; ++i) {
      const Run& run = blocks_[block].runs[i];
      const Dot first = id_of(run.first);
      const Dot next{whole.run.first.replica, whole.run.first.n + whole.run.text.size()};
      if (last == kNone || run.left != last || run.right != right || first != next || whole.erased != run.erased()) {
        if (last != kNone) f(whole);
        whole.run.first = first;
        whole.run.text.clear();
        whole.run.left = id_of(run.left);
        whole.run.right = id_of(run.right);
        whole.erased = run.erased();
      }
      whole.run.text.append(text_, run.first, run.length());
      last = run.end() - 1;
      right = run.right;
    }
  }
  if (last != kNone) f(whole);
}

std::vector<TextItem> Sequence::items() const {
  std::vector<TextItem> out;
  out.reserve(runs());
  each_item([&](const TextItem& item) { out.push_back(item); });
  return out;
}

void Sequence::hash(sim::Digest& d) const {
  std::uint64_t items = 0;
  each_item([&](const TextItem& item) {
    ++items;
    for (const Dot& dot : {item.run.first, item.run.left, item.run.right}) hash_into(d, dot);
    d.add(std::string_view(item.run.text));
    d.add(item.erased ? 1 : 0);
  });
  d.add(items);
}

bool Sequence::erased(const TextSpan& span) const {
  if (span.first.n + span.count - 1 > known(span.first.replica)) return false;
  for (std::uint64_t passed = 0; passed < span.count;) {
    const Place at = locate(find({span.first.replica, span.first.n + passed}));
    const Run& run = blocks_[at.block].runs[at.run];
    if (!run.erased()) return false;
    passed += run.length() - at.offset;
  }
  return true;
}

inline Sequence::Place Sequence::locate(Serial serial) const {
  const Run& last = blocks_[cursor_.block].runs[cursor_.run];
  if (last.has(serial)) return {cursor_.block, cursor_.run, serial - last.first};
  const std::uint32_t at = block_of_[serial];
  const Block& block = blocks_[at];
  std::uint32_t run = 0;
  while (!block.runs[run].has(serial)) ++run;
  assert(run < block.size);
  return {at, run, serial - block.runs[run].first};
}

inline Sequence::Place Sequence::at_visible(std::uint64_t position) const {
  const std::uint32_t offset = static_cast<std::uint32_t>(position) - cursor_.before;
  if (offset < blocks_[cursor_.block].runs[cursor_.run].visible()) return {cursor_.block, cursor_.run, offset};
  auto [at, rest] = order_.find(position);
  const Block& block = blocks_[at];
  for (std::uint32_t i = 0; i < block.runs.size(); i += 4) __builtin_prefetch(&block.runs[i]);  // all at once, not one by one
  std::uint32_t run = 0;
  while (rest >= block.runs[run].visible()) rest -= block.runs[run++].visible();
  return {at, run, rest};
}

bool Sequence::stands_before(Serial a, Serial b) const {
  const Place x = locate(a);
  const Place y = locate(b);
  if (x.block != y.block) return order_.precedes(x.block, y.block);
  return x.run != y.run ? x.run < y.run : x.offset < y.offset;
}

TextInsert Sequence::typed(const ReplicaId& replica, std::uint64_t position, std::string_view text) const {
  assert(position <= size());
  TextInsert out{{replica, known(replica) + 1}, std::string(text), {}, {}};
  Place next;
  if (position > 0) {
    const Place left = at_visible(position - 1);
    const Run& run = blocks_[left.block].runs[left.run];
    const Serial serial = run.first + left.offset;
    __builtin_prefetch(&block_of_[serial]);  // for the insert that will follow
    out.left = dot(serial);
    if (left.offset + 1 < run.length()) {
      out.right = dot(serial + 1);
      return out;
    }
    next = {left.block, left.run + 1, 0};
  }
  // The next character in the list, erased or not. A block is never empty.
  if (next.block < blocks_.size() && next.run == blocks_[next.block].size) next = {order_.next(next.block), 0, 0};
  if (next.block < blocks_.size()) out.right = dot(blocks_[next.block].runs[next.run].first);
  return out;
}

std::uint64_t Sequence::visible_before(const Dot& dot) const {
  const Serial serial = find(dot);
  if (serial == kNone || serial == kMissing) return 0;
  const Place at = locate(serial);
  const Block& block = blocks_[at.block];
  std::uint64_t sum = order_.before(at.block);
  for (std::uint32_t i = 0; i < at.run; ++i) sum += block.runs[i].visible();
  return sum + std::min(at.offset, block.runs[at.run].visible());
}

std::uint64_t Sequence::visible_through(const Dot& dot) const {
  const Serial serial = find(dot);
  if (serial == kNone || serial == kMissing) return 0;
  const Place at = locate(serial);
  return visible_before(dot) + (blocks_[at.block].runs[at.run].erased() ? 0 : 1);
}

std::vector<TextSpan> Sequence::visible(std::uint64_t position, std::uint64_t count) const {
  std::vector<TextSpan> out;
  if (position >= size()) return out;
  count = std::min(count, size() - position);
  if (count == 0) return out;
  Place at = at_visible(position);
  for (; count > 0; at = {order_.next(at.block), 0, 0}) {
    const Block& block = blocks_[at.block];
    for (; at.run < block.size && count > 0; ++at.run, at.offset = 0) {
      const Run& run = block.runs[at.run];
      if (run.erased()) continue;
      const std::uint64_t taken = std::min<std::uint64_t>(count, run.length() - at.offset);
      out.push_back({dot(run.first + at.offset), taken});
      count -= taken;
    }
  }
  return out;
}

// ---- inserting -------------------------------------------------------------------------------------------------------

bool Sequence::insert(const TextInsert& insert, Mutant mutant) {
  const std::uint64_t have = known(insert.first.replica);
  if (insert.first.n > have + 1) return false;
  const std::uint64_t passed = have + 1 - insert.first.n;  // the characters that are already known
  if (passed >= insert.text.size()) return true;
  const Serial left = find(passed > 0 ? Dot{insert.first.replica, have} : insert.left);
  const Serial right = find(insert.right);
  if (left == kMissing || right == kMissing) return false;
  const std::string_view text = std::string_view(insert.text).substr(passed);
  const Dot first{insert.first.replica, have + 1};
  const Run run(static_cast<Serial>(text_.size()), text.size(), left, right);
  if (blocks_.empty()) {
    blocks_.emplace_back();
    order_.make_behind(BlockOrder::kNone);
  }
  const std::uint32_t agent = agent_of(first.replica);
  if (batches_.empty() || batches_.back().agent != agent) {
    agents_[agent].batches.push_back(static_cast<std::uint32_t>(batches_.size()));
    batches_.push_back({run.first, agent, static_cast<std::uint32_t>(first.n)});
  }
  agents_[agent].known += run.length();
  text_ += text;
  put(run, first, mutant);
  return true;
}

// Moves the cursor to a run that is about to change. After a jump to another block, the position stays unknown until the same run
// changes again. So edits at random places do not pay for it.
inline void Sequence::move_cursor(std::uint32_t block, std::uint32_t run) {
  const auto& runs = blocks_[block].runs;
  if (cursor_.before != Cursor::kUnknown && cursor_.block == block) {
    while (cursor_.run < run) cursor_.before += runs[cursor_.run++].visible();
    while (cursor_.run > run) cursor_.before -= runs[--cursor_.run].visible();
  } else if (cursor_.block == block && cursor_.run == run) {
    cursor_.before = static_cast<std::uint32_t>(order_.before(block));
    for (std::uint32_t i = 0; i < run; ++i) cursor_.before += runs[i].visible();
  } else {
    cursor_ = {block, run, Cursor::kUnknown};
  }
}

inline Sequence::Place Sequence::gap_behind(Serial left) {
  if (left == kNone) return {};
  Place at = locate(left);
  if (at.offset + 1 < blocks_[at.block].runs[at.run].length()) {
    split_run({at.block, at.run, at.offset + 1});
    if (split_if_full(at.block)) at = locate(left);
  }
  return {at.block, at.run + 1, 0};
}

Sequence::Side Sequence::compare(const Run& run, const Run& other, const Dot& first, Mutant mutant) const {
  const Dot theirs = dot(other.first);
  BUG(text_interleaves) return first.n > theirs.n || (first.n == theirs.n && first < theirs) ? Side::before : Side::behind;
  if (run.right != other.right) {  // kNone is the end of the text, behind all
    const bool further = other.right == kNone || (run.right != kNone && stands_before(run.right, other.right));
    return further ? Side::behind : Side::undecided;  // undecided: before it, unless a later character decides otherwise
  }
  BUG(tie_by_arrival) return Side::before;
  return first < theirs ? Side::before : Side::behind;
}

// The place of a run whose left origin ends just before `from`.
inline Sequence::Place Sequence::integrate(Place from, const Run& run, const Dot& first, Mutant mutant) const {
  Place found = from;
  bool undecided = false;
  for (Place at = from;; ++at.run) {
    if (!undecided) found = at;
    if (at.run == blocks_[at.block].size) {
      if (order_.next(at.block) == BlockOrder::kNone) break;
      at = {order_.next(at.block), 0, 0};
    }
    const Run& other = blocks_[at.block].runs[at.run];
    if (other.first == run.right) break;
    if (other.left != run.left) {  // kNone is the beginning of the text, before all
      if (other.left == kNone || (run.left != kNone && stands_before(other.left, run.left))) break;
      continue;
    }
    const Side side = compare(run, other, first, mutant);
    if (side == Side::before) break;
    undecided = side == Side::undecided;
  }
  return found;
}

inline void Sequence::put(const Run& run, const Dot& first, Mutant mutant) {
  if (run.left != kNone) {
    const Place left = locate(run.left);
    move_cursor(left.block, left.run);
  }
  std::uint32_t block = cursor_.block;
  Run& last = blocks_[block].runs[cursor_.run];
  if (goes_on(last, run)) {  // behind the newest character of all, so nothing else can have been typed there
    last.resize(last.length() + run.length());
  } else {
    const Place gap = integrate(gap_behind(run.left), run, first, mutant);
    block = gap.block;
    move_cursor(block, gap.run);
    insert_run(block, gap.run, run);
  }
  order_.add(block, run.length());
  block_of_.resize(text_.size(), block);
  split_if_full(block);
}

// ---- erasing ---------------------------------------------------------------------------------------------------------

bool Sequence::erase(const TextSpan& span) {
  if (span.count == 0) return true;
  if (span.first.n + span.count - 1 > known(span.first.replica)) return false;
  for (std::uint64_t passed = 0; passed < span.count;) {
    const Place at = locate(find({span.first.replica, span.first.n + passed}));
    const Run& run = blocks_[at.block].runs[at.run];
    const auto taken = static_cast<std::uint32_t>(std::min<std::uint64_t>(span.count - passed, run.length() - at.offset));
    passed += taken;
    if (!run.erased()) erase_part(at, taken);
  }
  return true;
}

// Erases characters of one visible run.
inline void Sequence::erase_part(Place from, std::uint32_t count) {
  move_cursor(from.block, from.run);
  if (from.offset + count < blocks_[from.block].runs[from.run].length()) split_run({from.block, from.run, from.offset + count});
  if (from.offset > 0) {
    split_run({from.block, from.run++, from.offset});
  } else if (from.run > 0) {
    move_cursor(from.block, from.run - 1);  // the two may be joined below
  }
  blocks_[from.block].runs[from.run].erase();
  order_.add(from.block, -std::int64_t{count});
  join_runs(from.block, from.run);
  if (from.run > 0) join_runs(from.block, from.run - 1);
  split_if_full(from.block);
}

// ---- runs and blocks -------------------------------------------------------------------------------------------------

// Whether `next`, which stands behind `run`, holds the characters that the same replica typed next, behind `run`.
bool Sequence::goes_on(const Run& run, const Run& next) const {
  return next.first == run.end() && next.left == run.end() - 1 && next.right == run.right && next.erased() == run.erased() &&
         batch_of(next.first).serial != next.first;
}

void Sequence::insert_run(std::uint32_t block, std::uint32_t at, const Run& run) {
  Block& b = blocks_[block];
  std::copy_backward(b.runs.begin() + at, b.runs.begin() + b.size, b.runs.begin() + b.size + 1);
  b.runs[at] = run;
  ++b.size;
}

void Sequence::remove_run(std::uint32_t block, std::uint32_t at) {
  Block& b = blocks_[block];
  std::copy(b.runs.begin() + at + 1, b.runs.begin() + b.size, b.runs.begin() + at);
  --b.size;
}

// Splits a run into two. The second begins at that character.
void Sequence::split_run(const Place& at) {
  Run& run = blocks_[at.block].runs[at.run];
  Run rest = run;
  rest.first += at.offset;
  rest.left = rest.first - 1;
  rest.resize(rest.length() - at.offset);
  run.resize(at.offset);
  insert_run(at.block, at.run + 1, rest);
}

// Joins two runs into one if the second continues the first.
void Sequence::join_runs(std::uint32_t block, std::uint32_t run) {
  Block& b = blocks_[block];
  if (run + 1 >= b.size || !goes_on(b.runs[run], b.runs[run + 1])) return;
  b.runs[run].resize(b.runs[run].length() + b.runs[run + 1].length());
  remove_run(block, run + 1);
}

// Moves half of a block that has too many runs to a new one.
bool Sequence::split_if_full(std::uint32_t block) {
  if (blocks_[block].size <= kMostRuns) return false;
  const std::uint32_t made = order_.make_behind(block);
  blocks_.emplace_back();
  Block& from = blocks_[block];
  Block& to = blocks_[made];
  const std::uint32_t kept = from.size / 2;
  std::uint32_t moved = 0;
  for (std::uint32_t i = kept; i < from.size; ++i) {
    const Run& run = to.runs[to.size++] = from.runs[i];
    moved += run.visible();
    std::fill_n(block_of_.begin() + run.first, run.length(), made);
  }
  from.size = kept;
  if (cursor_.block == block && cursor_.run >= kept) cursor_ = {made, cursor_.run - kept, cursor_.before};
  order_.add(block, -std::int64_t{moved});
  order_.add(made, moved);
  return true;
}

}  // namespace protocols::crdt
