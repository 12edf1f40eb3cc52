// What clients asked and saw: the evidence that the checkers judge. Plain values, apart from the production
// code.
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <vector>

#include "sim/check/history/micro_ops.hpp"
#include "sim/check/util/boxed.hpp"
#include "sim/check/util/compact_variant.hpp"
#include "sim/check/util/large_array.hpp"
#include "sim/check/util/optional_number.hpp"
#include "sim/check/util/text.hpp"

namespace check {

using Token = std::uint64_t;
using Revision = std::uint64_t;

// Locks and status records.
enum class Mode : std::uint8_t { exclusive, shared, counted };
struct Acquire {
  bool wait = true;
  std::optional<std::uint64_t> detached_ms;
  Mode mode = Mode::exclusive;
  std::uint64_t limit = 1;          // of counted
  std::uint64_t lock_delay_ms = 0;  // after a hold has ended by itself nobody gets the name for so long
  std::uint64_t max_hold_ms = 0;    // 0: none
  std::string queue = {};           // barge, newest, preempt, priority; empty: first in, first out
  std::int64_t level = 0;           // of priority
  // Of a pool: how many names of it are wanted, and all that it has; else 0 and none.
  std::uint64_t any = 0;
  std::vector<std::string> of = {};
  bool is_pinned = false;  // From level 5, a release passes over this entry unless it names it.
  bool operator==(const Acquire&) const = default;
  // From level 6, and with the permission to break, `preempt` also overtakes and replaces other waiters.
  bool is_newest() const { return queue == "newest" || queue == "preempt"; }
};
// Gives back one entry of a hold that may have been entered several times.
struct Leave {
  Token token = 0;
  bool was_stopped = false;  // From level 7, the lock delay follows.
  bool operator==(const Leave&) const = default;
};
struct Downgrade {
  Token token = 0;
  bool operator==(const Downgrade&) const = default;
};
// Ends the hold; the name stays blocked until its client stops believing in it or releases it, unless `now`.
struct Break {
  Token token = 0;
  bool now = false;
  bool operator==(const Break&) const = default;
};
struct Release {
  Token token = 0;
  bool was_stopped = false;  // as in a Leave
  bool operator==(const Release&) const = default;
};
struct Renew {
  Token token = 0;
  std::uint64_t ttl_ms = 0;
  bool operator==(const Renew&) const = default;
};
struct CheckHold {
  Token token = 0;
  bool operator==(const CheckHold&) const = default;
};
struct StatusSet {
  std::string state;
  std::optional<std::int64_t> code;
  std::string value;
  std::optional<Token> token;
  std::optional<Revision> if_revision;
  std::uint64_t ttl_ms = 24 * 3600 * 1000;
  bool operator==(const StatusSet&) const = default;
};
struct StatusClear {
  std::optional<Revision> if_revision;
  bool operator==(const StatusClear&) const = default;
};
struct StatusGet {
  bool operator==(const StatusGet&) const = default;
};
// From `start` on the hold may end by itself, at any time or never: its client stopped believing in it. Never
// has an end.
struct Expire {
  Token token = 0;
  bool closed = false;  // with the session that its client closed: no lock delay follows
  bool operator==(const Expire&) const = default;
};

// A lock and its record in one: whoever is granted a run works, the others are told its outcome.
struct Once {
  std::uint64_t keep_ms = 24 * 3600 * 1000;
  std::uint64_t attempts = 4;
  bool replay = true;  // a failure is an outcome; else the next caller runs again while attempts are left
  std::string input;
  bool wait = true;
  // Of a schedule: when it begins, and the latest that somebody may have told whose clock is right.
  struct Period {
    std::int64_t begins = 0;
    std::int64_t latest = 0;
    bool operator==(const Period&) const = default;
  };
  std::optional<Period> period = {};
  std::uint64_t fresh_ms = 0;  // An outcome counts only if its run began at most so long ago; 0: no limit.
  // The servers chose the period, which `period` has if the caller was granted a run.
  struct Claim {
    enum class Kind : std::uint8_t { current, catch_up, again };
    Kind kind = Kind::current;
    std::int64_t period_ends = 0;
    std::int64_t earliest = 0;   // With an unknown outcome, it may have run any period from this one on.
    std::int64_t called_at = 0;  // by the caller's wall clock; 0 if it is unknown
    bool operator==(const Claim&) const = default;
  };
  std::optional<Claim> claim = {};  // requires `period`
  std::uint64_t max_hold_ms = 0;    // 0: none
  // When a run that ends without a result may have used no attempt, because its command never started.
  enum class Refund : std::uint8_t { never, if_left, possible };
  Refund refund = Refund::never;
  std::uint64_t retry_delay_ms = 0;
  bool operator==(const Once&) const = default;
};
struct OnceFinish {
  Token token = 0;
  std::int64_t code = 0;
  std::string value;
  bool cut = false;
  bool operator==(const OnceFinish&) const = default;
};

// Histories recorded from other systems: a register with compare-and-set, and a store of texts.
struct Read {
  bool operator==(const Read&) const = default;
};
struct Write {
  Value value;
  bool operator==(const Write&) const = default;
};
struct Cas {
  Value from;
  Value to;
  bool operator==(const Cas&) const = default;
};
struct Get {
  bool operator==(const Get&) const = default;
};
struct Put {
  Text value;
  bool operator==(const Put&) const = default;
};
struct Append {
  Text value;
  bool operator==(const Append&) const = default;
};

// On keys of a store, all at one moment. The operation's own key is empty.
struct Txn {
  MicroOps ops;
  bool operator==(const Txn&) const = default;
};

// The lock of another system. If no operation on a key names an owner, each client is one. Otherwise nil
// stands for an unknown owner. An acquisition returns Done, or Granted with a fencing token.
struct MutexAcquire {
  Value owner = {};
  std::uint64_t permits = 1;  // of a semaphore
  bool operator==(const MutexAcquire&) const = default;
};
struct MutexRelease {
  Value owner = {};
  bool operator==(const MutexRelease&) const = default;
};
// Adds an element to a set, or an integer to a counter.
struct Add {
  Text value;
  bool operator==(const Add&) const = default;
};
// A transaction on lists.
struct ListTxn {
  struct Step {
    Text key;
    Value appended = {};  // nil for a read
    bool operator==(const Step&) const = default;
  };
  std::vector<Step> steps;
  bool operator==(const ListTxn&) const = default;
};

using Op = CompactVariant<Acquire, Release, Renew, CheckHold, StatusSet, StatusClear, StatusGet, Expire, Read,
                          Write, Cas, Get, Put, Append, Leave, Downgrade, Break, Once, OnceFinish, Txn,
                          MutexAcquire, MutexRelease, Add, ListTxn>;

class Granted {
 public:
  Granted() = default;
  explicit Granted(Token its_token, std::uint64_t entries = 1, std::optional<std::uint64_t> slot = {})
      : token(its_token), more_({entries, slot}) {}

