// The help of `simulate cc` and `simulate c++`. Other words never reach CLI11: they belong to the compiler.
#include "tools/host/options.hpp"
#include "tools/host/os/home.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/parallel/cc/command.hpp"

namespace sim::cli {

void add_cc(CLI::App& app, Action& chosen) {
  for (CLI::App* command : {app.add_subcommand("cc", "Compile an MPI or OpenMP program in C. `simulate c++` does so for C++"),
                            app.add_subcommand("c++", "Compile an MPI or OpenMP program in C++")->group("")}) {
    const CLI::Option* path = command->add_flag("--print-path")
                                  ->description("Print the folder with mpicc, mpiexec, gcc and others, to put first in PATH");
    command->footer(
        "\nAll other words go to the system's compiler, or to the one in FAULTLINE_CC or FAULTLINE_CXX.\n"
        "The program gets Faultline's MPI library, or with -fopenmp its OpenMP runtime.\n"
        "--instrument shows an MPI program's loads and stores to `mpirun`, as -fopenmp does.\n\nExamples:\n"
        "  simulate cc ring.c -o ring\n  simulate c++ -O2 -fopenmp sum.cpp -o sum\n"
        "  PATH=\"$(simulate cc --print-path):$PATH\" make");
    command->callback([&chosen, command, path] {
      chosen = [command, path] {
        if (path->count() > 0) {
          print((home_folder() / kDropInFolder).string() + "\n");
          return Exit::ok;
        }
        complain("name the files to compile, as in: simulate " + command->get_name() + " ring.c -o ring");
        return Exit::usage;
      };
    });
  }
}

}  // namespace sim::cli
