// Errors as values: the result type of functions that can fail on a user's input.
#pragma once

#include <cassert>
#include <concepts>
#include <expected>
#include <optional>
#include <string>
#include <utility>

#include "sim/core/standard.hpp"

namespace sim {

/// One mistake in an input, explained for people.
struct Error {
  std::string where;  ///< a JSON path ("/clients/0/rate"), a position ("line 3, column 7"), or empty
  std::string what;   ///< one sentence: the text that was found, and the expected form

  friend bool operator==(const Error&, const Error&) = default;
};

/// Either a value or the Error that explains why there is none: a std::expected to which both convert. Reading the wrong one is a
/// bug of the caller. It asserts, where std::expected would throw or be undefined.
template <class T>
class [[nodiscard]] Result : public std::expected<T, Error> {
  using Expected = std::expected<T, Error>;

 public:
  Result(T value) : Expected(std::in_place, std::move(value)) {}      // NOLINT(google-explicit-constructor)
  Result(Error error) : Expected(std::unexpect, std::move(error)) {}  // NOLINT(google-explicit-constructor)
  template <std::same_as<std::unexpected<Error>> Unexpected>
  Result(Unexpected error) : Expected(std::move(error)) {}  // NOLINT(google-explicit-constructor)
  template <std::same_as<Expected> Plain>
  Result(Plain plain) : Expected(std::move(plain)) {}  // NOLINT(google-explicit-constructor)

  bool ok() const { return this->has_value(); }

  const T& value() const& {
    assert(ok());
    return Expected::operator*();
  }
  T& value() & {
    assert(ok());
    return Expected::operator*();
  }
  T&& value() && { return std::move(value()); }
  const T& operator*() const& { return value(); }
  T& operator*() & { return value(); }
  T&& operator*() && { return std::move(value()); }
  const T* operator->() const { return &value(); }
  T* operator->() { return &value(); }

  const Error& error() const {
    assert(!ok());
    return Expected::error();
  }
};

/// Of a function that can fail, and has no value to return: `return {};` is its success.
template <>
class [[nodiscard]] Result<void> : public std::expected<void, Error> {
 public:
  Result() = default;
  Result(Error error) : expected(std::unexpect, std::move(error)) {}  // NOLINT(google-explicit-constructor)
  template <std::same_as<std::unexpected<Error>> Unexpected>
  Result(Unexpected error) : expected(std::move(error)) {}  // NOLINT(google-explicit-constructor)
  template <std::same_as<std::expected<void, Error>> Plain>
  Result(Plain plain) : expected(std::move(plain)) {}  // NOLINT(google-explicit-constructor)

  bool ok() const { return has_value(); }

  const Error& error() const {
    assert(!ok());
    return expected::error();
  }
};

}  // namespace sim
