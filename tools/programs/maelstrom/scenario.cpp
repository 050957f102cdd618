#include "tools/programs/maelstrom/scenario.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <set>

#include "sim/consistency/elle.hpp"
#include "sim/consistency/question.hpp"
#include "sim/core/words.hpp"
#include "tools/host/report/words.hpp"
#include "tools/programs/maelstrom/client.hpp"
#include "tools/programs/maelstrom/json_text.hpp"
#include "tools/programs/maelstrom/program.hpp"
#include "tools/programs/maelstrom/service.hpp"

namespace sim::cli {

namespace {

using maelstrom::Load;

/// What pipes and threads take in Maelstrom. Without any latency, a loop of messages would never let time pass.
constexpr Duration kLeastLatency = 200_us;
/// The mean time between the starts of two nodes.

Duration of_seconds(double seconds) { return {static_cast<std::int64_t>(seconds * 1e6) * 1000}; }

Value time_text(Duration time) { return to_text(time); }

Value between(Duration least, Duration most) { return Value::Map{{"uniform", Value::List{time_text(least), time_text(most)}}}; }

Value list_of_texts(const std::vector<std::string>& texts) { return Value::List(texts.begin(), texts.end()); }

std::string without_blanks(std::string text) {
  std::erase(text, ' ');
  return text;
}

class ScenarioWriter {
 public:
  explicit ScenarioWriter(const MaelstromOptions& options) : o_(options) {}

  Result<Value> document(const std::string& bin, std::optional<Duration> start) {
    load_ = static_cast<Load>(one_of("--workload", o_.workload, enum_names<Load>()));
    in_range("--time-limit", o_.time_limit, 0.001, 1e6);
    in_range("--rate", o_.rate, o_.rate == 0 ? 0 : 0.0001, 1e6);
    in_range("--latency", o_.latency, 0, 1e6);
    in_range("--nemesis-interval", o_.nemesis_interval, 0.001, 1e6);
    if (error_) return *error_;
    names_ = o_.node_count == 0 ? o_.nodes : std::vector<std::string>();
    if (names_.empty()) {
      const std::uint32_t first = o_.node_count == 0 ? 1 : 0;
      for (std::uint32_t i = 0; i < (o_.node_count == 0 ? 5 : o_.node_count); ++i) names_.push_back(fmt::format("n{}", first + i));
    }
    limit_ = of_seconds(o_.time_limit);
    // What nodes send at their start arrives before the first partition.
    start_ = start.value_or(maelstrom::Config().stagger * static_cast<std::int64_t>(names_.size()) + 30_ms +
                            of_seconds(o_.latency / 1000) * 4);
    patience_ = load_ == Load::lin_kv ? std::max(1_s, of_seconds(o_.latency / 100)) : 5_s;
    const Duration quiet = load_ == Load::kafka ? maelstrom::kCatchingUp
                           : converges(load_)   ? maelstrom::kConvergence
                                                : patience_ + 1_ms;
    Value::Map out{{"name", "maelstrom-" + o_.workload},
                   {"systems", Value::List{programs(bin), services()}},
                   {"network", network()},
                   {"clients", Value::List{clients()}}};
    add_faults(out);
    out.insert(out.end(), {{"checks", checks()}, {"duration", time_text(start_ + limit_ + quiet)}, {"quiet", time_text(quiet)}});
    if (load_ == Load::kafka) out.emplace_back("within", Value::Map{{"maelstrom.converges", time_text(quiet)}});
    if (error_) return *error_;
    return Value(std::move(out));
  }

 private:
  void wrong(const char* flag, const std::string& what) {
    if (!error_) error_ = Error{flag, what};
  }
  std::size_t one_of(const char* flag, const std::string& word, const std::vector<std::string>& known) {
    const auto found = std::find(known.begin(), known.end(), word);
    if (found == known.end()) wrong(flag, fmt::format("found \"{}\", {}", word, expected_one_of(word, known)));
    return found == known.end() ? 0 : static_cast<std::size_t>(found - known.begin());
  }
  void in_range(const char* flag, double value, double least, double most) {
    if (!(value >= least && value <= most))
      wrong(flag, fmt::format("found {}, expected a number from {} to {}", value, least, most));
  }

