#include "core/state/parts/shard_state.hpp"

#include <algorithm>

#include "core/base/check.hpp"
#include "core/state/types/hasher.hpp"

namespace lock {

Placement& ShardState::edit() {
  CHECK(placement_);
  if (placement_.use_count() > 1) placement_ = std::make_shared<Placement>(*placement_);
  return *placement_;
}

const GroupMap& ShardState::map() const {
  static const GroupMap of_one_group;
  return placement_ ? placement_->map : of_one_group;
}

GroupMap& ShardState::edit_map() {
  if (!placement_) placement_ = std::make_shared<Placement>();
  GroupMap& map = edit().map;
  ++map.version;
  return map;
}

bool ShardState::may_have_issued(SessionId id, SessionId last) const {
  const bool is_of_merged_group =
      placement_ && owning_group_of(id) && owning_group_of(id) <= placement_->gone;
  return is_remote(id) || is_of_merged_group || id <= last;
}

std::optional<GroupId> ShardState::other_owner(std::string_view name) const {
  if (!placement_) return std::nullopt;
  const GroupId owner = placement_->places.at(name);
  return owner == placement_->self ? std::nullopt : std::optional(owner);
}

std::optional<Elsewhere> ShardState::find_unowned(const KeyRange& names) const {
  auto name = placement_ ? placement_->places.first_not_at(group(), names) : std::nullopt;
  if (!name) return std::nullopt;
  return Elsewhere{placement_->places.at(*name), std::move(*name)};
}

std::optional<Elsewhere> ShardState::find_unowned(const Operation& operation, base::Level level) const {
  if (!has_other_groups()) return std::nullopt;
  for (const Use& use : footprint_of(operation)) {
    if (auto unowned = find_unowned(use.names())) return unowned;
  }
  const auto* transaction = base::get_if<Transaction>(&operation);
  const bool is_torn = !Rules::at(level).checks_footprints || placement_->has_torn_keys;
  return is_torn && transaction && !transaction->writes.empty() ? find_unowned(key_scope()) : std::nullopt;
}

std::vector<KeyRange> ShardState::owned(const KeyRange& names) const {
  return placement_ ? placement_->places.all_at(group(), names) : std::vector{names};
}

bool ShardState::owns_part_of_the_keys() const {
  return find_unowned(key_scope()) && !owned(key_scope()).empty();
}

void ShardState::set_owner(const std::vector<KeyRange>& ranges, GroupId owner) {
  Placement& placement = edit();
  for (const KeyRange& names : ranges) placement.places.set(names, owner);
  placement.has_torn_keys = placement.has_torn_keys && owns_part_of_the_keys();
}

bool ShardState::is_receiving(std::string_view name) const {
  return has_transfers() && other_owner(name) &&
         std::ranges::any_of(placement_->transfers, [&](const auto& entry) {
           return entry.second.phase == Transfer::Phase::receiving && contains(entry.second.names, name);
         });
}

void ShardState::mark_unsent(const KeyRange& names, std::size_t ranges_max) {
  if (!has_transfers()) return;
  for (auto& [id, transfer] : edit().transfers) {
    if (transfer.phase > Transfer::Phase::switching || !overlap(transfer.names, names)) continue;
    transfer.unsent.add(transfer.unsent.ranges() < ranges_max ? names : KeyRange());
  }
}

// One message of a move is in transit at a time, so nothing is switched while the destination is down.
bool ShardState::is_due(const Transfer& transfer) const {
  if (transfer.phase == Transfer::Phase::receiving) return false;
  const auto outbox = placement_->outboxes.find(transfer.next);
  return outbox == placement_->outboxes.end() ||
         outbox->second.last - outbox->second.waiting.size() >= transfer.last_message;
}

// No session is renewed while it is in transit, so the sessions must not wait behind the audit trail.
bool ShardState::is_retirement_due() const {
  return placement_ && placement_->retiring && (placement_->is_retired || !in_transit(GroupId(0)));
}

std::optional<std::uint64_t> ShardState::due_move() const {
  if (!placement_) return std::nullopt;
  if (is_retirement_due()) return kRemovalOfGroups;
  for (const auto& [id, transfer] : placement_->transfers) {
    if (is_due(transfer)) return id;
  }
  return std::nullopt;
}

SentMessage ShardState::send(GroupId to, std::shared_ptr<const GroupMessage> message) {
  Outbox& outbox = edit().outboxes[to];
  outbox.waiting.push_back(std::move(message));
  return {to, ++outbox.last};
}

std::optional<SentMessage> ShardState::in_transit(GroupId to) const {
  const auto outbox = placement_->outboxes.find(to);
  if (outbox == placement_->outboxes.end() || outbox->second.waiting.empty()) return std::nullopt;
  return SentMessage{to, outbox->second.last};
}

void ShardState::acknowledge(GroupId to, std::uint64_t through) {
  Outbox& outbox = edit().outboxes[to];
  const std::uint64_t dropped = outbox.last - outbox.waiting.size();
  if (through <= dropped || through > outbox.last) return;
  const auto first = outbox.waiting.begin();
  outbox.waiting.erase(first, first + static_cast<std::ptrdiff_t>(through - dropped));
}

void ShardState::digest(Hasher& hasher) const {
  if (placement_) hasher(*placement_);
}

const char* ShardState::validate() const {
  if (!placement_) return nullptr;
  const auto covers_all = [](const auto& ranges) { return !ranges.empty() && ranges.begin()->first.empty(); };
  if (!placement_->places.is_valid()) return "a name belongs to no group";
  for (const auto& [id, transfer] : placement_->transfers) {
    if (!transfer.unsent.is_valid()) return "a move has an invalid set of names";
  }
  for (const auto& [to, outbox] : placement_->outboxes) {
    if (outbox.waiting.size() > outbox.last) return "an outbox has more messages than were sent";
  }
  if (!covers_all(placement_->map.directory.pieces())) return "a name is missing from the directory";
  for (const auto& [id, replicas] : placement_->map.groups) {
    if (!id || replicas.wanted.empty() || replicas.founding.founders.empty())
      return "a group is on no server";
  }
  return nullptr;
}

}  // namespace lock
