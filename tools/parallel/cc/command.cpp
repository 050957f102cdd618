// Turns one call of a wrapper into the calls of the real compiler.
#include "tools/parallel/cc/command.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>

#include "tools/host/os/child.hpp"
#include "tools/host/os/exit.hpp"
#include "tools/host/os/home.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/parallel/cc/calls.hpp"
#include "tools/parallel/cc/inputs.hpp"
#include "tools/parallel/cc/openmp.hpp"
#include "tools/parallel/cc/queries.hpp"
#include "tools/parallel/cc/request.hpp"
#include "tools/parallel/cc/runtimes.hpp"

namespace sim::cli {

namespace cc {

namespace {

/// The runtime keeps two threads from being inside of gfortran's statements of input and output at once.
constexpr std::string_view kFortranLink =
    "-Wl,--wrap=_gfortran_st_write,--wrap=_gfortran_st_write_done,--wrap=_gfortran_st_read,--wrap=_gfortran_st_read_done "
    "-lgfortran -lm";

/// environment.yml has no gfortran, so the system's may be run with conda-forge's linker. That looks for the libraries which the
/// runtime needs in its own sysroot, and finds none or the wrong ones. The loader finds them.
constexpr std::string_view kLeaveLibrariesToLoader = "-Wl,--allow-shlib-undefined";

struct Compilers {
  const char* usual;
  const char* gnu;
  std::array<const char*, 3> variables;  // Faultline's, and those of the wrappers of Open MPI and MPICH
};

const Compilers& compilers_for(const Wrapper& wrapper) {
  static constexpr std::array<Compilers, 3> kByLanguage{{
      {"cc", "gcc", {"FAULTLINE_CC", "OMPI_CC", "MPICH_CC"}},
      {"c++", "g++", {"FAULTLINE_CXX", "OMPI_CXX", "MPICH_CXX"}},
      {"gfortran", "gfortran", {"FAULTLINE_FC", "OMPI_FC", "MPICH_FC"}},
  }};
  return kByLanguage.at(static_cast<std::size_t>(wrapper.language));
}

/// The compiler that the user has chosen, or no word. MPICH's options for that, such as -cc=gcc-13, are taken out of `words`.
Words chosen_compiler(const Wrapper& wrapper, Words& words) {
  Words out;
  const auto chooses = [&](const std::string& word) {
    return wrapper.mpi && (word.starts_with("-cc=") || word.starts_with("-cxx="));
  };
  const auto option = std::find_if(words.rbegin(), words.rend(), chooses);
  if (option != words.rend()) add_words(out, option->substr(option->find('=') + 1));
  std::erase_if(words, chooses);
  for (const std::string_view variable : compilers_for(wrapper).variables) {
    const char* value = std::getenv(variable.data());
    const bool meant = variable.starts_with("FAULTLINE_") || wrapper.name.starts_with("mpi");
    if (out.empty() && meant && value != nullptr) add_words(out, value);
  }
  return out;
}

Words default_compiler(const Wrapper& wrapper, bool openmp) {
  if (openmp) return {compilers_for(wrapper).gnu};
  return {wrapper.mpi ? compilers_for(wrapper).usual : std::string(wrapper.name)};
}

int refuse(const std::string& why) {
  complain(why);
  return static_cast<int>(Exit::usage);
}

void append(Words& command, const Words& words) { command.insert(command.end(), words.begin(), words.end()); }

bool has(const Request& request, Argument::Kind kind) {
  return std::any_of(request.arguments.begin(), request.arguments.end(),
                     [&](const Argument& argument) { return argument.kind == kind; });
}

std::vector<Argument> without(const Request& request, Argument::Kind kind) {
  std::vector<Argument> out = request.arguments;
  std::erase_if(out, [&](const Argument& argument) { return argument.kind == kind; });
  return out;
}

Words instrumentation(const Request& request, bool fortran) {
  if (!request.instrumented) return {};
  // Not the folder of mpi.h, which a plain compiler must not find.
  Words out{"-I" + (runtime_folder() / "openmp/include").string()};
  add_words(out, openmp_compile_flags());
  if (!request.openmp) std::erase(out, "-fopenmp");
  // gfortran warns of the flags that are only for C and C++.
  const auto only_for_c = [](const std::string& word) {
    return word.starts_with("-fno-builtin") || word.starts_with("-U") || word.starts_with("-D") || word.starts_with("-include");
  };
  if (fortran) std::erase_if(out, only_for_c);
  return out;
}

/// Such as -std=c23 and -std=gnu++20. Fortran's are -std=f2018, -std=gnu and -std=legacy.
bool is_standard_of_c(const Argument& argument) {
  return argument.is("-std=") && !argument.is("-std=f") && !among(argument.words.front(), {"-std=gnu", "-std=legacy"});
}

/// A gcc need not come with Fortran, and the gfortran beside it may be of another version.
struct Drivers {
  Words usual;
  Words for_fortran;
  Words for_link_with_fortran;
};

/// A call that uses one of the runtimes.
class Build {
 public:
  Build(Drivers drivers, Request request) : drivers_(std::move(drivers)), request_(std::move(request)) {}

