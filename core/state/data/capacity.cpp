#include "core/state/data/capacity.hpp"

#include <algorithm>

#include "core/base/overload.hpp"

namespace lock {

std::optional<std::vector<std::string>> plan_eviction(const State& state, const std::string& name,
                                                      std::size_t value_bytes) {
  const Limits& limits = state.head.limits;
  const RecordState* old = state.records.find(name);
  std::uint64_t count = state.records.rows().size() + state.keys.rows().size() + 1;
  const std::uint64_t bytes_before = state.records.bytes() + state.keys.bytes();
  std::uint64_t bytes = bytes_before + value_bytes;
  bytes = old == nullptr ? bytes + name.size() : bytes - old->value.size();
  // Only growth is refused, because a limit may have been lowered below what is stored.
  const auto fits = [&] {
    return (old != nullptr || count <= limits.records) &&
           bytes <= std::max(limits.record_bytes, bytes_before);
  };
  std::vector<std::string> evicted;
  if (limits.evict_lru) {
    for (const auto& [last_use, its_name] : state.records.finished()) {
      if (fits()) break;
      const std::string candidate(its_name.view());
      const LockState* lock = state.locks.find(candidate);
      if (candidate == name || (lock != nullptr && !lock->holders.empty())) continue;
      if (state.shards.is_receiving(candidate)) continue;
      --count;
      bytes -= candidate.size() + state.records.find(candidate)->value.size();
      evicted.push_back(candidate);
    }
  }
  if (!fits()) return std::nullopt;
  return evicted;
}

Refused store_is_full(const State& state) {
  const Limits& limits = state.head.limits;
  const std::size_t records = state.records.rows().size(), keys = state.keys.rows().size();
  const std::uint64_t bytes = state.records.bytes() + state.keys.bytes();
  if (keys == 0) return refusal(Code::records_full, records, bytes, limits.records, limits.record_bytes);
  return refusal(Code::records_and_keys_full, records, keys, bytes, limits.records, limits.record_bytes);
}

Refused in_grace_period(const Header& head) {
  return refusal(Code::grace_period, time_between(head.stamp, head.grace_period->until));
}

std::optional<Refused> refuse_growth(const State& state, const Operation& operation) {
  if (state.head.full_disks.empty()) return std::nullopt;
  const auto grows = base::Overload{
      [](const Acquire&) { return true; },
      [](const ChangePool& request) { return request.action == PoolAction::add; },
      // A late caller still learns the outcome.
      [&](const Once& request) {
        const RecordState* record = state.records.find(request.name);
        return record == nullptr || !is_finished(record->state);
      },
      [&](const SetStatus& request) {
        const RecordState* record = state.records.find(request.name);
        return record == nullptr || request.value.size() > record->value.size();
      },
      [&](const Transaction& request) {
        return std::ranges::any_of(request.writes, [&](const KeyWrite& write) {
          const KeyState* key = state.keys.find(key_of(write));
          const auto* put = base::get_if<PutKey>(&write);
          return !base::holds_alternative<EraseKey>(write) &&
                 (key == nullptr || (put != nullptr && put->value.size() > key->value.size()));
        });
      },
      [](const auto&) { return false; },
  };
  if (!base::visit(grows, operation)) return std::nullopt;
  std::vector<NodeId> servers;
  for (const NodeId id : state.head.full_disks) servers.push_back(server_of(state.shards.group(), id));
  return refusal(Code::disk_full, list_of(servers));
}

}  // namespace lock
