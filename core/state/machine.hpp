// The replicated state machine: sessions, locks, status records. The same entries give the same state,
// replies and events on every replica; nothing that is not in the log changes it.
#pragma once

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/api/command.hpp"
#include "core/api/event.hpp"
#include "core/api/placement.hpp"
#include "core/api/policy.hpp"
#include "core/api/reply.hpp"
#include "core/base/cow_map.hpp"
#include "core/state/audit.hpp"
#include "core/state/expiry.hpp"
#include "core/state/shards/numbering.hpp"
#include "core/state/types/lock_state.hpp"
#include "core/state/types/session.hpp"

namespace lock {

struct ExportedState;
struct RemoteSessionEnded;
struct RemoteSessionMoved;
struct RangeExported;
struct RangeImported;
struct RulesChanged;

// Every command of an entry gets one answer with its place. Besides, a request that leaves the queue without
// a command of its own gets a late one: Granted, Cancelled, Superseded, OnceEnded, Refused where the rules
// have changed, or SessionExpired where its session ended.
struct Answer {
  std::optional<std::size_t> command;  // position within the applied entry: the answer to that very command
  SessionId session;                   // otherwise: a late answer to an earlier request of this session
  Sequence sequence;
  Reply reply;
  std::vector<SentMessage> posted = {};  // it is true only once these have arrived
  bool operator==(const Answer&) const = default;
};

struct Applied {
  std::vector<Answer> answers;
  std::vector<Event> events;
  bool changed_rights = false;  // who may see what has to be judged anew
  std::vector<KeyRange> left = {};  // names that another group has from now on
  std::vector<KeyRange> came = {};  // that this one has from now on
  std::vector<GroupId> written_to = {};  // groups for which there are new letters
  bool operator==(const Applied&) const = default;
};

// Copied in microseconds, whatever its size: a copy shares what neither of the two has changed
// (base/cow_map.hpp).
class Machine {
 public:
  using Sessions = base::CowMap<SessionId, Session, 8>;  // a session's answers are cloned with it
  using Holds = base::CowMap<Token, Hold, 8>;
  using Locks = base::CowMap<std::string, LockState>;
  using Blocks = base::CowMap<Token, Block, 8>;
  using Records = base::CowMap<std::string, RecordState, 16>;
  using Families = base::CowMap<SessionId, Family>;
  using KeyStates = base::CowMap<std::string, KeyState, 16>;
  // What was given out last, of each.
  struct Counters {
    SessionId session;
    Token token;
    Revision revision;
    std::uint64_t arrival = 0;
    std::uint64_t touch = 0;
    std::uint64_t audit = 0;
    FIELDS(session, token, revision, arrival, touch, audit);
  };

  // At the level of the log that it is to apply.
  explicit Machine(Limits limits = {}, base::Level level = base::kLevelNewest);
  // These are large, so they are compiled once.
  Machine(const Machine&);
  Machine(Machine&&) noexcept;
  Machine& operator=(const Machine&);
  Machine& operator=(Machine&&) noexcept;
  ~Machine();

  // The first state of a group that the map of the first group has.
  static Machine founded(GroupId group, const Placement& first, const Limits& limits = {});

  // Applies one log entry: first ends everything the stamp has passed, in the order (end, kind, id), then
  // carries out the commands in order. `stamp` is at least the last one.
  Applied apply(LogTime stamp, const std::vector<Command>& commands);

  // From the next entry on. `level` is above the present one. Returns what Applied::written_to would.
  std::vector<GroupId> raise(base::Level level);
  base::Level level() const { return level_; }

