// What functions of the C library, of libstdc++ and of libgfortran do to the program's memory.
// A model claims no more than the call surely touches. One byte of a variable is enough to find a race on it.
#include <fnmatch.h>
#include <sys/resource.h>
#include <sys/times.h>

#include <cmath>
#include <cstdio>
#include <cstring>
#include <istream>
#include <string_view>
#include <typeinfo>

#include "tools/parallel/openmp/runtime/files.hpp"
#include "tools/parallel/openmp/runtime/imports.hpp"
#include "tools/parallel/openmp/runtime/memory.hpp"
#include "tools/parallel/openmp/runtime/pieces.hpp"
#include "tools/parallel/openmp/runtime/team.hpp"

namespace omp {

namespace {

/// Functions that keep a state for all threads. POSIX lists them among those that need not be thread-safe.
enum class Hidden : std::uint8_t { strtok, localtime, asctime, drand48 };
constexpr std::array<const char*, 4> kHiddenNames{"strtok", "localtime and gmtime", "asctime and ctime", "drand48"};
std::array<std::uint64_t, kHiddenNames.size()> hidden_states;

std::size_t number_at(const Call& call, std::size_t n) { return reinterpret_cast<std::size_t>(call.arguments[n]); }

void reads(const Call& call, const void* address, std::size_t size) {
  if (address != nullptr) check(address, size, kRead, call.pc);
}
void writes(const Call& call, const void* address, std::size_t size) {
  if (address != nullptr) check(address, size, kWrite, call.pc);
}
void changes(const Call& call, Hidden state) { writes(call, &hidden_states[static_cast<std::size_t>(state)], 1); }

/// Returns the number of bytes, with the final zero.
std::size_t reads_text(const Call& call, const char* text, std::size_t most = SIZE_MAX) {
  const std::size_t size = text == nullptr ? 0 : std::min(strnlen(text, std::min<std::size_t>(most, PTRDIFF_MAX)) + 1, most);
  reads(call, text, size);
  return size;
}

void compares(const Call& call, std::size_t most, bool texts) {
  const char* a = call.arguments[0];
  const char* b = call.arguments[1];
  std::size_t equal = 0;
  while (equal < most && a[equal] == b[equal] && (!texts || a[equal] != '\0')) ++equal;
  reads(call, a, std::min(equal + 1, most));
  reads(call, b, std::min(equal + 1, most));
}

/// A search, or the reading of a number, ends where it has its result.
void reads_up_to(const Call& call, const void* found) {
  const char* text = call.arguments[0];
  if (found == nullptr) {
    reads_text(call, text);
  } else {
    reads(call, text, static_cast<std::size_t>(static_cast<const char*>(found) - text) + 1);
  }
}

void reads_number(const Call& call) {
  const char* text = call.arguments[0];
  text += std::strspn(text, " \t\n");
  reads_up_to(call, text + std::strspn(text, "+-0123456789"));
}

void splits(const Call& call, const char* text) {
  if (text == nullptr) return;
  const char* end = text + std::strspn(text, call.arguments[1]);
  end += std::strcspn(end, call.arguments[1]);
  reads(call, text, static_cast<std::size_t>(end - text) + 1);
  if (*end != '\0') writes(call, end, 1);
}

void uses_file(const Call& call, const void* file) { use_file(file, call.pc); }
void prints_to(const Call& call, const void* file) {
  uses_file(call, file);
  note_output();
}

void prints_unlocked(const Call& call, const void* file) {
  use_unlocked_file(file, call.pc);
  note_output();
}

void reads_line(const Call& call, const void* file) {
  uses_file(call, file);
  writes(call, call.arguments[0], sizeof(char*));
  writes(call, call.arguments[1], sizeof(std::size_t));
}

/// The position of a stream: the six pointers of its buffer.
void uses_buffer(const Call& call, const void* buffer, unsigned kind) {
  check(static_cast<const char*>(buffer) + sizeof(void*), 6 * sizeof(void*), kind, call.pc);
}

/// The standard streams have no position of their own, unless sync_with_stdio is off, and so any thread may use them.
/// A buffer of the program's own class is instrumented.
void uses_stream(const Call& call, const char* stream, unsigned kind) {
  // Input and output streams find their virtual base in the same way.
  const std::streambuf* buffer = reinterpret_cast<const std::istream*>(stream)->rdbuf();
  if (buffer == nullptr) return;
  const std::type_info* type = (*reinterpret_cast<const std::type_info* const* const*>(buffer))[-1];
  const std::string_view name = type == nullptr ? "" : type->name();
  const bool in_memory = name.find("15basic_stringbuf") != std::string_view::npos;
  // Such a buffer passes each call on to the FILE in its first member.
  if (name.find("18stdio_sync_filebuf") != std::string_view::npos)
    use_file(*reinterpret_cast<const void* const*>(buffer + 1), call.pc);
  if (!in_memory && kind == kWrite) note_output();
  if (name.find("13stdio_filebuf") != std::string_view::npos) note_output_to_own_buffer();
  if (in_memory || name.starts_with("St13basic_filebuf")) uses_buffer(call, buffer, kind);
}
void moves_stream(const Call& call) { uses_stream(call, call.arguments[0], kWrite); }

/// The length of a std::string, which each change of it writes.
const char* length_of(const char* string) { return string + sizeof(void*); }

/// What rdstate() gives. It follows the table of methods, the precision, the width, the flags and the mask of exceptions.
const char* state_of(const char* ios) { return ios + 3 * sizeof(void*) + 2 * sizeof(int); }

struct Entry {
  std::string_view patterns;  ///< of the shell, between spaces
  Model model;
};

#define OMP_MODEL(patterns, ...)                                        \
  Entry {                                                               \
    patterns, []([[maybe_unused]] const Call& call) {                   \
      [[maybe_unused]] const auto& [a, b, c, d, e, f] = call.arguments; \
      __VA_ARGS__;                                                      \
    }                                                                   \
  }

// The first that matches counts.
constexpr std::array kModels {
  OMP_MODEL("free realloc reallocarray _ZdlPv* _ZdaPv*", expect_free(a, call.pc)),
      OMP_MODEL("posix_memalign", writes(call, a, sizeof(void*))),

      OMP_MODEL("strlen strdup strrchr", reads_text(call, a)),
      OMP_MODEL("strnlen strndup", reads_text(call, a, number_at(call, 1))),
      OMP_MODEL("strcmp strcasecmp strcoll", compares(call, SIZE_MAX, true)),
      OMP_MODEL("strncmp strncasecmp", compares(call, number_at(call, 2), true)),
      OMP_MODEL("memcmp bcmp", compares(call, number_at(call, 2), false)),
      OMP_MODEL("strchr", reads_up_to(call, std::strchr(a, static_cast<int>(number_at(call, 1))))),
      OMP_MODEL("strstr", reads_up_to(call, std::strstr(a, b)); reads_text(call, b)),
      OMP_MODEL("strpbrk strcspn", reads_up_to(call, std::strpbrk(a, b)); reads_text(call, b)),
      OMP_MODEL("strspn", reads_up_to(call, a + std::strspn(a, b)); reads_text(call, b)),
      OMP_MODEL("memchr", const void* found = std::memchr(a, static_cast<int>(number_at(call, 1)), number_at(call, 2));
                found == nullptr ? reads(call, a, number_at(call, 2)) : reads_up_to(call, found)),
      OMP_MODEL("stpcpy", writes(call, a, reads_text(call, b))),
      OMP_MODEL("strncpy stpncpy", reads_text(call, b, number_at(call, 2)); writes(call, a, number_at(call, 2))),
      OMP_MODEL("strncat", const std::size_t end = reads_text(call, a) - 1;
                writes(call, a + end, reads_text(call, b, number_at(call, 2)))),
      OMP_MODEL("mempcpy", reads(call, b, number_at(call, 2)); writes(call, a, number_at(call, 2))),
      OMP_MODEL("bzero explicit_bzero", writes(call, a, number_at(call, 1))), OMP_MODEL("atoi atol atoll atof", reads_number(call)),
      OMP_MODEL("strto[dfl] strtol[dl] strtoul strtoull __isoc23_strto*l", reads_number(call); writes(call, b, sizeof(char*))),
      OMP_MODEL("qsort qsort_r", if (number_at(call, 1) > 1) writes(call, a, number_at(call, 1) * number_at(call, 2))),
      OMP_MODEL("strftime", reads(call, d, 1); writes(call, a, std::min<std::size_t>(number_at(call, 1), 1))),

      OMP_MODEL("strtok", changes(call, Hidden::strtok); splits(call, a)),
      OMP_MODEL("strtok_r", splits(call, a != nullptr ? a : *reinterpret_cast<char**>(c)); writes(call, c, sizeof(char*))),
      OMP_MODEL("strsep", splits(call, *reinterpret_cast<char**>(a)); writes(call, a, sizeof(char*))),
      OMP_MODEL("localtime gmtime", reads(call, a, 1); changes(call, Hidden::localtime)),
      OMP_MODEL("asctime ctime", reads(call, a, 1); changes(call, Hidden::asctime)),
      OMP_MODEL("localtime_r gmtime_r asctime_r ctime_r", reads(call, a, 1); writes(call, b, 1)),
      OMP_MODEL("[dlms]rand48", changes(call, Hidden::drand48)),
      OMP_MODEL("rand_r [ejn]rand48 frexp* modf* remquo* lgamma*_r", writes(call, a, 1)),
      OMP_MODEL("sincos* omp_get_schedule omp_get_schedule_", writes(call, a, 1); writes(call, b, 1)),
      OMP_MODEL("lgamma* gamma gamma[fl]", writes(call, &signgam, sizeof signgam)),

      OMP_MODEL("time", writes(call, a, sizeof(time_t))), OMP_MODEL("times", writes(call, a, sizeof(tms))),
      OMP_MODEL("gettimeofday", writes(call, a, sizeof(timeval))), OMP_MODEL("clock_gettime", writes(call, b, sizeof(timespec))),
      OMP_MODEL("getrusage", writes(call, b, sizeof(rusage))), OMP_MODEL("nanosleep", reads(call, a, sizeof(timespec))),
      OMP_MODEL("clock_nanosleep", reads(call, c, sizeof(timespec))),

      // Who takes a lock or a semaphore reads its first byte.
      OMP_MODEL(
          "pthread_*_init pthread_*_destroy pthread_*attr_set* sem_init sem_destroy mtx_init mtx_destroy cnd_init cnd_destroy",
          writes(call, a, 1)),
      OMP_MODEL("pthread_*attr_get* sem_getvalue", reads(call, a, 1); writes(call, b, 1)),

      OMP_MODEL("fopen fopen64", reads_text(call, a); reads_text(call, b)),
      OMP_MODEL("fclose", close_file(a, call.pc); expect_free(a, call.pc)),
      OMP_MODEL("fflush", a == nullptr ? flush_all_files(call.pc) : uses_file(call, a)),
      OMP_MODEL("feof ferror clearerr fgetc getc rewind fseek fseeko fseeko64 ftell ftello ftello64", uses_file(call, a)),
      OMP_MODEL("getchar", uses_file(call, stdin)), OMP_MODEL("ungetc", uses_file(call, b)),
      OMP_MODEL("puts", reads_text(call, a); prints_to(call, stdout)),
      OMP_MODEL("perror", reads_text(call, a); prints_to(call, stderr)),
      OMP_MODEL("fputs", reads_text(call, a); prints_to(call, b)), OMP_MODEL("putchar", prints_to(call, stdout)),
      OMP_MODEL("putc fputc", prints_to(call, b)),
      OMP_MODEL("fwrite", reads(call, a, number_at(call, 1) * number_at(call, 2)); prints_to(call, d)),
      OMP_MODEL("putc_unlocked fputc_unlocked", prints_unlocked(call, b)),
      OMP_MODEL("putchar_unlocked", prints_unlocked(call, stdout)),
      OMP_MODEL("fputs_unlocked", reads_text(call, a); prints_unlocked(call, b)),
      OMP_MODEL("getc_unlocked fgetc_unlocked __uflow", use_unlocked_file(a, call.pc)),
      OMP_MODEL("getchar_unlocked", use_unlocked_file(stdin, call.pc)),
      OMP_MODEL("fflush_unlocked __overflow", if (a != nullptr) prints_unlocked(call, a)),
      OMP_MODEL("fwrite_unlocked", reads(call, a, number_at(call, 1) * number_at(call, 2)); prints_unlocked(call, d)),
      OMP_MODEL("feof_unlocked ferror_unlocked", reads(call, a, 1)),
      OMP_MODEL("__fwritable __flbf __fbufsize", check(a, 1, kAtomic + kRead, call.pc)),
      OMP_MODEL("write pwrite pwrite64", reads(call, b, number_at(call, 2));
                note_unbuffered_output(static_cast<int>(number_at(call, 0)))),
      OMP_MODEL("getline", reads_line(call, c)), OMP_MODEL("getdelim __getdelim", reads_line(call, d)),

      OMP_MODEL("_ZSt16__ostream_insertIc* _ZNSo5writeE*", moves_stream(call); reads(call, b, number_at(call, 2))),
      // Inline functions, such as std::print, make a sentry and then call the buffer.
      OMP_MODEL("_ZNS[io]6sentryC[12]E*", uses_stream(call, b, kWrite)),
      OMP_MODEL("_ZStlsIcS*basic_ostream*__cxx1112basic_stringI*", moves_stream(call); reads(call, length_of(b), 1)),
      OMP_MODEL("_ZStlsISt11char_traitsIcEERSt13basic_ostream*PKc", moves_stream(call); reads_text(call, b)),
      OMP_MODEL("_ZSt7getlineI* _ZStrsI*basic_istream*__cxx1112basic_stringI*", moves_stream(call); writes(call, length_of(b), 1)),
      OMP_MODEL("_ZNSirsER* _ZNSi10_M_extractI* _ZNSi7getlineEPc* _ZNSi4readEPc* _ZNSi3getERc _ZStrsI*basic_istream*ES6_RS3_",
                moves_stream(call);
                writes(call, b, 1)),
      OMP_MODEL(
          "_ZNSols* _ZNSo9_M_insertI* _ZNSo3putEc _ZNSo5flushEv _ZNSo5seekpE* _ZSt4endlI* _ZSt5flushI* _ZStlsI*basic_ostream* "
          "_ZNSirs* _ZNSi3getEv _ZNSi4peekEv _ZNSi6ignoreE* _ZNSi5seekgE* _ZNSt7__cxx11*stringstreamI*3strERK*",
          moves_stream(call)),
      OMP_MODEL("_ZNKSt7__cxx11*stringstreamI*3strEv _ZNKRSt7__cxx11*stringstreamI*3strEv", uses_stream(call, b, kRead)),
      OMP_MODEL("_ZNKSt7__cxx11*stringbufI*3strEv _ZNKRSt7__cxx11*stringbufI*3strEv", uses_buffer(call, b, kRead)),
      OMP_MODEL("_ZNSt7__cxx11*stringstreamI*EED1Ev", moves_stream(call)),
      OMP_MODEL("_ZNSt7__cxx1115basic_stringbufI*7_M_syncE*", uses_buffer(call, a, kWrite)),
      OMP_MODEL("_ZNSt9basic_iosI*5clearE* _ZNSt9basic_iosI*4initE*", writes(call, state_of(a), 1)),
      OMP_MODEL(
          "_ZNSt7__cxx11*stringstreamI*EE[CD][012]E* _ZNS[iod][CD][012]E* _ZNSt8ios_base[CD]* _ZNSt6locale[CD]* "
          "_ZNSt18condition_variable[CD]* _ZNSt*_errorC*",
          writes(call, a, 1)),
      OMP_MODEL("_ZNKSt8__detail20_Prime_rehash_policy*", writes(call, a + sizeof(std::size_t), 1)),
      OMP_MODEL("_ZSt11_Hash_bytes*", reads(call, a, number_at(call, 1))),

      OMP_MODEL(
          "_gfortran_transfer_integer_write _gfortran_transfer_real_write _gfortran_transfer_logical_write "
          "_gfortran_transfer_complex_write",
          reads(call, b, 1)),
      OMP_MODEL("_gfortran_transfer_character_write", reads(call, b, number_at(call, 2))),
      OMP_MODEL("_gfortran_transfer_integer _gfortran_transfer_real _gfortran_transfer_logical _gfortran_transfer_complex",
                writes(call, b, 1)),
      OMP_MODEL("_gfortran_transfer_character", writes(call, b, number_at(call, 2))),
      OMP_MODEL("_gfortran_random_r[48] _gfortran_cpu_time_[48]", writes(call, a, 1)),
      OMP_MODEL("_gfortran_system_clock_[48]", writes(call, a, 1); writes(call, b, 1); writes(call, c, 1)),
      OMP_MODEL("_gfortran_string_len_trim", reads(call, b, number_at(call, 0))),
      OMP_MODEL("_gfortran_concat_string", reads(call, d, number_at(call, 2)); reads(call, f, number_at(call, 4));
                writes(call, b, number_at(call, 0))),
};

constexpr std::string_view kHarmless =
    "malloc calloc aligned_alloc memalign _Zn[wa]m* abort exit __assert_fail __errno_location __tls_get_addr __ctype_*_loc "
    "isalnum isalpha isdigit islower isupper isspace ispunct isprint isxdigit tolower toupper abs labs llabs ldexp ldexp[fl] "
    "sched_yield sched_getcpu pthread_self getpid MPI_* MPIX_* PMPI_* _gfortran_runtime_error* "
    "__cxa_[!d]* __gxx_personality_v0 __dynamic_cast __once_proxy _ZSt*__throw_* _ZNSaI* _ZNSt6chrono* "
    "_ZNSo6sentryD* _ZNKSt9basic_iosI* _ZNKSt5ctypeI* _ZSt9use_facetI* "
    // The last owner destroys an exception, and libstdc++ counts the owners with atomics that are not seen.
    "_ZNSt*_errorD* _ZNKSt*4whatEv _ZNSt9exceptionD* _ZNSt15__exception_ptr* _ZNSt13__future_base*";

/// Those of libm that have no model. All others take and give only numbers.
constexpr std::string_view kMathWithPointers =
    "fe*env fe*exceptflag fe*mode feholdexcept nan* *payload* totalorder* canonicalize* _ZGV*sincos*";

bool matches(std::string_view patterns, const char* function) {
  while (!patterns.empty()) {
    const std::string_view pattern = patterns.substr(0, patterns.find(' '));
    patterns.remove_prefix(std::min(pattern.size() + 1, patterns.size()));
    if (!std::string_view(function).starts_with(pattern.substr(0, pattern.find_first_of("*[")))) continue;
    std::array<char, 96> text{};
    pattern.copy(text.data(), text.size() - 1);
    if (fnmatch(text.data(), function, 0) == 0) return true;
  }
  return false;
}

}  // namespace

Model model_of(const char* function) {
  const auto found = std::find_if(kModels.begin(), kModels.end(), [&](const Entry& it) { return matches(it.patterns, function); });
  return found == kModels.end() ? nullptr : found->model;
}

bool is_harmless(const char* function, std::string_view library) {
  if (library.starts_with("libm.so") || library.starts_with("libmvec.so")) return !matches(kMathWithPointers, function);
  return library.starts_with("libgcc_s.so") || matches(kHarmless, function);
}

const char* hidden_state_at(const void* address) {
  for (std::size_t i = 0; i < hidden_states.size(); ++i) {
    if (address == &hidden_states[i]) return kHiddenNames[i];
  }
  return address == &signgam ? "lgamma" : "";
}

}  // namespace omp
