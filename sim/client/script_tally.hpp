// Measures what the command lines of a workload experience. It is told only what can also be seen of a real
// process, so that both kinds of run have the same figures.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/client/job_tally.hpp"
#include "sim/client/work_spans.hpp"

namespace sim {

class ScriptTally {
 public:
  using Id = std::size_t;  // of one start of a command line
  enum class Ending : std::uint8_t { success, failure, kill };
  struct Work {
    WorkSpan span;
    // Returns when a command has ended, if it has. A paused or crashed lockctl reports that late or never.
    std::function<std::optional<Time>()> ended_at = {};
    std::optional<JobTally::Run> job = {};
  };
  // A script that has neither exited nor come to rest.
  struct Unfinished {
    Place place;
    std::string line;
    std::vector<std::string> wanted;  // by its current call
    Time since;                       // the start of that call
  };

  HoldLog& holds() { return holds_; }
  const HoldLog& holds() const { return holds_; }
  JobTally& jobs() { return jobs_; }

  // A service has a step that is not meant to end.
  Id on_start(Place place, const std::string& line, bool is_service, Time now);
  void on_step(Id script, bool is_endless, Time now);
  // `has_succeeded` concerns the work that ends with the script.
  void on_exit(Id script, int code, bool has_succeeded, Time now);
  // The machine has crashed, or will never resume.
  void on_crash(Place place, Time now);
  // A script of this machine takes a step at that time, which may lie ahead.
  void on_activity(Place place, Time at);

  // All processes of the machine stop. Their work lasts until they resume, and a takeover counts from now.
  void on_pause(Place place, Time now);
  void on_resume(Place place, Time now);
  // Returns the first time from `at` on at which the machine is not paused, or Time::max().
  Time runs_from(Place place, Time at) const;
  // Returns for how long the machine was paused between these times.
  Duration paused_time(Place place, Time from, Time until) const;

  // A line that starts again and again requests all of these names.
  void add_recurring(const std::vector<std::string>& names) { recurring_.insert(names.begin(), names.end()); }
  // The script's current call may acquire these names, and run this job.
  void on_request(Id script, std::vector<std::string> names, const std::optional<JobTally::Job>& job,
                  Time now);
  // `has_failed` means that lockctl was refused, or did not reach the cluster.
  void on_request_end(Id script, bool has_failed);
  // The script's current call has stopped waiting, without the lock.
  void on_give_up(Id script, Time now);
  void on_work_start(Id script, Work work, Time now);
  // Ends the script's latest work under this name, if there is any.
  void on_work_end(Id script, const std::string& name, Ending ending, Time now);
  // A renewer has stopped the script, with all its work.
  void on_stop(Id script, Time now);
  // Recurring lines will keep starting until the holders that have died so far are replaced.
  void demand_successors() { demanded_ = deaths_.size(); }

  // Returns the script's latest work under this name, or null.
  const WorkSpan* work_of(Id script, const std::string& name) const;
  // Returns the latest work that has ended under a hold of this name which still exists, or null.
  const WorkSpan* work_that_left(const std::string& name) const;
  // Returns a machine that works under this lock, or else one whose script has left it held.
  std::optional<Place> holder(const std::string& name) const;
  // Returns true if a hold that one of the clients had left behind existed within these times. Without
  // clients, all count.
  bool has_kept_hold(const std::vector<Place>& clients, Time from, Time until) const;
  // Returns true if a dead holder's successor was demanded, and has not started.
  bool awaits_successor() const;
  // Returns true if a dead holder's lease has not ended, or a script waits to replace that holder.
  bool awaits_takeover() const;
  bool has_service() const;
  bool has_unfinished(Place place) const;
  std::vector<Unfinished> unfinished() const;
  Time last_activity(Place place) const;
  bool has_started(const std::string& line) const { return lines_.contains(line); }
  // Returns true if every request of the line for a lock has failed, and there was one.
  bool has_only_failed(const std::string& line) const {
    return failed_.contains(line) && !answered_.contains(line);
  }
  // Returns all work so far.
  std::vector<WorkSpan> spans(Time now) const;
  std::vector<WorkOverlap> overlaps(Time now) const { return find_overlaps(spans(now), holds_); }
  void add_figures(Measured& measured, Time now) const;

 private:
  struct Script {
    Place place;
    const std::string* line;
    bool is_service;
    std::optional<std::string> end = {};  // See exit_key().
    Time ended = {};                      // until then, its start
    std::vector<Work> running = {};       // the outermost first
    std::vector<std::string> wanted = {};
    Time requested = {};
    std::set<JobTally::Job> jobs = {};
    bool is_in_endless_step = false;

    bool is_waiting() const;
  };
  struct Pause {
    Time from, until = Time::max();
  };
  struct Death {
    std::string name;
    lock::Token token;
    bool has_lease;
    Moment at;
  };

  void end(Id script, std::string how, Time now);
  bool awaits_expiry(const Script& script) const;
  // Returns true for a service that will stay as it is: at its endless work, or as the standby of such work.
  bool is_at_rest(const Script& script) const;
  void note_activity(const Script& script, Time now);
  // Returns the start of a pause of the machine that has not ended by `time`, or else `fallback`.
  Time paused_since(Place place, Time time, Time fallback) const;
  WorkSpan span_of(const Work& work, Time now) const;
  void end_work(const std::vector<Work>& ended, bool has_succeeded, Time now);
  void add_kill(Place place, const std::vector<Work>& killed, Time now);
  void add_deaths(const std::vector<Work>& dead, Moment at);
  std::optional<Time> replacement_of(const Death& death) const;
  bool has_running_lease(const Death& death) const;
  bool is_wanted(const std::string& name) const;
  void add_takeover(Measured& measured, const Death& death, bool is_demanded, Time now) const;

  HoldLog holds_;
  JobTally jobs_;
  std::set<std::string> lines_, failed_, answered_;
  std::vector<Script> scripts_;
  std::set<Id> running_;
  std::set<std::string> recurring_;
  std::map<Place, Time> activity_;
  std::map<Place, std::vector<Pause>> pauses_;  // in the order of time
  std::map<std::string, Time> given_up_;        // when the last waiter for a name has left
  std::map<std::string, std::map<lock::Token, Time>> work_starts_;  // by name
  std::vector<WorkSpan> spans_;                                     // of the work that has ended
  std::vector<Death> deaths_;
  std::size_t demanded_ = 0;  // So many of the first deaths need a successor.
  std::vector<Moment> killed_;
};

}  // namespace sim
