#include "tools/programs/linux/stand_ins.hpp"

#include <sys/stat.h>

#include <map>
#include <memory>
#include <mutex>
#include <tuple>

#include "tools/host/os/cpu_traps.hpp"
#include "tools/host/symbols/queries.hpp"
#include "tools/programs/linux/mappings.hpp"

namespace sim::kernel {

namespace {

using processor::Query;
using Queries = std::vector<cli::QueryInFile>;

bool is_replaced(Query query) {
  if (query == Query::counter) return !cli::cpu_traps().counter;
  return processor::kIdentity.has_cpuid && !cli::cpu_traps().cpuid;
}

/// Each file is searched once. One that is no ELF file has the code of a compiler at run time, for which each report has a caveat.
std::shared_ptr<const Queries> queries_of(const std::string& file) {
  using Version = std::tuple<dev_t, ino_t, off_t, time_t, long>;
  static std::mutex mutex;
  static auto& known = *new std::map<Version, std::shared_ptr<const Queries>>;  // one thread may exit while others run
  struct stat status {};
  if (stat(file.c_str(), &status) != 0) return std::make_shared<Queries>();
  const std::lock_guard lock(mutex);
  auto& queries = known[{status.st_dev, status.st_ino, status.st_size, status.st_ctim.tv_sec, status.st_ctim.tv_nsec}];
  if (queries) return queries;
  Result<Queries> found = cli::queries_in(file);
  queries = std::make_shared<Queries>(found ? *std::move(found) : Queries());
  return queries;
}

}  // namespace

bool StandIns::are_needed() { return (is_replaced(Query::counter) || is_replaced(Query::cpuid)) && processor::has_decoder(); }

void StandIns::patch_program(const TracedThread& thread) {
  if (!are_needed()) return;
  // The program itself may have no name any more.
  const std::string program = path_in_proc(thread.tid(), "exe");
  const std::string name = read_link(program);
  for (const Mapping& mapping : parse_mappings(thread.proc_file("maps"))) {
    if (mapping.permissions[2] != 'x' || mapping.file.inode == 0 || mapping.is_shared()) continue;
    patch_library(thread, {.file = mapping.path == name ? program : mapping.path,
                           .start = mapping.start,
                           .size = mapping.end - mapping.start,
                           .offset = mapping.offset});
  }
}

void StandIns::patch_library(const TracedThread& thread, const Code& code) {
  if (!are_needed()) return;
  const Memory memory = thread.memory();
  const std::shared_ptr<const Queries> queries = queries_of(code.file);
  for (const auto& [patch, is_certain] : *queries) {
    if (patch.offset < code.offset || patch.offset - code.offset >= code.size || !is_replaced(patch.query)) continue;
    const std::uint64_t address = code.start + (patch.offset - code.offset);
    if (memory.read_code(address, patch.original.size()) != patch.original) continue;
    if (is_certain && !code.is_shared && memory.try_write_code(address, patch.stand_in)) continue;
    const std::string_view instruction = patch.query == Query::cpuid ? "cpuid" : processor::kIdentity.counter;
    findings_.remark_on_file("runs", mapping_at(thread, address).value_or(Mapping{}).path,
                             std::string(", which may use ")
                                 .append(instruction)
                                 .append(" in a place where it cannot be replaced. It does not trap on this machine"));
  }
}

}  // namespace sim::kernel
