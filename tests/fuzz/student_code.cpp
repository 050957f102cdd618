// A student's file as any editor has saved it gives plain text without carriage returns, unless it is binary.
// A student's C++, as the preprocessor gives it: any text gives tokens and declarations, and the rules for names come to an end.
#include <cstdint>
#include <cstdlib>

#include "tools/lab/plain_text.hpp"
#include "tools/lab/rules.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace sim::cli::lab;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const std::string plain = plain_text(text);
  if (plain != text && plain.find('\r') != std::string::npos) std::abort();
  if (!with_shebang(plain, "#!/bin/sh").starts_with("#!/bin/sh")) std::abort();
  const Tokens program = tokens_of(text, "mine.hpp", {"mine.hpp"});
  if (program.size() > size) std::abort();
  for (const Token& token : program) {
    if (token.type == Token::Type::directive && words_of_directive(token).size() < 2) std::abort();
  }
  static_cast<void>(broken_name_rule(program, tokens_of(text.substr(0, size / 4), "mine.hpp", {})));
  return 0;
}
