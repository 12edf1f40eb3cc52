#include "sim/explain/conflict.hpp"

#include "sim/check/check_file.hpp"
#include "sim/check/history/history_file.hpp"
#include "sim/world/checks/history_checks.hpp"

namespace sim {

std::optional<check::NotLinearizable> conflict_of(const Checks& checks, const std::string& history,
                                                  const Violation& violation) {
  if (violation.check != "linearizable" || violation.lines.empty()) return std::nullopt;
  auto seen = check::parse_json(history, "history");
  if (!seen.ok()) return std::nullopt;
  auto& operations = seen.value();
  std::erase_if(operations, [&](const check::Operation& one) { return !is_checked(checks, one.key); });
  const auto report = check::check_history(operations, check::Model::lock, {}, token_order(checks));
  const auto found = report.ok() ? report->counterexample : std::nullopt;
  return found && found->why == violation.what ? found : std::nullopt;
}

}  // namespace sim