  // Reads never change anything. Ages and times left count from `now`, at least the last applied stamp; what
  // has ended by then but for want of an entry is shown as it stands in the log.
  NameView view(const std::string& name, LogTime now) const;
  // As the session sees it that waits for it, where one does: GetStatus::waiter.
  NameView view(const std::string& name, SessionId waiter, LogTime now) const;
  Listing list(const std::string& prefix, const std::string& after, LogTime now) const;
  // As far as the rules let the asker see them.
  Listing list(const std::string& prefix, const std::string& after, LogTime now, const Identity& by) const;
  // Leaves out the other names of a hold that the asker may not see.
  void hide_unseen(NameView& row, const Identity& by, LogTime now) const;
  Keys keys(const GetKeys& query, LogTime now) const;
  // Nothing: no such hold.
  std::optional<Millis> hold_left(const std::string& name, Token token, LogTime now) const;
  // Whether a WaitStatus on this name would be answered now.
  bool wait_is_over(const WaitStatus& wait) const;
  // The place in the queue of a waiting Acquire or Once; nothing when it does not wait.
  std::optional<Queued> waiting(SessionId session, Sequence sequence, LogTime now) const;
  AuditTrail audit(const GetAudit& query, LogTime now) const;
  Settings settings() const { return Settings{settings_of(limits_)}; }
  PolicyView policy(const Identity& by, LogTime now) const;
  // Why the asker may not do that with the names, a name or a pattern; nothing: he may. Whoever shows an
  // access key that opens nothing isn't taken for nobody.
  std::optional<Refused> refuse(const Identity& by, Right right, std::string_view names, LogTime now) const;
  // Why the asker may not ask for anything: his access key opens nothing, or he has to show who he is.
  std::optional<Refused> refuse_unknown(const Identity& by, LogTime now) const;
  // The same, and where no rule gives him any right.
  std::optional<Refused> refuse_any(const Identity& by, LogTime now) const;
  bool is_session_of(SessionId id, const Identity& by, LogTime now) const;

  // When the earliest lease, hold, block, record or rest ends.
  std::optional<LogTime> next_expiry() const;
  // The same, or when an access key expires if that is earlier.
  std::optional<LogTime> next_deadline() const;
  LogTime stamp() const { return stamp_; }

  // Nothing: it is the only group of its cluster.
  const Placement* placement() const { return placement_.get(); }
  // That has the name, as scoped() writes it, as far as is known here; nothing: this one.
  std::optional<GroupId> elsewhere(std::string_view name) const;
  // The first name of the range, or of all that the transaction reads or writes, that another group owns.
  // While the keys are torn (Placement::has_torn_keys), a write needs all of them.
  std::optional<Elsewhere> find_unowned(const KeyRange& names) const;
  std::optional<Elsewhere> find_unowned(const Transaction& transaction) const;
  // Of these names those that live here.
  std::vector<KeyRange> names_here(const KeyRange& names) const;
  GroupId group() const { return placement_ ? placement_->self : GroupId(); }
  Lane lane() const { return lane_of(placement(), level_); }
  // Only the first group's says anything.
  const GroupMap& map() const;
  // The message that the move would send if it were applied now; null if it would send none.
  std::shared_ptr<const GroupMessage> preview(const MoveNames& request) const;
  RequestFound find_request(const FindRequest& query) const;

  // For whoever writes it down; Rebuild (rebuild.hpp) makes a machine of them again.
  const Sessions& sessions() const { return sessions_; }
  const Holds& holds() const { return holds_; }
  const Locks& locks() const { return locks_; }
  const Blocks& blocks() const { return blocks_; }
  const Records& records() const { return records_; }
  std::uint64_t record_bytes() const { return record_bytes_; }
  std::uint64_t key_bytes() const { return key_bytes_; }
  const KeyStates& keys() const { return keys_; }
  const Audit& audit() const { return audit_; }
  const Counters& counters() const { return last_; }
  const Limits& limits() const { return limits_; }
  const std::optional<Rest>& rest() const { return rest_; }
  // Members whose disks have no room for a larger state.
  const std::vector<base::NodeId>& full_disks() const { return full_disks_; }
  std::uint64_t waiters() const { return waiters_; }
  const Policy& policy() const { return *policy_; }
  // Nothing may be granted before `end`.
  void rest_until(LogTime end);