  Value programs(const std::string& bin) {
    Value::Map config{{"bin", bin}};
    if (!o_.args.empty()) config.emplace_back("args", list_of_texts(o_.args));
    if (!o_.env.empty()) config.emplace_back("env", list_of_texts(o_.env));
    const std::string topology = o_.topology == "tree" ? "tree2" : o_.topology;
    one_of("--topology", topology, {"grid", "line", "tree2", "tree3", "tree4", "total"});
    if (load_ == Load::broadcast) config.emplace_back("topology", topology);
    if (!o_.availability.empty()) {
      double share = 1;
      const char* const end = o_.availability.data() + o_.availability.size();
      const bool number = std::from_chars(o_.availability.data(), end, share).ptr == end && share >= 0 && share <= 1;
      if (!number && o_.availability != "total")
        wrong("--availability", fmt::format("found \"{}\", expected total, or a number from 0 to 1", o_.availability));
      config.emplace_back("availability", fmt::format("{:.6f}%", share * 100));
    }
    if (o_.real_time) config.emplace_back("real_time", true);
    if (!o_.initial.empty()) config.emplace_back("initial", initial());
    add_deviations(config);
    return Value::Map{
        {"name", "nodes"}, {"protocol", "maelstrom"}, {"nodes", list_of_texts(names_)}, {"config", std::move(config)}};
  }

  std::string initial() {
    const auto value = maelstrom::json::compact(o_.initial);
    if (load_ != Load::txn_rw_register) wrong("--initial", "only the workload txn-rw-register takes it");
    if (!value || maelstrom::json::integer(*value).value_or(0) > 0)
      wrong("--initial", fmt::format("found \"{}\", expected JSON such as 0. Clients write the numbers from 1 on", o_.initial));
    return o_.initial;
  }

  void add_deviations(Value::Map& config) {
    const std::vector<std::string> optional{"preemption", "split-reads", "joined-reads", "complete-final-reads", "exact-elements"};
    std::set<std::string> without;
    for (const std::string& word : o_.without) without.insert(optional[one_of("--without", without_blanks(word), optional)]);
    if (without.contains("preemption")) config.emplace_back("preemption", "0%");
    if (without.contains("split-reads")) config.emplace_back("split_reads", "0%");
    if (without.contains("joined-reads")) config.emplace_back("joined_reads", "0%");
    if (without.contains("complete-final-reads")) config.emplace_back("complete_final_reads", false);
    if (without.contains("exact-elements")) config.emplace_back("exact_elements", false);
    if (o_.own_files) config.emplace_back("own_files", true);
  }

  static Value services() {
    const Value::List names(maelstrom::kServices.begin(), maelstrom::kServices.end());
    return Value::Map{{"name", "services"}, {"protocol", "maelstrom-service"}, {"nodes", names}};
  }

  // As in Maelstrom, clients have no latency: it would hide anomalies.
  Value network() {
    const std::size_t shape = one_of("--latency-dist", o_.latency_dist, {"constant", "uniform", "exponential"});
    const Duration mean = of_seconds(o_.latency / 1000);
    Value::Map out{{"latency", between(kLeastLatency, kLeastLatency * 2)}, {"fifo", true}};
    if (mean <= kLeastLatency) return out;
    const Value latency = shape == 0   ? time_text(mean)
                          : shape == 1 ? between(kLeastLatency, mean * 2 - kLeastLatency)
                                       : Value::Map{{"exponential", Value::Map{{"mean", time_text(mean - kLeastLatency)},
                                                                               {"floor", time_text(kLeastLatency)}}}};
    Value::List links;
    for (const char* to : {"nodes", "services"})
      links.emplace_back(Value::Map{{"from", "nodes"}, {"to", to}, {"latency", latency}, {"fifo", false}});
    out.emplace_back("links", std::move(links));
    return out;
  }

