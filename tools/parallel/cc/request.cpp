#include "tools/parallel/cc/request.hpp"

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <sstream>

#include "tools/host/os/files.hpp"

namespace sim::cli::cc {

namespace {

/// With the words of each @FILE in its place. What cannot be read stays for the compiler, and so does a file that names itself.
Words expanded(Words words) {
  constexpr int kMostFiles = 100;
  int files = 0;
  for (std::size_t i = 0; i < words.size() && files < kMostFiles;) {
    std::error_code missing;
    const bool names_file = words[i].starts_with('@') && std::filesystem::is_regular_file(words[i].substr(1), missing);
    const Result<std::string> text = names_file ? read_bytes(words[i].substr(1)) : Error{};
    if (!text) {
      ++i;
      continue;
    }
    const Words inner = words_in(*text);
    const auto place = words.erase(words.begin() + static_cast<std::ptrdiff_t>(i));
    words.insert(place, inner.begin(), inner.end());
    ++files;
  }
  return words;
}

bool takes_value(std::string_view option) {
  return among(option, {"-o", "-x", "-I", "-D", "-U", "-L", "-l", "-T", "-u", "-z", "-B", "-e", "-A", "-J", "-MF", "-MT", "-MQ"}) ||
         among(option, {"-include", "-imacros", "-isystem", "-iquote", "-idirafter", "-isysroot", "-iprefix", "-iwithprefix"}) ||
         among(option, {"-Xlinker", "-Xassembler", "-Xpreprocessor", "-Xclang", "--param", "--sysroot", "-dumpbase", "-dumpdir"});
}

Argument::Kind kind_of(const std::string& word, const std::string& language) {
  using Kind = Argument::Kind;
  if (word != "-" && word.starts_with('-')) return Kind::option;
  if (language.ends_with("-header")) return Kind::header;
  if (language.starts_with("f77") || language.starts_with("f95")) return Kind::fortran_source;
  if (language != "none") return Kind::source;
  std::string ending = std::filesystem::path(word).extension().string();
  if (among(ending, {".c", ".cc", ".cp", ".cpp", ".cxx", ".c++", ".C", ".CPP", ".i", ".ii", ".m", ".mm", ".M"}))
    return Kind::source;
  if (among(ending, {".h", ".hh", ".hp", ".hpp", ".hxx", ".h++", ".H", ".HPP", ".tcc"})) return Kind::header;
  std::transform(ending.begin(), ending.end(), ending.begin(), [](unsigned char c) { return std::tolower(c); });
  return among(ending, {".f", ".for", ".ftn", ".fpp", ".f90", ".f95", ".f03", ".f08"}) ? Kind::fortran_source : Kind::linker_input;
}

/// "gomp" for -lgomp, and for the path of libgomp.so, which CMake gives. Empty: it names no shared library.
std::string library_of(const Argument& argument) {
  if (argument.is("-l")) return argument.value();
  const std::string name = std::filesystem::path(argument.words.front()).filename().string();
  const std::size_t end = name.find(".so");
  const bool shared = argument.kind == Argument::Kind::linker_input && name.starts_with("lib") && end != std::string::npos;
  return shared ? name.substr(3, end - 3) : "";
}

/// Whether it names a folder of Faultline's MPI: after `mpicc -show`, or as $(MPI_HOME)/include and $(MPI_HOME)/lib.
bool names_mpi_folder(const Argument& argument) {
  if (!argument.is("-I") && !argument.is("-isystem") && !argument.is("-L")) return false;
  const std::string folder = (std::filesystem::path(argument.value()) / "").lexically_normal().string();
  return folder.ends_with("lib/faultline/include/") || folder.ends_with("lib/faultline/lib/");
}

std::vector<Argument> arguments_of(const Words& words) {
  std::vector<Argument> out;
  std::string language = "none";
  for (std::size_t i = 0; i < words.size(); ++i) {
    Argument argument{.words = {words[i]}, .kind = kind_of(words[i], language), .language = language};
    if (takes_value(words[i]) && i + 1 < words.size()) argument.words.push_back(words[++i]);
    if (argument.is("-x")) language = argument.value();
    out.push_back(std::move(argument));
  }
  return out;
}

}  // namespace

Words words_in(std::string_view text) {
  Words out;
  bool in_word = false;
  char quote = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    if (quote == 0 && std::isspace(static_cast<unsigned char>(c)) != 0) {
      in_word = false;
      continue;
    }
    if (!in_word) out.emplace_back();
    in_word = true;
    if (c == '\\' && i + 1 < text.size()) {
      out.back() += text[++i];
    } else if (quote != 0 && c == quote) {
      quote = 0;
    } else if (quote == 0 && (c == '"' || c == '\'')) {
      quote = c;
    } else {
      out.back() += c;
    }
  }
  return out;
}

void add_words(Words& words, std::string_view text) {
  std::istringstream stream{std::string(text)};
  for (std::string word; stream >> word;) words.push_back(word);
}

bool among(std::string_view word, std::initializer_list<std::string_view> list) {
  return std::find(list.begin(), list.end(), word) != list.end();
}

bool Request::has(std::initializer_list<std::string_view> flags) const {
  return std::any_of(arguments.begin(), arguments.end(), [&](const Argument& it) { return among(it.words.front(), flags); });
}

std::string Request::output() const {
  const auto last = std::find_if(arguments.rbegin(), arguments.rend(), [](const Argument& it) { return it.is("-o"); });
  return last == arguments.rend() ? "" : last->value();
}

Request request_of(const Words& words, bool mpi) {
  Request out{.arguments = arguments_of(expanded(words)), .mpi = mpi};
  for (const Argument& it : out.arguments) {
    const std::string library = library_of(it);
    if (it.words.front() == "-fopenmp" || library == "gomp") out.openmp = true;
    if (it.words.front() == "-fno-openmp") out.openmp = false;
    if (library == "faultline-mpi" || names_mpi_folder(it)) out.mpi = true;
    if (it.is_source() || it.kind == Argument::Kind::linker_input) out.links = true;
  }
  out.instrumented = out.openmp || out.has({"--instrument"});
  if (out.has({"-c", "-S", "-E", "-M", "-MM", "-r", "-fsyntax-only"})) out.links = false;
  std::erase_if(out.arguments, [&](const Argument& it) {
    const std::string library = library_of(it);
    const bool of_mpi = among(library, {"faultline-mpi", "mpi", "mpich", "mpi_cxx", "mpicxx", "mpichcxx"});
    return among(it.words.front(), {"-fopenmp", "-fno-openmp", "--instrument"}) || library == "gomp" || (out.mpi && of_mpi);
  });
  return out;
}

}  // namespace sim::cli::cc
