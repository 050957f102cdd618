// Any bytes, as a binary, give a reason or symbols; and any address gives a place.
#include <sys/mman.h>
#include <unistd.h>

#include <cstdint>
#include <cstdlib>
#include <string>
#include <vector>

#include "tools/host/symbols/queries.hpp"
#include "tools/host/symbols/source_lines.hpp"
#include "tools/host/symbols/symbols.hpp"
#include "tools/host/symbols/variables.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static const int file = memfd_create("binary", MFD_CLOEXEC);
  if (ftruncate(file, 0) != 0 || pwrite(file, data, size, 0) != static_cast<ssize_t>(size)) std::abort();
  const std::string path = "/proc/self/fd/" + std::to_string(file);

  std::vector<std::uint64_t> addresses{0, size};
  const auto symbols = sim::cli::read_symbols(path);
  if (!symbols && symbols.error().what.empty()) std::abort();
  if (symbols) {
    for (const sim::cli::Symbol& it : symbols->linked) {
      if (it.defined && addresses.size() < 64) addresses.push_back(it.value + it.size / 2);
    }
  }
  const std::vector<sim::cli::SourcePlace> places = sim::cli::source_places(path, addresses);
  if (places.size() != addresses.size()) std::abort();
  for (std::size_t i = 0; i < addresses.size(); i += 8) {
    sim::cli::variable_in_frame(path, {.call = addresses[i], .below_top = 20 + i, .above_bottom = i});
    sim::cli::member_of_parameter(path, addresses[i], i);
  }
  // A query that is to be replaced has its bytes in the file.
  if (const auto queries = sim::cli::queries_in(path)) {
    const std::string_view bytes(reinterpret_cast<const char*>(data), size);
    for (const sim::cli::QueryInFile& query : *queries) {
      if (!bytes.substr(query.patch.offset).starts_with(query.patch.original)) std::abort();
    }
  }
  return 0;
}