  Value clients() {
    const std::string& text = o_.concurrency;
    const bool each = text.ends_with('n');
    const char* const end = text.data() + text.size() - (each ? 1 : 0);
    std::uint32_t given = 0;
    const bool number = std::from_chars(text.data(), end, given).ptr == end;
    const std::uint64_t all = std::uint64_t{given} * (each ? names_.size() : 1);
    if (!number || all == 0 || all > 10'000)
      wrong("--concurrency", fmt::format("found \"{}\", expected 1 to 10,000 clients, such as 10 or 4n", text));
    const Duration interval = o_.rate == 0 ? 1_s : std::max(1_us, of_seconds(static_cast<double>(all) / o_.rate));
    Value::Map out{{"count", count(all)},
                   {"workload", o_.workload},
                   {"interval", time_text(interval)},
                   {"give_up_after", time_text(patience_)},
                   {"from", time_text(start_)}};
    if (o_.rate == 0) out.emplace_back("rate", Value::Map{{"0s", count(0)}});
    if (!converges(load_)) out.emplace_back("until", time_text(start_ + limit_));
    if (load_ == Load::g_counter) out.emplace_back("reads", "66.7%");    // Maelstrom drops the negative half of pn-counter's adds
    if (load_ == Load::kafka) out.emplace_back("retry_after", "400ms");  // five final polls a second
    const bool transactions = load_ == Load::txn_list_append || load_ == Load::txn_rw_register;
    if (load_ == Load::lin_kv)
      out.emplace_back("keys", count(o_.key_count != 0 ? o_.key_count : std::max<std::uint64_t>(1, all / (2 * names_.size()))));
    if (transactions || load_ == Load::kafka)
      out.insert(out.end(),
                 {{"keys", count(o_.key_count != 0 ? o_.key_count : 10)}, {"writes_per_key", count(o_.max_writes_per_key)}});
    if (transactions) out.emplace_back("in_flight", count(o_.max_txn_length));
    return out;
  }

  /// The forms of a kind of fault. Empty: it cannot hit this number of nodes.
  std::vector<Value::Map> forms_of(const std::string& kind) const {
    const auto of_links = [](const char* name, const char* value) {
      return Value::Map{{"link", "nodes"}, {"against", "nodes"}, {name, value}};
    };
    if (kind == "pause" || kind == "crash" || kind == "kill") return {{{kind, "any"}}};
    if (kind == "clock")
      return {{{kind, "any"}, {"offset", "3s"}}, {{kind, "any"}, {"offset", "-3s"}}, {{kind, "any"}, {"drift", "20%"}}};
    if (names_.size() < 2) return {};
    if (kind == "loss") return {of_links("loss", "25%")};
    if (kind == "duplicate") return {of_links("duplicate", "25%")};
    if (kind == "delay") return {of_links("jitter", "500ms")};
    std::vector<Value::Map> out{{{kind, Value::Map{{"random", "half"}}}}, {{kind, "any"}}};
    if (kind == "partition" && names_.size() > 3) out.push_back({{kind, "nodes"}, {"shape", "ring"}});
    return out;
  }

  // Each kind of fault happens once for sure, and then at random times. As in Jepsen, the first partition begins with the test.
  void add_faults(Value::Map& out) {
    const std::vector<std::string> kinds{"partition", "loss", "duplicate", "delay", "clog", "pause", "clock", "crash", "kill"};
    const Duration interval = of_seconds(o_.nemesis_interval);
    const Duration first = std::min(interval, limit_ / 2) / 2;
    Value::List sure;
    Value::List mix;
    Value::List remarks;
    for (std::size_t i = 0; i < o_.nemesis.size(); ++i) {
      const std::string word = without_blanks(o_.nemesis[i]);
      const auto plural =
          std::find_if(kinds.begin(), kinds.end(), [&](const std::string& it) { return word == it + "s" || word == it + "es"; });
      const std::string& kind = plural != kinds.end() ? *plural : kinds[one_of("--nemesis", word, kinds)];
      std::vector<Value::Map> forms = forms_of(kind);
      if (forms.empty()) remarks.emplace_back(fmt::format("--nemesis {} does nothing: it needs two nodes", kind));
      for (Value::Map& form : forms) {
        form.emplace_back("for", between(interval / 2, interval * 3 / 2));
        mix.emplace_back(form);
        if (&form != &forms.front()) continue;
        const auto later = (limit_ - first) * static_cast<std::int64_t>(i) / static_cast<std::int64_t>(o_.nemesis.size() + 1);
        form.emplace(form.begin(), "at", time_text(kind == "partition" ? start_ : start_ + first + later / 1'000'000 * 1'000'000));
        sure.emplace_back(form);
      }
    }
    if (!remarks.empty()) out.emplace_back("remarks", std::move(remarks));
    if (mix.empty()) return;
    out.emplace_back("faults", std::move(sure));
    out.emplace_back("nemesis", Value::Map{{"every", time_text(interval * 2)}, {"at", time_text(start_)}, {"mix", std::move(mix)}});
  }

  // Elle also takes the names of three models of single objects.
  std::vector<std::string> consistency_models() const {
    std::vector<std::string> out;
    for (const std::string& given : o_.consistency_models) {
      const std::string name = without_blanks(given);
      if (name == "PRAM") {
        out.insert(out.end(), {"monotonic-reads", "monotonic-writes", "read-your-writes"});
      } else {
        out.push_back(name == "linearizable" ? "strict-serializable" : name == "sequential" ? "strong-session-serializable" : name);
      }
    }
    if (out.empty()) out.emplace_back("strict-serializable");
    return out;
  }

  Value checks() {
    std::vector<std::string> names{std::string(maelstrom::kKeepsRunning), std::string(maelstrom::kSpeaksTheProtocol),
                                   std::string(maelstrom::kCanBeSimulated), "available"};
    if (converges(load_)) names.emplace_back("converges");
    if (load_ == Load::echo) names.emplace_back(maelstrom::kEchoes);
    if (load_ == Load::lin_kv) names.emplace_back("linearizable-kv");
    if (load_ == Load::unique_ids || load_ == Load::kafka) names.push_back(o_.workload);
    const check::ModelName model = load_ == Load::txn_list_append ? check::ModelName::list_append : check::ModelName::rw_register;
    std::vector<std::string> known;
    for (const check::Consistency consistency : check::askable(model)) known.emplace_back(to_text(consistency));
    for (const check::ElleModel& further : check::elle_models()) known.emplace_back(further.text);
    for (const std::string& given : consistency_models()) {
      const auto named = check::consistency_named(given);
      const std::string& name = known[one_of("--consistency-models", named ? std::string(to_text(*named)) : given, known)];
      const std::string claim = fmt::format("{}-{}", name, to_text(model));
      if (load_ >= Load::txn_list_append && std::find(names.begin(), names.end(), claim) == names.end()) names.push_back(claim);
    }
    for (std::string& name : names) name.insert(0, "maelstrom.");
    return list_of_texts(names);
  }

  const MaelstromOptions& o_;
  Load load_{};
  std::vector<std::string> names_;
  Duration start_{};
  Duration limit_{};
  Duration patience_{};
  std::optional<Error> error_;
};

}  // namespace

Result<Value> maelstrom_scenario(const MaelstromOptions& options, const std::string& bin, std::optional<Duration> start) {
  return ScenarioWriter(options).document(bin, start);
}

}  // namespace sim::cli
