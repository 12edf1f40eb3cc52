// The model's holds, and what it shows.
#include <algorithm>

#include "model.hpp"
#include "model_words.hpp"

namespace lock {

using namespace modelled;

bool Model::is_detached(const Grant& hold) {
  return std::ranges::any_of(hold.entries, &Entry::detached);
}

LogTime Model::lease_end(const Grant& hold, const Entry& entry) const {
  if (entry.endless) return now_ + kNoExpiry;
  return entry.detached ? *hold.detached_end : clients_.at(entry.session).end;
}

Lease Model::lease(const Grant& hold, const Entry& entry) const {
  const LogTime end = lease_end(hold, entry);
  return {now_, hold.max_end ? std::min(end, *hold.max_end) : end};
}

LogTime Model::end_of(const Grant& hold) const {
  LogTime end;
  for (const auto& entry : hold.entries) {
    LogTime its = lease_end(hold, entry);
    if (entry.max_end) its = std::min(its, *entry.max_end);
    end = std::max(end, its);
  }
  return hold.max_end ? std::min(end, *hold.max_end) : end;
}

void Model::refund_attempt(Status& status) {
  if (--status.record.attempt > 0) return;
  status.record.token.reset();
  status.attempt_token = Token();
}

void Model::end_session(SessionId id, bool expired) {
  const Client client = clients_.at(id);
  clients_.erase(id);
  out_.events.push_back(SessionEnded{id, expired});
  for (const auto& request : std::vector<Request>(line_)) {
    if (request.session != id) continue;
    drop(request);
    out_.answers.push_back({std::nullopt, id, request.sequence, SessionExpired{}});
  }
  if (!expired) {
    for (const auto& [token, acquire, why] : client.taken) let_go(token, id, acquire);
  }
  const auto holds = holds_;
  // In the order in which it entered them.
  std::map<Sequence, Token> entered;
  for (const auto& [token, hold] : holds) {
    for (const auto& entry : hold.entries) {
      if (entry.session == id && !entry.detached) entered[entry.acquire] = token;
    }
  }
  for (const auto& [acquire, token] : entered) {
    auto& entries = holds_.at(token).entries;
    std::erase_if(entries,
                  [&, gone = acquire](const Entry& e) { return e.session == id && e.acquire == gone; });
    if (entries.empty()) {
      if (const Grant& hold = holds_.at(token);
          expired && hold.once && client.end < hold.since + client.ttl / 2)
        refund_attempt(records_.at(hold.locks.front().name));
      end_hold(token, expired ? EndReason::session_expired : EndReason::session_closed, id, {}, {}, {});
    } else if (std::none_of(entries.begin(), entries.end(),
                            [&](const Entry& e) { return e.session == id && !e.detached; })) {
      go_on(token, !expired);
    }
  }
}

void Model::tell(const Entry& entry, Token token, const std::string& why) {
  if (why.empty() || entry.detached || !clients_.contains(entry.session)) return;
  auto& list = clients_.at(entry.session).taken;
  list.emplace_back(token, entry.acquire, why);
  if (list.size() > 64) list.erase(list.begin());
}

void Model::tell_left(const std::vector<Entry>& gone, Token token, const std::string& why) {
  for (const auto& entry : gone) {
    const auto& left = holds_.at(token).entries;
    if (std::none_of(left.begin(), left.end(), [&](const Entry& e) { return e.session == entry.session; }))
      tell(entry, token, why);
  }
}

void Model::end_hold(Token token, EndReason reason, SessionId session, const std::string& why,
                     const std::string& taken, SessionId knows, bool is_finished) {
  const Grant hold = holds_.at(token);
  holds_.erase(token);
  out_.hold_times.push_back(now_ - hold.since);
  for (const auto& entry : hold.entries) {
    if (entry.session != knows) tell(entry, token, taken);
  }
  const bool unclean = reason == EndReason::session_expired || reason == EndReason::lease_expired ||
                       reason == EndReason::over_max;
  const char* const words[] = {"released", "closed", "expired", "expired", "over-max", "broken"};
  LogTime delayed = reason == EndReason::broken ? LogTime{} : hold.owed;
  if (unclean) delayed = std::max(delayed, now_ + hold.delay);
  if (delayed > now_) bans_[token] = {delayed, hold.locks, false, {}, Millis(0), {}};
  for (const auto& lock : hold.locks) {
    out_.events.push_back(HoldEnded{lock.name, token, session, reason, bytes(hold.who)});
    note(lock.name, words[static_cast<int>(reason)], token, hold.who, why);
    if (unclean || reason == EndReason::broken) orphan(lock.name, token);
    freed_.insert(lock.name);
  }
  if (!hold.once || is_finished) return;
  const auto& name = hold.locks.front().name;
  Status status = records_.at(name);
  status.record.state = status.record.attempt < status.once->attempts ? "pending" : "lost";
  status.end = now_ + status.once->keep;
  put(name, status, session);
  conclude(name);
}

void Model::orphan(const std::string& name, Token token) {
  const auto at = records_.find(name);
  if (at == records_.end() || at->second.once) return;
  if (at->second.record.state != "running" || at->second.record.token != token) return;
  auto& bystanders = at->second.bystanders.emplace();
  for (const auto& [other, hold] : holds_) bystanders.insert(other);
}

void Model::lose_if_abandoned(const std::string& name) {
  const auto at = records_.find(name);
  if (at == records_.end() || !at->second.bystanders) return;
  for (const auto& [token, hold] : holds_) {
    if (find(hold.locks, name) != nullptr && !at->second.bystanders->contains(token)) return;
  }
  for (const auto& request : line_) {
    if (find(request.locks, name) != nullptr) return;
  }
  Status status = at->second;
  status.record.state = "lost";
  status.bystanders.reset();
  put(name, status, SessionId());
}

void Model::drop(const Request& request) {
  const Request gone = request;
  std::erase_if(line_, [&](const Request& r) { return r.arrival == gone.arrival; });
  for (const auto& lock : gone.locks) freed_.insert(lock.name);
  if (gone.once) see_to_pending(gone.locks.front().name);
}

Model::Grant* Model::live(const std::string& name, Token token) {
  const auto at = holds_.find(token);
  return at == holds_.end() || find(at->second.locks, name) == nullptr ? nullptr : &at->second;
}

// The asker's own, else a detached one, else that of the nearest above him; the latest that asked for the
// name.
std::optional<std::size_t> Model::meant(SessionId id, const std::vector<Entry>& entries,
                                        const std::string& name,
                                        const std::optional<DetachedEntry>& one) const {
  std::optional<std::size_t> found;
  std::pair<int, std::uint64_t> best{0, 0};
  for (std::size_t i = 0; i < entries.size(); ++i) {
    const auto& entry = entries[i];
    if (one) {
      const bool may_be_named = entry.detached || (entry.session != id && is_under(id, entry.session));
      if (may_be_named && entry.session == one->session && entry.acquire == one->acquire) return i;
      continue;
    }
    std::pair<int, std::uint64_t> rank{0, 0};
    if (is_under(id, entry.session)) rank = {1, entry.session.value};
    if (entry.detached) rank = {2, 0};
    if (entry.session == id) rank = {3, 0};
    if (rank.first == 0 || find(entry.locks, name) == nullptr || rank < best) continue;
    best = rank;
    found = i;
  }
  return found;
}

void Model::go_on(Token token, bool clean) {
  Grant& hold = holds_.at(token);
  if (std::ranges::none_of(hold.entries, [](const Entry& e) { return e.detached && !e.endless; }))
    hold.detached_end.reset();
  for (const auto& lock : hold.locks) returned_.insert(lock.name);
  if (!clean && hold.delay > Millis(0)) hold.owed = now_ + hold.delay;
  shrink(token, clean);
}

void Model::shrink(Token token, bool clean) {
  Grant& hold = holds_.at(token);
  if (hold.owed > now_) return;
  std::vector<Wanted> locks;
  for (auto lock : hold.locks) {
    const Mode* strongest = nullptr;
    for (const auto& entry : hold.entries) {
      const Wanted* asked = find(entry.locks, lock.name);
      if (asked != nullptr && (strongest == nullptr || asked->mode.index() == 0)) strongest = &asked->mode;
    }
    const SessionId last = hold.entries.back().session;
    if (strongest == nullptr) {
      out_.events.push_back(HoldEnded{lock.name, token, last, EndReason::released, bytes(hold.who)});
      note(lock.name, "released", token, hold.who, {});
      if (!clean) orphan(lock.name, token);
      freed_.insert(lock.name);
      continue;
    }
    if (*strongest != lock.mode) {
      out_.events.push_back(HoldDowngraded{lock.name, token, last, bytes(hold.who)});
      note(lock.name, "downgraded", token, hold.who, {});
      freed_.insert(lock.name);
    }
    lock.mode = *strongest;
    locks.push_back(lock);
  }
  hold.locks = locks;
}

Reply Model::release(SessionId id, const Release& request) {
  const std::string who = clients_.at(id).who;
  const auto ban = bans_.find(request.token);
  if (!request.entry && (ban == bans_.end() || find(ban->second.locks, request.name) != nullptr))
    std::erase_if(clients_.at(id).taken, [&](const auto& t) { return std::get<0>(t) == request.token; });
  Grant* hold = live(request.name, request.token);
  const bool is_broken =
      ban != bans_.end() && ban->second.confirmable && find(ban->second.locks, request.name) != nullptr;
  if (hold == nullptr && !is_broken) return NotHeld{};
  auto& entries = hold != nullptr ? hold->entries : ban->second.entries;
  const auto place = meant(id, entries, request.name, request.entry);
  if (!place) return hold == nullptr || request.entry ? Reply(NotHeld{}) : Refused{};
  const Entry entry = entries[*place];
  const bool own = entry.session == id;
  const auto goes = [&](const Entry& e) {
    return e.session == entry.session &&
           ((own && !request.entry) || (e.acquire == entry.acquire && e.detached == entry.detached));
  };
  if (hold == nullptr) {
    let_go(request.token, entry.session, own ? std::nullopt : std::optional(entry.acquire));
    return Released{};
  }
  const std::string taken = own ? "" : "released by " + who;
  if (std::all_of(entries.begin(), entries.end(), goes)) {
    const auto notes_before = notes_;
    end_hold(request.token, EndReason::released, entry.session, own ? "" : "by " + who, taken, id);
    for (auto& one : trail_) one.is_unannounced |= one.number > notes_before && !own && !request.entry;
    return Released{};
  }
  std::vector<Entry> gone;
  std::copy_if(entries.begin(), entries.end(), std::back_inserter(gone), goes);
  std::erase_if(entries, goes);
  tell_left(gone, request.token, taken);
  go_on(request.token, true);
  return Released{};
}

void Model::remove(Token token) {
  for (const auto& lock : bans_.at(token).locks) freed_.insert(lock.name);
  bans_.erase(token);
}

void Model::lift(Token token, bool in_time) {
  Ban& ban = bans_.at(token);
  LogTime until = ban.owed;
  if (in_time && !ban.entries.empty()) until = std::max(until, ban.until + ban.delay);
  if (until <= now_) return remove(token);
  ban = {until, ban.locks, false, {}, Millis(0), {}};
}

bool Model::let_go(Token token, SessionId id, std::optional<Sequence> acquire) {
  const auto ban = bans_.find(token);
  if (ban == bans_.end()) return false;
  auto& entries = ban->second.entries;
  const auto gone = std::erase_if(
      entries, [&](const Entry& e) { return e.session == id && (!acquire || e.acquire == *acquire); });
  if (auto& end = ban->second.leases_end; end && std::ranges::none_of(entries, &Entry::endless))
    ban->second.until = std::max(*std::exchange(end, std::nullopt), now_ + Millis(1));
  if (gone > 0 && entries.empty()) lift(token, false);
  return gone > 0;
}

Reply Model::leave(SessionId id, const Leave& request) {
  auto& taken = clients_.at(id).taken;
  std::erase_if(taken, [&](const auto& t) {
    if (std::get<1>(t) != request.acquire) return false;
    let_go(std::get<0>(t), id, request.acquire);
    return true;
  });
  for (auto& [token, hold] : holds_) {
    const auto gone = std::erase_if(
        hold.entries, [&](const Entry& e) { return e.session == id && e.acquire == request.acquire; });
    if (gone == 0) continue;
    if (hold.entries.empty()) {
      end_hold(token, EndReason::released, id, {}, {}, {});
    } else {
      go_on(token, true);
    }
    return Released{};
  }
  return NotHeld{};
}

Reply Model::downgrade(SessionId id, const Downgrade& request) {
  Grant* hold = live(request.name, request.token);
  if (hold == nullptr) return NotHeld{};
  if (hold->once || find(hold->locks, request.name)->mode.index() == 2) return Refused{};
  const auto place = meant(id, hold->entries, request.name);
  if (!place) return Refused{};
  const Entry meant_entry = hold->entries[*place];
  for (auto& entry : hold->entries) {
    const bool is_it = entry.session == meant_entry.session && entry.acquire == meant_entry.acquire;
    for (auto& lock : entry.locks) {
      if (lock.name == request.name && (is_it || (meant_entry.session == id && entry.session == id)))
        lock.mode = Shared{};
    }
  }
  shrink(request.token, true);
  return Downgraded{};
}

Reply Model::break_hold(SessionId id, const Break& request) {
  const Grant* hold = live(request.name, request.token);
  const std::string by = clients_.at(id).who + ": " + request.reason;
  if (hold == nullptr) {
    const auto ban = bans_.find(request.token);
    const bool is_broken =
        ban != bans_.end() && ban->second.confirmable && find(ban->second.locks, request.name) != nullptr;
    if (!request.now || !is_broken) return NotHeld{};
    for (const auto& lock : ban->second.locks) note(lock.name, "broken", request.token, {}, by);
    remove(request.token);
    return Broken{Millis(0)};
  }
  const LogTime end = end_of(*hold), latest = std::max(end + hold->delay, hold->owed);
  if (!request.now) bans_[request.token] = {end, hold->locks, true, hold->entries, hold->delay, hold->owed};
  Grant leased = *hold;
  if (std::erase_if(leased.entries, [](const Entry& e) { return e.endless; }) > 0 && !request.now)
    bans_[request.token].leases_end = end_of(leased);
  end_hold(request.token, EndReason::broken, hold->entries.back().session, by, "broken by " + by, {});
  return Broken{request.now ? Millis(0) : left(now_, latest)};
}

Reply Model::renew(const Renew& request) {
  if (request.ttl < limits_.ttl_min || request.ttl > limits_.ttl_max) return Refused{};
  Grant* hold = live(request.name, request.token);
  if (hold == nullptr) return NotHeld{};
  if (!is_detached(*hold)) return Refused{};
  if (!hold->detached_end) {
    Grant endless = *hold;
    std::erase_if(endless.entries, [](const Entry& e) { return !e.endless; });
    return Renewed{{now_, end_of(endless)}};
  }
  hold->detached_end = std::max(*hold->detached_end, now_ + request.ttl);
  LogTime stands;
  for (const auto& entry : hold->entries) {
    if (entry.detached && !entry.endless)
      stands = std::max(stands, std::min(*hold->detached_end, entry.max_end.value_or(*hold->detached_end)));
  }
  return Renewed{{now_, hold->max_end ? std::min(stands, *hold->max_end) : stands}};
}

void Model::note(const std::string& name, const std::string& what, Token token, const std::string& who,
                 const std::string& why) {
  ++notes_;
  for (int i = 0; i < 2 && !trail_.empty() && trail_.size() >= limits_.audit_entries; ++i)
    trail_.erase(trail_.begin());
  if (limits_.audit_entries > 0) trail_.push_back({notes_, name, what, token, who, why, now_});
}

void Model::answer_late(SessionId id, Sequence sequence, const Reply& reply, const std::string& once_name) {
  Client& client = clients_.at(id);
  client.outcomes[sequence] = reply;
  if (!once_name.empty()) client.ended[sequence] = once_name;
  out_.answers.push_back({std::nullopt, id, sequence, tell(client, sequence)});
}

NameView Model::view(const std::string& name, LogTime now) const {
  NameView view;
  view.name = name;
  for (const auto& [token, hold] : holds_) {
    const Wanted* has = find(hold.locks, name);
    if (has == nullptr) continue;
    Holder holder{token,
                  hold.who,
                  hold.note,
                  has->mode,
                  is_detached(hold),
                  static_cast<std::uint32_t>(hold.entries.size()),
                  left(hold.since, now),
                  left(now, end_of(hold)),
                  {}};
    const auto slot = slots_.find({token, name});
    if (slot != slots_.end()) holder.slot = slot->second;
    for (const auto& lock : hold.locks) {
      if (lock.name != name) holder.with.push_back(lock.name);
    }
    view.holders.push_back(holder);
  }
  view.holder_count = view.holders.size();
  auto line = line_;
  // The newest has the arrival of the request that it has sent away.
  std::ranges::stable_sort(line, {}, &Request::arrival);
  std::ranges::stable_sort(line, std::greater(), &Request::level);
  for (const auto& request : line) {
    const Wanted* wanted = find(request.locks, name);
    if (wanted == nullptr) continue;
    if (++view.waiters <= 8)
      view.line.push_back({clients_.at(request.session).who, request.note, wanted->mode});
    for (const auto& lock : request.locks) {
      if (view.waiters == 1 && lock.name != name) view.line[0].with.push_back(lock.name);
    }
  }
  for (const auto& [token, ban] : bans_) {
    if (find(ban.locks, name) == nullptr) continue;
    view.blocked_for = std::max(view.blocked_for.value_or(Millis(0)), left(now, ban.until));
    view.blocks.push_back({token, left(now, ban.until), ban.confirmable});
  }
  if (rest_) view.grace_period = left(now, *rest_);
  if (rest_) view.blocked_for = std::max(view.blocked_for.value_or(Millis(0)), left(now, *rest_));
  const auto at = records_.find(name);
  if (at == records_.end()) return view;
  const Status& status = at->second;
  view.record = status.record;
  view.record->age = left(status.written, now);
  if (status.end) view.record->left = left(now, *status.end);
  if (status.once)
    view.record->once = OnceView{status.once->attempts, status.once->on_fail, status.once->input};
  if (status.begun) view.record->once->begun = now - *status.begun;
  for (auto [late, when] : status.late) {
    late.age = left(when, now);
    view.record->late.push_back(late);
  }
  return view;
}

AuditTrail Model::audit(const std::string& name, LogTime now) const {
  AuditTrail trail;
  for (auto at = trail_.rbegin(); at != trail_.rend(); ++at) {
    if (at->name != name) continue;
    if (trail.entries.size() == limits_.listed) {
      trail.more = true;
      break;
    }
    trail.entries.push_back(
        {at->number, at->what, at->token, at->who, at->why, left(at->at, now), name, "", at->is_unannounced});
  }
  return trail;
}

}  // namespace lock
