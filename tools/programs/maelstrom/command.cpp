// simulate maelstrom.
#include "tools/programs/maelstrom/command.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <sstream>

#include "sim/scenario/blind_spots.hpp"
#include "tools/host/files/bundle.hpp"
#include "tools/host/files/scenario_file.hpp"
#include "tools/host/os/files.hpp"
#include "tools/host/os/guard.hpp"
#include "tools/host/os/heard.hpp"
#include "tools/host/os/outputs.hpp"
#include "tools/host/os/program_context.hpp"
#include "tools/host/os/programs.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/caveats.hpp"
#include "tools/host/report/report.hpp"
#include "tools/host/report/table.hpp"
#include "tools/host/report/words.hpp"
#include "tools/programs/maelstrom/onlooker.hpp"
#include "tools/programs/maelstrom/results.hpp"
#include "tools/programs/maelstrom/scenario.hpp"
#include "tools/programs/maelstrom/spec.hpp"
#include "tools/sweep/bounds.hpp"
#include "tools/sweep/crew.hpp"
#include "tools/sweep/failure_bundle.hpp"
#include "tools/sweep/roles.hpp"
#include "tools/sweep/seed_task.hpp"
#include "tools/sweep/sweep.hpp"

namespace sim::cli {

namespace {

namespace fs = std::filesystem;

constexpr const char* kStore = "store";
constexpr const char* kBundleFile = "bundle.json";

/// As for Maelstrom, a name without a folder is a file here. If there is none, PATH is searched. Empty: it is none (reported).
std::string program_at(const std::string& bin) {
  std::error_code none;
  std::string path = bin;
  const char* const search = std::getenv("PATH");
  std::istringstream folders(bin.find('/') == std::string::npos && search != nullptr ? search : "");
  for (std::string folder; !fs::is_regular_file(path, none) && std::getline(folders, folder, ':');) path = fs::path(folder) / bin;
  if (fs::is_regular_file(path, none) && access(path.c_str(), X_OK) == 0) return path;
  complain(fmt::format("--bin {}: {}", bin,
                       fs::is_regular_file(path, none) ? "this file is not executable: chmod +x " + shell_path(path)
                       : fs::is_directory(bin, none)   ? "this is a folder"
                                                       : "there is no such file"));
  return {};
}

/// A new folder in store/, to which store/latest then leads. Empty: it cannot be made (reported).
std::string new_store_folder(const std::string& workload) {
  const fs::path all = fs::path(kStore) / workload;
  if (!make_folder(all.string())) return {};
  std::error_code error;
  std::uint64_t number = 1;
  while (fs::exists(fs::symlink_status(all / std::to_string(number), error)) ||
         (!fs::create_directory(all / std::to_string(number), error) && !error))
    ++number;
  const fs::path latest = fs::path(kStore) / "latest";
  if (fs::is_symlink(latest, error)) fs::remove(latest, error);
  fs::create_directory_symlink(fs::path(workload) / std::to_string(number), latest, error);
  return (all / std::to_string(number)).string();
}

bool write_results(const std::string& folder, const Scenario& scenario, const MaelstromResults& results, const Value& figures,
                   const std::string& bundle) {
  bool written =
      make_folder(folder + "/node-logs") && write_output(folder + "/history.edn", history_edn(results)) &&
      write_output(folder + "/history.txt", history_txt(results)) && write_output(folder + "/results.edn", results_edn(figures)) &&
      write_output(folder + "/scenario.json", scenario.source.to_json() + "\n") && write_output(folder + "/" + kBundleFile, bundle);
  for (const auto& [node, log] : results.logs) written = written && write_output(file_in(folder + "/node-logs", node, ".log"), log);
  return written;
}

/// The result of several seeds.
struct Seeds {
  std::uint64_t shown = 0;
  std::string sentence{};
  Value::List invalid{};
  std::optional<explore::Outcome> failure{};  ///< of the seed that is shown
  std::optional<explore::Frequency> frequency{};
  bool all_judged = true;
  verdicts::Remarks remarks{};
};

Seeds run_seeds(const Scenario& scenario, explore::SeedRange range, unsigned jobs, Ranks& ranks) {
  constexpr std::size_t most_named = 10;
  const Swept swept = sweep(scenario, {.seeds = range}, jobs == 0 ? default_jobs() : jobs, ranks);
  const explore::Tally& tally = swept.tally;
  Seeds out{.shown = tally.undecided_seeds().empty() ? range.first : tally.undecided_seeds().front(),
            .all_judged = tally.undecided() == 0 && swept.ended == Ended::all_run};
  out.remarks = tally.remarks();
  std::string named;
  for (const explore::Failure& failure : tally.failures()) {
    out.invalid.push_back(count(failure.seed));
    if (out.invalid.size() <= most_named) named += fmt::format("{}{}", named.empty() ? ": " : ", ", failure.seed);
  }
  out.sentence = fmt::format("{} of {} are invalid{}{}{}{}", tally.failed(), tally.seeds(), named,
                             out.invalid.size() > most_named ? ", ..." : "",
                             tally.undecided() == 0 ? "" : fmt::format("; {} are undecided", tally.undecided()),
                             swept.ended == Ended::all_run ? "" : "; the others did not run");
  if (const explore::Outcome* cheapest = tally.cheapest()) {
    out.shown = cheapest->seed;
    out.failure = *cheapest;
    const auto same = [&](const explore::Failure& it) { return it.claim == cheapest->claim; };
    const auto failed = static_cast<std::uint64_t>(std::count_if(tally.failures().begin(), tally.failures().end(), same));
    out.frequency = {tally.seeds(), std::max<std::uint64_t>(1, failed)};
  }
  return out;
}

bool ran_in_real_time(const Report& report) { return has_remark(report.remarks, verdicts::Remark::Kind::real_time); }

/// Only a failure is worth a second run of the programs, and in real time none repeats.
CheckedBundle bundle_of_test(const Scenario& scenario, const Report& report, const Seeds& seeds) {
  const bool is_invalid = report.violation() != nullptr;
  // After a sweep, the run that is shown is the second one.
  const bool has_repeated =
      is_invalid && seeds.failure && seeds.failure->digest == report.digest && seeds.failure->claim == report.violation()->name;
  if (!has_repeated && !ran_in_real_time(report)) {
    if (is_invalid) return checked_bundle_at("", scenario, report, seeds.frequency);
    if (seeds.failure) return failure_bundle_at("", scenario, *seeds.failure, *seeds.frequency);
  }
  return {.text = bundle_of(scenario, report, {}, is_invalid ? seeds.frequency : std::nullopt)};
}

std::string verdict_lines(const Report& report) {
  const std::string verdict = report.verdict();
  std::string out;
  for (const ClaimReport& claim : report.claims) {
    if (&claim == report.violation() || (verdict == "undecided" && claim.status == ClaimStatus::undecided))
      out += maelstrom_line("", fmt::format("{}: {}", claim.name, claim.message));
  }
  const std::string word = verdict == "ok" ? "valid" : verdict == "violation" ? "invalid" : verdict;
  if (out.empty()) return green(word) + "\n";
  return out.replace(0, word.size(), red(word));
}

/// What the programs did outside of the seed's control is assumed to do no harm.
check::Caveats test_caveats(const MaelstromResults& results) {
  constexpr std::size_t most_named = 3;
  check::Caveats out = results.report.caveats;
  if (results.left_out.size() <= most_named)  // their number says no more than their names
    std::erase(out.not_checked, faults_left_out(results.left_out.size()));
  for (std::size_t i = 0; i < std::min(results.left_out.size(), most_named); ++i) {
    const LeftOut& it = results.left_out[i];
    const std::string what = it.fault == "the nemesis" ? "a further fault at a random time (--nemesis-interval)"
                                                       : fmt::format("{} at {}", it.fault, brief(it.at - Time{}));
    out.add_not_checked({.what = what, .why = "left out, because " + it.reason});
  }
  for (const maelstrom::Ledger::Count& it : results.ledger.counts()) {
    if (results.report.violation() != nullptr || it.ok > 0 || it.declined < it.invoked) continue;
    out.add_not_checked(
        {.what = it.f,
         .why = "each one was declined, as may happen by chance. Maelstrom wants one success: raise --rate or --time-limit"});
  }
  // Those are the claims of the other workloads.
  std::erase_if(out.not_checked, [](const check::Caveat& it) { return it.why == kNotInChecks; });
  for (const std::string& remark : uncontrolled_in(results.report.remarks)) out.add_assumed({.what = remark});
  add_limits_of_tracer(out, results.report.remarks);
  return out;
}

/// A failed poll looks like a message that was skipped or never served.
std::string failed_polls_line(const MaelstromResults& results) {
  const auto& lines = results.ledger.lines();
  const auto first =
      std::find_if(lines.begin(), lines.end(), [](const auto& it) { return it->op.f == "poll" && !it->op.error.empty(); });
  if (first == lines.end()) return {};
  return maelstrom_line(
      "", fmt::format(
              "A poll ended with {} at {}. As in Maelstrom, its messages count as polled only if its commit_offsets succeeds too",
              (*first)->op.error, brief((*first)->at - Time{})));
}

std::string test_text(const MaelstromOptions& options, const MaelstromResults& results, const Seeds& seeds,
                      const std::string& folder) {
  const Report& report = results.report;
  const bool real_time = ran_in_real_time(report);
  std::string out = seeds.sentence.empty() ? "" : maelstrom_line("seeds", seeds.sentence);
  out += maelstrom_line("run", fmt::format("{}, seed {}: {} events in {} of {} time, digest {}", options.workload, report.seed,
                                           grouped(report.counters.events), brief(report.virtual_time),
                                           real_time ? "real" : "virtual", hex(report.digest)));
  std::string faults;
  for (std::size_t i = 0; i < std::min<std::size_t>(report.faults.size(), 6); ++i)
    faults += fmt::format("{}{} {}", i == 0 ? "" : "\n", brief(report.faults[i].at - Time{}), report.faults[i].text);
  if (report.faults.size() > 6) faults += fmt::format("\nand {} more, in history.edn", report.faults.size() - 6);
  if (!faults.empty()) out += maelstrom_line("faults", faults);
  out += maelstrom_figures_text(results);
  const check::Caveats caveats = test_caveats(results);
  for (const check::Caveat& it : caveats.assumed) out += maelstrom_line("assumed", it.text());
  for (const check::Caveat& it : caveats.not_checked) {
    if (report.violation() == nullptr) out += maelstrom_line("not checked", it.text());
  }
  out += maelstrom_line("results", folder + ": history.edn, history.txt, results.edn, node-logs, scenario.json, bundle.json");
  out += verdict_lines(report);
  if (report.violation() == nullptr) return out;
  if (!results.stricter.empty()) out += maelstrom_line("", results.stricter);
  if (report.violation()->name.ends_with(".kafka") || report.violation()->name.ends_with(".converges"))
    out += failed_polls_line(results);
  const std::string replay = replay_command(options.program, folder + "/" + kBundleFile);
  const auto command = [&](const char* label, const char* name) {
    return fmt::format("{:<18}{}\n", label, std::string(replay).replace(replay.find(" replay ") + 1, 6, name));
  };
  if (real_time)
    return out + fmt::format("{:<18}{} view {}\n", "see it", shell_quoted(options.program), shell_path(folder + "/" + kBundleFile));
  return out + command("repeat it", "replay") + command("make it small", "shrink") + command("see it", "view");
}

std::optional<Scenario> scenario_of(const MaelstromOptions& options, const std::string& bin, const Registry& registry,
                                    std::optional<Duration> start) {
  const auto document = maelstrom_scenario(options, bin, start);
  if (!document) {
    complain(document.error().where + ": " + document.error().what);
    return std::nullopt;
  }
  return open_scenario("the scenario of this test", document->to_json(), options.sets, registry);
}

Exit lead_maelstrom_test(const MaelstromOptions& options, const Registry& registry, Ranks& ranks) {
  const std::string bin = program_at(options.bin);
  if (bin.empty()) return Exit::usage;
  note_input(bin);
  allow_program(bin);
  repeat_with_program(bin);
  auto scenario = scenario_of(options, bin, registry, std::nullopt);
  const auto range = options.seeds.empty() ? explore::SeedRange{options.seed, options.seed + options.test_count - 1}
                                           : seeds_in("--seeds", options.seeds);
  if (!scenario || !range) return Exit::usage;
  const std::string folder = options.out.empty() ? new_store_folder(options.workload) : options.out;
  if (folder.empty() || !make_folder(folder)) return Exit::usage;
  Seeds seeds;
  const auto run_all = [&](bool may_stop) {
    seeds = range->first == range->last ? Seeds{.shown = range->first} : run_seeds(*scenario, *range, options.jobs, ranks);
    scenario->program_context->remembers_steps = true;  // the bundle repeats the run
    return run_maelstrom_seed(*scenario, seeds.shown, options, may_stop);
  };
  MaelstromResults results = run_all(true);
  if (results.later_start) {  // Maelstrom begins when all nodes have answered init. A scenario needs a time for that
    scenario = scenario_of(options, bin, registry, results.later_start);
    if (!scenario) return Exit::usage;
    results = run_all(false);
  }
  verdicts::add_remarks(seeds.remarks, results.report.remarks);
  results.report.remarks = seeds.remarks;  // the test reports on all its seeds
  const Value figures = maelstrom_figures(results);
  const ClaimReport* violation = results.report.violation();
  const CheckedBundle bundle = bundle_of_test(*scenario, results.report, seeds);
  const bool written = write_results(folder, *scenario, results, figures, bundle.text);
  if (options.json) {
    Value::Map members = *figures.map();
    const std::vector<std::string> remarks = uncontrolled_in(results.report.remarks);
    members.insert(members.end(), {{"seed", count(seeds.shown)},
                                   {"invalid-seeds", seeds.invalid},
                                   {"events", count(results.report.counters.events)},
                                   {"digest", hex(results.report.digest)},
                                   {"real-time", ran_in_real_time(results.report)},
                                   {"remarks", Value::List(remarks.begin(), remarks.end())},
                                   {"first-difference", bundle.first_difference},
                                   {"folder", folder}});
    print(json_report(test_caveats(results).added_to(std::move(members))));
  } else {
    print(test_text(options, results, seeds, folder));
    if (!bundle.repeats()) print(maelstrom_line("warning", bundle.warning()));
  }
  if (!written || (violation != nullptr && violation->name.ends_with(maelstrom::kCanBeSimulated))) return Exit::usage;
  if (violation == nullptr && !seeds.invalid.empty()) {
    complain(fmt::format("seed {} was invalid at first, and is valid now: the program is not deterministic", seeds.shown));
    if (seeds.failure) complain(fmt::format("it had violated {}: {}", seeds.failure->claim, seeds.failure->message));
    return ran_in_real_time(results.report) ? Exit::violated : Exit::nondeterministic;
  }
  return violation == nullptr && !seeds.all_judged ? Exit::undecided : exit_of(results.report);
}

}  // namespace

Exit maelstrom_test(const MaelstromOptions& options) {
  check::Catalog catalog;
  faultline_add_maelstrom(catalog);
  Registry registry;  // a program that is linked with the engine alone has this command too
  for (check::SystemInfo& system : catalog.systems) registry.add(std::move(system));
  return play_role({.lead = [&](Ranks& ranks) { return lead_maelstrom_test(options, registry, ranks); },
                    .make_task = seed_task_maker(registry),
                    .threads = options.jobs,
                    .sweeps = !options.seeds.empty() || options.test_count > 1});
}

Exit maelstrom_serve(const std::string& program) {
  std::vector<std::pair<fs::file_time_type, fs::path>> tests;
  std::error_code none;
  for (fs::recursive_directory_iterator it(kStore, none), end; it != end; it.increment(none)) {
    if (it->path().filename() == kBundleFile) tests.emplace_back(it->last_write_time(none), it->path().parent_path());
  }
  if (tests.empty()) {
    complain("there are no tests in store/ yet: `simulate maelstrom test` writes them");
    return Exit::usage;
  }
  std::sort(tests.begin(), tests.end());
  Table table{.columns = {{}, {}}};
  for (const auto& [time, folder] : tests) {
    const auto results = read_file((folder / "results.edn").string());
    const auto says = [&](const char* word) { return results && results->starts_with(std::string("{:valid? ") + word); };
    const std::string verdict = says("true") ? green("valid") : says("false") ? red("invalid") : "undecided";
    table.rows.push_back({{folder.string(), verdict}});
  }
  const std::string out = table.text();
  const auto file = [&](const char* name) { return shell_path((tests.back().second / name).string()); };
  print(
      fmt::format("{0}\nThe pages are files, and need no server. For the last test:\n  {1} view {2}\n  {1} export {2} --to html -o "
                  "messages.html\n"
                  "  {1} check {3} --html history.html\n",
                  out, shell_quoted(program), file(kBundleFile), file("history.edn")));
  return Exit::ok;
}

}  // namespace sim::cli
