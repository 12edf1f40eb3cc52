#include "core/state/parts/context.hpp"

#include <utility>

#include "core/base/overload.hpp"

namespace lock {

void Context::will_change_record(const std::string& name) {
  CHECK(!is_copy(name));
  if (shards.has_transfers()) shards.mark_unsent(only(name), head.limits.tuning.unsent_ranges);
}

void Context::will_change_key(const std::string& key) {
  if (shards.has_other_groups()) will_change_record(scoped(key));
}

Token Context::next_token() {
  head.last.token = Token(lane_of(shards.placement(), head.level).next_after(head.last.token.value));
  CHECK(head.last.token < kTokenEnd);
  return head.last.token;
}

Revision Context::next_revision() {
  head.last.revision = Revision(lane_of(shards.placement(), head.level).next_after(head.last.revision.value));
  return head.last.revision;
}

void Context::audit(base::SharedString name, AuditWhat what, Token token, const base::Bytes& who,
                    std::string why) {
  audit({std::move(name), what, token, who, std::move(why), head.stamp, account});
}

void Context::audit(AuditRecord&& record) {
  // With several groups the numbers follow the clock, so that the trails can be merged into one.
  std::uint64_t& last = head.last.audit;
  const bool has_groups = shards.placement() != nullptr && shards.placement()->last;
  const std::uint64_t by_clock = head.epoch.floor.value + (head.stamp.ms - head.epoch.began.ms) * kGroups;
  last = has_groups ? Lane{kGroups, shards.group().value}.next_after(std::max(last, by_clock)) : last + 1;
  record.wall_at = head.wall_time();
  state.audit.add(last, std::move(record), head.limits.audit_entries);
}

void Context::send(GroupId to, GroupMessage message) {
  send(to, std::make_shared<const GroupMessage>(std::move(message)));
}

void Context::send(GroupId to, std::shared_ptr<const GroupMessage> message) {
  if (shards.placement()->is_gone(to)) return;
  sent.push_back(shards.send(to, std::move(message)));
  out.written_to.push_back(to);
}

Reply Context::to_reply(const Outcome& outcome) const {
  return base::visit(base::Overload{
                         [&](const OnceOutcome& stored) -> Reply {
                           OnceEnded ended = stored.ended;
                           const RecordState* record = records.find(stored.name);
                           const bool is_kept = record != nullptr && record->revision == ended.revision;
                           ended.cut = !is_kept || record->cut;
                           if (is_kept) ended.output = record->value;
                           return ended;
                         },
                         [&](const Deadlock& stored) -> Reply {
                           return shortened(stored, head.limits.tuning.deadlock_links);
                         },
                         [](const auto& stored) -> Reply { return stored; },
                     },
                     outcome);
}

Reply Context::store(Session& session, Sequence sequence, Outcome&& outcome) {
  Reply reply = to_reply(outcome);
  if (auto* refused = base::get_if<Refused>(&outcome)) normalize(*refused, head.level);
  sessions.count_reply(session, outcome, 1);
  if (spare_reply.empty()) {
    CHECK(session.outcomes.emplace(sequence, std::move(outcome)).second);
  } else {
    spare_reply.key() = sequence;
    spare_reply.mapped() = std::move(outcome);
    CHECK(session.outcomes.insert(std::move(spare_reply)).inserted);
  }
  return reply;
}

void Context::reply_late(SessionId id, Sequence sequence, Outcome outcome) {
  out.answers.push_back({std::nullopt, id, sequence, store(sessions.edit(id), sequence, std::move(outcome))});
}

}  // namespace lock
