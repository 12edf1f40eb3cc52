// Measures what the command lines of a workload experience. It is told only what can also be seen of a real
// process, so that both kinds of run have the same figures.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/api/request.hpp"
#include "sim/engine/figures.hpp"

namespace sim {

// Two pieces of work under different holds of one name, which had no free slot for the later one.
struct WorkOverlap {
  std::string name;
  Moment earlier, later;  // their starts
  Time until;             // the end of the earlier one
  bool had_hold_ended;    // The servers had ended the earlier hold when they granted the later one.
  bool is_guarded;        // lockctl was meant to stop the earlier work.
};

class ScriptTally {
 public:
  using Id = std::size_t;  // of one start of a command line
  // A name, and the start of a period or the time of a crontab line in milliseconds since 1970.
  using Job = std::pair<std::string, std::int64_t>;

  // A service is not meant to exit.
  Id on_start(Place place, const std::string& line, bool is_service, Time now);
  void on_exit(Id script, int code, Time now);
  void on_crash(Place place, Time now);

  // Work can neither end nor be killed while its machine is suspended, so it lasts until the machine resumes.
  // A takeover counts from the suspension.
  void on_suspend(Place place, Time now);
  void on_resume(Place place, Time now);

  // The servers report these, in the order of their log.
  void on_grant(const std::string& name, lock::Token token) { last_grants_[name] = token; }
  void on_hold_end(const std::string& name, lock::Token token) {
    ended_holds_[{name, token}] = last_grants_[name];
  }

  // A line that starts again and again requests these names.
  void add_recurring(const std::vector<std::string>& names) { recurring_.insert(names.begin(), names.end()); }
  // The script's current call may acquire these names.
  void on_request(Id script, std::vector<std::string> names) {
    scripts_.at(script).wanted = std::move(names);
  }
  // `has_failed` means that lockctl was refused, or did not reach the cluster.
  void on_request_end(Id script, bool has_failed) {
    (has_failed ? failed_ : answered_).insert(*scripts_.at(script).line);
  }
  // The script's current call has stopped waiting, without the lock.
  void on_give_up(Id script, Time now) {
    for (const auto& name : scripts_.at(script).wanted) given_up_[name] = now;
  }
  // The work is the command under a lock, or the time between `acquire` and `release`.
  struct Work {
    std::vector<std::string> names;
    lock::Token token;
    std::map<std::string, std::uint32_t> slots = {};  // by name: 1 if exclusive, and absent if shared
    bool is_guarded = true;                           // lockctl stops it before its hold ends.
    // Returns when a command has ended, if it has. A paused or crashed lockctl reports that late or never.
    std::function<std::optional<Time>()> ended_at = {};
    Time started = {};

    bool has(const std::string& name) const { return std::ranges::count(names, name) > 0; }
  };
  void on_work_start(Id script, Work work, Time now);
  // Ends the script's latest work under this name, if there is any.
  void on_work_end(Id script, const std::string& name, bool was_killed, Time now);
  // A renewer has stopped the script, with all its work.
  void on_stop(Id script, Time now);

  void expect_job(const Job& job, Moment due);
  // The script may still run this job.
  void on_job_requested(Id script, const Job& job) { scripts_.at(script).jobs.insert(job); }
  // `may_repeat` means that a second success is intended.
  void on_job_done(Id script, const Job& job, bool may_repeat, Time now);

  // Returns a machine that works under this lock.
  std::optional<Place> holder(const std::string& name) const;
  // Returns true if a dead holder has not been replaced yet, and another script waits for its lock.
  bool awaits_takeover() const;
  bool has_started(const std::string& line) const { return lines_.contains(line); }
  // Returns true if every request of the line for a lock has failed, and there was one.
  bool has_only_failed(const std::string& line) const {
    return failed_.contains(line) && !answered_.contains(line);
  }
  // Returns one overlap for each piece of work that began too early, in the order of their starts.
  std::vector<WorkOverlap> overlaps(Time now) const;
  void add_figures(Measured& measured, Time now) const;

 private:
  struct Span {
    Place place;
    Work work;
    Time ended;
  };
  struct Script {
    Place place;
    const std::string* line;
    bool is_service;
    std::optional<std::string> end = {};  // See exit_key().
    Time ended = {};
    std::vector<Work> running = {};  // the outermost first
    std::vector<std::string> wanted = {};
    std::set<Job> jobs = {};

    bool works_under(const std::string& name) const;
  };
  struct Suspension {
    Time from, until = Time::max();
  };
  struct Death {
    std::string name;
    lock::Token token;
    Moment at;
  };

  void end(Id script, std::string how, Time now);
  static Span span_of(Place place, Work work, Time now);
  void add_spans(Place place, const std::vector<Work>& ended, Time now);
  WorkOverlap overlap_of(const std::string& name, const Span& earlier, const Span& later) const;
  std::optional<WorkOverlap> find_overlap(const std::string& name, const std::vector<const Span*>& open,
                                          const Span& later) const;
  void extend_over_suspensions(Span& span) const;
  void add_kill(Place place, const std::vector<Work>& killed, Time now);
  void add_deaths(const std::vector<Work>& dead, Moment at);
  std::optional<Time> replacement_of(const Death& death) const;
  bool is_wanted(const std::string& name) const;
  void add_takeovers(Measured& measured, Time now) const;
  void add_jobs(Measured& measured) const;

  std::set<std::string> lines_, failed_, answered_;
  std::vector<Script> scripts_;
  std::set<Id> running_;
  std::set<std::string> recurring_;
  std::map<Place, std::vector<Suspension>> suspensions_;  // in the order of time
  std::map<std::string, Time> given_up_;                  // when the last waiter for a name has left
  std::map<std::string, std::map<lock::Token, Time>> work_starts_;  // by name
  std::map<std::string, lock::Token> last_grants_;
  std::map<std::pair<std::string, lock::Token>, lock::Token>
      ended_holds_;          // with the last grant before the end
  std::vector<Span> spans_;  // of the work that has ended
  std::vector<Death> deaths_;
  std::vector<Moment> killed_, doubled_;
  std::map<Job, Moment> expected_;
  std::set<Job> done_;
};

}  // namespace sim
