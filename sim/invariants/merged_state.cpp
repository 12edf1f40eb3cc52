#include "sim/invariants/merged_state.hpp"

#include <algorithm>

#include "core/state/types/group_message.hpp"

namespace check {
namespace {

// Returns 0 if the machine has no row of this name.
lock::Revision revision_in(const lock::Machine& machine, const std::string& name) {
  const auto revision_of = [](const auto* row) { return row == nullptr ? lock::Revision() : row->revision; };
  if (!lock::is_scoped(name)) return revision_of(machine.state().records.find(name));
  return revision_of(machine.state().keys.find(name.substr(lock::kKeyScope.size())));
}

bool is_among(const std::vector<lock::KeyRange>& ranges, const std::string& name) {
  return std::ranges::any_of(ranges,
                             [&](const lock::KeyRange& range) { return lock::contains(range, name); });
}

// Returns whether the machine is exporting the name without that row.
bool exports_without(const lock::Machine& machine, const std::string& name, lock::Revision revision) {
  if (machine.placement() == nullptr) return false;
  for (const auto& [to, outbox] : machine.placement()->outboxes) {
    for (const auto& message : outbox.waiting) {
      const auto* exported = base::get_if<lock::RangeExported>(&message->what);
      if (exported == nullptr || !is_among(exported->names, name)) continue;
      const auto has_row = [&](const auto& entry) { return entry.second.revision == revision; };
      if (std::ranges::none_of(exported->part.records, has_row) &&
          std::ranges::none_of(exported->part.keys, has_row) && revision_in(machine, name) != revision)
        return true;
    }
  }
  return false;
}

bool may_have_erased(const lock::Machine& machine, const std::string& name, lock::Revision revision) {
  if (machine.counters().revision < revision) return false;
  if (machine.shards().other_owner(name)) return exports_without(machine, name, revision);
  const auto own = revision_in(machine, name);
  return !own || own > revision;
}

}  // namespace

std::optional<std::string> find_lost_row(const std::vector<lock::Machine>& witnesses,
                                         const std::vector<lock::Machine>& later, const lock::Machine& merged,
                                         const std::vector<lock::KeyRange>& excused) {
  std::optional<std::string> lost;
  for (const lock::Machine& witness : witnesses) {
    const auto look_for = [&](const std::string& name, lock::Revision revision) {
      const auto kept = revision_in(merged, name);
      if (lost || kept >= revision || witness.shards().other_owner(name) || is_among(excused, name)) return;
      const auto explains = [&](const lock::Machine& machine) {
        return may_have_erased(machine, name, revision);
      };
      if (!kept && std::ranges::any_of(later, explains)) return;
      lost = name + " had revision " + std::to_string(revision.value) + " in group " +
             std::to_string(witness.group().value) + ", but " +
             (kept ? "has revision " + std::to_string(kept.value) : "is missing");
    };
    for (const auto& [name, record] : witness.records()) look_for(name, record.revision);
    for (const auto& [key, state] : witness.keys()) look_for(lock::scoped(key), state.revision);
  }
  return lost;
}

}  // namespace check
