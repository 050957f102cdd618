// The symbols and lines of programs that the system's compiler makes.
#include "tools/host/symbols/symbols.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "tests/unit/catch.hpp"
#include "tools/host/os/child.hpp"
#include "tools/host/symbols/source_lines.hpp"

namespace {

constexpr const char* kProbeSource = R"(#include <bit>
#include <cstdio>
namespace shop { int stock = 3; extern const int limit = 4; thread_local int mine; }
int leading(unsigned n) {
  return std::countl_zero(n);
}
int main() { return std::getchar() + shop::stock + shop::limit + shop::mine; }
)";

/// A folder with the source, in which a shell has run this.
struct Built {
  explicit Built(const std::string& script) {
    std::ofstream(folder.path() / "probe.cpp") << kProbeSource;
    const sim::cli::lab::Ended ended = sim::cli::lab::run_child({"sh", "-ec", script}, folder.path().string(), "", {});
    INFO(ended.errors);
    REQUIRE(ended.ok());
  }
  std::string operator/(const char* name) const { return (folder.path() / name).string(); }
  sim::cli::lab::TemporaryFolder folder;
};

sim::cli::Symbol symbol_named(const sim::cli::Symbols& symbols, const std::string& name) {
  const auto found = std::find_if(symbols.linked.begin(), symbols.linked.end(),
                                  [&](const sim::cli::Symbol& it) { return sim::cli::demangled(it.name) == name; });
  REQUIRE(found != symbols.linked.end());
  return *found;
}

}  // namespace

TEST_CASE("symbols: variables, imports and libraries of a program, an object file and an archive") {
  const Built built("c++ -std=c++20 -c probe.cpp; c++ probe.o -o probe; ar rc probe.a probe.o; strip probe -o stripped");
  for (const char* file : {"probe", "probe.o", "probe.a"}) {
    INFO(file);
    const auto symbols = sim::cli::read_symbols(built / file);
    REQUIRE(symbols);
    CHECK(symbol_named(*symbols, "shop::stock").variable);
    CHECK(symbol_named(*symbols, "shop::stock").size == sizeof(int));
    CHECK(symbol_named(*symbols, "shop::mine").per_thread);
    CHECK_FALSE(symbol_named(*symbols, "shop::limit").variable);
    CHECK_FALSE(symbol_named(*symbols, "getchar").defined);
  }
  const auto stripped = sim::cli::read_symbols(built / "stripped");
  REQUIRE(stripped);
  CHECK(stripped->linked.empty());
  CHECK(stripped->reads_input());
  CHECK(stripped->needs("libc.so.6"));
  CHECK_FALSE(stripped->needs("libc.so"));
}

TEST_CASE("symbols: code that is inlined from a header of the system has the line that uses it") {
  const std::string options = GENERATE("-gdwarf-4", "-gdwarf-5", "-g -gsplit-dwarf", "-g -gz -no-pie");
  INFO(options);
  const Built built("c++ -std=c++20 -O2 " + options + " probe.cpp -o probe; objcopy --only-keep-debug probe probe.debug;" +
                    "objcopy --strip-debug probe bare; objcopy --add-gnu-debuglink=probe.debug bare linked");
  const auto symbols = sim::cli::read_symbols(built / "probe");
  REQUIRE(symbols);
  const sim::cli::Symbol function = symbol_named(*symbols, "leading(unsigned int)");
  const std::vector<std::uint64_t> middle{function.value + function.size / 2};
  for (const char* file : {"probe", "linked"}) {
    const sim::cli::SourcePlace place = sim::cli::source_places(built / file, middle).front();
    CHECK(place.text() == "probe.cpp:5");
    CHECK(std::filesystem::equivalent(place.path, built / "probe.cpp"));
    CHECK(place.function == "leading(unsigned int)");
  }
  CHECK(sim::cli::source_places(built / "bare", middle).front().text().starts_with("bare+0x"));
}

TEST_CASE("symbols: a string section without its last NUL gives a place without lines") {
  const std::string section = GENERATE(".debug_str", ".debug_line_str");
  const std::string compression = GENERATE("none", "zlib", "zlib-gnu");
  INFO(section << ", " << compression);
  // The long run of one letter makes compression worth it, or objcopy would leave the section as it is.
  const Built built("section=" + section + "; compression=" + compression + R"(
    echo 'int main(void) { return 0; }' | cc -gdwarf-5 -x c - -o whole
    objcopy --dump-section $section=strings whole
    printf %01000d 0 >>strings
    objcopy --update-section $section=strings whole unterminated
    objcopy --compress-debug-sections=$compression unterminated damaged
    objcopy --compress-debug-sections=$compression whole)");
  const auto symbols = sim::cli::read_symbols(built / "damaged");
  REQUIRE(symbols);
  const std::vector<std::uint64_t> start{symbol_named(*symbols, "main").value};
  CHECK(sim::cli::source_places(built / "whole", start).front().line == 1);
  CHECK(sim::cli::source_places(built / "damaged", start).front().text().starts_with("damaged+0x"));
}

TEST_CASE("symbols: damaged strings in a .dwo file cost the function's name, and not its line") {
  const Built built(R"(
    echo 'int main(void) { return 0; }' >split.c
    cc -g -gsplit-dwarf -c split.c
    cc split.o -o split
    objcopy --dump-section .debug_str.dwo=strings split.dwo
    printf cut >>strings
    objcopy --update-section .debug_str.dwo=strings split.dwo)");
  const auto symbols = sim::cli::read_symbols(built / "split");
  REQUIRE(symbols);
  const sim::cli::SourcePlace place = sim::cli::source_places(built / "split", {symbol_named(*symbols, "main").value}).front();
  CHECK(place.text() == "split.c:1");
  CHECK(place.function.empty());
}

TEST_CASE("symbols: what is no binary is refused with a reason") {
  const Built built("mkfifo pipe; head -c 5000 /bin/sh >cut");
  CHECK(sim::cli::read_symbols(built / "cut").error().what == "it is a truncated or damaged ELF file");
  CHECK(sim::cli::read_symbols(built / "probe.cpp").error().what == "it is no ELF file");
  CHECK(sim::cli::read_symbols(built / "pipe").error().what == "it is no regular file");
  CHECK(sim::cli::read_symbols(built / "missing").error().what == "No such file or directory");
  std::filesystem::resize_file(built / "probe.cpp", sim::cli::kMostBinaryBytes + 1);
  CHECK(sim::cli::read_symbols(built / "probe.cpp").error().what == "it is larger than 4 GiB");
  CHECK(sim::cli::source_places(built / "pipe", {16}).front().text() == "pipe+0x10");
}
