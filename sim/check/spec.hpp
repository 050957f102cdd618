// Spec: describes a protocol to the tools: its settings, claims, mutants, clients and histories.
#pragma once

#include <cassert>
#include <concepts>
#include <cstdint>
#include <functional>
#include <initializer_list>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "sim/check/detail/leads_to.hpp"
#include "sim/check/system_info.hpp"

namespace sim::check {

namespace detail {

/// The part of a Spec that does not depend on the node type. It is compiled once, and not for every protocol.
class SpecBase {
 public:
  const SystemInfo& info() const { return info_; }

 protected:
  SpecBase(std::string_view name, std::string_view summary);
  /// It owns `claim` from now on.
  void add_claim(std::string_view name, ClaimKind kind, std::string_view doc, Duration within, AnyClaim* claim,
                 const Occasion& when);
  void add_mark(std::string_view name, std::string_view doc);
  void add_history(std::string_view model, std::string_view workload);
  void add_mutant(std::string_view name, std::string_view doc, std::string_view source);
  void add_bug(const Bug& bug);
  void add_workload(std::string_view name, std::string_view doc, WorkloadKind kind, NodeBox (*make)(const Workload&));
  /// It owns `observer` from now on. `looks`: as in MeasureInfo.
  void add_measure(std::string_view name, std::string_view doc, AnyObserver* observer, bool looks, bool hears_all = false);
  void add_show(std::string_view name, std::string_view doc, AnyObserver* observer);
  /// `names` and `mutant_names` have the form of field_list(). The latter is empty if there are no mutants.
  void set_settings(std::string_view names, std::span<const Setting> defaults, const std::vector<FieldDoc>& docs,
                    std::string_view mutant_names);
  void set_roles(std::initializer_list<std::string_view> names);

  /// For a protocol without settings: true if the scenario gives none. Otherwise adds an error.
  static bool has_no_settings(const Value& config, const std::string& path, std::vector<Error>& errors);
  /// Sets the fields that `value` names, as read_config() does. Appends the mistakes to `errors`, and returns true if there are
  /// none.
  static bool read_fields(std::string_view names, std::span<const Setting> fields, const Value& value, const std::string& path,
                          std::vector<Error>& errors);
  /// Appends `wrong` to `errors` unless it is empty. Returns true if it is empty.
  static bool none_of(std::string wrong, const std::string& path, std::vector<Error>& errors);
  /// The index of `mutant` among an enum's names, or 0 if it is not there.
  static std::size_t mutant_number(std::string_view enum_names, const std::string& mutant);

  SystemInfo info_;
};

}  // namespace detail

/// The spec that a protocol's author writes. N is the type of its node. Names are in kebab-case. Do not change them later,
/// because scenarios and bundles refer to them.
template <class N>
class Spec : public detail::SpecBase {
  static_assert(sim::detail::Sound<N>::value);

 public:
  Spec(std::string_view name, std::string_view summary) : SpecBase(name, summary) {
    info_.inbox = detail::inbox_of<N>(typename N::Inbox{});
    info_.intercepts = sim::detail::lists<Intercepted>(typename N::Inbox{});
    info_.hands_over = sim::detail::lists<admin::HandOver>(typename N::Inbox{});
    info_.hands_over_to = sim::detail::lists<admin::HandOverTo>(typename N::Inbox{});
    if constexpr (std::default_initializable<N>) {
      info_.make_node = [](const Value& config, const std::string&, std::size_t, const std::string& path,
                           std::vector<Error>& errors) -> std::optional<NodeBox> {
        if (!has_no_settings(config, path, errors)) return std::nullopt;
        return NodeBox(N{});
      };
    }
  }

