#include "core/state/views/admin_views.hpp"

#include <algorithm>

#include "core/api/all_accounts.hpp"

namespace lock {
namespace {

// Returns at most one more number than a reply has rows.
std::vector<std::uint64_t> audit_numbers(const State& state, const GetAudit& query) {
  const std::size_t max = state.head.limits.listed + 1;
  const std::uint64_t end = query.before == 0 ? state.head.last.audit + 1 : query.before;
  const auto& after = query.after;
  if (after >= state.head.last.audit) return {};
  const std::uint64_t begin = after ? *after + 1 : 0;
  std::vector<std::uint64_t> numbers;
  if (query.name.empty()) {
    const auto& entries = state.audit.entries();
    for (auto at = entries.lower_bound(begin); at != entries.end() && at->first < end; ++at) {
      if (query.after && numbers.size() == max) break;
      numbers.push_back(at->first);
    }
    if (!query.after) std::ranges::reverse(numbers);
  } else {
    state.audit.for_each_of(query.name, end, [&](std::uint64_t number) {
      if (number < begin) return false;
      numbers.push_back(number);
      return query.after || numbers.size() < max;
    });
    if (query.after) std::ranges::reverse(numbers);
  }
  if (numbers.size() > max) numbers.resize(max);
  return numbers;
}

}  // namespace

AuditTrail view_audit(const State& state, const GetAudit& query, LogTime now) {
  const Limits& limits = state.head.limits;
  AuditTrail trail;
  if (state.shards.has_other_groups() && state.head.rules().orders_audit_across_groups)
    trail.floor = state.shards.is_retired() ? kTokenEnd.value : state.head.last.audit;
  std::size_t bytes = 0;
  for (const std::uint64_t number : audit_numbers(state, query)) {
    const AuditRecord& record = state.audit.at(number);
    auto why = why_of(record);
    bytes += 64 + record.name.str().size() + record.who.size() + why.size() + record.by.size();
    trail.more =
        !trail.entries.empty() && (trail.entries.size() >= limits.listed || bytes > limits.listed_bytes);
    if (trail.more) break;
    trail.entries.push_back({number, name_of(record.what), record.token, std::string(record.who.view()),
                             std::move(why), state.head.age_of(record.at, record.wall_at, now), record.name,
                             std::string(record.by.view()), record.is_unannounced});
  }
  return trail;
}

PolicyView view_policy(const State& state, const Identity& by, LogTime now) {
  const Policy& policy = state.access.policy();
  const auto account = policy.account_of(by, now);
  PolicyView view;
  view.account = account.value_or("");
  view.is_open = policy.is_open();
  view.is_whole = account && policy.allows(*account, Right::administer, "*");
  if (!account) return view;
  const auto groups = policy.groups_of(*account);
  const auto applies = [&](const std::string& subject) {
    return view.is_whole || subject == *account || subject == kEverybody ||
           (subject == kAllAccounts && !account->empty()) ||
           std::ranges::any_of(groups, [&](const auto& group) { return subject == "@" + group; });
  };
  for (const auto& [subject, names] : policy.state().rules) {
    if (applies(subject)) view.rules.emplace(subject, names);
  }
  for (const auto& [group, accounts] : policy.state().groups) {
    if (applies("@" + group)) view.groups.emplace(group, view.is_whole ? accounts : std::vector{*account});
  }
  for (const auto& [digest, key] : policy.state().keys) {
    if (!view.is_whole && key.account != *account) continue;
    const auto left = key.ends ? std::optional(time_between(now, *key.ends)) : std::nullopt;
    view.keys.push_back(
        {key.number, key.account, key.note, state.head.age_of(key.made, key.wall_made, now), left});
  }
  std::ranges::sort(view.keys, {}, &PolicyView::Key::number);
  std::size_t index = 0;
  for (const auto& [names, quota] : policy.state().quotas) {
    const Usage usage = state.usage(index++);
    if (policy.allows(*account, Right::see, names))
      view.quotas.emplace(names, PolicyView::Used{quota, usage});
  }
  return view;
}

}  // namespace lock
