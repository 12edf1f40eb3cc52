#include "core/state/parts/pool_table.hpp"

#include <algorithm>
#include <utility>

#include "core/state/types/group_message.hpp"
#include "core/state/types/hasher.hpp"

namespace lock {
namespace {

bool is_label_text(const std::string& text, const Tuning& tuning) {
  constexpr std::string_view kAllowed = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-/";
  return text.size() <= tuning.label_bytes && text.find_first_not_of(kAllowed) == std::string::npos;
}

Invalid validate_member(const std::string& name, const PoolMember& member, const Validator& validator) {
  if (!validator.head.rules().has_jobs_and_pools) return "a pool exists below level 3";
  if (!check_name(name) || !check_name(member.pool)) return "a pool or its member has an invalid name";
  if (validator.shards.other_owner(name) || validator.shards.other_owner(member.pool))
    return "a pool or its member belongs to another group";
  if (refuse_labels(member.labels, Tuning{})) return "a member has invalid labels";
  if (member.drained && !validator.fits(member.drained->size())) return "a member's note is too long";
  return member.last_grant > validator.head.last.token ? "a member's token was never issued" : nullptr;
}

}  // namespace

std::optional<Refused> refuse_labels(const Labels& labels, const Tuning& tuning) {
  if (labels.size() > tuning.labels) return refusal(Code::too_many_labels, tuning.labels);
  for (const auto& [key, value] : labels) {
    if (key.empty() || !is_label_text(key, tuning) || !is_label_text(value, tuning))
      return refusal(Code::bad_label, tuning.label_bytes);
  }
  return std::nullopt;
}

// The note is left out, so that a quota never prevents draining.
std::size_t size_of(const std::string& name, const PoolMember& member) {
  std::size_t bytes = name.size() + member.pool.size();
  for (const auto& [key, value] : member.labels) bytes += key.size() + value.size();
  return bytes;
}

const PoolMember* PoolTable::find(const std::string& name) const {
  const auto at = rows_.find(name);
  return at == rows_.end() ? nullptr : &at->second;
}

const std::vector<std::string>& PoolTable::members_of(const std::string& pool) const {
  static const std::vector<std::string> none;
  const auto at = pools_.find(pool);
  return at == pools_.end() ? none : at->second;
}

void PoolTable::put(const std::string& name, PoolMember member) {
  if (rows_.contains(name)) take(name);
  auto pool = pools_.try_emplace(member.pool).first;
  auto& members = pools_.edit(pool);
  members.insert(std::ranges::lower_bound(members, name), name);
  usage_.add(name, &Usage::records, 1);
  usage_.add(name, &Usage::bytes, static_cast<std::int64_t>(size_of(name, member)));
  auto row = rows_.try_emplace(name).first;
  rows_.edit(row) = std::move(member);
}

PoolMember PoolTable::take(const std::string& name) {
  PoolMember member = std::move(rows_.edit(name));
  rows_.erase(name);
  usage_.add(name, &Usage::records, -1);
  usage_.add(name, &Usage::bytes, -static_cast<std::int64_t>(size_of(name, member)));
  auto& members = pools_.edit(member.pool);
  members.erase(std::ranges::lower_bound(members, name));
  if (members.empty()) pools_.erase(member.pool);
  return member;
}

void PoolTable::count_grant(const std::string& name, Token token) {
  PoolMember& member = rows_.edit(name);
  member.last_grant = token;
  ++member.grants;
}

UsageCounter PoolTable::counted(const QuotaScopes& scopes, const UsageCounter& earlier) const {
  UsageCounter counter(scopes, earlier);
  counter.add_rows(earlier, rows_, "", [](Usage& usage, const std::string& name, const PoolMember& member) {
    ++usage.records;
    usage.bytes += size_of(name, member);
  });
  return counter;
}

void PoolTable::export_names(const Selection& selection, ExportedState& to) {
  for (const auto& name : selection.names_for(rows_)) {
    if (rows_.contains(name)) to.members.emplace(name, take(name));
  }
}

void PoolTable::import_names(const ExportedState& from) {
  for (const auto& [name, member] : from.members) put(name, member);
}

Invalid PoolTable::restore(const std::string& name, PoolMember member, const Validator& validator) {
  if (const Invalid invalid = validate_member(name, member, validator)) return invalid;
  if (members_of(member.pool).size() >= validator.widest.names_per_pool) return "a pool has too many members";
  put(name, std::move(member));
  return nullptr;
}

void PoolTable::digest(Hasher& hasher) const {
  hasher.since(base::kLevelThird, rows_);
}

void PoolTable::check(const Validator& validator) const {
  std::size_t indexed = 0;
  for (const auto& [pool, members] : pools_) {
    CHECK(!members.empty() && members.size() <= validator.widest.names_per_pool);
    indexed += members.size();
  }
  for (const auto& [name, member] : rows_) {
    check_valid(validate_member(name, member, validator));
    CHECK(std::ranges::binary_search(members_of(member.pool), name));
  }
  CHECK(indexed == rows_.size() && usage_ == counted(usage_.scopes(), {}));
  rows_.check();
  pools_.check();
}

}  // namespace lock
