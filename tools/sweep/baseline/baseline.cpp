#include "tools/sweep/baseline/baseline.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <set>

#include "sim/core/numerals.hpp"
#include "sim/core/utf8.hpp"
#include "tools/host/files/scenario_file.hpp"
#include "tools/host/os/files.hpp"
#include "tools/host/os/guard.hpp"
#include "tools/host/os/outputs.hpp"
#include "tools/host/os/terminal.hpp"

namespace sim::cli {

namespace {

std::optional<KnownFile> read_known(const SweepOptions& options) {
  if (options.baseline.empty()) return KnownFile();
  if (options.baseline == "-" && options.path == "-") {
    complain("the scenario and --baseline - both read standard input");
    return std::nullopt;
  }
  const auto text = read_file(options.baseline);
  if (!text) {
    complain(fmt::format("{}: cannot read it: {}", options.baseline, text.error().what));
    return std::nullopt;
  }
  auto file = read_known_file(*text);
  if (file) return *std::move(file);
  complain_all(options.baseline, {file.error()});
  return std::nullopt;
}

/// The baseline that `--write-baseline` replaces, unless `--baseline` has read it. An empty one if there is none.
Result<KnownFile> replaced_unread(const SweepOptions& options) {
  const auto text = unread_baseline_text(options.write_baseline, options.baseline);
  return text && !text->empty() ? read_known_file(*text) : KnownFile();
}

bool loses_notes(const SweepOptions& options) {
  const auto old = replaced_unread(options);
  if (!old) return false;
  KnownFile bare{.scenario = old->scenario};
  for (const auto& [key, entry] : old->entries) bare.entries[key].also = entry.also;
  return known_file_text(bare) != known_file_text(*old);
}

bool plan_written_baseline(const SweepOptions& options) {
  if (prints_baseline(options) && (options.json || options.junit == "-")) {
    complain(fmt::format("{} and --write-baseline - both write to standard output", options.json ? "--json" : "--junit -"));
    return false;
  }
  if (const auto old = replaced_unread(options); !old) {
    complain(fmt::format("{}: not replaced: {}", options.write_baseline, old.error().what));
    return false;
  }
  // A baseline is there to be replaced, although the command reads it: for `--baseline`, or as part of a service's bind mount.
  const auto old_text = unread_baseline_text(options.write_baseline, "");
  std::error_code none;
  const bool is_renewed = std::filesystem::equivalent(options.baseline, options.write_baseline, none);
  if (!is_renewed && !(old_text && read_known_file(*old_text))) return all_writable({options.write_baseline});
  may_replace(options.write_baseline);
  return check_write(options.write_baseline, why_unwritable(options.write_baseline));
}

std::vector<explore::Group> all_causes(const Baseline& baseline, const explore::Tally& tally) {
  std::vector<explore::Group> out = tally.groups();
  std::ranges::move(tally.known_groups(), std::back_inserter(out));
  if (baseline.of_rehearsal) out.push_back(*baseline.of_rehearsal);
  out.insert(out.end(), baseline.of_round.begin(), baseline.of_round.end());
  return out;
}

/// Empty: nothing is against it.
std::string why_unwritten(const Swept& swept) {
  if (swept.ended == Ended::interrupted) return "the sweep was interrupted";
  if (swept.tally.undecided() == swept.tally.seeds()) return "no seed was decided";
  if (swept.tally.has_merged_causes()) return "there are more than " + plural(explore::TallyLimits().groups, "new cause");
  return {};
}

}  // namespace

explore::KnownFailures Baseline::known() const {
  explore::KnownFailures out;
  for (const auto& [key, entry] : file.entries) out.accepted.emplace(key, entry.also);
  return out;
}

bool Baseline::is_of_another(const Scenario& scenario) const {
  return !file.scenario.empty() && file.scenario != exports::valid(scenario.name);
}

std::vector<explore::GroupKey> Baseline::unseen(const explore::Tally& tally) const {
  std::set<explore::GroupKey> seen;
  for (const explore::Group& group : all_causes(*this, tally)) seen.insert(group.key());
  std::vector<explore::GroupKey> out;
  for (const auto& [key, entry] : file.entries) {
    if (!seen.contains(key)) out.push_back(key);
  }
  return out;
}

bool Baseline::shows_absence(const Scenario& scenario, const Swept& swept) const {
  return swept.ended == Ended::all_run && swept.tally.undecided() == 0 && !is_of_another(scenario);
}

std::optional<std::string> unread_baseline_text(const std::string& written, const std::string& read) {
  std::error_code none;
  if (!std::filesystem::is_regular_file(written, none) || std::filesystem::equivalent(written, read, none)) return std::nullopt;
  // Not by read_file(), which would note an input that may not be replaced.
  std::string text(std::min<std::uintmax_t>(std::filesystem::file_size(written, none), kMaxBaselineBytes), '\0');
  std::ifstream(written).read(text.data(), static_cast<std::streamsize>(text.size()));
  return text;
}

std::optional<Baseline> open_baseline(const SweepOptions& options) {
  auto file = read_known(options);
  if (!file || !plan_written_baseline(options)) return std::nullopt;
  return Baseline{.file = *std::move(file)};
}

Exit write_baseline(Baseline& baseline, const SweepOptions& options, const Scenario& scenario, const Swept& swept) {
  const std::string& path = options.write_baseline;
  if (const std::string why = why_unwritten(swept); !why.empty()) {
    complain(fmt::format("{}: not written: {}", path, why));
    return Exit::ok;
  }
  KnownFile renewed = baseline.file;
  if (options.baseline.empty()) renewed.scenario = scenario.name;
  std::vector<explore::GroupKey> dropped;
  if (baseline.shows_absence(scenario, swept)) {
    dropped = baseline.unseen(swept.tally);
    for (const explore::GroupKey& key : dropped) renewed.entries.erase(key);
    for (auto& [key, entry] : renewed.entries) entry.also.clear();
  }
  for (explore::Group& group : all_causes(baseline, swept.tally)) renewed.entries[group.key()].also.merge(group.also);

  const bool replaces_notes = loses_notes(options);
  const std::string text = known_file_text(renewed);
  const auto readable = read_known_file(text);
  may_replace(path);  // open_baseline() has checked what it is
  const std::string why = readable ? write_file(path, text) : readable.error().what;
  if (!check_write(path, why)) return Exit::usage;
  baseline.is_written = true;
  if (replaces_notes) complain(fmt::format("{0}: its reasons and comments are replaced too. With --baseline {0} they stay", path));
  for (const explore::GroupKey& key : dropped) {
    for (const std::string& comment : baseline.file.entries.at(key).comments.all())
      complain(fmt::format("{}: dropped a cause of {}, with its comment: {}", path, key.claim, comment));
  }
  return Exit::ok;
}

}  // namespace sim::cli
