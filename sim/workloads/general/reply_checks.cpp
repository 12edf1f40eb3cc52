#include "sim/workloads/general/reply_checks.hpp"

#include <algorithm>
#include <set>

#include "core/api/footprint.hpp"

namespace sim::general {

namespace {

// These functions return null if the reply is correct.
using Defect = const char*;

Defect check_job(const lock::NameView& view) {
  for (const auto& run : view.job->runs) {
    const bool has_result = run.state == "done" || run.state == "failed";
    if (has_result != run.code.has_value() || (run.state == "done") != (run.code == 0))
      return "shows a run whose state does not fit its exit code";
    if (run.state == "running" && std::ranges::count(view.holders, run.token, &lock::Holder::token) == 0)
      return "shows an active run that does not hold the name";
  }
  return nullptr;
}

bool is_of_kind(const lock::NameView& row, const lock::List& request) {
  if (request.only == lock::NameKind::jobs) return row.job.has_value();
  if (request.only == lock::NameKind::members)
    return row.member && (request.pool.empty() || row.member->pool == request.pool);
  return row.holder_count > 0 || row.waiters > 0 || row.blocked_for;
}

Defect check_view(const lock::NameView& view) {
  if (view.holder_count < view.holders.size() || view.waiters < view.line.size())
    return "shows more holders or waiters than it counts";
  std::set<std::uint32_t> slots;
  for (std::size_t i = 0; i < view.holders.size(); ++i) {
    const auto& holder = view.holders[i];
    const auto* counted = base::get_if<lock::Counted>(&holder.mode);
    if (i > 0 && view.holders[i - 1].token >= holder.token) return "does not order the holders by token";
    if (i > 0 && (holder.mode != view.holders[0].mode || holder.mode == lock::Mode(lock::Exclusive{})))
      return "shows holders whose modes conflict";
    if (counted && view.holder_count > counted->limit) return "shows more holders than the limit allows";
    if (holder.slot && (!counted || *holder.slot >= counted->limit || !slots.insert(*holder.slot).second))
      return "shows an invalid or repeated slot";
  }
  const auto& record = view.record;
  if (record && record->once && record->attempt > record->once->attempts)
    return "shows a job with too many attempts";
  return view.job ? check_job(view) : nullptr;
}

Defect check_listing(const lock::List& request, const lock::Listing& listing) {
  if (listing.more && listing.names.empty()) return "announces more names but has none to continue after";
  const std::string* previous = &request.after;
  for (const auto& row : listing.names) {
    if (!row.name.starts_with(request.prefix)) return "lists a name without the prefix";
    if (row.name <= *previous) return "lists a name out of order, or one of an earlier page";
    if (request.only && !is_of_kind(row, request)) return "lists a name of another kind";
    if (const auto defect = check_view(row)) return defect;
    previous = &row.name;
  }
  return nullptr;
}

Defect check_audit(const lock::GetAudit& request, const lock::AuditTrail& trail) {
  if (trail.more && trail.entries.empty()) return "announces more entries but has none to continue after";
  for (std::size_t i = 0; i < trail.entries.size(); ++i) {
    const auto& entry = trail.entries[i];
    if (!request.name.empty() && entry.name != request.name) return "has an entry of another name";
    if (request.before != 0 && entry.number >= request.before) return "has an entry at or above `before`";
    if (request.after && entry.number <= *request.after) return "has an entry at or below `after`";
    if (i == 0) continue;
    const auto previous = trail.entries[i - 1].number;
    if (request.after ? entry.number <= previous : entry.number >= previous)
      return "has entries out of order";
  }
  return nullptr;
}

Defect check_grant(const lock::Acquire& request, const lock::Granted& granted) {
  if (granted.names.size() != request.any) return "has the wrong number of names of a pool";
  if (granted.waited && !request.wait) return "says that a request waited that must not";
  const auto find = [&](const std::string& name) {
    return std::ranges::find(request.locks, name, &lock::Wanted::name);
  };
  for (const auto& name : granted.names) {
    if (!request.members && find(name) == request.locks.end()) return "has a name that is not in the pool";
  }
  for (const auto& [name, slot] : granted.slots) {
    const auto wanted = find(name);
    const auto* counted =
        wanted == request.locks.end() ? nullptr : base::get_if<lock::Counted>(&wanted->mode);
    if (!counted || slot >= counted->limit) return "has an invalid slot";
  }
  if (granted.ends_by && granted.lease.end > *granted.ends_by)
    return "has a lease beyond the maximum hold time";
  const bool may_be_provisional = request.detached && request.provisional &&
                                  (granted.waited || request.provisional == lock::Provisional::always);
  if (granted.is_provisional && !may_be_provisional) return "is provisional although that was not requested";
  // A re-acquisition shares the lease and the maximum hold time of the existing hold.
  if (granted.existing && request.terms.owner.size() == 0) return "has an existing entry without an owner";
  if (granted.entries > 1 || granted.existing) return nullptr;
  if (granted.ends_by.has_value() != request.max_hold.has_value()) return "adds or omits a maximum hold time";
  // A reply from another group than the session's has the time that remains, which may be less.
  const auto start = granted.lease.stamp;
  if (request.max_hold && *granted.ends_by > start + *request.max_hold)
    return "has a longer maximum hold time than requested";
  if (request.detached && granted.lease.end > start + *request.detached)
    return "has a longer lease than requested";
  return nullptr;
}

Defect check_operation(const lock::Operation& operation, const lock::Reply& reply) {
  const auto* acquire = base::get_if<lock::Acquire>(&operation);
  const auto* granted = base::get_if<lock::Granted>(&reply);
  if (acquire && granted) return check_grant(*acquire, *granted);
  if (acquire && acquire->wait && base::holds_alternative<lock::Held>(reply))
    return "turns away a request that waits";
  // The state checks judge whether a preemption has replaced any other request.
  if (base::holds_alternative<lock::Superseded>(reply) && acquire && acquire->any > 0 &&
      !base::holds_alternative<lock::Newest>(acquire->queueing))
    return "supersedes a request for a pool without `newest`";
  return nullptr;
}

Defect check_query(const lock::Query& query, const lock::Reply& reply) {
  if (const auto* listing = base::get_if<lock::Listing>(&reply))
    return check_listing(base::get<lock::List>(query), *listing);
  if (const auto* trail = base::get_if<lock::AuditTrail>(&reply))
    return check_audit(base::get<lock::GetAudit>(query), *trail);
  if (const auto* chunk = base::get_if<lock::BackupPiece>(&reply)) {
    const auto index = base::get<lock::GetBackup>(query).index;
    return index != 0 && chunk->source.index != index ? "is a chunk of another backup" : nullptr;
  }
  const auto* view = base::get_if<lock::NameView>(&reply);
  if (!view) return nullptr;
  const auto* status = base::get_if<lock::GetStatus>(&query);
  if (view->name != lock::name_in(query) && !(status && status->waiter)) return "shows another name";
  if (const auto* wait = base::get_if<lock::WaitStatus>(&query)) {
    const auto& record = view->record;
    const bool has_ended =
        record && (record->state == "done" || record->state == "failed" || record->state == "lost");
    if (!has_ended && !(record && wait->after && record->revision > *wait->after))
      return "ends a wait although the record is neither finished nor newer";
  }
  return check_view(*view);
}

}  // namespace

std::optional<std::string> check_reply(const Drawn& drawn, const lock::Reply& reply) {
  const auto* operation = base::get_if<lock::Operation>(&drawn.request);
  const auto* query = base::get_if<lock::Query>(&drawn.request);
  if (!operation && !query) return std::nullopt;
  if (base::holds_alternative<lock::Refused>(reply) || base::holds_alternative<lock::SessionExpired>(reply))
    return std::nullopt;
  const Defect defect = drawn.is_malformed ? "does not refuse a malformed request"
                        : operation        ? check_operation(*operation, reply)
                                           : check_query(*query, reply);
  if (!defect) return std::nullopt;
  return std::string("the reply ") + lock::name_of(reply) + " to " +
         (operation ? base::tag_name(*operation) : base::tag_name(*query)) + " " + defect;
}

}  // namespace sim::general
