// Loader: opens modules. They come only from beside the program, or from a path on the command line.
#pragma once

#include <string>
#include <string_view>

#include "sim/scenario/registry.hpp"

namespace sim::cli {

/// The protocols of this project. Each module is loaded when one of its protocols is first asked for. If that fails, the program
/// ends with a sentence.
const Shelf& stock_shelf();
/// From now on the shelf offers only what is built already. For completions, which must answer at once.
void never_build_modules();

/// The function of that name in a tool. If there is none, the program ends with a sentence.
void* tool_function(std::string_view tool, const char* name);

/// Adds the protocols of a user's module (module.hpp). Returns the reason why it is refused, or an empty text.
std::string load_own_module(const std::string& path, Registry& registry);

}  // namespace sim::cli
