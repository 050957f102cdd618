#include "tools/programs/servers/machine/core_file.hpp"

#include <elf.h>
#include <fmt/format.h>
#include <sys/procfs.h>

#include <algorithm>
#include <cstring>
#include <fstream>

#include "tools/programs/linux/hardware.hpp"
#include "tools/programs/linux/mappings.hpp"
#include "tools/programs/rootfs/layout.hpp"
#include "tools/programs/servers/machine/stack.hpp"

namespace sim::servers {

namespace {

using kernel::bytes_of;
using kernel::Mapping;
using kernel::Thread;

constexpr std::uint64_t kCorePage = kernel::kPageBytes;
/// Runtimes map much that they never touch. Chunks of zeros take no room in the file.
constexpr std::uint64_t kChunk = std::uint64_t{1} << 20U;
/// More than a node's memory: such a mapping is a sanitizer's shadow, or only reserves addresses.
constexpr std::uint64_t kMaxMapping = std::uint64_t{4} << 30U;

std::string note(Elf64_Word type, std::string_view content) {
  constexpr std::array<char, 8> kOwner{"CORE"};
  std::string bytes(
      bytes_of(Elf64_Nhdr{.n_namesz = sizeof "CORE", .n_descsz = static_cast<Elf64_Word>(content.size()), .n_type = type}));
  bytes += bytes_of(kOwner);
  bytes += content;
  bytes.resize((bytes.size() + 3) / 4 * 4);
  return bytes;
}

std::string notes_of_thread(const Thread& thread, int signal) {
  elf_prstatus status{};
  status.pr_cursig = static_cast<short>(signal);
  status.pr_pid = thread.tid();
  static_assert(sizeof status.pr_reg <= sizeof(processor::Registers));
  std::memcpy(status.pr_reg, thread.registers().words.data(), sizeof status.pr_reg);
  return note(NT_PRSTATUS, bytes_of(status)) + note(NT_FPREGSET, thread.vector_registers());
}

std::string notes_of_process(const Thread& thread, const std::vector<Mapping>& mappings) {
  elf_prpsinfo info{};
  info.pr_pid = thread.process->pid;
  program_of(thread).filename().string().copy(info.pr_fname, sizeof info.pr_fname - 1);
  std::string arguments = thread.proc_file("cmdline");
  std::ranges::replace(arguments, '\0', ' ');
  arguments.copy(info.pr_psargs, sizeof info.pr_psargs - 1);

  std::uint64_t count = 0;
  std::string ranges;
  std::string paths;
  for (const Mapping& mapping : mappings) {
    if (!mapping.path.starts_with('/') || mapping.is_shared()) continue;
    ++count;
    ranges += bytes_of(std::array{mapping.start, mapping.end, mapping.offset / kCorePage});
    paths += mapping.path + '\0';
  }
  const std::string files = std::string(bytes_of(std::array{count, kCorePage})) + ranges + paths;
  return note(NT_PRPSINFO, bytes_of(info)) + note(NT_AUXV, thread.process->auxiliary_vector) + note(NT_FILE, files);
}

Elf64_Phdr append_segment(std::ofstream& file, Elf64_Word type, std::string_view bytes) {
  Elf64_Phdr segment{};
  segment.p_type = type;
  segment.p_offset = static_cast<Elf64_Off>(file.tellp());
  segment.p_filesz = bytes.size();
  file << bytes;
  return segment;
}

void append_memory(std::ofstream& file, const Thread& thread, const Mapping& mapping, std::vector<Elf64_Phdr>& segments) {
  if (!mapping.permissions.starts_with('r') || mapping.end - mapping.start > kMaxMapping) return;
  for (std::uint64_t address = mapping.start; address < mapping.end; address += kChunk) {
    std::string bytes(std::min(kChunk, mapping.end - address), '\0');
    thread.memory().try_read({address}, bytes.data(), bytes.size());  // what lies beyond the end of a file stays zeros
    if (address > mapping.start && bytes.find_first_not_of('\0') == std::string::npos) {
      segments.back().p_memsz += bytes.size();
      continue;
    }
    Elf64_Phdr& segment = segments.emplace_back(append_segment(file, PT_LOAD, bytes));
    segment.p_vaddr = address;
    segment.p_memsz = bytes.size();
    segment.p_flags = PF_R | (mapping.permissions[1] == 'w' ? PF_W : 0) | (mapping.permissions[2] == 'x' ? PF_X : 0);
  }
}

Elf64_Ehdr core_header(std::streamoff table, std::size_t segments) {
  Elf64_Ehdr header{};
  std::ranges::copy(std::array<unsigned char, 7>{ELFMAG0, ELFMAG1, ELFMAG2, ELFMAG3, ELFCLASS64, ELFDATA2LSB, EV_CURRENT},
                    header.e_ident);
  header.e_type = ET_CORE;
  header.e_machine = processor::kIdentity.elf_machine;
  header.e_version = EV_CURRENT;
  header.e_ehsize = sizeof header;
  header.e_phoff = static_cast<Elf64_Off>(table);
  header.e_phentsize = sizeof(Elf64_Phdr);
  header.e_phnum = static_cast<Elf64_Half>(segments);
  return header;
}

}  // namespace

void write_core(kernel::Processes& processes, const Thread& thread, int signal) {
  const std::filesystem::path program = program_of(thread);
  const std::string path = fmt::format("{}/core.{}.{}", rootfs::kCoresFolder, program.filename().string(), thread.process->id);
  if (std::filesystem::exists(path)) return;  // it has crashed, and has yet to end
  std::filesystem::create_directories(rootfs::kCoresFolder);
  std::filesystem::create_symlink(program, path + ".exe");

  const std::vector<Mapping> mappings = kernel::parse_mappings(thread.proc_file("maps"));
  std::string notes = notes_of_thread(thread, signal) + notes_of_process(thread, mappings);
  for (const Thread& other : processes.threads()) {
    if (other.process == thread.process && &other != &thread && !other.has_ended()) notes += notes_of_thread(other, 0);
  }
  std::ofstream file(path, std::ios::binary);
  file.exceptions(std::ios::failbit | std::ios::badbit);
  file.seekp(sizeof(Elf64_Ehdr));
  std::vector<Elf64_Phdr> segments{append_segment(file, PT_NOTE, notes)};
  file.seekp(kernel::kPageBytes - file.tellp() % kernel::kPageBytes, std::ios::cur);
  for (const Mapping& mapping : mappings) append_memory(file, thread, mapping, segments);
  const Elf64_Ehdr header = core_header(file.tellp(), segments.size());
  for (const Elf64_Phdr& segment : segments) file << bytes_of(segment);
  file.seekp(0);
  file << bytes_of(header) << std::flush;
}

}  // namespace sim::servers
