#include "tools/sweep/baseline/comments.hpp"

#include <algorithm>
#include <cstdint>
#include <utility>

namespace sim::cli {

namespace {

/// The length of the comment with which `rest` begins, or 0.
std::size_t comment_length(std::string_view rest) {
  if (rest.starts_with("//") || rest.starts_with('#')) return std::min(rest.find_first_of("\r\n"), rest.size());
  if (!rest.starts_with("/*")) return 0;
  const std::size_t end = rest.find("*/", 2);
  return end == std::string_view::npos ? rest.size() : end + 2;
}

/// The length of the string with which `rest` begins, with its quotes.
std::size_t string_length(std::string_view rest) {
  std::size_t at = 1;
  while (at < rest.size() && rest[at] != '"') at += rest[at] == '\\' ? 2 : 1;
  return std::min(at + 1, rest.size());
}

/// A baseline is written with LF. A NUL near its start would make it look like UTF-16.
std::string plain_comment(std::string_view written) {
  std::string out;
  for (; !written.empty(); written.remove_prefix(1)) {
    if (!written.starts_with("\r\n")) out += written.front();
  }
  std::ranges::replace(out, '\r', '\n');
  std::ranges::replace(out, '\0', ' ');
  return out;
}

std::string comment_lines(const Comments& comments, std::string_view indent) {
  std::string out;
  for (const std::string& comment : comments) out += std::string(indent) + comment + "\n";
  return out;
}

class CommentScanner {
 public:
  ScannedComments scan(std::string_view text) && {
    while (!text.empty() && text.front() != '\0') {  // the parser stops at a NUL too
      std::size_t length = comment_length(text);
      if (length > 0) {
        add_comment(plain_comment(text.substr(0, length)));
      } else {
        length = text.front() == '"' ? string_length(text) : 1;
        follow(text.front());
      }
      text.remove_prefix(length);
    }
    return std::move(out_);
  }

 private:
  enum class Place : std::uint8_t { head, between_entries, in_entry, beside_entry, tail };

  void follow(char c) {
    const bool in_list = place_ == Place::between_entries || place_ == Place::beside_entry;
    const bool opens_list = c == '[' && place_ == Place::head;
    const bool ends_line_in_list = (c == '\n' || c == '\r') && in_list;
    if (opens_list || ends_line_in_list) {
      place_ = Place::between_entries;
    } else if (c == '{' && in_list) {
      out_.of_entries.push_back({.above = std::exchange(waiting_, {}), .beside = {}});
      place_ = Place::in_entry;
    } else if (c == '}' && place_ == Place::in_entry) {
      place_ = Place::beside_entry;
    } else if (c == ']' && in_list) {
      out_.of_file.end_of_list = std::exchange(waiting_, {});
      place_ = Place::tail;
    }
  }

  void add_comment(std::string comment) {
    switch (place_) {
      case Place::head: out_.of_file.head.push_back(std::move(comment)); break;
      case Place::between_entries: waiting_.push_back(std::move(comment)); break;
      case Place::in_entry: out_.of_entries.back().above.push_back(std::move(comment)); break;
      case Place::beside_entry: out_.of_entries.back().put_beside(std::move(comment)); break;
      case Place::tail: out_.of_file.tail.push_back(std::move(comment)); break;
    }
  }

  ScannedComments out_;
  Place place_ = Place::head;
  Comments waiting_;  // for the next entry
};

}  // namespace

void EntryComments::put_beside(std::string comment) {
  if (beside.empty()) {
    beside = std::move(comment);
  } else {
    above.push_back(std::move(comment));
  }
}

void EntryComments::add(const EntryComments& others) {
  above.insert(above.end(), others.above.begin(), others.above.end());
  if (!others.beside.empty()) put_beside(others.beside);
}

Comments EntryComments::all() const {
  Comments out = above;
  if (!beside.empty()) out.push_back(beside);
  return out;
}

ScannedComments scan_comments(std::string_view text) { return CommentScanner().scan(text); }

std::string commented_list(std::string_view opening, const std::vector<CommentedEntry>& entries, const FileComments& comments) {
  std::string out = comment_lines(comments.head, "");
  out.append(opening).append("\n");
  for (const CommentedEntry& entry : entries) {
    out += comment_lines(entry.comments.above, "  ");
    out += "  " + entry.json;
    if (&entry != &entries.back()) out += ",";
    if (!entry.comments.beside.empty()) out += " " + entry.comments.beside;
    out += "\n";
  }
  out += comment_lines(comments.end_of_list, "  ");
  return out + "]}\n" + comment_lines(comments.tail, "");
}

}  // namespace sim::cli
