// App: the viewer as the command calls it: a window, or a picture without one.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "viz/model/axis.hpp"
#include "viz/model/door.hpp"
#include "viz/model/session.hpp"

namespace viz {

/// The initial view.
struct ViewOptions {
  std::string at{};     ///< "4.2s", an event's number, or "violation"; empty: the first violation, if there is one
  bool past = false;    ///< show everything that happened before the selected event
  std::string zoom{};   ///< "all", "messages", a duration ("50ms"), or "10x"; empty: "all", or 2% of the run around --at
  std::string panel{};  ///< event, state, history, claims, find, log, cluster, hand or request; or empty
  std::string node{};   ///< the node whose state is shown; empty: the node of the focused event
  std::string find{};   ///< the text to search for
  std::string lanes{};  ///< "hosts" or "all", or the name of a log whose lanes are shown alone; empty: what has room
  std::string fork{};   ///< a fork to make first: "drop", "delay 50ms", "crash NODE", "partition NODE...", "reseed N"; at the focus
  std::optional<Scale> scale{};
  bool light = false;  ///< light colours
  bool help = false;   ///< show the overlay with the keys
  int width = 1280;
  int height = 800;
  std::string actor{};                ///< the actor to follow
  std::vector<std::string> curves{};  ///< the names of the charts to show, or "none"; empty: the most telling ones
  std::string follow{};   ///< the rumour, edit or order to follow, or "next": that of the selected event, or else the next
  bool of_lab = false;    ///< without `zoom`, it opens where single messages can be read
  bool why = false;       ///< a screenshot waits for the risk of a failure, however long the run is
  std::string caption{};  ///< the number of the caption to show, from 1, or kAllCaptions to begin with the first
};
inline constexpr std::string_view kAllCaptions = "all";

/// Draws the content of the window into a PNG file. Returns the error, or an empty text.
std::string screenshot(Session* session, const Door& door, const ViewOptions& options, const std::string& path);

/// Opens the window and returns when it is closed. If `session` is nullptr, the picker is shown. Returns the error if it could
/// not be opened ("no display: ..."), otherwise an empty text.
std::string window(std::unique_ptr<Session> session, const Door& door, const ViewOptions& options);

}  // namespace viz
