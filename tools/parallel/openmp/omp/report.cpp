#include "tools/parallel/openmp/omp/report.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "sim/core/numerals.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/screen.hpp"
#include "tools/host/report/table.hpp"
#include "tools/host/report/words.hpp"

namespace sim::programs::openmp {

namespace {

using cli::brief;
using cli::count;

constexpr std::size_t kMostRows = 8;

double ratio(Duration part, Duration whole, double otherwise) {
  return whole.ns <= 0 ? otherwise : static_cast<double>(part.ns) / static_cast<double>(whole.ns);
}
double imbalance(const Outcome& run) { return ratio(run.busiest, run.mean, 1); }
/// The share of the work outside of parallel regions: Amdahl's s.
double serial_share(const Outcome& run) { return std::min(1.0, ratio(run.time - run.parallel, run.all().busy, 1)); }
/// A share of the time of all threads in parallel regions.
double share_in_regions(const Outcome& run, Duration part) {
  const Outcome::Thread all = run.all();
  return ratio(part, all.busy + all.overhead + all.waited - (run.time - run.parallel), 0);
}

std::string labelled(std::string_view label, std::string_view text) {
  return fmt::format("{:<{}}{}\n", label, cli::kLabelColumns,
                     cli::wrapped(text, cli::kScreenColumns, cli::kLabelColumns, cli::kLabelColumns));
}

std::string deed_of(const Finding::Party& party) {
  return party.does + (party.place.file.empty() ? "" : " at " + party.place.text()) + party.more;
}

std::string thread_rows(const Outcome& run) {
  using enum cli::TableColumn::Kind;
  cli::Table table{.columns = {{"thread", number}, {"busy", number}, {"overhead", number}, {"waiting", number}, {"chunks", number}},
                   .indent = cli::kLabelColumns};
  for (std::size_t i = 0; i < std::min(run.threads.size(), kMostRows); ++i) {
    const Outcome::Thread& it = run.threads[i];
    table.rows.push_back({{std::to_string(i), brief(it.busy), brief(it.overhead), brief(it.waited), grouped(it.chunks)}});
  }
  const std::string out = table.text();
  return run.threads.size() > kMostRows
             ? out + labelled("", fmt::format("and {} more, which --json has", run.threads.size() - kMostRows))
             : out;
}

Value finding_json(const Finding& finding) {
  Value::List parties;
  for (const Finding::Party& it : finding.parties) {
    parties.emplace_back(Value::Map{{"thread", count(it.thread)},
                                    {"does", it.does},
                                    {"file", it.place.file},
                                    {"line", count(it.place.line)},
                                    {"text", deed_of(it)}});
  }
  return Value::Map{
      {"kind", finding.kind}, {"text", finding.text}, {"variable", finding.variable}, {"threads", std::move(parties)}};
}

Value loops_json(const Outcome& run, Binary& binary) {
  Value::List out;
  for (const auto& [number, loop] : run.loops) {
    Value::List chunks;
    for (const Outcome::Chunk& it : loop.chunks) chunks.emplace_back(Value::List{count(it.thread), count(it.begin), count(it.end)});
    out.emplace_back(Value::Map{{"place", binary.place({loop.pc}).text()},
                                {"schedule", loop.schedule},
                                {"iterations", count(loop.iterations)},
                                {"chunks", std::move(chunks)}});
  }
  return out;
}

}  // namespace

double speed_up(const Outcome& run) { return ratio(run.all().work, run.time, 1); }

std::string finding_text(const Finding& finding) {
  std::string label = finding.kind;
  std::replace(label.begin(), label.end(), '-', ' ');
  std::string out = cli::red(label) + labelled(label, finding.text).substr(label.size());
  std::vector<std::pair<const Finding::Party*, std::vector<std::uint32_t>>> alike;
  for (const Finding::Party& party : finding.parties) {
    auto same = std::find_if(alike.begin(), alike.end(), [&](const auto& it) { return deed_of(*it.first) == deed_of(party); });
    if (same == alike.end() || finding.kind == "data-race") same = alike.insert(alike.end(), {&party, {}});
    same->second.push_back(party.thread);
  }
  for (const auto& [party, threads] : alike) {
    const std::string others = threads.size() == 1   ? ""
                               : threads.size() == 2 ? fmt::format("; so does thread {}", threads[1])
                                                     : fmt::format("; so do {} more", threads.size() - 1);
    out += labelled("", fmt::format("thread {} {}{}", party->thread, deed_of(*party), others));
    const std::string line = source_line(party->place);
    if (const std::size_t begin = line.find_first_not_of(" \t\r"); begin != std::string::npos)
      out +=
          fmt::format("{:15}{}\n", "", cli::faint(cli::clipped(line.substr(begin, line.find_last_not_of('\r') + 1 - begin), 65)));
  }
  return out;
}

std::string cause_of(const Finding& finding) {
  if (finding.kind == "output") return finding.kind;
  std::set<std::string> places;
  for (const Finding::Party& party : finding.parties) {
    if (finding.kind != "deadlock" || party.does.find("end of the region") == std::string::npos) places.insert(party.place.text());
  }
  std::string out = finding.kind + " " + (places.empty() ? finding.text : finding.variable);
  for (const std::string& place : places) out += " " + place;
  return out;
}

std::string figures_text(const Outcome& run) {
  const Outcome::Thread all = run.all();
  if (run.threads.empty()) return labelled("time", "unknown, because the program ended with _exit or exec");
  std::string out = labelled(
      "time", fmt::format("{} for {} of work, {:.1f}% of it serial", brief(run.time), brief(all.work), 100 * serial_share(run)));
  if (run.regions == 0) return out + labelled("", "no parallel region has ended");
  out += labelled("speed-up", fmt::format("{:.2f} on {}", speed_up(run), plural(run.threads.size(), "thread")));
  out += labelled("imbalance", fmt::format("{:.2f} (the busiest thread over the mean)", imbalance(run)));
  out += labelled("waiting", fmt::format("{:.1f}% of the time in parallel regions", 100 * share_in_regions(run, all.waited)));
  out += labelled("overhead", fmt::format("{:.1f}%; chunks {}, steals {}, tasks {}", 100 * share_in_regions(run, all.overhead),
                                          grouped(all.chunks), grouped(run.steals), grouped(run.tasks)));
  return out + thread_rows(run);
}

std::string chunks_text(const Outcome& run, Binary& binary) {
  if (run.loops.empty())
    return labelled("chunks", "none: gcc computes a static schedule without the runtime. Use schedule(runtime)");
  std::string out;
  std::uint64_t listed = 0;
  for (const auto& [number, loop] : run.loops) {
    std::string sizes;
    std::string threads;
    for (const Outcome::Chunk& it : loop.chunks) {
      sizes += fmt::format("{}{}", sizes.empty() ? "" : " ", it.end - it.begin);
      threads += fmt::format("{}{}", threads.empty() ? "" : " ", it.thread);
    }
    listed += loop.chunks.size();
    out += labelled("loop",
                    fmt::format("{}, {}, {} iterations", binary.place({loop.pc}).text(), loop.schedule, grouped(loop.iterations)));
    out += labelled("  sizes", sizes) + labelled("  threads", threads);
  }
  return listed < kMostChunks ? out : out + labelled("", fmt::format("only the first {} chunks are listed", grouped(kMostChunks)));
}

Value run_json(const Outcome& run, Binary& binary) {
  Value::List threads;
  for (const Outcome::Thread& it : run.threads) {
    threads.emplace_back(Value::Map{
        {"busy-ns", it.busy.ns}, {"overhead-ns", it.overhead.ns}, {"waiting-ns", it.waited.ns}, {"chunks", count(it.chunks)}});
  }
  Value::List findings;
  for (const Finding& it : run.findings) findings.push_back(finding_json(it));
  return Value::Map{{"seed", count(run.seed)},
                    {"threads", count(run.team)},
                    {"finding", run.finding ? finding_json(*run.finding) : Value()},
                    {"output", run.output},
                    {"errors", run.errors},
                    {"time-ns", run.time.ns},
                    {"work-ns", run.all().work.ns},
                    {"serial", serial_share(run)},
                    {"speed-up", speed_up(run)},
                    {"imbalance", imbalance(run)},
                    {"waiting", share_in_regions(run, run.all().waited)},
                    {"overhead", share_in_regions(run, run.all().overhead)},
                    {"tasks", count(run.tasks)},
                    {"steals", count(run.steals)},
                    {"by-thread", std::move(threads)},
                    {"loops", loops_json(run, binary)},
                    {"findings", std::move(findings)}};
}

}  // namespace sim::programs::openmp
