// What a client saw, one JSON object a line: the form that `raftsim check` reads.
//
//   {"client": 3, "key": NAME, "op": OP, "args": {…}, "group": N, "session": N, "under": [N, …],
//    "shown": [TOKEN, …], "level": N, "start": NS, "end": NS, "ret": {…}}
//
// `session`, `under` and `shown` tell who asked, what he ran under and which tokens of detached holds he
// showed: by these it is judged whose holds he enters and gives back. Without them a client is a session that
// runs under nobody. `level`: the cluster's, where that is certain.
// A request for several names is a line a name, alike but for `key` and the mode; `group`, which others lack,
// is the number (from 1) of the first of these lines in its file. A request for a single name of a pool has
// no `group`; if it is granted after waiting, the lines of the names it left say "granted": false. A request
// without a known outcome has "end": null and no `ret`. Below: op, its args, and every form of its ret; what
// is in brackets may be absent.
//
//   acquire       mode: exclusive | shared | counted, limit (of counted), wait, [detached_ms], [max_hold_ms],
//                 [lock_delay_ms], [queue: barge | newest | preempt | priority], [level], [any (how
//                 many of a pool), of: [NAME, …] (the pool)], [pinned: true (of lockctl flock)]
//                 -> granted: true, token, [entries, where above 1], [slot, of a counted one]
//                 -> granted: false, [superseded: true], [deadlock: true]
//   release       token, [stopped: true, if the lock delay may follow] -> released
//   leave         token, of the grant that it gives back, [stopped: true] -> left
//   downgrade     token -> downgraded
//   break         token, now -> broken: true, blocked_ms
//                 -> broken: false
//   renew         token, ttl_ms -> held
//   check         token -> held
//   expire        token, [closed: true, with the session that its client closed]; never ends: from `start` on
//                 the client's part of the hold may be over
//   once          keep_ms, attempts, on_fail: next | replay, input, wait, [period, latest], [fresh_ms],
//                 [max_hold_ms], [claim: current | catch_up | again, period_ends, [earliest], [called_at]];
//                 with a claim, `period` is the one that was granted, and `revision` is 0 if the record is
//                 not involved
//                 [retry_delay_ms]
//                 [refund: if_left | possible]: when a run without a result may have used no attempt
//                 -> run: true, token, attempt
//                 -> run: false, [superseded: true], [deadlock: true]
//                 -> outcome: done | failed | lost, code, value, attempt, revision, [cut: true]
//   once_finish   token, code, value, [cut: true] -> finished: true, state: done | failed | pending, revision
//                 -> finished: false, stale_token: true
//   status_set    state, [code], value, [token], [if_revision], ttl_ms -> set: true, revision
//                 -> set: false, revision
//                 -> set: false, stale_token: true
//   status_clear  [if_revision] -> cleared, [revision, where it was another]
//   status_get    -> state or null, [revision, value, code, token, cut: true], holders: [tokens],
//                 [holder: token or null, where at most one holds], [holder_count, where some are not told]
//   txn           txn: [STEP, …], on keys of the store; there is no `key`
//                 -> txn: [STEP, …], the same with what each found or made
//                 -> differs: [KEY, VALUE]: nothing was done, since the key had another value
//
// A step of a txn sees what those before it did. A VALUE is a text, or null where there is no such key. Keys
// and values that are no UTF-8 are U+0000 and their bytes in hexadecimal digits.
//   ["r", KEY]         read; with a VALUE in `args` the txn happens only where that is there
//   ["w", KEY, VALUE]  write, or erase
//   ["add", KEY, N]    add to a whole number, to none as to 0; in `ret` N is the sum
// sim/check/histories.md describes the expiry of a write, and the steps "exists" and "range".
//
// release, break, renew, check and expire are one line, under the name they were asked with, and concern
// every name of the hold. A downgrade concerns one name. A leave is a line a name. The `value` of a record or
// a job that is no UTF-8 is written like that of a key.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/client/client.hpp"

namespace client {

// What an Acquire or a Once was granted.
struct Grant {
  std::vector<std::string> names;
  lock::Token token;
};

struct Asker {
  lock::SessionId session;
  Ancestry under;
  std::optional<base::Level> level = {};  // of the cluster, at least
};

// One question from call to outcome, on one clock for all clients of a history.
struct Recorded {
  std::uint64_t client = 0;  // after an unknown outcome the next operation gets a new one
  Question question;
  std::int64_t start_ns = 0;
  std::optional<std::int64_t> end_ns;  // nothing: the outcome is unknown
  std::optional<lock::Reply> reply;    // with end_ns
  std::optional<Grant> left = {};      // of a Leave: what it gives back; without it there is no line
  std::optional<Asker> asker = {};
  std::optional<std::int64_t> queued_ns = {};  // An Acquire was certainly in the wait queue from then on.
};

// Whether it may have been carried out, now or later: without an end, or an Acquire or Once bound to a
// session that has expired, whose hold others may have seen.
bool is_unknown(const Recorded& recorded);

// Decides which operations a call leaves in a history. The simulator, `lockctl --history` and `lockctl bench`
// differ only in where they write them.
class Recorder {
 public:
  // Describes a grant that arrived after its call had timed out, and that the client has released.
  struct LateGrant {
    std::int64_t granted_ns = 0;
    bool may_have_ended = true;  // Another client may have ended the hold before.
  };

  virtual ~Recorder() = default;
  // `call` has no end yet. Returns false if an operation of unknown outcome was added; the client then needs
  // a new number.
  bool record(Recorded call, const Finished& finished, std::int64_t end_ns,
              std::optional<LateGrant> late = {});
  virtual void add(const Recorded& recorded) = 0;

 private:
  // The arguments are those of expiry_line().
  virtual void add_expiry(std::uint64_t client, const std::string& name, lock::Token token,
                          std::int64_t start_ns, bool closed) = 0;
  void record_late_grant(Recorded call, const Finished& finished, LateGrant late);
};

// Without their newlines; none for what constrains no history (TimedOut, refused, NotLeader, CloseSession,
// Cancel, GetHealth, List, Watch, a read of unknown outcome). `next_line`: the number of the first of them in
// the file that they go to.
std::vector<std::string> history_lines(const Recorded& recorded, std::uint64_t next_line);
// Only of a question about one name.
std::optional<std::string> history_line(const Recorded& recorded);

// From `start_ns` on, the client's part of the hold may end by itself: it stopped believing in it, or closed
// its session. An operation without an end.
std::string expiry_line(std::uint64_t client, const std::string& name, lock::Token token,
                        std::int64_t start_ns, bool closed = false);

}  // namespace client
