// A student's C++, as the preprocessor gives it: any text gives tokens and declarations, and the rules for names come to an end.
#include <cstdint>
#include <cstdlib>

#include "tools/lab/rules.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace sim::cli::lab;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const Tokens program = tokens_of(text, "mine.hpp", {"mine.hpp"});
  if (program.size() > size) std::abort();
  for (const Token& token : program) {
    if (token.type == Token::Type::directive && words_of_directive(token).size() < 2) std::abort();
  }
  static_cast<void>(broken_name_rule(program, tokens_of(text.substr(0, size / 4), "mine.hpp", {})));
  return 0;
}
