// The playground's host. A worker calls it once, as a shell calls `simulate`.
#include <emscripten.h>

#include "playground/host/editor.hpp"
#include "playground/tools/commands.hpp"
#include "playground/viewer/reasons.hpp"
#include "playground/viewer/viewer.hpp"
#include "sim/core/parse_json.hpp"
#include "sim/core/tree.hpp"
#include "tools/host/modules/loader.hpp"
#include "tools/host/os/terminal.hpp"

namespace playground {

namespace {

sim::cli::Exit dispatch(const sim::Value& request) {
  static sim::Registry registry;  // the viewer goes on after the call
  registry.fall_back_on(sim::cli::stock_shelf());
  const std::string command = sim::tree::text(request, "command");
  if (command == "view") return open_viewer(request, registry);
  if (command == "reasons") return send_reasons(sim::tree::text(request, "path"), registry);
  if (command == "mistakes") return send_mistakes(request, registry);
  if (command == "schema") return send_schema(request, registry);
  void* const function = sim::cli::tool_function("commands", "playground_command");
  return reinterpret_cast<decltype(&playground_command)>(function)(request, registry);
}

}  // namespace

/// Takes a request as JSON, and returns the exit code.
extern "C" EMSCRIPTEN_KEEPALIVE int playground_main(const char* text) {
  const auto request = sim::parse_json(text);
  if (!request) sim::cli::complain(request.error().what);
  return static_cast<int>(request ? dispatch(*request) : sim::cli::Exit::usage);
}

}  // namespace playground
