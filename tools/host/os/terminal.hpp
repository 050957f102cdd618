// Terminal: output for people, with colours if they are wanted, and readable numbers.
#pragma once

#include <condition_variable>
#include <cstdint>
#include <mutex>
#include <span>
#include <string>
#include <string_view>
#include <thread>

#include "sim/core/numerals.hpp"
#include "sim/core/time.hpp"

namespace sim::cli {

/// The values of `--color`.
enum class Color { automatic, always, never };

/// Decides once for all of stdout: `automatic` colours a terminal unless NO_COLOR is set.
void set_color(Color color);

std::string red(std::string_view text);
std::string green(std::string_view text);
std::string yellow(std::string_view text);
std::string bold(std::string_view text);
std::string faint(std::string_view text);

/// The width of the terminal: COLUMNS if that is set, or else what stdout has. 80 for a file or a pipe.
std::size_t terminal_columns();
/// How many columns a line of text takes when it is printed. Colours take none, and wide characters two.
std::size_t columns_of(std::string_view text);

/// How much a second: "3.2", "1,234".
std::string rate(double a_second);
/// `n` of `top` as one of eight bars. A dot means zero.
std::string_view bar(std::uint64_t n, std::uint64_t top);
/// Numbers over time as one line of at most 50 bars, with the maximum after it: "▁▃█▇..▂  at most 12". A dot means zero. In a
/// longer series, each bar is the mean of several numbers. The highest bar stands for the maximum, or for `top` if this is more.
std::string series_text(std::span<const std::uint64_t> numbers, std::uint64_t top = 0);
/// A duration to three digits, for tables: "12.3ms".
std::string brief(Duration d);
/// Breaks text at spaces into lines of at most `width`. Each line after the first is indented by `indent` spaces. The first line
/// is meant to follow `before` other characters.
std::string wrapped(std::string_view text, std::size_t width, std::size_t indent, std::size_t before = 0);
/// The same for the message of a violation. Each line of it that begins with two spaces is a quotation, and stays a line.
std::string wrapped_message(std::string_view text, std::size_t width, std::size_t indent);

/// A line on stderr with the progress of long work. It appears only on a terminal and only after a second. It changes ten times
/// per second.
class Progress {
 public:
  Progress();
  ~Progress();
  Progress(const Progress&) = delete;
  Progress& operator=(const Progress&) = delete;
  /// `done` of `all` (in any unit), and the amount of work for the rate ("events"). `note` is at the end of the line.
  void show(double done, double all, std::uint64_t worked, std::string_view unit, std::string_view note = {});
  /// The same for work of unknown size. `text` describes the progress in less than a line.
  void say(std::string_view text);

 private:
  bool due();

  bool wanted_;
  double begun_;
  double shown_ = 0;
  bool visible_ = false;
};

/// While this object exists, a line on stderr tells the current task and its duration, by the rules of Progress. Use it for work
/// without a known progress. A separate thread writes the line.
class Waiting {
 public:
  explicit Waiting(std::string what);
  ~Waiting();
  Waiting(const Waiting&) = delete;
  Waiting& operator=(const Waiting&) = delete;

 private:
  std::string what_;
  std::mutex mutex_;
  std::condition_variable over_;
  bool done_ = false;
  std::thread thread_;  // not running if nobody sees the line
};

/// Seconds of the wall clock since some fixed point.
double wall_seconds();
/// Seconds of processor time that this thread has used.
double processor_seconds();

/// The share of the time from `begun` to `until` that is over at `now`, in thousandths.
std::uint64_t used_share(double now, double begun, double until);

/// Text that is safe on a terminal. A control character becomes "\\u001b", and a byte that is not UTF-8 becomes U+FFFD. Line
/// breaks, tabs and the colours above stay. JSON keeps its meaning.
std::string visible(std::string_view text);
/// Writes visible() text to stdout. A write that fails (a full disk) ends the program with a sentence and exit code 2.
void print(std::string_view text);
/// Writes a line of visible() text to stderr. If it is very long, only its beginning and its end.
void complain(std::string_view text);

}  // namespace sim::cli
