#include "core/client/pending_calls.hpp"

#include <algorithm>

#include "core/base/check.hpp"
#include "core/base/overload.hpp"
#include "core/client/fit.hpp"

namespace client {

namespace {

PendingCalls::Kind kind_of(const Question& question) {
  using Kind = PendingCalls::Kind;
  return base::visit(base::Overload{[](const lock::Operation&) { return Kind::operation; },
                                    [](const lock::Query&) { return Kind::query; },
                                    [](const lock::Admin&) { return Kind::admin; },
                                    [](const CloseSession&) { return Kind::close; },
                                    [](const RenewSession&) { return Kind::renewal; }},
                     question);
}

bool may_take_long(const Question& question) {
  if (const auto* query = base::get_if<lock::Query>(&question)) return lock::traits_of(*query).is_standing;
  const auto* admin = base::get_if<lock::Admin>(&question);
  return admin != nullptr && !only_asks(*admin);
}

Instant repeat_time(const std::optional<Asked>& asked) {
  return asked ? asked->again : Instant();
}

}  // namespace

PendingCalls::Lane& PendingCalls::lane_of(const Entry& entry) {
  return lanes_.at(static_cast<std::size_t>(kind_of(entry.call.question)));
}

PendingCalls::ByTime& PendingCalls::schedule_of(const Entry& entry) {
  Lane& own = lane_of(entry);
  if (!entry.asked) return own.unsent;
  return entry.asked->is_awaited() ? own.awaited : own.others;
}

void PendingCalls::add(CallId id, Call call) {
  const auto [at, is_new] = entries_.emplace(id, Entry{std::move(call), ++arrivals_});
  CHECK(is_new);
  Lane& own = lane_of(at->second);
  ++own.count;
  if (may_take_long(at->second.call.question)) ++own.slow;
  if (base::holds_alternative<lock::Operation>(at->second.call.question)) {
    add_to_backlog(id, at->second);
  } else {
    own.unsent.emplace(Instant(), id);
  }
}

void PendingCalls::erase(CallId id) {
  const auto node = entries_.extract(id);
  CHECK(node);
  const Entry& entry = node.mapped();
  Lane& own = lane_of(entry);
  --own.count;
  if (may_take_long(entry.call.question)) --own.slow;
  if (entry.deadline) deadlines_.erase({*entry.deadline, id});
  if (!entry.sequence) remove_from_backlog(entry);
  schedule_of(entry).erase({repeat_time(entry.asked), id});
}

Call* PendingCalls::find(CallId id) {
  const auto found = entries_.find(id);
  return found == entries_.end() ? nullptr : &found->second.call;
}

std::vector<CallId> PendingCalls::list(Kind kind) const {
  CHECK(kind != Kind::operation);
  const Lane& own = lane(kind);
  std::vector<CallId> ids;
  for (const ByTime* calls : {&own.unsent, &own.awaited, &own.others}) {
    for (const auto& [time, id] : *calls) ids.push_back(id);
  }
  std::ranges::sort(ids);
  return ids;
}

void PendingCalls::set_deadline(CallId id, Instant deadline) {
  if (const auto old = std::exchange(entries_.at(id).deadline, deadline)) deadlines_.erase({*old, id});
  deadlines_.emplace(deadline, id);
}

std::optional<Instant> PendingCalls::next_deadline() const {
  return deadlines_.empty() ? std::nullopt : std::optional(deadlines_.begin()->first);
}

std::vector<CallId> PendingCalls::expired(Instant now) const {
  std::vector<CallId> ids;
  for (auto at = deadlines_.begin(); at != deadlines_.end() && at->first <= now; ++at)
    ids.push_back(at->second);
  std::ranges::sort(ids);
  return ids;
}

std::optional<CallId> PendingCalls::backlog_front() const {
  return backlog_.empty() ? std::nullopt : std::optional(backlog_.begin()->second);
}

std::vector<CallId> PendingCalls::backlog() const {
  std::vector<CallId> ids;
  ids.reserve(backlog_.size());
  for (const auto& [arrival, id] : backlog_) ids.push_back(id);
  return ids;
}

void PendingCalls::set_sequence(CallId id, lock::Sequence sequence) {
  Entry& entry = entries_.at(id);
  entry.sequence = sequence;
  sequence ? remove_from_backlog(entry) : add_to_backlog(id, entry);
}

void PendingCalls::add_to_backlog(CallId id, const Entry& entry) {
  backlog_.emplace(entry.arrival, id);
}

void PendingCalls::remove_from_backlog(const Entry& entry) {
  backlog_.erase(entry.arrival);
}

void PendingCalls::set_asked(CallId id, const std::optional<Asked>& asked) {
  Entry& entry = entries_.at(id);
  auto node = schedule_of(entry).extract({repeat_time(entry.asked), id});
  CHECK(node);
  entry.asked = asked;
  node.value().first = repeat_time(asked);
  schedule_of(entry).insert(std::move(node));
}

void PendingCalls::forget_asked(std::optional<LinkId> direct) {
  for (const Kind kind : {Kind::query, Kind::admin, Kind::renewal, Kind::close}) {
    for (const CallId id : list(kind)) {
      const auto& sent = asked(id);
      if (sent && (!direct || sent->direct == *direct)) set_asked(id, std::nullopt);
    }
  }
}

std::optional<CallId> PendingCalls::first_due(Kind kind, Instant now, Instant not_before) const {
  const Lane& own = lane(kind);
  if (!own.unsent.empty()) return own.unsent.begin()->second;
  if (!own.awaited.empty() && std::max(own.awaited.begin()->first, not_before) <= now)
    return own.awaited.begin()->second;
  if (!own.others.empty() && own.others.begin()->first <= now) return own.others.begin()->second;
  return std::nullopt;
}

std::optional<Instant> PendingCalls::next_repeat(Kind kind, Instant not_before) const {
  const Lane& own = lane(kind);
  std::optional<Instant> next;
  if (!own.awaited.empty()) next = std::max(own.awaited.begin()->first, not_before);
  if (!own.others.empty()) keep_earliest(next, own.others.begin()->first);
  return next;
}

std::optional<Instant> PendingCalls::oldest_awaited(Kind kind) const {
  const ByTime& awaited = lane(kind).awaited;
  if (awaited.empty()) return std::nullopt;
  return asked(awaited.begin()->second).value().sent;
}

}  // namespace client
