// The queries about the whole cluster, the commands that only servers propose for it, and their replies.
// The requests that change the cluster are in admin.hpp.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/api/admin.hpp"
#include "core/api/positions.hpp"
#include "core/api/service.hpp"
#include "core/base/bytes.hpp"

namespace lock {

// Any server replies at once, about itself.
struct GetHealth {
  bool probes_links = false;  // The server first sends each peer a large message, which can take seconds.
  std::string padding = {};   // makes this request such a message
  bool operator==(const GetHealth&) const = default;
  using Replies = OneOf<struct Health>;
  static constexpr Traits kTraits{.has_small_reply = true};
  static constexpr base::Tag kTag{5, "get_health"};
  FIELDS(IGNORABLE_SINCE(7, probes_links, padding));
};
// The expiry of a certificate that a server uses.
struct CertificateExpiry {
  bool is_authority = false;  // Otherwise it is the server's own.
  std::string name;
  Millis left;
  bool operator==(const CertificateExpiry&) const = default;
  FIELDS(is_authority, name, left);
};
struct Health {
  std::uint64_t node = 0;
  std::uint64_t cluster = 0;
  std::string version;
  std::string role;  // leader, follower, candidate, waiting
  std::uint64_t term = 0;
  std::uint64_t leader = 0;  // 0: unknown
  std::uint64_t commit = 0;
  std::uint64_t last_index = 0;
  std::vector<std::string> members;                  // addresses, in the order of node ids
  base::Level level;                                 // the cluster's, as this server has applied it
  std::vector<CertificateExpiry> certificates = {};  // empty without TLS
  std::uint32_t other_groups = 0;                    // beside the first, which the fields above describe
  std::string redis_address = {};                    // empty: the server has no Redis port
  std::vector<std::string> unused = {};
  std::optional<EmptyServer> empty = {};  // of a server whose role is `waiting`
  std::optional<bool> caught_up = {};     // nullopt: the server has no store yet
  std::string waiting_for = {};           // why it is not caught up, for people
  Millis grace_left{0};                   // of the grace period after a restore or recovery
  // Only the leader reports these three.
  std::vector<base::NodeId> voters = {};
  bool changing = false;                       // A membership change is in progress.
  std::optional<std::uint32_t> can_lose = {};  // Every group keeps a majority if so many more servers fail.
  std::uint64_t process = 0;                   // See wire::ServerHello.
  std::string cluster_name = {};               // The cluster has stored this name. It may be empty.
  std::vector<std::string> list_differences = {};  // between --members and the cluster, for people
  std::optional<ServiceState> state = {};
  std::int64_t wall_time_us = 0;           // since the Unix epoch
  std::vector<std::string> consoles = {};  // the URLs of the members' web consoles, as far as they are known
  // With GetHealth::probes_links: the addresses of the peers that receive small messages, but no large one.
  std::vector<std::string> lossy_links = {};
  bool operator==(const Health&) const = default;
  static constexpr base::Tag kTag{21, "health"};
  FIELDS(node, cluster, version, role, term, leader, commit, last_index, members,
         IGNORABLE_SINCE(2, level, certificates, other_groups),
         IGNORABLE_SINCE(3, redis_address, unused, empty, caught_up, waiting_for, grace_left, voters,
                         changing, can_lose),
         IGNORABLE_SINCE(4, process, cluster_name, list_differences, state), IGNORABLE_SINCE(5, wall_time_us),
         IGNORABLE_SINCE(6, consoles), IGNORABLE_SINCE(7, lossy_links));
};

struct GetSettings {
  bool operator==(const GetSettings&) const = default;
  using Replies = OneOf<struct Settings>;
  static constexpr Traits kTraits{.has_small_reply = true};
  static constexpr base::Tag kTag{7, "get_settings"};
};
struct Settings {
  std::vector<Setting> settings;
  bool operator==(const Settings&) const = default;
  static constexpr base::Tag kTag{37, "settings"};
  FIELDS(settings);
};

// Returns the caller's account and access rules. An administrator gets those of all accounts.
struct GetPolicy {
  bool operator==(const GetPolicy&) const = default;
  using Replies = OneOf<struct PolicyView>;
  static constexpr Traits kTraits{};
  static constexpr base::Tag kTag{9, "get_policy", base::kLevelSecond};
};
// The part of the policy that the caller may see.
struct PolicyView {
  struct Key {
    std::uint64_t number = 0;
    std::string account;
    std::string note;
    Millis age{0};
    std::optional<Millis> left;
    bool operator==(const Key&) const = default;
    FIELDS(number, account, note, age, left);
  };
  struct Used {
    Quota quota;
    Usage usage;
    bool operator==(const Used&) const = default;
    FIELDS(quota, usage);
  };
  std::string account;   // the caller's; empty: anonymous
  bool is_open = false;  // There is no rule, so everything is allowed.
  bool is_whole = false;
  std::map<std::string, std::map<std::string, Rights>> rules;  // by subject, then by pattern
  std::map<std::string, std::vector<std::string>> groups;
  std::vector<Key> keys;
  std::map<std::string, Used> quotas;
  std::vector<base::GroupId> missing = {};  // These groups are unavailable, and their usage is omitted.
  bool operator==(const PolicyView&) const = default;
  static constexpr base::Tag kTag{41, "policy_view", base::kLevelSecond};
  FIELDS(account, is_open, is_whole, rules, groups, keys, quotas, IGNORABLE_SINCE(3, missing));
};
struct PolicyChanged {
  std::uint64_t last_key = 0;  // the number of the newest access key
  bool operator==(const PolicyChanged&) const = default;
  static constexpr base::Tag kTag{42, "policy_changed", base::kLevelSecond};
  FIELDS(last_key);
};

// Returns the audit entries of a name, newest first.
struct GetAudit {
  std::string name;          // empty: all entries, also those about the cluster
  std::uint64_t before = 0;  // only entries with lower numbers; 0: from the newest
  // With this, the reply has the entries with higher numbers, oldest first.
  std::optional<std::uint64_t> after = {};
  Positions positions = {};   // unused
  bool accepts_part = false;  // as in a List
  bool operator==(const GetAudit&) const = default;
  using Replies = OneOf<struct AuditTrail>;
  static constexpr Traits kTraits{};
  static constexpr base::Tag kTag{6, "get_audit"};
  FIELDS(name, before, SINCE(2, after), IGNORABLE_SINCE(2, positions), IGNORABLE_SINCE(3, accepts_part));
};
struct AuditEntry {
  std::uint64_t number = 0;  // rises over all names
  // granted, re-entered, downgraded, released, closed, expired, over-max, broken, superseded, refused,
  // policy, limits, created, erased, groups, pool, job
  std::string what;
  Token token;
  std::string who;
  std::string why;  // a reason with its author, or a note
  Millis age{0};
  std::string name = {};        // empty: the entry is about the cluster
  std::string by = {};          // the account of the request; empty for an expiry or an anonymous caller
  bool is_unannounced = false;  // The client that has released did not tell a lease renewer.
  bool operator==(const AuditEntry&) const = default;
  FIELDS(number, what, token, who, why, age, IGNORABLE_SINCE(2, name, by),
         IGNORABLE_SINCE(5, is_unannounced));
};
struct AuditTrail {
  std::vector<AuditEntry> entries;  // newest first
  bool more = false;
  Positions positions = {};                 // unused
  std::vector<base::GroupId> missing = {};  // as in a Listing
  // Between servers: all later entries of the group have higher numbers.
  std::optional<std::uint64_t> floor = {};
  bool operator==(const AuditTrail&) const = default;
  static constexpr base::Tag kTag{36, "audit_trail"};
  FIELDS(entries, more, IGNORABLE_SINCE(2, positions), IGNORABLE_SINCE(3, missing, floor));
};

// Returns one chunk of a snapshot. The first request freezes the state, and the server keeps that copy until
// the requests stop for a while.
struct GetBackup {
  std::uint64_t index = 0;  // that of the previous chunk; 0: freeze the applied state
  std::string cursor;       // the `next` of the previous chunk
  base::GroupId group = {};
  static constexpr base::Reserved reserved{};
  bool operator==(const GetBackup&) const = default;
  using Replies = OneOf<struct BackupPiece>;
  static constexpr Traits kTraits{.has_small_reply = true};
  static constexpr base::Tag kTag{10, "get_backup", base::kLevelSecond};
  FIELDS(index, cursor, group, IGNORABLE_SINCE(3, reserved), IGNORABLE_SINCE(4, reserved),
         IGNORABLE_SINCE(5, reserved));
};
struct BackupSource {
  std::uint64_t cluster = 0;
  std::uint64_t index = 0;  // the last log entry that the backup includes
  std::uint64_t term = 0;   // of that entry
  std::vector<std::string> members;
  std::string version;  // of the server
  bool operator==(const BackupSource&) const = default;
  FIELDS(cluster, index, term, members, version);
};
struct BackupPiece {
  BackupSource source;
  base::Bytes bytes;  // of a snapshot
  std::string next;   // the cursor of the next chunk; empty after the last
  // In the first chunk of one of several groups: the names that it owns. The first group also lists the
  // others.
  std::vector<KeyRange> covers = {};
  std::vector<base::GroupId> others = {};
  bool operator==(const BackupPiece&) const = default;
  static constexpr base::Tag kTag{44, "backup_piece", base::kLevelSecond};
  FIELDS(source, bytes, next, covers, others);
};

// Marks a forced recovery from a log that may lack its end. The recovery writes it into the log; no client
// sends it.
struct Recover {
  std::uint64_t epoch_floor = 0;  // All later tokens are higher, so none is issued twice.
  Millis no_grants_for{0};        // Holds that the log has lost end within this time.
  std::string note;               // the value of the record lockd/recovered
  bool operator==(const Recover&) const = default;
  static constexpr Traits kTraits{.needs_leader = true};
  static constexpr base::Tag kTag{5, "recover"};
  FIELDS(epoch_floor, no_grants_for, note);
};
// Lists the members whose disks have no room for a larger state. While there is one, requests that add to the
// state are refused. Only the leader proposes it.
struct FullDisks {
  std::vector<base::NodeId> members;
  bool operator==(const FullDisks&) const = default;
  static constexpr Traits kTraits{.needs_leader = true};
  static constexpr base::Tag kTag{10, "full_disks", base::kLevelSecond};
  FIELDS(members);
};
// Counts the next names that a new quota covers. The group's leader proposes it.
struct CountQuotas {
  bool operator==(const CountQuotas&) const = default;
  static constexpr Traits kTraits{.needs_leader = true};
  static constexpr base::Tag kTag{22, "count_quotas", base::kLevelFourth};
};
// Relates the log clock, which stands still in an outage, to the wall clock. The group's leader proposes it.
struct SetWallClock {
  std::int64_t offset = 0;  // milliseconds since 1970, minus the log time
  std::uint64_t epoch = 0;  // Counters that have started from the clock continue above this.
  bool operator==(const SetWallClock&) const = default;
  static constexpr Traits kTraits{.needs_leader = true};
  static constexpr base::Tag kTag{24, "set_wall_clock", base::kLevelSeventh};
  FIELDS(offset, epoch);
};

}  // namespace lock
