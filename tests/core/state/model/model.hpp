// The lock service once more, as simple as can be: plain lists, everything looked for where it is needed.
// Written from what the headers in core/api promise, for comparison with the machine.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "core/state/machine.hpp"

namespace lock {

class Model {
 public:
  explicit Model(Limits limits) : limits_(limits) {}

  // What is refused says no reason, and a deadlock no cycle.
  Applied apply(LogTime stamp, const std::vector<Command>& commands);
  NameView view(const std::string& name, LogTime now) const;
  AuditTrail audit(const std::string& name, LogTime now) const;
  bool waits(SessionId session, Sequence sequence) const;
  // Whether somebody waits for what he might have.
  bool somebody_waits_in_vain() const;

 private:
  struct Client {
    Millis ttl{0};
    std::string who;
    std::set<SessionId> above;  // whom it runs under
    std::vector<Token> shown;
    LogTime end;
    Sequence acknowledged, overflowed;
    std::map<Sequence, Reply> outcomes;
    std::map<Sequence, std::string> ended;  // names of stored OnceEnded
    std::vector<std::tuple<Token, Sequence, std::string>> taken;
  };
  struct Request {
    SessionId session;
    Sequence sequence;
    std::vector<Wanted> locks;
    std::int32_t level = 0;
    std::uint64_t arrival = 0;
    std::optional<Millis> detached, max_hold;
    std::string note;
    Millis delay{0};
    bool newest = false, once = false;
    std::uint32_t any = 0;
    bool replaces_all = false;
  };
  struct Entry {
    SessionId session;
    Sequence acquire;
    bool detached = false;
    std::vector<Wanted> locks;  // what it asked for
    std::optional<LogTime> max_end;
    bool endless = false;
  };
  struct Grant {
    std::string who, note;
    LogTime since;
    std::vector<Wanted> locks;
    std::vector<Entry> entries;
    std::optional<LogTime> detached_end, max_end;
    Millis delay{0};
    bool once = false;
    LogTime owed;
  };
  struct Ban {
    LogTime until;
    std::vector<Wanted> locks;
    bool confirmable = false;
    std::vector<Entry> entries;  // that have not let go
    Millis delay{0};
    LogTime owed;
    std::optional<LogTime> leases_end = {};  // of the entries that have an expiry, if another has none
  };
  struct Note {
    std::uint64_t number;
    std::string name, what;
    Token token;
    std::string who, why;
    LogTime at;
    bool is_unannounced = false;
  };
  struct Status {
    Record record;  // without ages
    LogTime written;
    std::optional<LogTime> end;
    Token attempt_token;
    std::optional<Once> once;
    std::optional<LogTime> begun = {};
    std::optional<std::set<Token>> bystanders = {};  // the holders at the time when its writer failed
    std::vector<std::pair<LateResult, LogTime>> late;
    std::uint64_t touched = 0;
  };
  using MaybeReply = std::optional<Reply>;

