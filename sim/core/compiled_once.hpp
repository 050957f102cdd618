// For large types that many files use. The compiler writes their copy, move and destructor again in each such file, with those of
// all containers in them. These two macros make it do so only once.
#pragma once

#include "sim/core/standard.hpp"

// NOLINTBEGIN(bugprone-macro-parentheses): the argument is the name of a type

/// In the public part of a class: declares its copies, its moves and its destructor. The class is then no aggregate.
#define SIM_DECLARE_COPIES(Type)          \
  Type(const Type& other);                \
  Type(Type&& other) noexcept;            \
  Type& operator=(const Type& other);     \
  Type& operator=(Type&& other) noexcept; \
  ~Type();

/// In one .cpp file: defines them as the compiler would.
#define SIM_DEFINE_COPIES(Type)                     \
  Type::Type(const Type&) = default;                \
  Type::Type(Type&&) noexcept = default;            \
  Type& Type::operator=(const Type&) = default;     \
  Type& Type::operator=(Type&&) noexcept = default; \
  Type::~Type() = default;

// NOLINTEND(bugprone-macro-parentheses)
