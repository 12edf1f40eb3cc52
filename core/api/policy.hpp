// Who may do what with which names, and how much of it: rules, groups, access keys and quotas, replicated.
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

// A caller as rules name him: of a certificate, an access key or a user of the machine. 1 to 128 bytes of
// printable text, which doesn't begin with `@` or `*`.
Checked<> check_account(std::string_view account);
// May do everything, whatever the rules say: he has the server's disk.
inline constexpr std::string_view kLocalRoot = "unix:root";
// What the accounts of users of a server's machine begin with.
inline constexpr std::string_view kLocalUser = "unix:";
// In the place of an account, everybody, also who has shown nothing.
inline constexpr std::string_view kEverybody = "*";

// An access key as the cluster keeps it.
struct AccessKey {
  std::uint64_t number = 0;
  std::string account;  // of whoever shows it
  std::string note;
  LogTime made;
  std::optional<LogTime> ends;
  bool operator==(const AccessKey&) const = default;
  FIELDS(number, account, note, made, ends);
};

// At most so much under a pattern; nothing: no bound. A lower bound ends nothing that is there.
struct Quota {
  // Names that are held; also those that somebody waits for or that a hold keeps closed after its end, since
  // the next to hold them asks no more.
  std::optional<std::uint64_t> locks = {};
  std::optional<std::uint64_t> waiters = {};  // places in the lines of names
  std::optional<std::uint64_t> records = {};
  std::optional<std::uint64_t> bytes = {};     // names and values of records
  std::optional<std::uint64_t> requests = {};  // a second, at each server
  bool operator==(const Quota&) const = default;
  FIELDS(locks, waiters, records, bytes, requests);
};
struct Usage {
  std::uint64_t locks = 0;
  std::uint64_t waiters = 0;
  std::uint64_t records = 0;
  std::uint64_t bytes = 0;
  bool operator==(const Usage&) const = default;
  FIELDS(locks, waiters, records, bytes);
};

// To an account, to all of a `@group`, or to everybody.
struct Allow {
  std::string who;
  std::string names;
  Rights rights;
  bool operator==(const Allow&) const = default;
  static constexpr base::Tag kTag{1, "allow"};
  FIELDS(who, names, rights);
};
// What an Allow of the very same names gave.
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
  std::string digest;  // SHA-256 of the key, which no server ever keeps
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
  Quota quota;  // without a bound: none from now on
  bool operator==(const SetQuota&) const = default;
  static constexpr base::Tag kTag{7, "set_quota"};
  FIELDS(names, quota);
};
using PolicyChange = base::Variant<Allow, Disallow, JoinGroup, LeaveGroup, AddKey, RevokeKey, SetQuota>;
// As it is written into the audit trail.
std::string describe(const PolicyChange& change);

// Plain values; a machine shares one with its copies and puts another in its place.
class Policy {
 public:
  // The fields of its image.
  struct State {
    std::map<std::string, std::map<std::string, Rights>> rules;  // by who, then by names
    std::map<std::string, std::vector<std::string>> groups;      // accounts rising, at least one
    std::map<std::string, AccessKey> keys;                       // by digest
    std::map<std::string, Quota> quotas;                         // by names
    std::uint64_t last_key = 0;
    bool operator==(const State&) const = default;
    FIELDS(rules, groups, keys, quotas, last_key);
  };
  static constexpr std::size_t kRulesMax = 4'000;     // pairs of who and names
  static constexpr std::size_t kNamesMax = 500;       // of one account or group
  static constexpr std::size_t kMembersMax = 10'000;  // of all groups together
  static constexpr std::size_t kKeysMax = 4'000;
  static constexpr std::size_t kQuotasMax = 256;

  Policy() = default;
  // Of a stranger's state: what is wrong with it, in a few words, or nothing.
  static const char* flaw_of(const State& state, LogTime stamp);
  // Without a flaw.
  explicit Policy(State state);

  const State& state() const { return state_; }
  // Without a rule everything is allowed to everybody.
  bool is_open() const { return state_.rules.empty(); }

  // Nothing: the access key that was shown is none, or is over.
  std::optional<std::string> account_of(const Identity& identity, LogTime now) const;
  // Whether an access key is over since then.
  bool has_key_ended(LogTime since, LogTime now) const;
  // When the next access key expires after `now`.
  std::optional<LogTime> next_key_end(LogTime now) const;
  // `names`: a name or a pattern, all of which has to be covered by one rule.
  bool allows(std::string_view account, Right right, std::string_view names) const;
  bool allows_anything(std::string_view account) const;
  // The rule that allows it; nothing: none does. Not for a policy without rules.
  std::optional<Allow> rule_for(std::string_view account, Right right, std::string_view names) const;
  // What the account may see: patterns by what they begin with, none of which covers another.
  std::vector<std::string> seen_by(std::string_view account) const;
  std::vector<std::string> groups_of(std::string_view account) const;

  // All of them. Refuses, in one line, what is out of bounds or leaves nobody who administers the cluster: of
  // no use then. A retry finds done what was done.
  Checked<> change(const std::vector<PolicyChange>& changes, LogTime now);
  // Whether somebody may do something there that he may not do here, or the other way round. Keys that have
  // come let nobody do more than before.
  bool has_other_rights_than(const Policy& former) const;

 private:
  Checked<> carry_out(const Allow& change, LogTime now);
  Checked<> carry_out(const Disallow& change, LogTime now);
  Checked<> carry_out(const JoinGroup& change, LogTime now);
  Checked<> carry_out(const LeaveGroup& change, LogTime now);
  Checked<> carry_out(const AddKey& change, LogTime now);
  Checked<> carry_out(const RevokeKey& change, LogTime now);
  Checked<> carry_out(const SetQuota& change, LogTime now);

  // Rules of the account itself, of its groups and of everybody, until one says stop (true).
  template <class See>
  bool any_rule_of(std::string_view account, See see) const;
  void index_groups();
  void index_keys();
  std::size_t rule_count() const;
  std::size_t member_count() const;

  State state_;
  std::map<std::string, std::vector<std::string>, std::less<>> groups_of_;  // by account
  std::vector<LogTime> key_ends_;                                           // rising
};

}  // namespace lock

extern template struct base::VariantOperations<lock::PolicyChange>;