  void expire();
  Reply carry_out(const Command& command);
  Reply open(const OpenSession& request);
  Reply sequenced(const Sequenced& request);
  MaybeReply execute(SessionId id, Sequence sequence, const Operation& operation);
  MaybeReply acquire(SessionId id, Sequence sequence, const Acquire& request);
  MaybeReply reenter(SessionId id, Request request);
  Reply enter(Token token, const Request& wish);
  // With `stuck`, these assume that every nested caller has finished unless it waits for ever.
  bool is_lent(Token token, const Request& wish, const Wanted& wanted,
               const std::set<std::uint64_t>* stuck = nullptr) const;
  std::optional<std::pair<Token, Request>> loan(Request wish,
                                                const std::set<std::uint64_t>* stuck = nullptr) const;
  std::vector<Request> in_turn() const;
  void lend(const std::string& name);
  static bool is_detached(const Grant& hold);
  LogTime lease_end(const Grant& hold, const Entry& entry) const;
  Token entered(SessionId id, const std::string& name) const;
  bool is_under(SessionId session, SessionId above) const;
  MaybeReply pursue(Request request, bool wait, bool barge, const Once* once);
  MaybeReply once(SessionId id, Sequence sequence, const Once& request);
  Reply finish(SessionId id, const FinishOnce& request);
  Reply set_status(SessionId id, const SetStatus& request);
  Reply clear(SessionId id, const ClearStatus& request);
  Reply release(SessionId id, const Release& request);
  Reply leave(SessionId id, const Leave& request);
  Reply break_hold(SessionId id, const Break& request);
  std::optional<std::size_t> meant(SessionId id, const std::vector<Entry>& entries, const std::string& name,
                                   const std::optional<DetachedEntry>& one = {}) const;
  // Entries have left, others stay.
  void go_on(Token token, bool clean);
  // The hold keeps only what its entries have asked for.
  void shrink(Token token, bool clean);
  bool let_go(Token token, SessionId id, std::optional<Sequence> acquire);
  // All have let go, or its time has come.
  void lift(Token token, bool in_time);
  void remove(Token token);
  void tell(const Entry& entry, Token token, const std::string& why);
  // Unless the session has another entry there.
  void tell_left(const std::vector<Entry>& gone, Token token, const std::string& why);
  Reply renew(const Renew& request);
  Reply downgrade(SessionId id, const Downgrade& request);
  Reply cancel(SessionId id, Sequence sequence, const Cancel& request);
  Reply recover(const Recover& request);

  static void refund_attempt(Status& status);
  void end_session(SessionId id, bool expired);
  void end_hold(Token token, EndReason reason, SessionId session, const std::string& why,
                const std::string& taken, SessionId knows, bool finished = false);
  void drop(const Request& request);
  void orphan(const std::string& name, Token token);
  void lose_if_abandoned(const std::string& name);
  void settle();
  void settle(const std::set<std::string>& names);
  Granted grant(Request request, bool waited);
  bool hindered(const Request& request, const Wanted& wanted, bool by_waiters) const;
  bool grantable(const Request& request, bool by_waiters = true) const;
  // Of a pool, the names that it gets.
  std::vector<Wanted> chosen(const Request& request) const;
  std::uint32_t free_slot(const std::string& name) const;
  void tell_names(Granted& granted, const Request& request) const;
  std::vector<const Request*> before(const Request& request) const;
  bool deadlocked(SessionId session) const;
  bool is_stuck(SessionId party, const std::set<std::uint64_t>& stuck) const;
  std::set<SessionId> hindering(const Request& request, const std::set<std::uint64_t>& stuck) const;
  bool overtakes(const Request& wish) const;
  bool waits_below(SessionId session) const;
  std::set<std::string> names_in_use() const;
  Lease lease(const Grant& hold, const Entry& entry) const;
  LogTime end_of(const Grant& hold) const;
  void note(const std::string& name, const std::string& what, Token token, const std::string& who,
            const std::string& why);
  void answer_late(SessionId id, Sequence sequence, const Reply& reply, const std::string& once_name = {});
  Reply tell(const Client& client, Sequence sequence) const;

  Revision put(const std::string& name, Status status, SessionId session);
  void erase(const std::string& name, SessionId session, const std::string& who);
  bool make_room(const std::string& name, std::size_t bytes, bool really);
  OnceEnded ended_as(const Status& status) const;
  void conclude(const std::string& name);
  void see_to_pending(const std::string& name);
  Grant* live(const std::string& name, Token token);

  Limits limits_;
  LogTime now_;
  std::uint64_t sessions_ = 0, tokens_ = 0, revisions_ = 0, arrivals_ = 0, touches_ = 0, notes_ = 0;
  std::optional<LogTime> rest_;
  std::map<SessionId, Client> clients_;
  std::vector<Request> line_;
  std::map<Token, Grant> holds_;
  std::map<Token, Ban> bans_;
  std::map<std::pair<Token, std::string>, std::uint32_t> slots_;
  std::map<std::string, Status> records_;
  std::vector<Note> trail_;
  std::set<std::string> freed_;
  std::set<std::string> returned_;  // held names of which an entry has ended
  Applied out_;
};

}  // namespace lock
