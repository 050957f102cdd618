// The rules in a browser, which cannot build a student's program. Only the playground compiles this file.
#include "tools/lab/rules.hpp"

namespace sim::cli::lab {

Result<std::string> broken_source_rule(const Lab&, const std::filesystem::path& folder, const Home&, const Limits&) {
  return broken_object_rule(folder);
}

Result<std::string> broken_object_rule(const std::filesystem::path&) {
  return Error{"", "this lab needs a compiler, which a browser does not have"};
}

}  // namespace sim::cli::lab
