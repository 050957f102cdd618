// For builds without the command: the built-in patterns run, and programs do not.
#include <cstdlib>

#include "protocols/compute/mpi/program.hpp"

namespace protocols::mpi {

std::unique_ptr<Process> start_program(const Config&, std::uint32_t) {
  struct Refusal final : Process {
    std::vector<Frame> exchange(std::string_view) override {
      return {{{.verb = Verb::fail}, "", "cannot start: this Faultline was built without FAULTLINE_COMMAND"}};
    }
  };
  return std::make_unique<Refusal>();
}

void cannot_repeat(const std::string&, bool) { std::abort(); }

}  // namespace protocols::mpi
