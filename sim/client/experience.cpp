#include "sim/client/experience.hpp"

#include <algorithm>

#include "sim/engine/trace.hpp"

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
                            Time now, bool is_pinned) {
  const auto* query = base::get_if<lock::Query>(&request);
  // A server reports its health without the cluster.
  if (base::get_if<lock::GetHealth>(query)) return;
  const bool may_block =
      query ? lock::traits_of(*query).is_standing : base::holds_alternative<lock::Admin>(request);
  const auto* operation = base::get_if<lock::Operation>(&request);
  const bool wants_lock = base::get_if<lock::Acquire>(operation) || base::get_if<lock::Once>(operation);
  const auto machine = machines_.at(caller);
  Request entry{now,
                !may_block,
                wants_lock && !scripted_.contains(machine),
                machine,
                base::holds_alternative<client::CloseSession>(request),
                is_pinned};
  pending_.insert_or_assign({caller, call}, entry);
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
    // A server that puts a request off has answered it.
    const auto* timed_out = base::get_if<client::TimedOut>(&finished.outcome);
    if (request.mapped().awaits_servers && !(timed_out && timed_out->why) &&
        now - request.mapped().begun > kAvailabilitySlot)
      on_harm(unanswered(request.mapped(), now));
    end_request(request.mapped(), now, reply != nullptr);
    const auto& its = request.mapped();
    if (reply != nullptr && !its.is_close) silences_.erase(its.machine);
    if (reply != nullptr) answered_.insert(now / kAvailabilitySlot);
    const auto* granted = base::get_if<lock::Granted>(reply);
    if (granted != nullptr)
      holders_[granted->token] = {its.machine, granted->lease.end - granted->lease.stamp};
    if (its.wants_lock && (granted != nullptr || base::get_if<lock::OnceEnded>(reply)))
      waits_.push_back(now - counted_from(its.begun, now));
  }
}

Harm Experience::unanswered(const Request& request, Time now) {
  return {request.machine,
          request.begun,
          now,
          "'s request of " + told(request.begun) + " had no answer",
          "",
          request.is_pinned ? Harm::Needs::every_server : Harm::Needs::majority};
}

std::vector<Harm> Experience::open_requests(Time now) const {
  std::vector<Harm> open;
  for (const auto& [call, request] : pending_) {
    if (request.awaits_servers) open.push_back(unanswered(request, now));
  }
  return open;
}

void Experience::on_gone(std::uint64_t caller, Time now) {
  // Up to now, the request has been like one that is answered later.
  for (auto at = pending_.lower_bound({caller, {}}); at != pending_.end() && at->first.first == caller;
       at = pending_.erase(at))
    end_request(at->second, now, true);
}

void Experience::end_request(Request& request, Time now, bool has_reply) {
  stop_waiting(request, now, has_reply);
  if (!request.wants_lock) return;
  const auto from = counted_from(request.begun, now);
  measured_.add_time("longest_wait", now - from, {request.machine, from});
}

Time Experience::counted_from(Time begun, Time now) const {
  // A client that has found no leader tries again within this time.
  constexpr Duration kRetry = std::chrono::seconds(1);
  if (first_election_ && begun >= *first_election_) return begun;
  const auto works = first_election_ ? *first_election_ + kRetry : kStartMax;
  return std::max(begun, std::min({works, first_fault_.value_or(now), now}));
}

// The pause between two attempts belongs to the outage if the second one fails too.
Experience::Silence Experience::silence_with(const Request& request, Time now, bool has_reply) const {
  const auto from = counted_from(request.begun, now);
  const auto found = silences_.find(request.machine);
  const auto before = found == silences_.end() ? Silence{from, Duration(0), from} : found->second;
  const auto added = now - (has_reply ? std::max(from, before.counted_until) : before.counted_until);
  return {before.since, before.length + added, now};
}

Experience::WaitId Experience::begin_wait(Place machine, Time now) {
  script_waits_[++last_wait_] = {machine, now};
  return last_wait_;
}

void Experience::end_wait(WaitId wait, Time now, bool has_result) {
  const auto begun = script_waits_.extract(wait).mapped();
  const auto from = counted_from(begun.at, now);
  measured_.add_time("longest_wait", now - from, {begun.place, from});
  if (has_result) waits_.push_back(now - from);
}

void Experience::on_machine_crash(Place machine, Time now) {
  for (const auto& [wait, begun] : std::map(script_waits_)) {
    if (begun.place == machine) end_wait(wait, now, false);
  }
}

void Experience::on_lease_end(lock::Token token, Time now) {
  const auto holder = holders_.find(token);
  if (holder == holders_.end()) return;
  const auto [machine, lease] = holder->second;
  measured_.add_count("leases_lost", {machine, now});
  lost_leases_.push_back({machine, now - renewal_window(lease), now, " lost its lease"});
}

