#include "tools/parallel/openmp/omp/outputs.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <cmath>
#include <cstdlib>
#include <iterator>
#include <list>
#include <sstream>

#include "tools/host/report/screen.hpp"
#include "tools/host/report/words.hpp"

namespace sim::programs::openmp {

namespace {

// The order of a reduction changes the rounding of its sum. These bounds allow for `float`.
constexpr double kRelativeRounding = 1e-5;
constexpr double kAbsoluteRounding = 1e-9;
constexpr double kExactInFloat = 1 << 24;

enum class Likeness : std::uint8_t { equal, rounded, near_zero, different };

struct Comparison {
  Likeness likeness = Likeness::equal;
  std::string first{};  ///< the first words that differ so much
  std::string second{};
};

/// Which stack or block a thread gets depends on the schedule.
bool is_address(std::string_view number) { return number.size() == 14 && (number.starts_with("0x5") || number.starts_with("0x7")); }

bool is_real(std::string_view number) { return !number.starts_with("0x") && number.find_first_of(".eE") != std::string_view::npos; }

bool begins_number(const char* text) { return std::isdigit(static_cast<unsigned char>(text[*text == '-' ? 1 : 0])) != 0; }

Likeness compare_numbers(std::string_view a, std::string_view b, double x, double y) {
  if (a == b || (is_address(a) && is_address(b))) return Likeness::equal;
  const auto is_exact = [](double it) { return it == std::floor(it) && std::abs(it) <= kExactInFloat; };
  if ((!is_real(a) && !is_real(b)) || (x != y && is_exact(x) && is_exact(y))) return Likeness::different;
  if (std::abs(x - y) <= kRelativeRounding * std::max(std::abs(x), std::abs(y))) return Likeness::rounded;
  // A residual has no digit that repeats. Its text does not tell it from a small quantity, so the report shows both numbers.
  return std::abs(x - y) <= kAbsoluteRounding ? Likeness::near_zero : Likeness::different;
}

Likeness compare_words(const std::string& first, const std::string& second) {
  Likeness out = Likeness::equal;
  const char* a = first.c_str();
  const char* b = second.c_str();
  while (a != first.c_str() + first.size() && b != second.c_str() + second.size()) {
    if (!begins_number(a) || !begins_number(b)) {
      if (*a++ != *b++) return Likeness::different;
      continue;
    }
    char* after_a = nullptr;
    char* after_b = nullptr;
    const double x = std::strtod(a, &after_a);
    const double y = std::strtod(b, &after_b);
    out = std::max(out, compare_numbers({a, after_a}, {b, after_b}, x, y));
    a = after_a;
    b = after_b;
  }
  return a == first.c_str() + first.size() && b == second.c_str() + second.size() ? out : Likeness::different;
}

std::vector<std::string> words_in(const std::string& text) {
  std::istringstream stream(text);
  return {std::istream_iterator<std::string>(stream), {}};
}

Comparison compare_in_order(const std::string& first, const std::string& second) {
  if (first == second) return {};
  std::vector<std::string> a = words_in(first);
  std::vector<std::string> b = words_in(second);
  const std::size_t count = std::max(a.size(), b.size());
  a.resize(count);
  b.resize(count);
  Comparison out;
  for (std::size_t i = 0; i < count; ++i) {
    const Likeness likeness = compare_words(a[i], b[i]);
    if (likeness > out.likeness) out = {.likeness = likeness, .first = a[i], .second = b[i]};
    if (likeness == Likeness::different) break;
  }
  return out;
}

/// The lines of a text, without blank ones. They are also cut at these offsets.
std::vector<std::string> split_lines(std::string_view text, const std::vector<std::uint64_t>& cuts = {}) {
  std::vector<bool> is_cut(text.size() + 1);
  for (const std::uint64_t cut : cuts) is_cut[std::min<std::uint64_t>(cut, text.size())] = true;
  std::vector<std::string> lines;
  std::size_t begin = 0;
  for (std::size_t end = 1; end <= text.size(); ++end) {
    if (end < text.size() && text[end - 1] != '\n' && !is_cut[end]) continue;
    const std::string_view line = text.substr(begin, end - begin);
    if (line.find_first_not_of(" \t\r\n") != std::string_view::npos) lines.emplace_back(line);
    begin = end;
  }
  return lines;
}

/// The line without its addresses and real numbers, which may differ in lines that count as the same.
std::string exact_part(const std::string& line) {
  std::string out;
  for (const char* next = line.c_str(); next != line.c_str() + line.size();) {
    if (!begins_number(next)) {
      out += *next++;
      continue;
    }
    char* end = nullptr;
    static_cast<void>(std::strtod(next, &end));
    const std::string_view number(next, end);
    if (!is_address(number) && !is_real(number)) out += number;
    next = end;
  }
  return out;
}

/// The lines that `others` lacks, in an order in which two outputs have their similar lines at about the same place. Both are
/// sorted.
std::list<std::string> lines_only_in(const std::vector<std::string>& lines, const std::vector<std::string>& others) {
  std::vector<std::string> only;
  std::ranges::set_difference(lines, others, std::back_inserter(only));
  std::multimap<std::string, std::string> by_exact_part;
  for (const std::string& line : only) by_exact_part.emplace(exact_part(line), line);
  std::list<std::string> out;
  for (auto& entry : by_exact_part) out.push_back(std::move(entry.second));
  return out;
}

/// Each line needs a partner of its own.
Comparison compare_in_any_order(std::vector<std::string> first, std::vector<std::string> second) {
  std::ranges::sort(first);
  std::ranges::sort(second);
  std::list<std::string> unmatched = lines_only_in(second, first);
  Comparison out;
  for (const std::string& line : lines_only_in(first, second)) {
    const auto is_partner = [&](const std::string& other) { return compare_in_order(line, other).likeness != Likeness::different; };
    const auto partner = std::ranges::find_if(unmatched, is_partner);
    if (partner == unmatched.end()) return compare_in_order(line, unmatched.empty() ? "" : unmatched.front());
    Comparison pair = compare_in_order(line, *partner);
    if (pair.likeness > out.likeness) out = std::move(pair);
    unmatched.erase(partner);
  }
  return unmatched.empty() ? out : compare_in_order("", unmatched.front());
}

bool has_mixed_line(const Printout& output) {
  const auto is_within_line = [&](std::uint64_t turn) {
    return turn > 0 && turn <= output.text.size() && output.text[turn - 1] != '\n';
  };
  return std::ranges::any_of(output.turns, is_within_line);
}

// Threads that print a line with several calls may print into each other's lines. What each call prints stays whole.
Comparison compare_outputs(const Printout& first, const Printout& second) {
  if (first.text == second.text || (!first.in_parallel && !second.in_parallel)) return compare_in_order(first.text, second.text);
  Comparison of_lines = compare_in_any_order(split_lines(first.text), split_lines(second.text));
  if (of_lines.likeness != Likeness::different || (!has_mixed_line(first) && !has_mixed_line(second))) return of_lines;
  return compare_in_any_order(split_lines(first.text, first.pieces), split_lines(second.text, second.pieces));
}

/// Whether the same calls in another order may be all that differs, for lack of their pieces.
bool may_be_mixed_lines(const Printout& first, const Printout& second) {
  const auto has_unknown_pieces = [](const Printout& output) { return output.in_parallel && output.pieces_lost; };
  if (!has_unknown_pieces(first) && !has_unknown_pieces(second)) return false;
  const auto sorted = [](auto parts) {
    std::ranges::sort(parts);
    return parts;
  };
  if (sorted(first.text) == sorted(second.text)) return true;
  return compare_in_any_order(words_in(first.text), words_in(second.text)).likeness != Likeness::different;
}

std::string shown_word(const std::string& word) { return word.empty() ? "nothing" : '"' + cli::clipped(word, 40) + '"'; }

std::optional<check::Caveat> rounding_caveat(const Comparison& comparison) {
  if (comparison.likeness == Likeness::rounded)
    return check::Caveat{.what = "printed numbers that agree in five digits differ only by rounding"};
  if (comparison.likeness != Likeness::near_zero) return std::nullopt;
  return check::Caveat{.what = "printed numbers within 1e-9 of each other differ only by rounding",
                       .why = fmt::format("two seeds print {} and {}. If that difference matters, print them in a smaller unit",
                                          shown_word(comparison.first), shown_word(comparison.second))};
}

}  // namespace

std::optional<check::Caveat> assumed_rounding(const std::string& first, const std::string& second) {
  return rounding_caveat(compare_in_order(first, second));
}

void add_seed_caveats(check::Caveats& all, check::Caveats seed) {
  std::erase_if(seed.assumed, [&](const check::Caveat& caveat) {
    return std::ranges::count(all.assumed, caveat.what, &check::Caveat::what) > 0;
  });
  all.add(seed);
}

std::optional<Printout> Outputs::output_of(std::uint64_t seed, Rerun how) {
  setup_.counted_clock = how.counted_clock;
  setup_.fixed_addresses = !how.random_addresses;
  const Result<Outcome> again = run(binary_, setup_, seed);
  if (!again || again->finding) return std::nullopt;
  return Printout(*again);
}

void Outputs::judge(Outcome& run) {
  if (run.finding) return;
  Printout output(run);
  const auto [found, fresh] =
      firsts_.try_emplace(run.team, First{.seed = run.seed, .output = output, .untimed = {}, .repeats = {}});
  if (fresh) return;
  First& first = found->second;
  const auto give_up = [&](const char* why) {
    run.caveats.add_not_checked({.what = "whether all seeds print the same", .why = why});
  };
  Comparison it = compare_outputs(first.output, output);
  const bool timed = it.likeness == Likeness::different && run.reads_clock;
  if (timed) {
    if (!first.untimed) first.untimed = output_of(first.seed, {.counted_clock = true});
    std::optional<Printout> untimed = first.untimed ? output_of(run.seed, {.counted_clock = true}) : std::nullopt;
    if (!untimed) return give_up("the program reads a clock, and fails with one that is the same in all seeds");
    output = *std::move(untimed);
    it = compare_outputs(*first.untimed, output);
  }
  const Printout& expected = timed ? *first.untimed : first.output;
  if (const auto rounding = rounding_caveat(it)) run.caveats.add_assumed(*rounding);
  if (it.likeness != Likeness::different) return;
  if (may_be_mixed_lines(expected, output))
    return give_up("lines differ, but threads may only have printed into each other's lines, with calls that were not all seen");
  if (!first.repeats) {
    const std::optional<Printout> again = output_of(first.seed, {.counted_clock = timed, .random_addresses = true});
    first.repeats = again && compare_in_order(expected.text, again->text).likeness == Likeness::equal;
  }
  if (!*first.repeats) return give_up("two runs of one seed print different things, such as a process id or a random number");
  run.add(Finding{.kind = "output",
                  .text = fmt::format("with {} threads, seed {} prints {} where seed {} prints {}. If the output may depend on the "
                                      "schedule, add --outputs-may-differ",
                                      run.team, run.seed, shown_word(it.second), first.seed, shown_word(it.first))});
}

}  // namespace sim::programs::openmp
