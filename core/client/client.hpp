// The client protocol without I/O: one session, retries, leader finding, the local end of a lease. lockctl
// and every simulated client run this code.
//
// A call is one question of the user. It lives until its one Outcome; whatever happens to connections and
// leaders in between is retried here, under the same (session, sequence), so that nothing is done twice.
//
// There is one link at a time, to the server that presumably leads, and beside it shortcuts to the leaders of
// other groups. A silent link of a session stays open until another has served it, and is used again if it
// answers first. What stands unanswered is asked again on every new link. Of a session's operations at most
// half as many as the servers keep replies for are in its Window; more wait here.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "core/base/variant.hpp"
#include "core/client/link.hpp"
#include "core/client/pending_calls.hpp"
#include "core/client/routes.hpp"
#include "core/client/session.hpp"
#include "core/client/types.hpp"
#include "core/client/window.hpp"

namespace client {

class Client {
 public:
  explicit Client(Config config);

  Effects step(Instant now, const Input& input);

  // That of the last server that has told it; 0: none has.
  base::ClusterId cluster() const { return cluster_; }
  // The server that was asked last; empty: none yet.
  const std::string& endpoint() const { return link_.endpoint(); }
  // Returns how often the client has left a server or lost its connection.
  std::uint64_t links_lost() const { return links_lost_; }
  // Returns when operations last had to stay here although the window had moved on.
  Instant backlog_moved() const { return backlog_moved_; }
  // Its copy of the map.
  std::vector<lock::Location> locations() const { return routes_.ranges().locations(); }
  // In that cluster.
  Ancestry runs_under() const;
  // The session, once there is one.
  std::optional<lock::SessionId> session() const;
  // Returns true if an operation may have been applied in a session whose id has not arrived yet.
  bool has_early_request() const { return early_.has_value(); }
  // Returns true if abandoning the session costs no log entry.
  bool is_session_temporary() const { return session_.open() && is_session_temporary_; }
  // Until when every hold bound to the session certainly stands: the local time before the first send of the
  // last acknowledged renewal, plus what of the lease is believed (session.hpp). Nothing: there is no
  // session, or it has expired.
  std::optional<Instant> session_deadline() const;
  Duration renewal_period() const { return session_.period(); }
  // Until when a hold bound to the session certainly stands, where it ends by `ends_by` at the latest
  // (Granted::ends_by). It moves on with every renewal, until one reports a loss. Nothing without a session.
  std::optional<Instant> hold_deadline(lock::Token token, std::optional<lock::LogTime> ends_by) const;
  const Loss* loss_of(lock::Token token) const { return session_.loss_of(token); }

 private:
  struct Turn {
    Instant now;
    Effects effects;
  };

  using Kind = PendingCalls::Kind;

  // An Acquire or Once that is being taken back.
  struct Undo {
    std::vector<std::string> names;
    bool detached = false;
    std::optional<CallId>
        call;  // nothing: it has ended Unknown, and what it may have got is given back all the same
    std::optional<Undone> granted;
    bool is_provisional = false;  // A CloseSession would confirm its grant.
    std::optional<lock::Refused> why = {};  // The client ends the wait, but the caller wants the lock.
  };

  // What a number on the wire stands for. Forgotten with the link.
  struct ForOpening {
    Instant sent;
  };
  struct ForKeepAlive {
    Instant sent;
  };
  struct ForProbe {
    bool checks_service = false;  // Its reply shows that the link is alive only if the server is in service.
  };
  struct ForSequence {
    lock::Sequence sequence;
    bool is_early = false;  // It names its session by the nonce.
  };
  struct ForCall {
    CallId call;
    bool is_early = false;  // It is Connect::first_query.
  };
  using Purpose = base::Variant<ForOpening, ForKeepAlive, ForProbe, ForSequence, ForCall>;
  struct Sent {
    Purpose purpose;
    LinkId direct;  // 0: the first link
  };

  // The first operation was sent together with the OpenSession, so that they share a log entry.
  struct Early {
    std::uint64_t nonce = 0;
    lock::SessionId after;
    Instant sent;
    std::uint32_t copies = 0;  // of the OpenSession
  };

  // The reply to a command is late, so the client checks whether the server is slow rather than down.
  struct Overdue {
    Instant until;  // The client waits no longer than this.
    bool is_probing = false;
  };

  // client.cpp: inputs and timers.
  void begin(Turn& turn, const Begin& begin);
  void connected(Turn& turn, const Connected& connected);
  void disconnected(Turn& turn, LinkId link);
  void received(Turn& turn, const Received& received);
  static bool is_command(const Purpose& purpose);
  void unsayable(Turn& turn, const Unsayable& unsayable);
  void run_deadlines(Turn& turn);
  void run_link(Turn& turn);
  void leave_silent_link(Turn& turn);
  void received_aside(Turn& turn, const Received& received);
  bool wanted() const;
  bool asks_in_passing() const;
  bool closing() const { return calls_.count(Kind::close) != 0; }
  std::optional<Instant> silence_ends() const;
  std::optional<Instant> wake_at() const;

