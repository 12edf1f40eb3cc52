// The calls of a client that have not ended, indexed so that no step has to visit all of them.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "core/client/types.hpp"
#include "core/client/window.hpp"

namespace client {

struct Call {
  Question question;
  std::optional<lock::Refused> busy = {};  // why a server has postponed it
  std::uint32_t in_doubt = 0;              // of a CloseSession or an Admin, as in Numbered
  lock::Consistency consistency = lock::Consistency::linearizable;
  bool after_close = false;  // an Operation that was begun while the session was closing
};

// All lists are in the order of the call ids, except that of the backlog.
class PendingCalls {
 public:
  // The Window, not this class, knows when an operation was sent.
  enum class Kind : std::uint8_t { query, admin, renewal, close, operation };

  // The kind of the call's question must not change.
  void add(CallId id, Call call);
  void erase(CallId id);
  Call* find(CallId id);
  Call& at(CallId id) { return entries_.at(id).call; }
  std::size_t size() const { return entries_.size(); }
  std::size_t count(Kind kind) const { return lane(kind).count; }
  std::vector<CallId> list(Kind kind) const;
  // These count the calls to which a server may reply only after a long time.
  std::size_t blocking_queries() const { return lane(Kind::query).slow; }
  std::size_t admin_changes() const { return lane(Kind::admin).slow; }

  void set_deadline(CallId id, Instant deadline);
  std::optional<Instant> deadline(CallId id) const { return entries_.at(id).deadline; }
  std::optional<Instant> next_deadline() const;
  std::vector<CallId> expired(Instant now) const;

  // The backlog has the operations without a sequence number, in the order in which they were added.
  std::optional<CallId> backlog_front() const;
  std::vector<CallId> backlog() const;
  // 0 returns the operation to its place in the backlog.
  void set_sequence(CallId id, lock::Sequence sequence);
  lock::Sequence sequence(CallId id) const { return entries_.at(id).sequence; }

  void set_asked(CallId id, const std::optional<Asked>& asked);
  const std::optional<Asked>& asked(CallId id) const { return entries_.at(id).asked; }
  // Marks the calls on one direct connection as unsent, or all calls.
  void forget_asked(std::optional<LinkId> direct);
  // Returns a call that must be sent or repeated. Awaited ones are not repeated before `not_before`.
  std::optional<CallId> first_due(Kind kind, Instant now, Instant not_before) const;
  std::optional<Instant> next_repeat(Kind kind, Instant not_before) const;
  // Returns when the oldest awaited call was sent.
  std::optional<Instant> oldest_awaited(Kind kind) const;

 private:
  using ByTime = std::set<std::pair<Instant, CallId>>;
  struct Entry {
    Call call;
    std::uint64_t arrival = 0;
    lock::Sequence sequence = {};
    std::optional<Instant> deadline = {};
    std::optional<Asked> asked = {};
  };
  struct Lane {
    ByTime unsent;  // all with the same time
    // These are ordered by Asked::again. Awaited calls have equal timeouts, so that is the order of sending.
    ByTime awaited;
    ByTime others;
    std::size_t count = 0;
    std::size_t slow = 0;
  };

  const Lane& lane(Kind kind) const { return lanes_.at(static_cast<std::size_t>(kind)); }
  Lane& lane_of(const Entry& entry);
  ByTime& schedule_of(const Entry& entry);
  void add_to_backlog(CallId id, const Entry& entry);
  void remove_from_backlog(const Entry& entry);

  std::map<CallId, Entry> entries_;
  std::array<Lane, static_cast<std::size_t>(Kind::operation) + 1> lanes_;
  ByTime deadlines_;
  std::map<std::uint64_t, CallId> backlog_;  // by arrival
  std::uint64_t arrivals_ = 0;
};

}  // namespace client
