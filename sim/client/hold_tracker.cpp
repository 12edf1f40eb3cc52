#include "sim/client/hold_tracker.hpp"

#include <algorithm>

#include "core/base/check.hpp"
#include "core/client/fit.hpp"

namespace sim {

std::optional<Instant> HoldTracker::attached_deadline(const Hold& hold) const {
  if (hold.attached == 0) return std::nullopt;
  const auto& protocol = machine_.protocol;
  return hold.ends_by && protocol ? protocol->hold_deadline(hold.token, hold.ends_by) : session_deadline_;
}

std::optional<Instant> HoldTracker::deadline_of(const Hold& hold) const {
  return std::max(attached_deadline(hold), hold.detached_until);
}

std::vector<std::string> HoldTracker::names() const {
  std::vector<std::string> names;
  for (const auto& [token, hold] : holds_) names.insert(names.end(), hold.names.begin(), hold.names.end());
  return names;
}

std::string HoldTracker::describe() const {
  std::string text;
  for (const auto& [token, hold] : holds_) {
    for (const auto& name : hold.names)
      text += (text.empty() ? "" : ", ") + name + " (" + std::to_string(token.value) + ")";
  }
  return text;
}

std::uint64_t HoldTracker::entries_of(lock::Token token) const {
  const auto hold = holds_.find(token);
  return hold == holds_.end() ? 0 : hold->second.attached + hold->second.detached;
}

std::vector<std::pair<std::string, lock::Token>> HoldTracker::relied_on() const {
  std::vector<std::pair<std::string, lock::Token>> all;
  for (const auto& [token, hold] : holds_) {
    const auto deadline = deadline_of(hold);
    if (!deadline || *deadline <= machine_.clock.now() || machine_.world.given_back.contains(token)) continue;
    for (const auto& name : hold.names) all.emplace_back(name, token);
  }
  return all;
}

std::optional<Time> HoldTracker::next_expiry() const {
  std::optional<Time> next;
  for (const auto& [token, hold] : holds_) {
    if (const auto deadline = deadline_of(hold)) next = std::min(next.value_or(Time::max()), when(*deadline));
  }
  return next;
}

bool HoldTracker::was_granted(lock::Token token) const {
  return std::ranges::any_of(grants_, [&](const auto& grant) { return grant.second.token == token; });
}

void HoldTracker::expire() {
  const auto local_now = machine_.clock.now();
  if (session_deadline_ && *session_deadline_ <= local_now)
    lose_all_attached(std::min(when(*session_deadline_), machine_.now()));
  std::vector<std::pair<lock::Token, Time>> expired;
  for (const auto& [token, hold] : holds_) {
    const auto deadline = deadline_of(hold);
    if (deadline && *deadline <= local_now)
      expired.emplace_back(token, std::min(when(*deadline), machine_.now()));
  }
  for (const auto& [token, from] : expired) lose(token, from);
}

client::Effects HoldTracker::step(const client::Input& input) {
  expire();
  // A step that loses the session also forgets these deadlines.
  std::map<lock::Token, Instant> deadlines, attached;
  for (const auto& [token, hold] : holds_) {
    if (const auto deadline = deadline_of(hold)) deadlines[token] = *deadline;
    if (const auto deadline = attached_deadline(hold)) attached[token] = *deadline;
  }
  auto effects = machine_.protocol->step(machine_.clock.now(), input);
  session_deadline_ = machine_.protocol->session_deadline();
  if (!session_deadline_) {
    for (const auto& [token, deadline] : attached)
      lose_attached(token, std::min(machine_.now(), when(deadline)));
    lose_all_attached(machine_.now());
    unreleased_.clear();
  }
  // The names of a broken hold are not granted again before it would have expired.
  for (const auto& lost : effects.lost) {
    if (!deadlines.contains(lost.token)) {
      lost_before_grant_.insert(lost.token);
      continue;
    }
    if (attached.contains(lost.token)) lose_attached(lost.token, when(attached.at(lost.token)));
    lose(lost.token, when(deadlines.at(lost.token)));
  }
  return effects;
}

void HoldTracker::on_reply(const PendingCall& call, const client::Finished& finished, bool closing) {
  const auto* operation = base::get_if<lock::Operation>(&call.request);
  if (!operation) return;
  const auto& reply = base::get<lock::Reply>(finished.outcome);
  const bool not_held = base::holds_alternative<lock::NotHeld>(reply);
  const bool ended = not_held || base::holds_alternative<lock::Released>(reply) ||
                     base::holds_alternative<lock::OnceFinished>(reply) ||
                     base::holds_alternative<lock::StaleToken>(reply);
  if (const auto* granted = base::get_if<lock::Granted>(&reply))
    on_granted(call, finished, *granted, closing);
  const auto* renew = base::get_if<lock::Renew>(operation);
  if (renew && !ended) on_renewed(renew->token, finished);
  if (!ended) return;
  const auto* release = base::get_if<lock::Release>(operation);
  const auto token = release         ? release->token
                     : renew         ? renew->token
                     : call.released ? call.released->token
                                     : lock::Token();
  const auto hold = holds_.find(token);
  if (not_held && hold != holds_.end()) {
    // If the hold has both kinds of entries, those of the other kind may remain.
    if (call.released && hold->second.attached > 0 && hold->second.detached > 0)
      return release_entry(token, call.releases_detached);
    // Unless its holder confirmed the break, a broken hold blocked its names until its lease ended.
    const auto deadline = deadline_of(hold->second);
    return lose(token, deadline ? when(*deadline) : machine_.now());
  }
  if (release) holds_.erase(token);
  if (const auto* finish = base::get_if<lock::FinishOnce>(operation)) holds_.erase(finish->token);
  if (base::holds_alternative<lock::Leave>(*operation)) release_entry(token, call.releases_detached);
}

void HoldTracker::on_granted(const PendingCall& call, const client::Finished& finished,
                             const lock::Granted& granted, bool closing) {
  const auto names = client::names_granted(base::get<lock::Operation>(call.request), granted.names);
  grants_[finished.call] = {names, granted.token};
  for (const auto& name : names) machine_.world.last_tokens[name] = granted.token;
  const bool is_detached = finished.holds_until.has_value();
  const Hold entry{names,           {call.client},        is_detached ? 0u : 1u, is_detached ? 1u : 0u,
                   granted.ends_by, finished.holds_until, granted.token};
  const auto deadline = deadline_of(entry);
  const bool is_alive = is_detached || (session_deadline_ && !closing);
  // A hold that is over before the client learns of it has ended at some time since its request.
  if (!is_alive || !deadline || *deadline <= machine_.clock.now() ||
      lost_before_grant_.contains(granted.token))
    return record_end(granted.token, entry, call.begun);
  const auto [found, is_new] = holds_.try_emplace(granted.token, entry);
  if (is_new) return;
  auto& hold = found->second;
  hold.attached += entry.attached;
  hold.detached += entry.detached;
  hold.clients.insert(call.client);
  hold.detached_until = std::max(hold.detached_until, entry.detached_until);
}

// A late reply to a renewal may carry an earlier deadline than the reply to the next one did.
void HoldTracker::on_renewed(lock::Token token, const client::Finished& finished) {
  const auto hold = holds_.find(token);
  if (hold == holds_.end() || !hold->second.detached_until) return;
  hold->second.detached_until = std::max(hold->second.detached_until, finished.holds_until);
}

void HoldTracker::release_entry(lock::Token token, bool detached) {
  const auto found = holds_.find(token);
  if (found == holds_.end()) return;
  auto& hold = found->second;
  auto& entries = detached ? hold.detached : hold.attached;
  if (entries > 0) --entries;
  if (hold.detached == 0) hold.detached_until.reset();
  if (hold.attached + hold.detached == 0) holds_.erase(found);
}

void HoldTracker::on_close_session() {
  for (const auto& [token, holds] : std::exchange(unreleased_, {})) {
    for (const auto& hold : holds) record_end(token, hold, machine_.now(), true);
  }
  lose_all_attached(machine_.now(), true);
}

void HoldTracker::on_crash() {
  if (session_deadline_) lose_all_attached(when(*session_deadline_));
  // The remaining holds are detached, and no process renews them any more.
  for (const auto& [token, hold] : std::exchange(holds_, {})) {
    CHECK(hold.detached_until);
    record_end(token, hold, when(*hold.detached_until));
  }
  grants_.clear();
  unreleased_.clear();
  session_deadline_.reset();
}

void HoldTracker::lose(lock::Token token, Time from, bool closed) {
  if (const auto node = holds_.extract(token)) record_end(token, node.mapped(), from, closed);
}

// Detached entries remain until their own lease ends.
void HoldTracker::lose_attached(lock::Token token, Time from, bool closed) {
  const auto found = holds_.find(token);
  if (found == holds_.end() || found->second.attached == 0) return;
  if (found->second.detached == 0) return lose(token, from, closed);
  auto lost = found->second;
  lost.detached = found->second.attached = 0;
  lost.detached_until.reset();
  record_end(token, lost, from, closed);
}

// A hold whose own deadline is before `from` ends at that deadline.
void HoldTracker::lose_all_attached(Time from, bool closed) {
  std::vector<std::pair<lock::Token, Time>> lost;
  for (const auto& [token, hold] : holds_) {
    if (hold.attached == 0) continue;
    const auto deadline = attached_deadline(hold);
    lost.emplace_back(token, deadline ? std::min(from, when(*deadline)) : from);
  }
  for (const auto& [token, end] : lost) lose_attached(token, end, closed);
}

void HoldTracker::record_end(lock::Token token, const Hold& hold, Time from, bool closed) {
  if (!closed && hold.attached > 0) unreleased_[token].push_back(hold);
  for (const auto client : hold.clients) {
    for (const auto& name : hold.names) machine_.world.history.expire(client, name, token, from, closed);
  }
}

}  // namespace sim
