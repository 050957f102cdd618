#include "protocols/platform/kubernetes/cron.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <string>
#include <utility>
#include <vector>

namespace protocols::kubernetes {

namespace {

constexpr std::int64_t kCronSecond = 1'000'000'000;
constexpr std::int64_t kCronMinute = 60 * kCronSecond;
constexpr std::int64_t kMinutesPerDay = 1'440;

struct CronField {
  std::string_view name;
  unsigned least;
  unsigned most;
  std::string_view words;  // three letters for each value
};
constexpr std::array<CronField, 5> kCronFields{{{"minute", 0, 59, ""},
                                                {"hour", 0, 23, ""},
                                                {"day of the month", 1, 31, ""},
                                                {"month", 1, 12, "janfebmaraprmayjunjulaugsepoctnovdec"},
                                                {"day of the week", 0, 6, "sunmontuewedthufrisat"}}};

std::vector<std::string_view> cron_parts(std::string_view text, std::string_view separators) {
  std::vector<std::string_view> out;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find_first_of(separators), text.size());
    if (end > 0) out.push_back(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return out;
}

std::optional<unsigned> cron_number(std::string_view text) {
  unsigned n = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), n);
  return error == std::errc{} && end == text.data() + text.size() ? std::optional(n) : std::nullopt;
}

std::optional<unsigned> cron_value(std::string_view text, const CronField& field) {
  std::string lower(text);
  for (char& c : lower) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  for (std::size_t i = 0; i * 3 < field.words.size(); ++i) {
    if (field.words.substr(i * 3, 3) == lower) return field.least + static_cast<unsigned>(i);
  }
  return cron_number(text);
}

/// Adds "5", "1-5", "*/15" or "10/5" to `bits`. False if the text is none of these.
bool add_cron_range(std::string_view text, const CronField& field, std::uint64_t& bits, bool& unrestricted) {
  const std::size_t slash = text.find('/');
  const bool stepped = slash != std::string_view::npos;
  const std::string_view range = text.substr(0, slash);
  const std::size_t dash = range.find('-');
  const bool all = range == "*" || range == "?";
  const std::optional<unsigned> step = stepped ? cron_number(text.substr(slash + 1)) : 1U;
  const std::optional<unsigned> first = all ? field.least : cron_value(range.substr(0, dash), field);
  std::optional<unsigned> last = all || stepped ? field.most : first;
  if (dash != std::string_view::npos) last = cron_value(range.substr(dash + 1), field);
  if (!step || !first || !last || *step == 0 || *first < field.least || *last > field.most || *first > *last) return false;
  for (std::uint64_t n = *first; n <= *last; n += *step) bits |= std::uint64_t{1} << n;
  unrestricted = unrestricted || (all && *step == 1);
  return true;
}

/// Go's "1h30m", in whole seconds, and at least one.
sim::Result<Schedule> cron_every(std::string_view text) {
  const sim::Error wrong{"", "found \"@every " + std::string(text) + "\", expected a duration such as 1h30m"};
  if (text.empty()) return wrong;
  sim::Duration sum{};
  while (!text.empty()) {
    const std::size_t end = std::min(text.find_first_of("0123456789.", text.find_first_not_of("0123456789.")), text.size());
    std::string part(text.substr(0, end));
    if (part.ends_with('m')) part += "in";
    const auto length = sim::parse_duration(part);
    if (!length || sum + *length > sim::Duration::longest()) return wrong;
    sum = sum + *length;
    text.remove_prefix(end);
  }
  return Schedule{.every = {std::max<std::int64_t>(1, sum.ns / kCronSecond) * kCronSecond}};
}

std::int64_t floor_of(std::int64_t a, std::int64_t b) { return a / b - (a % b < 0 ? 1 : 0); }
bool has_bit(std::uint64_t bits, std::int64_t n) { return ((bits >> n) & 1U) != 0; }

