// The replicated access policy: rules, groups of accounts, access keys and quotas.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/api/identity.hpp"
#include "core/api/rights.hpp"
#include "core/api/types.hpp"
#include "core/base/fields.hpp"
#include "core/base/result.hpp"
#include "core/base/variant.hpp"

namespace lock {

// An account is the name by which rules refer to a caller. It comes from a certificate, an access key or a
// local user, has 1 to 128 bytes of printable text, and does not begin with `@` or `*`.
Checked<> check_account(std::string_view account);
// This account may do everything regardless of the rules, because it can access the server's disk anyway.
inline constexpr std::string_view kLocalRoot = "unix:root";
// The prefix of the accounts of local users on a server's machine.
inline constexpr std::string_view kLocalUser = "unix:";
// In place of an account, this matches every client, including unauthenticated ones.
inline constexpr std::string_view kEverybody = "*";

// An access key as the cluster keeps it.
struct AccessKey {
  std::uint64_t number = 0;
  std::string account;  // given to the client that presents the key
  std::string note;
  LogTime made;
  std::optional<LogTime> ends;
  std::int64_t wall_made = 0;  // in milliseconds since 1970, or 0 if that is unknown
  bool operator==(const AccessKey&) const = default;
  FIELDS(number, account, note, made, ends, IGNORABLE_SINCE(7, wall_made));
};

// Limits on the names under a pattern; nullopt means unlimited. Lowering a limit ends nothing that exists.
struct Quota {
  // Counts held names, and also names that have a waiter or are blocked after a hold's end, because the quota
  // is not checked again when they are granted.
  std::optional<std::uint64_t> locks = {};
  std::optional<std::uint64_t> waiters = {};  // entries in wait queues
  std::optional<std::uint64_t> records = {};
  std::optional<std::uint64_t> bytes = {};     // names and values of records
  std::optional<std::uint64_t> requests = {};  // per second, at each server
  bool is_cluster_wide = false;                // The first four count all groups together, not each group.
  bool operator==(const Quota&) const = default;
  FIELDS(locks, waiters, records, bytes, requests, IGNORABLE_SINCE(3, is_cluster_wide));
};
struct Usage {
  std::uint64_t locks = 0;
  std::uint64_t waiters = 0;
  std::uint64_t records = 0;
  std::uint64_t bytes = 0;
  std::uint64_t jobs = 0;  // The quota of records limits them too, but separately.
  // The holders of a name after its first. The quota of waiters limits them too, but separately.
  std::uint64_t holders = 0;
  bool operator==(const Usage&) const = default;
  FIELDS(locks, waiters, records, bytes, IGNORABLE_SINCE(3, jobs), IGNORABLE_SINCE(4, holders));

  Usage operator+(const Usage& other) const {
    return {locks + other.locks, waiters + other.waiters, records + other.records,
            bytes + other.bytes, jobs + other.jobs,       holders + other.holders};
  }
  Usage operator-(const Usage& part) const {
    return {locks - part.locks, waiters - part.waiters, records - part.records,
            bytes - part.bytes, jobs - part.jobs,       holders - part.holders};
  }
};

// Grants rights to an account, to the members of a `@group`, or to everybody.
struct Allow {
  std::string who;
  std::string names;
  Rights rights;
  bool operator==(const Allow&) const = default;
  static constexpr base::Tag kTag{1, "allow"};
  FIELDS(who, names, rights);
};
// Revokes rights that an Allow with exactly the same pattern granted.
struct Disallow {
  std::string who;
  std::string names;
  Rights rights;
  bool operator==(const Disallow&) const = default;
  static constexpr base::Tag kTag{2, "disallow"};
  FIELDS(who, names, rights);
};
struct JoinGroup {
  std::string group;  // without its `@`
  std::string account;
  bool operator==(const JoinGroup&) const = default;
  static constexpr base::Tag kTag{3, "join_group"};
  FIELDS(group, account);
};
struct LeaveGroup {
  std::string group;
  std::string account;
  bool operator==(const LeaveGroup&) const = default;
  static constexpr base::Tag kTag{4, "leave_group"};
  FIELDS(group, account);
};
struct AddKey {
  std::string account;
  std::string digest;  // SHA-256 of the key; no server stores the key itself
  std::optional<Millis> lasts;
  std::string note;
  bool operator==(const AddKey&) const = default;
  static constexpr base::Tag kTag{5, "add_key"};
  FIELDS(account, digest, lasts, note);
};
struct RevokeKey {
  std::uint64_t number = 0;
  bool operator==(const RevokeKey&) const = default;
  static constexpr base::Tag kTag{6, "revoke_key"};
  FIELDS(number);
};
struct SetQuota {
  std::string names;
  Quota quota;                   // a quota without any limit removes the quota
  bool is_cluster_wide = false;  // Replaces the flag in `quota`, which a lower level would drop silently.
  bool operator==(const SetQuota&) const = default;
  static constexpr base::Tag kTag{7, "set_quota"};
  FIELDS(names, quota, SINCE(3, is_cluster_wide));
};
using PolicyChange = base::Variant<Allow, Disallow, JoinGroup, LeaveGroup, AddKey, RevokeKey, SetQuota>;
// Returns the text for the audit trail.
std::string describe(const PolicyChange& change);

// A policy is a plain value. A state machine shares it with its copies and replaces it to change it.
class Policy {
 public:
  // The part that a snapshot stores.
  struct State {
    std::map<std::string, std::map<std::string, Rights>> rules;  // by who, then by names
    std::map<std::string, std::vector<std::string>> groups;      // sorted accounts, at least one
    std::map<std::string, AccessKey> keys;                       // by digest
    std::map<std::string, Quota> quotas;                         // by names
    std::uint64_t last_key = 0;
    bool operator==(const State&) const = default;
    FIELDS(rules, groups, keys, quotas, last_key);
  };
  static constexpr std::size_t kRulesMax = 4'000;     // pairs of who and names
  static constexpr std::size_t kNamesMax = 500;       // patterns per account or group
  static constexpr std::size_t kMembersMax = 10'000;  // in all groups together
  static constexpr std::size_t kKeysMax = 4'000;
  static constexpr std::size_t kQuotasMax = 256;

