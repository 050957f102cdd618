#include "tools/programs/servers/machine/test_runners.hpp"

#include <elf.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>

namespace sim::servers {

namespace {

/// The user's own options come later, and so they win.
void prepend_option(std::vector<std::string>& environment, const std::string& variable, const std::string& option) {
  const std::string prefix = variable + "=";
  const auto entry = std::ranges::find_if(environment, [&](const std::string& text) { return text.starts_with(prefix); });
  if (entry == environment.end()) return environment.push_back(prefix + option);
  entry->insert(prefix.size(), option + " ");
}

/// Only `go test` links this function, and a stripped program keeps its name.
bool is_go_test(const kernel::Process& process) {
  constexpr std::string_view kFunction = "testing/internal/testdeps.TestDeps.MatchString";
  const guest::Fd program(open(kernel::path_in_proc(process.pid, "exe").c_str(), O_RDONLY | O_CLOEXEC));
  const auto size = static_cast<std::size_t>(lseek(program.get(), 0, SEEK_END));
  void* const bytes = mmap(nullptr, size, PROT_READ, MAP_PRIVATE, program.get(), 0);
  if (bytes == MAP_FAILED) return false;
  const bool has_function = memmem(bytes, size, kFunction.data(), kFunction.size()) != nullptr;
  munmap(bytes, size);
  return has_function;
}

/// Before its first instruction, the stack has argc, argv, envp and the auxiliary vector. They move down by two words, one for the
/// new argv[1] and one for its string, so the stack stays aligned.
void add_verbose_flag(kernel::Thread& thread) {
  using Word = std::uint64_t;
  const kernel::Memory memory = thread.memory();
  const kernel::Ptr<Word> stack{thread.registers().sp()};
  std::size_t count = memory.read(stack) + 2;
  while (memory.read(stack + count) != 0) ++count;
  ++count;
  while (memory.read(stack + count) != AT_NULL) count += 2;
  count += 2;

  std::vector<Word> words = memory.read_array(stack, count);
  ++words.front();
  words.insert(words.begin() + 2, (stack + (count - 1)).address);
  std::memcpy(&words.emplace_back(), "-test.v", sizeof(Word));
  thread.change_registers()[processor::kAbi.sp] -= 2 * sizeof(Word);
  memory.write_array(kernel::Ptr<Word>{thread.registers().sp()}, words);
}

}  // namespace

TestRunners::TestRunners(kernel::Kernel& kernel, Tasks& tasks) : kernel_(kernel), tasks_(tasks) {
  tasks.on_log = [this](guest::Task task, const std::string& line) { outputs_[task].reader.read_line(line); };
  kernel.host->on_file_write = std::bind_front(&TestRunners::take_write, this);
  assert(!kernel.on_exec);
  kernel.on_exec = std::bind_front(&TestRunners::prepare_program, this);
}

guest::order::Start TestRunners::begin(guest::order::Start order) {
  outputs_.erase(order.task);  // a fault may have ended its last run
  prepend_option(order.environment, "PYTEST_ADDOPTS", "--junitxml=/dev/null");
  prepend_option(order.environment, "GOFLAGS", "-v");
  return order;
}

// A compiled test of Go reads no variable. One that runs itself as a helper process expects that one's output unchanged.
void TestRunners::prepare_program(const kernel::Process& process) {
  if (!is_go_test(process)) return;
  go_tests_.insert(process.id);
  if (!go_tests_.contains(process.parent)) add_verbose_flag(*kernel_.processes.main_thread(process));
}

void TestRunners::take_write(const kernel::Process& process, kernel::FileId file, const kernel::Buffers& data) {
  constexpr std::string_view kRoot = "<testsuite";
  const std::optional<guest::Task> task = tasks_.task_of(process);
  if (!task) return;
  Output& output = outputs_[*task];
  const std::pair writer(process.id, file);
  const std::string start = data.gather(0, kRoot.size());
  if (start.starts_with("<?xml") || (start == kRoot && writer != output.xml_writer)) {
    output.reader.read_xml(std::exchange(output.xml, {}));
    output.xml_writer = writer;
  }
  if (writer == output.xml_writer) output.xml += data.gather(0, CaseReader::kMaxXmlBytes - output.xml.size());
}

guest::event::TestCases TestRunners::finish(const guest::event::Exited& exited) {
  Output& output = outputs_[exited.task];
  output.reader.read_xml(std::exchange(output.xml, {}));
  for (const std::string& remark : output.reader.remarks()) kernel_.findings.remark(remark);
  return {.wait_status = exited.wait_status, .cases = output.reader.cases()};
}

}  // namespace sim::servers
