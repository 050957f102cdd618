// A response file of the compiler: any text gives words, which come back after quoting, and any words give a request.
#include <cstdint>
#include <cstdlib>

#include "tools/parallel/cc/request.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace sim::cli::cc;
  Words words = words_in({reinterpret_cast<const char*>(data), size});
  std::string again;
  for (const std::string& word : words) {
    again += " '";
    for (const char c : word) again += {'\\', c};
    again += '\'';
  }
  if (words_in(again) != words) std::abort();
  std::erase_if(words, [](const std::string& word) { return word.starts_with('@'); });  // it must open no file
  static_cast<void>(request_of(words, false).output());
  return 0;
}
