// The labels that the assembly of each processor's vdso.cpp defines.
#pragma once

#include <cstdint>

#include "tools/host/os/processor/processor.hpp"

extern "C" {
[[gnu::visibility("hidden")]] extern const char faultline_vdso_clock_gettime[];
[[gnu::visibility("hidden")]] extern const char faultline_vdso_gettimeofday[];
[[gnu::visibility("hidden")]] extern const char faultline_vdso_end[];
}

namespace sim::processor {

/// `vdso` with the code between those labels.
inline Vdso with_assembled_code(Vdso vdso) {
  const auto offset_of = [](const char* label) {
    return reinterpret_cast<std::uintptr_t>(label) - reinterpret_cast<std::uintptr_t>(faultline_vdso_clock_gettime);
  };
  vdso.code = {faultline_vdso_clock_gettime, offset_of(faultline_vdso_end)};
  vdso.gettimeofday_offset = offset_of(faultline_vdso_gettimeofday);
  return vdso;
}

}  // namespace sim::processor
