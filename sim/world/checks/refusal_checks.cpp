#include "sim/world/checks/refusal_checks.hpp"

#include <algorithm>
#include <string>

#include "sim/invariants/state_comparison.hpp"

namespace sim {

void RefusalChecks::after_step(const Server& server, const std::vector<host::GroupId>& stepped) {
  if (!deployment_.surroundings.has_refused) return;
  for (const auto id : stepped) {
    const auto* replica = server.replica(id);
    // A replica that joins a group has no state until it receives a snapshot.
    if (replica == nullptr || (id && replica->node().machine().placement() == nullptr)) continue;
    auto& replay = groups_.try_emplace(id, replica->node()).first->second;
    (void)replay.follow(replica->node(),
                        [this](lock::Machine& machine, const raft::Entry& entry,
                               const lock::Command* command) { apply(machine, entry, command); });
  }
}

void RefusalChecks::apply(lock::Machine& machine, const raft::Entry& entry, const lock::Command* command) {
  if (command == nullptr) return (void)machine.apply(entry.stamp, {});
  const auto before = machine;
  const auto applied = machine.apply(entry.stamp, {*command});
  const auto own =
      std::ranges::find_if(applied.answers, [](const auto& answer) { return answer.command.has_value(); });
  const auto* refused = own == applied.answers.end() ? nullptr : base::get_if<lock::Refused>(&own->reply);
  if (refused == nullptr) return;
  run_.count("refusals_compared");
  const char* part = check::visible_difference(before, machine);
  if (part == nullptr) return;
  run_.status.fail({"core_check", "refusal_had_effect: a request in entry " +
                                      std::to_string(entry.at.index.value) + " was refused (" +
                                      refused->text() + "), but changed the " + part});
}

}  // namespace sim
