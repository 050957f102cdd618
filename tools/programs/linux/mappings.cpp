#include "tools/programs/linux/mappings.hpp"

#include <sys/sysmacros.h>
#include <unistd.h>

#include <array>
#include <cinttypes>
#include <cstdio>
#include <sstream>

namespace sim::kernel {

std::uint64_t whole_pages(std::uint64_t bytes) {
  const auto page = static_cast<std::uint64_t>(getpagesize());
  return (bytes + page - 1) / page * page;
}

std::vector<Mapping> parse_mappings(const std::string& maps) {
  std::vector<Mapping> mappings;
  std::istringstream lines(maps);
  for (std::string line; std::getline(lines, line);) {
    Mapping mapping;
    std::array<char, 5> permissions{};
    unsigned device_major = 0;
    unsigned device_minor = 0;
    int path_start = 0;
    const int fields =
        std::sscanf(line.c_str(), "%" SCNx64 "-%" SCNx64 " %4s %" SCNx64 " %x:%x %lu %n", &mapping.start, &mapping.end,
                    permissions.data(), &mapping.offset, &device_major, &device_minor, &mapping.file.inode, &path_start);
    if (fields != 7) continue;
    mapping.permissions = permissions.data();
    mapping.file.device = makedev(device_major, device_minor);
    mapping.path = line.substr(static_cast<std::size_t>(path_start));
    mappings.push_back(std::move(mapping));
  }
  return mappings;
}

std::vector<Mapping> as_on_every_kernel(const std::vector<Mapping>& mappings) {
  const auto continues = [](const Mapping& first, const Mapping& second) {
    const bool follows_in_file = first.file.inode == 0 || first.offset + (first.end - first.start) == second.offset;
    return first.end == second.start && first.permissions == second.permissions && first.file == second.file &&
           first.path == second.path && follows_in_file;
  };
  std::vector<Mapping> shown;
  for (const Mapping& mapping : mappings) {
    if (mapping.is_of_kernel()) continue;
    if (!shown.empty() && continues(shown.back(), mapping)) {
      shown.back().end = mapping.end;
    } else {
      shown.push_back(mapping);
    }
  }
  return shown;
}

std::optional<Mapping> mapping_at(const TracedThread& thread, std::uint64_t address) {
  for (Mapping& mapping : parse_mappings(thread.proc_file("maps"))) {
    if (mapping.start <= address && address < mapping.end) return std::move(mapping);
  }
  return std::nullopt;
}

std::string describe_address(const TracedThread& thread, std::uint64_t address) {
  std::ostringstream out;
  out << "the address 0x" << std::hex << address;
  const std::optional<Mapping> mapping = mapping_at(thread, address);
  if (mapping && mapping->path.starts_with('/'))
    out << " (" << mapping->path << "+0x" << address - mapping->start + mapping->offset << ")";
  return out.str();
}

}  // namespace sim::kernel