  // Over the whole state, the same on every replica after the same entries; but of the audit trail only the
  // newest eight: what one entry adds beyond that is never compared.
  std::uint64_t digest() const;
  // Holds of its own structure; throws base::CheckFailed.
  void check() const;
  // Takes itself apart, about that many elements at a time: destroying a million at once would stop an event
  // loop for long. Whether nothing is left. Of no other use afterwards.
  bool shed(std::size_t elements);

 private:
  friend class Rebuild;
  // Names where somebody may be granted now who could not be before.
  using Freed = std::vector<std::string>;
  // Whose request is carried out, and under which number. The session may be written as long as no session
  // comes or goes.
  struct Caller {
    SessionId id;
    Session& session;
    Sequence sequence;
  };
  // How an Acquire or a Once wants to be treated beside what is remembered of it while it waits.
  struct Manner {
    bool wait = true;
    bool barge = false;
    const Once* once = nullptr;
  };
  // A waiting request taken out of line, perhaps for a moment only.
  struct Aside {
    WaitQueue::Waiter waiter;
    std::map<Sequence, Waiting>::node_type waiting;
  };
  // Why a hold ends.
  struct Ending {
    EndReason reason;
    SessionId session;      // of the entry that went last
    std::string why;        // for the audit trail
    std::string taken;      // for the sessions of its entries; empty: they know
    bool finished = false;  // by a FinishOnce, which sees to the record
  };

  // groups.cpp
  bool is_remote(SessionId id) const { return placement_ && placement_->home(id) != placement_->self; }
  // Only of those that this group numbers more is known.
  bool was_given_out(SessionId id) const;
  std::uint64_t next_of(std::uint64_t last) const { return lane().next_after(last); }
  // A guest lasts until its home says that it is over.
  LogTime end_of(const Session& session) const { return std::max(session.end, stamp_ + Millis(1)); }
  Placement& edit_placement();
  bool has_part_of_the_keys() const;
  // Where its first name lives, if not here.
  std::optional<Elsewhere> find_elsewhere(const Operation& operation) const;
  // What has to come here first: a further name or key, or a session with which a key is to end.
  std::optional<Elsewhere> find_missing(const Operation& operation) const;
  // A dormant one where there was none.
  static SessionRegistration& visit_to(Session& session, GroupId group);
  Reply begin_visit(const RegisterSession& request);
  void post(GroupId to, GroupMessage letter);
  void post(GroupId to, std::shared_ptr<const GroupMessage> letter);
  std::shared_ptr<const GroupMessage> rules_letter() const;
  void post_rules();
  Reply take_letters(const ReceiveMessages& request, Applied& out);
  Reply drop_letters(const AcknowledgeMessages& request);
  void take_in(const RemoteSessionEnded& letter, Applied& out);
  void take_in(const RemoteSessionMoved& letter);
  void take_in(const RulesChanged& letter, Applied& out);

  // map_changes.cpp
  GroupMap& edit_map();
  std::optional<Refused> refuse_map_change(const Identity& by, const std::string& why);
  Reply add_groups(const AddGroup& request);
  Reply change_map(const ChangeMap& request);
  // What the audit trail is to say; empty: nothing.
  Checked<std::string> carry_out(const PlaceReplicas& change);
  Checked<std::string> carry_out(const ReplicasPlaced& change);
  Checked<std::string> carry_out(const SetPlacementPolicy& change);
  Checked<std::string> carry_out(const Announce& change);
  void take_in(const RangeImported& letter);

  // handing_over.cpp
  struct Selection;
  Reply move_names(const MoveNames& request, Applied& out);
  bool introduce_sessions(GroupId to);
  Selection select(const KeyRange& names) const;
  void select_tied(Selection& selection) const;
  Session& enlist(SessionId id, ExportedState& part) const;
  Session& enlist_dormant(SessionId id, ExportedState& part) const;
  void hand_over_lock(const std::string& name, ExportedState& part);
  void hand_over_content(const Selection& selection, ExportedState& part);
  void hand_over_keys(const KeyRange& names, ExportedState& part);
  void hand_over_sessions(const Selection& selection, GroupId to, ExportedState& part);

