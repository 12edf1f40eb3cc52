// Measures what the clients of a run experience: how long they wait, and whether their requests are answered.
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

#include "core/client/types.hpp"
#include "sim/engine/event_queue.hpp"
#include "sim/engine/figures.hpp"
#include "sim/engine/harm.hpp"

namespace sim {

class Experience {
 public:
  // A caller is one instance of the client protocol, which numbers its own calls.
  std::uint64_t new_caller(Place machine);
  // `is_pinned` means that the caller has only one endpoint.
  void on_request(std::uint64_t caller, client::CallId call, const client::Question& request, Time now,
                  bool is_pinned = false);
  void on_effects(std::uint64_t caller, const client::Effects& effects, Time now);
  // The caller has crashed or was destroyed.
  void on_gone(std::uint64_t caller, Time now);

  // A command line waits from its start to that of its work, which may take several requests.
  using WaitId = std::uint64_t;
  void ignore_waits_of_requests(Place machine) { scripted_.insert(machine); }
  WaitId begin_wait(Place machine, Time now);
  // `has_result` means that it got the lock or a job's result.
  void end_wait(WaitId wait, Time now, bool has_result);
  void on_machine_crash(Place machine, Time now);

  // A lease counts as lost only if a client has received its grant.
  void on_held(lock::Token token, Place machine) { holders_[token].machine = machine; }
  // The work is done, so it does no harm if the release does not arrive.
  void on_work_done(lock::Token token) { holders_.erase(token); }
  void on_lease_end(lock::Token token, Time now);
  // Returns the leases that were lost. A holder may let one lapse on purpose, so they need no cause.
  const std::vector<Harm>& lost_leases() const { return lost_leases_; }
  void on_command_killed(Moment moment) { measured_.add_count("commands_killed", moment); }

  void on_harm(Harm harm) { harms_.push_back(std::move(harm)); }
  std::vector<Harm> take_harms() { return std::exchange(harms_, {}); }
  // Returns the requests that still wait for the servers alone.
  std::vector<Harm> open_requests(Time now) const;

  // The time until the cluster first works is neither an outage nor a wait, unless a fault prolongs it.
  void on_election(Time now) { first_election_ = first_election_.value_or(now); }
  void on_fault(Time now) { first_fault_ = first_fault_.value_or(now); }
  bool is_starting(Time now) const { return !first_election_ && !first_fault_ && now < kStartMax; }
  // The run does not show the end of the faults that are in force, so the outages they cause are cut off.
  void cut_off_outages(Time now);

  // The command of a job has succeeded. `period` is the start of its period in milliseconds, if it has one.
  void on_job_done(const std::string& name, std::optional<std::int64_t> period, bool is_retry,
                   Moment moment = {});
  void on_job_stored(const std::string& name, std::optional<std::int64_t> period);
  // `periods` returns the starts of the scheduled periods that have ended by a time. The run began at
  // `origin`.
  void expect_periods(std::function<std::vector<std::int64_t>(Time)> periods, std::int64_t origin = 0) {
    periods_ = std::move(periods);
    origin_ = origin;
  }

  // Time is divided into slots of 100 ms. Returns the share of slots with a reply, in parts per million,
  // among those with a reply or with a request that got none. Returns nullopt if there is no such slot.
  std::optional<std::uint32_t> availability_ppm(Time from, Time to) const;
  bool has_any_reply() const { return !answered_.empty(); }
  // Requires the counters of the whole run, which has ended at `now`.
  Measured figures(const Coverage& counters, Time timeline_end, Time now) const;

 private:
  static constexpr Time kStartMax = std::chrono::minutes(1);

  struct Request {
    Time begun;
    bool awaits_servers;  // Other clients cannot delay it: it is not queued, and is no blocking query.
    bool wants_lock;
    Place machine;
    bool is_close;  // It may end without the servers.
    bool is_pinned;
  };
  // How long a machine has waited for the servers since their last reply to it, over all of its attempts.
  struct Silence {
    Time since;
    Duration length;
    Time counted_until;
  };
  struct Holder {
    Place machine = kNobody;
    Duration lease{0};  // as granted
  };
  static Harm unanswered(const Request& request, Time now);
  Time counted_from(Time begun, Time now) const;
  Silence silence_with(const Request& request, Time now, bool has_reply) const;
  void stop_waiting(Request& request, Time now, bool has_reply);
  void end_request(Request& request, Time now, bool has_reply);
  std::vector<Moment> open_waits(Time now) const;
  void add_waits(Measured& measured, Time now) const;

  std::vector<Place> machines_;  // by caller
  std::set<Place> scripted_;
  std::map<Place, Silence> silences_;
  std::map<std::pair<std::uint64_t, client::CallId>, Request> pending_;
  std::map<WaitId, Moment> script_waits_;
  WaitId last_wait_ = 0;
  std::set<std::int64_t> answered_, silent_;  // slots, and the edges of runs of slots
  std::vector<Duration> waits_;
  std::map<lock::Token, Holder> holders_;
  std::optional<Time> first_election_, first_fault_;
  std::set<std::pair<std::string, std::optional<std::int64_t>>> unrecorded_jobs_;
  std::set<std::int64_t> periods_done_;
  std::function<std::vector<std::int64_t>(Time)> periods_;
  std::int64_t origin_ = 0;
  std::vector<Harm> harms_, lost_leases_;
  Measured measured_;  // of what has ended
};

}  // namespace sim
