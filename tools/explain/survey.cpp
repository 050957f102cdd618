#include "tools/explain/survey.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "sim/core/words.hpp"
#include "tools/explain/look_text.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/running.hpp"

namespace sim::cli {

namespace {

/// An event's number, with or without the commas that reports write into it.
std::optional<std::uint64_t> event_number(std::string text) {
  std::erase(text, ',');
  std::uint64_t number = 0;
  const char* end = text.data() + text.size();
  const auto parsed = std::from_chars(text.data(), end, number);
  if (parsed.ec != std::errc() || parsed.ptr != end) return std::nullopt;
  return number;
}

}  // namespace

std::optional<EventId> event_of_violation(const std::string& option, const Report& report) {
  const ClaimReport* violation = report.violation();
  if (violation == nullptr) {
    complain(option + " violation: the run violates no claim");
    return std::nullopt;
  }
  return violation->event;
}

std::unique_ptr<Survey> survey(const OpenedBundle& opened) {
  auto out = std::make_unique<Survey>(opened);
  out->run.world().watch(&out->causality);
  finish(out->run);
  out->run.world().watch(nullptr);
  if (!confirmed(opened, out->run.world())) return nullptr;
  return out;
}

std::optional<NamedMoment> read_moment(const std::string& option, const std::string& text) {
  if (text == "violation") return NamedMoment{};
  if (const auto number = event_number(text)) {
    if (*number > 0) return NamedMoment{.event = number};
    complain(fmt::format("{}: found \"{}\", but events count from 1", option, text));
    return std::nullopt;
  }
  const auto time = parse_duration(text);
  if (!time) {
    const std::vector<std::string> words{"violation"};
    const std::string meant = nearest(text, words).empty() ? "" : "; did you mean \"violation\"?";
    complain(
        fmt::format(R"({}: found "{}", expected a time as "4.2s", the number of an event, or "violation"{})", option, text, meant));
    return std::nullopt;
  }
  return NamedMoment{.time = Time{} + *time};
}

std::optional<Moment> moment_of(const std::string& option, const std::string& text, const Survey& survey) {
  const std::optional<NamedMoment> named = read_moment(option, text);
  if (!named) return std::nullopt;
  const Moment end{survey.last(), survey.run.world().now(), true};
  if (named->time) {
    if (*named->time > end.at + kTimeRounding) return end;
    return Moment{survey.causality.last_until(*named->time + kTimeRounding), std::min(*named->time, end.at)};
  }
  const std::optional<EventId> event = named->event ? EventId{*named->event} : event_of_violation(option, survey.run.report());
  if (!event) return std::nullopt;
  return *event > survey.last() ? end : Moment{*event, survey.causality.at(*event).at};
}

std::string moment_text(const Moment& moment) {
  return fmt::format("at {}, after event {}", clock_text(moment.at), grouped(index(moment.event)));
}

}  // namespace sim::cli
