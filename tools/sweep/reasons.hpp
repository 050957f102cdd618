// The reasons of a failure in the form that all commands print.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/shrink/causality.hpp"
#include "sim/shrink/look.hpp"
#include "sim/shrink/why.hpp"

namespace sim::cli {

/// Limits for the search.
struct Patience {
  explore::Precision precision = explore::Precision::quick;
  std::uint64_t events = explore::kQuickWork;  ///< maximum number of events in all continuations
  double seconds = 20;                         ///< wall-clock time
  unsigned jobs = 0;                           ///< number of threads; 0: one per processor
};

/// Runs explore::why() in many threads. It shows its progress on stderr. It ends early if the time is up, or at Ctrl-C.
Result<explore::Reasons> reasons_of(const ShrinkCase& of, const Patience& patience = {});

/// The description of a decisive event.
struct Told {
  explore::Turn turn;
  bool calm = false;        ///< it is explore::Reasons::fault
  std::vector<Look> looks;  ///< the event; for a sync, first the event whose handler sent the messages that waited for it
  std::string departures;

  /// What follows its two figures: " if no other fault follows", or nothing.
  std::string_view condition() const { return calm ? " if no other fault follows" : ""; }
};

/// The decisive fault, and at most this number of the events at which the risk rose most. They are in the order of time.
/// `causality` is of the same run.
std::vector<Told> look_at(const ShrinkCase& of, const Causality& causality, const explore::Reasons& reasons,
                          std::size_t most = SIZE_MAX);

/// The decisive events, for a report with another subject.
struct Decisive {
  std::vector<std::string> lines{};  ///< "event 84 at 0.288616s: n1 gets Vote from n3; n1 is leader now (the risk ...)"
  Value::List events{};              ///< their numbers
  EventId strongest{};               ///< the one at which the curve rose most; 0: it rose at none
  bool is_partial = false;           ///< the search was cut short, or a brief one may have missed an event

  /// The lines behind the label "decisive", in 80 columns; empty if there are none.
  std::string text() const;
};
/// The same events as look_at() gives. Empty if none is known.
Decisive decisive_events(const ShrinkCase& of, const explore::Reasons& reasons, std::size_t most = SIZE_MAX);

/// Searches, and describes the decisive fault and one other event. `spare` is explore::Effort::spare. The caller has an Interrupt.
Decisive decisive_events_within(const ShrinkCase& of, const Patience& patience, std::uint64_t spare);

/// The same if no single event was decisive: "no event: nearly every run fails", or "no single event: from 29 % at 5.26s to 100 %
/// at 5.48s, in small steps".
std::string no_event_text(const explore::Reasons& reasons);

/// The decisive fault and the most decisive other event, or the reason why there is none.
std::string decisive_text(const ShrinkCase& of, const explore::Reasons& reasons);

}  // namespace sim::cli