  Token token = 0;
  // Above 1: its owner held it already, and entered it again.
  std::uint64_t entries() const { return (*more_).entries; }
  // Of a counted name.
  std::optional<std::uint64_t> slot() const { return (*more_).slot; }

  bool operator==(const Granted&) const = default;

 private:
  struct More {
    std::uint64_t entries = 1;
    std::optional<std::uint64_t> slot = {};
    bool operator==(const More&) const = default;
  };
  Boxed<More> more_;
};
// Of an Acquire that did not wait: the lock was taken. Of one that did: given up, and certainly never
// granted.
struct NotGranted {
  bool refused = false;  // superseded, or it would have closed a cycle: says nothing about the lock
  bool superseded = false;
  bool operator==(const NotGranted&) const = default;
};
// Release, Leave, Break: whether the hold stood until then. Renew, CheckHold, Downgrade: whether it stands.
struct Stood {
  bool yes = false;
  bool operator==(const Stood&) const = default;
};
struct StatusWritten {
  Revision revision = 0;
  bool operator==(const StatusWritten&) const = default;
};
struct RevisionDiffers {
  Revision actual = 0;  // 0: no record
  bool operator==(const RevisionDiffers&) const = default;
};
struct StaleToken {
  bool operator==(const StaleToken&) const = default;
};
struct Cleared {
  bool existed = false;
  bool operator==(const Cleared&) const = default;
};
struct RecordSeen {
  std::string state;
  std::optional<std::int64_t> code;
  std::string value;
  Revision revision = 0;
  std::optional<Token> token;  // of its writer
  bool cut = false;            // The output of a job is truncated or was dropped.
  bool operator==(const RecordSeen&) const = default;
};
struct StatusSeen {
  std::optional<RecordSeen> record;
  std::vector<Token> holders;  // rising
  bool more = false;           // there are holders that were not told
  bool operator==(const StatusSeen&) const = default;
};
// Of a Once: the caller is to run.
struct Run {
  Token token = 0;
  std::uint64_t attempt = 0;
  bool operator==(const Run&) const = default;
};
// Of a Once: whoever ran it has ended so.
struct JobOutcome {
  std::string state;  // done, failed, lost
  std::int64_t code = 0;
  std::string value;
  std::uint64_t attempt = 0;
  Revision revision = 0;
  bool cut = false;
  bool operator==(const JobOutcome&) const = default;
};
struct Finished {
  std::string state;  // done, failed; pending: the next caller runs
  Revision revision = 0;
  bool operator==(const Finished&) const = default;
};
struct ValueSeen {
  Value value;
  bool operator==(const ValueSeen&) const = default;
};
struct Swapped {
  bool yes = false;
  bool operator==(const Swapped&) const = default;
};
struct Done {
  bool operator==(const Done&) const = default;
};
// Of a Txn: what it asked for, each with what it found or made.
struct Committed {
  MicroOps ops;
  bool operator==(const Committed&) const = default;
};
// Of a Txn: nothing of it has happened, since the key had another value than this one.
struct ValueDiffers {
  Text key;
  Value value;
  bool operator==(const ValueDiffers&) const = default;
};

// The result of reading a set or a list.
struct Elements {
  std::vector<Text> all;
  bool operator==(const Elements&) const = default;
};
// The result of a ListTxn: one list for each of its reads.
struct ListsSeen {
  std::vector<Elements> lists;
  bool operator==(const ListsSeen&) const = default;
};

using Ret = CompactVariant<Granted, NotGranted, Stood, StatusWritten, RevisionDiffers, StaleToken, Cleared,
                           StatusSeen, ValueSeen, Swapped, Done, Run, JobOutcome, Finished, Committed,
                           ValueDiffers, Elements, ListsSeen>;

// Which session asked, what it ran under, and whose tokens it showed.
struct Asker {
  std::uint64_t session = 0;
  std::vector<std::uint64_t> under = {};
  std::vector<Token> shown = {};
  std::uint64_t level = 0;  // of the cluster then, at least
  bool operator==(const Asker&) const = default;
};

using OptionalTime = OptionalNumber<std::int64_t, std::numeric_limits<std::int64_t>::min(),
                                    std::numeric_limits<std::int64_t>::min() + 1>;
using OptionalGroup = OptionalNumber<std::uint64_t, std::numeric_limits<std::uint64_t>::max(),
                                     std::numeric_limits<std::uint64_t>::max() - 1>;

// `end` and `ret` come together; without them the outcome is unknown for ever: it may have happened at any
// time from `start` on, may still happen, or never. Times are nanoseconds on one clock for the whole history
// (or places in a recorded log).
struct Operation {
  std::uint64_t client = 0;
  Text key;
  Op op;
  std::int64_t start = 0;
  OptionalTime end;
  std::optional<Ret> ret;
  // Of a request for several names, which is an operation a name: the same number for all of them.
  OptionalGroup group = {};
  // Of an Acquire that waits: from when on it certainly stood in the queue.
  OptionalTime queued = {};
  Shared<Asker> asker = {};  // where it was told