  Policy() = default;
  // Validates untrusted state. Returns a short description of the error, or null.
  static const char* validation_error(const State& state, LogTime stamp);
  // Requires a valid state.
  explicit Policy(State state);

  const State& state() const { return state_; }
  // Without any rule, every client may do everything.
  bool is_open() const { return state_.rules.empty(); }

  // Returns nullopt if the presented access key is unknown or has expired.
  std::optional<std::string> account_of(const Identity& identity, LogTime now) const;
  // Refuses a client whose access key is invalid, or that has to identify itself and has not. A client with
  // an invalid key is never treated as anonymous.
  std::optional<Refused> refuse_unknown(const Identity& by, LogTime now) const;
  // Returns whether an access key expired after `since` and no later than `now`.
  bool has_key_ended(LogTime since, LogTime now) const;
  // Returns when the next access key expires after `now`.
  std::optional<LogTime> next_key_end(LogTime now) const;
  // `names` is a name or a pattern, and a single rule must cover all of it.
  bool allows(std::string_view account, Right right, std::string_view names) const;
  bool allows_anything(std::string_view account) const;
  // Returns the rule that allows it, or nullopt. Requires a policy that has rules.
  std::optional<Allow> rule_for(std::string_view account, Right right, std::string_view names) const;
  // Returns the account's rights by pattern, including those of its groups and of everybody.
  std::map<std::string, Rights> rights_of(std::string_view account) const;
  // Returns the patterns that the account may see, sorted by prefix. None of them covers another.
  std::vector<std::string> seen_by(std::string_view account) const;
  std::vector<std::string> groups_of(std::string_view account) const;

  // Applies all changes. It refuses a change that exceeds a limit or leaves the cluster without an
  // administrator, and the policy must then be discarded. Repeating a change has no further effect.
  Checked<> change(const std::vector<PolicyChange>& changes, LogTime now, std::int64_t wall_time = 0);
  // Returns whether any caller's rights differ between the two policies. A new access key does not count,
  // because it adds no rights.
  bool has_other_rights_than(const Policy& former) const;

 private:
  Checked<> apply(const Allow& change, LogTime now);
  Checked<> apply(const Disallow& change, LogTime now);
  Checked<> apply(const JoinGroup& change, LogTime now);
  Checked<> apply(const LeaveGroup& change, LogTime now);
  Checked<> apply(const AddKey& change, LogTime now);
  Checked<> apply(const RevokeKey& change, LogTime now);
  Checked<> apply(const SetQuota& change, LogTime now);

  // Returns whether the predicate holds for any rule of the account, of its groups or of everybody.
  template <class Predicate>
  bool any_rule_of(std::string_view account, Predicate predicate) const;
  void index_groups();
  void index_keys();
  std::size_t rule_count() const;
  std::size_t member_count() const;

  State state_;
  std::map<std::string, std::vector<std::string>, std::less<>> groups_of_;  // by account
  std::vector<LogTime> key_ends_;                                           // ascending
};

}  // namespace lock

extern template struct base::VariantOperations<lock::PolicyChange>;
