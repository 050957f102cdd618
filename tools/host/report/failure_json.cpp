#include "tools/host/report/failure_json.hpp"

#include "sim/core/tree.hpp"

namespace sim::cli {

namespace {

void add_process(Value& out, const verdicts::ProcessEvidence& process) {
  const std::int32_t signal = process.signal == 0 && process.crash ? process.crash->signal : process.signal;
  if (signal != 0) tree::put(out, "signal", std::int64_t{signal});
  if (process.crash) {
    for (const verdicts::Frame& frame : process.crash->frames)
      tree::append(out, "frames",
                   Value::Map{{"function", frame.function}, {"file", frame.file}, {"line", std::int64_t{frame.line}}});
  }
  for (const std::string& line : process.error) tree::append(out, "error", line);
  for (const std::vector<std::string>& other : process.other_errors) {
    for (const std::string& line : other) tree::append(out, "error", line);
  }
  for (const std::string& line : process.log) tree::append(out, "log", line);
}

}  // namespace

Value failure_json(const verdicts::Failure& failure) {
  Value out = Value::Map{{"kind", enum_name(failure.kind)}, {"what", failure.what}};
  if (!failure.anomaly.empty()) tree::put(out, "anomaly", failure.anomaly);
  for (const verdicts::Operation& operation : failure.operations) tree::append(out, "operations", operation.text);
  if (!failure.process) return out;
  if (failure.kind == verdicts::FailureKind::exited && failure.process->signal == 0)
    tree::put(out, "exit_code", std::int64_t{failure.process->exit_code});
  add_process(out, *failure.process);
  return out;
}

}  // namespace sim::cli
