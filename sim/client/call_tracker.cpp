#include "sim/client/call_tracker.hpp"

#include <algorithm>

#include "core/base/check.hpp"
#include "core/base/overload.hpp"
#include "core/client/fit.hpp"

namespace sim {

namespace {

const char* request_name(const client::Question& request) {
  return base::visit(base::Overload{[](const lock::Operation& o) -> const char* { return lock::name_of(o); },
                                    [](const lock::Query&) { return "a query"; },
                                    [](const client::CloseSession&) { return "session close"; },
                                    [](const client::RenewSession&) { return "session open or renewal"; },
                                    [](const lock::Admin&) { return "an admin request"; }},
                     request);
}

bool is_blocking_query(const client::Question& request) {
  const auto* query = base::get_if<lock::Query>(&request);
  return query && lock::traits_of(*query).is_standing;
}

// Other clients can delay a queued operation, a blocking query and an admin request.
bool depends_only_on_servers(const PendingCall& call) {
  if (base::holds_alternative<lock::Operation>(call.request)) return !call.queued;
  return !is_blocking_query(call.request) && !base::holds_alternative<lock::Admin>(call.request);
}

}  // namespace

client::Begin CallTracker::begin(client::Question request, std::optional<Duration> timeout,
                                 lock::Consistency consistency) {
  auto& world = machine_.world;
  const auto* leave = base::get_if<lock::Leave>(base::get_if<lock::Operation>(&request));
  const auto left = leave ? holds_.granted_call(leave->acquire) : std::nullopt;
  const auto grant = left ? std::optional(holds_.grant_of(*left)) : std::nullopt;
  last_call_ = last_call_.next();
  const auto now = machine_.now();
  auto& call = pending_[last_call_];
  call = {request, number_, world.history.begin(number_, request, now, consistency, grant), now, left};
  holds_.on_request(call);
  world.experience.on_request(caller_, last_call_, request, now, machine_.is_pinned);
  world.keys.begin(call.operation, number_, request, now, consistency);
  const auto* query = base::get_if<lock::Query>(&request);
  if (const auto* watch = query ? base::get_if<lock::Watch>(query) : nullptr)
    call.watch = world.watchers.begin(*watch);
  return {last_call_, std::move(request), timeout, consistency};
}

void CallTracker::on_session(lock::SessionId session) {
  auto& world = machine_.world;
  for (auto& [id, call] : pending_) {
    // The operations that follow a close open the next session.
    if (base::holds_alternative<client::CloseSession>(call.request)) return;
    if (call.session) continue;
    call.session = session;
    const bool raised = world.raised && call.begun >= *world.raised;
    world.history.asked_by(call.operation, {session, machine_.protocol->runs_under(),
                                            raised ? std::optional(base::Level(2)) : std::nullopt});
  }
}

void CallTracker::on_early_request() {
  for (auto& [id, call] : pending_) {
    if (!std::exchange(call.may_be_early, true)) machine_.count("early_requests");
  }
}

void CallTracker::on_effects(const client::Effects& effects) {
  machine_.world.experience.on_effects(caller_, effects, machine_.now());
  for (const auto& progress : effects.progress) {
    const auto call = pending_.find(progress.call);
    if (call == pending_.end()) continue;
    call->second.queued = true;
    timed_out_ = Duration(0);
    machine_.world.history.queued(call->second.operation, machine_.now());
  }
  for (const auto& notice : effects.noticed) {
    const auto call = pending_.find(notice.call);
    if (call == pending_.end()) continue;
    machine_.record_effect(notice.reply);
    machine_.world.keys.noticed(call->second.operation, notice.reply, machine_.now());
    machine_.world.watchers.received(*call->second.watch, notice.reply);
    const auto* changes = base::get_if<lock::Changes>(&notice.reply);
    if (changes != nullptr && !changes->positions.empty()) machine_.count("changes_of_several_groups");
    watched_through_ = changes ? changes->through : base::get<lock::Reset>(notice.reply).through;
    auto& watch = base::get<lock::Watch>(base::get<lock::Query>(call->second.request));
    watch.since = watched_through_;
    if (!changes) watch.positions = base::get<lock::Reset>(notice.reply).positions;
    if (changes) {
      for (const auto& [group, position] : changes->positions) watch.positions[group] = position;
    }
    resumed_watches_[watch.name] = watch;
  }
  for (const auto& finished : effects.finished) finish(finished);
}

void CallTracker::finish(const client::Finished& finished) {
  auto& world = machine_.world;
  const auto now = machine_.now();
  auto node = pending_.extract(finished.call);
  CHECK(node);
  auto& call = node.mapped();
  History::Unwanted unwanted;
  auto recorded = finished;
  if (const auto& undone = finished.undone) {
    const auto granted_at = std::max(machine_.clock.when(undone->granted), call.begun);
    unwanted = {std::min(granted_at, now), world.given_back.contains(undone->token)};
  }
  const auto* answer = base::get_if<lock::Reply>(&finished.outcome);
  const auto* granted = base::get_if<lock::Granted>(answer);
  // The history ends a client's part of a hold at once, so each entry needs a client number of its own.
  if (granted ? granted->entries > 1 : finished.undone && finished.undone->entries > 1)
    call.client = world.history.renumber(call.operation);
  // The history does not say which entry a Leave means, so it cannot express that this one was gone already.
  if (call.left && base::get_if<lock::NotHeld>(answer) && holds_.is_released_twice(*call.left))
    recorded.outcome = client::Unknown{};
  world.keys.finish(call.operation, finished, now);
  const bool known = world.history.finish(call.operation, recorded, now, unwanted);
  machine_.count(known ? "ops_done" : "ops_unknown");
  if (const auto* reply = base::get_if<lock::Reply>(&finished.outcome)) {
    machine_.record_effect(*reply, base::holds_alternative<lock::Operation>(call.request));
    timed_out_ = Duration(0);
    if (const auto* operation = base::get_if<lock::Operation>(&call.request)) {
      count_reply(*operation, *reply);
      // This is the last reply that arrived, which may not belong to the last write.
      const auto* set = base::get_if<lock::SetStatus>(operation);
      const auto* done = base::get_if<lock::StatusSet>(reply);
      if (set && done) world.written[set->name] = {done->revision, set->ttl};
    }
    holds_.on_reply(call, finished, is_closing());
  }
  // An operation that ends as TimedOut may have been cancelled, which counts as a reply.
  const bool is_query = base::holds_alternative<lock::Query>(call.request);
  const bool unanswered = base::holds_alternative<client::Unknown>(finished.outcome) ||
                          (is_query && base::holds_alternative<client::TimedOut>(finished.outcome));
  if (unanswered && depends_only_on_servers(call)) timed_out_ += now - call.begun;
  // An operation with an unknown outcome stays open forever, so later ones need another client number.
  if (!known) renumber();
  finished_.emplace(finished.call, finished);
}

void CallTracker::count_reply(const lock::Operation& operation, const lock::Reply& reply) {
  const auto count_if = [&](bool condition, const char* counter) {
    if (condition) machine_.count(counter);
  };
  const bool releases = base::holds_alternative<lock::Release>(operation) ||
                        base::holds_alternative<lock::Downgrade>(operation);
  count_if(releases && base::holds_alternative<lock::Refused>(reply), "meddlers_refused");
  if (const auto* granted = base::get_if<lock::Granted>(&reply)) {
    count_if(granted->entries > 1, "reentries");
    count_if(granted->existing.has_value(), "grants_to_same_owner");
    count_if(granted->attempt > 0, "once_runs");
    count_if(granted->attempt > 1, "once_runs_again");
    count_if(granted->entries > 1 && machine_.protocol->runs_under() != client::Ancestry{},
             "nested_reentries");
    count_if(granted->is_provisional, "provisional_grants");
    count_if(granted->ends_by.has_value(), "max_holds");
    if (const auto* acquire = base::get_if<lock::Acquire>(&operation)) {
      count_if(acquire->detached.has_value(), "detached_grants");
      count_if(acquire->locks.size() > 1 && acquire->any != 1, "multi_grants");
      count_if(acquire->any > 0, "pool_grants");
      count_if(base::holds_alternative<lock::Shared>(acquire->locks.front().mode), "shared_grants");
      count_if(base::holds_alternative<lock::Counted>(acquire->locks.front().mode), "counted_grants");
    }
  }
  if (const auto* ended = base::get_if<lock::OnceEnded>(&reply)) {
    machine_.count("once_told");
    count_if(ended->state == "lost", "once_lost");
  }
  const auto* released = base::get_if<lock::Released>(&reply);
  count_if(released != nullptr && released->is_deferred, "deferred_releases");
  count_if(base::holds_alternative<lock::Deadlock>(reply), "deadlocks");
  count_if(base::holds_alternative<lock::Superseded>(reply), "superseded");
  count_if(base::holds_alternative<lock::Broken>(reply), "breaks");
  count_if(base::holds_alternative<lock::Downgraded>(reply), "downgrades");
  count_if(base::holds_alternative<lock::Renewed>(reply), "renewals");
}

void CallTracker::on_crash() {
  machine_.world.experience.on_gone(caller_, machine_.now());
  count(machine_.world.coverage, "ops_unknown", pending_.size());
  // An operation is sent only in a session. In the history it could belong to any session, at any later time.
  for (const auto& [id, call] : pending_) {
    if (!call.session && !call.may_be_early && base::holds_alternative<lock::Operation>(call.request))
      machine_.world.history.discard(call.operation);
  }
  pending_.clear();
  finished_.clear();
  timed_out_ = Duration(0);
}

const client::Finished* CallTracker::finished(client::CallId call) const {
  const auto found = finished_.find(call);
  return found == finished_.end() ? nullptr : &found->second;
}

bool CallTracker::is_closing() const {
  return std::ranges::any_of(pending_, [](const auto& call) {
    return base::holds_alternative<client::CloseSession>(call.second.request);
  });
}

bool CallTracker::expects_reply() const {
  return std::ranges::any_of(pending_,
                             [](const auto& call) { return !is_blocking_query(call.second.request); });
}

std::vector<std::pair<Time, lock::WaitStatus>> CallTracker::status_waits() const {
  std::vector<std::pair<Time, lock::WaitStatus>> waits;
  for (const auto& [id, call] : pending_) {
    const auto* query = base::get_if<lock::Query>(&call.request);
    if (const auto* wait = query ? base::get_if<lock::WaitStatus>(query) : nullptr)
      waits.emplace_back(call.begun, *wait);
  }
  return waits;
}

std::optional<CallTracker::Unanswered> CallTracker::unanswered() const {
  for (const auto& [id, call] : pending_) {
    if (depends_only_on_servers(call)) return Unanswered{call.begun - timed_out_, request_name(call.request)};
  }
  return std::nullopt;
}

std::string CallTracker::describe_oldest() const {
  const auto& call = pending_.begin()->second;
  return request_name(call.request) + (", sent at " + told(call.begun));
}

}  // namespace sim