/// `day` counts from 1 January 2026. Years begin in March here, so that the leap day is the last one.
bool cron_day_matches(const Schedule& schedule, std::int64_t day) {
  const std::int64_t of_era = (day + 9'437 + 146'097) % 146'097;  // since 1 March 2000, in eras of 400 years
  const std::int64_t year = (of_era - of_era / 1'460 + of_era / 36'524 - of_era / 146'096) / 365;
  const std::int64_t of_year = of_era - (365 * year + year / 4 - year / 100);
  const std::int64_t from_march = (5 * of_year + 2) / 153;
  const bool by_month = has_bit(schedule.days, of_year - (153 * from_march + 2) / 5 + 1);
  const bool by_week = has_bit(schedule.weekdays, (day % 7 + 11) % 7);
  return has_bit(schedule.months, (from_march + 2) % 12 + 1) && (schedule.either_day ? by_month || by_week : by_month && by_week);
}

}  // namespace

sim::Result<Schedule> Schedule::parse(std::string_view text) {
  constexpr std::array<std::pair<std::string_view, std::string_view>, 7> kDescriptors{{{"@yearly", "0 0 1 1 *"},
                                                                                       {"@annually", "0 0 1 1 *"},
                                                                                       {"@monthly", "0 0 1 * *"},
                                                                                       {"@weekly", "0 0 * * 0"},
                                                                                       {"@daily", "0 0 * * *"},
                                                                                       {"@midnight", "0 0 * * *"},
                                                                                       {"@hourly", "0 * * * *"}}};
  for (const auto& [name, meaning] : kDescriptors) text = text == name ? meaning : text;
  if (text.starts_with("@every ")) return cron_every(text.substr(7));
  const std::vector<std::string_view> fields = cron_parts(text, " \t");
  if (fields.size() != kCronFields.size())
    return sim::Error{"", "found \"" + std::string(text) + R"(", expected five fields, as in "*/5 * * * *", or "@hourly")"};
  std::array<std::uint64_t, 5> bits{};
  std::array<bool, 5> unrestricted{};
  for (std::size_t i = 0; i < fields.size(); ++i) {
    const CronField& field = kCronFields[i];
    for (const std::string_view range : cron_parts(fields[i], ",")) {
      if (add_cron_range(range, field, bits[i], unrestricted[i])) continue;
      return sim::Error{"", "found \"" + std::string(range) + "\" as the " + std::string(field.name) + ", expected values from " +
                                std::to_string(field.least) + " to " + std::to_string(field.most)};
    }
  }
  return Schedule{.minutes = bits[0],
                  .hours = bits[1],
                  .days = bits[2],
                  .months = bits[3],
                  .weekdays = bits[4],
                  .either_day = !unrestricted[2] && !unrestricted[4]};
}

sim::Time Schedule::next(sim::Time time) const {
  if (every > sim::Duration{}) return sim::Time{floor_of(time.ns, kCronSecond) * kCronSecond} + every;
  const std::int64_t first = floor_of(time.ns, kCronMinute) + 1;
  const std::int64_t today = floor_of(first, kMinutesPerDay);
  for (std::int64_t day = today; day <= today + 1'830; ++day) {
    if (!cron_day_matches(*this, day)) continue;
    for (std::int64_t minute = day == today ? first - day * kMinutesPerDay : 0; minute < kMinutesPerDay; ++minute) {
      if (has_bit(hours, minute / 60) && has_bit(minutes, minute % 60))
        return sim::Time{(day * kMinutesPerDay + minute) * kCronMinute};
    }
  }
  return sim::Time::max();
}

CronDue cron_due(const Schedule& schedule, sim::Time since, sim::Time now, std::optional<sim::Duration> starting_deadline) {
  if (starting_deadline) since = std::max(since, now - *starting_deadline);
  CronDue due;
  std::int64_t missed = 0;
  for (sim::Time time = schedule.next(since); time <= now; time = schedule.next(time)) {
    due.start = time;
    ++missed;
  }
  due.too_many = missed > 100;
  return due;
}

}  // namespace protocols::kubernetes
