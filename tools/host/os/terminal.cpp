#include "tools/host/os/terminal.hpp"

#include <fmt/format.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <charconv>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <vector>

#include "sim/core/numerals.hpp"
#include "sim/core/utf8.hpp"
#include "tools/host/os/launcher.hpp"

namespace sim::cli {

namespace {

#ifdef __EMSCRIPTEN__
constexpr bool kHasThreads = false;  // in a browser they need HTTP headers that static hosts cannot send
#else
constexpr bool kHasThreads = true;
#endif

bool g_colored = false;  // for the stdout of this process; set once before any output

/// Begins a colour within text. UTF-8 never contains this byte. So no text from a file can be taken for a colour.
constexpr char kMark = '\xff';

/// The terminal's code for the colour with that letter. Empty: there is none.
std::string_view code_of(char color) {
  switch (color) {
    case 'r': return "\x1b[1;31m";
    case 'g': return "\x1b[32m";
    case 'y': return "\x1b[33m";
    case 'b': return "\x1b[1m";
    case 'f': return "\x1b[2m";
    case '0': return "\x1b[0m";
    default: return {};
  }
}

std::string colored(char color, std::string_view text) {
  if (!g_colored) return std::string(text);
  return std::string{kMark, color} + std::string(text) + std::string{kMark, '0'};
}

bool is_plain(char c) { return c == '\n' || (c >= ' ' && c <= '~'); }

/// Writes to stderr. If this fails, there is no other way to report it.
void write_error(const std::string& text) { std::fputs(text.c_str(), stderr); }

/// A duration in a short form: "12 s", "5 min", "2.5 h".
std::string roughly(double seconds) {
  if (seconds < 120) return fmt::format("{:.0f} s", seconds);
  if (seconds < 7200) return fmt::format("{:.0f} min", seconds / 60);
  return fmt::format("{:.1f} h", seconds / 3600);
}

}  // namespace

void set_color(Color color) {
  const char* no_color = std::getenv("NO_COLOR");
  // mpirun gives a terminal to its processes, even if their output goes to a file
  const bool terminal = isatty(STDOUT_FILENO) != 0 && mpi_processes() == 0;
  const bool wanted = terminal && (no_color == nullptr || *no_color == '\0');
  g_colored = color == Color::always || (color == Color::automatic && wanted);
}

std::string red(std::string_view text) { return colored('r', text); }
std::string green(std::string_view text) { return colored('g', text); }
std::string yellow(std::string_view text) { return colored('y', text); }
std::string bold(std::string_view text) { return colored('b', text); }
std::string faint(std::string_view text) { return colored('f', text); }

std::size_t terminal_columns() {
  constexpr std::size_t usual = 80;
  const char* variable = std::getenv("COLUMNS");
  const std::string_view wanted = variable == nullptr ? "" : variable;
  std::size_t columns = 0;
  const auto parsed = std::from_chars(wanted.data(), wanted.data() + wanted.size(), columns);
  if (columns > 0 && parsed.ptr == wanted.data() + wanted.size()) return columns;
  winsize window{};
  const bool known = ioctl(STDOUT_FILENO, TIOCGWINSZ, &window) == 0 && window.ws_col > 0;
  return known ? window.ws_col : usual;
}

std::size_t columns_of(std::string_view text) {
  std::string plain = visible(text);
  // visible() lets no sequence pass but colours, and these end with an m.
  for (std::size_t at = 0; (at = plain.find('\x1b', at)) != std::string::npos;) plain.erase(at, plain.find('m', at) + 1 - at);
  // fmt knows which characters are wide, and tells it by the blanks that it adds.
  const std::size_t room = 2 * plain.size() + 1;
  const std::size_t blanks = fmt::formatted_size("{:<{}}", plain, room) - plain.size();
  return room - blanks;
}

std::string rate(double a_second) {
  return a_second < 10 ? fmt::format("{:.1f}", a_second) : grouped(static_cast<std::uint64_t>(a_second));
}

std::string_view bar(std::uint64_t n, std::uint64_t top) {
  constexpr std::array<std::string_view, 8> bars{"▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"};
  return n == 0 ? "." : bars[(n * bars.size() - 1) / top];
}

std::string series_text(std::span<const std::uint64_t> numbers, std::uint64_t top) {
  constexpr std::size_t most = 50;
  const std::size_t columns = std::min(most, numbers.size());
  std::vector<std::uint64_t> means;
  for (std::size_t i = 0; i < columns; ++i) {
    const std::size_t begin = i * numbers.size() / columns;
    const std::size_t end = (i + 1) * numbers.size() / columns;
    std::uint64_t sum = 0;
    for (std::size_t k = begin; k < end; ++k) sum += numbers[k];
    means.push_back(sum / (end - begin));
  }
  const std::uint64_t most_here = means.empty() ? 0 : *std::max_element(means.begin(), means.end());
  std::string out;
  for (const std::uint64_t n : means) out += bar(n, std::max(top, most_here));
  return out + "  at most " + grouped(most_here);
}

std::string brief(Duration d) {
  struct Unit {
    std::int64_t ns;
    const char* name;
  };
  constexpr std::array<Unit, 3> units{{{1'000'000'000, "s"}, {1'000'000, "ms"}, {1'000, "us"}}};
  if (d >= 999'500_ms) return fmt::format("{:.0f}s", static_cast<double>(d.ns) / 1e9);  // three digits would need an exponent
  for (const Unit& unit : units) {
    if (d.ns * 2000 >= unit.ns * 1999)
      return fmt::format("{:.3g}{}", static_cast<double>(d.ns) / static_cast<double>(unit.ns), unit.name);
  }
  return fmt::format("{}ns", d.ns);
}

std::string wrapped(std::string_view text, std::size_t width, std::size_t indent, std::size_t before) {
  std::string out;
  std::size_t column = before;
  bool first = true;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find_first_of(" \n"), text.size());
    const std::string_view word = text.substr(0, end);
    if (!first && column + 1 + word.size() > width) {
      out += '\n' + std::string(indent, ' ');
      column = indent;
    } else if (!first) {
      out += ' ';
      ++column;
    }
    first = false;
    out += word;
    column += word.size();
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return out;
}

std::string wrapped_message(std::string_view text, std::size_t width, std::size_t indent) {
  constexpr std::string_view quotation = "\n  ";
  std::size_t end = std::min(text.find(quotation), text.size());
  std::string out = wrapped(text.substr(0, end), width, indent);
  while (end < text.size()) {
    const std::size_t begin = end + quotation.size();
    end = std::min(text.find(quotation, begin), text.size());
    out.append("\n").append(indent + 2, ' ').append(text.substr(begin, end - begin));
  }
  return out;
}

double wall_seconds() { return std::chrono::duration<double>(std::chrono::steady_clock::now().time_since_epoch()).count(); }

double processor_seconds() {
  timespec used{};
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &used);
  return static_cast<double>(used.tv_sec) + static_cast<double>(used.tv_nsec) / 1e9;
}