  // taking_in.cpp
  void take_in(const RangeExported& letter, Applied& out);
  LogTime here(LogTime time, LogTime stamp) const;
  void take_in_session(SessionId id, const ExportedState& part, Applied& out);
  void take_in_hold(Token token, const ExportedState& part);
  void take_in_block(Token token, const ExportedState& part);
  void refuse_circles(const ExportedState& part, Applied& out);
  void take_in_line(const ExportedState& part, Freed& freed);
  void take_in_record(const std::string& name, const ExportedState& part);
  void take_in_key(const std::string& key, const ExportedState& part);

  // sessions.cpp
  Reply open(const OpenSession& request);
  std::optional<Refused> refuse_session(const OpenSession& request, std::size_t ancestors) const;
  SessionId owner_for(SessionId id, SessionId parent) const;
  // What it runs under, as the request and the parent's own session tell it.
  std::vector<SessionId> ancestors_for(const OpenSession& request) const;
  Reply keep_alive(const KeepAlive& request, Applied& out);
  Reply close(const CloseSession& request, Applied& out);
  void end_session(Sessions::const_iterator at, EndReason reason, Freed& freed, Applied& out);
  // At the second level who acted for an owner runs under it.
  void part_families();
  void join_families(SessionId id, const Session& session);
  void leave_families(SessionId id, const Session& session);
  void count_in_family(const Hold& hold, bool comes);
  // It and every live session that runs under it or acts for it, until one says stop (true).
  template <class See>
  bool any_session_of(SessionId owner, See see) const;

  // due.cpp
  void expire(Applied& out);
  void expire(const Expiry& due, const std::string& name, Freed& freed, Applied& out);
  void expire_detached(Token token, Freed& freed, Applied& out);

  // rest.cpp
  Reply recover(const Recover& request, Applied& out);
  std::optional<Refused> refuse_recovery(const Recover& request) const;

  // room.cpp
  Reply take_note(const FullDisks& command);
  std::optional<Refused> refuse_growth(const Operation& operation) const;
  Refused resting() const;
  Freed waited_for() const;

  // limits.cpp
  Reply configure(const Configure& request);

  // access.cpp
  // Whether the session is the asker's, who is `account_` from now on; that of nobody becomes his.
  bool is_let_in(SessionId id, Session& session, const Identity& by);
  void take_over(SessionId id, Session& session, const base::Bytes& account);
  std::optional<Refused> refuse_opener(const OpenSession& request);
  std::optional<Refused> refuse_operator(const Identity& by);
  std::optional<Refused> refuse_right(const Caller& caller, const Operation& operation);
  const std::string* find_unallowed(std::string_view account, Right right,
                                    const std::vector<Wanted>& locks) const;
  // Those who may not lock any more what they wait for.
  void refuse_waiters(Applied& out);
  // A token is of use to the account alone that it was granted to.
  bool is_own(const base::Bytes& by) const { return by.size() == 0 || by == account_; }
  Refused refuse_token(Token token) const;
  void note_down(AuditRecord record);
  void note_refusal(const std::string& name, const base::Bytes& who, Refused refused);
  void hide_unseen(Deadlock& deadlock) const;
  Reply change_policy(const ChangePolicy& request, Applied& out);

  // quotas.cpp
  void count(std::string_view name, std::uint64_t Usage::*what, std::uint64_t more);
  void count_usage();
  Usage usage_of(const std::string& pattern) const;
  std::optional<Refused> refuse_over_quota(const Waiting& wish) const;
  std::optional<Refused> refuse_line_over_quota(const Waiting& wish) const;
  std::optional<Refused> refuse_record_over_quota(const std::string& name, std::size_t value_bytes) const;

