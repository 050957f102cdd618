#include "tools/lab/declarations.hpp"

#include <utility>

namespace sim::cli::lab {

namespace {

/// Reads one declaration up to the name that it declares.
class HeadReader {
 public:
  explicit HeadReader(std::span<const Token> tokens) : tokens_(tokens) { out_.tokens = tokens; }

  Declaration read() && {
    if (text() == "using" && text(2) == "=") {
      out_.type = Declaration::Type::alias;
      out_.name = text(1);
    }
    if (is_one_of(text(), {"using", "namespace", "static_assert", "concept"})) return std::move(out_);
    while (at_ < tokens_.size() && !is_one_of(text(), {"=", "{", ";", "using", "concept"})) {
      if (skip_specifier()) continue;
      read_name();
      if (is_declared_name()) return finished();
      has_type_ = true;
      is_structure_ = false;
    }
    return {.tokens = tokens_};
  }

 private:
  std::string_view text(std::size_t ahead = 0) const { return at_ + ahead < tokens_.size() ? tokens_[at_ + ahead].text : ""; }
  bool at_word() const { return at_ < tokens_.size() && tokens_[at_].type == Token::Type::word; }

  void skip_brackets() {
    for (int depth = 0; at_ < tokens_.size();) {
      depth += bracket_step(tokens_[at_]);
      ++at_;
      if (depth <= 0) return;
    }
  }

  void skip_template_arguments() {
    for (int depth = 0; at_ < tokens_.size();) {
      if (text() == "<") ++depth;
      if (text() == ">") --depth;
      skip_brackets();
      if (depth <= 0) return;
    }
  }

  void skip_constraint() {
    do {
      ++at_;  // "requires", "&&" or "||"
      if (text() == "requires") {
        ++at_;
        if (text() == "(") skip_brackets();
      }
      if (text() == "(" || text() == "{") {
        skip_brackets();
      } else {
        read_name();
      }
    } while (is_one_of(text(), {"&&", "||", "and", "or"}));
  }

  /// False: a name begins here.
  bool skip_specifier() {
    const std::string_view word = text();
    if (word == "requires") {
      skip_constraint();
    } else if (word == "template") {
      ++at_;
      names_instance_ = text() != "<" || text(1) == ">";
      if (text() == "<") skip_template_arguments();
    } else if (word == "[") {
      skip_brackets();
    } else if (is_one_of(word, {"__attribute__", "__attribute", "alignas", "__typeof__", "__typeof"})) {
      has_type_ = has_type_ || word.starts_with("__typeof");
      ++at_;
      skip_brackets();
    } else if (is_one_of(word, {"struct", "class", "union", "enum"})) {
      is_structure_ = true;
      ++at_;
    } else if (is_one_of(word, {"void", "bool", "char", "short", "int", "long", "signed", "unsigned", "float", "double", "auto"})) {
      has_type_ = true;
      ++at_;
    } else if (is_one_of(word,
                         {"inline", "static", "extern", "const", "volatile", "constexpr", "consteval", "constinit", "typename",
                          "typedef", "thread_local", "__extension__", "__inline", "__inline__", "__const", "__volatile__"}) ||
               (!at_word() && word != "::")) {
      ++at_;
    } else {
      return false;
    }
    return true;
  }

  void read_operator() {
    out_.name = "operator";
    ++at_;
    for (; at_ < tokens_.size() && text() != "("; ++at_) {
      if (at_word() && out_.name == "operator") out_.name += ' ';
      out_.name += text();
    }
  }

  /// Such as `::sim::Spec<T>::always`.
  void read_name() {
    out_.qualifiers.clear();
    if (text() == "::") ++at_;
    while (true) {
      if (text() == "template" || text() == "~") ++at_;
      out_.specialises = false;
      if (text() == "operator") return read_operator();
      const std::string_view part = text();
      ++at_;
      if (part == "decltype") skip_brackets();
      out_.specialises = text() == "<";
      if (out_.specialises) skip_template_arguments();
      out_.name = part;
      if (text() != "::" || text(1) == "*") return;
      out_.qualifiers.push_back(part);
      ++at_;
    }
  }

