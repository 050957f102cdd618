#include "protocols/eventual/crdt/models.hpp"

#include <algorithm>
#include <cstdint>
#include <list>
#include <map>
#include <set>
#include <utility>

#include "protocols/eventual/crdt/types/g_counter.hpp"
#include "protocols/eventual/crdt/types/g_set.hpp"
#include "protocols/eventual/crdt/types/lww_register.hpp"
#include "protocols/eventual/crdt/types/mv_register.hpp"
#include "protocols/eventual/crdt/types/or_map.hpp"
#include "protocols/eventual/crdt/types/or_set.hpp"
#include "protocols/eventual/crdt/types/pn_counter.hpp"
#include "protocols/eventual/crdt/types/two_phase_set.hpp"

namespace protocols::crdt {

namespace {

/// "shows A, but its edits make B" if they differ.
template <class V>
Wrong differ(const V& shown, const V& expected) {
  if (shown == expected) return std::nullopt;
  return "shows " + sim::to_json(shown) + ", but its edits make " + sim::to_json(expected);
}

// One model for each type. Its comment gives the value in one sentence. "Covers" means: has it in its past.
template <class T>
class ModelOf;

/// The sum of all amounts.
template <class T>
class SumModel {
 public:
  void add(const Edited& made) { sum_ += made.edit.as<Amount>().amount; }
  Wrong check(const T& state) const { return differ(state.value(), sum_); }

 private:
  std::int64_t sum_ = 0;
};
template <>
class ModelOf<GCounter> : public SumModel<GCounter> {};
template <>
class ModelOf<PnCounter> : public SumModel<PnCounter> {};

/// The write with the greatest timestamp. A timestamp is the replica's clock, or just above the greatest one that its user had
/// seen, whichever is later. So no write loses to one that it covers. (Of equal timestamps any may win, but the same one
/// everywhere.)
template <>
class ModelOf<LwwRegister> {
 public:
  void add(const Edited& made) { waiting_[made.dot.replica].push_back({++arrivals_, made}); }
  Wrong check(const LwwRegister& state) {
    while (place_one()) {
    }
    if (!waiting_.empty() || state.value() == expected_) return std::nullopt;
    if (also_.count(state.value()) > 0) return std::nullopt;
    return differ(state.value(), expected_);
  }

 private:
  struct Waiting {
    std::uint64_t arrival = 0;
    Edited made;
  };
  /// The greatest timestamp in the past of a write. Empty if some write in it has none yet.
  std::optional<sim::Time> seen_by(const Edited& made) {
    sim::Time seen{};
    for (const auto& [writer, n] : made.past.counts) {
      const std::vector<sim::Time>& own = newest_[writer];
      if (own.size() < n) return std::nullopt;
      seen = std::max(seen, own[n - 1]);
    }
    return seen;
  }
  /// Gives a timestamp to the earliest write whose past is complete. Only the first waiting write of a replica can be that.
  bool place_one() {
    const Waiting* next = nullptr;
    for (const auto& [writer, writes] : waiting_) {
      const Waiting& first = writes.front();
      if (seen_by(first.made) && (next == nullptr || first.arrival < next->arrival)) next = &first;
    }
    if (next == nullptr) return false;
    const ReplicaId writer = next->made.dot.replica;
    place(next->made);
    waiting_[writer].pop_front();
    if (waiting_[writer].empty()) waiting_.erase(writer);
    return true;
  }
  void place(const Edited& made) {
    const sim::Time stamp = std::max(made.at, *seen_by(made) + sim::Duration{1});
    std::vector<sim::Time>& own = newest_[made.dot.replica];
    own.push_back(own.empty() ? stamp : std::max(own.back(), stamp));
    if (stamp < greatest_) return;
    if (stamp > greatest_) also_.clear();
    greatest_ = stamp;
    expected_ = made.edit.as<WriteEdit>().value;
    also_.insert(expected_);
  }
  std::map<ReplicaId, std::list<Waiting>> waiting_;
  std::uint64_t arrivals_ = 0;
  std::map<ReplicaId, std::vector<sim::Time>> newest_;  // the greatest timestamp among the first n writes of a replica
  sim::Time greatest_{};
  std::string expected_;
  std::set<std::string> also_;  // all values with the greatest timestamp
};

/// All writes that no other write covers.
template <>
class ModelOf<MvRegister> {
 public:
  void add(const Edited& made) {
    writes_[made.dot] = made.edit.as<WriteEdit>().value;
    covered_.join(made.past);
    std::erase_if(writes_, [&](const auto& write) { return covered_.has(write.first); });
  }
  Wrong check(const MvRegister& state) const {
    std::set<std::string> expected;
    for (const auto& [dot, value] : writes_) expected.insert(value);
    return differ(state.value(), expected);
  }

