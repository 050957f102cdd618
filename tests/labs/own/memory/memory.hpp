// Each way but "tables" changes the variable of its name.
#pragma once

#include <array>
#include <cstdint>
#include <cstdlib>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

constexpr std::uint64_t kUnknownWay = 999'999;

std::uint64_t global = 0;
inline std::uint64_t inline_global = 0;
namespace {
std::uint64_t anonymous = 0;
}
namespace mine {
inline std::uint64_t in_namespace = 0;
}
template <class T>
T of_template{};
struct Box {
  static inline std::string member;
  mutable std::uint64_t inside = 0;
};
const Box mutable_member;
std::vector<std::uint64_t> sized_vector(8);
const std::unique_ptr<std::uint64_t> const_pointer = std::make_unique<std::uint64_t>();
const std::map<int, std::shared_ptr<std::vector<std::uint64_t>>> deep{{1, std::make_shared<std::vector<std::uint64_t>>(3)}};

const std::map<std::string, std::vector<std::string>> kGlobalTable{{"a", {"a text that is too long for a small string", "b"}}};
inline const std::set<std::string> kInlineTable{"a", "b"};

inline std::uint64_t from_tables(const std::string& way) {
  static const std::map<std::string, std::uint64_t> local{{"tables", 1}, {"a text that is too long for a small string", 2}};
  static const std::unordered_map<std::string, std::string> hashed{{"tables", way + way + way + way}};
  static const auto& temporary = std::string(40, 'x');
  static const std::vector<std::uint64_t> large(100'000, 1);
  static const char* names[] = {"one", "two"};
  static std::array<std::uint64_t, 2> never_written{1, 2};
  const std::size_t i = way.size() % 2;
  return local.at(way) + hashed.at(way).size() + temporary.size() + large[i] + std::string(names[i]).size() + never_written[i] +
         kGlobalTable.at("a").size() + kInlineTable.count(way);
}

inline std::uint64_t from_locals(const std::string& way) {
  static std::uint64_t local = 0;
  static std::uint64_t& reference = *new std::uint64_t();
  static auto* const from_calloc = static_cast<std::uint64_t*>(std::calloc(2, sizeof(std::uint64_t)));
  static const std::function<std::uint64_t()> closure = [n = std::vector<std::uint64_t>(1)]() mutable { return ++n[0]; };
  static const std::vector<std::uint64_t> cast_away(2);
  static std::string long_text(100, 'a');
  static bool comes_back = false;  // two nodes, so it is false again after each run
  if (way == "local") return ++local;
  if (way == "reference") return ++reference;
  if (way == "from_calloc") return ++from_calloc[1];
  if (way == "closure") return closure();
  if (way == "cast_away") return ++const_cast<std::uint64_t&>(cast_away[1]);
  if (way == "long_text") return static_cast<std::uint64_t>(long_text[50] = 'b');
  if (way == "comes_back") return (comes_back = !comes_back) ? 1 : 0;
  return kUnknownWay;
}

inline std::uint64_t remember(const std::string& way) {
  if (way == "tables") return from_tables(way);
  if (way == "global") return ++global;
  if (way == "inline_global") return ++inline_global;
  if (way == "anonymous") return ++anonymous;
  if (way == "in_namespace") return ++mine::in_namespace;
  if (way == "of_template") return ++of_template<std::uint64_t>;
  if (way == "member") return (Box::member += "x").size();
  if (way == "mutable_member") return ++mutable_member.inside;
  if (way == "sized_vector") return ++sized_vector[5];
  if (way == "const_pointer") return ++*const_pointer;
  if (way == "deep") return ++deep.at(1)->back();
  return from_locals(way);
}
