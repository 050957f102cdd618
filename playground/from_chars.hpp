// std::from_chars for `double`, which libc++ has only from version 20 on. The readers of histories are compiled with this file
// first.
#pragma once

#include <cerrno>
#include <charconv>
#include <cmath>
#include <cstdlib>
#include <string>
#include <string_view>

#if _LIBCPP_VERSION < 200000

namespace std {

/// It reads decimal numbers only. The readers refuse "inf" and "nan" anyway.
inline from_chars_result from_chars(const char* begin, const char* end, double& out, chars_format format = chars_format::general) {
  // strtod also takes blanks, a leading plus and hexadecimal digits, so it must not see them.
  const string_view text(begin, static_cast<size_t>(end - begin));
  const string digits(text.substr(0, text.find_first_not_of(format == chars_format::fixed ? "-.0123456789" : "-+.0123456789eE")));
  char* stop = nullptr;
  errno = 0;
  const double number = strtod(digits.c_str(), &stop);
  if (stop == digits.c_str() || text.starts_with('+')) return {begin, errc::invalid_argument};
  const char* const read = begin + (stop - digits.c_str());
  if (errno == ERANGE && (number == 0 || isinf(number))) return {read, errc::result_out_of_range};
  out = number;
  return {read, errc()};
}

}  // namespace std

#endif
