// digests SEED SCENARIO...: the row of digests.tsv for each run.
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <iterator>
#include <string>

#include "protocols/catalog.hpp"
#include "sim/core/parse_json.hpp"
#include "sim/scenario/run.hpp"

int main(int argc, char** argv) {
  if (argc < 3) {
    std::fputs("usage: digests SEED SCENARIO...\n", stderr);
    return 2;
  }
  sim::Registry registry;
  protocols::add_all(registry);
  const std::uint64_t seed = std::strtoull(argv[1], nullptr, 10);
  for (int i = 2; i < argc; ++i) {
    std::ifstream file(argv[i]);
    const auto document = sim::parse_json(std::string{std::istreambuf_iterator<char>(file), {}});
    const sim::Loaded loaded = document ? sim::load_scenario(*document, registry) : sim::Loaded{};
    if (!loaded.scenario) {
      std::fprintf(stderr, "digests: %s is no scenario\n", argv[i]);
      return 2;
    }
    sim::Run run(*loaded.scenario, seed);
    run.finish();
    const sim::Report report = run.report();
    std::printf("%s\t%016llx\t%llu\t%s\n", argv[i], static_cast<unsigned long long>(report.digest),
                static_cast<unsigned long long>(report.counters.events), report.verdict().c_str());
  }
}
