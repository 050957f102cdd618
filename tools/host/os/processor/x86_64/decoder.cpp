// Where instructions begin, by Capstone. It is large, and most machines never need it, so it is opened at run time.
#include "tools/host/os/processor/processor.hpp"

#ifdef FAULTLINE_HAS_CAPSTONE

#include <capstone/capstone.h>
#include <dlfcn.h>

#include <mutex>

namespace sim::processor {

namespace {

struct Capstone {
  void* library = dlopen(("libcapstone.so." + std::to_string(CS_API_MAJOR)).c_str(), RTLD_NOW | RTLD_LOCAL);
#define FROM_CAPSTONE(name) decltype(&::name) name = reinterpret_cast<decltype(&::name)>(library ? dlsym(library, #name) : nullptr)
  FROM_CAPSTONE(cs_open);
  FROM_CAPSTONE(cs_malloc);
  FROM_CAPSTONE(cs_disasm_iter);
#undef FROM_CAPSTONE
  csh handle = 0;
  cs_insn* instruction = nullptr;  // null: the library cannot be used
  std::mutex mutex;                // for these two

  Capstone() {
    if (cs_open != nullptr && cs_open(CS_ARCH_X86, CS_MODE_64, &handle) == CS_ERR_OK) instruction = cs_malloc(handle);
  }
};

Capstone& capstone() {
  static auto& one = *new Capstone;  // never destroyed: one thread may exit while others run
  return one;
}

}  // namespace

bool has_decoder() { return capstone().instruction != nullptr; }

Decoded decode_until(std::string_view code, std::size_t offset) {
  if (!has_decoder()) return Decoded::unknown;
  Capstone& decoder = capstone();
  const std::lock_guard lock(decoder.mutex);
  const auto* bytes = reinterpret_cast<const std::uint8_t*>(code.data());
  std::size_t left = code.size();
  std::uint64_t place = 0;
  while (place < offset) {
    if (!decoder.cs_disasm_iter(decoder.handle, &bytes, &left, &place, decoder.instruction)) return Decoded::unknown;
  }
  return place == offset ? Decoded::boundary : Decoded::inside;
}

}  // namespace sim::processor

#else

namespace sim::processor {

bool has_decoder() { return false; }

Decoded decode_until(std::string_view /*code*/, std::size_t /*offset*/) { return Decoded::unknown; }

}  // namespace sim::processor

#endif
