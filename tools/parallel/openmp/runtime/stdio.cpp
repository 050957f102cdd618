// The functions of input and output whose accesses depend on a format or on their result (imports.hpp).
#include <unistd.h>

#include <cstdarg>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <string_view>

#include "tools/parallel/openmp/runtime/files.hpp"
#include "tools/parallel/openmp/runtime/imports.hpp"
#include "tools/parallel/openmp/runtime/memory.hpp"
#include "tools/parallel/openmp/runtime/pieces.hpp"
#include "tools/parallel/openmp/runtime/team.hpp"

namespace omp {

namespace {

/// What follows a % in a format, such as "-5.2" and 'f'.
struct Conversion {
  std::string_view options;
  char letter = '\0';  ///< 0: the format has ended, or it numbers its arguments

  bool has(char option) const { return options.find(option) != std::string_view::npos; }
  bool among(std::string_view letters) const { return letters.find(letter) != std::string_view::npos; }
};

Conversion next_conversion(const char*& format, const char* options) {
  for (;;) {
    const char* begin = std::strchr(format, '%');
    if (begin == nullptr) return {};
    ++begin;
    const Conversion it{.options = {begin, std::strspn(begin, options)}, .letter = begin[std::strspn(begin, options)]};
    if (it.letter == '\0' || it.letter == '$') return {};
    format = begin + it.options.size() + 1;
    if (it.letter != '%') return it;
  }
}

/// The texts that printf reads.
void check_printed(const char* format, va_list arguments, std::uintptr_t pc) {
  if (active_teams == 0 && host == nullptr) return;
  va_list rest;
  va_copy(rest, arguments);
  for (Conversion it; (it = next_conversion(format, "0123456789-+ #'I.*hlLqjzt")).letter != '\0';) {
    const std::size_t point = it.options.find('.');
    long most = point == std::string_view::npos ? -1 : std::strtol(&it.options[point] + 1, nullptr, 10);
    for (std::size_t i = 0; i < it.options.size(); ++i) {
      const int given = it.options[i] == '*' ? va_arg(rest, int) : 0;
      if (it.options[i] == '*' && i > point) most = given;
    }
    if (it.among("aAeEfFgG") && it.has('L')) {
      [[maybe_unused]] const auto skipped = va_arg(rest, long double);
    } else if (it.among("aAeEfFgG")) {
      static_cast<void>(va_arg(rest, double));
    } else if (it.letter != 'm') {
      const char* text = va_arg(rest, const char*);  // an integer takes the same room
      if (it.letter == 'n') check(text, 1, kWrite, pc);
      if (it.letter == 's' && !it.has('l') && text != nullptr)
        check(text, most < 0 ? std::strlen(text) + 1 : strnlen(text, static_cast<std::size_t>(most)), kRead, pc);
    }
  }
  va_end(rest);
}

std::size_t scanned_bytes(const Conversion& it, const char* to) {
  if (it.has('m') || it.letter == 'p') return sizeof(void*);
  if (it.among("s[")) return std::strlen(to) + 1;
  if (it.letter == 'c') return std::max<std::size_t>(std::strtoul(it.options.data(), nullptr, 10), 1);
  if (it.has('h')) return it.options.ends_with("hh") ? 1 : 2;
  return it.options.find_first_of("lLqjzt") == std::string_view::npos ? 4 : 8;
}

/// What scanf has written, if it has assigned `count` items.
void check_scanned(const char* format, va_list arguments, int count, std::uintptr_t pc) {
  for (Conversion it; (it = next_conversion(format, "0123456789*'mhlLqjzt")).letter != '\0';) {
    if (it.letter == '[') {
      format += *format == '^' ? 1 : 0;
      format += *format == ']' ? 1 : 0;
      format += std::strcspn(format, "]");
    }
    if (it.has('*')) continue;
    if (it.letter != 'n' && count-- <= 0) return;
    const char* to = va_arg(arguments, const char*);
    check(to, scanned_bytes(it, to), kWrite, pc);
  }
}

int print_to_file(std::FILE* file, const char* format, va_list arguments, std::uintptr_t pc) {
  use_file(file, pc);
  note_output();
  check_printed(format, arguments, pc);
  return std::vfprintf(file, format, arguments);
}

/// SIZE_MAX: the room has no limit.
int print_to_text(char* to, std::size_t room, const char* format, va_list arguments, std::uintptr_t pc) {
  check_printed(format, arguments, pc);
  const int size = room == SIZE_MAX ? std::vsprintf(to, format, arguments) : std::vsnprintf(to, room, format, arguments);
  if (size >= 0) touch(to, std::min(static_cast<std::size_t>(size) + 1, room), kWrite, pc);
  return size;
}

/// From `text`, or else from `file`.
int scan(const char* text, std::FILE* file, const char* format, va_list arguments, std::uintptr_t pc) {
  va_list again;
  va_copy(again, arguments);
  if (text != nullptr) check(text, std::strlen(text) + 1, kRead, pc);
  if (text == nullptr) use_file(file, pc);
  const int count = text != nullptr ? std::vsscanf(text, format, arguments) : std::vfscanf(file, format, arguments);
  check_scanned(format, again, count, pc);
  va_end(again);
  return count;
}

ssize_t check_filled(const void* to, ssize_t size, std::uintptr_t pc) {
  if (size > 0) check(to, static_cast<std::size_t>(size), kWrite, pc);
  return size;
}

}  // namespace

// Both NAME and vNAME. The parameters are those before the arguments of the format.
#define OMP_FORMATTED(prefix, name, call, ...)                                            \
  OMP_ENTRY int __wrap_##prefix##v##name(__VA_ARGS__, va_list arguments) { return call; } \
  OMP_ENTRY int __wrap_##prefix##name(__VA_ARGS__, ...) {                                 \
    va_list arguments;                                                                    \
    va_start(arguments, format);                                                          \
    const int result = call;                                                              \
    va_end(arguments);                                                                    \
    return result;                                                                        \
  }
