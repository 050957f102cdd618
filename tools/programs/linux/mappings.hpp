// The address space of a process, from /proc/PID/maps.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "tools/programs/linux/descriptors.hpp"

namespace sim::kernel {

struct Mapping {
  std::uint64_t start = 0;
  std::uint64_t end = 0;
  std::string permissions;  ///< as "rw-s"
  std::uint64_t offset = 0;
  FileId file{};
  std::string path;

  bool is_shared() const { return permissions.ends_with('s'); }
  /// The vDSO, its data, and the like. Each kernel has others.
  bool is_of_kernel() const { return path.starts_with("[v") || path == "[uprobes]"; }
};

/// Rounded up to the pages of this machine, which may be larger than kPageBytes.
std::uint64_t whole_pages(std::uint64_t bytes);

std::vector<Mapping> parse_mappings(const std::string& maps);
/// Without those of the kernel. Neighbours that look alike are one: kernels differ in the unseen flags that keep them apart.
std::vector<Mapping> as_on_every_kernel(const std::vector<Mapping>& mappings);
std::optional<Mapping> mapping_at(const TracedThread& thread, std::uint64_t address);
/// For messages: "the address 0x7f12 (/usr/bin/x+0x12)".
std::string describe_address(const TracedThread& thread, std::uint64_t address);

}  // namespace sim::kernel
