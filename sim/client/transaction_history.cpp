#include "sim/client/transaction_history.hpp"

#include "core/history/transaction_line.hpp"

namespace sim {

namespace {

client::TransactionLine::Value line_value(const check::Value& value) {
  return value ? std::optional(*value) : std::nullopt;
}

void add_step(client::TransactionLine& line, const check::MicroOp& step, const check::MicroOp& result) {
  const auto number = [](const check::MicroOp& op) { return check::whole_number(**op.value).value_or(0); };
  if (step.what == check::MicroOp::What::add) return line.add(step.key, number(step), number(result));
  if (step.what == check::MicroOp::What::write) return line.write(step.key, line_value(*step.value));
  if (step.value) return line.require(step.key, line_value(*step.value));
  line.read(step.key, result.value ? line_value(*result.value) : std::nullopt);
}

std::string transaction_line(const check::Operation& operation) {
  client::TransactionLine line(operation.client, operation.start);
  const auto& steps = check::get<check::Txn>(operation.op).ops;
  const auto* committed = check::outcome<check::Committed>(operation);
  for (std::size_t i = 0; i < steps.size(); ++i)
    add_step(line, steps[i], committed ? committed->ops.at(i) : steps[i]);
  if (const auto* differs = check::outcome<check::ValueDiffers>(operation))
    return line.conflicted(*operation.end, differs->key, line_value(differs->value));
  return committed ? line.committed(*operation.end) : line.unknown();
}

}  // namespace

std::string transaction_lines(const check::History& transactions) {
  std::string lines;
  for (const auto& operation : transactions) lines += transaction_line(operation) + "\n";
  return lines;
}

}  // namespace sim
