// Guard: an output never replaces an input or another output. InputFile, OutputFile and all_writable() ask here, so a command needs
// no check of its own. Files are compared by their identity, so links and other spellings of a path make no difference.
#pragma once

#include <string>

namespace sim::cli {

/// From here on, no file that was read or written is replaced. Without this call, only outputs of all_writable() are guarded.
void guard_every_write();
/// The file was read or written in order to be replaced later, as a page whose table is renewed.
void may_replace(const std::string& path);

/// The file is an input. "-" is standard input. Returns the reason why it must not be read, or an empty text.
std::string note_input(const std::string& path);
/// The file will be written later. Returns the reason why it must not be, or an empty text.
std::string note_planned_output(const std::string& path);
/// The file has been written.
void note_written(const std::string& path);
/// The reason why the file must not be written now, or an empty text.
std::string why_guarded(const std::string& path);

/// A path in that folder for a name that comes from a file. Whatever the name is, the path is directly inside of the folder, and is
/// neither an input nor another output: "a/b" gives "FOLDER/a-b.json", and a second time "FOLDER/a-b-2.json".
std::string file_in(const std::string& folder, const std::string& name, const std::string& ending);

/// The place of a file after all symbolic links, also if it does not exist yet.
std::string behind_links(const std::string& path);

}  // namespace sim::cli
