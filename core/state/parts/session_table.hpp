// The sessions, indexed by their expiry, by the sessions that they run under, by the tokens that they show
// and by the names that they have used.
#pragma once

#include <map>
#include <vector>

#include "core/base/cow_map.hpp"
#include "core/state/parts/expiry.hpp"
#include "core/state/parts/transfer.hpp"
#include "core/state/parts/validator.hpp"
#include "core/state/types/group_message.hpp"

namespace lock {

// Returns when the session's lease ends. Below level 3, a remote session lasts until its owning group reports
// its end.
inline LogTime lease_end(const Session& session, LogTime stamp) {
  return std::max(session.end, stamp + Millis(1));
}

// Returns whether this group ends the session when its lease ends.
inline bool expires_here(SessionId id, const Session& session, const ShardState& shards, base::Level level) {
  return !shards.is_remote(id) || (Rules::at(level).expires_remote_sessions && !session.is_inactive);
}

// Adds an inactive registration if the session has none at that group.
SessionRegistration& registration_at(Session& session, GroupId group);
bool may_have_used(const UsedNames& used, const Selection& selection);
// Returns whether the session has acknowledged requests for the selected names that the group may not know
// of. A group recognizes a late copy of a request by the acknowledged mark, so the mark must arrive before
// the name.
bool needs_mark(const Session& session, const Selection& selection, GroupId group);

class SessionTable {
 public:
  using Rows = base::CowMap<SessionId, Session, 8>;  // Leaves are small because replies are cloned with them.

  const Rows& rows() const { return rows_; }
  const ExpiryQueue& expiries() const { return expiries_; }
  const ExpiryQueue& temporary_expiries() const { return temporary_expiries_; }
  const Session* find(SessionId id) const;
  // Returns 0 if no session has the nonce.
  SessionId with_nonce(std::uint64_t nonce) const;
  const Session& at(SessionId id) const { return rows_.at(id); }
  const Waiting& request_of(const WaitQueue::Waiter& waiter) const {
    return at(waiter.session).waiting.at(waiter.sequence);
  }
  // Returns whether a session runs under `id` or, at level 1, acts for it or has left it a hold.
  bool has_family(SessionId id) const { return families_.contains(id); }
  // Returns, by owner, how many of its level-1 holds its other sessions acquired.
  std::map<SessionId, std::uint64_t> holds_through_families() const;
  // Calls `see(id, session)` for `owner` and its family until it returns true.
  template <class See>
  bool any_in_family(SessionId owner, See see) const;
  // Returns the sessions that show the token, or null.
  const std::vector<SessionId>* showing(Token token) const;
  // Returns the sessions that may have used a selected name, in order.
  std::vector<SessionId> users_of(const Selection& selection) const;
  // Returns the inactive sessions that the group has opened, in order.
  std::vector<SessionId> inactive_of(GroupId owner) const;
  // The account of anonymous clients is empty.
  std::size_t count_of(std::string_view account) const;
  // The size of the stored replies that are large, of all accounts or of one. The limits of sessions and of
  // their replies bound the small ones.
  std::size_t large_reply_bytes() const { return large_reply_bytes_; }
  std::size_t large_reply_bytes_of(std::string_view account) const;

  // `expires` is false for a session whose end another group decides.
  void add(SessionId id, Session session, bool expires);
  Session take(SessionId id);
  // The reference is valid until a session is added or taken. The caller must not change `end`, `owner`,
  // `ancestors`, `by`, `shown`, `used`, `is_inactive`, `nonce` or `is_temporary`, which are indexed. It must
  // report each change of `outcomes` to count_reply().
  Session& edit(SessionId id) { return rows_.edit(id); }
  Session* edit_if_present(SessionId id);
  // `session` is the result of edit(id).
  void set_end(SessionId id, Session& session, LogTime end);
  void end_temporary(SessionId id, Session& session);
  // `change` is 1 for a reply that is stored and -1 for one that is removed.
  void count_reply(const Session& session, const Outcome& outcome, int change);
  void set_account(Session& session, base::Bytes account);
  void add_used(SessionId id, Session& session, const UsedNames& names, base::Level level);
  void activate(SessionId id);
  // The session expires in this group from now on, but not before `end`.
  void expire_from(SessionId id, LogTime end);
  // `change` is 1 for a new hold and -1 for one that has ended.
  void count_hold(const Hold& hold, int change);
  // From level 2, a session that acted for an owner runs under it instead. Returns those sessions.
  std::vector<SessionId> make_each_its_own_owner();

  // Returns the exported copy of a session, which also stays here. An inactive copy only remembers replies.
  Session& export_session(SessionId id, bool is_active, ExportedState& to) const;
  // The first exports a session with its replies and notices, when its group is removed. The second exports
  // the replies that concern the selected names, so that a retry finds them in the other group.
  void export_for_handover(SessionId id, const ShardState& shards, ExportedState& to) const;
  void export_replies(const Selection& selection, GroupId group, base::Level level, ExportedState& to) const;
  // Adds the session if it is new.
  Session& import_session(SessionId id, const Session& exported, const ClockShift& shift, base::Level level);
  void import_replies(SessionId id, const Session& exported, const ClockShift& shift,
                      std::size_t lost_holds_max);

  Invalid restore(SessionId id, Session session, Validator& validator);
  void digest(Hasher& hasher) const;
  void check(Validator& validator) const;
  bool shed(std::size_t& budget);

 private:
  Invalid validate(SessionId id, const Session& session, Validator& validator) const;
  void count(const Session& session, int change);
  ExpiryQueue& queue_of(const Session& session) {
    return session.is_temporary ? temporary_expiries_ : expiries_;
  }
  // `sign` is 1 to add the session to the index and -1 to remove it.
  void index_used(SessionId id, const UsedNames& used, int sign);
  void export_replies_of(SessionId id, const Session& session, const Selection& selection, GroupId group,
                         ExportedState& to) const;

  Rows rows_;
  ExpiryQueue expiries_;
  ExpiryQueue temporary_expiries_;
  base::CowMap<std::pair<std::uint64_t, SessionId>, bool> nonces_;
  base::CowMap<SessionId, Family> families_;
  base::CowMap<Token, std::vector<SessionId>> showing_;
  base::CowMap<std::string, std::size_t> counts_;         // by account
  base::CowMap<std::string, std::size_t> large_replies_;  // bytes, by account
  std::size_t large_reply_bytes_ = 0;
  base::CowMap<std::pair<std::string, SessionId>, bool> users_of_one_name_;
  base::CowMap<SessionId, bool> users_of_a_range_;  // or of names that are not known
  base::CowMap<SessionId, bool> inactive_;
};

template <class See>
bool SessionTable::any_in_family(SessionId owner, See see) const {
  if (const Session* session = find(owner); session != nullptr && see(owner, *session)) return true;
  const auto family = families_.find(owner);
  return family != families_.end() &&
         std::ranges::any_of(family->second.sessions, [&](SessionId id) { return see(id, at(id)); });
}

}  // namespace lock

extern template class base::CowMap<lock::SessionId, lock::Session, 8>;
extern template class base::CowMap<lock::SessionId, lock::Family>;
extern template class base::CowMap<lock::Token, std::vector<lock::SessionId>>;