  /// The settings: a described struct C. N must be constructible from it. The defaults are the values in C{}. Every field needs a
  /// doc. C may have these members:
  /// - `std::string wrong() const`, or `wrong(std::size_t nodes) const`: a sentence about settings that do not fit together. An
  ///   empty string means that they fit.
  /// - `std::vector<std::string> dependencies() const`: the names of other systems that N calls. A scenario must contain them.
  /// - `std::vector<std::string> starts() const`: the protocols whose nodes N starts itself. Reports include their claims.
  /// - `std::vector<std::string> programs() const`: the paths of programs that N runs. The command line must allow each.
  /// - `std::vector<Launched> launches() const`: the processes that N starts with settings from its own. They are checked too.
  /// - `std::string wrong_references(const Surroundings&) const`: a sentence about a name that the scenario lacks, or "".
  /// - `Pause longest_pause() const`: how long these settings make N wait on purpose before it tries again.
  template <Described C>
  requires std::constructible_from<N, const C&> Spec& config(const std::vector<FieldDoc>& docs) {
    describe<C>(docs, {});
    note_dependencies<C>();
    info_.make_node = [](const Value& value, const std::string&, std::size_t nodes, const std::string& path,
                         std::vector<Error>& errors) -> std::optional<NodeBox> {
      C config;
      if (!read_into(config, value, nodes, path, errors)) return std::nullopt;
      return NodeBox(N(config));
    };
    return *this;
  }
  /// The same with mutants. N is made from a C and a value of the enum M. The value 0 of M is `none`.
  template <Described C, NamedEnum M>
  requires std::constructible_from<N, const C&, M> Spec& config(const std::vector<FieldDoc>& docs) {
    return config<C, M, &made_of<C, M>>(docs);
  }
  /// The same, but the function Make creates the node. Use it if several protocols share one node type.
  template <Described C, NamedEnum M, N (*Make)(const C&, M)>
  Spec& config(const std::vector<FieldDoc>& docs) {
    describe<C>(docs, sim_enum_names(M{}));
    note_dependencies<C>();
    info_.make_node = [](const Value& value, const std::string& mutant, std::size_t nodes, const std::string& path,
                         std::vector<Error>& errors) -> std::optional<NodeBox> {
      C config;
      if (!read_into(config, value, nodes, path, errors)) return std::nullopt;
      return NodeBox(Make(config, static_cast<M>(mutant_number(sim_enum_names(M{}), mutant))));
    };
    return *this;
  }

