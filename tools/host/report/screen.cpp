#include "tools/host/report/screen.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "tools/host/os/terminal.hpp"
#include "tools/host/report/junit.hpp"

namespace sim::cli {

namespace {

std::string part_text(const ScreenPart& part, std::size_t shown) {
  std::string out;
  for (std::size_t i = 0; i < shown; ++i) out += part.items[i];
  if (part.counted && shown < part.items.size())
    out += fmt::format("{:{}}... and {} more\n", "", kLabelColumns, grouped(part.items.size() - shown));
  return out;
}

std::string parts_text(const std::vector<ScreenPart>& parts, const std::vector<std::size_t>& shown) {
  std::string out;
  for (std::size_t i = 0; i < parts.size(); ++i) out += part_text(parts[i], shown[i]);
  return out;
}

/// The first `columns` characters of UTF-8.
std::string_view first_columns(std::string_view text, std::size_t columns) {
  for (std::size_t at = 0; at < text.size(); ++at) {
    if ((static_cast<unsigned char>(text[at]) & 0xC0U) != 0x80 && columns-- == 0) return text.substr(0, at);
  }
  return text;
}

std::string counts_text(const std::vector<ClaimCounts::As>& results) {
  using enum ClaimCounts::As;
  const auto in = [&](ClaimCounts::As result) { return std::count(results.begin(), results.end(), result); };
  std::string out;
  const auto add = [&](ClaimCounts::As result, std::string_view words, std::string (*colour)(std::string_view)) {
    if (in(result) > 0) out += ", " + colour(fmt::format("{} {}", in(result), words));
  };
  add(violated, "violated", red);
  add(known, "known to fail", yellow);
  add(undecided, "undecided", yellow);
  add(holds, in(holds) == 1 ? "holds" : "hold", green);
  add(not_judged, "not judged", yellow);
  if (const auto all = in(reached) + in(not_reached); all > 0)
    out += fmt::format(", {} of {} coverage goals met", in(reached), all);
  return out.substr(2);
}

}  // namespace

std::size_t lines_in(std::string_view text) { return static_cast<std::size_t>(std::count(text.begin(), text.end(), '\n')); }

std::string labelled_lines(std::string_view label, std::string_view text) {
  return fmt::format("{:<{}}{}\n", label, kLabelColumns, wrapped(text, kScreenColumns, kLabelColumns, kLabelColumns));
}

std::string fitted(const std::vector<ScreenPart>& parts) {
  std::vector<std::size_t> shown;
  shown.reserve(parts.size());
  for (const ScreenPart& part : parts) shown.push_back(std::min(part.least, part.items.size()));
  std::string out = parts_text(parts, shown);
  for (bool grew = true; grew;) {
    grew = false;
    for (std::size_t i = 0; i < parts.size(); ++i) {
      if (shown[i] == parts[i].items.size()) continue;
      ++shown[i];
      std::string longer = parts_text(parts, shown);
      if (lines_in(longer) > std::max(kScreenLines, lines_in(out))) {
        --shown[i];
        continue;
      }
      out = std::move(longer);
      grew = true;
    }
  }
  return out;
}

std::string clipped(std::string_view text, std::size_t columns) {
  std::string out(text);
  if (first_columns(text, columns).size() < text.size()) {
    std::string_view kept = first_columns(text, std::max<std::size_t>(columns, 4) - 3);
    const std::size_t blank = kept.rfind(' ');
    if (blank != std::string_view::npos && blank >= kept.size() / 2) kept = kept.substr(0, blank + 1);
    out = std::string(kept) + "...";
  }
  std::replace(out.begin(), out.end(), '\n', ' ');
  return out;
}

std::string clipped_lines(std::string_view text, std::size_t lines, std::size_t indent) {
  const std::size_t columns = kScreenColumns - indent;
  const std::string all = wrapped(text, columns, 0);
  std::string out;
  for (std::string_view rest = all; !rest.empty() && lines > 0;) {
    const std::size_t end = --lines == 0 ? rest.size() : std::min(rest.find('\n'), rest.size());
    out += std::string(out.empty() ? 0 : indent, ' ') + clipped(rest.substr(0, end), columns) + "\n";
    rest.remove_prefix(std::min(end + 1, rest.size()));
  }
  return out;
}

void ClaimCounts::add(std::string_view claim, As result) {
  constexpr std::size_t most = 12;
  std::string_view system = is_test_case(claim) ? "cases" : claim.substr(0, claim.rfind('.'));
  const auto find = [&] { return std::find_if(rows_.begin(), rows_.end(), [&](const Row& row) { return row.system == system; }); };
  if (rows_.size() >= most && find() == rows_.end()) system = "others";
  if (find() == rows_.end()) rows_.push_back({std::string(system), {}});
  find()->results.push_back(result);
}

std::string ClaimCounts::text() const {
  if (rows_.empty()) return "claims     none\n";
  constexpr std::size_t widest = 20;
  std::size_t wide = 0;
  for (const Row& row : rows_) wide = std::max(wide, std::min(row.system.size(), widest));
  std::string out;
  for (const Row& row : rows_) {
    out += fmt::format("{:<{}}{:<{}}  {}\n", out.empty() ? "claims" : "", kLabelColumns, clipped(row.system, widest), wide,
                       counts_text(row.results));
  }
  return out;
}

}  // namespace sim::cli
