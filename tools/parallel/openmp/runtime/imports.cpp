#include "tools/parallel/openmp/runtime/imports.hpp"

#include <cxxabi.h>
#include <dlfcn.h>
#include <link.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cstddef>
#include <cstdio>
#include <cstring>
#include <span>
#include <string_view>

#include "tools/host/os/processor/bare.hpp"
#include "tools/parallel/openmp/runtime/team.hpp"

namespace omp {

/// The stubs (sim::processor::stub_of_import) know this layout.
struct Import {
  void* target;
  Model model;
  const char* name;
  bool called;  ///< in a parallel region
  bool logged;
};
static_assert(sizeof(Import) == 32 && offsetof(Import, model) == 8 && offsetof(Import, called) == 24);
constexpr std::size_t kMostImports = 4096;

extern "C" {
[[gnu::used]] Import faultline_imports[kMostImports];
[[gnu::used]] bool faultline_new_calls = false;
[[gnu::used]] void faultline_run_model(const Import* import, const Call* call) {
  if (!in_library) import->model(*call);
}
}

namespace {

std::size_t imports_used = 0;

template <class T>
T* at_address(std::uintptr_t address) {
  return reinterpret_cast<T*>(address);  // NOLINT(performance-no-int-to-ptr)
}

/// The executable or a shared library.
struct Module {
  std::uintptr_t base = 0;
  std::span<const ElfW(Phdr)> parts;
  const char* path = "";