  /// A claim that must hold after every event at a member. It is a copyable callable (const Cluster<N>&, NodeId changed) that
  /// returns a Violation. It may keep memory of earlier events. `when` makes runs faster: after<&Node::term>() or every(100_ms),
  /// if nothing else can change the answer.
  template <class Claim>  // NOLINTNEXTLINE(performance-unnecessary-value-param): a function must decay to a pointer
  Spec& always(std::string_view name, std::string_view doc, Claim claim, const Occasion& when = {}) {
    static_assert(!std::same_as<std::invoke_result_t<Claim&, const Cluster<N>&, NodeId>, bool>,
                  "an always claim returns a sim::check::Violation: {} if it holds, or a sentence about what is wrong");
    add_claim(name, ClaimKind::always, doc, {}, new Model<Claim>(claim), when);
    return *this;
  }
  /// The last always() or conformance() says that something happens in time, also while faults go on. It counts how long the
  /// system has owed it, and asks Cluster::overdue().
  Spec& in_time() {
    assert(!info_.claims.empty() && info_.claims.back().kind == ClaimKind::always && info_.claims.back().claim);
    info_.claims.back().usual = true;
    return *this;
  }
  Spec& in_time_patiently() { return in_time(); }
  /// Declares a conformance check that the node makes itself, with ctx.expect(name, ...). Reports treat it as an `always` claim.
  Spec& conformance(std::string_view name, std::string_view doc) {
    add_claim(name, ClaimKind::always, doc, {}, nullptr, {});
    info_.claims.back().conformance = true;
    return *this;
  }
  /// A conformance check that needs a view from outside. The arguments are those of always().
  template <class Claim>
  Spec& conformance(std::string_view name, std::string_view doc, Claim claim, const Occasion& when = {}) {
    always(name, doc, std::move(claim), when);
    info_.claims.back().conformance = true;
    return *this;
  }
  /// A claim that at least one seed of a sweep must reach. It is a callable (const Cluster<N>&, NodeId changed) that returns true
  /// when it is reached.
  template <class Claim>  // NOLINTNEXTLINE(performance-unnecessary-value-param): a function must decay to a pointer
  Spec& sometimes(std::string_view name, std::string_view doc, Claim claim, const Occasion& when = {}) {
    add_claim(name, ClaimKind::sometimes, doc, {}, new Model<Claim>(claim), when);
    return *this;
  }
  /// At least one seed of a sweep must reach the line that calls ctx.mark(name).
  Spec& sometimes(std::string_view name, std::string_view doc) {
    add_mark(name, doc);
    return *this;
  }
  /// Liveness: after faults stop, the claim must become true `within` exactly that time. It is a callable as for always(), or one
  /// that returns bool or a Finding (typed_claim.hpp). It is not called after every event. If it has a member
  /// see(const Cluster<N>&, NodeId changed), that is called after each.
  template <class Claim>  // NOLINTNEXTLINE(performance-unnecessary-value-param): a function must decay to a pointer
  Spec& eventually(std::string_view name, std::string_view doc, Claim claim, Duration within) {
    constexpr bool sees = requires(const Cluster<N>& cluster, NodeId id) { claim.see(cluster, id); };
    constexpr bool is_typed = std::same_as<std::invoke_result_t<Claim&, const Cluster<N>&, NodeId>, verdicts::Finding>;
    using Untyped = std::conditional_t<sees, SeeingModel<Claim>, Model<Claim>>;
    using Held = std::conditional_t<is_typed, verdicts::TypedClaim<N, Claim>, Untyped>;
    add_claim(name, ClaimKind::eventually, doc, within, new Held(claim), {});
    return *this;
  }
  /// The same for a claim that only asks whether the system recovers: patiently(5_s).
  template <class Claim>
  Spec& eventually(std::string_view name, std::string_view doc, Claim claim, Usual within) {
    eventually(name, doc, std::move(claim), within.bound);
    info_.claims.back().usual = true;
    info_.claims.back().usual_nodes = within.nodes;
    return *this;
  }
  /// An `eventually` claim that must also stay true. With an exact bound, it is never false again after that bound. With a usual
  /// one, it must in the end be true for a whole bound without a break, in a copy of the run if need be.
  template <class Claim, class Bound>
  Spec& eventually_always(std::string_view name, std::string_view doc, Claim claim, Bound within) {
    eventually(name, doc, std::move(claim), within);
    return stays_for(info_.claims.back().within);
  }
  /// The last eventually_always() or converges() must stay true for this time in place of its bound. A claim that is expensive, and
  /// is not false for mere moments, may be asked only once in each `step`.
  Spec& stays_for(Duration time, Duration step = {}) {
    assert(!info_.claims.empty() && info_.claims.back().kind == ClaimKind::eventually);
    info_.claims.back().stays = time;
    info_.claims.back().stay_step = step;
    return *this;
  }
  /// Each request leads to its answer. After every event, `requested(cluster, changed)` returns the keys of new or open requests,
  /// for example in a std::vector. A key is open until `is_answered(cluster, key)` is true. Each has the whole bound, from its
  /// request or from the beginning of the quiet time. Keys need `<`, and are printed with Cluster::text().
  template <class Requested, class IsAnswered, class Bound>
  Spec& leads_to(std::string_view name, std::string_view doc, Requested requested, IsAnswered is_answered, Bound within) {
    eventually(name, doc, detail::LeadsTo<N, Requested, IsAnswered>(std::move(requested), std::move(is_answered)), within);
    info_.claims.back().per_request = true;
    return *this;
  }
  /// Convergence: an `eventually` claim that must also come true, and stay true, once writes stop. For that, a copy of the finished
  /// run goes on without its clients, and Cluster::at_rest() is true.
  template <class Claim>
  Spec& converges(std::string_view name, std::string_view doc, Claim claim, Usual within) {
    eventually_always(name, doc, std::move(claim), within);
    info_.claims.back().at_rest = true;
    return *this;
  }
  /// The clients' history must satisfy this model, for example "linearizable-kv", "strict-serializable-list-append" or "bank". If
  /// a workload is given, only the history of clients with that workload counts, in scenarios that have such clients.
  Spec& history(std::string_view model, std::string_view workload = {}) {
    add_history(model, workload);
    return *this;
  }
  /// The node type of this protocol's clients. The protocol is a key-value store, and gets the workloads of one. Client must be
  /// constructible from a Workload.
  template <Node Client>
  Spec& clients() {
    static_assert(std::constructible_from<Client, const Workload&>, "a client is made from a sim::check::Workload");
    add_workload<Client>("kv", "read, write, cas, append and erase on keys", WorkloadKind::kv);
    add_workload<Client>("register", "read and write of one key", WorkloadKind::reg);
    return add_workload<Client>("cas-register", "read, write and cas of one key", WorkloadKind::cas_register);
  }
  /// The node type of clients with a workload that only this protocol has. It may ignore settings of Workload that do not fit.
  template <Node Client>
  Spec& clients(std::string_view name, std::string_view doc) {
    static_assert(std::constructible_from<Client, const Workload&>, "a client is made from a sim::check::Workload");
    return add_workload<Client>(name, doc, WorkloadKind::own);
  }
  /// Adds a measure to the report of a finished run. It is a callable (const Cluster<N>&) that returns a Value: a number, a text
  /// or a list of numbers. A list is a series over the time of the run, and is drawn as a curve.
  template <class Take>
  Spec& measure(std::string_view name, std::string_view doc, Take take) {
    add_measure(name, doc, new Measurer<Take>(std::move(take)), false);
    return *this;
  }
  /// Adds a measure that needs the whole run. `observer` is copyable and is called after every event at a member, with the
  /// arguments of a claim: (const Cluster<N>&, NodeId changed). The report shows its `Value value() const`, or `value(const
  /// Cluster<N>&) const`.
  template <class Observer>
  Spec& observe(std::string_view name, std::string_view doc, Observer observer) {
    add_measure(name, doc, new Onlooker<Observer>(std::move(observer)), true);
    return *this;
  }
  /// The same, and it is also called after each event at which a node of another group has told something. Use it for what
  /// short-lived processes tell.
  template <class Observer>
  Spec& observe_all(std::string_view name, std::string_view doc, Observer observer) {
    add_measure(name, doc, new Onlooker<Observer>(std::move(observer)), true, true);
    return *this;
  }
  /// A text that `replay --until WHEN --show NAME` prints. It is a callable (const Cluster<N>&) that returns a std::string.
  template <class Take>
  Spec& show(std::string_view name, std::string_view doc, Take take) {
    add_show(name, doc, new Measurer<Take>(std::move(take)));
    return *this;
  }
  /// States that events or starts of this protocol are much slower than usual.
  Spec& costs(const Costs& costs) {
    info_.costs = costs;
    return *this;
  }
  /// Claims are checked after events at all nodes of the scenario, not only at members. Use it for claims about several systems.
  /// `changed` may then be a node of another system. A claim whose only occasions are when_told() and at_nodes() keeps them;
  /// all others are checked after every event.
  Spec& watches_all() {
    info_.watches_all = true;
    return *this;
  }
  /// A known bug that can be planted. `mutant` is the name of its value in the enum given to config(), with '-' for '_'.
  Spec& mutant(std::string_view name, std::string_view doc, std::string_view source) {
    add_mutant(name, doc, source);
    return *this;
  }
  /// All bugs that SIM_BUGS (bugs.hpp) declares for the enum M.
  template <NamedEnum M>
  Spec& mutants() {
    for (const Bug& bug : sim_bugs(M{})) add_bug(bug);
    return *this;
  }
  /// Only these of them, if several protocols share the enum.
  template <NamedEnum M>
  Spec& mutants(std::initializer_list<M> some) {
    for (const M one : some) add_bug(sim_bugs(M{})[static_cast<std::size_t>(one) - 1]);
    return *this;
  }
  /// A function that names the role of a node from its state: std::string_view (*)(const N&). Faults and reports use it. If you
  /// list the `names`, a scenario with a fault for an unknown role is refused.
  template <std::string_view (*Role)(const N&)>
  Spec& role(std::initializer_list<std::string_view> names = {}) {
    set_roles(names);
    info_.role = [](const AnyNode& node) -> std::string_view {
      const N* own = node.as<N>();
      return own == nullptr ? std::string_view() : Role(*own);
    };
    return *this;
  }

