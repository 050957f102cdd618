// Errors as values: the result type of functions that can fail on a user's input.
#pragma once

#include <cassert>
#include <optional>
#include <string>
#include <utility>

namespace sim {

/// One mistake in an input, explained for people.
struct Error {
  std::string where;  ///< a JSON path ("/clients/0/rate"), a position ("line 3, column 7"), or empty
  std::string what;   ///< one sentence: the text that was found, and the expected form

  friend bool operator==(const Error&, const Error&) = default;
};

/// Either a value or the Error that explains why there is none. Reading the wrong one is a bug of the caller; it asserts.
template <class T>
class [[nodiscard]] Result {
 public:
  Result(T value) : value_(std::move(value)) {}      // NOLINT(google-explicit-constructor)
  Result(Error error) : error_(std::move(error)) {}  // NOLINT(google-explicit-constructor)

  bool ok() const { return value_.has_value(); }
  explicit operator bool() const { return ok(); }

  const T& value() const& {
    assert(ok());
    return *value_;
  }
  T& value() & {
    assert(ok());
    return *value_;
  }
  T&& value() && { return std::move(value()); }
  const T& operator*() const& { return value(); }
  T& operator*() & { return value(); }
  T&& operator*() && { return std::move(*this).value(); }
  const T* operator->() const { return &value(); }
  T* operator->() { return &value(); }

  const Error& error() const {
    assert(!ok());
    return error_;
  }

 private:
  std::optional<T> value_;  // a std::variant of both would cost the compiler three times as many functions
  Error error_;
};

}  // namespace sim
