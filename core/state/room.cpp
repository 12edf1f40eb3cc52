// While a member's disk is full nothing makes the state larger, on any replica. What makes it smaller, and
// what keeps a hold alive, goes on.
#include <algorithm>

#include "core/base/overload.hpp"
#include "core/state/machine.hpp"

namespace lock {

Reply Machine::take_note(const FullDisks& command) {
  full_disks_ = command.members;
  return MembersChanged{};
}

std::optional<Refused> Machine::refuse_growth(const Operation& operation) const {
  if (full_disks_.empty()) return std::nullopt;
  const bool grows = base::visit(
      base::Overload{
          [](const Acquire&) { return true; },
          // Whoever comes late still learns the outcome.
          [&](const Once& request) {
            const RecordState* record = find_record(request.name);
            return record == nullptr || !is_finished(record->state);
          },
          [&](const SetStatus& request) {
            const RecordState* record = find_record(request.name);
            return record == nullptr || request.value.size() > record->value.size();
          },
          [&](const Transaction& request) {
            return std::ranges::any_of(request.writes, [&](const KeyWrite& write) {
              const KeyState* key = find_key(key_of(write));
              const auto* put = base::get_if<PutKey>(&write);
              return !base::holds_alternative<EraseKey>(write) &&
                     (key == nullptr || (put != nullptr && put->value.size() > key->value.size()));
            });
          },
          [](const auto&) { return false; },
      },
      operation);
  if (!grows) return std::nullopt;
  std::vector<NodeId> servers;
  for (const auto id : full_disks_) servers.push_back(server_of(group(), id));
  return refusal(Code::disk_full, list_of(servers));
}

}  // namespace lock