  int compile() {
    const bool has_c = has(request_, Argument::Kind::source);
    const bool has_fortran = has(request_, Argument::Kind::fortran_source);
    // The compiler itself refuses -o for several files.
    if (!has_c || !has_fortran || !request_.output().empty()) return compile(request_.arguments, has_fortran && !has_c);
    if (const int code = compile(without(request_, Argument::Kind::fortran_source), false); code != 0) return code;
    return compile(without(request_, Argument::Kind::source), true);
  }

  int link_mpi(const Needs& needs) {
    if (!needs.other_mpi.empty()) return refuse(needs.other_mpi);
    Words command = command_of(drivers_.usual, request_.arguments);
    return add_runtime(command, "mpi") ? calls_.call(command) : static_cast<int>(Exit::usage);
  }

  /// With -fopenmp and -fsanitize=thread, gcc would link its own runtimes. So each source is compiled in a call of its own.
  int link_openmp() {
    const lab::TemporaryFolder folder;
    if (folder.path().empty()) return refuse("cannot make a temporary folder");
    if (const int code = compile_sources(folder.path()); code != 0) return code;
    const Needs needs = needs_of(request_);
    if (request_.mpi && !needs.other_mpi.empty()) return refuse(needs.other_mpi);
    Words command = command_of(needs.fortran ? drivers_.for_link_with_fortran : drivers_.usual, request_.arguments);
    add_words(command, openmp_link_flags());
    // A program without MPI must keep the clocks of the OpenMP runtime.
    if (request_.mpi && needs.mpi && !add_runtime(command, "mpi")) return static_cast<int>(Exit::usage);
    if (!add_runtime(command, "omp")) return static_cast<int>(Exit::usage);
    if (needs.fortran) {
      add_words(command, kFortranLink);
      add_words(command, kLeaveLibrariesToLoader);
    }
    return calls_.call(command);
  }

 private:
  Words command_of(const Words& driver, const std::vector<Argument>& arguments) const {
    Words out = driver;
    append(out, common_flags());
    if (request_.mpi) out.push_back("-I" + include_folder().string());
    for (const Argument& argument : arguments) {
      // gfortran gets no C, and an older one refuses a standard that it does not know.
      if (driver != drivers_.usual && is_standard_of_c(argument)) continue;
      append(out, argument.words);
    }
    return out;
  }

  int compile(const std::vector<Argument>& arguments, bool fortran) {
    Words command = command_of(fortran ? drivers_.for_fortran : drivers_.usual, arguments);
    // The link reads the objects' names to choose the runtimes, and an object for -flto shows none.
    command.emplace_back("-fno-lto");
    append(command, instrumentation(request_, fortran));
    return calls_.call(command);
  }

  /// Puts an object in the place of each source of the request.
  int compile_sources(const std::filesystem::path& folder) {
    std::erase_if(request_.arguments, [](const Argument& it) { return it.is("-x"); });
    std::vector<Argument> options = request_.arguments;
    std::erase_if(options, [](const Argument& argument) { return argument.kind != Argument::Kind::option || argument.is("-o"); });
    int objects = 0;
    for (Argument& it : request_.arguments) {
      if (!it.is_source()) continue;
      const std::string object = (folder / fmt::format("{}.o", ++objects)).string();
      const bool fortran = it.kind == Argument::Kind::fortran_source;
      Words command = command_of(fortran ? drivers_.for_fortran : drivers_.usual, options);
      append(command, dependency_flags());
      append(command, instrumentation(request_, fortran));
      append(command, {"-c", "-x", it.language, it.words.front(), "-o", object});
      if (const int code = calls_.call(command); code != 0) return code;
      it = {.words = {object}, .kind = Argument::Kind::linker_input};
    }
    return 0;
  }

