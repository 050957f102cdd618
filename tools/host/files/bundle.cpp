#include "tools/host/files/bundle.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "sim/core/tree.hpp"
#include "sim/scenario/arrivals.hpp"
#include "sim/scenario/fixed_members.hpp"
#include "sim/scenario/lenient_json.hpp"
#include "sim/trace/format.hpp"
#include "tools/host/files/bundle_inputs.hpp"
#include "tools/host/files/host_facts.hpp"
#include "tools/host/files/image_files.hpp"
#include "tools/host/files/parting.hpp"
#include "tools/host/files/program_files.hpp"
#include "tools/host/files/scenario_file.hpp"
#include "tools/host/files/unrepeatable.hpp"
#include "tools/host/os/files.hpp"
#include "tools/host/os/heard.hpp"
#include "tools/host/os/processor/processor.hpp"
#include "tools/host/os/program_context.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/os/version.hpp"
#include "tools/host/report/words.hpp"

namespace sim::cli {

namespace {

/// Reads "frequency": {"seeds": 1000, "failed": 18}. False: the value has another form.
bool read_frequency(const Value& from, std::optional<explore::Frequency>& into) {
  const Value* seeds = from.find("seeds");
  const Value* failed = from.find("failed");
  if (seeds == nullptr || failed == nullptr || seeds->integer() == nullptr || failed->integer() == nullptr) return false;
  if (*failed->integer() < 1 || *seeds->integer() < *failed->integer()) return false;
  into = {static_cast<std::uint64_t>(*seeds->integer()), static_cast<std::uint64_t>(*failed->integer())};
  return true;
}

std::string version_named(std::string_view version, std::string_view commit) {
  if (version.empty()) return "an unknown version";
  return fmt::format("version {}{}", version, commit.empty() ? "" : fmt::format(" (commit {})", commit));
}

std::string versions_text(const Bundle& bundle) {
  if (bundle.written_by() == this_version()) return "the bundle was made by this version";
  return fmt::format("the bundle was made by {}, this is {}", bundle.written_by(), this_version());
}

bool runs_programs(const Scenario& scenario) {
  return std::ranges::any_of(scenario.systems, [](const SystemPlan& system) { return system.protocol->programs != nullptr; });
}

/// The protocol of a lab starts a program that no scenario names.
bool may_start_programs(const Scenario& scenario) { return runs_programs(scenario) || !all_allowed_programs().empty(); }

/// Real servers have an environment of their own, and an `admit` that checks it.
bool inherits_variables(const SystemPlan& system) { return system.protocol->admit == admit_programs; }

Value host_of(const Scenario& scenario) {
  Value host = this_host();
  if (std::ranges::any_of(scenario.systems, inherits_variables)) tree::put(host, "variables", digests_of_inherited_variables());
  return host;
}

/// Programs under the tracer make other system calls on another processor. Those of MPI and OpenMP are not traced.
std::optional<Error> other_processor(const Bundle& bundle, const Registry& registry) {
  const std::string name = other_processor_of(bundle.host);
  const auto is_traced = [&](const Value& system) {
    const check::SystemInfo* const protocol = registry.find(tree::text(system, "protocol"));
    return protocol != nullptr && protocol->admit != nullptr;
  };
  if (name.empty() || !std::ranges::any_of(tree::items(bundle.scenario, "systems"), is_traced)) return std::nullopt;
  return Error{"/host/processor", fmt::format("its programs ran on {0}, and this machine has {1}, where they are other files with "
                                              "other runs. Replay it on {0}, or sweep its scenario here",
                                              name, processor::kIdentity.name)};
}

/// What the user can still do with a bundle whose run cannot be repeated.
void offer_stored_run(const std::string& path, const Bundle& bundle) {
  if (bundle.run) complain(path + ": the stored run is in the file: `simulate view` and `simulate export` show it");
}

class BundleWriter {
 public:
  BundleWriter(const std::string& path, const Scenario& scenario, const Decisions& decisions,
               const std::optional<explore::Frequency>& frequency, bool with_digest, std::string cause = {})
      : scenario_(scenario),
        portable_(scenario),
        inputs_(detach_inputs(portable_.source, path)),
        decisions_(decisions),
        frequency_(frequency),
        cause_(std::move(cause)),
        with_digest_(with_digest) {}

