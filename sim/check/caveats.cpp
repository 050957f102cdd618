#include "sim/check/caveats.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "sim/core/tree.hpp"

namespace sim::check {

namespace {

void add_once(std::vector<Caveat>& to, Caveat caveat) {
  if (std::find(to.begin(), to.end(), caveat) == to.end()) to.push_back(std::move(caveat));
}

}  // namespace

std::string Caveat::text() const { return why.empty() ? what : what + ": " + why; }

void Caveats::add_not_checked(Caveat caveat) { add_once(not_checked, std::move(caveat)); }

void Caveats::add_assumed(Caveat caveat) { add_once(assumed, std::move(caveat)); }

void Caveats::add(const Caveats& others) {
  for (const Caveat& caveat : others.not_checked) add_not_checked(caveat);
  for (const Caveat& caveat : others.assumed) add_assumed(caveat);
}

const Caveat* Caveats::undecided() const {
  const auto found = std::find_if(not_checked.begin(), not_checked.end(), [](const Caveat& it) { return it.asked_for; });
  return found == not_checked.end() ? nullptr : &*found;
}

Value::Map Caveats::members() const {
  Value unchecked = Value::Map();
  Value::List undecided_by;
  for (const Caveat& it : not_checked) {
    Value& why = tree::slot(unchecked, it.what);
    why = why.text() == nullptr ? it.why : *why.text() + "; " + it.why;
    if (it.asked_for) undecided_by.emplace_back(it.what);
  }
  Value::List assumptions;
  for (const Caveat& it : assumed) assumptions.emplace_back(it.text());
  return {{"not_checked", std::move(unchecked)}, {"assumed", std::move(assumptions)}, {"undecided_by", std::move(undecided_by)}};
}

Value::Map Caveats::added_to(Value::Map others) const {
  for (auto& member : members()) others.push_back(std::move(member));
  return others;
}

Caveats Caveats::from(const Value& object) {
  Caveats out;
  std::set<std::string> asked_for;
  for (const Value& it : tree::items(object, "undecided_by")) asked_for.insert(tree::text(it, ""));
  for (const auto& [what, why] : tree::members(object, "not_checked"))
    out.not_checked.push_back({.what = what, .why = tree::text(why, ""), .asked_for = asked_for.contains(what)});
  for (const Value& it : tree::items(object, "assumed")) out.assumed.push_back({.what = tree::text(it, "")});
  return out;
}

}  // namespace sim::check
