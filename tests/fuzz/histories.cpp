// Fuzzes the readers of histories (libFuzzer). Any bytes are read, or refused with a place, in pieces as well as in one. Every
// history that was read can be judged within a small budget. The first byte of an input selects the format.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>
#include <utility>

#include "sim/consistency/question.hpp"
#include "sim/history/examine.hpp"
#include "sim/history/explain/picture.hpp"
#include "sim/history/formats/formats.hpp"
#include "tests/unit/pieces.hpp"

namespace {

using namespace sim::check;

void demand(bool holds) {
  if (!holds) std::abort();
}

void judge_small(Reading reading) {
  if (size(reading.recorded) > 24) return;
  const auto examined =
      examine(std::move(reading), {.limits = {.steps = 20'000, .bytes = std::size_t{4} << 20U, .core_steps = 2'000}});
  if (!examined.ok()) return;
  const History history = to_history(examined->recorded);
  demand(history.operations.size() == size(examined->recorded));
  const Judgement* judged = &examined->judgement;
  demand((judged->verdict == Verdict::invalid) <= !judged->explanation.empty());
  for (const std::size_t i : judged->core) demand(i < history.operations.size());
  for (const std::size_t i : judged->order) demand(i < history.operations.size());
  (void)to_svg(lay_out(history, *judged, "fuzzed"));
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size < 2) return 0;
  const auto formats = all_formats();
  const Format format = formats[data[0] % formats.size()];
  const std::string_view text(reinterpret_cast<const char*>(data) + 1, size - 1);
  (void)recognize(text);
  formats::Window whole(text);
  auto recorded = read_history(format, whole);
  Pieces pieces(text, 1 + data[0] / formats.size());
  formats::Window window(pieces);
  const auto again = read_history(format, window);
  demand(recorded.ok() == again.ok());
  if (!recorded.ok()) {
    demand(recorded.error() == again.error());
    demand(recorded.error().where.starts_with("line "));
    return 0;
  }
  judge_small(*std::move(recorded));
  return 0;
}
