// Makes a module of a lab's lab.cpp. Its main() hands its protocols to sim::cli::run, which here only collects them.
#include "sim/cli/cli.hpp"
#include "tools/programs/maelstrom/spec.hpp"
#include "sim/modules/module.hpp"

int faultline_lab_main(int argc, char** argv);

namespace {
sim::check::Catalog* g_catalog = nullptr;
}

int sim::cli::run(int, char**, const Registry& registry) {
  for (check::SystemInfo system : registry.systems()) {
    system.costs = maelstrom::kCosts;
    g_catalog->add(std::move(system));
  }
  return 0;
}

FAULTLINE_MODULE(catalog) {
  g_catalog = &catalog;
  faultline_lab_main(0, nullptr);
}