OMP_FORMATTED(, printf, print_to_file(stdout, format, arguments, OMP_CALLER), const char* format)
OMP_FORMATTED(, fprintf, print_to_file(file, format, arguments, OMP_CALLER), std::FILE* file, const char* format)
OMP_FORMATTED(, sprintf, print_to_text(to, SIZE_MAX, format, arguments, OMP_CALLER), char* to, const char* format)
OMP_FORMATTED(, snprintf, print_to_text(to, room, format, arguments, OMP_CALLER), char* to, std::size_t room, const char* format)
#define OMP_SCANNERS(prefix)                                                                                             \
  OMP_FORMATTED(prefix, scanf, scan(nullptr, stdin, format, arguments, OMP_CALLER), const char* format)                  \
  OMP_FORMATTED(prefix, fscanf, scan(nullptr, file, format, arguments, OMP_CALLER), std::FILE* file, const char* format) \
  OMP_FORMATTED(prefix, sscanf, scan(text, nullptr, format, arguments, OMP_CALLER), const char* text, const char* format)
OMP_SCANNERS()
OMP_SCANNERS(__isoc99_)
OMP_SCANNERS(__isoc23_)

OMP_ENTRY char* __wrap_fgets(char* to, int room, std::FILE* file) {
  use_file(file, OMP_CALLER);
  char* const line = std::fgets(to, room, file);
  if (line != nullptr) check(line, std::strlen(line) + 1, kWrite, OMP_CALLER);
  return line;
}
OMP_ENTRY std::size_t __wrap_fread(void* to, std::size_t size, std::size_t count, std::FILE* file) {
  use_file(file, OMP_CALLER);
  const std::size_t got = std::fread(to, size, count, file);
  check(to, got * size, kWrite, OMP_CALLER);
  return got;
}
OMP_ENTRY ssize_t __wrap_read(int file, void* to, std::size_t room) { return check_filled(to, read(file, to, room), OMP_CALLER); }
OMP_ENTRY ssize_t __wrap_pread(int file, void* to, std::size_t room, off_t offset) {
  return check_filled(to, pread(file, to, room, offset), OMP_CALLER);
}

}  // namespace omp
