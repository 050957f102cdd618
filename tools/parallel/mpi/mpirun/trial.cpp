#include "tools/parallel/mpi/mpirun/trial.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "protocols/compute/mpi/node.hpp"
#include "tools/parallel/openmp/omp/outputs.hpp"

namespace sim::cli::mpi {

namespace {

using protocols::mpi::Chose;

struct DifferingLines {
  std::size_t rank = 0;
  std::string first{};  ///< with its line break; empty: the output has ended
  std::string second{};
};

std::string take_line(std::string_view& text) {
  std::string line(text.substr(0, std::min(text.find('\n'), text.size()) + 1));
  text.remove_prefix(line.size());
  return line;
}

std::optional<DifferingLines> first_difference(const std::vector<std::string>& a, const std::vector<std::string>& b) {
  for (std::size_t rank = 0; rank < a.size(); ++rank) {
    for (std::string_view first = a[rank], second = b[rank]; !first.empty() || !second.empty();) {
      DifferingLines lines{.rank = rank, .first = take_line(first), .second = take_line(second)};
      if (lines.first != lines.second && !programs::openmp::assumed_rounding(lines.first, lines.second)) return lines;
    }
  }
  return std::nullopt;
}

std::optional<std::string> loss_of_host(const Run& run, NodeId rank) {
  if (!run.world().up(rank)) return "is down, and MPI cannot go on without it";
  if (run.world().incarnation(rank) > 0) return "was lost with its process, and MPI cannot go on without it";
  return std::nullopt;
}

/// All ranks have ended well, so one that has not called MPI_Finalize has not called MPI_Init either.
void judge_use_of_mpi(const Run& run, Trial& trial) {
  const std::vector<NodeId>& members = run.scenario().systems.front().members;
  const auto node = [&](NodeId id) { return run.world().node(id).as<protocols::mpi::Node>(); };
  const auto used_mpi = [&](NodeId id) { return node(id)->finalized(); };
  // A host that has restarted after the end of its rank knows nothing of its calls.
  const auto shunned_mpi = [&](NodeId id) { return node(id)->has_run_program() && !used_mpi(id); };
  const auto outsider = std::find_if(members.begin(), members.end(), shunned_mpi);
  if (outsider == members.end()) return;
  const bool some_do = std::any_of(members.begin(), members.end(), used_mpi);
  trial.claim = "mpi.ranks-succeed";
  trial.message = some_do ? fmt::format("rank {} ends without MPI_Init, which other ranks call", outsider - members.begin())
                          : "no rank has called MPI_Init, so there was nothing to check";
  trial.exit = some_do ? Exit::violated : Exit::undecided;
}

}  // namespace

void judge(const Run& run, Trial& trial) {
  if (const ClaimReport* violation = trial.report.violation(); violation != nullptr) {
    trial.claim = violation->name;
    trial.message = violation->message;
    const bool refused = trial.claim.ends_with(".calls-supported") || trial.claim.ends_with(".ranks-start");
    trial.exit = refused ? Exit::usage : Exit::violated;
    return;
  }
  const std::vector<NodeId>& members = run.scenario().systems.front().members;
  for (std::size_t rank = 0; rank < members.size() && trial.exit != Exit::violated; ++rank) {
    if (run.world().node(members[rank]).as<protocols::mpi::Node>()->state == protocols::mpi::State::finished) continue;
    const std::optional<std::string> loss = loss_of_host(run, members[rank]);
    trial.claim = "mpi.finishes";
    trial.message = fmt::format("rank {} {}", rank, loss.value_or("has not ended within the scenario's duration"));
    trial.exit = loss ? Exit::violated : Exit::undecided;
  }
  if (trial.exit == Exit::ok) judge_use_of_mpi(run, trial);
  if (const check::Caveat* open = trial.report.caveats.undecided(); open != nullptr && trial.exit == Exit::ok) {
    trial.claim = open->what;
    trial.message = open->why;
    trial.exit = Exit::undecided;
  }
}

void note_race(const protocols::mpi::Found& found, Trial& trial) {
  const auto same = [&](const protocols::mpi::Found& race) { return race.key == found.key; };
  if (found.promise == protocols::mpi::Promise::race_free && std::none_of(trial.races.begin(), trial.races.end(), same))
    trial.races.push_back(found);
}

bool outputs_agree(const std::vector<std::string>& a, const std::vector<std::string>& b) { return !first_difference(a, b); }

std::string difference(const Trial& a, const Trial& b) {
  const DifferingLines lines = first_difference(a.output, b.output).value();
  const auto shown = [](const std::string& line) {
    return line.empty() ? "nothing more" : '"' + line.substr(0, std::min<std::size_t>(line.find('\n'), 200)) + '"';
  };
  return fmt::format("rank {} prints {} with seed {}, and {} with seed {}", lines.rank, shown(lines.first), a.report.seed,
                     shown(lines.second), b.report.seed);
}

// The rank whose output differs comes first.
std::string cause(const Trial& a, const Trial& b) {
  const std::size_t differing_rank = first_difference(a.output, b.output).value().rank;
  std::string suspect;
  for (std::size_t i = 0; i < a.choices.size(); ++i) {
    const std::size_t rank = (differing_rank + i) % a.choices.size();
    for (std::size_t n = 0; n < std::min(a.choices[rank].size(), b.choices[rank].size()); ++n) {
      const Chose& x = a.choices[rank][n];
      const Chose& y = b.choices[rank][n];
      if (x.source == protocols::mpi::kAny || y.source == protocols::mpi::kAny) {
        if (suspect.empty())
          suspect = fmt::format("; the result of {} in rank {} depends on when messages arrive", x.call.text(), rank);
      } else if (x.source != y.source) {
        return fmt::format("; in rank {}, {} matches rank {} with seed {}, and rank {} with seed {}", rank, x.call.text(), x.source,
                           a.report.seed, y.source, b.report.seed);
      }
    }
  }
  return suspect;
}

}  // namespace sim::cli::mpi
