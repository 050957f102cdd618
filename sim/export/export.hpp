// Export: writes a timeline as a file for another tool.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/trace/timeline.hpp"

namespace sim {

/// The formats of an export.
enum class ExportFormat : std::uint8_t {
  perfetto,  ///< Chrome's trace event JSON, for ui.perfetto.dev and chrome://tracing
  shiviz,    ///< a log with exact vector clocks, for bestchai.bitbucket.io/shiviz
  mermaid,   ///< a sequence diagram, for Markdown
  svg,       ///< a space-time diagram
  html,      ///< one self-contained page with the claims and a diagram that reacts to the pointer
  csv,       ///< one event, message or note per line, for spreadsheets and data frames
  pcap,      ///< the packets of real servers as pcapng, for Wireshark
};
SIM_DESCRIBE_ENUM(ExportFormat, perfetto, shiviz, mermaid, svg, html, csv, pcap)

/// The part of a timeline to write.
struct ExportOptions {
  Time from{};                          ///< start of the range
  Time to = Time::max();                ///< end of the range
  std::vector<std::uint32_t> nodes{};   ///< only these nodes; empty: all
  std::optional<std::uint64_t> most{};  ///< maximum number of events; default: usual_limit()
  bool embed = false;                   ///< html: for a small frame in another page, with the diagram first
};

/// The default for the maximum number of events. It depends on the programs that read the format. 0: no limit.
std::uint64_t usual_limit(ExportFormat format);

/// Writes a timeline, piece by piece. Returns a notice about omitted parts, in one sentence. Empty: nothing was omitted. All
/// formats except csv, shiviz and pcap also contain the notice.
std::string export_timeline(const Timeline& timeline, ExportFormat format, const ExportOptions& options,
                            const std::function<void(std::string_view)>& out);

}  // namespace sim
