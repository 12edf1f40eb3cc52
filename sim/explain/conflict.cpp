#include "sim/explain/conflict.hpp"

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
  const auto is_it = [&](const std::optional<check::NotLinearizable>& found) {
    return found && found->why == violation.what;
  };
  if (auto found = check::check_tokens(operations, token_order(checks)); is_it(found)) return found;
  for (const auto find :
       {check::check_queues, check::check_superseded, check::check_pools, check::check_slots}) {
    if (auto found = find(operations); is_it(found)) return found;
  }
  const auto verdict = check::check(operations, check::Model::lock);
  const auto* found = base::get_if<check::NotLinearizable>(&verdict);
  return found && found->why == violation.what ? std::optional(*found) : std::nullopt;
}

}  // namespace sim
