// What a group knows about the other groups of its cluster: which names it owns, the messages that it has not
// yet delivered and, in the first group, the map. It is empty in a cluster that has only ever had one group.
#pragma once

#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "core/api/footprint.hpp"
#include "core/api/placement.hpp"
#include "core/api/request.hpp"
#include "core/state/parts/numbering.hpp"

namespace lock {

class Hasher;

class ShardState {
 public:
  ShardState() = default;
  explicit ShardState(Placement placement) : placement_(std::make_shared<Placement>(std::move(placement))) {}

  // Returns null if the cluster has only ever had one group.
  const Placement* placement() const { return placement_.get(); }
  // Requires a placement.
  Placement& edit();
  GroupId group() const { return placement_ ? placement_->self : GroupId(); }
  const GroupMap& map() const;
  // Creates the placement if there is none, and raises the version of the map.
  GroupMap& edit_map();

  // Returns whether another group opened the session and decides when it ends.
  bool is_remote(SessionId id) const {
    return placement_ && placement_->owning_group(id) != placement_->self;
  }
  // `last` is the last session that this group opened. The sessions of other groups cannot be verified.
  bool may_have_issued(SessionId id, SessionId last) const;

  // Returns whether the cluster has other groups at present.
  bool has_other_groups() const { return placement_ && placement_->last > placement_->gone; }
  // Returns whether this group remembers that the session has ended.
  bool has_ended(SessionId id) const { return placement_ && placement_->ended_sessions.contains(id); }

  // Returns the group that is last known to own the name, or nullopt if this group owns it.
  std::optional<GroupId> other_owner(std::string_view name) const;
  // Returns the first name of the range that another group owns.
  std::optional<Elsewhere> find_unowned(const KeyRange& names) const;
  // The same for the operation's footprint. While the keys are torn (Placement::has_torn_keys), a write of a
  // key needs all keys.
  std::optional<Elsewhere> find_unowned(const Operation& operation, base::Level level) const;
  std::vector<KeyRange> owned(const KeyRange& names) const;
  bool owns_part_of_the_keys() const;
  void set_owner(const std::vector<KeyRange>& ranges, GroupId owner);

  // Returns whether a recorded move copies the name into this group.
  bool is_receiving(std::string_view name) const;
  // The moves that are copying these names have to send them again.
  void mark_unsent(const KeyRange& names, std::size_t ranges_max);
  bool has_transfers() const { return placement_ && !placement_->transfers.empty(); }
  // Returns a move whose next step is due.
  std::optional<std::uint64_t> due_move() const;
  bool is_due(const Transfer& transfer) const;
  bool is_retirement_due() const;
  bool is_retired() const { return placement_ && placement_->is_retired; }

  SentMessage send(GroupId to, std::shared_ptr<const GroupMessage> message);
  // Returns the newest message to the group if the group has not acknowledged it.
  std::optional<SentMessage> in_transit(GroupId to) const;
  void acknowledge(GroupId to, std::uint64_t through);

  void digest(Hasher& hasher) const;
  // Returns what is invalid, or null.
  const char* validate() const;

 private:
  std::shared_ptr<Placement> placement_;  // Copies share it until one of them changes it.
};

}  // namespace lock
