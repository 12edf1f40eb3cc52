// A lock with fencing tokens (exclusive, shared or counted, entered once or more) and the status record of
// the same name, as one object. A `once` job uses both: each run is a hold, and the record has the outcome.
//
// What ends by itself (an entry whose client stopped believing in it, one that nobody was told of, a record
// past its time) does so only when the search needs it: until then its end could as well come later. Tokens
// and revisions of unknown outcome are one of those that somebody saw and nobody was given, or the least that
// nobody ever saw.
#pragma once

#include <array>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "sim/check/history/timeline.hpp"
#include "sim/check/models/holds.hpp"
#include "sim/check/models/job.hpp"
#include "sim/check/util/intern_table.hpp"
#include "sim/check/util/numbers.hpp"

namespace check {

class LockModel {
 public:
  // The last token; the holds, by their number in the table; the last revision; the record's writer (its item
  // + 1, 0: no record, or that of a job); the job, by its number in the table.
  using State = std::array<std::uint64_t, 5>;
  // This bit is added to the record's writer once the servers have turned its `running` into `lost`.
  static constexpr std::uint64_t kRecordIsLost = std::uint64_t{1} << 63;

  explicit LockModel(std::span<const Item> items);

  State initial() const { return {}; }
  void step(const State& state, std::uint32_t item, std::int64_t now, std::vector<State>& out) const;
  // Returns the state for a reader.
  std::string describe(const State& state) const;
  // Returns whether the item needs an earlier token or revision than that of `after`.
  bool rules_out(const State& before, const State& after, std::uint32_t item) const;

  std::span<const Traits> traits() const { return traits_; }

  static std::vector<bool> useful(std::span<const Item> items);
  static bool fits(const Operation& operation);
  // Accepts only the operations on a job and on the holds of its runs.
  static bool fits_job(const Operation& operation);
  // The earliest moment at which the record may be gone, for a clock that runs fast by at most one part in a
  // thousand.
  static std::int64_t earliest_end(const Item& set);

 private:
  struct Attempt;  // one step on its way (lock_attempt.hpp)

  void learn(const Item& item);
  void learn_ends();
  void learn_requests();
  void learn_writes();
  void learn_jobs();
  Traits traits_of(std::uint32_t number) const;
  bool says_nothing(const Operation& operation) const;
  bool are_alike(std::uint32_t first, std::uint32_t second) const;

  // lock_holds.cpp
  void apply(Attempt& attempt) const;
  void apply_indirect(Attempt& attempt) const;
  void acquire(Attempt& attempt, const Acquire& op) const;
  void refuse(Attempt& attempt, const Acquire& op) const;
  void enter_unknown(Attempt& attempt, const Acquire& op) const;
  void enter(Attempt& attempt, const Acquire& op, const Granted& granted) const;
  void release(Attempt& attempt, const Release& op) const;
  void failed_release(Attempt& attempt, const Release& op) const;
  void leave(Attempt& attempt, const Leave& op) const;
  void leave_entry(Attempt& attempt, const Leave& op, bool failed) const;
  void failed_leave(Attempt& attempt, const Leave& op) const;
  void need_no_part(Attempt& attempt, Token token) const;
  void downgrade(Attempt& attempt, const Downgrade& op) const;
  void break_hold(Attempt& attempt, const Break& op) const;
  void ask(Attempt& attempt, Token token) const;
  // lock_record.cpp
  void set(Attempt& attempt, const StatusSet& op) const;
  void clear(Attempt& attempt, const StatusClear& op) const;
  void get(Attempt& attempt) const;
  std::vector<Revision> possible_revisions(const Attempt& attempt, const StatusSet& op) const;
  // lock_jobs.cpp
  void apply_after_waiters(const Attempt& attempt) const;
  void once(Attempt& attempt, const Once& op) const;
  void run(const Attempt& attempt, const Once& op) const;
  void start_run(Attempt running, const Once& op) const;
  void run_claim(const Attempt& free, const Once& op, Token token) const;
  void finish_without_record(Attempt& attempt, const OnceFinish& op) const;
  void receive_outcome(Attempt& attempt, const Once& op, const JobOutcome& received) const;
  void finish(Attempt& attempt, const OnceFinish& op) const;
  void get_job(Attempt& attempt, const RecordSeen& seen) const;
  bool may_leave_pending(const Operation& operation) const;
  bool has_missed_its_period(const Attempt& attempt, const Once& op, Revision revision) const;
  bool may_be_released(const Item& run) const;
  bool accepts_options(const Attempt& attempt, bool may_have_waited) const;
  std::int64_t written_by(Revision revision) const;

  std::vector<Item> items_;
  std::vector<Traits> traits_;
  std::vector<std::int64_t> over_from_;    // of an Acquire: from when on its entry may end by itself
  std::vector<std::int64_t> closed_from_;  // … with its session, which its client closed
  // … whom it may have had to wait for, of those who asked for the name at that time.
  enum class Before : std::uint8_t { nobody, who_waits_for_a_holder, who_waits_for_another_name };
  std::vector<Before> before_;
  std::map<Token, std::int64_t> alive_;  // the last call that found it alive

  mutable InternTable<Holds> holds_;
  mutable InternTable<Job> jobs_;

  // Of the whole history of this key.
  std::set<Token> several_;   // holds of several names: their entries are counted over all of these
  bool who_matters_ = false;  // whose an unknown grant was
  std::set<Token> broken_;
  Numbers tokens_;
  Numbers revisions_;
  std::map<Revision, RecordSeen> records_seen_;
  std::set<Token> cut_short_;  // holds that a release, a break or a maximum may have ended before a session
  std::int64_t last_time_ = kEver;

  // Of a write with an unknown outcome whose content a read has seen: the revision that only it can explain,
  // or 0 if that is not certain.
  std::map<std::uint32_t, Revision> writes_seen_;
  // For each time, the lowest revision that an operation needs which starts then or later.
  std::map<std::int64_t, Revision> lowest_revision_from_;

  bool has_periods_ = false;
  bool has_several_periods_ = false;  // Requests without a period count as one more.
  bool may_run_with_input_ = false;
  bool may_block_jobs_ = false;  // A lock or a break may keep a caller waiting while no run is active.
  std::int64_t delayed_from_ = kNever;  // From then on, a retry delay may block the name.
  std::vector<const Item*> releasers_of_unknown_;  // They are known to have ended a hold whose grant is not.
  std::set<Token> left_;                           // the tokens that a Leave names
  std::vector<std::uint32_t> job_waiters_;         // the Once requests that may wait, by their start
  std::map<Revision, std::int64_t> written_by_;    // the first reply that showed each revision of a job
  std::set<Revision> with_output_;                 // the revisions that were seen with a value
};

}  // namespace check
