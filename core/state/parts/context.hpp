// What a command works with: the parts of the state, and what exists only while one entry is applied.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "core/state/parts/applied.hpp"
#include "core/state/parts/state.hpp"

namespace lock {

// The session and the sequence number of a request. `session` is valid until a session is added or removed.
struct Caller {
  SessionId id;
  Session& session;
  Sequence sequence;
};

struct Context {
  explicit Context(State& whole)
      : state(whole),
        head(whole.head),
        shards(whole.shards),
        sessions(whole.sessions),
        locks(whole.locks),
        records(whole.records),
        keys(whole.keys),
        jobs(whole.jobs),
        pools(whole.pools) {}

  const Policy& policy() const { return state.access.policy(); }
  // Returns whether the current account may use a session or a token that belongs to `owner`.
  bool may_use(const base::Bytes& owner) const { return owner.size() == 0 || owner == account; }

  // Returns whether the row of this name is only a copy, because another group owns the name.
  bool is_copy(std::string_view name) const {
    return head.rules().copies_before_moves && shards.other_owner(name);
  }
  // These must precede every change of a record or a key, so that a move copies the change.
  void will_change_record(const std::string& name);
  void will_change_key(const std::string& key);

  Token next_token();
  Revision next_revision();

  // Appends to the audit trail, in the name of the current account.
  void audit(base::SharedString name, AuditWhat what, Token token, const base::Bytes& who,
             std::string why = {});
  void audit(AuditRecord&& record);

  void send(GroupId to, GroupMessage message);
  void send(GroupId to, std::shared_ptr<const GroupMessage> message);

  // Returns a stored outcome as it is sent: with the output of a Once, if its record still has that.
  Reply to_reply(const Outcome& outcome) const;
  // Stores the outcome for retries and returns its reply.
  Reply store(Session& session, Sequence sequence, Outcome&& outcome);
  // Completes a request that was waiting.
  void reply_late(SessionId id, Sequence sequence, Outcome outcome);

  State& state;
  Header& head;
  ShardState& shards;
  SessionTable& sessions;
  LockTable& locks;
  RecordStore& records;
  KeyStore& keys;
  JobTable& jobs;
  PoolTable& pools;

  Applied out;
  // The account whose command is being applied; empty for an anonymous client and for an expiry.
  base::Bytes account;
  // The messages on which the reply to the current command depends.
  std::vector<SentMessage> sent;
  // If not 0, the reply to the current command is that of this entry of Applied::finished.
  std::uint64_t awaited = 0;
  // Names that may have become available. grant_freed() empties it before a command ends.
  UsuallyOne<base::SharedString> freed;
  // Held names that a waiting nested caller may be able to borrow now. grant_freed() empties it too.
  std::vector<std::string> returned;
  // The node of the last acknowledged reply, in which the next reply is stored.
  decltype(Session::outcomes)::node_type spare_reply;
  // The holders and waiters that deadlock searches may still visit in this entry.
  // A request beyond that waits, even if it is in a deadlock. Level 1 has no limit.
  std::size_t search_steps = head.limits.tuning.deadlock_steps;
};

}  // namespace lock