void Experience::cut_off_outages(Time now) {
  // A request that is younger may be an ordinary one.
  constexpr Duration kOutageMin = std::chrono::seconds(1);
  auto silences = silences_;
  for (const auto& [call, request] : pending_) {
    if (request.awaits_servers) silences.try_emplace(request.machine, silence_with(request, now, false));
  }
  for (const auto& [machine, silence] : silences) {
    if (now - silence.since < kOutageMin) continue;
    const CutOff cut{{machine, silence.since}, "lost the cluster, and the fault had not ended", true};
    measured_.cut_off.try_emplace("longest_unanswered", cut);
    const auto is_its = [place = machine](const Moment& wait) { return wait.place == place; };
    if (std::ranges::any_of(open_waits(now), is_its)) measured_.cut_off.try_emplace("longest_wait", cut);
  }
}

// A request that is answered counts only against the slots that it spans wholly, since any request takes
// time.
void Experience::stop_waiting(Request& request, Time now, bool has_reply) {
  if (!std::exchange(request.awaits_servers, false)) return;
  const auto from = counted_from(request.begun, now);
  measured_.add_time("longest_unanswered", now - from, {request.machine, from});
  if (!request.is_close || silences_.contains(request.machine)) {
    const auto silence = silences_[request.machine] = silence_with(request, now, has_reply);
    measured_.add_time("longest_unanswered", silence.length, {request.machine, silence.since});
  }
  const auto end = has_reply ? now / kAvailabilitySlot : first_slot_from(now);
  const auto first = has_reply ? first_slot_from(request.begun) : request.begun / kAvailabilitySlot;
  if (first < end) add_run(silent_, first, end - 1);
}

void Experience::on_job_done(const std::string& name, std::optional<std::int64_t> period, bool is_retry,
                             Moment moment) {
  if (!unrecorded_jobs_.emplace(name, period).second && is_retry) measured_.add_count("jobs_doubled", moment);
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

std::vector<Moment> Experience::open_waits(Time now) const {
  std::vector<Moment> waits;
  for (const auto& [call, request] : pending_) {
    if (request.wants_lock) waits.push_back({request.machine, counted_from(request.begun, now)});
  }
  for (const auto& [wait, begun] : script_waits_) waits.push_back({begun.place, counted_from(begun.at, now)});
  return waits;
}

void Experience::add_waits(Measured& measured, Time now) const {
  auto waits = waits_;
  const auto open = open_waits(now);
  for (const auto& wait : open) waits.push_back(now - wait.at);
  if (waits.empty()) return;
  std::ranges::sort(waits);
  for (const auto wait : waits) ++measured.values[wait_key(whole_millis(wait))];
  const auto cut_off = [&](const char* figure, const Moment& wait) {
    measured.cut_off.try_emplace(figure, CutOff{wait, "began a wait that had not ended"});
  };
  for (const auto& wait : open) {
    measured.add_time("longest_wait", now - wait.at, wait);
    cut_off("longest_wait", wait);
  }
  for (const auto& figure : kFigures) {
    if (figure.percentile == 0) continue;
    const auto value = waits[rank_of(figure.percentile, waits.size())];
    measured.values[figure.name] = whole_millis(value);
    for (const auto& wait : open) {
      if (now - wait.at <= value) cut_off(figure.name, wait);
    }
  }
}

Measured Experience::figures(const Coverage& counters, Time timeline_end, Time now) const {
  auto measured = measured_;
  measured.values["locks_granted"] = counters.contains("lock_granted") ? counters.at("lock_granted") : 0;
  for (const char* count : {"leases_lost", "commands_killed", "jobs_doubled"})
    measured.values.try_emplace(count, 0);
  for (const auto period : periods_ ? periods_(std::min(timeline_end, now)) : std::vector<std::int64_t>()) {
    measured.values.try_emplace("jobs_missed", 0);
    if (!periods_done_.contains(period))
      measured.add_count("jobs_missed", {kNobody, lock::Millis(period - origin_)});
  }
  add_waits(measured, now);
  for (const auto& [call, request] : pending_) {
    if (!request.awaits_servers) continue;
    const auto silence = silence_with(request, now, false);
    const auto from = counted_from(request.begun, now);
    measured.add_time("longest_unanswered", now - from, {request.machine, from});
    measured.add_time("longest_unanswered", silence.length, {request.machine, silence.since});
    measured.cut_off.try_emplace("longest_unanswered",
                                 CutOff{{request.machine, from}, "sent a request that had no reply"});
  }
  return measured;
}

}  // namespace sim
