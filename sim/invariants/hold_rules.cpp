#include "sim/invariants/hold_rules.hpp"

#include <algorithm>
#include <limits>
#include <vector>

#include "sim/invariants/permission_rules.hpp"

namespace check {

namespace {

using lock::Hold;
using lock::HoldEntry;
using lock::LogTime;
using lock::Token;
using Wrong = std::optional<std::string>;

template <class Rows, class Key>
auto row_of(const Rows& rows, const Key& key) {
  const auto at = rows.find(key);
  return at == rows.end() ? nullptr : &at->second;
}

std::string describe(const char* rule, Token token, const char* what) {
  return std::string(rule) + ": the hold with token " + std::to_string(token.value) + " " + what;
}

const HoldEntry* find_entry(const Hold* hold, lock::SessionId session, lock::Sequence acquire) {
  if (hold == nullptr) return nullptr;
  const auto at = std::ranges::find_if(hold->entries, [&](const HoldEntry& entry) {
    return entry.session == session && entry.acquire == acquire;
  });
  return at == hold->entries.end() ? nullptr : &*at;
}

std::optional<LogTime> after(LogTime now, const std::optional<lock::Millis>& time) {
  return time ? std::optional(now + *time) : std::nullopt;
}

// Returns the operation of the step if it has this type and names the token.
template <class Operation>
const Operation* executed_on(const Transition& step, Token token) {
  const auto* operation = step.executed<Operation>();
  return operation != nullptr && operation->token == token ? operation : nullptr;
}

enum class Ending { none, clean, unclean };

// Returns how the entry must end in this step, whatever a client requests.
Ending due_ending(const Transition& step, const Hold& hold, const HoldEntry& entry) {
  const auto is_due = [&](const std::optional<LogTime>& end) {
    return step.command == nullptr && end && *end <= step.after.stamp();
  };
  if (is_due(hold.max_end) || is_due(entry.max_end) ||
      (entry.detached && !entry.is_endless && is_due(hold.detached_end)))
    return Ending::unclean;
  for (const auto& event : step.applied.events) {
    const auto* ended = base::get_if<lock::SessionEnded>(&event);
    if (ended == nullptr || ended->session != entry.session) continue;
    if (ended->expired) return !entry.detached || entry.is_provisional ? Ending::unclean : Ending::none;
    return entry.detached ? Ending::none : Ending::clean;
  }
  return Ending::none;
}

// Returns whether a Release of another session's entry may give this one its second mark. The mark `newest`
// cannot skip a newer detached entry.
bool may_complete_marks(const lock::Release& release, const Hold& hold, const HoldEntry& entry) {
  using lock::ReleaseMark;
  const auto lacks = [&](ReleaseMark mark) {
    return [&release, mark](const HoldEntry& one) {
      return one.detached && !one.terms.is_pinned && one.has_name(release.name) && one.mark != mark;
    };
  };
  const auto is_newest_without = [&](ReleaseMark mark) {
    return std::none_of(entry.detached ? &entry + 1 : hold.entries.data(),
                        hold.entries.data() + hold.entries.size(), lacks(mark));
  };
  if (entry.terms.is_pinned) return false;
  const bool is_inferred = release.entry ? *release.entry == lock::DetachedEntry{entry.session, entry.acquire}
                                         : is_newest_without(ReleaseMark::inferred);
  return (entry.mark == ReleaseMark::newest || is_newest_without(ReleaseMark::newest)) &&
         (entry.mark == ReleaseMark::inferred || (is_inferred && !release.is_surplus));
}

// A Release ends the entry that it names, or else the entries of its own session, or one entry of another.
// Most releases for another session only set marks.
bool may_end_on_request(const Transition& step, Token token, const Hold& hold, const HoldEntry& entry,
                        std::size_t ended) {
  if (executed_on<lock::Break>(step, token) || executed_on<lock::FinishOnce>(step, token)) return true;
  const bool is_own = step.request() != nullptr && step.request()->session == entry.session;
  if (const auto* release = executed_on<lock::Release>(step, token)) {
    const bool has_own = std::ranges::any_of(hold.entries, [&](const HoldEntry& one) {
      return one.session == step.request()->session && one.has_name(release->name);
    });
    if (!has_own && (release->sets_marks || !release->entry))
      return may_complete_marks(*release, hold, entry);
    if (!release->entry) return is_own || ended == 1;
    return *release->entry == lock::DetachedEntry{entry.session, entry.acquire};
  }
  const auto* leave = step.executed<lock::Leave>();
  return leave != nullptr && is_own && leave->acquire == entry.acquire;
}

// Returns whether the request of the step says that the work under this entry was canceled or stopped.
bool is_reported_as_stopped(const Transition& step, Token token, const HoldEntry& entry) {
  if (step.before.level() < base::kLevelSeventh) return false;
  if (const auto* release = executed_on<lock::Release>(step, token)) {
    return release->was_stopped && !release->sets_marks &&
           release->entry == lock::DetachedEntry{entry.session, entry.acquire};
  }
  const auto* leave = step.executed<lock::Leave>();
  return leave != nullptr && leave->was_stopped && step.request()->session == entry.session &&
         leave->acquire == entry.acquire;
}

// Returns the time before which the hold keeps its names from others, even if all its entries are released.
LogTime delayed_until(const lock::Machine& machine, Token token) {
  if (const auto* hold = row_of(machine.holds(), token)) return hold->owed_until.value_or(LogTime());
  const auto* block = row_of(machine.blocks(), token);
  if (block == nullptr) return {};
  return block->confirmable ? block->owed_until.value_or(LogTime()) : block->until;
}

Wrong judge_lock_delay(const Transition& step, Token token, LogTime expected) {
  const auto* broken = executed_on<lock::Break>(step, token);
  if (broken != nullptr && broken->now) return std::nullopt;
  const LogTime now = step.after.stamp();
  const LogTime actual = std::max(now, delayed_until(step.after, token));
  if (actual == std::max(now, expected)) return std::nullopt;
  return describe("wrong_lock_delay", token,
                  actual < expected ? "is delayed too little" : "is delayed too much");
}

// A broken hold blocks its names for as long as any entry may still be relied on.
Wrong judge_break(const Transition& step, Token token, const Hold& hold) {
  const auto* broken = executed_on<lock::Break>(step, token);
  if (broken == nullptr || broken->now || !step.reply<lock::Broken>()) return std::nullopt;
  const auto* block = row_of(step.after.blocks(), token);
  for (const HoldEntry& entry : hold.entries) {
    LogTime end = entry.is_endless ? step.after.stamp() + lock::kNoExpiry
                  : entry.detached ? *hold.detached_end
                                   : step.before.sessions().at(entry.session).end;
    end = std::min({end, entry.max_end.value_or(end), hold.max_end.value_or(end)});
    if (block == nullptr || block->until < end)
      return describe("break_too_short", token, "is broken, and blocks its names for less than its lease");
  }
  return std::nullopt;
}

const lock::Waiting* find_waiter(const lock::Machine& machine, const lock::Answer& answer) {
  const auto* session = row_of(machine.sessions(), answer.session);
  return session == nullptr ? nullptr : row_of(session->waiting, answer.sequence);
}

// A request without expiry gets a lowered `ttl_max`, and at level 6 a raised one too.
std::optional<lock::Millis> lease_due(const Transition& step, const lock::Acquire& request) {
  const auto limit = step.before.limits().ttl_max;
  const auto usual = std::chrono::hours(24);
  const bool is_limited = limit < usual || (limit > usual && step.before.level() < base::kLevelSeventh);
  return request.detached == lock::kNoExpiry && is_limited ? limit : request.detached;
}

// An entry without expiry does not extend the lease that the others share.
std::optional<lock::Millis> unless_endless(std::optional<lock::Millis> lease) {
  return lease == lock::kNoExpiry ? std::nullopt : lease;
}

// Returns the requested lease if the answer grants an entry of this hold. A request of an owner can answer
// that owner's waiters, also with an entry of another hold.
std::optional<lock::Millis> lease_granted(const Transition& step, const lock::Answer& answer, Token token) {
  const auto* granted = base::get_if<lock::Granted>(&answer.reply);
  if (granted == nullptr || granted->token != token) return std::nullopt;
  if (const auto* waiting = find_waiter(step.before, answer)) return unless_endless(waiting->detached);
  const auto* request = step.executed<lock::Acquire>();
  return request != nullptr ? unless_endless(lease_due(step, *request)) : std::nullopt;
}

// An owner has one entry for a name, and does not wait for it. A change of a pool can add any name to a
// waiter.
Wrong judge_owners(const Transition& step) {
  const auto& state = step.after.state();
  for (const auto& [token, hold] : step.after.holds()) {
    for (const HoldEntry& entry : hold.entries) {
      for (const auto& wanted : hold.locks) {
        if (entry.terms.owner.size() == 0 || !entry.has_name(wanted.name)) continue;
        const auto is_same = [&](const HoldEntry& other) {
          return other.terms.owner == entry.terms.owner && other.has_name(wanted.name);
        };
        const lock::LockState& lock = *state.locks.find(wanted.name);
        std::ptrdiff_t count = 0;
        for (const auto& holding : lock.holders) {
          const Hold& other = step.after.holds().at(holding.token);
          if (other.by == hold.by) count += std::ranges::count_if(other.entries, is_same);
        }
        for (const auto& waiter : lock.queue) {
          const auto& request = state.sessions.request_of(waiter);
          if (request.terms.owner == entry.terms.owner && request.pool() == nullptr &&
              state.sessions.at(waiter.session).by == hold.by)
            ++count;
        }
        if (count > 1)
          return describe("owner_doubled", token, "has an owner that holds or awaits the name a second time");
      }
    }
  }
  return std::nullopt;
}

Wrong judge_lease(const Transition& step, Token token, const Hold& hold, const Hold& kept) {
  if (kept.max_end != hold.max_end || kept.note != hold.note || kept.lock_delay < hold.lock_delay)
    return describe("terms_changed", token, "has another maximum hold time, note or lock delay");
  if (hold.owed_until > step.after.stamp() && kept.locks != hold.locks &&
      !executed_on<lock::Downgrade>(step, token))
    return describe("wrong_lock_delay", token, "gives up a name or a mode during its lock delay");
  if (const auto* renew = executed_on<lock::Renew>(step, token);
      renew && renew->is_released && renew->entry && !renew->is_stopping && step.reply<lock::Renewed>() &&
      step.before.level() >= base::kLevelSeventh) {
    const auto* entry = find_entry(&kept, renew->entry->session, renew->entry->acquire);
    if (entry == nullptr || entry->is_endless || entry->terms.owner.size() != 0 || !kept.detached_end)
      return describe("wrong_lease", token, "keeps a released entry without a lease, or for its owner");
  }
  if (!hold.detached_end || !kept.detached_end) return std::nullopt;
  std::optional<lock::Millis> requested;
  if (const auto* renew = executed_on<lock::Renew>(step, token); renew && step.reply<lock::Renewed>()) {
    if (renew->entry && !find_entry(&hold, renew->entry->session, renew->entry->acquire))
      return describe("wrong_lease", token, "is renewed for an entry that has ended");
    requested = std::min(renew->ttl, step.before.limits().ttl_max);
  }
  for (const auto& answer : step.applied.answers)
    requested = std::max(requested, lease_granted(step, answer, token));
  // The lease ends with its last entry, and a waiting nested caller may start another in the same step.
  const bool continues = std::ranges::any_of(hold.entries, [&](const HoldEntry& entry) {
    return entry.detached && !entry.is_endless && find_entry(&kept, entry.session, entry.acquire) != nullptr;
  });
  if (kept.detached_end ==
      std::max(continues ? hold.detached_end : std::nullopt, after(step.after.stamp(), requested)))
    return std::nullopt;
  return describe("wrong_lease", token, "has another lease than its requests have asked for");
}

// Returns whether the run, which has ended in this step, has used an attempt and left the job to the next
// one.
bool is_retried(const Transition& step, Token token, const Hold& run) {
  const std::string& name = run.locks.front().name;
  if (const auto* finished = step.reply<lock::OnceFinished>();
      finished && executed_on<lock::FinishOnce>(step, token))
    return finished->state == "pending";
  const auto *job = row_of(step.before.jobs(), name), *kept = row_of(step.after.jobs(), name);
  const auto* active = job != nullptr && kept != nullptr ? job->running() : nullptr;
  const bool is_listed = active != nullptr && active->token == token;
  // The record alone can hide a refund, because the next run may take its number from the job.
  if (is_listed) {
    const auto ended = std::ranges::find(kept->runs, token, &lock::JobRun::token);
    if (ended == kept->runs.end() || ended->reason == lock::StopReason::not_started) return false;
  }
  if (run.once) {
    const auto& before = step.before.records().at(name);
    const auto* after = row_of(step.after.records(), name);
    return after != nullptr && after->once && after->once->period == before.once->period &&
           after->attempt == before.attempt + (after->state == "running" ? 1 : 0) &&
           (after->state == "pending" || after->state == "running");
  }
  return is_listed && std::ranges::any_of(kept->periods.value().entries, [&](const lock::PeriodEntry& entry) {
           return entry.begins == active->period_begins && !entry.has_result();
         });
}

lock::Millis retry_delay_due(const Transition& step, Token token, const Hold& run) {
  const auto* job = row_of(step.after.jobs(), run.locks.front().name);
  if (job == nullptr) return run.lock_delay;
  const auto ended = std::ranges::find(job->runs, token, &lock::JobRun::token);
  if (ended == job->runs.end() || ended->started >= ended->period_ends) return run.lock_delay;
  const lock::Millis left(lock::limited_time(ended->period_ends) - lock::limited_time(ended->started));
  return std::min(run.lock_delay, std::max(left, ended->duration) - ended->duration);
}

Wrong judge_hold(const Transition& step, Token token, const Hold& hold) {
  const Hold* kept = row_of(step.after.holds(), token);
  const auto is_gone = [&](const HoldEntry& entry) {
    return find_entry(kept, entry.session, entry.acquire) == nullptr;
  };
  const auto ended = static_cast<std::size_t>(std::ranges::count_if(hold.entries, is_gone));
  LogTime delay = delayed_until(step.before, token);
  for (const HoldEntry& entry : hold.entries) {
    const Ending due = due_ending(step, hold, entry);
    if (due != Ending::none && !is_gone(entry))
      return describe("entry_outlived", token,
                      "keeps an entry beyond its lease, session or maximum hold time");
    if (due == Ending::none && is_gone(entry) && !may_end_on_request(step, token, hold, entry, ended))
      return describe("entry_lost", token, "loses an entry that has neither expired nor been released");
    const bool is_stopped = is_gone(entry) && is_reported_as_stopped(step, token, entry);
    if ((due == Ending::unclean || is_stopped) && hold.lock_delay > lock::Millis(0) && !hold.is_run())
      delay = step.after.stamp() + hold.lock_delay;
  }
  if (kept == nullptr && hold.is_run() && hold.lock_delay > lock::Millis(0) &&
      executed_on<lock::Break>(step, token) == nullptr && is_retried(step, token, hold))
    delay = step.after.stamp() + retry_delay_due(step, token, hold);
  if (auto wrong = judge_lock_delay(step, token, delay)) return wrong;
  return kept == nullptr ? judge_break(step, token, hold) : judge_lease(step, token, hold, *kept);
}

// The lock delay of a broken hold follows if its work was stopped, or if an entry has not confirmed the break
// in time.
Wrong judge_block(const Transition& step, Token token, const lock::Block& block) {
  LogTime delay = delayed_until(step.before, token);
  // The block is extended for a client that may not have been told of the break.
  const auto* kept = row_of(step.after.blocks(), token);
  const bool is_extended = kept != nullptr && kept->confirmable;
  const bool is_unconfirmed = !block.entries.empty() && block.until <= step.after.stamp() && !is_extended;
  if (step.command == nullptr && is_unconfirmed) delay = std::max(delay, block.until + block.lock_delay);
  for (const HoldEntry& entry : block.entries) {
    const bool remains = kept != nullptr && std::ranges::count(kept->entries, entry) > 0;
    if (!remains && block.lock_delay > lock::Millis(0) && is_reported_as_stopped(step, token, entry))
      delay = step.after.stamp() + block.lock_delay;
  }
  const auto* renewed = executed_on<lock::Renew>(step, token) ? step.reply<lock::Renewed>() : nullptr;
  // The reply to a session that has moved has its client's clock, so only the length of the lease counts.
  const auto length = renewed != nullptr ? renewed->lease.end - renewed->lease.stamp : lock::Millis(0);
  if (renewed != nullptr &&
      (!is_extended || kept->until != std::max(block.until, step.after.stamp() + length)))
    return describe("break_too_short", token, "reports work, but its block does not last as the reply says");
  return judge_lock_delay(step, token, delay);
}

Wrong judge_sessions(const Transition& step) {
  const LogTime now = step.after.stamp();
  if (const auto* renewal = base::get_if<lock::KeepAlive>(step.command);
      renewal && step.reply<lock::KeptAlive>()) {
    const auto& session = step.after.sessions().at(renewal->session);
    if (session.end != now + session.ttl)
      return "wrong_lease: a renewal does not give its session a full lease";
  }
  if (step.command != nullptr) return std::nullopt;
  for (const auto& [id, session] : step.before.sessions()) {
    // Another group renews a remote session.
    if (step.before.shards().is_remote(id) || step.after.sessions().contains(id) == (session.end > now))
      continue;
    return "wrong_lease: session " + std::to_string(id.value) + " does not end exactly with its lease";
  }
  return std::nullopt;
}

// The options of an Acquire that its hold keeps.
struct Terms {
  std::optional<lock::Millis> detached;
  std::optional<lock::Millis> max_hold;
  lock::Millis lock_delay;
  std::string note;
  bool operator==(const Terms&) const = default;
};

Terms terms_of(const lock::Waiting& request) {
  return {request.detached, request.max_hold, request.lock_delay, request.note};
}

Terms terms_of(const Transition& step, const lock::Acquire& request) {
  return {lease_due(step, request), request.max_hold, request.lock_delay, request.note};
}

// Another request of the owner may be answered with the same entry in this step, and remove its expiry.
bool is_endless_due(const Transition& step, const lock::Answer& answer, const Terms& terms) {
  return terms.detached == lock::kNoExpiry ||
         std::ranges::any_of(step.applied.answers, [&](const auto& other) {
           const auto* granted = base::get_if<lock::Granted>(&other.reply);
           const auto* waiting = granted != nullptr ? find_waiter(step.before, other) : nullptr;
           return waiting != nullptr && waiting->detached == lock::kNoExpiry &&
                  granted->existing == lock::DetachedEntry{answer.session, answer.sequence};
         });
}

Wrong judge_grant(const Transition& step, const lock::Answer& answer, Token token, const Terms& terms) {
  const Hold* hold = row_of(step.after.holds(), token);
  const HoldEntry* entry = find_entry(hold, answer.session, answer.sequence);
  if (entry == nullptr) return std::nullopt;  // It has ended in the same step.
  const LogTime now = step.after.stamp();
  const bool is_new = !step.before.holds().contains(token);
  const bool has_terms = entry->detached == terms.detached.has_value() &&
                         entry->is_endless == is_endless_due(step, answer, terms) &&
                         hold->lock_delay >= terms.lock_delay &&
                         (is_new ? hold->max_end : entry->max_end) == after(now, terms.max_hold);
  auto lease = unless_endless(terms.detached);
  for (const auto& other : step.applied.answers) lease = std::max(lease, lease_granted(step, other, token));
  if (std::ranges::all_of(hold->entries, &HoldEntry::is_endless)) lease.reset();
  const bool has_no_others = hold->lock_delay == terms.lock_delay && hold->note == terms.note &&
                             hold->detached_end == after(now, lease);
  if (has_terms && (!is_new || has_no_others)) return std::nullopt;
  return describe("terms_changed", token, "has other options than its request");
}

// Returns whether the request must replace the waiters for its names.
bool preempts(const Transition& step, const lock::Acquire& request) {
  if (request.queueing != lock::Queueing(lock::Newest{true}) || !request.wait || request.any > 0)
    return false;
  const auto* session = row_of(step.after.sessions(), step.request()->session);
  const PermissionRules rules(step.before.policy().state());
  return session != nullptr && std::ranges::all_of(request.locks, [&](const lock::Wanted& wanted) {
           return rules.may(std::string(session->by.view()), lock::Right::break_holds, wanted.name);
         });
}

// A waiter without `newest` is replaced only by a preemption, and after one no waiter needs its names.
Wrong judge_preemption(const Transition& step) {
  const auto* request = step.executed<lock::Acquire>();
  const auto* granted = step.reply<lock::Granted>();
  const bool has_queued =
      step.reply<lock::Queued>() || (granted && granted->entries == 1 && !granted->existing);
  if (request == nullptr || !has_queued || !preempts(step, *request)) {
    for (const auto& answer : step.applied.answers) {
      const bool is_replaced = !answer.command && base::holds_alternative<lock::Superseded>(answer.reply);
      const auto* waiting = is_replaced ? find_waiter(step.before, answer) : nullptr;
      if (waiting != nullptr && !waiting->newest)
        return "wrongly_superseded: no preemption has replaced a waiter";
    }
    return std::nullopt;
  }
  for (const auto& wanted : request->locks) {
    const auto* lock = row_of(step.after.locks(), wanted.name);
    const auto is_rival = [&](const auto& waiter) {
      return waiter.place.arrival <= step.before.counters().arrival &&
             step.after.state().sessions.request_of(waiter).any() == 0;
    };
    if (lock != nullptr && std::ranges::any_of(lock->queue, is_rival))
      return "stale_waiter: an older request still waits after a preemption";
  }
  return std::nullopt;
}

// A member or a slot has one user, so an entry for it never follows that of an unrelated running caller.
Wrong judge_loan(const Transition& step, const lock::Answer& answer, const lock::Granted& granted) {
  const Hold* hold = row_of(step.after.holds(), granted.token);
  const HoldEntry* entry = find_entry(hold, answer.session, answer.sequence);
  const auto* session = row_of(step.after.sessions(), answer.session);
  if (entry == nullptr || session == nullptr) return std::nullopt;
  for (const auto& wanted : entry->locks) {
    const bool is_member = !granted.names.empty() && base::holds_alternative<lock::Exclusive>(wanted.mode);
    if (!is_member && !base::holds_alternative<lock::Counted>(wanted.mode)) continue;
    const HoldEntry* lender = nullptr;
    for (const HoldEntry* one = hold->entries.data(); one != entry; ++one) {
      if (one->has_name(wanted.name) && (lender == nullptr || lender->session != answer.session))
        lender = one;
    }
    if (lender != nullptr && lender->session != answer.session &&
        std::ranges::count(session->ancestors, lender->session) == 0 &&
        !(lender->detached && std::ranges::count(session->shown, granted.token) > 0))
      return describe("lent_twice", granted.token, "lends a member or a slot to a second nested caller");
  }
  return std::nullopt;
}

Wrong judge_waiter(const Transition& step, const lock::Acquire& request, const lock::Waiting& waiting) {
  const auto* priority = base::get_if<lock::Priority>(&request.queueing);
  const auto level = preempts(step, request) ? std::numeric_limits<std::int32_t>::max()
                     : priority              ? priority->level
                                             : 0;
  if (terms_of(waiting) == terms_of(step, request) && waiting.place.level == level &&
      waiting.newest == base::holds_alternative<lock::Newest>(request.queueing))
    return std::nullopt;
  return "terms_changed: a request waits with other options than it has asked for";
}

// A request may have to wait for another request of its owner, so only a session on its own is judged.
Wrong judge_barging(const Transition& step) {
  const auto* request = step.executed<lock::Acquire>();
  if (request == nullptr || !base::holds_alternative<lock::Barge>(request->queueing) || request->members ||
      !(step.reply<lock::Queued>() || step.reply<lock::Held>()) || step.before.rest())
    return std::nullopt;
  const auto id = step.request()->session;
  const auto& session = step.before.sessions().at(id);
  if (!session.waiting.empty() || !session.ancestors.empty() || step.before.state().sessions.has_family(id))
    return std::nullopt;
  const auto is_free = [&](const lock::Wanted& wanted) {
    const auto* lock = row_of(step.before.locks(), wanted.name);
    const auto shares = [&](const lock::Holding& holder) {
      return holder.mode == wanted.mode && base::holds_alternative<lock::Shared>(wanted.mode);
    };
    return lock == nullptr || (lock->blocked_by.empty() && std::ranges::all_of(lock->holders, shares));
  };
  if (!std::ranges::all_of(request->locks, is_free)) return std::nullopt;
  return "barging_waits: a barging request is not granted, although no holder conflicts with it";
}

Wrong judge_answer(const Transition& step, const lock::Answer& answer) {
  const auto* granted = base::get_if<lock::Granted>(&answer.reply);
  const bool is_new = answer.command ? step.executed<lock::Acquire>() != nullptr
                                     : find_waiter(step.before, answer) != nullptr;
  if (auto wrong = granted && is_new ? judge_loan(step, answer, *granted) : std::nullopt) return wrong;
  if (!answer.command) {
    const auto* waiting = granted ? find_waiter(step.before, answer) : nullptr;
    return waiting ? judge_grant(step, answer, granted->token, terms_of(*waiting)) : std::nullopt;
  }
  const auto* request = step.executed<lock::Acquire>();
  if (request == nullptr) return std::nullopt;
  if (granted) return judge_grant(step, answer, granted->token, terms_of(step, *request));
  const auto* waiting = find_waiter(step.after, answer);
  return waiting ? judge_waiter(step, *request, *waiting) : std::nullopt;
}

// Each audit entry takes at least one number.
Wrong judge_audit(const Transition& step) {
  std::size_t expected = 0;
  for (const auto& event : step.applied.events) {
    if (base::holds_alternative<lock::LockGranted>(event) || base::holds_alternative<lock::HoldEnded>(event))
      ++expected;
  }
  const auto added = step.after.counters().audit - step.before.counters().audit;
  if (added >= expected) return std::nullopt;
  return "not_audited: a hold begins or ends without an entry in the audit trail";
}

// While a disk is full, no request of a client adds a row.
Wrong judge_growth(const Transition& step) {
  if (step.before.full_disks().empty() || step.request() == nullptr) return std::nullopt;
  const auto& before = step.before;
  const auto& after = step.after;
  const bool is_new_request =
      step.executed<lock::Acquire>() && (step.reply<lock::Granted>() || step.reply<lock::Queued>());
  const bool has_new_record =
      step.executed<lock::SetStatus>() && after.records().size() > before.records().size();
  if (!is_new_request && !has_new_record && after.keys().size() <= before.keys().size() &&
      after.pool_members().size() <= before.pool_members().size())
    return std::nullopt;
  return "growth_on_a_full_disk: a request adds to the state, although a disk is full";
}

// A new key could be a Redis lock whose holder a recovery has forgotten.
Wrong judge_grace_period(const Transition& step) {
  if (!step.before.rest() || step.request() == nullptr) return std::nullopt;
  for (const auto& [key, state] : step.after.keys()) {
    if (!step.before.keys().contains(key)) return "granted_too_soon: a key is created in the grace period";
  }
  return std::nullopt;
}

}  // namespace

Wrong broken_hold_rule(const Transition& step) {
  if (step.before.level() < base::kLevelBaseline || base::get_if<lock::Recover>(step.command))
    return std::nullopt;
  const auto stays = [&](const std::string& name) { return !step.after.shards().other_owner(name); };
  for (const auto& [token, hold] : step.before.holds()) {
    if (auto wrong = stays(hold.locks.front().name) ? judge_hold(step, token, hold) : std::nullopt)
      return wrong;
  }
  for (const auto& [token, block] : step.before.blocks()) {
    if (auto wrong = stays(block.names.front()) ? judge_block(step, token, block) : std::nullopt)
      return wrong;
  }
  for (const auto& answer : step.applied.answers) {
    if (auto wrong = judge_answer(step, answer)) return wrong;
  }
  for (const auto judge : {judge_sessions, judge_barging, judge_audit, judge_growth, judge_grace_period,
                           judge_owners, judge_preemption}) {
    if (auto wrong = judge(step)) return wrong;
  }
  return std::nullopt;
}

}  // namespace check
