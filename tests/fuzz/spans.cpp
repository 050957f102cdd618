// Any bytes, as a file for `import`, give a mistake or a model; and the model's scenario is JSON.
#include <cstdint>
#include <cstdlib>
#include <string>

#include "sim/core/parse_json.hpp"
#include "tools/traces/documents.hpp"
#include "tools/traces/model.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace sim::imports;  // NOLINT(google-build-using-namespace)
  auto file = sim::cli::InputFile::of_text(std::string(data, data + size));
  Recording recording;
  if (const auto error = read_documents(file, recording)) {
    if (error->what.empty()) std::abort();
    return 0;
  }
  auto forest = assemble(recording);
  if (!forest) return 0;
  const auto model = model_of(*forest, recording.names, 1);
  if (model && !sim::parse_json(scenario_text(*model, "fuzzed"))) std::abort();
  return 0;
}
