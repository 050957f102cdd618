// The text output of `replay`: values, events, states and differences, in 80 columns.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/core/difference.hpp"
#include "sim/core/time.hpp"
#include "sim/core/value.hpp"

namespace sim::cli {

/// An instant to the microsecond: "4.125673s".
std::string clock_text(Time t);

/// A value on one line of at most `width` columns: "{term 9, voted_for null}". A long value is cut, or only its size is shown.
std::string short_text(const Value& value, std::size_t width);
/// The members of a map, without braces. Below `depth` levels, it has only counts.
std::string fields_text(const Value& fields, int depth);
/// A text that is too long ends with "...".
std::string cut_to(const std::string& text, std::size_t width);

/// An event, or a line that belongs to one, from its line of a trace: number, time, node, content, and sender. It ends with a
/// line break. Text beyond 80 columns continues under the fourth column.
std::string event_text(const Value& line);
/// The same in a few words: "event 84 at 0.288616s: n1 gets Vote from n3". They are those of a timeline's event.
std::string event_sentence(const Value& line);
/// A text under the fourth column of events.
std::string under_event(std::string_view text);

/// Differences, one per line, after `indent` spaces: "path  left BETWEEN right". A missing side is "(none)". After `most` lines,
/// it prints the number of the others.
std::string differences_text(const std::vector<Difference>& all, std::size_t indent, std::string_view between, std::size_t most);
/// The same in one running text: "term 3 -> 4, role follower -> candidate".
std::string changes_text(const std::vector<Difference>& all, std::size_t most);

/// A tree with one member per line, with aligned names, after `indent` spaces. The middle of a long list is replaced by its
/// count.
std::string tree_text(const Value& tree, std::size_t indent);
/// The "disk" of a node_state().
std::string disk_text(const Value& disk);

}  // namespace sim::cli
