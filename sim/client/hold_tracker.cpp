#include "sim/client/hold_tracker.hpp"

#include <algorithm>

#include "core/client/fit.hpp"

namespace sim {

std::optional<Instant> HoldTracker::deadline_of(const Entry& entry) const {
  if (entry.session_until) return std::min(entry.detached_until, entry.session_until);
  if (entry.detached_until) return entry.detached_until;
  const auto& protocol = *machine_.protocol;
  if (protocol.session() != entry.session) return std::nullopt;
  return protocol.hold_deadline(entry.token, entry.ends_by);
}

std::vector<std::string> HoldTracker::names() const {
  std::set<std::string> names;
  for (const auto call : held_) names.insert(entries_.at(call).names.begin(), entries_.at(call).names.end());
  return {names.begin(), names.end()};
}

std::string HoldTracker::describe() const {
  std::set<std::pair<lock::Token, std::string>> holds;
  for (const auto call : held_) {
    for (const auto& name : entries_.at(call).names) holds.emplace(entries_.at(call).token, name);
  }
  std::string text;
  for (const auto& [token, name] : holds)
    text += (text.empty() ? "" : ", ") + name + " (" + std::to_string(token.value) + ")";
  return text;
}

std::uint64_t HoldTracker::entries_of(lock::Token token) const {
  return static_cast<std::uint64_t>(
      std::ranges::count_if(held_, [&](client::CallId call) { return entries_.at(call).token == token; }));
}

std::vector<std::pair<std::string, lock::Token>> HoldTracker::relied_on() const {
  std::vector<std::pair<std::string, lock::Token>> all;
  for (const auto call : held_) {
    const auto& entry = entries_.at(call);
    if (deadline_of(entry) <= machine_.clock.now() || machine_.world.given_back.contains(entry.token) ||
        entry.session_until)
      continue;
    for (const auto& name : entry.names) all.emplace_back(name, entry.token);
  }
  return all;
}

std::optional<Time> HoldTracker::next_expiry() const {
  std::optional<Time> next;
  for (const auto call : held_) {
    if (const auto deadline = deadline_of(entries_.at(call)))
      next = std::min(next.value_or(Time::max()), when(*deadline));
  }
  return next;
}

client::Grant HoldTracker::grant_of(client::CallId call) const {
  return {entries_.at(call).names, entries_.at(call).token};
}

std::optional<client::CallId> HoldTracker::granted_call(lock::Sequence sequence) const {
  const auto session = machine_.protocol->session();
  for (auto at = entries_.rbegin(); at != entries_.rend() && at->second.session == session; ++at) {
    if (at->second.sequence == sequence) return at->first;
  }
  return std::nullopt;
}

bool HoldTracker::is_released_twice(client::CallId call) const {
  const auto& entry = entries_.at(call);
  return entry.leaves > 1 || released_.contains(entry.token);
}

std::vector<client::CallId> HoldTracker::held_as(const std::string& name, lock::Token token) const {
  std::vector<client::CallId> calls;
  bool has_name = false;
  for (const auto call : held_) {
    const auto& entry = entries_.at(call);
    if (entry.token != token) continue;
    calls.push_back(call);
    has_name |= std::ranges::count(entry.names, name) > 0;
  }
  if (!has_name) calls.clear();
  return calls;
}

void HoldTracker::expire() {
  for (auto at = held_.begin(); at != held_.end();) {
    const auto call = *at++;
    const auto deadline = deadline_of(entries_.at(call));
    if (deadline && *deadline <= machine_.clock.now()) lose(call, std::min(when(*deadline), machine_.now()));
  }
}

client::Effects HoldTracker::step(const client::Input& input) {
  expire();
  // A step that loses the session also forgets these deadlines.
  std::vector<std::pair<client::CallId, Instant>> deadlines;
  deadlines.reserve(held_.size());
  for (const auto call : held_) deadlines.emplace_back(call, *deadline_of(entries_.at(call)));
  auto effects = machine_.protocol->step(machine_.clock.now(), input);
  for (const auto& [call, deadline] : deadlines) {
    auto& entry = entries_.at(call);
    if (entry.session_until && machine_.protocol->session() == entry.session)
      entry.session_until = machine_.protocol->session_deadline();
    if (!deadline_of(entry)) {
      lose(call, std::min(machine_.now(), when(deadline)));
    } else if (std::ranges::count(effects.lost, entry.token, &client::Lost::token) > 0) {
      // The names of a broken hold are not granted again before it would have expired.
      lose(call, when(deadline));
    }
  }
  if (!machine_.protocol->session()) unreleased_.clear();
  return effects;
}

void HoldTracker::on_request(const PendingCall& call) {
  if (base::holds_alternative<client::CloseSession>(call.request)) on_close_session();
  const auto* operation = base::get_if<lock::Operation>(&call.request);
  auto& given_back = machine_.world.given_back;
  if (const auto* release = base::get_if<lock::Release>(operation)) {
    given_back.insert(release->token);
    released_.insert(release->token);
  }
  if (const auto* broken = base::get_if<lock::Break>(operation)) given_back.insert(broken->token);
  if (const auto* finish = base::get_if<lock::FinishOnce>(operation)) given_back.insert(finish->token);
  if (!call.left) return;
  auto& entry = entries_.at(*call.left);
  given_back.insert(entry.token);
  ++entry.leaves;
}

void HoldTracker::on_reply(const PendingCall& call, const client::Finished& finished, bool closing) {
  const auto* operation = base::get_if<lock::Operation>(&call.request);
  const auto& reply = base::get<lock::Reply>(finished.outcome);
  if (const auto* closed = base::get_if<lock::SessionClosed>(&reply))
    on_confirmed({finished.session, closed->confirmed});
  if (!operation) return;
  if (const auto* granted = base::get_if<lock::Granted>(&reply))
    return on_granted(call, finished, *granted, closing);
  const bool is_released = base::holds_alternative<lock::Released>(reply);
  const bool is_over =
      base::holds_alternative<lock::NotHeld>(reply) || base::holds_alternative<lock::StaleToken>(reply);
  std::vector<client::CallId> named;
  if (call.left && held_.contains(*call.left)) named = {*call.left};
  if (const auto* release = base::get_if<lock::Release>(operation)) {
    if (is_released) return on_released(call, *release, finished.sequence);
    // A hold may exist without the one entry that a request names.
    if (!release->entry) named = held_as(release->name, release->token);
  } else if (const auto* renew = base::get_if<lock::Renew>(operation)) {
    if (renew->is_stopping) return;
    if (!is_over) return on_renewed(call, *renew, finished.holds_until);
    if (!renew->entry) named = held_as(renew->name, renew->token);
  } else if (const auto* finish = base::get_if<lock::FinishOnce>(operation)) {
    named = held_as(finish->name, finish->token);
  }
  for (const auto one : named) {
    if (is_over) lose_at_deadline(one);
    if (is_released || base::holds_alternative<lock::OnceFinished>(reply)) held_.erase(one);
  }
}

void HoldTracker::on_granted(const PendingCall& call, const client::Finished& finished,
                             const lock::Granted& granted, bool closing) {
  const auto& operation = base::get<lock::Operation>(call.request);
  const auto* acquire = base::get_if<lock::Acquire>(&operation);
  auto& entry = entries_[finished.call] = {client::names_granted(operation, granted.names),
                                           granted.token,
                                           call.client,
                                           call.session,
                                           finished.sequence,
                                           machine_.now(),
                                           granted.ends_by,
                                           finished.holds_until,
                                           acquire && acquire->max_hold && granted.entries > 1};
  if (granted.is_provisional) entry.session_until = machine_.protocol->session_deadline().value_or(Instant());
  entry.requested = call.begun;
  entry.is_pinned = acquire && acquire->detached && acquire->terms.is_pinned;
  for (const auto& name : entry.names) machine_.world.last_tokens[name] = granted.token;
  // The client that has added an owner's entry tracks it. The state checks judge the further grants.
  if (granted.existing) return;
  held_.insert(finished.call);
  const bool is_closed = closing && !entry.detached_until;
  // A hold that is over before the client learns of it has ended at some time since its request.
  if (is_closed || deadline_of(entry) <= machine_.clock.now() || machine_.protocol->loss_of(granted.token))
    lose(finished.call, call.begun, is_closed);
}

// A late reply to a renewal may carry an earlier deadline than the reply to the next one did.
void HoldTracker::on_renewed(const PendingCall& call, const lock::Renew& renew,
                             std::optional<Instant> until) {
  if (renew.entry && until) on_confirmed(*renew.entry);
  for (const auto one : held_as(renew.name, renew.token)) {
    auto& entry = entries_.at(one);
    if (entry.detached_until && !entry.has_own_maximum && entry.granted <= call.begun)
      entry.detached_until = std::max(entry.detached_until, until);
  }
}

// A Release ends the entry that it names, or else all entries of its session if one of them has the name and
// is not pinned. Otherwise the reply does not say which entry has ended.
void HoldTracker::on_released(const PendingCall& call, const lock::Release& release,
                              lock::Sequence sequence) {
  const auto held = held_as(release.name, release.token);
  const auto is_own = [&](const Entry& entry) {
    return entry.session == call.session && entry.granted <= call.begun;
  };
  const bool ends_own = std::ranges::any_of(held, [&](client::CallId one) {
    const auto& entry = entries_.at(one);
    return is_own(entry) && !entry.is_pinned && std::ranges::count(entry.names, release.name) > 0;
  });
  for (const auto one : held) {
    const auto& entry = entries_.at(one);
    if (release.entry) {
      if (*release.entry == lock::DetachedEntry{entry.session, entry.sequence}) held_.erase(one);
    } else if (ends_own && is_own(entry)) {
      held_.erase(one);
    } else if (entry.session != call.session || entry.sequence < sequence) {
      lose_at_deadline(one);
    }
  }
}

void HoldTracker::on_confirmed(const lock::DetachedEntry& confirmed) {
  for (const auto call : held_) {
    auto& entry = entries_.at(call);
    if (confirmed == lock::DetachedEntry{entry.session, entry.sequence}) entry.session_until.reset();
  }
}

void HoldTracker::on_close_session() {
  expire();
  auto ending = std::exchange(unreleased_, {});
  for (const auto call : held_) {
    if (!entries_.at(call).detached_until) ending.insert(call);
  }
  for (const auto call : ending) lose(call, machine_.now(), true);
}

// No process renews the holds any more.
void HoldTracker::on_crash() {
  while (!held_.empty()) lose_at_deadline(*held_.begin());
  entries_.clear();
  unreleased_.clear();
  released_.clear();
}

void HoldTracker::lose(client::CallId call, Time from, bool closed) {
  held_.erase(call);
  const auto& entry = entries_.at(call);
  if (!closed && !entry.detached_until) unreleased_.insert(call);
  if (entry.session_until) from = entry.requested;
  for (const auto& name : entry.names)
    machine_.world.history.expire(entry.client, name, entry.token, from, closed);
}

void HoldTracker::lose_at_deadline(client::CallId call) {
  lose(call, when(*deadline_of(entries_.at(call))));
}

}  // namespace sim