 private:
  std::map<Dot, std::string> writes_;
  VersionVector covered_;
};

/// All added elements.
template <>
class ModelOf<GSet> {
 public:
  void add(const Edited& made) {
    const auto& edit = made.edit.as<SetEdit>();
    if (edit.act == SetAct::add) added_.insert(edit.element);
  }
  Wrong check(const GSet& state) const { return differ(state.value(), added_); }

 private:
  std::set<std::string> added_;
};

/// The adds and the removes of each element of a set.
struct AddsAndRemoves {
  struct Element {
    std::vector<Dot> adds;
    VersionVector removed;  // the edits that the removes cover
  };
  std::map<std::string, Element> all;
  std::set<std::string> present;

  void set_present(const Edited& made, bool is_present) {
    const std::string& name = made.edit.as<SetEdit>().element;
    if (is_present) {
      present.insert(name);
    } else {
      present.erase(name);
    }
  }
  /// Returns the element of this edit.
  Element& add(const Edited& made) {
    const auto& edit = made.edit.as<SetEdit>();
    Element& e = all[edit.element];
    if (edit.act == SetAct::add) e.adds.push_back(made.dot);
    if (edit.act == SetAct::remove) e.removed.join(made.past);
    return e;
  }
};

/// The added elements without those that somebody removed after seeing an add of them. (Specification 12: only a present element
/// can be removed. Removing an absent one does nothing, neither now nor later.)
template <>
class ModelOf<TwoPhaseSet> {
 public:
  void add(const Edited& made) {
    const AddsAndRemoves::Element& element = elements_.add(made);
    const bool removed = std::ranges::any_of(element.adds, [&](const Dot& dot) { return element.removed.has(dot); });
    elements_.set_present(made, !element.adds.empty() && !removed);
  }
  Wrong check(const TwoPhaseSet& state) const { return differ(state.value(), elements_.present); }

 private:
  AddsAndRemoves elements_;
};

/// An element is in the set if there is an add of it that no remove of it covers: a concurrent add wins.
template <>
class ModelOf<OrSet> {
 public:
  void add(const Edited& made) {
    AddsAndRemoves::Element& element = elements_.add(made);
    std::erase_if(element.adds, [&](const Dot& dot) { return element.removed.has(dot); });  // a covered add stays covered
    elements_.set_present(made, !element.adds.empty());
  }
  Wrong check(const OrSet& state) const { return differ(state.value(), elements_.present); }

 private:
  AddsAndRemoves elements_;
};

/// The values of a key are its puts that no other put or erase of the key covers.
template <>
class ModelOf<OrMap> {
 public:
  void add(const Edited& made) {
    const auto& edit = made.edit.as<MapEdit>();
    Key& key = keys_[edit.key];
    if (edit.value) key.puts[made.dot] = *edit.value;
    key.covered.join(made.past);
    std::erase_if(key.puts, [&](const auto& put) { return key.covered.has(put.first); });
  }
  Wrong check(const OrMap& state) const {
    std::map<std::string, std::set<std::string>> expected;
    for (const auto& [name, key] : keys_) {
      for (const auto& [dot, value] : key.puts) expected[name].insert(value);
    }
    return differ(state.value(), expected);
  }

 private:
  struct Key {
    std::map<Dot, std::string> puts;
    VersionVector covered;
  };
  std::map<std::string, Key> keys_;
};

/// A model as a function object.
template <class T>
class Judge {
 public:
  Wrong operator()(const std::vector<const Edited*>& news, const AnyCrdt& state) {
    for (const Edited* made : news) model_.add(*made);
    return model_.check(state.as<T>());
  }

 private:
  ModelOf<T> model_;
};

}  // namespace

template <class T>
Model model_of() {
  return Judge<T>();
}
template Model model_of<GCounter>();
template Model model_of<PnCounter>();
template Model model_of<LwwRegister>();
template Model model_of<MvRegister>();
template Model model_of<GSet>();
template Model model_of<TwoPhaseSet>();
template Model model_of<OrSet>();
template Model model_of<OrMap>();

}  // namespace protocols::crdt
