// The clients' histories of a run, kept from one check to the next. Internal to sim/scenario.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/consistency/history.hpp"

namespace sim {

class World;
struct Scenario;

/// A cache, so that each observation is parsed once. Its copy is empty: searches and the viewer make thousands of copies of a run,
/// and judge few of them.
class KeptHistories {
 public:
  KeptHistories() = default;
  KeptHistories(const KeptHistories&) {}
  KeptHistories(KeptHistories&&) noexcept = default;
  KeptHistories& operator=(KeptHistories other) noexcept {
    kept_.swap(other.kept_);
    return *this;
  }
  ~KeptHistories() = default;

  /// What Run::history() returns now, but without faults, which checkers ignore. Valid until the next call.
  check::History& update(const World& world, const Scenario& scenario, std::string_view system, std::string_view workload);

 private:
  struct Kept {
    std::string system;
    std::string workload;
    std::uint64_t next_observation = 0;
    check::HistoryBuilder builder{};
  };
  std::vector<Kept> kept_;
};

}  // namespace sim
