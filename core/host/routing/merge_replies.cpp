#include "core/host/routing/merge_replies.hpp"

#include <algorithm>

namespace host {
namespace {

std::size_t size_of(const lock::NameView& view) {
  return view.name.size() + (view.record ? view.record->value.size() : 0);
}

std::size_t size_of(const lock::KeyView& view) {
  return view.key.size() + view.value.size();
}

std::size_t size_of(const lock::AuditEntry& entry) {
  return entry.name.size() + entry.who.size() + entry.why.size() + entry.by.size();
}

// Keeps the elements before the first that is past the end or over a limit. Returns true if it drops any.
template <class Element, class IsPastEnd>
bool truncate(std::vector<Element>& elements, const Tuning& tuning, const IsPastEnd& is_past_end) {
  std::size_t count = 0, bytes = 0;
  for (const auto& element : elements) {
    bytes += size_of(element);
    if (is_past_end(element) || count >= tuning.merged_rows || (count > 0 && bytes > tuning.merged_bytes))
      break;
    ++count;
  }
  const bool is_truncated = count < elements.size();
  elements.resize(count);
  return is_truncated;
}

// Merges the sorted `rows` of all replies into `all`.
template <class Part, class Row>
void merge_rows(const GroupReplies& replies, std::vector<Row> Part::*rows, std::string Row::*name,
                const Tuning& tuning, Part& all) {
  auto& merged = all.*rows;
  std::optional<std::string> end;
  for (const auto& [group, reply] : replies) {
    const auto& part = base::get<Part>(reply);
    const auto& its = part.*rows;
    merged.insert(merged.end(), its.begin(), its.end());
    if (part.more && !its.empty() && (!end || its.back().*name < *end)) end = its.back().*name;
  }
  std::ranges::stable_sort(merged, {}, name);
  // A moving name may be listed by the group that it left and by the group that it reached.
  const auto is_same = [&](const Row& one, const Row& other) { return one.*name == other.*name; };
  merged.erase(std::unique(merged.begin(), merged.end(), is_same), merged.end());
  if (truncate(merged, tuning, [&](const Row& row) { return end && row.*name > *end; }) || end)
    all.more = true;
}

// The first group's rows come first. The rows of the groups that take part add their progress.
std::vector<lock::MoveView> merge_moves(const GroupReplies& replies, std::vector<lock::MoveView> moves) {
  std::erase_if(moves,
                [](const lock::MoveView& row) { return row.phase != "waiting" && row.phase != "aborting"; });
  for (const auto& [group, reply] : replies) {
    for (const auto& row : base::get<lock::Groups>(reply).moves) {
      const auto move = std::ranges::find(moves, row.id, &lock::MoveView::id);
      if (move == moves.end() || row.phase == "waiting") continue;
      if (move->phase != "aborting") move->phase = row.phase;
      move->copied = std::max(move->copied, row.copied);
      move->progress += row.progress;
    }
  }
  return moves;
}

}  // namespace

lock::Listing merge_listings(const GroupReplies& replies, const Tuning& tuning) {
  lock::Listing all;
  merge_rows(replies, &lock::Listing::names, &lock::NameView::name, tuning, all);
  return all;
}

lock::Reset merge_resets(const GroupReplies& replies, const Tuning& tuning) {
  lock::Reset all;
  merge_rows(replies, &lock::Reset::names, &lock::NameView::name, tuning, all);
  merge_rows(replies, &lock::Reset::keys, &lock::KeyView::key, tuning, all);
  return all;
}

lock::AuditTrail merge_audit_trails(const GroupReplies& replies, bool oldest_first, const Tuning& tuning) {
  lock::AuditTrail all;
  const auto precedes = [&](std::uint64_t a, std::uint64_t b) { return oldest_first ? a < b : a > b; };
  std::optional<std::uint64_t> end;
  for (const auto& [group, reply] : replies) {
    const auto& part = base::get<lock::AuditTrail>(reply);
    all.entries.insert(all.entries.end(), part.entries.begin(), part.entries.end());
    if (part.more && (!end || precedes(part.entries.back().number, *end))) end = part.entries.back().number;
  }
  std::ranges::sort(all.entries, precedes, &lock::AuditEntry::number);
  // A group that is being removed still has the entries that the first group has taken over.
  const auto is_same = [](const lock::AuditEntry& one, const lock::AuditEntry& other) {
    return one.number == other.number && one.name == other.name && one.what == other.what;
  };
  all.entries.erase(std::unique(all.entries.begin(), all.entries.end(), is_same), all.entries.end());
  all.more =
      truncate(all.entries, tuning, [&](const auto& entry) { return end && precedes(*end, entry.number); }) ||
      end;
  return all;
}

lock::Groups merge_group_views(const GroupReplies& replies) {
  lock::Groups all;
  std::vector<lock::GroupView> views;
  for (const auto& [group, reply] : replies) {
    const auto& part = base::get<lock::Groups>(reply);
    if (!part.groups.at(0).id) all = part;
    views.push_back(part.groups.at(0));
  }
  std::ranges::sort(views, {}, &lock::GroupView::id);
  all.groups = std::move(views);
  all.moves = merge_moves(replies, std::move(all.moves));
  return all;
}

lock::PolicyView merge_policies(const GroupReplies& replies) {
  lock::PolicyView policy;
  for (const auto& [group, reply] : replies) {
    if (!group) policy = base::get<lock::PolicyView>(reply);
  }
  for (const auto& [group, reply] : replies) {
    for (const auto& [names, quota] : base::get<lock::PolicyView>(reply).quotas) {
      const auto at = policy.quotas.find(names);
      if (!group || at == policy.quotas.end()) continue;
      auto& most = at->second.usage;
      if (at->second.quota.is_cluster_wide) {
        most = most + quota.usage;
        continue;
      }
      most = {std::max(most.locks, quota.usage.locks),     std::max(most.waiters, quota.usage.waiters),
              std::max(most.records, quota.usage.records), std::max(most.bytes, quota.usage.bytes),
              std::max(most.jobs, quota.usage.jobs),       std::max(most.holders, quota.usage.holders)};
    }
  }
  return policy;
}

}  // namespace host
