// The queries that are found in real binaries, beside a disassembly of all their code by objdump.
#include "tools/host/symbols/queries.hpp"

#include <link.h>

#include <cstdio>
#include <memory>
#include <set>

#include "tests/unit/catch.hpp"

namespace {

/// In these libraries, the address of code is its offset in the file.
std::set<std::size_t> by_objdump(const std::string& binary) {
  const std::string command =
      "objdump -d --no-show-raw-insn '" + binary + R"(' | grep -E '\s(cpuid|rdtscp?|cnt(vct|frq)_el0)\s*$')";
  // NOLINTNEXTLINE(cert-env33-c): the path is that of one of our own libraries
  const std::unique_ptr<FILE, int (*)(FILE*)> lines(popen(command.c_str(), "r"), pclose);
  std::set<std::size_t> offsets;
  for (std::array<char, 256> line{}; std::fgets(line.data(), line.size(), lines.get()) != nullptr;)
    offsets.insert(std::stoull(line.data(), nullptr, 16));
  return offsets;
}

std::vector<std::string> libraries_of_c_and_cpp() {
  std::vector<std::string> paths;
  dl_iterate_phdr(
      [](dl_phdr_info* library, std::size_t, void* list) {
        const std::string path = library->dlpi_name;
        for (const char* name : {"/ld-linux", "/libc.so", "/libstdc++.so", "/libgcc_s.so", "/libzstd.so"}) {
          if (path.find(name) != std::string::npos) static_cast<std::vector<std::string>*>(list)->push_back(path);
        }
        return 0;
      },
      &paths);
  return paths;
}

}  // namespace

TEST_CASE("the queries of a library are those that objdump shows", "[servers]") {
  const std::vector<std::string> libraries = libraries_of_c_and_cpp();
  REQUIRE(libraries.size() >= 3);
  for (const std::string& library : libraries) {
    INFO(library);
    const auto queries = sim::cli::queries_in(library);
    REQUIRE(queries);
    std::set<std::size_t> certain;
    for (const sim::cli::QueryInFile& query : *queries) {
      if (query.is_certain) certain.insert(query.patch.offset);
    }
    // Without a decoder, nothing may be replaced.
    CHECK(certain == (sim::processor::has_decoder() ? by_objdump(library) : std::set<std::size_t>()));
  }
}
