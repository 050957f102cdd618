#include "tools/sweep/letters.hpp"

#include <bit>
#include <cassert>

#include "sim/core/tree.hpp"

namespace sim::cli {

namespace {

/// A value begins with its tag and a word, which is the value itself or its size.
enum class LetterTag : std::uint8_t { nil, boolean, integer, real, text, list, map };

/// The word is in LEB128.
void put_head(std::string& out, LetterTag tag, std::uint64_t word) {
  out += static_cast<char>(tag);
  for (; word >= 0x80U; word >>= 7U) out += static_cast<char>(word | 0x80U);
  out += static_cast<char>(word);
}

void put_value(std::string& out, const Value& value) {
  if (const bool* flag = value.boolean()) {
    put_head(out, LetterTag::boolean, *flag ? 1 : 0);
  } else if (const std::int64_t* integer = value.integer()) {
    put_head(out, LetterTag::integer, static_cast<std::uint64_t>(*integer));
  } else if (const double* real = value.real()) {
    put_head(out, LetterTag::real, std::bit_cast<std::uint64_t>(*real));
  } else if (const std::string* text = value.text()) {
    put_head(out, LetterTag::text, text->size());
    out += *text;
  } else if (const Value::List* list = value.list()) {
    put_head(out, LetterTag::list, list->size());
    for (const Value& item : *list) put_value(out, item);
  } else if (const Value::Map* map = value.map()) {
    put_head(out, LetterTag::map, map->size());
    for (const auto& [key, member] : *map) {
      put_value(out, key);
      put_value(out, member);
    }
  } else {
    put_head(out, LetterTag::nil, 0);
  }
}

std::string_view take_bytes(std::string_view& rest, std::size_t size) {
  assert(size <= rest.size());
  const std::string_view out = rest.substr(0, size);
  rest.remove_prefix(size);
  return out;
}

std::uint64_t take_word(std::string_view& rest) {
  std::uint64_t out = 0;
  for (unsigned shift = 0;; shift += 7) {
    const auto byte = static_cast<unsigned char>(take_bytes(rest, 1).front());
    out |= std::uint64_t{byte & 0x7FU} << shift;
    if (byte < 0x80U) return out;
  }
}

Value take_value(std::string_view& rest) {
  const auto tag = static_cast<LetterTag>(take_bytes(rest, 1).front());
  const std::uint64_t word = take_word(rest);
  switch (tag) {
    case LetterTag::nil: break;
    case LetterTag::boolean: return word != 0;
    case LetterTag::integer: return static_cast<std::int64_t>(word);
    case LetterTag::real: return std::bit_cast<double>(word);
    case LetterTag::text: return take_bytes(rest, word);
    case LetterTag::list: {
      Value::List list(word);
      for (Value& item : list) item = take_value(rest);
      return list;
    }
    case LetterTag::map: {
      Value::Map map(word);
      for (auto& [key, member] : map) {
        key = tree::text(take_value(rest), "");
        member = take_value(rest);
      }
      return map;
    }
  }
  return {};
}

}  // namespace

std::string encode_letter(const Value& value) {
  std::string out;
  put_value(out, value);
  return out;
}

Value decode_letter(std::string_view bytes) {
  Value out = take_value(bytes);
  assert(bytes.empty());
  return out;
}

Value number_value(std::uint64_t number) { return static_cast<std::int64_t>(number); }

std::uint64_t number_at(const Value& root, std::string_view path) { return static_cast<std::uint64_t>(tree::integer(root, path)); }

Value texts_value(const std::vector<std::string>& texts) { return Value::List(texts.begin(), texts.end()); }

std::vector<std::string> texts_at(const Value& root, std::string_view path) {
  std::vector<std::string> out;
  for (const Value& item : tree::items(root, path)) out.push_back(tree::text(item, ""));
  return out;
}

Value caveats_value(const check::Caveats& caveats) {
  const auto written = [](const check::Caveat& it) { return Value::List{it.what, it.why, it.asked_for}; };
  Value out;
  for (const check::Caveat& it : caveats.not_checked) tree::append(out, "not_checked", written(it));
  for (const check::Caveat& it : caveats.assumed) tree::append(out, "assumed", written(it));
  return out;
}

check::Caveats caveats_at(const Value& root, std::string_view path) {
  const auto read = [](const Value& it) {
    return check::Caveat{.what = tree::text(it, "0"), .why = tree::text(it, "1"), .asked_for = tree::flag(it, "2")};
  };
  check::Caveats out;
  for (const Value& it : tree::items(tree::at(root, path), "not_checked")) out.not_checked.push_back(read(it));
  for (const Value& it : tree::items(tree::at(root, path), "assumed")) out.assumed.push_back(read(it));
  return out;
}

}  // namespace sim::cli