  // requests.cpp
  Reply sequenced(const Sequenced& request, Applied& out);
  void acknowledge(SessionId id, Session& session, Sequence mark, Applied& out);
  std::optional<Outcome> refuse_operation(const Caller& caller, const Operation& operation);
  // Nothing: it waits.
  std::optional<Outcome> execute(const Caller& caller, const Operation& operation, Applied& out);
  Outcome cancel(const Caller& caller, const Cancel& request, Applied& out);
  // A stored answer as it is told: with the output of a Once where that is still there.
  Reply retold(const Outcome& outcome) const;
  // An answer to a request that waited.
  void answer_late(SessionId id, Sequence sequence, Outcome outcome, Applied& out);

  // acquire.cpp
  std::optional<Outcome> acquire(const Caller& caller, const Acquire& request, Applied& out);
  bool are_unknown(const Waiting& wish) const;
  std::optional<Refused> refuse_acquire(const Acquire& request) const;
  std::optional<Refused> refuse_count(const Acquire& request) const;
  Waiting held_of_pool(const Caller& caller, const Waiting& wish) const;
  std::optional<Outcome> reenter(const Caller& caller, const Waiting& wish);
  std::optional<Outcome> reenter(const Caller& caller, const Waiting& wish, std::size_t needed);
  Granted reentered(const Caller& caller, const Waiting& wish, Token token);
  std::optional<Refused> refuse_wish(const Caller& caller, const Waiting& wish) const;
  std::optional<Refused> refuse_second_wait(const Caller& caller, const Waiting& wish) const;
  std::optional<Refused> refuse_line(const Waiting& wish) const;
  // Grants it, lets it wait (nothing), or says why not.
  std::optional<Outcome> pursue(const Caller& caller, Waiting wish, const Manner& manner, Applied& out);
  std::optional<Outcome> stand_in_line(const Caller& caller, Waiting wish, const Manner& manner, bool is_free,
                                       Applied& out);
  std::optional<Outcome> refuse_to_wait(const Caller& caller, const Waiting& wish, bool is_free);
  std::vector<Aside> set_aside(const Waiting& wish);
  void put_back(Aside aside);
  void supersede(const std::vector<Aside>& superseded, const Caller& by, Applied& out);

  // line.cpp
  // The name's place in `locks_`, made where it has none.
  Locks::const_iterator use_name(const std::string& name);
  void forget_name(Locks::const_iterator at);
  void join_line(SessionId id, Sequence sequence, SessionId owner, const Waiting& waiting);
  void leave_line(const Waiting& waiting);
  // As leave_line, of a request that is given up: others may come to their turn.
  void give_up(const Waiting& waiting, Freed& freed);
  void make_way(const Waiting& waiting, Freed& freed) const;
  static bool lets_somebody_pass(const LockState& lock, const Mode& mode, WaitQueue::Place place);
  // With those before it in line; without a place, whoever waits.
  bool can_have(const Wanted& wanted, const std::optional<WaitQueue::Place>& place) const;
  bool can_have(const Waiting& wish, const std::optional<WaitQueue::Place>& place) const;
  bool is_grantable(const Waiting& wish) const { return can_have(wish, wish.place); }
  bool is_free_of_holders(const Waiting& wish) const { return can_have(wish, std::nullopt); }
  void choose(Waiting& wish) const;
  bool somebody_stands_behind(const Waiting& wish) const;
  // Grants to whoever has come to his turn, and forgets names that nobody has to do with.
  void settle(Freed& freed, Applied& out);
  void forget_idle(const Waiting& wish);
  // `left`: names that a pool's request has left without getting them.
  void scan(Locks::const_iterator at, Freed& left, Applied& out);
  void grant_waiter(const WaitQueue::Waiter& waiter, Freed& left, Applied& out);
  Granted grant(const Caller& caller, Waiting wish, bool waited, Applied& out);
  static void tell_names(Granted& granted, bool of_pool, const std::vector<Wanted>& locks, const Hold& hold);

