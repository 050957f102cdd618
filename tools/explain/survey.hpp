// Survey: runs a bundle's run once, so that any moment of it can be found.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "sim/scenario/run.hpp"
#include "sim/shrink/causality.hpp"
#include "tools/host/files/bundle.hpp"

namespace sim::cli {

/// The complete run without verdicts of its claims, and the causes of its events.
struct Survey {
  Run run;  ///< it is over
  Causality causality;

  explicit Survey(const OpenedBundle& opened) : run(opened.run()), causality(run.world()) {}
  Survey(const Survey&) = delete;
  Survey& operator=(const Survey&) = delete;
  ~Survey() = default;

  EventId last() const { return EventId{causality.size()}; }
};

/// Runs the run of a bundle and confirms its digest. If the digest is different, reports it and returns nullptr.
std::unique_ptr<Survey> survey(const OpenedBundle& opened);

/// A moment of a run, from a command's option.
struct Moment {
  EventId event{};      ///< the newest event at that moment
  Time at{};            ///< the moment itself
  bool beyond = false;  ///< the requested time is after the end; `event` and `at` are those of the end
};

/// A moment as an option names it. With neither member, it is the violation.
struct NamedMoment {
  std::optional<std::uint64_t> event{};
  std::optional<Time> time{};
};
/// Reports and the viewer round times to a microsecond. So a copied time must include every event that they show at that time.
inline constexpr Duration kTimeRounding{500};

/// These two return nothing after a complaint.
std::optional<NamedMoment> read_moment(const std::string& option, const std::string& text);
std::optional<EventId> event_of_violation(const std::string& option, const Report& report);

/// Reads "4.2s", an event's number ("2929" or "2,929"), or "violation". `option` is for complaints, on stderr.
std::optional<Moment> moment_of(const std::string& option, const std::string& text, const Survey& survey);

/// "at 4.125673s, after event 2,929".
std::string moment_text(const Moment& moment);

}  // namespace sim::cli
