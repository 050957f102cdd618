// The rules for what the compiled lab.cpp needs from the libraries, and for what it would replace in them.
#include <dlfcn.h>
#include <regex.h>

#include <algorithm>
#include <cassert>
#include <set>

#include "tools/host/symbols/symbols.hpp"
#include "tools/lab/rules.hpp"

namespace sim::cli::lab {

namespace {

/// A regular expression in the extended syntax of POSIX. The compiler needs seconds for std::regex.
class Expression {
 public:
  explicit Expression(const char* text) {
    const int mistake = regcomp(&compiled_, text, REG_EXTENDED | REG_NOSUB);
    assert(mistake == 0);
  }
  Expression(const Expression&) = delete;
  Expression& operator=(const Expression&) = delete;
  ~Expression() { regfree(&compiled_); }

  bool found_in(std::string text) const {
    std::replace(text.begin(), text.end(), '\0', ' ');  // the search would end there, but a compiler does not
    return regexec(&compiled_, text.c_str(), 0, nullptr, 0) == 0;
  }

 private:
  regex_t compiled_{};
};

/// A function that a node cannot need, because it reaches the world outside of the simulation.
std::string foreign_function(const Symbols& symbols) {
  static const Expression outside(
      R"((^|[^[:alnum:]_:])(open(at)?(64)?|fopen(64)?|freopen(64)?|p?read(64|v)?|fread|fgets|fgetc|getw?c(har)?(_unlocked)?|getline|getdelim|(__isoc[0-9]+_)?v?f?w?scanf|stdin|fdopen|__p?read(64)?_chk|__open(at)?(64)?_2|getenv|secure_getenv|environ|syscall|dlv?sym|dlopen|mmap(64)?|ptrace|v?fork|exec[vl]p?e?|posix_spawnp?|system|popen|socket|connect|process_vm_readv)(@|$)|std::w?cin|std::basic_[io]?fstream|std::basic_filebuf|std::filesystem)");
  // In this order a function comes before the tables of its class, whose names say less to a student.
  std::set<std::string> needed;
  for (const Symbol& it : symbols.linked) {
    if (!it.defined) needed.insert(it.name);
  }
  for (const std::string& mangled : needed) {
    std::string name = demangled(mangled);
    if (outside.found_in(name)) return name;
  }
  return "";
}

/// A name of the C library that the object defines: the linker would give the engine that one. This process has the same library.
/// For names of C++, the rules of the source suffice, because they have a namespace.
std::string replaced_name(const Symbols& symbols) {
  for (const Symbol& it : symbols.linked) {
    const bool global = it.defined && it.source.empty();
    if (!global || it.name.starts_with("_Z") || it.name == "main") continue;
    if (it.name.starts_with("__wrap_") || dlsym(RTLD_DEFAULT, it.name.c_str()) != nullptr) return it.name;
  }
  return "";
}

}  // namespace

Result<std::string> broken_object_rule(const std::filesystem::path& folder) {
  const Result<Symbols> symbols = read_symbols((folder / "build/CMakeFiles/lab.dir/lab.cpp.o").string());
  if (!symbols) return Error{"", "its object file cannot be checked: " + symbols.error().what};
  if (const std::string name = foreign_function(*symbols); !name.empty())
    return "it uses something that a node may not use: " + name;
  if (const std::string name = replaced_name(*symbols); !name.empty())
    return "your " + name + " would replace that of the system's library. Give it another name";
  return std::string();
}

}  // namespace sim::cli::lab
