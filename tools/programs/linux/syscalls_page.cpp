// The tables of docs/reference/system-calls.md.
#include <algorithm>
#include <cerrno>
#include <map>

#include "tools/programs/linux/syscalls.hpp"

namespace sim::kernel {

namespace {

std::string code(std::string_view name) { return std::string("`").append(name).append("`"); }

/// strerrorname_np() needs glibc 2.32.
std::string_view name_of_error(int error) {
  const std::map<int, std::string_view> names{{EINVAL, "EINVAL"}, {ENOSYS, "ENOSYS"}, {EPERM, "EPERM"}};
  return names.at(error);
}

/// A table with one row for each note.
std::string table_of(Support support) {
  std::vector<std::pair<std::string, std::string>> rows;  // the rest of the row, and its calls
  for (const Syscall& syscall : all_syscalls()) {
    if (syscall.support != support) continue;
    std::string rest(syscall.note);
    if (syscall.error != 0) rest.insert(0, code(name_of_error(syscall.error)) + " | ");
    auto row = std::ranges::find(rows, rest, &std::pair<std::string, std::string>::first);
    if (row == rows.end()) row = rows.insert(row, {rest, ""});
    row->second.append(row->second.empty() ? "" : ", ").append(code(syscall.name));
  }
  const bool fails = support == Support::refused || support == Support::absent;
  std::string table = fails ? "| calls | error | note |\n| --- | --- | --- |\n" : "| calls | note |\n| --- | --- |\n";
  for (const auto& [rest, calls] : rows) table.append("| ").append(calls).append(" | ").append(rest).append(" |\n");
  return table;
}

}  // namespace

std::string syscalls_page() {
  return "## Partly simulated\n\n" + table_of(Support::partial) + "\n## Refused\n\n" + table_of(Support::refused) +
         "\n## Absent\n\n" + table_of(Support::absent) + "\n## Simulated\n\n" + table_of(Support::simulated) + "\n## Passed\n\n" +
         table_of(Support::passes);
}

}  // namespace sim::kernel
