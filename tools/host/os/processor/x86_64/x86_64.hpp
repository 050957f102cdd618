// What the files of this folder share.
#pragma once

#include <sys/reg.h>  // the indices of the registers

#include "tools/host/os/processor/processor.hpp"

namespace sim::processor {

struct CpuidWords {
  unsigned eax = 0;
  unsigned ebx = 0;
  unsigned ecx = 0;
  unsigned edx = 0;
};

/// The processor that programs see on every machine.
CpuidWords simulated_cpuid(unsigned leaf, unsigned subleaf);

}  // namespace sim::processor