  /// A function that numbers the epoch of a node from its state: std::uint64_t (*)(const N&). `name` is the usual word for it,
  /// such as "term". Viewers show it beside the role.
  template <std::uint64_t (*Epoch)(const N&)>
  Spec& epoch(std::string_view name) {
    info_.epoch_name = name;
    info_.epoch = [](const AnyNode& node) -> std::uint64_t {
      const N* own = node.as<N>();
      return own == nullptr ? 0 : Epoch(*own);
    };
    return *this;
  }

  /// A function that says which faults the protocol is meant to tolerate, for `"nemesis": "default"`. See tolerance.hpp.
  Spec& tolerates(void (*adjust)(const Value& config, std::size_t nodes, FaultTolerance& tolerance)) {
    info_.tolerates = adjust;
    return *this;
  }

  /// A function that says what the viewer draws of the system: curves, roles, logs, and lanes for things such as pods. See
  /// sketch.hpp.
  template <void (*Draw)(const Cluster<N>&, Sketch&)>
  Spec& sketch() {
    info_.sketch = [](const View& view, std::span<const NodeId> members, Sketch& out) { Draw(Cluster<N>(view, members), out); };
    return *this;
  }

 private:
  template <class C, class M>
  static N made_of(const C& config, M mutant) {
    return N(config, mutant);
  }

