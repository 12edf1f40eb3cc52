#include "sim/workloads/general/memory.hpp"

#include <algorithm>

#include "core/api/footprint.hpp"
#include "core/client/fit.hpp"

namespace sim::general {

namespace {

template <class Id>
void remember(std::vector<Id>& recent, Id id) {
  constexpr std::size_t kRemembered = 3;
  if (std::ranges::count(recent, id) > 0) return;
  recent.push_back(id);
  if (recent.size() > kRemembered) recent.erase(recent.begin());
}

}  // namespace

void Memory::see_token(const std::string& name, lock::Token token) {
  remember(tokens[name], token);
}

void Memory::see(const lock::NameView& view) {
  for (const auto& block : view.blocks) see_token(view.name, block.token);
  for (const auto& holder : view.holders) see_token(view.name, holder.token);
  remember(revisions[view.name], view.record ? view.record->revision : lock::Revision());
}

void Memory::on_outcome(const client::Question& request, const client::Finished& finished,
                        lock::SessionId sender) {
  if (const auto* operation = base::get_if<lock::Operation>(&request))
    return on_operation(*operation, finished, sender);
  const auto* query = base::get_if<lock::Query>(&request);
  const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
  if (query && reply) on_query(*query, *reply);
}

void Memory::on_operation(const lock::Operation& operation, const client::Finished& finished,
                          lock::SessionId sender) {
  const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
  if (!reply) return;
  if (const auto* granted = base::get_if<lock::Granted>(reply)) {
    const auto names = client::names_granted(operation, granted->names);
    for (const auto& name : names) see_token(name, granted->token);
    const auto entry = granted->existing.value_or(lock::DetachedEntry{sender, finished.sequence});
    grants.push_back({names, granted->token, entry.session, entry.acquire, finished.holds_until.has_value(),
                      granted->attempt > 0, granted->ends_by.has_value()});
  }
  if (const auto* set = base::get_if<lock::StatusSet>(reply))
    remember(revisions[lock::name_in(operation)], set->revision);
  if (const auto* mismatch = base::get_if<lock::RevisionMismatch>(reply))
    remember(revisions[lock::name_in(operation)], mismatch->actual);
}

void Memory::on_query(const lock::Query& query, const lock::Reply& reply) {
  if (const auto* view = base::get_if<lock::NameView>(&reply)) see(*view);
  if (const auto* health = base::get_if<lock::Health>(&reply)) other_groups = health->other_groups;
  if (const auto* listing = base::get_if<lock::Listing>(&reply)) {
    for (const auto& row : listing->names) see(row);
    next_page.reset();
    if (listing->more && !listing->names.empty()) {
      next_page = base::get<lock::List>(query);
      next_page->after = listing->names.back().name;
    }
  }
  if (const auto* trail = base::get_if<lock::AuditTrail>(&reply); trail && !trail->entries.empty()) {
    next_audit = base::get<lock::GetAudit>(query);
    (next_audit->after ? *next_audit->after : next_audit->before) = trail->entries.back().number;
  }
  if (const auto* chunk = base::get_if<lock::BackupPiece>(&reply); chunk && !chunk->next.empty())
    next_chunk = lock::GetBackup{chunk->source.index, chunk->next, base::get<lock::GetBackup>(query).group};
}

}  // namespace sim::general
