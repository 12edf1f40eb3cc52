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

namespace sim {

class Experience {
 public:
  // A caller is one instance of the client protocol, which numbers its own calls.
  std::uint64_t new_caller(Place machine);
  void on_request(std::uint64_t caller, client::CallId call, const client::Question& request, Time now);
  void on_effects(std::uint64_t caller, const client::Effects& effects, Time now);
  // The caller has crashed or was destroyed.
  void on_gone(std::uint64_t caller, Time now);

  // The command of a job has succeeded. `period` is the start of its period in milliseconds, if it has one.
  void on_job_done(const std::string& name, std::optional<std::int64_t> period, bool is_retry);
  void on_job_stored(const std::string& name, std::optional<std::int64_t> period);
  // `periods` returns the starts of the scheduled periods that have ended by a time.
  void expect_periods(std::function<std::vector<std::int64_t>(Time)> periods) {
    periods_ = std::move(periods);
  }

  // Time is divided into slots of 100 ms. Returns the share of slots with a reply, in parts per million,
  // among those with a reply or with a request that got none. Returns nullopt if there is no such slot.
  std::optional<std::uint32_t> availability_ppm(Time from, Time to) const;
  bool has_any_reply() const { return !answered_.empty(); }
  // Requires the counters of the whole run, which has ended at `now`.
  Figures figures(const Coverage& counters, Time timeline_end, Time now) const;

 private:
  struct Request {
    Time begun;
    bool awaits_servers;  // Other clients cannot delay it: it is not queued, and is no blocking query.
    bool wants_lock;
    Place machine;
  };
  // How long a machine has waited for the servers since their last reply to it, over all of its attempts.
  struct Silence {
    Duration length{0};
    Time counted_until{0};

    Duration with(Time begun, Time now) const { return length + (now - std::max(begun, counted_until)); }
  };
  void stop_waiting(Request& request, Time now, bool has_reply);
  void end_request(Request& request, Time now, bool has_reply);

  std::vector<Place> machines_;  // by caller
  std::map<Place, Silence> silences_;
  std::map<std::pair<std::uint64_t, client::CallId>, Request> pending_;
  std::set<std::int64_t> answered_, silent_;  // slots, and the edges of runs of slots
  std::vector<Duration> waits_;
  std::optional<Duration> longest_wait_, longest_unanswered_;
  std::set<std::pair<std::string, std::optional<std::int64_t>>> unrecorded_jobs_;
  std::set<std::int64_t> periods_done_;
  std::function<std::vector<std::int64_t>(Time)> periods_;
  std::uint64_t jobs_doubled_ = 0;
};

}  // namespace sim