  // entries.cpp
  // What a request of the session enters: what it has of the name, else whom it runs under, the nearest
  // first, else a detached hold whose token it shows.
  const Holding* holding_for(const Caller& caller, const LockState& lock) const;
  const Holding* holding_of(SessionId id, const LockState& lock) const;
  // Which entry the caller means who gives back or weakens a name: one of its own session, else a detached
  // one, else that of the nearest session that it runs under; the latest of several. The end: none of them.
  using Entries = std::vector<HoldEntry>;
  Entries::const_iterator meant(const Caller& caller, const Entries& entries, const std::string& name,
                                const std::optional<DetachedEntry>& entry = {}) const;
  // Some entries have left, and some stay.
  void go_on(Token token, Hold& hold, bool clean, Freed& freed, Applied& out);
  void fit(Token token, Hold& hold, Freed& freed, Applied& out);
  void see_to_entry_end(Token token, Hold& hold);
  void end_entries(Token token, Freed& freed, Applied& out);
  // Without the last detached entry there is no lease.
  void drop_lease(Token token, Hold& hold);
  // The session knows nothing of it yet.
  void tell_taken(const HoldEntry& entry, Token token, const std::string& why);
  // As long as it has another entry of the hold it goes on holding.
  void tell_taken_whole(const Entries& gone, Token token, const Hold& hold, const std::string& why);
  void forget_entry(const HoldEntry& entry);

  // holds.cpp
  Outcome release(const Caller& caller, const Release& request, Applied& out);
  Outcome release_whole(const Caller& caller, const Release& request, const Hold& hold, Applied& out);
  Outcome release_entry(const Caller& caller, const Release& request, const Hold& hold, Applied& out);
  Outcome release_block(const Caller& caller, const Release& request, Applied& out);
  Outcome leave(const Caller& caller, const Leave& request, Applied& out);
  Outcome downgrade(const Caller& caller, const Downgrade& request, Applied& out);
  void downgrade_whole(const Downgrade& request, Freed& freed, Applied& out);
  Outcome break_hold(const Caller& caller, const Break& request, Applied& out);
  Outcome free_at_once(const Break& request, const std::string& by, Applied& out);
  Outcome renew(const Renew& request);

  // ends.cpp
  // With all that follows from it but its names' holders.
  Hold take_hold(Token token);
  // The token is that of a hold. Its names are put to `freed`.
  void end_hold(Token token, const Ending& ending, Freed& freed, Applied& out, SessionId knows = {});
  void block(Token token, const Hold& hold, LogTime until, bool confirmable);
  void unblock(Token token, Freed& freed);
  void unblock_in_time(Token token, Freed& freed);
  // It goes on as one that nobody's letting go ends. Its expiry is not there.
  void block_on(Token token, LogTime until);
  // An entry of a broken hold is known to have let go: that of this request of the session, or any of its.
  // Whether there was one.
  bool let_go(Token token, SessionId session, std::optional<Sequence> acquire, Freed& freed);
  // Its expiry with it. Every entry has let go, or nobody asks whether it has.
  void end_block(Token token, Freed& freed);
  void leave_name(const Wanted& lock, Token token, const Hold& hold, const Ending& ending, Freed& freed,
                  Applied& out);
  const Hold* find_hold(const std::string& name, Token token) const;
  LogTime end_of(const Hold& hold) const;
  // Whoever holds it may believe in it until then: a guest is renewed elsewhere.
  LogTime latest_end_of(const Hold& hold) const;
  Lease lease_of(const Hold& hold, const Session& session, bool detached) const;
  void note_down(const std::string& name, AuditWhat what, Token token, const base::Bytes& who,
                 std::string why);
  void note_down(const std::string& name, AuditWhat what, Token token, const base::Bytes& who,
                 std::string why, const base::Bytes& by);

  // deadlock.cpp
  class WaitsFor;
  std::optional<Deadlock> find_deadlock(const Caller& caller) const;
  bool is_alone(const Caller& caller) const;
  bool owner_waits(const Caller& caller) const;
  bool may_close_a_cycle(const Caller& caller, const Waiting& wish) const;

