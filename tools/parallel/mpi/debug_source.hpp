// The source lines of the sites that ranks name.
#pragma once

#include "protocols/compute/mpi/program.hpp"

namespace protocols::mpi {

/// Of one program. The names of stacks are known to all, because a rank also names the calls of other programs of its job.
class DebugSource final : public Source {
 public:
  explicit DebugSource(std::string binary) : binary_(std::move(binary)) {}
  std::string place(std::uint64_t site) const override;

  /// `addresses`: a call and its callers.
  void add_stack(std::uint64_t site, const std::vector<std::uint32_t>& addresses) const;
  /// The same for one without a name. Returns its site.
  std::uint64_t add_stack(const std::vector<std::uint32_t>& addresses) const;

 private:
  std::string binary_;
};

}  // namespace protocols::mpi