  /// Otherwise the name that was read is a type.
  bool is_declared_name() {
    if (text() == "::") {  // a pointer to a member
      ++at_;
      return false;
    }
    if (is_structure_ && !has_type_) return is_one_of(text(), {"{", ":", ";", "final"});
    const bool constructor = !out_.qualifiers.empty() && text() == "(" && !is_one_of(text(1), {"*", "&"});
    // A word that is not known here, such as __restrict, must not pass for the name.
    const bool name_follows = is_one_of(text(), {"*", "&", "&&"}) || (at_word() && !text().starts_with("__attribute"));
    return (has_type_ && !name_follows) || constructor;
  }

  Declaration finished() {
    out_.specialises = out_.specialises || names_instance_;
    if (is_structure_ && !has_type_) out_.type = Declaration::Type::structure;
    while (text() == ")") ++at_;
    if (text() == "(") {
      const std::size_t begin = at_;
      skip_brackets();
      out_.parameters = tokens_.subspan(begin, at_ - begin);
    }
    return std::move(out_);
  }

  std::span<const Token> tokens_;
  std::size_t at_ = 0;
  bool has_type_ = false;
  bool is_structure_ = false;
  bool names_instance_ = false;
  Declaration out_;
};

/// The number of tokens of the first declaration.
std::size_t length_of_declaration(std::span<const Token> code) {
  int depth = 0;
  for (std::size_t i = 0; i + 1 < code.size(); ++i) {
    depth += bracket_step(code[i]);
    if (depth > 0) continue;
    const Token& next = code[i + 1];
    const bool another_may_begin = next.type == Token::Type::word || is_one_of(next.text, {"::", "[", "}"});
    if (code[i].text == ";" || (code[i].text == "}" && another_may_begin)) return i + 1;
  }
  return code.size();
}

/// The number of tokens up to the brace that opens a namespace or a block of `extern "C"`. 0: the code begins with neither.
std::size_t length_of_opening(std::span<const Token> code) {
  if (code.size() < 3) return 0;
  if (code[0].text == "extern" && code[2].text == "{") return 3;
  if (code[0].text != "namespace" && (code[0].text != "inline" || code[1].text != "namespace")) return 0;
  const auto end = std::find_if(code.begin(), code.end(), [](const Token& it) { return it.text == "{" || it.text == "="; });
  return end == code.end() || end->text == "=" ? 0 : static_cast<std::size_t>(end - code.begin()) + 1;
}

/// "sim" and "check" in `namespace sim::check {`.
std::vector<std::string_view> namespaces_in(std::span<const Token> opening) {
  std::vector<std::string_view> out;
  int depth = 0;
  for (const Token& it : opening) {
    depth += bracket_step(it);
    const bool keyword = is_one_of(it.text, {"extern", "inline", "namespace", "__attribute__", "__attribute"});
    if (depth == 0 && it.type == Token::Type::word && !keyword) out.push_back(it.text);
  }
  return out;
}

}  // namespace

std::string Declaration::written_name() const {
  std::string out;
  for (const std::string_view qualifier : qualifiers) out.append(qualifier).append("::");
  return out + name;
}

int bracket_step(const Token& token) {
  if (is_one_of(token.text, {"(", "[", "{"})) return 1;
  return is_one_of(token.text, {")", "]", "}"}) ? -1 : 0;
}

std::vector<Declaration> declarations_in(std::span<const Token> code) {
  constexpr std::size_t deepest = 256;  // as in g++. Each declaration has a copy of its scope
  std::vector<Declaration> out;
  std::vector<std::string_view> scope;
  std::vector<std::size_t> outer_sizes;  // of the scope, for each open brace
  while (!code.empty()) {
    std::size_t length = 1;
    if (code.front().text == "}") {
      if (!outer_sizes.empty()) {
        scope.resize(outer_sizes.back());
        outer_sizes.pop_back();
      }
    } else if (const std::size_t opening = length_of_opening(code); opening != 0) {
      length = opening;
      outer_sizes.push_back(scope.size());
      for (const std::string_view name : namespaces_in(code.first(length))) {
        out.push_back(
            {.type = Declaration::Type::name_space, .scope = scope, .name = std::string(name), .tokens = code.first(length)});
        if (scope.size() < deepest) scope.push_back(name);
      }
    } else if (code.front().text != ";") {
      length = length_of_declaration(code);
      out.push_back(HeadReader(code.first(length)).read());
      out.back().scope = scope;
    }
    code = code.subspan(length);
  }
  return out;
}

}  // namespace sim::cli::lab
