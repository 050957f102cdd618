// Lesson: the text of a lab as a student gets it.
//
// lesson.md is written for the lab's default language, and reads so as a page. In another language, the name of the student's file
// is replaced. A passage for some languages is either a part of the page, or hidden from it in a comment:
//
//   <!-- only c++ -->          <!-- only python go
//   the passage                the passage
//   <!-- end only -->          -->
#pragma once

#include <string>

#include "tools/lab/lab.hpp"

namespace sim::cli::lab {

/// `text` is the content of the lab's lesson.md.
std::string lesson_for(const Lab& lab, std::string text);

/// A task or a hint, in which the file of the default language has become the student's own.
std::string with_own_file(const Lab& lab, std::string text);

}  // namespace sim::cli::lab