  /// -MD names its file and its rule after the output, which must be the user's and not the temporary object.
  Words dependency_flags() const {
    const std::string output = request_.output();
    if (!request_.has({"-MD", "-MMD"}) || output.empty()) return {};
    Words out;
    if (!request_.has({"-MF"})) append(out, {"-MF", std::filesystem::path(output).replace_extension(".d").string()});
    if (!request_.has({"-MT", "-MQ"})) append(out, {"-MQ", output});
    return out;
  }

  /// False: it is not there (reported on stderr).
  static bool add_runtime(Words& command, const std::string& name) {
    const std::filesystem::path file = runtime_file(name);
    append(command,
           {"-Wl,--no-as-needed", "-x", "none", file.string(), "-Xlinker", "-rpath", "-Xlinker", runtime_folder().string()});
    return !file.empty();
  }

  CompilerCalls calls_;
  Drivers drivers_;
  Request request_;
};

int run_wrapper(const Wrapper& wrapper, Words words) {
  if (called_as_compiler())
    return refuse(
        fmt::format("{0} has been called as its own compiler. FAULTLINE_CC, FAULTLINE_CXX or FAULTLINE_FC can name the real "
                    "one by its path",
                    wrapper.name));
  Words compiler = chosen_compiler(wrapper, words);
  Request request = request_of(words, wrapper.mpi);
  if (wrapper.mpi) {
    // Only the compiler of the drop-in folder makes the printed command right for OpenMP.
    const Words drop_in{(home_folder() / kDropInFolder / compilers_for(wrapper).gnu).string()};
    const Words shown = request.instrumented ? drop_in : compiler.empty() ? default_compiler(wrapper, false) : compiler;
    if (const std::optional<Exit> exit = answer_query(shown, words)) return static_cast<int>(*exit);
  }
  // It has answered the queries, because CMake would otherwise go on to ask pkg-config, and take a real MPI for Fortran.
  if (wrapper.mpi && wrapper.language == Wrapper::Language::fortran)
    return refuse(fmt::format("{}: Faultline's MPI has no Fortran interface. For OpenMP without MPI, use gfortran", wrapper.name));

  const Needs needs = request.links ? needs_of(request) : Needs{};
  request.mpi = request.mpi || needs.mpi_runtime;
  const bool openmp = request.instrumented || needs.openmp;
  const bool may_use_gfortran = compiler.empty() && openmp;
  if (compiler.empty()) compiler = default_compiler(wrapper, openmp);
  if (!openmp && !request.mpi) {
    append(compiler, words);
    return CompilerCalls().call(compiler);
  }
  if (openmp && compiler.back().find("clang") != std::string::npos)
    return refuse(fmt::format("{} needs gcc: {} calls other runtimes",
                              request.instrumented && !request.openmp ? "--instrument" : "-fopenmp", compiler.back()));
  if (request.has({"-fopenmp=libomp", "-fopenmp=libiomp5", "-fopenmp=libgomp"}))
    return refuse("-fopenmp=LIBRARY asks for another OpenMP runtime. Use gcc and -fopenmp");
  if (request.links && request.has({"-static", "-static-pie"}))
    return refuse("-static: Faultline's runtimes for MPI and OpenMP are shared libraries. Link without it");

  Drivers drivers{.usual = compiler, .for_fortran = compiler, .for_link_with_fortran = compiler};
  if (may_use_gfortran) drivers.for_fortran = {"gfortran"};
  // gfortran finds its own library, but not that of C++.
  if (wrapper.language == Wrapper::Language::c) drivers.for_link_with_fortran = drivers.for_fortran;
  Build build(std::move(drivers), request);
  if (!request.links) return build.compile();
  return openmp ? build.link_openmp() : build.link_mpi(needs);
}

}  // namespace

}  // namespace cc

int compile_program(const Wrapper& wrapper, const std::vector<std::string>& words) { return cc::run_wrapper(wrapper, words); }

}  // namespace sim::cli
