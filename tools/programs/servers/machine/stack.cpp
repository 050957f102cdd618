#include "tools/programs/servers/machine/stack.hpp"

#include <cxxabi.h>
#include <elfutils/libdwfl.h>

#include <cstdlib>
#include <map>
#include <memory>

#include "tools/host/symbols/source_lines.hpp"
#include "tools/programs/guest/orders.hpp"
#include "tools/programs/linux/pid_namespace.hpp"

namespace sim::servers {

namespace {

constexpr std::size_t kMaxFrames = 24;

/// libdw's own search would ask a debuginfod server.
int no_separate_debug_info(Dwfl_Module*, void**, const char*, Dwarf_Addr, const char*, const char*, GElf_Word, char**) {
  return -1;
}

int add_frame(Dwfl_Frame* frame, void* list) {
  auto& addresses = *static_cast<std::vector<Dwarf_Addr>*>(list);
  Dwarf_Addr address = 0;
  bool is_activation = false;
  if (!dwfl_frame_pc(frame, &address, &is_activation)) return DWARF_CB_ABORT;
  addresses.push_back(is_activation ? address : address - 1);  // a return address may belong to the next line
  return addresses.size() > kMaxFrames ? DWARF_CB_ABORT : DWARF_CB_OK;
}

std::string function_at(Dwfl_Module* module, Dwarf_Addr address) {
  const char* const symbol = dwfl_module_addrname(module, address);
  if (symbol == nullptr) return "?";
  if (!std::string_view(symbol).starts_with("_Z")) return symbol;
  const std::unique_ptr<char, void (*)(void*)> name(abi::__cxa_demangle(symbol, nullptr, nullptr, nullptr), std::free);
  return name ? name.get() : symbol;
}

/// The debug information of each file is read once.
std::vector<std::string> frames_at(Dwfl* session, const std::vector<Dwarf_Addr>& addresses) {
  std::map<Dwfl_Module*, std::vector<std::size_t>> by_module;
  for (std::size_t i = 0; i < addresses.size(); ++i) by_module[dwfl_addrmodule(session, addresses[i])].push_back(i);
  std::vector<std::string> frames(addresses.size(), "?");
  for (const auto& [module, indices] : by_module) {
    GElf_Addr bias = 0;
    if (module == nullptr || dwfl_module_getelf(module, &bias) == nullptr) continue;
    std::vector<std::uint64_t> offsets;
    for (const std::size_t i : indices) offsets.push_back(addresses[i] - bias);
    const char* const file = dwfl_module_info(module, nullptr, nullptr, nullptr, nullptr, nullptr, nullptr, nullptr);
    auto index = indices.begin();
    for (const cli::SourcePlace& place : cli::source_places(file, offsets)) {
      const std::string function = place.function.empty() ? function_at(module, addresses[*index]) : place.function;
      frames[*index] = function + (place.line == 0 ? " in " : " at ") + place.text();
      ++index;
    }
  }
  return frames;
}

}  // namespace

std::vector<std::string> stack_of(const kernel::Thread& thread) {
  static constexpr Dwfl_Callbacks kCallbacks{.find_elf = dwfl_linux_proc_find_elf,
                                             .find_debuginfo = no_separate_debug_info,
                                             .section_address = nullptr,
                                             .debuginfo_path = nullptr};
  const kernel::OwnProc for_libdw;
  const std::unique_ptr<Dwfl, void (*)(Dwfl*)> session(dwfl_begin(&kCallbacks), dwfl_end);
  if (!session || dwfl_linux_proc_report(session.get(), thread.tid()) != 0) return {};
  dwfl_report_end(session.get(), nullptr, nullptr);
  if (dwfl_linux_proc_attach(session.get(), thread.tid(), true) != 0) return {};
  std::vector<Dwarf_Addr> addresses;
  dwfl_getthread_frames(session.get(), thread.tid(), add_frame, &addresses);  // after an error, the frames so far are right
  std::vector<std::string> frames = frames_at(session.get(), addresses);
  if (frames.size() > kMaxFrames) frames.back() = guest::event::kMoreFrames;
  return frames;
}

std::filesystem::path program_of(const kernel::Thread& thread) {
  return kernel::read_link(kernel::path_in_proc(thread.tid(), "exe"));
}

}  // namespace sim::servers
