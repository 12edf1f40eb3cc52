#include "cli/lockctl/kv/import_plan.hpp"

#include <algorithm>

#include "cli/lockctl/kv/key_access.hpp"
#include "cli/lockctl/kv/keys.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "core/api/groups.hpp"

namespace lockctl {
namespace {

constexpr const char* kNothingWritten = "nothing was imported: ";

// What a quota or a limit leaves for the keys of the import.
struct Allowance {
  std::string pattern;
  std::vector<lock::KeyRange> names;  // in which the keys count
  bool is_of_bytes = false;
  std::int64_t left = 0;
  base::Variant<lock::Refused, std::string> refusal;
};

std::int64_t difference(std::uint64_t limit, std::uint64_t used) {
  return static_cast<std::int64_t>(std::min<std::uint64_t>(limit - std::min(limit, used), INT64_MAX / 2));
}

// The usage of a quota is that of its fullest group. No query reports the bytes that a group stores.
std::vector<Allowance> allowances_of(const lock::PolicyView& policy, const lock::Settings& settings,
                                     const lock::Groups& groups) {
  std::vector<Allowance> all;
  for (const auto& [pattern, used] : policy.quotas) {
    const auto& [quota, usage] = used;
    for (const auto& group : groups.groups) {
      const auto names = quota.is_cluster_wide ? std::vector{lock::key_scope()} : group.names;
      if (quota.records) {
        all.push_back({pattern, names, false, difference(*quota.records, usage.records),
                       lock::refusal(lock::Code::quota_keys, pattern, *quota.records)});
      }
      if (quota.bytes) {
        all.push_back({pattern, names, true, difference(*quota.bytes, usage.bytes),
                       lock::refusal(lock::Code::quota_key_bytes, pattern, *quota.bytes)});
      }
      if (quota.is_cluster_wide) break;
    }
  }
  for (const auto& [name, limit] : settings.settings) {
    const bool is_of_bytes = name == "record_bytes";
    if (!is_of_bytes && name != "records") continue;
    const auto message = "the keys would exceed the limit " + name + "=" + std::to_string(limit) +
                         "; remove some, or raise it with `lockctl limits`";
    for (const auto& group : groups.groups)
      all.push_back(
          {"*", group.names, is_of_bytes, difference(limit, is_of_bytes ? 0 : group.records), message});
  }
  return all;
}

using Sizes = std::map<std::string, std::size_t>;  // of the values of existing keys

// The keys are written in this order, so the allowance must suffice after each.
bool is_exceeded(const Allowance& allowance, const Puts& puts, const Sizes& existing) {
  auto left = allowance.left;
  for (const auto& [key, put] : puts) {
    const auto name = lock::scoped(key);
    const auto has_name = [&](const lock::KeyRange& range) { return lock::contains(range, name); };
    if (!lock::covers(allowance.pattern, name) || std::ranges::none_of(allowance.names, has_name)) continue;
    const auto size_with = [&, bytes = key.size()](std::size_t value_bytes) {
      return allowance.is_of_bytes ? static_cast<std::int64_t>(bytes + value_bytes) : 1;
    };
    if (const auto old = existing.find(key); old != existing.end()) left += size_with(old->second);
    left -= size_with(put.value.size());
    if (left < 0) return true;
  }
  return false;
}

int read_existing(const Global& global, const KeyAccess& access, const Puts& puts, bool without_values,
                  Sizes& existing) {
  for (const auto& part : access.visible_parts({puts.begin()->first, puts.rbegin()->first + '\0'})) {
    const int code = for_each_key(global, "kv import", {part, 0, without_values},
                                  lock::Consistency::linearizable, [&](const lock::KeyView& view) {
                                    if (puts.contains(view.key)) existing[view.key] = view.value.size();
                                  });
    if (code != cli::kYes) return code;
  }
  return cli::kYes;
}

}  // namespace

int plan_import(const Global& global, Puts& puts, bool only_new) {
  lock::PolicyView policy;
  lock::Settings settings;
  lock::Groups groups;
  int code = read_reply(global, {"kv import", lock::Query(lock::GetPolicy{})}, policy);
  if (code == cli::kYes) code = read_reply(global, {"kv import", lock::Query(lock::GetSettings{})}, settings);
  if (code == cli::kYes) code = read_reply(global, {"kv import", lock::Query(lock::GetGroups{})}, groups);
  if (code != cli::kYes) return code;

  const KeyAccess access(policy);
  const auto allowances = allowances_of(policy, settings, groups);
  Sizes existing;
  const auto find_exceeded = [&] {
    return std::ranges::find_if(allowances,
                                [&](const Allowance& one) { return is_exceeded(one, puts, existing); });
  };
  // An import that fits even if all its keys are new need not read any.
  if (only_new || find_exceeded() != allowances.end())
    code = read_existing(global, access, puts, only_new, existing);
  if (code != cli::kYes) return code;
  if (only_new) std::erase_if(puts, [&](const auto& put) { return existing.contains(put.first); });

  for (const auto& [key, put] : puts) {
    if (const auto refused = access.refuse_write(key)) return fail(*refused, {}, kNothingWritten);
  }
  const auto exceeded = find_exceeded();
  if (exceeded == allowances.end()) return cli::kYes;
  if (const auto* refused = base::get_if<lock::Refused>(&exceeded->refusal))
    return fail(*refused, {}, kNothingWritten);
  return fail(kNothingWritten + base::get<std::string>(exceeded->refusal));
}

}  // namespace lockctl