  // once.cpp
  std::optional<Outcome> once(const Caller& caller, const Once& request, Applied& out);
  std::optional<Refused> refuse_once(const Once& request) const;
  std::optional<Outcome> outcome_of(const Once& request);
  bool is_stale(const RecordState& record, Millis fresh) const;
  OnceOutcome ended_as(const std::string& name, const RecordState& record) const;
  Outcome finish_once(const Caller& caller, const FinishOnce& request, Applied& out);
  void keep_late(const Caller& caller, const FinishOnce& request);
  void begin_record(const Caller& caller, const Once& request, Applied& out);
  // Answers how often it has been run.
  std::uint32_t begin_run(const Caller& caller, const std::string& name, Token token,
                          const std::optional<OnceTerms>& asked, Applied& out);
  void run_ended(const Hold& hold, SessionId session, Freed& freed, Applied& out);
  // The record is finished: whoever waits for the outcome has it.
  void conclude(const std::string& name, Freed& freed, Applied& out);
  std::optional<OnceTerms> later_terms(const std::string& name, const OnceTerms& terms) const;
  // A record that is pending lives for ever while somebody waits to run.
  void see_to_pending(const std::string& name);

  // records.cpp
  Outcome set_status(const Caller& caller, const SetStatus& request, Applied& out);
  Outcome clear_status(const Caller& caller, const ClearStatus& request, Applied& out);
  std::optional<Refused> refuse_status(const SetStatus& request) const;
  std::optional<Refused> refuse_over_once(const std::string& name, const RecordState* record,
                                          bool clears) const;
  // Whose bounds have been looked at.
  Revision put_status(const SetStatus& request, const base::Bytes& writer, SessionId session, Applied& out);
  // As a new revision, in the place of what is there.
  Revision put_record(const std::string& name, RecordState record, SessionId session, Applied& out);
  void drop_record(Records::const_iterator at, SessionId session, const base::Bytes& who, Applied& out);
  void touch(const std::string& name);
  void index_record(const std::string& name, const RecordState& record, bool comes);
  // The finished records that must go so that there is room for a value of that length; nothing: there is
  // none to be had.
  std::optional<std::vector<std::string>> room_for(const std::string& name, const RecordState* old,
                                                   std::size_t value_bytes) const;
  bool make_room(const std::string& name, const RecordState* old, std::size_t value_bytes, Applied& out);
  Refused no_room_for_records() const;
  const RecordState* find_record(const std::string& name) const;

  // keys.cpp
  // What becomes of a key; nothing: it is erased.
  struct PlannedKey {
    const std::string* key;
    std::optional<KeyState> state;
  };
  Outcome transact(const Caller& caller, const Transaction& request, Applied& out);
  std::optional<Refused> refuse_transaction(const Transaction& request) const;
  std::optional<Conflict> find_conflict(const Transaction& request) const;
  std::optional<Refused> plan_write(const KeyWrite& write, std::vector<PlannedKey>& plan,
                                    Committed& committed) const;
  std::optional<Refused> refuse_keys(const std::vector<PlannedKey>& plan) const;
  std::optional<Refused> refuse_keys_over_quota(const std::vector<PlannedKey>& plan) const;
  // In everything that follows from it.
  void count_key(const std::string& key, const KeyState& state, bool comes);
  Revision put_key(const std::string& key, KeyState state, const Caller& caller, Applied& out);
  void drop_key(KeyStates::const_iterator at, KeyErased::Reason reason, SessionId session,
                const base::Bytes& who, Applied& out);
  // Removes it without an event or an audit entry.
  void forget_key(KeyStates::const_iterator at);
  void expire_key(const std::string& key, Applied& out);
  void drop_keys_of(SessionId id, const base::Bytes& who, Applied& out);
  const KeyState* find_key(const std::string& key) const;
  void check_keys() const;