  // asking.cpp: what goes out on a link.
  void ask(Turn& turn);
  void ask_session(Turn& turn);
  const lock::Operation* first_operation();
  bool may_send_early();
  void open_session(Turn& turn);
  void number_next_operation();
  void ask_operations(Turn& turn);
  void ask_calls(Turn& turn, Kind kind);
  bool may_close() const;
  void probe(Turn& turn);
  void number_operations(Instant now);
  void pass_waiters(Instant now);
  bool is_taken_back(const Call& call) const;
  void send(Turn& turn, Purpose purpose, lock::Request request);
  // `direct`: 0 for the first link.
  void send_over(LinkId direct, Turn& turn, Purpose purpose, lock::Request&& request,
                 lock::Consistency consistency = lock::Consistency::linearizable);
  bool due(const std::optional<Asked>& asked, Instant now) const;
  Asked asked_now(Instant now, bool final_due, LinkId direct = {}) const;
  std::optional<Instant> oldest_command() const;
  std::optional<Instant> service_check_due() const;
  void check_service(Turn& turn);
  Instant no_repeat_before() const { return overdue_ ? overdue_->until : Instant(); }
  Instant repeat_at(const Asked& asked) const;
  void link_lost(Turn& turn);
  void choose_first_read(Connect& connect);
  void await_first_read(Instant now);
  void allow_early_request(Instant now);

  // routing.cpp: names of several groups.
  void lose_direct(Turn& turn, LinkId link);
  void forget_asked_over(std::optional<LinkId> direct);  // nullopt: over any link
  void run_direct(Turn& turn);

  // answers.cpp: what comes in. False: that can't be an answer to what was asked.
  bool answer(Turn& turn, const Sent& sent, const lock::Reply& reply);
  bool answer_opening(Turn& turn, const ForOpening& asked, const lock::Reply& reply);
  bool answer_keep_alive(Turn& turn, const ForKeepAlive& asked, const lock::Reply& reply);
  bool answer_sequence(Turn& turn, lock::Sequence sequence, LinkId direct, const lock::Reply& reply);
  bool answer_call(Turn& turn, CallId id, const lock::Reply& reply);
  bool answer_query(Turn& turn, const ForCall& asked, const lock::Reply& reply);
  bool answer_watch(Turn& turn, CallId id, Call& call, const lock::Reply& reply);
  void not_proposed(const Purpose& purpose);
  bool forget_early_request();
  void postpone(Instant now, const Purpose& purpose, const lock::Busy& busy);
  void finish(Turn& turn, CallId call, Outcome outcome, std::optional<Instant> holds_until = {},
              std::optional<Undone> undone = {});
  std::optional<Instant> holds_until(const Numbered& numbered, const lock::Reply& reply) const;
  void finish_all(Turn& turn, const std::vector<CallId>& calls, const lock::Reply& reply);
  // The session is over: certainly at the servers, or only for this client.
  void session_gone(Turn& turn, bool certain);

  // endings.cpp: time-outs, and requests that are taken back.
  void time_out(Turn& turn, CallId call);
  void time_out_operation(Turn& turn, CallId id);
  void take_back(Instant now, lock::Sequence acquire, std::optional<lock::Refused> why = {});
  bool answer_undo(Turn& turn, lock::Sequence acquire, const Numbered& asked,
                   const lock::Reply& reply);
  void give_back(Turn& turn, lock::Sequence acquire, const lock::Granted& granted);
  void undo_settled(Turn& turn, lock::Sequence acquire, Outcome outcome);
  void forget_requests(lock::Sequence acquire);

  Config config_;
  base::ClusterId cluster_;
  Link link_;
  Duration patience_;  // with a server that owes an answer
  Session session_;
  Routes routes_;
  Window window_;
  bool acknowledges_ = true;  // not in a session that it has resumed
  PendingCalls calls_;
  Instant backlog_moved_;
  std::deque<Numbered> undo_waiting_;  // Cancels and Leaves without a sequence
  std::map<lock::Sequence, Undo> undos_;
  std::optional<Asked> opening_asked_;  // while the session is being opened
  std::optional<Early> early_;          // likewise
  std::optional<lock::SessionId> last_session_;  // from the link's hello, until it is used
  std::uint64_t first_read_ = 0;                 // Connect::first_read, until the link is up
  CallId first_query_;                           // the call of Connect::first_query, likewise
  std::optional<Instant> majority_shown_;        // by the last reply to a query on this link
  bool is_session_temporary_ = false;
  std::optional<Beat> probe_;           // while a status is waited for without a session
  std::optional<Overdue> overdue_;
  std::map<std::uint64_t, Sent> inflight_;
  std::map<std::uint64_t, Sent> inflight_aside_;  // the session's requests on the link that was set aside
  std::uint64_t last_wire_call_ = 0;
  std::uint64_t links_lost_ = 0;
  std::set<std::string> too_old_;  // endpoints whose servers didn't know a request, since one was answered
};

}  // namespace client
