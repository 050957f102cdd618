// The help of `simulate cc` and `simulate c++`. Their words never reach CLI11: they belong to the compiler.
#include "tools/host/options.hpp"
#include "tools/host/os/terminal.hpp"

namespace sim::cli {

void add_cc(CLI::App& app, Action& chosen) {
  for (CLI::App* command : {app.add_subcommand("cc", "Compile an MPI or OpenMP program in C. `simulate c++` does so for C++"),
                            app.add_subcommand("c++", "Compile an MPI or OpenMP program in C++")->group("")}) {
    command->footer(
        "\nAll words go to the system's compiler, or to the one in FAULTLINE_CC or FAULTLINE_CXX.\n"
        "The program gets Faultline's MPI library, or with -fopenmp its OpenMP runtime.\n\nExamples:\n"
        "  simulate cc ring.c -o ring\n  simulate c++ -O2 -fopenmp sum.cpp -o sum\n  make MPICC='simulate cc'");
    command->callback([&chosen, command] {
      chosen = [command] {
        complain("name the files to compile, as in: simulate " + command->get_name() + " ring.c -o ring");
        return Exit::usage;
      };
    });
  }
}

}  // namespace sim::cli
