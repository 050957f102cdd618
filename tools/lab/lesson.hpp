// Lesson: the text of a lab as a student gets it.
#pragma once

#include <string>

#include "tools/lab/lab.hpp"

namespace sim::cli::lab {

/// `text` is the content of the lab's lesson.md.
std::string lesson_for(const Lab& lab, std::string text);

}  // namespace sim::cli::lab
