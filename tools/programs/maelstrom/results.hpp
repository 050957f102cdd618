// What `simulate maelstrom test` learns from a run, and the forms in which it gives that out.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "sim/fault/left_out.hpp"
#include "sim/scenario/run.hpp"
#include "tools/programs/maelstrom/ledger.hpp"

namespace sim::cli {

struct MaelstromResults {
  maelstrom::Load load{};
  Report report{};
  maelstrom::Ledger ledger{};
  std::uint64_t client_messages = 0;  ///< from or to a client, also those of the setup
  std::uint64_t server_messages = 0;
  std::map<std::string, std::string> logs{};  ///< by node
  bool complete_final_reads = true;           ///< as in Config
  std::string stricter{};                     ///< a sentence, if Maelstrom would let the violation pass and its own does not say so
  std::optional<Duration> later_start{};      ///< clients began before all nodes had answered init, and should begin then
  bool exact_elements = true;                 ///< as in Config
  std::vector<LeftOut> left_out{};
};

/// The figures under Maelstrom's names.
Value maelstrom_figures(const MaelstromResults& results);
/// The lines of the report that show them.
std::string maelstrom_figures_text(const MaelstromResults& results);
/// A label and a text, wrapped as in all reports. Line breaks in the text stay.
std::string maelstrom_line(std::string_view label, std::string_view text);

/// The files history.edn, history.txt and results.edn.
std::string history_edn(const MaelstromResults& results);
std::string history_txt(const MaelstromResults& results);
std::string results_edn(const Value& figures);

}  // namespace sim::cli
