#include "tools/programs/ptrace/image.hpp"

#include <fcntl.h>
#include <linux/seccomp.h>
#include <sys/mman.h>
#include <sys/syscall.h>

#include <algorithm>
#include <system_error>

namespace sim::kernel {

NewImage::NewImage(TracedThread& thread) : thread_(thread) {
  thread.require_64_bit();
  const Memory memory = thread.memory();
  const Ptr<std::uint64_t> stack{thread.registers().sp()};
  std::size_t words = memory.read(stack) + 2;
  while (memory.read(stack + words) != 0) ++words;
  ++words;
  arguments_ = memory.read_array(stack, words);
  Ptr<Elf64_auxv_t> place = (stack + words).as<Elf64_auxv_t>();
  for (Elf64_auxv_t entry = memory.read(place); entry.a_type != AT_NULL; entry = memory.read(place)) {
    auxiliary_vector.push_back(entry);
    place = place + 1;
  }
  end_of_vector_ = (place + 1).address;

  first_instruction_ = thread.code(processor::kAbi.syscall_instruction.size());
  if (!memory.try_write_code(thread.registers().pc(), processor::kAbi.syscall_instruction)) fail_with(EFAULT);
}

void NewImage::map_clock_page(const guest::ClockPage& clock) {
  const StackScratch path(thread_, clock.path() + '\0');
  const long file = execute(SYS_openat, AT_FDCWD, path.pointer(), O_RDWR);
  const long address = execute(SYS_mmap, 0, guest::ClockPage::kBytes, PROT_READ | PROT_WRITE | PROT_EXEC, MAP_SHARED, file, 0);
  execute(SYS_close, file);
  set_value(AT_SYSINFO_EHDR, Request::word(std::max(address, 0L)));
}

void NewImage::add_filter(const Filter& filter) {
  const std::span<const sock_filter> code = filter.code();
  sock_fprog program{static_cast<unsigned short>(code.size()), nullptr};
  std::string bytes(bytes_of(program));
  bytes.append(reinterpret_cast<const char*>(code.data()), code.size_bytes());
  const StackScratch room(thread_, bytes);
  thread_.memory().write(room.pointer().as<std::uint64_t>(offsetof(sock_fprog, filter)), room.pointer().address + sizeof program);
  const long result = execute(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW, room.pointer());
  if (result != 0) throw Unsupported{"cannot be filtered: seccomp: " + std::generic_category().message(static_cast<int>(-result))};
}

void NewImage::set_random_bytes(std::string_view bytes) const { thread_.memory().write_bytes({value(AT_RANDOM)}, bytes); }

std::uint64_t NewImage::value(std::uint64_t type) const {
  const auto entry = std::ranges::find(auxiliary_vector, type, &Elf64_auxv_t::a_type);
  return entry == auxiliary_vector.end() ? 0 : entry->a_un.a_val;
}

void NewImage::set_value(std::uint64_t type, std::uint64_t value) {
  const auto entry = std::ranges::find(auxiliary_vector, type, &Elf64_auxv_t::a_type);
  if (entry == auxiliary_vector.end()) return auxiliary_vector.push_back({type, {value}});
  entry->a_un.a_val = value;
}

// The vector ends where it did, since the strings lie behind it. Its entries have 16 bytes, so the stack stays aligned.
std::string NewImage::finish() {
  const Memory memory = thread_.memory();
  memory.try_write_code(thread_.registers().pc(), first_instruction_);
  thread_.set_result(0);

  std::string vector;
  for (const Elf64_auxv_t& entry : auxiliary_vector) vector += bytes_of(entry);
  vector += bytes_of(Elf64_auxv_t{AT_NULL, {0}});
  const std::uint64_t old_top = thread_.registers().sp();
  const std::uint64_t top = end_of_vector_ - vector.size() - arguments_.size() * sizeof(std::uint64_t);
  if (old_top < top) memory.write_bytes({old_top}, std::string(top - old_top, '\0'));
  memory.write_array({top}, arguments_);
  memory.write_bytes({end_of_vector_ - vector.size()}, vector);
  thread_.change_registers()[processor::kAbi.sp] = top;
  return vector;
}

}  // namespace sim::kernel
