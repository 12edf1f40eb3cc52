// The model's requests for locks, and how they come to their turn.
#include <algorithm>
#include <limits>

#include "model.hpp"
#include "model_words.hpp"

namespace lock {

using namespace modelled;

Model::MaybeReply Model::acquire(SessionId id, Sequence sequence, const Acquire& request) {
  const bool is_pool = request.any > 0;
  const auto wanted = is_pool ? request.any : request.locks.size();
  if (wanted == 0 || wanted > limits_.names_per_request) return Refused{};
  if (is_pool && (wanted >= request.locks.size() || request.locks.size() > limits_.names_per_pool))
    return Refused{};
  auto ttl = request.detached;
  if (ttl == kNoExpiry && limits_.ttl_max < std::chrono::hours(24)) ttl = limits_.ttl_max;
  if (ttl && ttl != kNoExpiry && (*ttl < limits_.ttl_min || *ttl > limits_.ttl_max))
    return Refused{};
  if (request.max_hold && (*request.max_hold < limits_.ttl_min || *request.max_hold > limits_.record_ttl_max))
    return Refused{};
  Request wish{id,
               sequence,
               request.locks,
               0,
               0,
               ttl,
               request.max_hold,
               request.note,
               request.lock_delay,
               base::holds_alternative<Newest>(request.queueing),
               false,
               request.any};
  std::set<std::string> names;
  for (const auto& lock : wish.locks) {
    if (!names.insert(lock.name).second) return Refused{};
  }
  if (!is_pool)
    std::sort(wish.locks.begin(), wish.locks.end(), [](auto& a, auto& b) { return a.name < b.name; });
  if (const auto* priority = base::get_if<Priority>(&request.queueing)) wish.level = priority->level;
  wish.replaces_all = request.queueing == Queueing(Newest{true}) && request.wait && !is_pool;
  if (wish.replaces_all) wish.level = std::numeric_limits<std::int32_t>::max();
  if (auto reply = reenter(id, wish)) return reply;
  return pursue(wish, request.wait, base::holds_alternative<Barge>(request.queueing), nullptr);
}

bool Model::is_under(SessionId session, SessionId above) const {
  const auto client = clients_.find(session);
  return client != clients_.end() && client->second.above.contains(above);
}

// Which hold of the name a request of the session enters; 0: none.
Token Model::entered(SessionId id, const std::string& name) const {
  std::vector<SessionId> near{id};
  const auto& above = clients_.at(id).above;
  near.insert(near.end(), above.rbegin(), above.rend());
  for (const auto one : near) {
    for (const auto& [token, hold] : holds_) {
      const bool has = find(hold.locks, name) != nullptr && clients_.contains(one) &&
                       std::any_of(hold.entries.begin(), hold.entries.end(),
                                   [&](const Entry& entry) { return entry.session == one; });
      if (has) return token;
    }
  }
  for (const auto token : clients_.at(id).shown) {
    const auto hold = holds_.find(token);
    if (hold != holds_.end() && is_detached(hold->second) && find(hold->second.locks, name) != nullptr)
      return token;
  }
  return {};
}

// A member or a slot passes down one chain of nested callers.
bool Model::is_lent(Token token, const Request& wish, const Wanted& wanted,
                    const std::set<std::uint64_t>* stuck) const {
  if (wanted.mode.index() == 1 || (wanted.mode.index() == 0 && wish.any == 0)) return false;
  const bool shows = std::ranges::count(clients_.at(wish.session).shown, token) > 0;
  bool lent = true, has_detached = false;
  for (const auto& entry : holds_.at(token).entries) {
    if (find(entry.locks, wanted.name) == nullptr) continue;
    if (entry.session == wish.session) return false;
    const bool is_shown = entry.detached && !std::exchange(has_detached, true) && shows;
    if (is_shown || (is_under(wish.session, entry.session) && clients_.contains(entry.session))) {
      lent = false;
    } else if (stuck == nullptr || is_stuck(entry.session, *stuck)) {
      lent = true;
    }
  }
  return lent;
}

// Returns the newest hold that can lend enough, and the request with the names that it gets.
std::optional<std::pair<Token, Model::Request>> Model::loan(Request wish,
                                                            const std::set<std::uint64_t>* stuck) const {
  const auto is_counted = [](const Wanted& wanted) { return wanted.mode.index() == 2; };
  if (wish.any == 0 && std::ranges::none_of(wish.locks, is_counted)) return std::nullopt;
  const std::size_t needed = wish.any > 0 ? wish.any : wish.locks.size();
  for (auto at = holds_.rbegin(); at != holds_.rend(); ++at) {
    const auto& [token, hold] = *at;
    const auto encloses = [&](const Entry& e) {
      return e.session == wish.session || (is_under(wish.session, e.session) && clients_.contains(e.session));
    };
    if (std::ranges::none_of(hold.entries, encloses) &&
        std::ranges::count(clients_.at(wish.session).shown, token) == 0)
      continue;
    std::vector<Wanted> names;
    bool has_one_user = false;
    for (const auto& wanted : wish.locks) {
      const Wanted* has = find(hold.locks, wanted.name);
      if (has == nullptr) continue;
      has_one_user |= is_counted(wanted) || (wish.any > 0 && wanted.mode.index() == 0);
      const bool enough = has->mode == wanted.mode || (has->mode.index() == 0 && wanted.mode.index() == 1);
      if (enough && names.size() < needed && !is_lent(token, wish, wanted, stuck)) names.push_back(wanted);
    }
    if (hold.once || !has_one_user || names.size() < needed) continue;
    std::ranges::sort(names, {}, &Wanted::name);
    wish.locks = names;
    return std::pair(at->first, wish);
  }
  return std::nullopt;
}

std::vector<Model::Request> Model::in_turn() const {
  auto line = line_;
  std::ranges::stable_sort(line, {}, &Request::arrival);
  std::ranges::stable_sort(line, std::greater(), &Request::level);
  return line;
}

void Model::lend(const std::string& name) {
  const auto has_name = [&](const auto& one) { return find(one.second.locks, name) != nullptr; };
  if (std::ranges::none_of(holds_, has_name)) return;
  for (const auto& request : in_turn()) {
    const auto found = find(request.locks, name) != nullptr ? loan(request) : std::nullopt;
    if (!found) continue;
    drop(request);
    Reply reply = enter(found->first, found->second);
    if (auto* granted = base::get_if<Granted>(&reply)) granted->waited = true;
    answer_late(request.session, request.sequence, reply);
  }
}

Model::MaybeReply Model::reenter(SessionId id, Request wish) {
  const Request whole = wish;
  if (wish.any > 0) {
    Token first;
    std::vector<Wanted> held;
    for (const auto& wanted : wish.locks) {
      const Token token = entered(id, wanted.name);
      first = first ? first : token;
      if (token && token == first && held.size() < wish.any) held.push_back(wanted);
    }
    if (!first) return std::nullopt;
    if (held.size() < wish.any) return Refused{};
    std::sort(held.begin(), held.end(), [](auto& a, auto& b) { return a.name < b.name; });
    wish.locks = held;
  }
  std::set<Token> tokens;
  std::size_t held = 0;
  bool weak = false, upgrade = false;
  for (const auto& wanted : wish.locks) {
    const Token token = entered(id, wanted.name);
    if (!token) continue;
    const Wanted* has = find(holds_.at(token).locks, wanted.name);
    tokens.insert(token);
    ++held;
    const bool enough = has->mode == wanted.mode || (base::holds_alternative<Exclusive>(has->mode) &&
                                                     base::holds_alternative<Shared>(wanted.mode));
    weak = weak || !enough;
    upgrade = upgrade ||
              (base::holds_alternative<Shared>(has->mode) && base::holds_alternative<Exclusive>(wanted.mode));
  }
  if (held == 0) return std::nullopt;
  if (held < wish.locks.size() || tokens.size() > 1) return Refused{};
  const Token token = *tokens.begin();
  Grant& hold = holds_.at(token);
  if (hold.once) return Refused{};
  if (upgrade) return Deadlock{};
  if (weak) return Refused{};
  if (std::ranges::none_of(wish.locks, [&](const Wanted& wanted) { return is_lent(token, wish, wanted); }))
    return enter(token, wish);
  const auto other = loan(whole);
  return other ? MaybeReply(enter(other->first, other->second)) : std::nullopt;
}

Reply Model::enter(Token token, const Request& wish) {
  const SessionId id = wish.session;
  Grant& hold = holds_.at(token);
  if (hold.entries.size() >= limits_.entries_per_hold) return Refused{};
  Entry entry{id, wish.sequence, wish.detached.has_value(), wish.locks, {}, wish.detached == kNoExpiry};
  if (wish.max_hold) entry.max_end = now_ + *wish.max_hold;
  hold.entries.push_back(entry);
  hold.delay = std::max(hold.delay, wish.delay);
  if (wish.detached && !entry.endless)
    hold.detached_end = std::max(hold.detached_end.value_or(now_), now_ + *wish.detached);
  for (const auto& wanted : wish.locks)
    note(wanted.name, "re-entered", token, clients_.at(id).who, wish.note);
  Granted granted{token, lease(hold, entry), false, hold.max_end};
  if (entry.max_end) {
    granted.ends_by = hold.max_end ? std::min(*hold.max_end, *entry.max_end) : entry.max_end;
    granted.lease.end = std::min(granted.lease.end, *granted.ends_by);
  }
  granted.entries = static_cast<std::uint32_t>(hold.entries.size());
  tell_names(granted, wish);
  return granted;
}

std::set<std::string> Model::names_in_use() const {
  std::set<std::string> names;
  for (const auto& [token, hold] : holds_) {
    for (const auto& lock : hold.locks) names.insert(lock.name);
  }
  for (const auto& request : line_) {
    for (const auto& lock : request.locks) names.insert(lock.name);
  }
  for (const auto& [token, ban] : bans_) {
    for (const auto& lock : ban.locks) names.insert(lock.name);
  }
  return names;
}

Model::MaybeReply Model::pursue(Request wish, bool wait, bool barge, const Once* once) {
  const auto names = [](const Request& request) {
    std::vector<std::string> all{std::to_string(request.any)};
    for (const auto& lock : request.locks) all.push_back(lock.name);
    return all;
  };
  const auto in_use = names_in_use();
  std::size_t unknown = 0;
  for (const auto& wanted : wish.locks) {
    unknown += !in_use.contains(wanted.name);
    const auto differs = [&](const Wanted* other) {
      return other != nullptr && other->mode.index() == 2 && wanted.mode.index() == 2 &&
             other->mode != wanted.mode;
    };
    for (const auto& [token, hold] : holds_) {
      if (differs(find(hold.locks, wanted.name))) return Refused{};
    }
    for (const auto& [token, ban] : bans_) {
      if (differs(find(ban.locks, wanted.name))) return Refused{};
    }
    for (const auto& request : line_) {
      if (differs(find(request.locks, wanted.name))) return Refused{};
      const bool coalesces = request.newest && wish.newest && names(request) == names(wish);
      const bool is_related = request.session == wish.session || is_under(request.session, wish.session) ||
                              is_under(wish.session, request.session);
      if (is_related && find(request.locks, wanted.name) != nullptr && !coalesces) return Refused{};
    }
  }
  if (unknown > 0 && in_use.size() + unknown > limits_.locks) return Refused{};
  if (once != nullptr && !records_.contains(once->name) && !make_room(once->name, 0, false)) return Refused{};

  const Model as_it_was = *this;
  wish.arrival = arrivals_ + 1;
  const auto begin = [&] {
    if (once == nullptr || records_.contains(once->name)) return;
    make_room(once->name, 0, true);
    Status status;
    status.record.state = "pending";
    status.record.writer = clients_.at(wish.session).who;
    status.end = now_ + once->keep;
    status.once = *once;
    put(once->name, status, wish.session);
  };
  bool now = !rest_ && (grantable(wish) || (barge && !waits_below(wish.session) && grantable(wish, false)));
  if (!now && !wait) {
    return Held{};
  }
  std::vector<Request> superseded;
  if (wish.replaces_all) {
    for (const auto& wanted : wish.locks) {
      for (const auto& request : in_turn()) {
        if (request.any > 0 || find(request.locks, wanted.name) == nullptr) continue;
        superseded.push_back(request);
        drop(request);
      }
    }
    now = !rest_ && grantable(wish);
  } else if (wish.newest && wait && !now) {
    for (const auto& request : std::vector<Request>(line_)) {
      if (!request.newest || names(request) != names(wish)) continue;
      superseded.push_back(request);
      drop(request);
    }
    for (const auto& request : superseded) wish.arrival = std::min(wish.arrival, request.arrival);
    now = !superseded.empty() && !rest_ && grantable(wish);
  }
  if (!now) {
    if (line_.size() >= limits_.waiters) return *this = as_it_was, Refused{};
    for (const auto& wanted : wish.locks) {
      const auto waiting = std::count_if(line_.begin(), line_.end(), [&](const Request& request) {
        return find(request.locks, wanted.name) != nullptr;
      });
      if (static_cast<std::size_t>(waiting) >= limits_.waiters_per_lock) return *this = as_it_was, Refused{};
    }
  }
  const bool barges = now && barge && !waits_below(wish.session);
  // A waiter that shows a token is in a cycle from the moment when that hold gets a detached entry. This is no
  // reason to refuse it a further lock, unless it takes a place before somebody.
  const bool is_harmless = now && !wish.replaces_all && !overtakes(wish) && deadlocked(wish.session);
  line_.push_back(wish);
  if (!barges && !is_harmless && deadlocked(wish.session)) return *this = as_it_was, Deadlock{};
  ++arrivals_;
  for (const auto& request : superseded) {
    const auto& by = clients_.at(wish.session).who;
    const auto& who = clients_.at(request.session).who;
    for (const auto& lock : request.locks) {
      out_.events.push_back(RequestSuperseded{lock.name, request.session, bytes(who), by});
      note(lock.name, "superseded", {}, who, "by " + by);
    }
    answer_late(request.session, request.sequence, Superseded{by});
  }
  begin();
  if (!now) return see_to_pending(wish.locks.front().name), std::nullopt;
  line_.pop_back();
  return grant(wish, false);
}

bool Model::overtakes(const Request& wish) const {
  return std::ranges::any_of(line_, [&](const Request& other) {
    const auto is_needed = [&](const Wanted& one) { return find(other.locks, one.name) != nullptr; };
    return other.level < wish.level && std::ranges::any_of(wish.locks, is_needed);
  });
}

bool Model::waits_below(SessionId session) const {
  return std::any_of(line_.begin(), line_.end(),
                     [&](const Request& r) { return r.session == session || is_under(r.session, session); });
}
bool Model::waits(SessionId session, Sequence sequence) const {
  return std::any_of(line_.begin(), line_.end(),
                     [&](const Request& r) { return r.session == session && r.sequence == sequence; });
}

std::vector<const Model::Request*> Model::before(const Request& request) const {
  std::vector<const Request*> found;
  for (const auto& other : line_) {
    if (other.level > request.level || (other.level == request.level && other.arrival < request.arrival))
      found.push_back(&other);
  }
  return found;
}

bool Model::hindered(const Request& request, const Wanted& wanted, bool by_waiters) const {
  std::size_t users = 0;
  for (const auto& [token, ban] : bans_) {
    const Wanted* was = find(ban.locks, wanted.name);
    users += was != nullptr;
    if (was != nullptr && clash(was->mode, wanted.mode)) return true;
  }
  const auto meets = [&](const Wanted* other) {
    users += other != nullptr;
    return other != nullptr && clash(other->mode, wanted.mode);
  };
  for (const auto& [token, hold] : holds_) {
    if (meets(find(hold.locks, wanted.name))) return true;
  }
  if (by_waiters) {
    for (const auto* other : before(request)) {
      if (meets(find(other->locks, wanted.name))) return true;
    }
  }
  const auto* counted = base::get_if<Counted>(&wanted.mode);
  return counted != nullptr && users >= counted->limit;
}

bool Model::grantable(const Request& request, bool by_waiters) const {
  const auto free = std::count_if(request.locks.begin(), request.locks.end(), [&](const Wanted& wanted) {
    return !hindered(request, wanted, by_waiters);
  });
  return static_cast<std::size_t>(free) >= (request.any > 0 ? request.any : request.locks.size());
}

std::vector<Wanted> Model::chosen(const Request& request) const {
  std::vector<Wanted> names;
  const bool barges = !grantable(request);
  for (const auto& wanted : request.locks) {
    if (names.size() < request.any && !hindered(request, wanted, !barges)) names.push_back(wanted);
  }
  std::sort(names.begin(), names.end(), [](auto& a, auto& b) { return a.name < b.name; });
  return names;
}

std::uint32_t Model::free_slot(const std::string& name) const {
  std::set<std::uint32_t> taken;
  for (const auto& [whose, slot] : slots_) {
    const auto& [token, of] = whose;
    const auto hold = holds_.find(token);
    const auto ban = bans_.find(token);
    const bool stands = (hold != holds_.end() && find(hold->second.locks, name) != nullptr) ||
                        (ban != bans_.end() && find(ban->second.locks, name) != nullptr);
    if (of == name && stands) taken.insert(slot);
  }
  std::uint32_t slot = 0;
  while (taken.contains(slot)) ++slot;
  return slot;
}

void Model::tell_names(Granted& granted, const Request& request) const {
  for (const auto& lock : request.locks) {
    if (request.any > 0) granted.names.push_back(lock.name);
    const auto slot = slots_.find({granted.token, lock.name});
    if (slot != slots_.end()) granted.slots[lock.name] = slot->second;
  }
}

bool Model::somebody_waits_in_vain() const {
  return !rest_ && std::any_of(line_.begin(), line_.end(), [&](const Request& r) { return grantable(r); });
}

// Whether it, or anybody who runs under it, is among those who wait for ever.
bool Model::is_stuck(SessionId party, const std::set<std::uint64_t>& stuck) const {
  return std::any_of(line_.begin(), line_.end(), [&](const Request& r) {
    return stuck.contains(r.arrival) && (r.session == party || is_under(r.session, party));
  });
}

// Whom among the stuck it waits for.
std::set<SessionId> Model::hindering(const Request& request, const std::set<std::uint64_t>& stuck) const {
  std::set<SessionId> all_names;
  std::size_t left = request.locks.size();
  for (const auto& wanted : request.locks) {
    std::set<SessionId> all;
    std::set<SessionId> of_permits;
    std::size_t permits = 0;
    const auto look = [&](const std::set<SessionId>& parties, const std::vector<Wanted>& locks) {
      const Wanted* has = find(locks, wanted.name);
      std::set<SessionId> found;
      for (const auto party : parties) {
        if (is_stuck(party, stuck)) found.insert(party);
      }
      if (has == nullptr || found.empty()) return;
      permits += !clash(has->mode, wanted.mode);
      (clash(has->mode, wanted.mode) ? all : of_permits).merge(found);
    };
    for (const auto& [token, hold] : holds_) {
      std::set<SessionId> parties;
      for (const auto& entry : hold.entries) parties.insert(entry.session);
      for (const auto& [id, client] : clients_) {
        const bool shows = std::count(client.shown.begin(), client.shown.end(), token) > 0;
        if (shows && is_detached(hold)) parties.insert(id);
      }
      look(parties, hold.locks);
    }
    for (const auto* other : before(request)) look({other->session}, other->locks);
    const auto* counted = base::get_if<Counted>(&wanted.mode);
    if (counted != nullptr && permits >= counted->limit) all.merge(of_permits);
    left -= !all.empty();
    all_names.merge(all);
  }
  // Of a pool others may do.
  if (request.any > 0 && left >= request.any) return {};
  return all_names;
}

bool Model::deadlocked(SessionId session) const {
  std::set<std::uint64_t> stuck;
  for (const auto& request : line_) stuck.insert(request.arrival);
  for (bool changed = true; changed;) {
    std::set<std::uint64_t> still;
    for (const auto& request : line_) {
      if (stuck.contains(request.arrival) && !hindering(request, stuck).empty() && !loan(request, &stuck))
        still.insert(request.arrival);
    }
    changed = still != stuck;
    stuck = still;
  }
  std::set<SessionId> reached;
  for (bool changed = true; changed;) {
    changed = false;
    for (const auto& request : line_) {
      const auto is_of = [&](SessionId party) {
        return request.session == party || is_under(request.session, party);
      };
      if (!stuck.contains(request.arrival)) continue;
      if (!is_of(session) && std::none_of(reached.begin(), reached.end(), is_of)) continue;
      for (const auto next : hindering(request, stuck)) changed = reached.insert(next).second || changed;
    }
  }
  return std::any_of(reached.begin(), reached.end(),
                     [&](SessionId party) { return party == session || is_under(session, party); });
}

void Model::settle() {
  while (!freed_.empty() || !returned_.empty()) {
    for (const auto& name : std::exchange(returned_, {})) lend(name);
    settle(std::exchange(freed_, {}));
  }
}

void Model::settle(const std::set<std::string>& names) {
  for (const auto& name : names) {
    while (!rest_) {
      std::vector<Request> line;
      for (const auto& request : line_) {
        // A pool's request is served in the line of a name that it can have.
        const auto* wanted = find(request.locks, name);
        if (wanted != nullptr && !hindered(request, *wanted, true) && grantable(request))
          line.push_back(request);
      }
      if (line.empty()) break;
      const Request first =
          *std::min_element(line.begin(), line.end(), [](const Request& a, const Request& b) {
            return a.level != b.level ? a.level > b.level : a.arrival < b.arrival;
          });
      std::erase_if(line_, [&](const Request& r) { return r.arrival == first.arrival; });
      answer_late(first.session, first.sequence, grant(first, true));
      // It leaves the line of those that it does not get.
      for (const auto& lock : first.locks) {
        if (first.any > 0) freed_.insert(lock.name);
      }
    }
    lose_if_abandoned(name);
  }
}

Granted Model::grant(Request request, bool waited) {
  if (request.any > 0) request.locks = chosen(request);
  const Token token(++tokens_);
  const Client& client = clients_.at(request.session);
  Grant hold{client.who,
             request.note,
             now_,
             request.locks,
             {{request.session, request.sequence, request.detached.has_value(), request.locks, {}}},
             {},
             {},
             request.delay,
             request.once,
             {}};
  hold.entries.back().endless = request.detached == kNoExpiry;
  if (request.detached && request.detached != kNoExpiry) hold.detached_end = now_ + *request.detached;
  if (request.max_hold) hold.max_end = now_ + *request.max_hold;
  Granted granted{token, lease(hold, hold.entries.back()), waited, hold.max_end};
  if (request.once) {
    Status status = records_.at(request.locks.front().name);
    status.record.state = "running";
    status.record.code.reset();
    status.record.writer = client.who;
    status.record.token = status.attempt_token = token;
    granted.attempt = static_cast<std::uint32_t>(++status.record.attempt);
    granted.is_late = client.end < now_ + client.ttl / 2;
    status.end.reset();
    status.begun = now_;
    put(request.locks.front().name, status, request.session);
  }
  for (const auto& lock : request.locks) {
    if (base::holds_alternative<Counted>(lock.mode)) slots_[{token, lock.name}] = free_slot(lock.name);
  }
  tell_names(granted, request);
  holds_[token] = hold;
  for (const auto& lock : request.locks) {
    out_.events.push_back(
        LockGranted{lock.name, token, request.session, bytes(client.who), granted.attempt, request.note});
    note(lock.name, "granted", token, client.who, request.note);
  }
  return granted;
}

}  // namespace lock