  CheckedBundle of(const Report& report) const { return with_events(report, StoredRun::record(portable_, report, decisions_)); }

  /// For the failure of a real program.
  CheckedBundle judged_again(const Report& report) const {
    if (!context_or_default(scenario_.program_context)->remembers_steps)
      return with_events(report, StoredRun::record_judged(portable_, report));
    // Remembered steps give the very events that have failed, but do not show that they repeat.
    if (run_repeats(scenario_, report)) return of(report);
    const Value difference = first_difference_of_runs(scenario_, report.seed, decisions_, report.counters.events);
    return {text_of(report, StoredRun::record(portable_, report, decisions_), difference), difference};
  }

  CheckedBundle unrepeatable(const Report& lost) const {
    constexpr int kAttempts = 8;
    const Scenario fresh = with_fresh_steps(portable_);
    const Value difference = first_difference_of_runs(scenario_, lost.seed, decisions_, lost.counters.events);
    for (int attempt = 0; attempt < kAttempts; ++attempt) {
      Run run(fresh, lost.seed, {.decisions = decisions_});
      const auto [report, events] = StoredRun::record(run);
      if (violated_claim(report) == violated_claim(lost)) return {text_of(report, events, difference), difference};
    }
    return {text_of(lost, Error{"", "further runs of the seed had another verdict"}, difference), difference};
  }

 private:
  CheckedBundle with_events(const Report& report, const Result<StoredRun>& run) const {
    if (!run && run.error().where == StoredRun::kOtherDigest) return unrepeatable(report);
    return {.text = text_of(report, run, {})};
  }

  static Value violated_claim(const Report& report) {
    return report.violation() == nullptr ? Value() : Value(report.violation()->name);
  }

  std::string text_of(const Report& report, const Result<StoredRun>& run, const Value& first_difference) const {
    Value::Map out{{"faultline", Value(kVersion)},    {"kind", "bundle"},
                   {"seed", count(report.seed)},      {"verdict", Value(report.verdict())},
                   {"claim", violated_claim(report)}, {"events", count(report.counters.events)}};
    if (with_digest_) out.emplace_back("digest", Value(hex(report.digest)));
    if (frequency_) {
      out.emplace_back("frequency", Value::Map{{"seeds", count(frequency_->seeds)}, {"failed", count(frequency_->failed)}});
    }
    if (!cause_.empty()) out.emplace_back("cause", cause_);
    out.emplace_back("decisions", to_value(decisions_, scenario_));
    out.emplace_back("scenario", with_needed_arrivals(portable_));
    out.emplace_back("format", Value(kRunFormat));
    if (!built_commit().empty()) out.emplace_back("commit", Value(built_commit()));
    if (may_start_programs(scenario_)) out.emplace_back("host", host_of(scenario_));
    if (!inputs_.is_nil()) out.emplace_back("inputs", inputs_);
    if (!first_difference.is_nil()) out.emplace_back("first_difference", first_difference);
    if (run) {
      out.emplace_back("run", run->to_value());
    } else {
      complain(fmt::format("the bundle of seed {} holds no events: {}", report.seed, run.error().what));
    }
    return Value(std::move(out)).to_json() + "\n";
  }

