// The rules for what a student's file declares: names of its own, and overloads for types of its own.
#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <set>

#include "tools/lab/declarations.hpp"
#include "tools/lab/rules.hpp"

namespace sim::cli::lab {

namespace {

using Names = std::set<std::string_view>;

Tokens code_in(const Tokens& tokens) {
  Tokens out;
  std::copy_if(tokens.begin(), tokens.end(), std::back_inserter(out),
               [](const Token& it) { return it.type == Token::Type::word || it.type == Token::Type::other; });
  return out;
}

bool mentions(std::span<const Token> tokens, const Names& names) {
  return std::any_of(tokens.begin(), tokens.end(), [&](const Token& it) { return names.contains(it.text); });
}

/// The parameters for which a call needs arguments.
std::span<const Token> needed_parameters(const Declaration& function) {
  const std::span<const Token> all = function.parameters;
  auto end = std::find_if(all.begin(), all.end(), [](const Token& it) { return it.text == "="; });
  if (end == all.end()) return all;
  while (end != all.begin() && end->text != ",") --end;
  return {all.begin(), end};
}

bool is_operator(const Declaration& it) {
  constexpr std::string_view keyword = "operator";
  return it.name.starts_with(keyword) && it.name.find_first_of(" \"+-*/%^&|~!=<>,") == keyword.size();
}

/// The usual way to make a struct fit for std::unordered_map or fmt::format.
bool is_customisation(const Declaration& it) {
  std::string whole;
  for (const std::string_view part : it.scope) whole.append(part).append("::");
  whole += it.written_name();
  return it.specialises && is_one_of(whole, {"std::hash", "fmt::formatter"});
}

/// Who has declared what in a program.
class Owners {
 public:
  Owners(std::span<const Token> code, std::span<const Token> skeleton)
      : all_(declarations_in(code)), skeleton_(declarations_in(skeleton)) {
    for (const Declaration& it : all_) note(it);
    for (std::size_t i = 1; i + 2 < code.size(); ++i) {
      const bool defines =
          is_one_of(code[i].text, {"struct", "class", "union"}) && is_one_of(code[i + 2].text, {"{", ":", "final"});
      if (code[i].author == Author::student && defines) own_scopes_.insert(code[i + 1].text);
      const bool unqualified = !is_one_of(code[i - 1].text, {".", "->", "::"});
      if (code[i].author == Author::lab && unqualified && code[i + 1].text == "(") called_by_lab_.insert(code[i].text);
    }
  }

  std::string first_trouble() const {
    for (const Declaration& it : all_) {
      if (it.tokens.front().author != Author::student || is_in_skeleton(it) || is_customisation(it)) continue;
      if (const std::string why = trouble_of(it); !why.empty()) return it.tokens.front().place() + ": " + why;
    }
    return {};
  }

 private:
  void note(const Declaration& it) {
    const Author author = it.tokens.front().author;
    const bool is_new = it.qualifiers.empty() && !it.specialises && !it.name.empty();
    if (!is_new) return;
    if (author == Author::student) own_.emplace(it.name, &it);
    switch (it.type) {
      case Declaration::Type::name_space:
        if (author == Author::student) own_scopes_.insert(it.name);
        if (author != Author::student && it.scope.empty()) foreign_namespaces_.insert(it.name);
        break;
      case Declaration::Type::structure:
        if (author == Author::student) own_types_.insert(it.name);
        if (author != Author::library) folder_types_.insert(it.name);
        break;
      case Declaration::Type::alias:
        if (author != Author::library && mentions(it.tokens, containers_)) containers_.insert(it.name);
        break;
      case Declaration::Type::other:
        if (author != Author::student) foreign_functions_.emplace(it.name, &it);
        break;
    }
  }

  bool is_in_skeleton(const Declaration& it) const {
    return !it.name.empty() && !is_operator(it) && std::any_of(skeleton_.begin(), skeleton_.end(), [&](const Declaration& given) {
      return given.name == it.name && given.qualifiers == it.qualifiers && given.scope == it.scope &&
             given.specialises == it.specialises;
    });
  }

  /// Whether a qualified name or a specialisation leads to something that the student has declared.
  bool completes_own(const Declaration& it) const {
    const auto [first, last] = own_.equal_range(it.qualifiers.empty() ? std::string_view(it.name) : it.qualifiers.front());
    const bool own_root = std::any_of(first, last, [&](const auto& entry) {
      const std::vector<std::string_view>& scope = entry.second->scope;
      return scope.size() <= it.scope.size() && std::equal(scope.begin(), scope.end(), it.scope.begin());
    });
    return own_root && std::all_of(it.qualifiers.begin(), it.qualifiers.end(), [&](std::string_view part) {
             return own_scopes_.contains(part) && !foreign_namespaces_.contains(part);
           });
  }