std::uint64_t used_share(double now, double begun, double until) {
  constexpr double whole = 1000;
  return now >= until ? static_cast<std::uint64_t>(whole) : static_cast<std::uint64_t>(whole * (now - begun) / (until - begun));
}

Progress::Progress() : wanted_(isatty(STDERR_FILENO) != 0), begun_(wall_seconds()) {}

Progress::~Progress() {
  if (visible_) write_error("\r\x1b[K");
}

bool Progress::due() {
  if (!wanted_) return false;
  const double now = wall_seconds();
  if (now - begun_ < 1 || now - shown_ < 0.1) return false;
  shown_ = now;
  visible_ = true;
  return true;
}

void Progress::say(std::string_view text) {
  if (due()) write_error("\r" + visible(text) + "\x1b[K");
}

void Progress::show(double done, double all, std::uint64_t worked, std::string_view unit, std::string_view note) {
  if (!due()) return;
  const double spent = shown_ - begun_;
  const double part = all > 0 ? std::min(done / all, 1.0) : 0;
  const double left = part > 0 ? spent * (1 - part) / part : 0;
  const std::string text =
      fmt::format("{:3.0f}%  {} {} a second, {} left{}{}", part * 100, rate(static_cast<double>(worked) / spent), unit,
                  roughly(left), note.empty() ? "" : ", ", note);
  const std::size_t width = text.size() < 50 ? 24 : 8;  // a wrapped line could not be overwritten
  const std::string bar(static_cast<std::size_t>(part * static_cast<double>(width)), '#');
  write_error(fmt::format("\r[{:<{}}] {}\x1b[K", bar, width, text));
}

Waiting::Waiting(std::string what) : what_(std::move(what)) {
  if (!kHasThreads || isatty(STDERR_FILENO) == 0) return;
  thread_ = std::thread([this] {
    Progress progress;
    const double begun = wall_seconds();
    std::unique_lock lock(mutex_);
    while (!over_.wait_for(lock, std::chrono::milliseconds(200), [this] { return done_; }))
      progress.say(fmt::format("{}, {:.0f} s", what_, wall_seconds() - begun));
  });
}

Waiting::~Waiting() {
  if (!thread_.joinable()) return;
  {
    const std::lock_guard lock(mutex_);
    done_ = true;
  }
  over_.notify_one();
  thread_.join();
}

std::string visible(std::string_view text) {
  std::string out;
  out.reserve(text.size());
  while (!text.empty()) {
    const auto plain = static_cast<std::size_t>(std::find_if_not(text.begin(), text.end(), is_plain) - text.begin());
    out += text.substr(0, plain);
    text.remove_prefix(plain);
    if (text.empty()) break;
    if (const std::string_view code = text.size() > 1 && text[0] == kMark ? code_of(text[1]) : ""; g_colored && !code.empty()) {
      out += code;
      text.remove_prefix(2);
      continue;
    }
    const bool line_end = text.starts_with("\r\n");
    const char32_t letter = exports::take_code(text);
    const bool control = letter < 0x20U || (letter >= 0x7FU && letter < 0xA0U);
    if (control && letter != U'\t' && !line_end) {
      out += fmt::format("\\u{:04x}", static_cast<std::uint32_t>(letter));
    } else {
      exports::append_code(out, letter);
    }
  }
  return out;
}

void print(std::string_view text) {
  const std::string shown = visible(text);
  if (std::fwrite(shown.data(), 1, shown.size(), stdout) == shown.size() && std::fflush(stdout) == 0) return;
  complain(fmt::format("standard output: cannot write it: {}", std::strerror(errno)));
  std::exit(2);
}

void complain(std::string_view text) {
  constexpr std::size_t most = 4000;  // a file may have a name of a megabyte, and its middle is not useful
  if (text.size() <= most) return write_error(visible(text) + "\n");
  const auto within = [](char c) { return (static_cast<unsigned char>(c) & 0xC0U) == 0x80U; };  // inside a UTF-8 character
  std::size_t head = most / 2;
  std::size_t tail = text.size() - most / 2;
  while (head > 0 && within(text[head])) --head;
  while (tail < text.size() && within(text[tail])) ++tail;
  write_error(visible(text.substr(0, head)) + " ... " + visible(text.substr(tail)) + "\n");
}

}  // namespace sim::cli
