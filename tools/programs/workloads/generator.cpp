#include "tools/programs/workloads/generator.hpp"

namespace sim::workloads {

Operation Generator::draw_read() { return {.key = supply_.draw_key(ctx_)}; }

Operation Generator::draw_operation() {
  Operation read = draw_read();
  const std::vector<Function> changes = supply_.changes_of(read.key);
  if (draw_is_read() || changes.empty()) return read;
  Operation change{.function = changes[ctx_.choose(streams_.change, changes.size())], .key = read.key};
  if (!supply_.draw_values(ctx_, change)) return read;
  return change;
}

Transaction Generator::draw_transaction(std::uint64_t max_length) {
  Transaction transaction(1 + ctx_.choose("length", max_length));
  for (Operation& operation : transaction) operation = draw_operation();
  return transaction;
}

Value micro_operations(const Transaction& transaction) {
  Value::List out;
  for (const Operation& operation : transaction) {
    const char* const name = operation.function == Function::read ? "r" : operation.function == Function::append ? "append" : "w";
    out.emplace_back(Value::List{name, static_cast<std::int64_t>(operation.key), operation.value});
  }
  return out;
}

}  // namespace sim::workloads
