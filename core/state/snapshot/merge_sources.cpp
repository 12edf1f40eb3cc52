#include "core/state/snapshot/merge_sources.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "core/state/types/group_message.hpp"

namespace lock {
namespace {

std::uint64_t moves_of(const Machine& machine) {
  return machine.placement() == nullptr ? 0 : machine.placement()->moves;
}

RangeSet set_of(const std::vector<KeyRange>& ranges) {
  RangeSet set;
  for (const KeyRange& names : ranges) set.add(names);
  return set;
}

MergeSource source_of_replica(Machine machine, const Origin& origin) {
  // The step to level 3 decides which of the keys that a group does not own are writes.
  if (!Rules::at(machine.level()).checks_footprints) machine.raise(base::kLevelThird);
  return {origin,
          machine.stamp(),
          machine.counters(),
          set_of(machine.shards().owned({})),
          machine.placement() != nullptr && machine.placement()->has_torn_keys,
          machine.sessions(),
          machine.holds(),
          machine.blocks(),
          machine.records(),
          machine.keys(),
          machine.jobs(),
          machine.pool_members()};
}

// The sender keeps the rows that it has copied in advance until the export is acknowledged.
MergeSource source_of_export(const Machine& sender, const RangeExported& message, const Origin& origin) {
  const ExportedState& part = message.part;
  MergeSource source{
      origin, part.stamp, {{}, part.token, part.revision, 0, 0, part.audit}, set_of(message.names), true};
  const auto add_all = [](const auto& rows, auto& to) {
    for (const auto& [key, row] : rows) to.try_emplace(key, row);
  };
  add_all(part.sessions, source.sessions);
  add_all(part.holds, source.holds);
  add_all(part.blocks, source.blocks);
  add_all(part.records, source.records);
  add_all(part.keys, source.keys);
  add_all(part.jobs, source.jobs);
  add_all(part.members, source.members);
  ExportedState copied;
  for (const KeyRange& range : message.copied) {
    for (const KeyRange& names : source.owned.all_in(range)) {
      sender.state().records.copy_range(names, copied);
      sender.state().keys.copy_range(names, copied);
    }
  }
  const ClockShift shift{sender.stamp(), part.stamp};
  for (auto& [name, record] : copied.records) shift_times(record, shift);
  for (auto& [key, state] : copied.keys) shift(state.end);
  add_all(copied.records, source.records);
  add_all(copied.keys, source.keys);
  return source;
}

std::uint64_t received_by(const std::map<GroupId, Machine>& newest, GroupId receiver, GroupId sender) {
  const auto at = newest.find(receiver);
  const Placement* placement = at == newest.end() ? nullptr : at->second.placement();
  return placement != nullptr && placement->received.contains(sender) ? placement->received.at(sender) : 0;
}

void add_exports(const Machine& sender, std::size_t replica, std::uint64_t moves_max, MergeSources& sources) {
  if (sender.placement() == nullptr) return;
  for (const auto& [to, outbox] : sender.placement()->outboxes) {
    const std::uint64_t received = received_by(sources.newest, to, sender.group());
    std::uint64_t number = outbox.last - outbox.waiting.size();
    for (const auto& message : outbox.waiting) {
      const auto kind = ++number <= received ? Origin::Kind::delivered_export : Origin::Kind::pending_export;
      const auto* exported = base::get_if<RangeExported>(&message->what);
      if (exported == nullptr || exported->names.empty() || exported->moves > moves_max) continue;
      sources.all.push_back(
          source_of_export(sender, *exported, {kind, to, replica, exported->moves, sender.group()}));
    }
  }
}

}  // namespace

void Provenance::add(const Origin& origin, const std::vector<KeyRange>& names) {
  origins_.push_back(origin);
  for (const KeyRange& range : names) positions_.set(range, GroupId(origins_.size()));
}

std::optional<std::size_t> Provenance::position_of(std::string_view name) const {
  const GroupId position = positions_.at(name);
  return position ? std::optional<std::size_t>(position.value - 1) : std::nullopt;
}

const Origin* Provenance::origin_of(std::string_view name) const {
  const auto position = position_of(name);
  return position ? &origins_[*position] : nullptr;
}

std::vector<std::string> Provenance::boundaries() const {
  std::vector<std::string> names;
  for (const auto& [first, position] : positions_.pieces()) names.push_back(first);
  return names;
}

MergeSources collect_sources(const std::vector<Machine>& replicas) {
  MergeSources sources;
  std::map<GroupId, std::size_t> last_of;
  for (std::size_t i = 0; i < replicas.size(); ++i) last_of[replicas[i].group()] = i;
  for (const auto& [group, i] : last_of) sources.newest.emplace(group, replicas[i]);
  for (std::size_t i = 0; i < replicas.size(); ++i) {
    const GroupId group = replicas[i].group();
    const auto kind = last_of.at(group) == i ? Origin::Kind::newest_replica : Origin::Kind::older_replica;
    // An older log may end with entries that were replaced, and that have raised its count.
    const auto moves = std::min(moves_of(replicas[i]), moves_of(sources.newest.at(group)));
    sources.all.push_back(source_of_replica(replicas[i], {kind, group, i, moves}));
    add_exports(replicas[i], i, moves, sources);
  }
  std::ranges::stable_sort(sources.all, {}, [](const MergeSource& source) {
    return std::tuple(source.origin.moves, source.origin.kind);
  });
  for (const MergeSource& source : sources.all)
    sources.provenance.add(source.origin, source.owned.all_in({}));
  // A server erases a removed group some time after the map has changed.
  if (const auto first = sources.newest.find(GroupId(0));
      first != sources.newest.end() && first->second.placement() != nullptr) {
    const Placement& placement = *first->second.placement();
    std::erase_if(sources.newest, [&](const auto& entry) { return placement.is_gone(entry.first); });
  }
  return sources;
}

}  // namespace lock