  bool operator==(const Operation&) const = default;
};
// Two lines of a cache.
static_assert(sizeof(Operation) <= 128);
using History = LargeArray<Operation>;

// The hold that the operation is about, where it is one of these.
template <class... Ops>
std::optional<Token> token_in(const Op& op) {
  std::optional<Token> token;
  const auto look = [&]<class One>(const One* one) {
    if (one) token = one->token;
  };
  (look(get_if<Ops>(&op)), ...);
  return token;
}

inline bool ends_stopped_work(const Op& op) {
  const auto* release = get_if<Release>(&op);
  const auto* leave = get_if<Leave>(&op);
  return (release != nullptr && release->was_stopped) || (leave != nullptr && leave->was_stopped);
}

// The outcome if it is known and of this type.

template <class R>
const R* outcome(const Operation& operation) {
  return operation.ret ? get_if<R>(&*operation.ret) : nullptr;
}

// Whether it may be what became of that transaction.
bool is_outcome(const Txn& txn, const Ret& ret);
bool is_outcome(const ListTxn& txn, const Ret& ret);

// As in the JSON form: "acquire", "status_set", …
const char* name_of(const Op& op);
// For people: "acquire", "release token=57", "status_set state=done value=\"x\"".
std::string describe(const Op& op);
// "token 57", "revision 9", …; "?" where the outcome is unknown.
std::string describe(const std::optional<Ret>& ret);

}  // namespace check
