#include <algorithm>

#include "brute_force_object.hpp"

namespace check::test {

namespace {

using Objects = std::vector<Object>;

// Who asked.

bool goes_on_as(const History& history, std::uint64_t client, std::uint64_t other) {
  const Operation* last = nullptr;
  const Operation* first = nullptr;
  for (const auto& o : history) {
    if (holds_alternative<Expire>(o.op)) continue;
    if (o.client == client && (!last || o.start >= last->start)) last = &o;
    if (o.client == other && (!first || o.start < first->start)) first = &o;
  }
  return last && first && !last->end && last->start <= first->start;
}
bool is_one(const History& history, const Operation& a, const Operation& b) {
  if (a.asker && b.asker) return a.asker->session == b.asker->session;
  return a.client == b.client || goes_on_as(history, a.client, b.client) ||
         goes_on_as(history, b.client, a.client);
}
bool is_certainly_one(const Operation& a, const Operation& b) {
  return a.asker && b.asker ? a.asker->session == b.asker->session : a.client == b.client;
}
bool is_below(const Operation& a, const Operation& b) {
  return a.asker && b.asker && std::ranges::count(a.asker->under, b.asker->session) > 0;
}
bool is_early(const Operation& o) {
  return !o.asker || o.asker->level < 2;
}
bool is_detached(const Operation& grant) {
  return get<Acquire>(grant.op).detached_ms.has_value();
}
std::uint64_t root(const Asker& asker) {
  return asker.under.empty() ? asker.session : asker.under[0];
}
bool lets_in(const Object& s, const Holder& holder, const Operation& o) {
  return std::ranges::any_of(holder.parts, [&](const Part& part) {
    if (part.gone) return false;
    if (is_one(*s.history, o, *part.grant) || is_below(o, *part.grant)) return true;
    if (!o.asker) return false;
    if (is_detached(*part.grant) && std::ranges::count(o.asker->shown, holder.token) > 0) return true;
    return is_early(o) && part.grant->asker && root(*o.asker) == root(*part.grant->asker);
  });
}

// What holds are like.

const Acquire& wish(const Part& part) {
  return get<Acquire>(part.grant->op);
}
bool stands(const Part& part) {
  return !part.gone;
}
Holder* find(Object& s, Token token, Stands how = Stands::live) {
  const auto at =
      std::ranges::find_if(s.holders, [&](const Holder& h) { return h.token == token && h.stands == how; });
  return at == s.holders.end() ? nullptr : &*at;
}
void remove(Object& s, Token token) {
  std::erase_if(s.holders, [&](const Holder& holder) { return holder.token == token; });
}
void fit(Holder& holder) {
  if (holder.stands != Stands::live || holder.mode == Mode::counted) return;
  const bool writes = std::ranges::any_of(holder.parts, [](const Part& part) {
    return stands(part) && !part.weakened && wish(part).mode == Mode::exclusive;
  });
  holder.mode = writes ? Mode::exclusive : Mode::shared;
  const bool early = std::ranges::any_of(
      holder.parts, [](const Part& part) { return stands(part) && is_early(*part.grant); });
  if (!early && !holder.some_ended) holder.kept = holder.mode;
}
bool covers(const Holder& holder, const Acquire& op) {
  if (holder.kept == Mode::exclusive) return op.mode != Mode::counted;
  return holder.kept == op.mode && (op.mode != Mode::counted || holder.limit == op.limit);
}
bool goes_beside(Mode held, std::uint64_t limit, const Acquire& op) {
  return op.mode != Mode::exclusive && held == op.mode && (op.mode != Mode::counted || limit == op.limit);
}
bool grantable(const Object& s, const Acquire& op) {
  for (const auto& holder : s.holders) {
    if (!goes_beside(holder.mode, holder.limit, op)) return false;
  }
  return op.mode != Mode::counted || s.holders.size() < op.limit;
}

// When what ends by itself may do so.

std::optional<std::int64_t> over_from(const History& history, const Operation& grant, Token token,
                                      std::optional<std::int64_t>* closed = nullptr) {
  if (!grant.ret) return grant.start;
  const auto entered = [&](std::uint64_t client) {
    return std::ranges::any_of(history, [&](const Operation& o) {
      return o.client == client && as<Granted>(o) && as<Granted>(o)->token == token;
    });
  };
  std::optional<std::int64_t> from;
  // One of several entries has an end of its own.
  const auto may_end_after = [&](std::uint64_t ms) {
    const auto end = grant.start + static_cast<std::int64_t>(ms) * 999'000;
    from = std::min(from.value_or(end), end);
  };
  const auto& asked = get<Acquire>(grant.op);
  for (const auto& o : history) {
    if (&o == &grant || o.client != grant.client || !as<Granted>(o) || as<Granted>(o)->token != token)
      continue;
    if (asked.detached_ms) may_end_after(*asked.detached_ms);
    if (asked.max_hold_ms > 0) may_end_after(asked.max_hold_ms);
  }
  for (const auto& o : history) {
    const auto* expire = get_if<Expire>(&o.op);
    if (!expire || expire->token != token) continue;
    const bool his = o.client == grant.client && o.start >= grant.start;
    if (!his && entered(o.client)) continue;
    from = std::min(from.value_or(o.start), o.start);
    if (closed && expire->closed) *closed = std::min(closed->value_or(o.start), o.start);
  }
  return from;
}

// Asking, and giving back.

bool may_be_kept_waiting(const Object& s, const Operation& o) {
  const auto& op = get<Acquire>(o.op);
  return std::ranges::any_of(*s.history, [&](const Operation& other) {
    const auto* wanted = get_if<Acquire>(&other.op);
    if (!wanted || !wanted->wait || wanted->level < op.level) return false;
    if (wanted->mode == Mode::shared && op.mode == Mode::shared) return false;
    return other.start <= *o.end && (!other.end || *other.end >= o.start);
  });
}

// A block that began at level 1 excludes every mode, also after the level has risen.
bool blocks_every_mode(const Holder& holder, const Operation& o) {
  if (holder.stands == Stands::live) return false;
  if (is_early(o) || holder.broken_early) return true;
  return holder.stands == Stands::until_delay &&
         std::ranges::all_of(holder.parts, [](const Part& part) { return is_early(*part.grant); });
}

Objects refuse(const Object& s, const Operation& o, const Acquire& op) {
  bool busy = op.mode == Mode::counted && s.holders.size() >= op.limit;
  for (const auto& holder : s.holders) {
    const bool holds = std::ranges::any_of(holder.parts, [&](const Part& part) {
      return stands(part) && part.grant->ret && is_certainly_one(o, *part.grant);
    });
    if (holder.stands == Stands::live && holds) return {};
    busy |= !goes_beside(holder.kept, holder.limit, op) || blocks_every_mode(holder, o);
  }
  return busy || (!s.holders.empty() && may_be_kept_waiting(s, o)) ? Objects{s} : Objects{};
}

void enter(Holder& holder, const Operation& o, const Acquire& op) {
  if (!is_early(o) && o.ret) holder.delay_ms = std::max(holder.delay_ms, op.lock_delay_ms);
  holder.parts.push_back({.grant = &o, .delay_ms = o.ret ? holder.delay_ms : 0});
  for (auto& part : holder.parts) {
    if (is_early(o) || is_early(*part.grant)) part.delay_ms = 0;
  }
  holder.entered_again = true;
  holder.may_owe |= op.lock_delay_ms > 0;
  fit(holder);
}

Objects acquire(Object s, const Operation& o) {
  const auto& op = get<Acquire>(o.op);
  if (const auto* refused = as<NotGranted>(o))
    return op.wait || refused->refused ? Objects{s} : refuse(s, o, op);
  Objects all;
  const auto* granted = as<Granted>(o);
  for (std::size_t i = 0; (!granted || granted->entries() > 1) && i < s.holders.size(); ++i) {
    const auto& holder = s.holders[i];
    if (holder.stands != Stands::live || !covers(holder, op) || !lets_in(s, holder, o)) continue;
    const auto count = static_cast<std::uint64_t>(std::ranges::count_if(holder.parts, stands));
    if (granted && (holder.token != granted->token || count + 1 != granted->entries())) continue;
    Object next = s;
    enter(next.holders[i], o, op);
    all.push_back(next);
  }
  if ((granted && granted->entries() > 1) || !grantable(s, op)) return all;
  for (Token token = s.token + 1; token <= number_max; ++token) {
    if (granted && granted->token != token) continue;
    Object next = s;
    next.token = token;
    Holder holder{token, Stands::live, op.mode, op.mode, op.mode == Mode::counted ? op.limit : 1};
    holder.delay_ms = o.ret ? op.lock_delay_ms : 0;
    holder.may_owe = op.lock_delay_ms > 0;
    holder.parts = {{.grant = &o, .delay_ms = holder.delay_ms}};
    next.holders.push_back(holder);
    all.push_back(next);
  }
  return all;
}

// One way to give these back.
Object without(Object s, const Operation& o, Token token, const std::vector<bool>& meant) {
  auto& holder = *std::ranges::find(s.holders, token, &Holder::token);
  bool owes = holder.some_ended;
  std::vector<Part> left;
  const auto several = std::ranges::count(meant, true) > 1;
  for (std::size_t i = 0; i < holder.parts.size(); ++i) {
    auto part = holder.parts[i];
    if (!meant[i]) {
      left.push_back(part);
      continue;
    }
    // Another of his may have ended by itself just before.
    owes |= several && part.over;
    part.gone = true;
    if (!is_one(*s.history, o, *part.grant)) left.push_back(part);
  }
  holder.parts = left;
  if (std::ranges::any_of(left, stands)) {
    fit(holder);
  } else if (owes && holder.may_owe) {
    holder.stands = Stands::perhaps;
    holder.parts.clear();
  } else {
    remove(s, token);
  }
  return s;
}

using Meant = std::vector<std::vector<bool>>;

// All of his, one that is detached, or one that he runs under where he has none.
Meant meant(const Object& s, const Operation& o, const Holder& holder) {
  Meant all;
  const auto count = holder.parts.size();
  std::vector<bool> own(count);
  bool has_own = false;
  bool his_stand = false;
  for (std::size_t i = 0; i < count; ++i) {
    own[i] = stands(holder.parts[i]) && is_one(*s.history, o, *holder.parts[i].grant);
    has_own = has_own || own[i];
    his_stand |= own[i] && !holder.parts[i].over;
  }
  if (has_own) all.push_back(own);
  for (std::size_t i = 0; i < count; ++i) {
    const auto& grant = *holder.parts[i].grant;
    if (!stands(holder.parts[i]) || (!is_detached(grant) && (his_stand || !is_below(o, grant)))) continue;
    std::vector<bool> one(count);
    one[i] = true;
    all.push_back(one);
  }
  return all;
}

bool has_part(const Holder& holder, const Operation& o) {
  return std::ranges::any_of(holder.parts, [&](const Part& part) {
    return stands(part) && !part.over && is_certainly_one(o, *part.grant);
  });
}

Objects release(const Object& s, const Operation& o, Token token) {
  Object now = s;
  const auto* live = find(now, token);
  const auto* broken = find(now, token, Stands::until_confirmed);
  const auto* stood = as<Stood>(o);
  if (stood && !stood->yes) return live || (broken && has_part(*broken, o)) ? Objects{} : Objects{s};
  const auto* holder = live ? live : broken;
  if (!holder) return {};
  Objects all;
  for (const auto& parts : meant(s, o, *holder)) all.push_back(without(s, o, token, parts));
  if (is_early(o) || holder->broken_early) {
    remove(now, token);
    all.push_back(now);
  }
  return all;
}

Objects leave(const Object& s, const Operation& o, Token token) {
  Object now = s;
  const auto* live = find(now, token);
  const auto* broken = find(now, token, Stands::until_confirmed);
  const auto* stood = as<Stood>(o);
  const bool yes = !stood || stood->yes;
  const bool no = !stood || !stood->yes;
  const auto* holder = live ? live : broken;
  Objects all;
  for (std::size_t i = 0; holder && i < holder->parts.size(); ++i) {
    const auto& part = holder->parts[i];
    if (!is_one(*s.history, o, *part.grant)) continue;
    std::vector<bool> one(holder->parts.size());
    one[i] = true;
    // The leave of a detached entry does not confirm a break.
    const bool stays = !live && is_detached(*part.grant);
    if (stands(part) && (live ? yes : no)) all.push_back(stays ? s : without(s, o, token, one));
    if (part.gone && stood && no) {
      Object told = s;
      auto& parts = find(told, token, holder->stands)->parts;
      parts.erase(parts.begin() + static_cast<std::ptrdiff_t>(i));
      all.push_back(told);
    }
  }
  if (stood && no && !live && (!broken || is_early(o) || broken->broken_early || !has_part(*broken, o)))
    all.push_back(s);
  return all;
}

Objects downgrade(const Object& s, const Operation& o, Token token) {
  Object now = s;
  auto* live = find(now, token);
  if (as<Stood>(o) && !as<Stood>(o)->yes) return live ? Objects{} : Objects{s};
  if (!live || live->mode == Mode::counted) return {};
  Objects all;
  for (const auto& parts : meant(s, o, *live)) {
    Object next = s;
    auto& weaker = *find(next, token);
    for (std::size_t i = 0; i < parts.size(); ++i)
      weaker.parts[i].weakened = weaker.parts[i].weakened || parts[i];
    fit(weaker);
    all.push_back(next);
  }
  if (!is_early(o)) return all;
  for (auto& part : live->parts) part.weakened = true;
  live->mode = live->kept = Mode::shared;
  all.push_back(now);
  return all;
}

Objects break_hold(Object s, const Operation& o, const Break& op) {
  auto* live = find(s, op.token);
  if (as<Stood>(o) && !as<Stood>(o)->yes) return live ? Objects{} : Objects{s};
  if (!live && !(op.now && find(s, op.token, Stands::until_confirmed))) return {};
  if (op.now) {
    remove(s, op.token);
    return {s};
  }
  live->stands = Stands::until_confirmed;
  live->broken_early = is_early(o);
  for (auto& part : live->parts) part.delay_ms = is_early(o) ? 0 : part.delay_ms;
  if (is_early(o)) live->free_from = any_time;
  return {s};
}

Objects ask(Object s, const Operation& o, Token token) {
  auto* live = find(s, token);
  if (!as<Stood>(o)) return {s};
  if (as<Stood>(o)->yes != (live != nullptr)) return {};
  if (live) live->alive = std::max(live->alive.value_or(o.start), o.start);
  return {s};
}

// The record.

Objects status_set(Object s, const Operation& o, const StatusSet& op) {
  const Revision now = s.record ? s.revision : 0;
  auto* holder = op.token ? find(s, *op.token) : nullptr;
  const bool stale = op.token && !holder;
  const bool differs = op.if_revision && *op.if_revision != now;
  if (as<StaleToken>(o)) return stale ? Objects{s} : Objects{};
  if (const auto* ret = as<RevisionDiffers>(o)) return differs && ret->actual == now ? Objects{s} : Objects{};
  if (stale || differs) return {};
  s.record = &o;
  if (const auto* ret = as<StatusWritten>(o)) {
    if (ret->revision <= s.revision) return {};
    if (holder) holder->alive = std::max(holder->alive.value_or(o.start), o.start);
    s.revision = ret->revision;
    return {s};
  }
  Objects all;
  for (Revision revision = s.revision + 1; revision <= number_max; ++revision) {
    s.revision = revision;
    all.push_back(s);
  }
  return all;
}

Objects status_clear(Object s, const Operation& o, const StatusClear& op) {
  const Revision now = s.record ? s.revision : 0;
  const bool differs = op.if_revision && *op.if_revision != now;
  if (const auto* ret = as<RevisionDiffers>(o)) return differs && ret->actual == now ? Objects{s} : Objects{};
  if (as<Cleared>(o) && !as<Cleared>(o)->existed) return s.record ? Objects{} : Objects{s};
  if (!s.record || differs) return {};
  s.record = nullptr;
  return {s};
}

Objects status_get(Object s, const Operation& o, const StatusSeen& seen) {
  std::vector<Token> live;
  for (auto& holder : s.holders) {
    if (holder.stands != Stands::live) continue;
    live.push_back(holder.token);
    holder.alive = std::max(holder.alive.value_or(o.start), o.start);
  }
  if (seen.holders != live || seen.record.has_value() != (s.record != nullptr)) return {};
  if (s.record) {
    const auto& set = get<StatusSet>(s.record->op);
    if (seen.record != RecordSeen{set.state, set.code, set.value, s.revision, set.token}) return {};
  }
  return {s};
}

// For its lock delay, which there is none of where its client closed its session.
std::int64_t owed_until(const Part& part, std::int64_t end, std::optional<std::int64_t> closed) {
  if (part.delay_ms == 0) return any_time;
  const auto until = end + static_cast<std::int64_t>(part.delay_ms) * 999'000;
  return std::min(until, closed.value_or(until));
}

// A part ends by itself; with the last one the hold does.
std::optional<Ending> part_ends(const Object& s, const History& history, std::size_t i, std::size_t j) {
  Object next = s;
  auto& holder = next.holders[i];
  const Part part = holder.parts[j];
  std::optional<std::int64_t> closed;
  const auto from = over_from(history, *part.grant, holder.token, &closed);
  if (!from || part.gone || part.over) return std::nullopt;
  if (holder.stands == Stands::until_confirmed) {
    holder.parts[j].over = true;
    return Ending{next, *from};
  }
  holder.some_ended |= holder.may_owe;
  holder.free_from = std::max(holder.free_from, owed_until(part, *from, closed));
  holder.parts[j].gone = true;
  if (std::ranges::any_of(holder.parts, stands)) {
    fit(holder);
    return Ending{next, *from};
  }
  if (!holder.may_owe) {
    remove(next, holder.token);
    return Ending{next, *from};
  }
  holder.stands = Stands::until_delay;
  if (holder.alive && !holder.entered_again)
    holder.free_from = std::max(holder.free_from, owed_until(part, *holder.alive, closed));
  return Ending{next, *from};
}

// From when on the names of a broken hold are free though nobody confirmed.
std::optional<std::int64_t> unblocked_from(const Holder& holder, const History& history) {
  auto from = holder.free_from;
  for (const auto& part : holder.parts) {
    if (part.gone) continue;
    std::optional<std::int64_t> closed;
    const auto over = over_from(history, *part.grant, holder.token, &closed);
    if (!over) return std::nullopt;
    from = std::max({from, *over, owed_until(part, *over, closed)});
  }
  return from;
}

}  // namespace

std::vector<Object> apply_lock(Object s, const Operation& o) {
  if (holds_alternative<Acquire>(o.op)) return acquire(s, o);
  if (const auto* op = get_if<Release>(&o.op)) return release(s, o, op->token);
  if (const auto* op = get_if<Renew>(&o.op)) return ask(s, o, op->token);
  if (const auto* op = get_if<CheckHold>(&o.op)) return ask(s, o, op->token);
  if (const auto* op = get_if<Leave>(&o.op)) return leave(s, o, op->token);
  if (const auto* op = get_if<Downgrade>(&o.op)) return downgrade(s, o, op->token);
  if (const auto* op = get_if<Break>(&o.op)) return break_hold(s, o, *op);
  if (const auto* op = get_if<StatusSet>(&o.op)) return status_set(s, o, *op);
  if (const auto* op = get_if<StatusClear>(&o.op)) return status_clear(s, o, *op);
  return o.ret ? status_get(s, o, *as<StatusSeen>(o)) : std::vector{s};
}

std::vector<Ending> drift_lock(const Object& s, const History& history) {
  std::vector<Ending> all;
  for (std::size_t i = 0; i < s.holders.size(); ++i) {
    const auto& holder = s.holders[i];
    Object gone = s;
    gone.holders.erase(gone.holders.begin() + static_cast<std::ptrdiff_t>(i));
    if (holder.stands == Stands::perhaps || holder.stands == Stands::until_delay)
      all.push_back({gone, holder.free_from});
    if (holder.stands == Stands::until_confirmed) {
      if (const auto from = unblocked_from(holder, history)) all.push_back({gone, *from});
    }
    if (holder.stands != Stands::live && holder.stands != Stands::until_confirmed) continue;
    for (std::size_t j = 0; j < holder.parts.size(); ++j) {
      if (const auto ending = part_ends(s, history, i, j)) all.push_back(*ending);
    }
  }
  if (s.record) {
    Object gone = s;
    gone.record = nullptr;
    const auto ttl_ms = static_cast<std::int64_t>(get<StatusSet>(s.record->op).ttl_ms);
    all.push_back({gone, s.record->start + ttl_ms * 999'000});
  }
  return all;
}

}  // namespace check::test
