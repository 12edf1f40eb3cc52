#include "sim/client/experience.hpp"

#include <algorithm>

namespace sim {
namespace {

constexpr Duration kAvailabilitySlot = std::chrono::milliseconds(100);

std::int64_t first_slot_from(Time time) {
  return (time + kAvailabilitySlot - Duration(1)) / kAvailabilitySlot;
}

std::uint64_t whole_millis(Duration time) {
  return static_cast<std::uint64_t>(std::chrono::ceil<std::chrono::milliseconds>(time).count());
}

// A request may span weeks, so only the edges of each run of slots are kept: 2 * first and 2 * last + 1.
bool is_in_a_run(const std::set<std::int64_t>& edges, std::int64_t slot) {
  const auto next = edges.upper_bound(2 * slot);
  return next != edges.end() && *next % 2 == 1;
}

void add_run(std::set<std::int64_t>& edges, std::int64_t first, std::int64_t last) {
  const bool has_first = is_in_a_run(edges, first), has_last = is_in_a_run(edges, last);
  edges.erase(edges.upper_bound(2 * first), edges.upper_bound(2 * last));
  if (!has_first) edges.insert(2 * first);
  if (!has_last) edges.insert(2 * last + 1);
}

}  // namespace

std::uint64_t Experience::new_caller(Place machine) {
  machines_.push_back(machine);
  return machines_.size() - 1;
}

void Experience::on_request(std::uint64_t caller, client::CallId call, const client::Question& request,
                            Time now) {
  const auto* query = base::get_if<lock::Query>(&request);
  // A server reports its health without the cluster.
  if (base::get_if<lock::GetHealth>(query)) return;
  const bool may_block =
      query ? lock::traits_of(*query).is_standing : base::holds_alternative<lock::Admin>(request);
  const auto* operation = base::get_if<lock::Operation>(&request);
  const bool wants_lock = base::get_if<lock::Acquire>(operation) || base::get_if<lock::Once>(operation);
  pending_.insert_or_assign({caller, call}, Request{now, !may_block, wants_lock, machines_.at(caller)});
}

void Experience::on_effects(std::uint64_t caller, const client::Effects& effects, Time now) {
  for (const auto& queued : effects.progress) {
    if (const auto at = pending_.find({caller, queued.call}); at != pending_.end()) {
      stop_waiting(at->second, now, true);
      silences_.erase(at->second.machine);
    }
  }
  for (const auto& finished : effects.finished) {
    auto request = pending_.extract({caller, finished.call});
    if (request.empty()) continue;
    const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
    end_request(request.mapped(), now, reply != nullptr);
    if (reply != nullptr) silences_.erase(request.mapped().machine);
    if (reply != nullptr) answered_.insert(now / kAvailabilitySlot);
    if (base::get_if<lock::Granted>(reply) || base::get_if<lock::OnceEnded>(reply))
      waits_.push_back(now - request.mapped().begun);
  }
}

void Experience::on_gone(std::uint64_t caller, Time now) {
  // Up to now, the request has been like one that is answered later.
  for (auto at = pending_.lower_bound({caller, {}}); at != pending_.end() && at->first.first == caller;
       at = pending_.erase(at))
    end_request(at->second, now, true);
}

void Experience::end_request(Request& request, Time now, bool has_reply) {
  stop_waiting(request, now, has_reply);
  if (request.wants_lock) longest_wait_ = std::max(longest_wait_, std::optional(now - request.begun));
}

// A request that is answered counts only against the slots that it spans wholly, since any request takes
// time.
void Experience::stop_waiting(Request& request, Time now, bool has_reply) {
  if (!std::exchange(request.awaits_servers, false)) return;
  auto& silence = silences_[request.machine];
  silence = {silence.with(request.begun, now), now};
  longest_unanswered_ =
      std::max({longest_unanswered_.value_or(Duration(0)), silence.length, now - request.begun});
  const auto end = has_reply ? now / kAvailabilitySlot : first_slot_from(now);
  const auto first = has_reply ? first_slot_from(request.begun) : request.begun / kAvailabilitySlot;
  if (first < end) add_run(silent_, first, end - 1);
}

void Experience::on_job_done(const std::string& name, std::optional<std::int64_t> period, bool is_retry) {
  if (!unrecorded_jobs_.emplace(name, period).second && is_retry) ++jobs_doubled_;
  if (period) periods_done_.insert(*period);
}

void Experience::on_job_stored(const std::string& name, std::optional<std::int64_t> period) {
  unrecorded_jobs_.erase({name, period});
}

std::optional<std::uint32_t> Experience::availability_ppm(Time from, Time to) const {
  auto silent_from = to;
  for (const auto& [call, request] : pending_) {
    if (request.awaits_servers) silent_from = std::min(silent_from, request.begun);
  }
  std::int64_t answered = 0, asked = 0;
  for (auto slot = first_slot_from(from); slot < to / kAvailabilitySlot; ++slot) {
    const bool has_reply = answered_.contains(slot);
    answered += has_reply ? 1 : 0;
    asked += has_reply || is_in_a_run(silent_, slot) || slot >= first_slot_from(silent_from) ? 1 : 0;
  }
  return asked == 0 ? std::nullopt : std::optional(static_cast<std::uint32_t>(answered * 1'000'000 / asked));
}

Figures Experience::figures(const Coverage& counters, Time timeline_end, Time now) const {
  const auto counted = [&](const char* name) { return counters.contains(name) ? counters.at(name) : 0; };
  const auto is_missed = [&](std::int64_t period) { return !periods_done_.contains(period); };
  Figures figures{{"locks_granted", counted("lock_granted")},
                  {"leases_lost", counted("lease_ended_while_held")},
                  {"commands_killed", counted("commands_stopped")},
                  {"jobs_doubled", jobs_doubled_}};
  if (const auto periods = periods_ ? periods_(std::min(timeline_end, now)) : std::vector<std::int64_t>();
      !periods.empty())
    figures["jobs_missed"] = static_cast<std::uint64_t>(std::ranges::count_if(periods, is_missed));
  if (auto waits = waits_; !waits.empty()) {
    std::ranges::sort(waits);
    figures["median_wait"] = whole_millis(waits[waits.size() / 2]);
  }
  auto wait = longest_wait_, unanswered = longest_unanswered_;
  for (const auto& [call, request] : pending_) {
    if (request.wants_lock) wait = std::max(wait, std::optional(now - request.begun));
    if (!request.awaits_servers) continue;
    const auto silence = silences_.contains(request.machine) ? silences_.at(request.machine) : Silence();
    unanswered =
        std::max({unanswered.value_or(Duration(0)), silence.with(request.begun, now), now - request.begun});
  }
  if (wait) figures["longest_wait"] = whole_millis(*wait);
  if (unanswered) figures["longest_unanswered"] = whole_millis(*unanswered);
  return figures;
}

}  // namespace sim