  template <class Take>
  class Measurer final : public AnyObserver {
   public:
    explicit Measurer(Take take) : take_(std::move(take)) {}
    std::unique_ptr<AnyObserver> clone() const override { return std::unique_ptr<AnyObserver>(new Measurer(*this)); }
    void look(const View&, std::span<const NodeId>, NodeId) override {}
    Value value(const View& view, std::span<const NodeId> members) const override {
      return Value(take_(Cluster<N>(view, members)));
    }

   private:
    Take take_;
  };

  template <class Observer>
  class Onlooker final : public AnyObserver {
   public:
    explicit Onlooker(Observer observer) : observer_(std::move(observer)) {}
    std::unique_ptr<AnyObserver> clone() const override { return std::unique_ptr<AnyObserver>(new Onlooker(*this)); }
    void look(const View& view, std::span<const NodeId> members, NodeId changed) override {
      observer_(Cluster<N>(view, members), changed);
    }
    Value value([[maybe_unused]] const View& view, [[maybe_unused]] std::span<const NodeId> members) const override {
      if constexpr (requires(const Observer& o, const Cluster<N>& cluster) { o.value(cluster); }) {
        return observer_.value(Cluster<N>(view, members));
      } else {
        return observer_.value();
      }
    }

   private:
    Observer observer_;
  };

  template <class Claim>
  class Model : public AnyClaim {
   public:
    explicit Model(const Claim& claim) : claim_(claim) {}  // a move would be one more function for each type
    std::unique_ptr<AnyClaim> clone() const override { return std::unique_ptr<AnyClaim>(new Model(*this)); }
    Violation check(const View& view, std::span<const NodeId> members, const Sight& changed) override {
      const Cluster<N> cluster(view, members, changed);
      if constexpr (std::same_as<std::invoke_result_t<Claim&, const Cluster<N>&, NodeId>, bool>) {
        return claim_(cluster, changed.id) ? Violation() : not_yet();
      } else {
        return claim_(cluster, changed.id);
      }
    }
    bool hash([[maybe_unused]] Digest& d) const override {
      if constexpr (Described<Claim>) {
        hash_into(d, claim_);
      } else if constexpr (requires { claim_.hash(d); }) {
        claim_.hash(d);
      } else {
        return Model::stateless();
      }
      return true;
    }
    bool stateless() const override {
      if constexpr (requires(const Cluster<N>& cluster, NodeId id, Claim& it) { it.see(cluster, id); }) return false;
      return std::is_invocable_v<const Claim&, const Cluster<N>&, NodeId>;
    }

   protected:
    Claim claim_;
  };

