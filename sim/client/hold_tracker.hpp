// Tracks the holds that a client considers its own, and records in the history when each lease ends.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/client/client_machine.hpp"

namespace sim {

// A request that has not finished.
struct PendingCall {
  client::Question request;
  std::uint64_t client;  // the client's number in the history
  OperationNumber operation;
  Time begun;
  std::optional<client::CallId> left = {};  // the call whose grant a Leave releases
  lock::SessionId session = {};             // that sends it; 0 until that is open
  bool queued = false;
  bool may_be_early = false;  // It may have been sent together with its OpenSession.
  std::optional<Watchers::Number> watch = {};
};

class HoldTracker {
 public:
  explicit HoldTracker(ClientMachine& machine) : machine_(machine) {}

  bool empty() const { return held_.empty(); }
  bool contains(lock::Token token) const { return entries_of(token) > 0; }
  std::vector<std::string> names() const;
  // Returns "lock/1 (17), …", with the names and tokens.
  std::string describe() const;
  // Returns how often the client has acquired the hold, as far as it knows.
  std::uint64_t entries_of(lock::Token token) const;
  // Returns the holds whose local lease deadline has not passed, and that no client has asked to end.
  std::vector<std::pair<std::string, lock::Token>> relied_on() const;
  // Returns the earliest local lease deadline.
  std::optional<Time> next_expiry() const;
  // These two require that the call was granted.
  client::Grant grant_of(client::CallId call) const;
  lock::SessionId session_of(client::CallId call) const { return entries_.at(call).session; }
  // Returns the call that was granted under this sequence number of the current session.
  std::optional<client::CallId> granted_call(lock::Sequence sequence) const;
  // Returns whether more than one request of this client may have released the call's grant.
  bool is_released_twice(client::CallId call) const;

  // Ends the holds whose local lease deadline has passed.
  void expire();
  // Steps the client protocol, and ends the holds that the step loses.
  client::Effects step(const client::Input& input);
  void on_request(const PendingCall& call);
  // `closing` means that the client has asked to close its session.
  void on_reply(const PendingCall& call, const client::Finished& finished, bool closing);
  void on_crash();

 private:
  // One grant. A hold that was re-acquired has several, and each ends on its own.
  struct Entry {
    std::vector<std::string> names;
    lock::Token token;
    std::uint64_t client;  // in the history
    lock::SessionId session;
    lock::Sequence sequence;
    Time granted;
    std::optional<lock::LogTime> ends_by;
    std::optional<Instant> detached_until;  // nullopt if the session keeps it alive
    bool has_own_maximum = false;           // The reply to a renewal does not reveal its lease.
    std::uint32_t leaves = 0;
    // These are set until a provisional grant is confirmed. The client does not rely on it meanwhile.
    std::optional<Instant> session_until = {};
    Time requested = {};
    bool is_pinned = false;
  };

  // Returns nullopt for an attached entry without a session.
  std::optional<Instant> deadline_of(const Entry& entry) const;
  Time when(Instant local) const { return machine_.clock.when(local); }
  // Returns the held entries of the hold, or none if none of them has this name.
  std::vector<client::CallId> held_as(const std::string& name, lock::Token token) const;
  void on_granted(const PendingCall& call, const client::Finished& finished, const lock::Granted& granted,
                  bool closing);
  void on_renewed(const PendingCall& call, const lock::Renew& renew, std::optional<Instant> until);
  void on_released(const PendingCall& call, const lock::Release& release, lock::Sequence sequence);
  void on_confirmed(const lock::DetachedEntry& confirmed);
  void on_close_session();
  // The entry may have ended at any time since `from`. `closed` means that the client closed its session.
  void lose(client::CallId call, Time from, bool closed = false);
  // The client stops relying on the entry, but a break keeps its names blocked until its deadline.
  void lose_at_deadline(client::CallId call);

  ClientMachine& machine_;
  std::map<client::CallId, Entry> entries_;  // of this process, also those that have ended
  std::set<client::CallId> held_;
  // The entries of this session that the client has lost but not released. They end with the session at last.
  std::set<client::CallId> unreleased_;
  std::set<lock::Token> released_;  // The client has sent a Release for these.
};

}  // namespace sim
