#include "tools/lab/tokens.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <filesystem>
#include <utility>

namespace sim::cli::lab {

namespace {

bool is_digit(char c) { return c >= '0' && c <= '9'; }
bool is_in_word(char c) {
  const auto byte = static_cast<unsigned char>(c);
  return std::isalnum(byte) != 0 || c == '_' || c == '$' || byte >= 0x80;
}

class Lexer {
 public:
  Lexer(std::string_view text, std::string_view file, const std::vector<std::string>& edited) : text_(text), edited_(&edited) {
    open_.push_back({file, author_of(file)});
  }

  Tokens all() && {
    bool line_begins = true;
    while (at_ < text_.size()) {
      const char c = text_[at_];
      if (std::isspace(static_cast<unsigned char>(c)) != 0) {
        line_begins = c == '\n';
        move_to(at_ + 1);
        continue;
      }
      // A preprocessor begins its own lines in the first column, and indents a # that a macro has made.
      if (c == '#' && line_begins) {
        read_directive();
      } else {
        read_token();
      }
      line_begins = false;
    }
    return std::move(out_);
  }

 private:
  struct File {
    std::string_view name;
    Author author;
  };

  Author author_of(std::string_view marked) const {
    if (marked.starts_with('/') || marked.starts_with('<')) return Author::library;
    return std::find(edited_->begin(), edited_->end(), plain_path(marked)) == edited_->end() ? Author::lab : Author::student;
  }

  char char_at(std::size_t at) const { return at < text_.size() ? text_[at] : '\0'; }

  std::size_t behind(std::string_view ending, std::size_t from) const {
    const std::size_t found = text_.find(ending, from);
    return found == std::string_view::npos ? text_.size() : found + ending.size();
  }

  std::size_t end_of_line() const { return std::min(text_.find('\n', at_), text_.size()); }

  void move_to(std::size_t end) {
    const std::string_view passed = text_.substr(at_, end - at_);
    line_ += static_cast<std::size_t>(std::count(passed.begin(), passed.end(), '\n'));
    at_ = end;
  }

  void add(std::string_view text, Token::Type type) {
    out_.push_back({.text = text, .type = type, .author = open_.back().author, .file = open_.back().name, .line = line_});
  }

  void take(std::size_t end, Token::Type type) {
    add(text_.substr(at_, end - at_), type);
    move_to(end);
  }

  /// A line marker is `# LINE "FILE" FLAGS`. The flag 1 enters a file and 2 leaves it. Without these, as after #line, the author
  /// stays.
  void read_directive() {
    const std::string_view line = text_.substr(at_, end_of_line() - at_);
    const std::size_t open = line.find('"');
    const std::size_t close = line.rfind('"');
    if (!line.starts_with("# ") || !is_digit(char_at(at_ + 2)) || open == close) return take(end_of_line(), Token::Type::directive);
    const std::string_view name = line.substr(open + 1, close - open - 1);
    const std::string_view flags = line.substr(close + 1);
    if (flags.starts_with(" 1")) {
      add(name, Token::Type::include);
      open_.push_back({name, author_of(name)});
    }
    if (flags.starts_with(" 2") && open_.size() > 1) open_.pop_back();
    std::from_chars(line.data() + 2, line.data() + open, line_);
    --line_;  // it is the number of the next line
    at_ += line.size();
  }

  std::size_t end_of_quoted() const {
    std::size_t end = at_ + 1;
    while (end < text_.size() && text_[end] != text_[at_] && text_[end] != '\n') end += text_[end] == '\\' ? 2U : 1U;
    return std::min(end + 1, text_.size());
  }

  std::size_t end_of_number() const {
    std::size_t end = at_;
    while (is_in_word(char_at(end)) || char_at(end) == '.' || (char_at(end) == '\'' && is_in_word(char_at(end + 1)))) ++end;
    return end;
  }

  void read_word() {
    constexpr std::array<std::string_view, 5> raw_prefixes{"R", "LR", "uR", "UR", "u8R"};
    std::size_t end = at_;
    while (is_in_word(char_at(end))) ++end;
    const std::string_view word = text_.substr(at_, end - at_);
    if (char_at(end) != '"' || std::find(raw_prefixes.begin(), raw_prefixes.end(), word) == raw_prefixes.end())
      return take(end, Token::Type::word);
    const std::size_t content = behind("(", end);
    std::string ending = ")";
    ending += text_.substr(end + 1, content - end - 2);
    ending += '"';
    take(behind(ending, content), Token::Type::other);
  }

  /// ">>" stays two tokens, because it may close two templates.
  void read_punctuation() {
    constexpr std::array<std::pair<std::string_view, std::string_view>, 13> spellings{{{"<=>", "<=>"},
                                                                                       {"<<", "<<"},
                                                                                       {"<=", "<="},
                                                                                       {"==", "=="},
                                                                                       {"!=", "!="},
                                                                                       {"::", "::"},
                                                                                       {"->", "->"},
                                                                                       {"&&", "&&"},
                                                                                       {"||", "||"},
                                                                                       {"<%", "{"},
                                                                                       {"%>", "}"},
                                                                                       {"<:", "["},
                                                                                       {":>", "]"}}};
    const std::string_view rest = text_.substr(at_);
    const bool opens_template = rest.starts_with("<::") && !rest.starts_with("<:::") && !rest.starts_with("<::>");
    for (const auto& [spelling, meaning] : spellings) {
      if (opens_template || !rest.starts_with(spelling)) continue;
      add(meaning, Token::Type::other);
      return move_to(at_ + spelling.size());
    }
    take(at_ + 1, Token::Type::other);
  }

  void read_token() {
    const char c = text_[at_];
    if (c == '/' && char_at(at_ + 1) == '/') return move_to(end_of_line());
    if (c == '/' && char_at(at_ + 1) == '*') return move_to(behind("*/", at_ + 2));
    if (c == '"' || c == '\'') return take(end_of_quoted(), Token::Type::other);
    if (is_digit(c)) return take(end_of_number(), Token::Type::other);
    if (is_in_word(c)) return read_word();
    read_punctuation();
  }

  std::string_view text_;
  const std::vector<std::string>* edited_;
  std::size_t at_ = 0;
  std::size_t line_ = 1;
  std::vector<File> open_;  // never empty
  Tokens out_;
};

}  // namespace

std::string Token::place() const { return plain_path(file) + ":" + std::to_string(line); }

Tokens tokens_of(std::string_view text, std::string_view file, const std::vector<std::string>& edited) {
  return Lexer(text, file, edited).all();
}

std::string plain_path(std::string_view marked) {
  std::string out;
  for (std::size_t i = 0; i < marked.size(); ++i) {
    const bool escape = marked[i] == '\\' && i + 1 < marked.size();
    if (escape) ++i;
    if (escape && is_digit(marked[i]) && i + 2 < marked.size()) {
      unsigned byte = 0;  // clang++ writes what is not ASCII in octal
      std::from_chars(marked.data() + i, marked.data() + i + 3, byte, 8);
      out += static_cast<char>(byte);
      i += 2;
    } else {
      out += marked[i];
    }
  }
  return std::filesystem::path(out).lexically_normal().string();
}

std::vector<std::string_view> words_of_directive(const Token& directive) {
  std::vector<std::string_view> out;
  for (const Token& it : tokens_of(directive.text.substr(1), "/", {})) out.push_back(it.text);
  if (out.size() < 2) out.resize(2);
  return out;
}

}  // namespace sim::cli::lab
