// Plain text: a student's file as compilers, shells and the kernel want it, however an editor has saved it.
#pragma once

#include <string>
#include <string_view>

namespace sim::cli::lab {

/// The text in UTF-8 with LF, without byte order marks. It reads UTF-16, takes bytes that are no UTF-8 for Latin-1, and moves a #!
/// line above the comments that precede it. All other code keeps its line number. A binary file stays as it is.
std::string plain_text(std::string_view bytes);

/// The script with that #! line in the place of its own, or in addition if it has none.
std::string with_shebang(std::string script, std::string_view shebang);

}  // namespace sim::cli::lab
