// Checks that the replies to read-only requests reveal only what the caller may see.
#include <algorithm>

#include "core/api/footprint.hpp"
#include "core/base/overload.hpp"
#include "sim/invariants/key_rules.hpp"
#include "sim/invariants/permissions.hpp"

namespace check {

namespace {

using Wrong = std::optional<std::string>;

void add_names(const lock::NameView& view, std::vector<std::string>& names) {
  names.push_back(view.name);
  if (view.member && !view.member->pool.empty()) names.push_back(view.member->pool);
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
    for (const auto& key : reset->keys) names.push_back("kv:" + key.key);
  }
  if (const auto* keys = base::get_if<lock::Keys>(&reply)) {
    for (const auto& key : keys->keys) names.push_back("kv:" + key.key);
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

// Returns the ranges that a group reports as its own, unless they only repeat the prefix of a listing.
std::vector<lock::KeyRange> ranges_covered(const lock::Query& query, const lock::Reply& reply) {
  if (const auto* reset = base::get_if<lock::Reset>(&reply)) return reset->covers;
  const auto* listing = base::get_if<lock::Listing>(&reply);
  if (listing == nullptr) return {};
  auto ranges = listing->covers;
  std::erase(ranges, lock::beginning_with(base::get<lock::List>(query).prefix));
  return ranges;
}

std::vector<lock::KeyRange> ranges_of_groups(const lock::Reply& reply) {
  std::vector<lock::KeyRange> ranges;
  if (const auto* groups = base::get_if<lock::Groups>(&reply)) {
    for (const auto& group : groups->groups)
      ranges.insert(ranges.end(), group.names.begin(), group.names.end());
    for (const auto& move : groups->moves) ranges.push_back(move.names);
  }
  return ranges;
}

bool may_query(const PermissionRules& rules, const std::string& account, const lock::Query& query) {
  const auto may_see = [&](const std::string& names) { return rules.may_see(account, names); };
  // There is no default case, so that a new query does not compile until it is listed.
  return base::visit(
      base::Overload{
          [&](const lock::GetStatus& q) { return may_see(q.name); },
          [&](const lock::WaitStatus& q) { return may_see(q.name); },
          [&](const lock::CheckHold& q) { return may_see(q.name); },
          [&](const lock::GetAudit& q) { return may_see(q.name.empty() ? "*" : q.name); },
          [&](const lock::Watch& q) {
            const bool are_many = q.name.empty() || q.name == "kv:" || q.name.back() == '/';
            return may_see(are_many ? q.name + "*" : q.name);
          },
          [&](const lock::GetKeys& q) { return rules.may_see(account, q.range); },
          [&](const lock::GetSettings&) { return rules.may_anything(account); },
          [&](const lock::GetGroups& q) { return q.only_leaders || rules.may_anything(account); },
          [&](const lock::GetBackup&) { return rules.may_administer_all(account); },
          [](const lock::GetEntries&) { return true; },
          [](const lock::List&) { return true; },
          [](const lock::GetPolicy&) { return true; },
          [](const lock::GetHealth&) { return true; },
      },
      query);
}

// Like a server's health, the servers and leaders of the groups are shown to every caller.
bool is_public(const lock::Request& requested, const lock::Reply& reply) {
  if (base::holds_alternative<lock::Health>(reply)) return true;
  const auto* query = base::get_if<lock::GetGroups>(base::get_if<lock::Query>(&requested));
  const auto* shown = base::get_if<lock::Groups>(&reply);
  if (query == nullptr || !query->only_leaders || shown == nullptr) return false;
  const auto has_only_members = [](const lock::GroupView& group) {
    return group ==
           lock::GroupView{.id = group.id, .leader = group.leader, .names = {}, .servers = group.servers};
  };
  return *shown == lock::Groups{shown->groups} && std::ranges::all_of(shown->groups, has_only_members);
}

// Commands are checked when they are applied.
bool is_a_command(const lock::Request& requested) {
  const auto* admin = base::get_if<lock::Admin>(&requested);
  return !admin ? base::holds_alternative<lock::Command>(requested)
                : base::holds_alternative<lock::Configure>(*admin) ||
                      base::holds_alternative<lock::ChangePolicy>(*admin) ||
                      base::holds_alternative<lock::EndGracePeriod>(*admin);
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

// Checks that the request is refused for want of a right exactly if `may` is false.
Wrong check_decision(bool may, const char* request, const lock::Reply& reply) {
  if (!base::holds_alternative<lock::Refused>(reply)) {
    if (may) return std::nullopt;
    return std::string("has no permission for ") + request + ", but received " + lock::name_of(reply);
  }
  if (!may || !is_for_want_of_a_right(reply)) return std::nullopt;
  return "has permission for this request, but was refused: " + base::get<lock::Refused>(reply).text();
}

Wrong check_query(const PermissionRules& rules, const std::string& account, const lock::Query& query,
                  const lock::Reply& reply) {
  // An owner finds its own entry without any permission. Every other reply needs one.
  if (const auto* entries = base::get_if<lock::GetEntries>(&query);
      entries && !entries->owner.empty() && !base::holds_alternative<lock::EntryList>(reply)) {
    const auto* refused = base::get_if<lock::Refused>(&reply);
    const bool is_foreign = refused && refused->code == lock::Code::foreign_token;
    return check_decision(rules.may_see(account, entries->name), "an owner's entry",
                          is_foreign ? lock::NotHeld{} : reply);
  }
  const bool may = may_query(rules, account, query);
  if (const auto name = lock::name_in(query);
      !may && !name.empty() && !base::holds_alternative<lock::Refused>(reply))
    return "may not see " + name + ", but received " + lock::name_of(reply);
  if (auto wrong = check_decision(may, base::tag_name(query), reply)) return wrong;
  if (base::holds_alternative<lock::Groups>(reply) && !rules.may_anything(account))
    return "has no permission, but received more than the leaders of the groups";
  for (const auto& name : names_shown(reply)) {
    if (!rules.may_see(account, name)) return "received the name " + name + ", which it may not see";
  }
  for (const auto& range : ranges_covered(query, reply)) {
    if (!rules.may_see_every(account, range))
      return "received the range " + key_text(range) + ", which it may not see";
  }
  // A reply that covers a further key without returning it shows that the key does not exist.
  if (const auto* keys = base::get_if<lock::Keys>(&reply)) {
    const auto& further = base::get<lock::GetKeys>(query).also;
    for (std::size_t i = 0; i < keys->also_read; ++i) {
      if (!rules.may_see(account, "kv:" + further.at(i)))
        return "has read the key " + further[i] + ", which it may not see";
    }
  }
  const auto* list = base::get_if<lock::List>(&query);
  if (list && !list->pool.empty() && !names_shown(reply).empty() && !rules.may_see(account, list->pool))
    return "received the members of " + list->pool + ", which it may not see";
  const auto* view = base::get_if<lock::PolicyView>(&reply);
  return view ? check_view(rules, account, *view) : std::nullopt;
}

Wrong check_admin(const PermissionRules& rules, const std::string& account, const lock::Admin& request,
                  const lock::Reply& reply) {
  const bool only_reads = base::holds_alternative<lock::GetMembers>(request) ||
                          base::holds_alternative<lock::GetMetrics>(request);
  return check_decision(only_reads ? rules.may_anything(account) : rules.may_administer_all(account),
                        base::tag_name(request), reply);
}

}  // namespace

Wrong check_read(const PermissionRules& rules, lock::LogTime now, const lock::Identity& by,
                 const lock::Request& requested, const lock::Reply& reply) {
  const bool says_nothing = base::holds_alternative<lock::NotLeader>(reply) ||
                            base::holds_alternative<lock::LeadershipLost>(reply) ||
                            base::holds_alternative<lock::Busy>(reply);
  const auto* admin = base::get_if<lock::Admin>(&requested);
  const auto* refused = base::get_if<lock::Refused>(&reply);
  // A server may refuse to open a session without consulting the log.
  const bool is_refused_session =
      refused && base::get_if<lock::OpenSession>(base::get_if<lock::Command>(&requested)) != nullptr &&
      refused->code != lock::Code::foreign_parent_session && refused->code != lock::Code::foreign_token;
  const bool is_joining = by.is_server && base::get_if<lock::AddMember>(admin) != nullptr;
  if (says_nothing || is_public(requested, reply) || is_joining) return std::nullopt;
  if (is_a_command(requested) && !is_refused_session) return std::nullopt;
  const auto account = rules.account_of(by, now);
  if (!account) {
    if (refused) return std::nullopt;
    return std::string("a client presented an invalid access key, but received ") + lock::name_of(reply);
  }
  // Reads use the current time, which is ahead of the last entry. An idle cluster writes one entry a minute.
  constexpr lock::Millis kAheadMax{70'000};
  if (refused && refused->code == lock::Code::unknown_access_key && !rules.account_of(by, now + kAheadMax))
    return std::nullopt;
  auto wrong = is_refused_session ? check_decision(rules.may_anything(*account), "a session", reply)
               : admin            ? check_admin(rules, *account, *admin, reply)
                                  : check_query(rules, *account, base::get<lock::Query>(requested), reply);
  if (wrong) return display_name(*account) + " " + *wrong;
  return std::nullopt;
}

Wrong check_ranges(const PermissionRules& rules, lock::LogTime now, const lock::Identity& by,
                   const lock::Reply& reply, const std::optional<lock::Location>& location) {
  auto ranges = ranges_of_groups(reply);
  if (location) ranges.push_back(location->names);
  const auto account = rules.account_of(by, now).value_or("");
  for (const auto& range : ranges) {
    if (!rules.may_see_every(account, range)) {
      return display_name(account) + " received the range " + key_text(range) + " with " +
             lock::name_of(reply) + ", but may not see all of its names";
    }
  }
  return std::nullopt;
}

}  // namespace check
