// The one file that compiles fmt. All others see only its declarations. Its shared library would bring the shared standard library
// with it, and `simulate` would start more slowly.
#define FMT_HEADER_ONLY
#include <fmt/format.h>

namespace sim::cli {

/// fmt::format() calls this function. Here it is inline, so the compiler writes it only if somebody takes its address.
[[gnu::used]] std::string (*const kFormat)(fmt::string_view, fmt::format_args) = &fmt::vformat;

}  // namespace sim::cli
