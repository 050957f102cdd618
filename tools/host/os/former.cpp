// What only programs of earlier releases call.
#include "tools/host/os/heard.hpp"
#include "tools/host/os/programs.hpp"

namespace sim::cli {

void add_remark_of_node(const std::string& node, const std::string& remark) {
  hear({.kind = verdicts::Remark::Kind::not_simulated, .node = node, .text = remark});
}

std::vector<std::string> remarks_of_nodes() { return unsimulated_in(heard_remarks()); }

void add_remark_of_program(const std::string& sentence) { hear({.kind = verdicts::Remark::Kind::uncontrolled, .text = sentence}); }

std::vector<std::string> remarks_of_programs() { return uncontrolled_in(heard_remarks()); }

void note_run_in_real_time() { hear({.kind = verdicts::Remark::Kind::real_time}); }

bool programs_ran_in_real_time() { return has_remark(heard_remarks(), verdicts::Remark::Kind::real_time); }

}  // namespace sim::cli