  /// The same for an `eventually` claim that has see().
  template <class Claim>
  class SeeingModel final : public Model<Claim> {
   public:
    using Model<Claim>::Model;
    std::unique_ptr<AnyClaim> clone() const override { return std::unique_ptr<AnyClaim>(new SeeingModel(*this)); }
    bool sees() const override { return true; }
    void see(const View& view, std::span<const NodeId> members, const Sight& changed) override {
      this->claim_.see(Cluster<N>(view, members, changed), changed.id);
    }
    std::vector<std::uint64_t> open_requests() const override {
      if constexpr (requires { this->claim_.digests_of_open_requests(); }) {
        return this->claim_.digests_of_open_requests();
      } else {
        return {};
      }
    }
  };

  template <class C>
  void describe(const std::vector<FieldDoc>& docs, std::string_view mutant_names) {
    C defaults{};
    detail::with_settings(
        defaults, [&](std::span<const detail::Setting> fields) { set_settings(C::field_list(), fields, docs, mutant_names); });
  }

  /// For 0 nodes, their number is not known yet.
  template <class C>
  static bool read_into(C& config, const Value& value, std::size_t nodes, const std::string& path, std::vector<Error>& errors) {
    if (value.is_nil()) return nodes == 0 || none_of(wrong_together(config, nodes), path, errors);
    bool read = false;
    detail::with_settings(
        config, [&](std::span<const detail::Setting> fields) { read = read_fields(C::field_list(), fields, value, path, errors); });
    return read && none_of(wrong_together(config, nodes), path, errors);
  }

  template <class C>
  void note_dependencies() {
    if constexpr (requires(const C& config) { config.dependencies(); })
      info_.dependencies = [](const Value& value) { return config_of<C>(value).dependencies(); };
    if constexpr (requires(const C& config) { config.starts(); })
      info_.starts = [](const Value& value) { return config_of<C>(value).starts(); };
    if constexpr (requires(const C& config) { config.programs(); })
      info_.programs = [](const Value& value) { return config_of<C>(value).programs(); };
    if constexpr (requires(const C& config) {
                    { config.launches() } -> std::same_as<std::vector<Launched>>;
                  })
      info_.launches = [](const Value& value) { return config_of<C>(value).launches(); };
    if constexpr (requires(const C& config) {
                    { config.longest_pause() } -> std::same_as<Pause>;
                  })
      info_.longest_pause = [](const Value& value) { return config_of<C>(value).longest_pause(); };
    if constexpr (requires(const C& config, const Surroundings& around) { config.wrong_references(around); })
      info_.wrong_references = [](const Value& value, const Surroundings& around) {
        return config_of<C>(value).wrong_references(around);
      };
  }
  // It ignores errors, because make_node reports them.
  template <class C>
  static C config_of(const Value& value) {
    C config;
    if (!value.is_nil()) read_config(config, value, "");
    return config;
  }

  // Calls C::wrong() or C::wrong(nodes), if there is one. Settings that are right alone may be wrong together, or for this number
  // of nodes.
  template <class C>
  static std::string wrong_together(const C& config, std::size_t nodes) {
    if constexpr (requires {
                    { config.wrong(nodes) } -> std::same_as<std::string>;
                  }) {
      return config.wrong(nodes);
    } else if constexpr (requires {
                           { config.wrong() } -> std::same_as<std::string>;
                         }) {
      return config.wrong();
    }
    return {};
  }

  template <class Client>
  Spec& add_workload(std::string_view name, std::string_view doc, WorkloadKind kind) {
    SpecBase::add_workload(name, doc, kind, [](const Workload& workload) { return NodeBox(Client(workload)); });
    info_.workloads.back().replays = Replaying<Client>;
    info_.workloads.back().repeats = !SendsOnce<Client>;
    info_.workloads.back().inbox = detail::inbox_of<Client>(typename Client::Inbox{});
    if constexpr (requires { &Client::step_grammar; }) {
      info_.workloads.back().step_grammar = &Client::step_grammar;
    } else if constexpr (requires(const Client& script) { &std::remove_cvref_t<decltype(script.program())>::step_grammar; }) {
      info_.workloads.back().step_grammar = &std::remove_cvref_t<decltype(std::declval<const Client&>().program())>::step_grammar;
    }
    return *this;
  }
};

}  // namespace sim::check