  /// Whether an operator could be chosen in the lab's code in the place of another one.
  bool takes_over_operator(const Declaration& it) const {
    if (it.name.starts_with("operator\"")) return foreign_functions_.contains(it.name);
    if (it.name == "operator<<" || mentions(it.parameters, own_types_)) return false;
    // The lab's structs and containers of them have these already, and claims use them.
    if (is_one_of(it.name, {"operator==", "operator!=", "operator not_eq"})) return true;
    return !mentions(it.parameters, folder_types_) && !mentions(it.parameters, containers_);
  }

  /// The same for a function that the lab calls. An overload is harmless if it needs a struct that the others do not take.
  bool takes_over_function(const Declaration& it) const {
    if (it.type != Declaration::Type::other || !called_by_lab_.contains(it.name)) return false;
    const auto [first, last] = foreign_functions_.equal_range(it.name);
    bool overloads = false;
    Names new_types = folder_types_;
    for (auto entry = first; entry != last; ++entry) {
      const Declaration& other = *entry->second;
      overloads = overloads || other.tokens.front().author == Author::lab || (!other.scope.empty() && other.scope.front() == "sim");
      for (const Token& word : other.parameters) new_types.erase(word.text);
    }
    return overloads && !mentions(needed_parameters(it), new_types);
  }

  std::string trouble_of(const Declaration& it) const {
    const bool opens = it.type == Declaration::Type::name_space && it.scope.empty();
    // These two may hold a customisation, so it is their content that counts.
    if (opens && is_one_of(it.name, {"std", "fmt"})) return {};
    const std::string_view outermost = opens ? std::string_view(it.name) : it.scope.empty() ? std::string_view() : it.scope.front();
    const auto given = [&](const Declaration& other) {
      return other.type == Declaration::Type::name_space && other.name == outermost;
    };
    if (foreign_namespaces_.contains(outermost) && std::none_of(skeleton_.begin(), skeleton_.end(), given))
      return fmt::format("the namespace {} is not yours. Declare your names outside of it", outermost);
    if (!it.qualifiers.empty() || it.specialises) {
      if (completes_own(it)) return {};
      return fmt::format("{} is not yours, so you may not define or specialise it. Remove this declaration", it.written_name());
    }
    if (is_operator(it) ? takes_over_operator(it) : takes_over_function(it))
      return fmt::format("the lab's code could use your {} in the place of its own. Make it a function with another name", it.name);
    return {};
  }

  std::vector<Declaration> all_;
  std::vector<Declaration> skeleton_;
  std::multimap<std::string_view, const Declaration*> own_;
  std::multimap<std::string_view, const Declaration*> foreign_functions_;
  Names own_scopes_;  // structs at any depth, and namespaces
  Names own_types_;
  Names folder_types_;  // the student's and the lab's
  Names containers_{"vector", "map", "set", "array", "deque", "pair", "tuple"};
  Names called_by_lab_;
  // The program is linked with these, also if lab.cpp includes none of their headers.
  Names foreign_namespaces_{"std", "sim", "protocols", "viz", "fmt", "nlohmann", "CLI"};
};

/// sim::cli has the judge, and can read files. A declaration with C linkage could name any of its functions.
std::string use_of_grader(std::span<const Token> code) {
  bool about_namespace = false;
  for (std::size_t i = 0; i + 1 < code.size(); ++i) {
    const Token& it = code[i];
    if (it.author != Author::student) continue;
    if (is_one_of(it.text, {"namespace", ";", "{"})) about_namespace = it.text == "namespace";
    if (it.text == "cli" && (about_namespace || code[i + 1].text == "::"))
      return it.place() + ": sim::cli belongs to the grader. A node needs only its sim::Ctx";
    if (it.text == "extern" && code[i + 1].text.ends_with('"'))
      return it.place() + ": extern \"C\" names functions that are not yours. Remove it";
  }
  return {};
}

}  // namespace

std::string broken_name_rule(const Tokens& program, const Tokens& skeleton) {
  const Tokens code = code_in(program);
  const Tokens skeleton_code = code_in(skeleton);
  const std::string why = Owners(code, skeleton_code).first_trouble();
  return why.empty() ? use_of_grader(code) : why;
}

}  // namespace sim::cli::lab
