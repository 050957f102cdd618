#include "tools/lab/lesson.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <sstream>
#include <vector>

#include "tools/host/os/terminal.hpp"

namespace sim::cli::lab {

namespace {

/// A lesson without links to files that a student does not have. A link to another lab becomes the command that begins it.
std::string without_far_links(std::string text) {
  constexpr std::string_view middle = "](../";
  constexpr std::string_view lesson = "/lesson.md";
  for (std::size_t at = 0; (at = text.find(middle, at)) != std::string::npos;) {
    const std::size_t begin = text.rfind('[', at);
    const std::size_t end = text.find(')', at);
    if (begin == std::string::npos || end == std::string::npos) break;
    const std::string words = text.substr(begin + 1, at - begin - 1);
    const std::string target = text.substr(at + middle.size(), end - at - middle.size());
    const bool lab = target.ends_with(lesson) && !target.starts_with("..");
    const std::string name = lab ? target.substr(0, target.size() - lesson.size()) : "";
    text.replace(begin, end + 1 - begin, lab ? fmt::format("{} (`simulate lab start {}`)", words, name) : words);
    at = begin;
  }
  return text;
}

/// Whether the lab has C++ besides its languages. in_language() moves those files from `edit` to `left_out`.
bool has_own_cpp(const Lab& lab) { return lab.language ? !lab.left_out.empty() : !lab.edit.empty(); }

/// Whether the student's language is one of the `names` of a passage. A name that the lab lacks is reported.
bool is_for_student(const Lab& lab, const std::string& names) {
  const std::string own = lab.language ? lab.language->name : "c++";
  bool out = false;
  std::istringstream words(names);
  for (std::string name; words >> name && name != "-->";) {
    const auto is_it = [&](const Language& language) { return language.name == name; };
    const bool known = (name == "c++" && has_own_cpp(lab)) || std::any_of(lab.languages.begin(), lab.languages.end(), is_it);
    if (!known) complain(fmt::format("lesson.md: a passage is only for \"{}\", but the lab has no such language", name));
    out = out || name == own;
  }
  return out;
}

/// The lesson without the passages of other languages, and without the lines that mark passages.
std::string with_own_passages(const Lab& lab, const std::string& text) {
  constexpr std::string_view opening = "<!-- only ";
  std::string out;
  std::string closing;  // the line that ends the open passage; empty: none is open
  bool wanted = true;
  bool after_mark = false;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    const std::string mark = line.substr(0, line.find_last_not_of(" \r") + 1);
    if (closing.empty() && mark.starts_with(opening)) {
      closing = mark.ends_with("-->") ? "<!-- end only -->" : "-->";
      wanted = is_for_student(lab, mark.substr(opening.size()));
      after_mark = true;
    } else if (!closing.empty() && mark == closing) {
      closing.clear();
      wanted = true;
      after_mark = true;
    } else if (wanted) {
      const bool second_blank = after_mark && mark.empty() && out.ends_with("\n\n");
      if (!second_blank) out += line + "\n";
      after_mark = second_blank;
    }
  }
  if (!closing.empty()) complain(fmt::format("lesson.md: a passage lacks its last line, \"{}\"", closing));
  return out;
}

/// The lesson with the language in the command that begins its lab. A lab that continues another one takes that one's language.
std::string with_own_start(const Lab& lab, std::string text) {
  const bool is_default = !lab.language || (!has_own_cpp(lab) && lab.language->name == lab.languages.front().name);
  if (is_default || !lab.continues.empty()) return text;
  const std::string command = "simulate lab start " + lab.name();
  const std::size_t at = text.find(command + "\n");
  if (at != std::string::npos) text.insert(at + command.size(), " --language " + lab.language->name);
  return text;
}

}  // namespace

std::string with_own_file(const Lab& lab, std::string text) {
  if (!lab.language) return text;
  const std::string& written = has_own_cpp(lab) ? lab.left_out.front() : lab.languages.front().edit.front();
  const std::string& own = lab.language->edit.front();
  if (written.find('.') == std::string::npos) return text;  // such as "node", which is a word too
  const auto in_name = [&](std::size_t i) {
    return i < text.size() && (std::isalnum(static_cast<unsigned char>(text[i])) != 0 || text[i] == '_' || text[i] == '-');
  };
  for (std::size_t at = 0; (at = text.find(written, at)) != std::string::npos;) {
    const bool whole = (at == 0 || !in_name(at - 1)) && !in_name(at + written.size());
    if (whole) text.replace(at, written.size(), own);
    at += whole ? own.size() : written.size();
  }
  return text;
}

std::string lesson_for(const Lab& lab, std::string text) {
  if (!lab.languages.empty()) text = with_own_start(lab, with_own_file(lab, with_own_passages(lab, text)));
  return without_far_links(std::move(text));
}

}  // namespace sim::cli::lab
