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
  std::optional<client::Grant> released = {};  // by a Leave
  bool releases_detached = false;
  bool has_session = false;  // The history knows the session that sent it.
  bool queued = false;
  std::optional<Watchers::Number> watch = {};
};

class HoldTracker {
 public:
  explicit HoldTracker(ClientMachine& machine) : machine_(machine) {}

  bool empty() const { return holds_.empty(); }
  bool contains(lock::Token token) const { return holds_.contains(token); }
  std::vector<std::string> names() const;
  // Returns "lock/1 (17), …", with the names and tokens.
  std::string describe() const;
  // Returns how often the client has acquired the hold, as far as it knows.
  std::uint64_t entries_of(lock::Token token) const;
  // Returns the holds whose local lease deadline has not passed, and that no client has asked to end.
  std::vector<std::pair<std::string, lock::Token>> relied_on() const;
  // Returns the earliest local lease deadline.
  std::optional<Time> next_expiry() const;
  const client::Grant& grant_of(client::CallId call) const { return grants_.at(call); }
  bool was_granted(lock::Token token) const;

  // Ends the holds whose local lease deadline has passed.
  void expire();
  // Steps the client protocol, and ends the holds that the step loses.
  client::Effects step(const client::Input& input);
  // `closing` means that the client has asked to close its session.
  void on_reply(const PendingCall& call, const client::Finished& finished, bool closing);
  void on_close_session();
  void on_crash();

 private:
  struct Hold {
    std::vector<std::string> names;
    std::set<std::uint64_t> clients;  // the numbers under which the history saw its acquires
    std::uint64_t attached = 0;       // entries that the session keeps alive
    std::uint64_t detached = 0;       // entries with a lease of their own
    std::optional<lock::LogTime> ends_by;
    std::optional<Instant> detached_until;
    lock::Token token = {};
  };

  std::optional<Instant> attached_deadline(const Hold& hold) const;
  std::optional<Instant> deadline_of(const Hold& hold) const;
  Time when(Instant local) const { return machine_.clock.when(local); }
  void on_granted(const PendingCall& call, const client::Finished& finished, const lock::Granted& granted,
                  bool closing);
  void on_renewed(lock::Token token, const client::Finished& finished);
  void release_entry(lock::Token token, bool detached);
  // In these, the hold may have ended at any time since `from`. `closed` means that the client ended it.
  void lose(lock::Token token, Time from, bool closed = false);
  void lose_attached(lock::Token token, Time from, bool closed = false);
  void lose_all_attached(Time from, bool closed = false);
  void record_end(lock::Token token, const Hold& hold, Time from, bool closed = false);

  ClientMachine& machine_;
  std::map<lock::Token, Hold> holds_;
  std::map<client::CallId, client::Grant> grants_;
  // The holds of this session that the client has lost but not released. They end with the session at last.
  std::map<lock::Token, std::vector<Hold>> unreleased_;
  std::set<lock::Token> lost_before_grant_;  // The loss was reported before the grant was.
  std::optional<Instant> session_deadline_;  // after the last step
};

}  // namespace sim
