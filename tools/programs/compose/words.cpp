#include "tools/programs/compose/words.hpp"

#include <algorithm>

#include "tools/host/report/words.hpp"
#include "tools/programs/compose/environment.hpp"

namespace sim::servers::compose {

using manifests::compose::Field;

namespace {

/// Removes and returns `...` or $(...) from its second character on. It stays in its word as it is written.
std::optional<std::string> take_substitution(std::string_view& text, char closing) {
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '\\') {
      ++i;
    } else if (text[i] == '(' && closing == ')') {
      break;
    } else if (text[i] == closing) {
      std::string taken(text.substr(0, i + 1));
      text.remove_prefix(i + 1);
      return taken;
    }
  }
  return std::nullopt;
}

char unescaped(char c) {
  if (c == 't') return '\t';
  return c == 'n' ? '\n' : c;
}

bool is_one_of(char c, std::string_view characters) { return characters.find(c) != std::string_view::npos; }

/// The words with references in place of values. Whole values are better than pieces, since they may then change freely.
Words words_of_line(const Field& field) {
  const std::optional<Words> values = split_command(text_with_values(field, text_by_name(field)));
  if (!values) {
    field.wrong("a quote is not closed, a parenthesis is not quoted, or it ends with a backslash");
    return {};
  }
  const auto value_of = [&](const std::string& word) { return text_with_values(field, word); };
  for (const References references : {References::whole, References::pieces}) {
    Words words = split_command(text_by_name(field, references)).value_or(Words());
    if (words.size() > values->size()) words.resize(values->size());  // a value has an operator
    if (std::ranges::equal(words, *values, {}, value_of)) return words;
  }
  field.wrong(
      "Compose would cut or change a variable's value here, at a character such as ; & or \\. Put the variable in single quotes, "
      "or write the command as a list");
  return {};
}

}  // namespace

std::optional<Words> split_command(std::string_view text) {
  Words words;
  std::string word;
  bool in_word = false;
  char quote = 0;
  while (!text.empty()) {
    const char c = text.front();
    text.remove_prefix(1);
    if (quote == 0 && is_one_of(c, " \t\n\r")) {
      if (in_word) words.push_back(word);
      word.clear();
      in_word = false;
      continue;
    }
    if (quote == 0 && is_one_of(c, ";&|<>")) {
      const bool is_descriptor = c == '>' && !word.empty() && word.find_first_not_of("0123456789") == std::string::npos;
      if (is_descriptor) in_word = false;
      break;
    }
    in_word = true;
    if (c == '\\' && quote != '\'') {
      if (text.empty()) return std::nullopt;
      word += unescaped(text.front());
      text.remove_prefix(1);
    } else if (quote != 0 && c == quote) {
      quote = 0;
    } else if (quote == 0 && is_one_of(c, "'\"")) {
      quote = c;
    } else if (quote == 0 && (c == '`' || (c == '(' && word.ends_with('$')))) {
      const std::optional<std::string> rest = take_substitution(text, c == '`' ? '`' : ')');
      if (!rest) return std::nullopt;
      word += c + *rest;
    } else if (quote == 0 && is_one_of(c, "()")) {
      return std::nullopt;
    } else {
      word += c;
    }
  }
  if (in_word) words.push_back(word);
  return quote == 0 ? std::optional(words) : std::nullopt;
}

Words words_in(Field field) {
  field.earlier.clear();
  if (field.value->list() == nullptr) return words_of_line(field);
  Words out;
  for (const Field& item : field.items()) out.push_back(text_by_name(item));
  return out;
}

std::string line_of(const Words& words) {
  std::string out;
  for (const std::string& word : words) out.append(out.empty() ? "" : " ").append(cli::shell_quoted(word));
  return out;
}

}  // namespace sim::servers::compose