  const ElfW(Phdr) * part_with(const void* pointer, unsigned type = PT_LOAD) const {
    const auto has = [&](const ElfW(Phdr) & it) {
      return it.p_type == type && reinterpret_cast<std::uintptr_t>(pointer) - (base + it.p_vaddr) < it.p_memsz;
    };
    const auto found = std::find_if(parts.begin(), parts.end(), has);
    return found == parts.end() ? nullptr : &*found;
  }
  std::uintptr_t end() const {
    std::uintptr_t out = base;
    for (const ElfW(Phdr) & it : parts) {
      if (it.p_type == PT_LOAD) out = std::max<std::uintptr_t>(out, base + it.p_vaddr + it.p_memsz);
    }
    return out;
  }
  /// An entry of its dynamic section, or 0. The loader has made those absolute that are addresses.
  std::uintptr_t dynamic(ElfW(Sxword) tag) const {
    for (const ElfW(Phdr) & part : parts) {
      if (part.p_type != PT_DYNAMIC) continue;
      for (const auto* it = at_address<const ElfW(Dyn)>(base + part.p_vaddr); it->d_tag != DT_NULL; ++it) {
        if (it->d_tag == tag) return it->d_un.d_val;
      }
    }
    return 0;
  }
};

/// nullptr: the executable.
Module module_with(const void* address) {
  std::pair<const void*, Module> search{address, {}};
  const auto visit = [](dl_phdr_info* info, std::size_t, void* data) {
    auto& [wanted, found] = *static_cast<decltype(search)*>(data);
    const Module it{.base = info->dlpi_addr, .parts = {info->dlpi_phdr, info->dlpi_phnum}, .path = info->dlpi_name};
    if (wanted != nullptr && it.part_with(wanted) == nullptr) return 0;
    found = it;
    return 1;
  };
  dl_iterate_phdr(visit, &search);
  return search.second;
}

std::vector<Module>& watched_modules() {
  static auto& all = *new std::vector<Module>;
  return all;
}

const Module& own_module() {
  static const Module it = module_with(&imports_used);
  return it;
}

void* wrapper_of(const char* name) {
  static void* const runtime = dlopen(own_module().path, RTLD_LAZY | RTLD_NOLOAD);
  std::array<char, 256> wrapped{};
  std::snprintf(wrapped.data(), wrapped.size(), "__wrap_%s", name);
  void* const wrapper = dlsym(runtime, wrapped.data());
  dlerror();  // or the program would get this error
  return wrapper;
}

/// One for each name, so that pointers to a function stay equal.
void* stub_for(const char* name, void* target, Model model) {
  const std::span<Import> used(faultline_imports, imports_used);
  const auto same = [&](const Import& it) { return it.target == target && std::strcmp(it.name, name) == 0; };
  const auto index = static_cast<std::size_t>(std::find_if(used.begin(), used.end(), same) - used.begin());
  const bool has_stubs = sim::processor::stub_of_import(0) != nullptr;
  if (!has_stubs || index == kMostImports) {
    static bool said = false;
    if (!std::exchange(said, true))
      log_not_checked("unseen", "calls into libraries", has_stubs ? "only 4,096 functions are watched" : "that needs x86-64");
    return target;
  }
  if (index == imports_used)
    faultline_imports[imports_used++] = {.target = target, .model = model, .name = strdup(name), .called = false, .logged = false};
  return sim::processor::stub_of_import(index);
}

void* replacement_for(const char* name, void* target) {
  const Model model = model_of(name);
  if (model == nullptr && own_module().part_with(target) != nullptr) return target;
  if (void* const wrapper = wrapper_of(name)) return wrapper;
  return stub_for(name, target, model);
}

void redirect(const Module& module, const ElfW(Rela) & relocation) {
  const std::uint64_t type = ELF64_R_TYPE(relocation.r_info);
  const auto& wanted = sim::processor::kAddressRelocations;
  if (std::find(wanted.begin(), wanted.end(), type) == wanted.end()) return;
  const ElfW(Sym)& symbol = at_address<const ElfW(Sym)>(module.dynamic(DT_SYMTAB))[ELF64_R_SYM(relocation.r_info)];
  if (symbol.st_shndx != SHN_UNDEF || ELF64_ST_TYPE(symbol.st_info) != STT_FUNC || relocation.r_addend != 0) return;
  void** const slot = at_address<void*>(module.base + relocation.r_offset);
  const ElfW(Phdr)* const part = module.part_with(slot);
  if (*slot == nullptr || part == nullptr || (part->p_flags & PF_W) == 0) return;
  if (module.part_with(*slot) != nullptr) return;  // it is not bound yet, or it leads to another slot
  *slot = replacement_for(at_address<const char>(module.dynamic(DT_STRTAB)) + symbol.st_name, *slot);
}

/// Of the part that the loader has made read-only.
void set_protection(const Module& module, int protection) {
  const auto page = static_cast<std::uintptr_t>(getpagesize());
  for (const ElfW(Phdr) & part : module.parts) {
    if (part.p_type != PT_GNU_RELRO) continue;
    const std::uintptr_t begin = (module.base + part.p_vaddr) / page * page;
    const std::uintptr_t end = (module.base + part.p_vaddr + part.p_memsz) / page * page;
    if (mprotect(at_address<void>(begin), end - begin, protection) != 0) refuse({}, "the program's imports cannot be rewritten");
  }
}

bool is_unchecked(const Import& import) {
  const auto has_it = [&](const Module& it) { return it.part_with(import.target) != nullptr; };
  if (std::any_of(watched_modules().begin(), watched_modules().end(), has_it)) return false;
  return !is_harmless(import.name, basename(module_with(import.target).path));
}

}  // namespace

void watch_imports(const void* address) {
  const Module module = module_with(address);
  for (const Module& it : watched_modules()) {
    if (it.parts.data() == module.parts.data()) return;
  }
  watched_modules().push_back(module);
  if (address != nullptr) log_library(module.path, module.base, module.end());
  set_protection(module, PROT_READ | PROT_WRITE);
  for (const auto& [table, size] : {std::pair(DT_RELA, DT_RELASZ), std::pair(DT_JMPREL, DT_PLTRELSZ)}) {
    const std::span relocations(at_address<const ElfW(Rela)>(module.dynamic(table)), module.dynamic(size) / sizeof(ElfW(Rela)));
    for (const ElfW(Rela) & it : relocations) redirect(module, it);
  }
  set_protection(module, PROT_READ);
}

void log_unchecked_call(const char* function) {
  log_not_checked("call", function, "a parallel region calls it, and its accesses to memory are not seen");
}

void log_unchecked_calls() {
  if (!std::exchange(faultline_new_calls, false)) return;
  for (Import& it : std::span(faultline_imports, imports_used)) {
    if (!it.called || std::exchange(it.logged, true) || !is_unchecked(it)) continue;
    char* const plain =
        std::string_view(it.name).starts_with("_Z") ? abi::__cxa_demangle(it.name, nullptr, nullptr, nullptr) : nullptr;
    if (plain != nullptr) plain[std::strcspn(plain, "(")] = '\0';
    log_unchecked_call(plain != nullptr ? plain : it.name);
    std::free(plain);
  }
}

}  // namespace omp
