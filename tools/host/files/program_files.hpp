// Program files: a user's program and its data are inputs of the command that runs it, although Faultline does not open them.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "sim/core/result.hpp"
#include "sim/core/value.hpp"

namespace sim::cli {

/// Guards the file that a word of a program's command line may name: "data", "--in=data", "-idata" or "@data". Returns the reason
/// why the program must not run, or an empty text: see note_input().
std::string note_program_word(const std::string& word);
/// The same for each program in a scenario document, and for its arguments. The `where` of the error is the word.
std::optional<Error> note_program_files(const Value& scenario);

/// The existing files that those words name anywhere in a document, and the files and folders that its real servers get.
std::set<std::string> files_of_programs(const Value& document);

}  // namespace sim::cli
