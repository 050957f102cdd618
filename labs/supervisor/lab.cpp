// What a supervisor promises. Read it, but change only supervisor.hpp.
#include <map>
#include <optional>

#include "sim/check/spec.hpp"
#include "sim/cli/cli.hpp"
#include "supervisor.hpp"

using Office = sim::check::Cluster<Supervisor>;
using sim::check::Violation;

enum class Rule : std::uint8_t { one_of_each, only_who_should, needless_stop, patience, no_orphans, order };

// Follows what the supervisor was told and what it did. It never looks at the supervisor's own fields.
class Record {
 public:
  void see(const Office& office, sim::NodeId id) {
    if (plan_.children.empty()) plan_ = office.node(id).plan;
    children_.resize(plan_.children.size());
    for (std::size_t child = 0; child < children_.size(); ++child) {
      if (children_[child].runs && children_[child].process == office.happening().from) ended(office, child);
    }
    for (const Started& it : office.told<Started>()) started(it);
    if (!office.told<GaveUp>().empty()) gave_up();
  }
  Violation broken(Rule rule) const { return broken_.contains(rule) ? Violation(broken_.at(rule)) : Violation(); }

  // In the end, everybody runs who should, or the supervisor has given up.
  Violation operator()(const Office&, sim::NodeId) const {
    if (too_many_) return gave_up_ ? Violation() : "there were too many failures, and the supervisor has not given up";
    for (std::size_t child = 0; child < children_.size(); ++child) {
      if (children_[child].wanted && !children_[child].runs) return plan_.children[child] + " does not run";
    }
    return {};
  }

 private:
  struct Seen {
    std::optional<sim::NodeId> process;
    bool runs = false;
    bool wanted = true;
  };

  void ended(const Office& office, std::size_t child) {
    const std::string& name = plan_.children[child];
    const Child& its = *office.other<Child>(*children_[child].process);
    children_[child].runs = false;
    if (its.asked) return stopped(office, child);
    children_[child].wanted = plan_.kind(child) == Kind::permanent || (plan_.kind(child) == Kind::transient && its.failed);
    if (!plan_.among(plan_.fragile, child)) broken_[Rule::needless_stop] = name + " was killed, and had no time to tidy up";
    if (!children_[child].wanted) return;
    std::erase_if(restarts_, [&](sim::Time at) { return office.now() - at > plan_.period; });
    restarts_.push_back(office.now());
    too_many_ = too_many_ || restarts_.size() > plan_.intensity;
  }

  void stopped(const Office& office, std::size_t child) {
    if (too_many_) return;
    bool needed = false;
    for (std::size_t older = 0; older < child && plan_.strategy == Strategy::rest_for_one; ++older) {
      needed = needed || !children_[older].runs;
      if (children_[older].runs && office.other<Child>(*children_[older].process)->asked)
        broken_[Rule::order] = plan_.children[older] + " was told to stop while " + plan_.children[child] + " still used it";
    }
    for (std::size_t younger = child + 1; younger < children_.size() && needed; ++younger) {
      if (children_[younger].runs)
        broken_[Rule::order] = plan_.children[child] + " was stopped while " + plan_.children[younger] + " still used it";
    }
    if (!needed) broken_[Rule::needless_stop] = plan_.children[child] + " was stopped, and nothing that it needs had ended";
  }

  void started(const Started& it) {
    const std::string& name = plan_.children[it.child];
    if (children_[it.child].runs) broken_[Rule::one_of_each] = name + " is started, and still runs";
    if (!children_[it.child].wanted) broken_[Rule::only_who_should] = name + " is started again, and its kind forbids this";
    if (too_many_) broken_[Rule::patience] = name + " is started again after too many restarts within " + to_text(plan_.period);
    for (std::size_t other = 0; other < children_.size() && plan_.strategy == Strategy::rest_for_one; ++other) {
      if (other < it.child && !children_[other].runs) broken_[Rule::order] = name + " starts without " + plan_.children[other];
      if (other > it.child && children_[other].runs)
        broken_[Rule::order] = name + " starts while " + plan_.children[other] + " still runs, which knows only the old one";
    }
    children_[it.child] = {it.process, true, true};
  }

  void gave_up() {
    gave_up_ = true;
    if (!too_many_) {
      broken_[Rule::patience] = "the supervisor gives up at restart " + std::to_string(restarts_.size()) + " within " +
                                to_text(plan_.period) + ", and " + std::to_string(plan_.intensity) + " are allowed";
    }
    for (std::size_t child = 0; child < children_.size(); ++child) {
      if (children_[child].runs)
        broken_[Rule::no_orphans] = "the supervisor gives up, and " + plan_.children[child] + " still runs";
    }
  }

  Plan plan_;
  std::vector<Seen> children_;
  std::vector<sim::Time> restarts_;
  bool too_many_ = false;
  bool gave_up_ = false;
  std::map<Rule, std::string> broken_;
};

struct Keeps {
  Rule rule;
  Record record{};
  Violation operator()(const Office& office, sim::NodeId id) {
    record.see(office, id);
    return record.broken(rule);
  }
};

int main(int argc, char** argv) {
  sim::check::Spec<Supervisor> spec("supervisor", "starts its children again when they end");
  spec.config<Plan>({{"children", "their names, the oldest first"},
                     {"transient", "those that are started again only after a failure"},
                     {"temporary", "those that are never started again"},
                     {"strategy", "rest-for-one: each child needs all older ones"},
                     {"intensity", "the most restarts within the period"},
                     {"period", "see intensity"},
                     {"fragile", "the children that end by themselves"},
                     {"lifetime", "how long such a child runs at least"}});
  spec.always("one-of-each", "no child runs twice", Keeps{Rule::one_of_each});
  spec.always("only-who-should", "a child is started again only if its kind says so", Keeps{Rule::only_who_should});
  spec.always("no-needless-stop", "a healthy child is stopped only for a reason", Keeps{Rule::needless_stop});
  spec.always("right-patience", "the supervisor restarts as often as its intensity allows, and no more", Keeps{Rule::patience});
  spec.always("no-orphans", "when the supervisor gives up, no child runs", Keeps{Rule::no_orphans});
  spec.always("right-order", "children stop from the youngest on, and start from the oldest on", Keeps{Rule::order});
  spec.eventually("promise-kept", "in the end, every child runs that should, or the supervisor has given up", Record{}, 3_s);
  sim::Registry registry;
  registry.add(spec);
  return sim::cli::run(argc, argv, registry);
}
