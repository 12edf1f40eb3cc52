// Checks that the replies to read-only requests reveal only what the caller may see.
#include <algorithm>

#include "core/base/overload.hpp"
#include "sim/invariants/permissions.hpp"

namespace check {

namespace {

using Wrong = std::optional<std::string>;

void add_names(const lock::NameView& view, std::vector<std::string>& names) {
  names.push_back(view.name);
  for (const auto& holder : view.holders) names.insert(names.end(), holder.with.begin(), holder.with.end());
  for (const auto& waiter : view.line) names.insert(names.end(), waiter.with.begin(), waiter.with.end());
}

std::vector<std::string> names_shown(const lock::Reply& reply) {
  std::vector<std::string> names;
  if (const auto* view = base::get_if<lock::NameView>(&reply)) add_names(*view, names);
  if (const auto* listing = base::get_if<lock::Listing>(&reply)) {
    for (const auto& row : listing->names) add_names(row, names);
  }
  if (const auto* reset = base::get_if<lock::Reset>(&reply)) {
    for (const auto& row : reset->names) add_names(row, names);
  }
  if (const auto* changes = base::get_if<lock::Changes>(&reply)) {
    for (const auto& change : changes->changes) names.push_back(change.name);
  }
  // Entries about the cluster require the right to see every name.
  if (const auto* trail = base::get_if<lock::AuditTrail>(&reply)) {
    for (const auto& entry : trail->entries) names.push_back(entry.name.empty() ? "*" : entry.name);
  }
  return names;
}

// Returns the name or pattern that the query covers, or nullopt if it needs no right.
std::optional<std::string> names_queried(const lock::Query& query) {
  using Names = std::optional<std::string>;
  return base::visit(base::Overload{
                         [](const lock::GetStatus& q) { return Names(q.name); },
                         [](const lock::WaitStatus& q) { return Names(q.name); },
                         [](const lock::CheckHold& q) { return Names(q.name); },
                         [](const lock::GetAudit& q) { return Names(q.name.empty() ? "*" : q.name); },
                         [](const lock::Watch& q) {
                           const bool are_many = q.name.empty() || q.name.back() == '/';
                           return Names(are_many ? q.name + "*" : q.name);
                         },
                         [](const auto&) { return Names(); },
                     },
                     query);
}

bool needs_an_administrator(const lock::Admin& request, const lock::Identity& by) {
  if (base::holds_alternative<lock::AddMember>(request)) return !by.is_server;
  return !base::holds_alternative<lock::GetMembers>(request) &&
         !base::holds_alternative<lock::GetMetrics>(request);
}

// Commands are checked when they are applied.
bool is_a_command(const lock::Request& requested) {
  const auto* admin = base::get_if<lock::Admin>(&requested);
  return !admin ? base::holds_alternative<lock::Command>(requested)
                : base::holds_alternative<lock::Configure>(*admin) ||
                      base::holds_alternative<lock::ChangePolicy>(*admin);
}

Wrong check_view(const PermissionRules& rules, const std::string& account, const lock::PolicyView& view) {
  if (view.account != account) return "was identified as '" + view.account + "'";
  if (rules.may_administer_all(account)) return std::nullopt;
  for (const auto& [who, names] : view.rules) {
    if (!rules.is_about(who, account)) return "received the rules of " + who;
  }
  for (const auto& [group, accounts] : view.groups) {
    if (!rules.is_about("@" + group, account) || accounts != std::vector{account})
      return "received the members of @" + group;
  }
  for (const auto& key : view.keys) {
    if (!rules.has_key(key.number, account)) return "received an access key of " + key.account;
  }
  for (const auto& [names, used] : view.quotas) {
    if (!rules.may_see(account, names)) return "received the quota of " + names;
  }
  return std::nullopt;
}

Wrong check_query(const PermissionRules& rules, const std::string& account, const lock::Query& query,
                  const lock::Reply& reply) {
  const auto requested = names_queried(query);
  const bool needs_any_right = base::holds_alternative<lock::GetSettings>(query);
  const bool may =
      needs_any_right ? rules.may_anything(account) : !requested || rules.may_see(account, *requested);
  if (base::holds_alternative<lock::Refused>(reply)) {
    if (!may || !is_for_want_of_a_right(reply)) return std::nullopt;
    return "has permission for this request, but was refused: " + base::get<lock::Refused>(reply).text();
  }
  if (!may) return "may not see " + requested.value_or("anything") + ", but received " + lock::name_of(reply);
  for (const auto& name : names_shown(reply)) {
    if (!rules.may_see(account, name)) return "received the name " + name + ", which it may not see";
  }
  const auto* view = base::get_if<lock::PolicyView>(&reply);
  return view ? check_view(rules, account, *view) : std::nullopt;
}

Wrong check_admin(const PermissionRules& rules, const std::string& account, const lock::Reply& reply) {
  const bool may = rules.may_administer_all(account);
  if (base::holds_alternative<lock::Refused>(reply)) {
    if (!may || !is_for_want_of_a_right(reply)) return std::nullopt;
    return "has permission for this request, but was refused: " + base::get<lock::Refused>(reply).text();
  }
  if (may) return std::nullopt;
  return std::string("is not a cluster administrator, but received ") + lock::name_of(reply);
}

}  // namespace

Wrong check_read(const PermissionRules& rules, lock::LogTime now, const lock::Identity& by,
                 const lock::Request& requested, const lock::Reply& reply) {
  const bool says_nothing = base::holds_alternative<lock::NotLeader>(reply) ||
                            base::holds_alternative<lock::LeadershipLost>(reply) ||
                            base::holds_alternative<lock::Busy>(reply) ||
                            base::holds_alternative<lock::Health>(reply);
  const auto* admin = base::get_if<lock::Admin>(&requested);
  if (says_nothing || is_a_command(requested) || (admin && !needs_an_administrator(*admin, by)))
    return std::nullopt;
  const auto account = rules.account_of(by, now);
  if (!account) {
    if (base::holds_alternative<lock::Refused>(reply)) return std::nullopt;
    return std::string("a client presented an invalid access key, but received ") + lock::name_of(reply);
  }
  // Reads use the current time, which is ahead of the last entry. An idle cluster writes one entry a minute.
  constexpr lock::Millis kAheadMax{70'000};
  if (base::holds_alternative<lock::Refused>(reply) && !rules.account_of(by, now + kAheadMax))
    return std::nullopt;
  auto wrong = admin ? check_admin(rules, *account, reply)
                     : check_query(rules, *account, base::get<lock::Query>(requested), reply);
  if (wrong) return display_name(*account) + " " + *wrong;
  return std::nullopt;
}

}  // namespace check
