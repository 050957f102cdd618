// The time in which the recorded requests arrived. Several captures may be in several files, or appended in one.
#include <fmt/format.h>

#include <algorithm>
#include <limits>

#include "tools/host/os/terminal.hpp"
#include "tools/host/report/screen.hpp"
#include "tools/traces/recording.hpp"
#include "tools/traces/requests.hpp"

namespace sim::imports {

namespace {

// Among a million random arrivals, the longest gap is about 14 times the mean.
constexpr std::int64_t kPauseFactor = 30;
constexpr Duration kShortestPause = 2_s;
constexpr std::size_t kMostPauses = 3;  // within files. More long gaps lie between bursts

/// The time between two requests from outside that follow each other.
struct Gap {
  Duration length{};
  bool between_files = false;
  bool pause = false;  ///< nothing was recorded in it
};

std::vector<Gap> gaps_of(const Forest& forest, const std::vector<std::uint32_t>& files) {
  std::vector<std::pair<Time, std::uint32_t>> arrivals;
  std::map<std::uint32_t, Time> last_of_file;
  for (std::size_t i = 0; i < files.size(); ++i) {
    const Time at = forest.traces[i].front().begin;
    if (at == Time{}) continue;  // it has no time
    arrivals.emplace_back(at, files[i]);
    last_of_file[files[i]] = std::max(last_of_file[files[i]], at);
  }
  std::sort(arrivals.begin(), arrivals.end());
  std::vector<Gap> out;
  Time covered{};
  for (std::size_t i = 1; i < arrivals.size(); ++i) {
    covered = std::max(covered, last_of_file[arrivals[i - 1].second]);
    out.push_back({.length = arrivals[i].first - arrivals[i - 1].first, .between_files = arrivals[i].first > covered});
  }
  return out;
}

/// The first length in the longer half that is far above the mean of all shorter ones.
Duration shortest_long_gap(const std::vector<Gap>& gaps) {
  std::vector<Duration> lengths(gaps.size());
  std::transform(gaps.begin(), gaps.end(), lengths.begin(), [](const Gap& gap) { return gap.length; });
  std::sort(lengths.begin(), lengths.end());
  Duration sum{};
  for (std::size_t i = 0; i < lengths.size(); ++i) {
    const bool rare = lengths.size() - i <= lengths.size() / 2 && sum > Duration{};
    if (rare && lengths[i] >= kShortestPause && lengths[i] / kPauseFactor > sum / static_cast<std::int64_t>(i)) return lengths[i];
    sum = sum + lengths[i];
  }
  return Duration{std::numeric_limits<std::int64_t>::max()};
}

/// The longest gap that is part of the load, if requests come in bursts: then many gaps are long, and these are alike.
std::optional<Duration> longest_lull(const std::vector<Gap>& gaps, Duration shortest, bool within_files) {
  std::vector<Duration> lengths;
  for (const Gap& gap : gaps) {
    if (gap.length >= shortest && !(gap.between_files && within_files)) lengths.push_back(gap.length);
  }
  if (lengths.size() <= kMostPauses) return std::nullopt;
  std::sort(lengths.begin(), lengths.end());
  const Duration median = lengths[lengths.size() / 2];
  while (lengths.back() / kPauseFactor > median) lengths.pop_back();
  return lengths.back();
}

/// True: requests come in bursts.
bool mark_pauses(std::vector<Gap>& gaps, std::vector<std::string>& notes) {
  // With one trace in each file, the gaps between the files are all there is.
  const bool within_files = std::any_of(gaps.begin(), gaps.end(), [](const Gap& g) { return !g.between_files && g.length.ns > 0; });
  const Duration shortest = shortest_long_gap(gaps);
  const std::optional<Duration> lull = longest_lull(gaps, shortest, within_files);
  std::uint64_t named = 0;
  Duration longest{};
  for (Gap& gap : gaps) {
    gap.pause = gap.length >= shortest || (gap.between_files && within_files);
    if (lull && gap.length / 2 <= *lull) gap.pause = false;
    if (!gap.pause || gap.length < kShortestPause) continue;
    ++named;
    longest = std::max(longest, gap.length);
  }
  if (named > 0)
    notes.push_back(fmt::format("gaps without requests, of up to {}s, lie between captures and do not lower the rate: {}",
                                sim::grouped(static_cast<std::uint64_t>(longest.ns / 1'000'000'000)), sim::grouped(named)));
  return lull.has_value();
}

/// The deviation of the gaps between random arrivals equals their mean. Here it is over twice that.
bool vary_widely(const std::vector<Gap>& gaps) {
  double sum = 0;
  double squares = 0;
  for (const Gap& gap : gaps) {
    sum += seconds_of(gap.length);
    squares += seconds_of(gap.length) * seconds_of(gap.length);
  }
  return gaps.size() >= 30 && squares * static_cast<double>(gaps.size()) > 5 * sum * sum;
}

void note_bursts(const std::vector<Gap>& gaps, std::vector<std::string>& notes) {
  const auto longest = std::max_element(gaps.begin(), gaps.end(), [](const Gap& a, const Gap& b) { return a.length < b.length; });
  notes.push_back("the load is steady at its mean; the recorded one comes in bursts, up to " + cli::brief(longest->length) +
                  " apart");
}

/// Compares ten parts with equally many requests. With 100 in each, chance alone gives no factor of 2.
void note_changing_load(const std::vector<Gap>& gaps, std::vector<std::string>& notes) {
  const std::size_t part = std::max<std::size_t>(gaps.size() / 10, 100);
  std::vector<Duration> times(gaps.size() / part);
  for (std::size_t i = 0; i < times.size() * part; ++i) times[i / part] = times[i / part] + gaps[i].length;
  const auto [least, most] = std::minmax_element(times.begin(), times.end());
  if (times.empty() || *most / 2 <= *least || *least == Duration{}) return;
  const auto rate = [&](Duration time) { return cli::rate(1e9 * static_cast<double>(part) / static_cast<double>(time.ns)); };
  notes.push_back(
      fmt::format("the load is steady; the recorded one goes from {} to {} traces a second", rate(*most), rate(*least)));
}

}  // namespace

void find_window(Forest& forest, const std::vector<std::uint32_t>& files) {
  std::vector<Gap> gaps = gaps_of(forest, files);
  const bool bursts = mark_pauses(gaps, forest.decisive);
  const auto pauses = static_cast<std::int64_t>(std::erase_if(gaps, [](const Gap& gap) { return gap.pause; }));
  if (gaps.empty()) return;
  if (bursts || vary_widely(gaps)) note_bursts(gaps, forest.decisive);
  if (!bursts) note_changing_load(gaps, forest.decisive);
  for (const Gap& gap : gaps) forest.window = forest.window + gap.length;
  // Each pause counts as a usual gap.
  forest.window = forest.window + forest.window / static_cast<std::int64_t>(gaps.size()) * pauses;
}

}  // namespace sim::imports