  const Scenario& scenario_;
  Scenario portable_;  // its run is the same, since only its document changes
  Value inputs_;
  const Decisions& decisions_;
  std::optional<explore::Frequency> frequency_;
  std::string cause_;
  bool with_digest_;
};

}  // namespace

std::string this_version() { return version_named(kVersion, built_commit()); }

std::string Bundle::written_by() const { return version_named(version, commit); }

bool Bundle::same_events(const World& today) const {
  if (!digest.empty()) return hex(today.trace_digest()) == digest;
  if (run) return hex(today.trace_digest()) == run->digest;
  return !events || *events == today.counters().events;
}

std::string bundle_of(const Scenario& scenario, const Report& report, const Decisions& decisions,
                      const std::optional<explore::Frequency>& frequency, bool with_digest) {
  return bundle_at("", scenario, report, decisions, frequency, with_digest);
}

std::string bundle_at(const std::string& path, const Scenario& scenario, const Report& report, const Decisions& decisions,
                      const std::optional<explore::Frequency>& frequency, bool with_digest) {
  CheckedBundle bundle = BundleWriter(path, scenario, decisions, frequency, with_digest).of(report);
  if (!bundle.repeats()) complain(fmt::format("seed {}: {}", report.seed, bundle.warning()));
  return std::move(bundle.text);
}

CheckedBundle checked_bundle_at(const std::string& path, const Scenario& scenario, const Report& report,
                                const std::optional<explore::Frequency>& frequency, const std::string& cause) {
  const Decisions none;
  const BundleWriter writer(path, scenario, none, frequency, true, cause);
  return runs_programs(scenario) && report.violation() != nullptr ? writer.judged_again(report) : writer.of(report);
}

CheckedBundle unrepeatable_bundle_at(const std::string& path, const Scenario& scenario, const Report& report,
                                     const explore::Frequency& frequency, const std::string& cause) {
  const Decisions none;
  return BundleWriter(path, scenario, none, frequency, true, cause).unrepeatable(report);
}

Result<Bundle> parse_bundle(std::string_view text) {
  const auto document = parse_lenient_json(text);
  if (!document) return document.error();
  return read_bundle(*document);
}

Result<Bundle> read_bundle(const Value& document) {
  const Value* kind = document.find("kind");
  const Value* scenario = document.find("scenario");
  const Value* seed = document.find("seed");
  const Value* digest = document.find("digest");
  if (kind == nullptr || kind->text() == nullptr || *kind->text() != "bundle") {
    return Error{"/kind", R"(expected a bundle (a file that `simulate run --bundle` wrote), with "kind": "bundle")"};
  }
  if (auto error = unknown_format(document, "bundle")) return *std::move(error);
  if (scenario == nullptr) return Error{"/scenario", "it is missing"};
  if (seed == nullptr || seed->integer() == nullptr || *seed->integer() < 0) return Error{"/seed", "expected an integer"};
  if (digest != nullptr && digest->text() == nullptr) return Error{"/digest", "expected a string of 16 hexadecimal digits"};
  if (const auto error = note_program_files(*scenario)) return Error{"/scenario", error->what};
  Bundle out{*scenario, {}, static_cast<std::uint64_t>(*seed->integer()), digest == nullptr ? "" : *digest->text(), {}, {}, {}};
  if (const Value* decisions = document.find("decisions"); decisions != nullptr) out.decisions = *decisions;
  if (const Value* frequency = document.find("frequency"); frequency != nullptr && !read_frequency(*frequency, out.frequency))
    return Error{"/frequency", R"(expected how many seeds of an earlier sweep failed, as {"seeds": 1000, "failed": 18})"};
  out.cause = tree::text(document, "cause");
  if (const Value* claim = document.find("claim"); claim != nullptr && claim->text() != nullptr) out.claim = *claim->text();
  if (const Value* version = document.find("faultline"); version != nullptr && version->text() != nullptr)
    out.version = *version->text();
  if (const Value* commit = document.find("commit"); commit != nullptr && commit->text() != nullptr) out.commit = *commit->text();
  if (const Value* host = document.find("host")) out.host = *host;
  out.first_difference = tree::text(document, "first_difference/message");
  if (const Value* inputs = document.find("inputs")) out.inputs = *inputs;
  if (const Value* events = document.find("events"); events != nullptr && events->integer() != nullptr && *events->integer() >= 0)
    out.events = static_cast<std::uint64_t>(*events->integer());
  if (const Value* member = document.find("run")) {
    auto run = StoredRun::read(*member);
    if (!run) return run.error();
    out.run = *std::move(run);
  }
  return out;
}

std::optional<OpenedBundle> load_bundle(const std::string& path, const Bundle& bundle, const Registry& registry,
                                        std::vector<Error>& errors) {
  if (const std::optional<Error> error = other_processor(bundle, registry)) {
    errors.push_back(*error);
    return std::nullopt;
  }
  Bundle attached = bundle;
  std::vector<Error> missing;
  std::vector<std::string> changes;
  // A bundle that may start no server reads none of the user's files either.
  if (context_or_default(registry.new_program_context())->allows("/bin/sh"))
    changes = attach_inputs(attached.scenario, bundle.inputs, path, missing);
  for (const Error& error : missing) errors.push_back({error.where, error.what + ". Open the bundle in a checkout of its project"});
  resolve_images(attached.scenario, {.folder = std::filesystem::path(path).parent_path()}, errors);
  if (!errors.empty()) return std::nullopt;
  if (!changes.empty()) complain(fmt::format("{}: since the stored run, {}", path, first_changes(changes)));
  Loaded loaded = load_stored_scenario(attached.scenario, registry);
  for (const Error& error : loaded.errors) errors.push_back({"/scenario" + error.where, error.what});
  if (!loaded.scenario) return std::nullopt;
  Decisions decisions;
  if (!bundle.decisions.is_nil()) {
    auto read = read_decisions(bundle.decisions, *loaded.scenario, "/decisions");
    if (!read) {
      errors.push_back(read.error());
      return std::nullopt;
    }
    decisions = *std::move(read);
  }
  return OpenedBundle{path, std::move(attached), *std::move(loaded.scenario), std::move(decisions), std::move(changes)};
}

std::optional<OpenedBundle> open_bundle(const std::string& path, std::string_view text, const Registry& registry) {
  const auto bundle = parse_bundle(text);
  if (!bundle) {
    complain_all(path, {bundle.error()});
    return std::nullopt;
  }
  std::vector<Error> errors;
  auto opened = load_bundle(path, *bundle, registry, errors);
  complain_all(path, errors);
  if (opened) return opened;
  complain(path + ": " + versions_text(*bundle));
  offer_stored_run(path, *bundle);
  return std::nullopt;
}

std::optional<OpenedBundle> open_bundle(const std::string& path, const Registry& registry) {
  const auto text = read_file(path);
  if (text) return open_bundle(path, *text, registry);
  complain(fmt::format("{}: cannot read it: {}", path, text.error().what));
  return std::nullopt;
}

bool confirmed(const OpenedBundle& opened, const World& today) {
  const Bundle& bundle = opened.bundle;
  const bool is_same = bundle.same_events(today);
  if (!refusal_in(heard_remarks()).empty()) return is_same;  // final_exit() says why
  const bool had_repeated = bundle.first_difference.empty();
  if (!had_repeated) complain(opened.path + ": its seed did not repeat when it was stored: " + bundle.first_difference);
  if (is_same) return true;
  const bool insists = !bundle.digest.empty();
  const bool has_programs = runs_programs(opened.scenario);
  std::vector<std::string> changes =
      has_programs ? changes_of_host(bundle.host, host_of(opened.scenario)) : std::vector<std::string>{};
  const auto has_variables = [](const Value& system) { return tree::has(system, "config/variables"); };
  if (has_programs && std::ranges::any_of(tree::items(bundle.scenario, "systems"), has_variables))
    changes.emplace_back("a variable may have another value now: the bundle has only their names");
  if (insists) {
    const bool is_unexplained = had_repeated && changes.empty() && opened.changed_files.empty();
    complain(fmt::format("{}: the run's digest is {}, the bundle's {}{}", opened.path, hex(today.trace_digest()), bundle.digest,
                         is_unexplained ? ": the code has changed, or is not deterministic" : ""));
  }
  for (const std::string& change : changes) complain(opened.path + ": " + change);
  if (has_programs) {
    if (const std::string where = first_difference(opened); !where.empty()) complain(opened.path + ": " + where);
  }
  complain(fmt::format("{}: today's run is not the stored one: {}{}", opened.path, versions_text(bundle),
                       insists ? "" : "; this command shows today's run"));
  offer_stored_run(opened.path, bundle);
  return !insists;
}

}  // namespace sim::cli