  // views.cpp
  class Rows;
  bool add_rows(Rows& rows, const std::string& prefix, const std::string& after, LogTime now) const;
  bool add_row(Rows& rows, const std::string& name, LogTime now) const;
  // `patterns`: as Policy::seen_by.
  static void hide_unseen(NameView& row, const std::vector<std::string>& patterns);
  std::vector<std::uint64_t> audit_numbers(const GetAudit& query) const;
  struct Obstacle {
    std::string name;
    std::string holder;
    Millis held_for{0};
    std::uint64_t ahead = 0;
  };
  std::optional<Obstacle> obstacle_at(const Wanted& wanted, WaitQueue::Place place, LogTime now) const;
  Obstacle obstacle_of(const Waiting& waiting, LogTime now) const;
  Queued queued(const Waiting& waiting, LogTime now) const;
  NameView view(const std::string& name, const LockState* lock, const RecordState* record, LogTime now) const;
  std::vector<Waiter> first_in(const WaitQueue& queue) const;
  Holder view_of(const Holding& holding, const std::string& name, LogTime now) const;
  LogTime blocked_until(const LockState& lock) const;
  const LockState* find_lock(const std::string& name) const;

  // check.cpp
  void check_session(SessionId id, const Session& session) const;
  void check_hold(Token token, const Hold& hold) const;
  void check_lock(const std::string& name, const LockState& lock) const;
  void check_record(const std::string& name, const RecordState& record) const;
  void check_expiries() const;

  // The searches for circles look at so many holders and waiters an entry, some milliseconds: who asks beyond
  // that waits, though it may be for ever. The first level knows no bound.
  static constexpr std::size_t kSearchStepsMax = 20'000;
  static constexpr std::uint64_t kPlacesPerWaiter = 16;

  base::Level level_;
  Limits limits_;
  std::shared_ptr<const Policy> policy_;
  LogTime stamp_;
  Counters last_;
  std::optional<Rest> rest_;
  std::vector<base::NodeId> full_disks_;

  Sessions sessions_;
  Holds holds_;
  Blocks blocks_;
  Records records_;
  KeyStates keys_;
  Audit audit_;
  // What follows from these.
  Locks locks_;
  Families families_;
  base::CowMap<Token, std::vector<SessionId>> showing_;  // who shows which token, rising
  ExpiryQueue expiries_;
  base::CowMap<std::uint64_t, std::string> finished_;  // records by touch
  std::uint64_t waiters_ = 0;
  std::uint64_t places_ = 0;  // in the lines of all names
  std::uint64_t record_bytes_ = 0;
  std::uint64_t key_bytes_ = 0;  // keys and their values
  struct Nothing {};
  base::CowMap<std::pair<SessionId, std::string>, Nothing> bound_keys_;  // that go with a session
  std::vector<Usage> usage_;              // of each quota, in their order
  mutable std::size_t search_steps_ = 0;  // left of this entry's
  base::Bytes account_;                   // whose command is carried out; empty: nobody's, or none is
  std::shared_ptr<Placement> placement_;  // shared with copies; null: it is alone
  std::vector<SentMessage> posted_;            // by the command that is carried out
  std::vector<GroupId> written_to_;       // by the entry
};

template <class See>
bool Machine::any_session_of(SessionId owner, See see) const {
  if (const auto at = sessions_.find(owner); at != sessions_.end() && see(at->first, at->second)) return true;
  const auto family = families_.find(owner);
  if (family == families_.end()) return false;
  for (const SessionId id : family->second.sessions) {
    if (see(id, sessions_.at(id))) return true;
  }
  return false;
}

}  // namespace lock

extern template class base::CowMap<lock::SessionId, lock::Session, 8>;
extern template class base::CowMap<lock::Token, lock::Hold, 8>;
extern template class base::CowMap<std::string, lock::LockState>;
extern template class base::CowMap<lock::Token, lock::Block, 8>;
extern template class base::CowMap<std::string, lock::RecordState, 16>;
extern template class base::CowMap<lock::SessionId, lock::Family>;
extern template class base::CowMap<std::string, lock::KeyState, 16>;
extern template class base::CowMap<lock::Token, std::vector<lock::SessionId>>;
extern template class base::CowMap<std::uint64_t, std::string>;
