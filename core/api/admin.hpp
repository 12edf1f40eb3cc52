// What operators ask of a cluster beside its locks, and what they are told.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/api/identity.hpp"
#include "core/api/keys.hpp"
#include "core/api/limits.hpp"
#include "core/api/policy.hpp"
#include "core/api/traits.hpp"
#include "core/api/types.hpp"
#include "core/base/fields.hpp"
#include "core/base/level.hpp"
#include "core/base/variant.hpp"

namespace lock {

// A new server, as a learner with an id of its own: answered MemberAdded once that is committed. A retry with
// the same incarnation gets the same id; another server at an address that is taken is refused, unless it
// `replaces`.
struct AddMember {
  std::string address;
  std::uint64_t incarnation = 0;  // drawn at random by the server that joins
  bool promote = true;            // becomes a voter when it has caught up
  std::uint8_t priority = 1;
  base::Level newest = base::kLevelFirst;  // that the server knows which joins
  bool replaces = false;          // A silent member at the same address is removed in the same change.
  std::string cluster_name = {};  // A cluster that has another name refuses the server. It may be empty.
  bool operator==(const AddMember&) const = default;
  using Replies = OneOf<struct MemberAdded>;
  static constexpr Traits kTraits{.needs_leader = true};
  static constexpr base::Tag kTag{1, "add_member"};
  FIELDS(address, incarnation, promote, priority, IGNORABLE_SINCE(2, newest), IGNORABLE_SINCE(3, replaces),
         IGNORABLE_SINCE(4, cluster_name));
};
struct SetPriority {
  base::NodeId member;
  std::uint8_t priority = 1;
  bool operator==(const SetPriority&) const = default;
  FIELDS(member, priority);
};
struct SetAddress {
  base::NodeId member;
  std::string address;
  bool operator==(const SetAddress&) const = default;
  FIELDS(member, address);
};
// All of it as one change (joint consensus), answered MembersChanged once it is done. What is so already is
// no error: a retry may find it done. It waits until whoever is to vote answers and has caught up.
struct ChangeMembers {
  std::vector<base::NodeId> promote;
  std::vector<base::NodeId> remove;
  std::vector<SetPriority> priorities;
  // What hasn't begun by then is Refused, with what it waited for; 0: it waits for as long as its asker.
  Millis patience{0};
  std::vector<SetAddress> addresses = {};  // of members that have moved
  std::vector<base::NodeId> demote = {};   // voters that become learners
  bool operator==(const ChangeMembers&) const = default;
  using Replies = OneOf<struct MembersChanged>;
  static constexpr Traits kTraits{.needs_leader = true};
  static constexpr base::Tag kTag{2, "change_members"};
  FIELDS(promote, remove, priorities, IGNORABLE_SINCE(2, patience), SINCE(2, addresses, demote));
};
// Answered Transferred once another server leads, Refused where the target did not take over in time.
struct TransferLeadership {
  base::NodeId to;  // 0: whoever is furthest
  base::GroupId group = {};
  bool operator==(const TransferLeadership&) const = default;
  using Replies = OneOf<struct Transferred>;
  static constexpr Traits kTraits{.needs_leader = true};
  static constexpr base::Tag kTag{3, "transfer_leadership"};
  FIELDS(to, SINCE(2, group));
};
// Of the asked server's own state, at once: answered SnapshotTaken when it is on its disk.
struct TakeSnapshot {
  bool operator==(const TakeSnapshot&) const = default;
  using Replies = OneOf<struct SnapshotTaken>;
  static constexpr Traits kTraits{};
  static constexpr base::Tag kTag{4, "take_snapshot"};
};
// Answered by the leader: Members.
struct GetMembers {
  bool operator==(const GetMembers&) const = default;
  using Replies = OneOf<struct Members>;
  static constexpr Traits kTraits{.needs_leader = true};
  static constexpr base::Tag kTag{5, "get_members"};
};
// Answered by any server about itself, at once: Metrics.
struct GetMetrics {
  bool operator==(const GetMetrics&) const = default;
  using Replies = OneOf<struct Metrics>;
  static constexpr Traits kTraits{.is_local = true};
  static constexpr base::Tag kTag{6, "get_metrics"};
};
// Moves bounds, all of them or none, in the log: a server that is asked proposes it as a command. A retry
// sets the same. Answered Settings, or Refused.
struct Configure {
  std::vector<Setting> settings;
  Identity by = {};  // as that of every command
  bool operator==(const Configure&) const = default;
  using Replies = OneOf<struct Settings>;
  static constexpr Traits kTraits{.needs_leader = true};
  // A type that is both a Command and an Admin request needs a number that is free in both variants.
  static constexpr base::Tag kTag{7, "configure"};
  FIELDS(settings, IGNORABLE_SINCE(2, by));
};
// Rules, groups, access keys and quotas, all of these changes or none, in the log as Configure. A retry finds
// done what was done. Answered PolicyChanged, or Refused.
struct ChangePolicy {
  std::vector<PolicyChange> changes;
  Identity by = {};
  bool operator==(const ChangePolicy&) const = default;
  using Replies = OneOf<struct PolicyChanged>;
  static constexpr Traits kTraits{.needs_leader = true};
  static constexpr base::Tag kTag{9, "change_policy", base::kLevelSecond};
  FIELDS(changes, by);
};
// The cluster's level rises to the newest that every member knows, also where one holds it down. Answered
// LevelRaised, also where it stands there already, or Refused with who doesn't know a newer one.
struct RaiseLevel {
  bool operator==(const RaiseLevel&) const = default;
  using Replies = OneOf<struct LevelRaised>;
  static constexpr Traits kTraits{.needs_leader = true};
  static constexpr base::Tag kTag{8, "raise_level", base::kLevelSecond};
};
// Ends the grace period that follows a restore or a recovery, in all groups. It goes through the log of the
// first group, as Configure does. The reply counts 1 if a grace period was running there, and otherwise 0.
struct EndGracePeriod {
  Identity by = {};
  bool operator==(const EndGracePeriod&) const = default;
  using Replies = OneOf<struct Updated>;
  static constexpr Traits kTraits{.needs_leader = true};
  static constexpr base::Tag kTag{21, "end_grace_period", base::kLevelThird};
  FIELDS(by);
};
// Asks a server for what only its Redis port knows. That server replies at once, and needs no majority. The
// caller must be a server or an administrator.
struct AskRedisPort {
  std::string account;                     // of the Redis client whose command needs this
  std::vector<std::string> channels = {};  // selects these, and the patterns that match them
  std::vector<std::string> prefixes = {};  // selects the channels that begin with one of these
  bool selects_patterns = false;           // selects all patterns
  std::vector<std::string> digests = {};   // selects scripts
  bool flushes_own_scripts = false;        // those of `account`
  bool flushes_all_scripts = false;
  bool operator==(const AskRedisPort&) const = default;
  using Replies = OneOf<struct RedisPortState>;
  static constexpr Traits kTraits{.is_local = true};
  static constexpr base::Tag kTag{23, "ask_redis_port", base::kLevelFourth};
  FIELDS(account, channels, prefixes, selects_patterns, digests, flushes_own_scripts, flushes_all_scripts);
};

// One server of a new cluster.
struct Founder {
  std::string address;
  std::uint64_t directory = 0;  // see EmptyServer::directory
  bool operator==(const Founder&) const = default;
  FIELDS(address, directory);
};
// What a server without a store reports while it waits to found or join a cluster (core/startup).
struct EmptyServer {
  std::uint64_t directory = 0;    // a random number that identifies its data directory
  std::uint64_t list = 0;         // a hash of its cluster name and its list of members
  std::vector<Founder> founders;  // as it has recorded them; empty: none yet
  std::string waits_for;          // for people
  std::uint64_t epoch = 0;        // The founders' tokens begin above this.
  base::ClusterId cluster = {};   // If this is not 0, the server joins only that cluster, and founds none.
  bool operator==(const EmptyServer&) const = default;
  FIELDS(directory, list, founders, waits_for, IGNORABLE_SINCE(4, epoch, cluster));
};

struct MemberAdded {
  base::NodeId id;
  base::ClusterId cluster;
  bool operator==(const MemberAdded&) const = default;
  static constexpr base::Tag kTag{24, "member_added"};
  FIELDS(id, cluster);
};
struct MembersChanged {
  bool operator==(const MembersChanged&) const = default;
  static constexpr base::Tag kTag{25, "members_changed"};
};
struct Transferred {
  base::NodeId leader;
  bool operator==(const Transferred&) const = default;
  static constexpr base::Tag kTag{26, "transferred"};
  FIELDS(leader);
};
struct SnapshotTaken {
  std::uint64_t index = 0;
  std::uint64_t bytes = 0;
  bool operator==(const SnapshotTaken&) const = default;
  static constexpr base::Tag kTag{27, "snapshot_taken"};
  FIELDS(index, bytes);
};
struct LevelRaised {
  base::Level level;
  bool operator==(const LevelRaised&) const = default;
  static constexpr base::Tag kTag{40, "level_raised", base::kLevelSecond};
  FIELDS(level);
};
struct MemberView {
  base::NodeId id;
  std::string address;
  std::string role;  // leader, voter, learner, leaving
  bool promote = false;
  std::uint8_t priority = 1;
  std::uint64_t match = 0;  // durable there as far as the leader knows
  Millis silent_for{0};     // since it last answered the leader
  bool installing = false;  // is being sent a snapshot
  base::Level newest;       // that its program knows; 0: it hasn't said so to the leader yet
  std::string version;      // likewise empty
  // It hasn't answered this leader yet: `silent_for` counts from when that began to lead.
  bool is_unheard = false;
  std::optional<bool> caught_up = {};  // nullopt: the leader is older than level 3
  bool lost_entries = false;           // It lacks entries that it has acknowledged, so `match` is 0.
  bool operator==(const MemberView&) const = default;
  FIELDS(id, address, role, promote, priority, match, silent_for, installing,
         IGNORABLE_SINCE(2, newest, version, is_unheard), IGNORABLE_SINCE(3, caught_up, lost_entries));
};
struct Members {
  std::uint64_t term = 0;
  std::uint64_t commit = 0;
  bool changing = false;  // a change is under way
  std::vector<MemberView> members;
  base::Level level;                        // the cluster's
  std::vector<base::NodeId> level_held_by;  // members that hold it down
  bool operator==(const Members&) const = default;
  static constexpr base::Tag kTag{28, "members"};
  FIELDS(term, commit, changing, members, IGNORABLE_SINCE(2, level, level_held_by));
};
enum class MetricKind : std::uint8_t { counter = 1, gauge = 2, histogram = 3 };
constexpr MetricKind max_value(MetricKind) {
  return MetricKind::histogram;
}
struct Metric {
  std::string name;  // as Prometheus wants it: lockd_…, the unit last
  std::string help;
  MetricKind kind = MetricKind::gauge;
  std::uint64_t value = 0;  // of a histogram: the sum
  // Of a histogram: bucket b counts what is below 2^b and not below 2^(b-1).
  std::vector<std::uint64_t> buckets;
  bool operator==(const Metric&) const = default;
  FIELDS(name, help, kind, value, buckets);
};
struct Metrics {
  std::vector<Metric> metrics;
  bool operator==(const Metrics&) const = default;
  static constexpr base::Tag kTag{29, "metrics"};
  FIELDS(metrics);
};

// What an AskRedisPort has selected. It is empty for a server without a Redis port.
struct RedisPortState {
  std::map<std::string, std::uint64_t> channels = {};  // each with the number of its subscribers
  std::map<std::string, std::uint64_t> patterns = {};  // likewise
  std::vector<std::string> scripts = {};
  bool is_cut = false;  // Some channels or patterns did not fit.
  bool operator==(const RedisPortState&) const = default;
  static constexpr base::Tag kTag{57, "redis_port_state", base::kLevelFourth};
  FIELDS(channels, patterns, scripts, is_cut);
};

}  // namespace lock
