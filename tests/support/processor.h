// What the tests' programs in C need of each processor.
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>

#ifdef __x86_64__
#include <cpuid.h>
#include <x86intrin.h>

// RDTSC, SHL RDX by 32, OR into RAX, RET.
#define READING_CODE "\x0f\x31\x48\xc1\xe2\x20\x48\x09\xd0\xc3"

static inline unsigned long long read_counter(void) { return __rdtsc(); }

static inline void describe_processor(void) {
  const unsigned leaves[] = {0, 1, 4, 7, 0xb, 0x80000001, 0x80000002, 0x80000007};
  for (size_t i = 0; i < sizeof leaves / sizeof *leaves; ++i) {
    unsigned eax, ebx, ecx, edx;
    __cpuid_count(leaves[i], 0, eax, ebx, ecx, edx);
    printf("%x:%x:%x:%x ", eax, ebx, ecx, edx);
  }
  puts("");
}
#else
// MRS X0 of CNTVCT_EL0, RET.
#define READING_CODE "\x40\xe0\x3b\xd5\xc0\x03\x5f\xd6"

static inline unsigned long long read_counter(void) {
  unsigned long long cycles;
  __asm__ volatile("mrs %0, cntvct_el0" : "=r"(cycles));
  return cycles;
}

static inline void describe_processor(void) {
  unsigned long frequency;
  __asm__ volatile("mrs %0, cntfrq_el0" : "=r"(frequency));
  printf("%lu Hz\n", frequency);
}
#endif

// As a compiler at run time would. Only a trap can hide that.
static inline unsigned long long read_counter_in_new_code(void) {
  char* code = mmap(NULL, sizeof READING_CODE, PROT_READ | PROT_WRITE | PROT_EXEC, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  memcpy(code, READING_CODE, sizeof READING_CODE);
  __builtin___clear_cache(code, code + sizeof READING_CODE);
  return ((unsigned long long (*)(void))code)();
}
