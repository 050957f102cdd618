// simulate cc, and simulate c++.
#include "tools/programs/cc/command.hpp"

#include <sys/wait.h>

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <sstream>

#include "tools/host/os/child.hpp"
#include "tools/host/os/exit.hpp"
#include "tools/host/os/home.hpp"
#include "tools/host/os/spawn.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/symbols/symbols.hpp"
#include "tools/programs/cc/openmp.hpp"

namespace sim::cli {

namespace {

using Command = std::vector<std::string>;

void add_words(Command& command, std::string_view text) {
  std::istringstream words{std::string(text)};
  for (std::string word; words >> word;) command.push_back(word);
}

bool among(std::string_view word, std::initializer_list<std::string_view> list) {
  return std::find(list.begin(), list.end(), word) != list.end();
}

/// One argument of the compiler: a file, or an option with its value.
struct Argument {
  Command words;
  bool file = false;
  std::string language{};  ///< of a file: the last -x before it

  bool source() const {
    const std::string ending = std::filesystem::path(words.front()).extension().string();
    return file && (language != "none" || among(ending, {".c", ".cc", ".cp", ".cpp", ".cxx", ".c++", ".C", ".CPP", ".i", ".ii"}));
  }
};

struct Request {
  std::vector<Argument> arguments;
  bool openmp = false;
  bool links = false;
};

Request request_of(const Command& words) {
  Request out;
  std::string language = "none";
  bool stops_early = false;
  for (std::size_t i = 0; i < words.size(); ++i) {
    const std::string& word = words[i];
    Argument argument{.words = {word}, .file = word == "-" || !word.starts_with('-'), .language = language};
    const bool has_value =
        among(word, {"-o",       "-x",       "-I",      "-D",         "-U",        "-L",       "-l",          "-T",
                     "-u",       "-z",       "-B",      "-e",         "-MF",       "-MT",      "-MQ",         "-include",
                     "-imacros", "-isystem", "-iquote", "-idirafter", "-isysroot", "-Xlinker", "-Xassembler", "-Xpreprocessor",
                     "--param"});
    if (has_value && i + 1 < words.size()) argument.words.push_back(words[++i]);
    if (word.starts_with("-x")) language = word == "-x" ? argument.words.back() : word.substr(2);
    stops_early = stops_early || among(word, {"-c", "-S", "-E", "-M", "-MM", "-r", "-fsyntax-only"});
    out.links = out.links || argument.file;
    out.openmp = out.openmp || word == "-fopenmp" || word == "-lgomp";
    // Faultline's runtimes take the place of these.
    if (!among(word, {"-fopenmp", "-lgomp", "-lmpi", "-lmpich", "-lmpi_cxx", "-lmpicxx"}))
      out.arguments.push_back(std::move(argument));
  }
  out.links = out.links && !stops_early;
  return out;
}

/// The compiler takes this program's place: it has its terminal, its signals and the descriptors of its caller.
int call_compiler(const Command& command) {
  const Spawned compiler = spawn({.arguments = command, .keeps_inherited = true});
  if (!compiler) {
    complain(
        fmt::format("cannot start the compiler {}: {}. FAULTLINE_CC and FAULTLINE_CXX name another", command[0], compiler.why()));
    return static_cast<int>(Exit::usage);
  }
  const std::optional<int> status = wait_for_end(compiler.pid);
  if (!status) {
    complain(fmt::format("the compiler {} has ended without an exit status", command[0]));
    return static_cast<int>(Exit::usage);
  }
  return WIFEXITED(*status) ? WEXITSTATUS(*status) : 128 + WTERMSIG(*status);
}

/// Adds a runtime to a command that links. False: it is not there (reported on stderr).
bool add_runtime(Command& command, const std::string& name) {
  const std::filesystem::path folder = home_folder() / "lib/faultline";
  const std::filesystem::path file = folder / ("libfaultline-" + name + ".so");
  const std::string why = provide(file, "faultline_" + name + "_runtime", "the runtime " + file.filename().string());
  if (!why.empty()) complain(why);
  command.insert(command.end(), {"-x", "none", file.string(), "-Xlinker", "-rpath", "-Xlinker", folder.string()});
  return why.empty();
}

/// Whether this word names an object file or an archive that begins MPI. Other programs must keep the C library's clocks.
bool calls_mpi(const std::string& word) {
  if (!word.ends_with(".o") && !word.ends_with(".a")) return false;
  const Result<Symbols> symbols = read_symbols(word);
  return symbols && (symbols->has("MPI_Init") || symbols->has("MPI_Init_thread"));
}

/// With -fopenmp and -fsanitize=thread, gcc would link its own runtimes. So each source is compiled in a call of its own.
int link_openmp(const Command& compiler, const Request& request) {
  const lab::TemporaryFolder folder;
  if (folder.path().empty()) return complain("cannot make a temporary folder"), static_cast<int>(Exit::usage);
  Command compile = compiler;
  for (const Argument& it : request.arguments) {
    const bool for_all = !it.file && !it.words[0].starts_with("-o") && !it.words[0].starts_with("-x");
    if (for_all) compile.insert(compile.end(), it.words.begin(), it.words.end());
  }
  add_words(compile, openmp_compile_flags());
  Command link = compiler;
  for (const Argument& it : request.arguments) {
    if (!it.source()) {
      if (!it.words[0].starts_with("-x")) link.insert(link.end(), it.words.begin(), it.words.end());
      continue;
    }
    link.push_back((folder.path() / fmt::format("{}.o", link.size())).string());
    Command one = compile;
    one.insert(one.end(), {"-c", "-x", it.language, it.words[0], "-o", link.back()});
    if (const int code = call_compiler(one); code != 0) return code;
  }
  const bool hybrid = std::any_of(link.begin(), link.end(), calls_mpi);
  add_words(link, openmp_link_flags());
  if (hybrid && !add_runtime(link, "mpi")) return static_cast<int>(Exit::usage);
  return add_runtime(link, "omp") ? call_compiler(link) : static_cast<int>(Exit::usage);
}

}  // namespace

int compile_program(bool cxx, const std::vector<std::string>& words) {
  const char* chosen = std::getenv(cxx ? "FAULTLINE_CXX" : "FAULTLINE_CC");
  const Request request = request_of(words);
  Command command;
  add_words(command, chosen == nullptr ? "" : chosen);
  if (command.empty()) command = {request.openmp ? (cxx ? "g++" : "gcc") : (cxx ? "c++" : "cc")};
  if (request.openmp && command.back().find("clang") != std::string::npos) {
    complain(fmt::format("-fopenmp needs gcc: {} calls another OpenMP runtime", command.back()));
    return static_cast<int>(Exit::usage);
  }
  // A report names a call by its return address, which a tail call does not have.
  command.insert(command.end(), {"-g", "-fno-optimize-sibling-calls", "-I" + (home_folder() / "lib/faultline/include").string()});
  if (request.openmp && request.links) return link_openmp(command, request);
  for (const Argument& it : request.arguments) command.insert(command.end(), it.words.begin(), it.words.end());
  if (request.openmp) add_words(command, openmp_compile_flags());
  if (request.links) {
    command.emplace_back("-Wl,--no-as-needed");
    if (!add_runtime(command, "mpi")) return static_cast<int>(Exit::usage);
  }
  return call_compiler(command);
}

}  // namespace sim::cli
