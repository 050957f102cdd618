// The rules for what a student's file does to the preprocessor.
//
// lab.cpp is preprocessed twice: with the student's files, and with stand-ins that have only their includes. All code that is not
// the student's must come out the same. So it does not matter how a directive is spelled, and a macro that harms nobody is allowed.
#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <sstream>

#include "sim/core/parse_json.hpp"
#include "sim/core/tree.hpp"
#include "tools/host/os/files.hpp"
#include "tools/lab/declarations.hpp"
#include "tools/lab/rules.hpp"

namespace sim::cli::lab {

namespace {

namespace fs = std::filesystem;

constexpr std::string_view kMainFile = "lab.cpp";

/// The shell command that preprocesses lab.cpp of the current folder, with the options of the build.
Result<std::string> preprocessor_command(const fs::path& folder) {
  const auto text = read_file((folder / "build/compile_commands.json").string());
  const Result<Value> commands = text ? parse_json(*text) : text.error();
  if (commands && commands->list() != nullptr) {
    for (const Value& entry : *commands->list()) {
      const std::string command = tree::text(entry, "command");
      if (fs::path(tree::text(entry, "file")).filename() != kMainFile) continue;
      return fmt::format("{} -E -dD -v {}", command.substr(0, command.rfind(" -o CMakeFiles/")), kMainFile);
    }
  }
  return Error{"", "build/compile_commands.json has no command for lab.cpp"};
}

/// The folders of headers, each with a slash at its end, from what a compiler says with -v. The longest comes first.
std::vector<std::string> header_folders(const std::string& said) {
  std::vector<std::string> out;
  std::istringstream lines(said.substr(0, said.find("\nEnd of search list.")));
  bool in_list = false;
  for (std::string line; std::getline(lines, line);) {
    if (in_list && line.starts_with(" /")) out.push_back((fs::path(line.substr(1)) / "").lexically_normal().string());
    in_list = in_list || line.starts_with("#include ");
  }
  std::sort(out.begin(), out.end(), [](const std::string& a, const std::string& b) { return a.size() > b.size(); });
  return out;
}

/// How a student may include that file: <map> or "road.hpp". Empty: it belongs neither to the lab, nor to the engine or the system.
std::string allowed_spelling(const std::string& path, const Lab& lab, const Home& home, const std::vector<std::string>& folders) {
  if (!path.starts_with('/')) {
    const std::vector<std::string> files = lab.files();
    return std::find(files.begin(), files.end(), path) == files.end() ? "" : fmt::format("\"{}\"", path);
  }
  const auto folder = std::find_if(folders.begin(), folders.end(), [&](const std::string& it) { return path.starts_with(it); });
  if (folder == folders.end()) return {};
  const std::string name = path.substr(folder->size());
  const bool in_faultline = path.starts_with((home.package / "include/faultline/").lexically_normal().string());
  const bool is_part = name.starts_with("protocols/parts/") && !name.starts_with("protocols/parts/detector/");
  const bool is_engine = name.starts_with("sim/") || name.starts_with("tools/") || name.starts_with("viz/");
  return in_faultline && !is_part && !is_engine ? "" : fmt::format("<{}>", name);
}

/// The macro that a directive defines or removes. Empty: it is no such directive.
std::string_view macro_of(const Token& token) {
  if (token.type != Token::Type::directive || !(token.text.starts_with("#define") || token.text.starts_with("#undef"))) return {};
  return words_of_directive(token)[1];
}

/// The student's files, reduced to their includes and to the macros that the skeleton has, which the lab may read.
Result<std::map<std::string, std::string>> stand_ins(const Tokens& program, const Tokens& skeleton, const Lab& lab,
                                                     const Home& home, const std::vector<std::string>& folders) {
  std::set<std::string_view> asked_for;
  for (const Token& it : skeleton) asked_for.insert(macro_of(it));
  asked_for.erase("");
  std::map<std::string, std::string> out;
  for (const std::string& file : lab.edit) out[file] = "#pragma once\n";
  for (const Token& it : program) {
    if (it.author != Author::student) continue;
    if (asked_for.contains(macro_of(it))) out[plain_path(it.file)].append(it.text).append("\n");
    if (it.type != Token::Type::include || it.text.starts_with('<')) continue;  // "<built-in>" is no file
    const std::string spelling = allowed_spelling(plain_path(it.text), lab, home, folders);
    if (spelling.empty())
      return Error{"", fmt::format("it uses a file that is not allowed: {}. Include only the lab's files, the engine and the "
                                   "standard library, and keep your own code in {}",
                                   plain_path(it.text), lab.edit.front())};
    out[plain_path(it.file)] += fmt::format("#include {}\n", spelling);
  }
  return out;
}

/// The output of the preprocessor for the lab with these files in the place of the student's.
Result<std::string> preprocessed_with(const std::map<std::string, std::string>& replaced, const Lab& lab,
                                      const std::string& command, const Limits& limits) {
  const TemporaryFolder folder;
  if (folder.path().empty()) return Error{"", "there is no room for temporary files"};
  for (const std::string& file : lab.files()) {
    const Result<std::string> text = replaced.contains(file) ? replaced.at(file) : lab.content(file);
    const std::string why = text ? write_bytes((folder.path() / file).string(), *text) : text.error().what;
    if (!why.empty()) return Error{"", fmt::format("{}: {}", file, why)};
  }
  Ended ended = run_child({"sh", "-c", command}, folder.path().string(), "", limits);
  if (!ended.ok()) return Error{"", "without your macros, the preprocessor " + ended.words()};
  return std::move(ended.out);
}

Tokens code_of_others(const Tokens& program) {
  Tokens out;
  std::copy_if(program.begin(), program.end(), std::back_inserter(out), [](const Token& it) {
    return it.author != Author::student && it.type != Token::Type::include && !it.text.starts_with("#define") &&
           !it.text.starts_with("#undef");
  });
  return out;
}

/// The student's first directive about a macro that others name in `code`: in the line of `near`, or without it anywhere.
const Token* macro_among(const Tokens& program, const Tokens& code, const Token* near) {
  std::set<std::string_view> words;
  for (const Token& it : code) {
    const bool counts = near == nullptr || (it.line == near->line && it.file == near->file);
    if (counts && it.author != Author::student) words.insert(it.type == Token::Type::directive ? macro_of(it) : it.text);
  }
  words.erase("");
  const auto found = std::find_if(program.begin(), program.end(),
                                  [&](const Token& it) { return it.author == Author::student && words.contains(macro_of(it)); });
  return found == program.end() ? nullptr : &*found;
}

std::string changed_code(const Tokens& program, const Tokens& untouched, const Lab& lab) {
  const Tokens found = code_of_others(program);
  const Tokens wanted = code_of_others(untouched);
  const auto same = [](const Token& a, const Token& b) { return a.text == b.text; };
  const auto [other, original] = std::mismatch(found.begin(), found.end(), wanted.begin(), wanted.end(), same);
  if (other == found.end() && original == wanted.end()) return {};
  const Token& changed = original == wanted.end() ? *other : *original;
  const std::string where = fs::path(changed.place()).filename().string();
  const Token* suspect = macro_among(program, wanted, &changed);
  if (suspect == nullptr) suspect = macro_among(program, untouched, nullptr);
  if (suspect != nullptr)
    return fmt::format("{}: the macro {} changes code that is not yours ({}). Give it another name, or remove it", suspect->place(),
                       macro_of(*suspect), where);
  return fmt::format("{}: a line with # changes code that is not yours ({}). Remove that #define, #undef, #line or #pragma",
                     lab.edit.front(), where);
}

/// A declaration that is open where other code follows would take that code in.
std::string open_declaration(const Tokens& program) {
  const Token* last = nullptr;  // of the student's code
  int depth = 0;
  for (const Token& it : program) {
    if (it.type == Token::Type::directive || it.type == Token::Type::include) continue;
    if (it.author == Author::student) {
      last = &it;
      depth += bracket_step(it);
      if (depth < 0) return it.place() + ": this bracket closes something that your file has not opened. Remove it";
    } else if (last != nullptr && (depth > 0 || !is_one_of(last->text, {";", "}"}))) {
      return last->place() +
             ": a declaration is still open where code follows that is not yours. Close it before each #include, "
             "and before the end of the file";
    }
  }
  return {};
}

bool is_harmless_directive(const Token& directive) {
  const std::vector<std::string_view> words = words_of_directive(directive);
  if (words[0] != "pragma") return is_one_of(words[0], {"define", "undef"});
  const std::string_view name = words.size() > 2 && is_one_of(words[1], {"GCC", "clang"}) ? words[2] : words[1];
  return is_one_of(name, {"once", "diagnostic", "message", "region", "endregion", "mark", "unroll", "ivdep", "loop", "omp"});
}

std::string forbidden_token(const Tokens& program) {
  for (const Token& it : program) {
    if (it.author != Author::student || it.type == Token::Type::include) continue;
    if (it.type == Token::Type::directive && !is_harmless_directive(it))
      return fmt::format("{}: {} would stay in force for code that is not yours. Remove it", it.place(), it.text);
    if (is_one_of(it.text, {"asm", "__asm", "__asm__"}))
      return fmt::format("it uses something that a node may not use: assembler (in {})", it.place());
    if (it.text == "weakref") return fmt::format("it uses something that a node may not use: weakref (in {})", it.place());
  }
  return {};
}

/// Whether a text begins with `(<header>)` or `("file")` for a file that no build makes or removes.
bool names_fixed_file(std::string_view text, const Lab& lab) {
  const std::string_view argument = text.substr(0, text.find(')'));
  if (argument.starts_with("(<"))
    return argument.ends_with('>') && !argument.starts_with("(</") && argument.find("..") == std::string_view::npos;
  const std::vector<std::string> files = lab.files();
  return std::any_of(files.begin(), files.end(), [&](const std::string& file) { return argument == fmt::format("(\"{}\"", file); });
}

/// With __has_include, a file could tell this look at it from the build, by the files that exist.
std::string look_at_files(const Lab& lab, const fs::path& folder) {
  for (const std::string& file : lab.edit) {
    const auto text = read_file((folder / file).string());
    if (!text) continue;
    std::string joined = *text;
    std::erase_if(joined, [](char c) { return c == '\\' || c == ' ' || c == '\n' || c == '\r'; });
    constexpr std::string_view word = "__has_include";
    for (std::size_t at = joined.find(word); at != std::string::npos; at = joined.find(word, at + 1)) {
      if (!names_fixed_file(std::string_view(joined).substr(at + word.size()), lab))
        return file + ": with __has_include, your code could differ from one build to the next. Ask it only for a <header>";
    }
  }
  return {};
}

}  // namespace

Result<std::string> broken_source_rule(const Lab& lab, const fs::path& folder, const Home& home, const Limits& limits) {
  const auto unchecked = [](const std::string& why) { return Error{"", "its source cannot be checked: " + why}; };
  const auto command = preprocessor_command(folder);
  if (!command) return unchecked(command.error().what);
  Limits in_english = limits;  // for the list of folders
  in_english.variables.emplace_back("LC_ALL=C");
  const Ended ended = run_child({"sh", "-c", *command}, folder.string(), "", in_english);
  if (!ended.ok()) return unchecked("the preprocessor " + ended.words());
  const Tokens program = tokens_of(ended.out, kMainFile, lab.edit);

  std::string skeleton_text;
  for (const std::string& file : lab.edit) {
    const auto text = lab.content(file);
    if (!text) return unchecked(text.error().what);
    skeleton_text.append(*text).append("\n");
  }
  const Tokens skeleton = tokens_of(skeleton_text, kMainFile, {});

  const auto replaced = stand_ins(program, skeleton, lab, home, header_folders(ended.errors));
  if (!replaced) return replaced.error().what;
  if (std::string why = forbidden_token(program); !why.empty()) return why;
  if (lab.edits(std::string(kMainFile))) return std::string();  // the claims are the student's too
  if (std::string why = look_at_files(lab, folder); !why.empty()) return why;
  const auto untouched = preprocessed_with(*replaced, lab, *command, in_english);
  if (!untouched) return unchecked(untouched.error().what);
  if (std::string why = changed_code(program, tokens_of(*untouched, kMainFile, lab.edit), lab); !why.empty()) return why;
  if (std::string why = open_declaration(program); !why.empty()) return why;
  return broken_name_rule(program, skeleton);
}

}  // namespace sim::cli::lab
