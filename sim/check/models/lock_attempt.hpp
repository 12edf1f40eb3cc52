// Applies one operation to the lock model: it checks the preconditions and computes the next states.
#pragma once

#include <algorithm>
#include <utility>

#include "sim/check/models/callers.hpp"
#include "sim/check/models/model_lock.hpp"
#include "sim/check/util/timestamps.hpp"

namespace check {

// `ok` becomes false when a precondition fails.
struct LockModel::Attempt {
  const LockModel& model;
  LockModel::State state;
  std::uint32_t number;
  std::int64_t now;
  std::vector<LockModel::State>& out;
  Holds holds;
  Job job;
  bool ok = true;

  const Item& caller() const { return model.items_[number]; }
  const Operation& operation() const { return *caller().operation; }
  const Item& granted(const Entry& entry) const { return model.items_[entry.item]; }
  const Acquire& request_of(const Entry& entry) const { return *lock_request(*granted(entry).operation); }

  Hold* find(Token token) {
    const auto at = std::ranges::find(holds, token, &Hold::token);
    return at == holds.end() ? nullptr : &*at;
  }
  Hold* live(Token token) {
    auto* hold = find(token);
    return hold && hold->life == Life::live ? hold : nullptr;
  }
  void erase(Token token) {
    std::erase_if(holds, [&](const Hold& hold) { return hold.token == token; });
  }

  bool may_be_over(const Entry& entry) const { return entry.gone || model.over_from_[entry.item] <= now; }
  bool may_be_over(const Hold& hold) const {
    return std::ranges::all_of(hold.entries, [&](const Entry& entry) { return may_be_over(entry); });
  }
  // Returns the earliest end of the lock delay that follows if this entry is not released.
  std::int64_t owes_until(const Entry& entry) const {
    if (entry.delay_ms == 0) return kEver;
    return std::min(after(model.over_from_[entry.item], entry.delay_ms), model.closed_from_[entry.item]);
  }
  // Returns whether the hold may have stopped blocking the name.
  bool may_clear(const Hold& hold) const {
    if (hold.owed_until > now || !may_be_over(hold)) return false;
    const auto alive = model.alive_.find(hold.token);
    const bool says_more = alive != model.alive_.end() && hold.life != Life::broken && !hold.entered_again;
    return std::ranges::all_of(hold.entries, [&](const Entry& entry) {
      if (entry.gone || entry.delay_ms == 0 || model.closed_from_[entry.item] <= now) return true;
      return owes_until(entry) <= now && (!says_more || after(alive->second, entry.delay_ms) <= now);
    });
  }

  // Entries expire lazily in the model, so the hold may have become shared before it ends.
  void end_life(Hold& hold, Life life) const {
    Hold before = hold;
    if (hold.mode == Mode::exclusive && leave_to_readers(before)) hold.may_be_shared = true;
    hold.life = life;
  }
  void need_live(Token token) { ok &= live(token) != nullptr; }
  void need_not_live(Token token) {
    auto* hold = live(token);
    if (!hold) return;
    ok &= may_be_over(*hold);
    if (!hold->may_owe) return erase(token);
    end_life(*hold, Life::ended);
    std::erase_if(hold->entries, &Entry::gone);
  }
  // Requires every hold except `tokens` to have ended.
  void need_only(const std::vector<Token>& tokens) {
    for (const auto& hold : Holds(holds)) {
      if (std::ranges::find(tokens, hold.token) == tokens.end()) need_not_live(hold.token);
    }
  }
  // Requires the caller's entries of the hold to have ended.
  void end_own_entries(Token token) {
    Hold& hold = *find(token);
    const auto is_own = [&](const Entry& entry) {
      return !entry.gone && granted(entry).operation->ret && is_own_entry(caller(), granted(entry));
    };
    const auto others = [&](const Entry& entry) { return !entry.gone && !is_own(entry); };
    if (std::ranges::none_of(hold.entries, is_own)) return;
    if (std::ranges::none_of(hold.entries, others)) return need_not_live(token);
    for (std::size_t i = hold.entries.size(); i-- > 0;) {
      if (!is_own(hold.entries[i])) continue;
      ok &= may_be_over(hold.entries[i]);
      end_entry(hold, i);
    }
    update_mode(hold);
  }
  // Expires one entry, while other entries keep the hold alive.
  void end_entry(Hold& hold, std::size_t place) const {
    hold.some_ended |= hold.may_owe;
    hold.owed_until = std::max(hold.owed_until, owes_until(hold.entries[place]));
    hold.entries[place].gone = true;
  }
  // Derives the hold's mode from its entries. A hold that owes a lock delay keeps its strongest mode.
  void update_mode(Hold& hold) const {
    if (hold.life != Life::live || hold.mode == Mode::counted) return;
    hold.mode = Mode::shared;
    bool keeps_mode = false;
    for (const auto& entry : hold.entries) {
      if (entry.gone) continue;
      if (!entry.weakened && request_of(entry).mode == Mode::exclusive) hold.mode = Mode::exclusive;
      keeps_mode |= may_be_at_first_level(granted(entry)) || granted(entry).indirect;
    }
    if (!keeps_mode && !hold.some_ended) hold.mode_max = hold.mode;
  }
  // Releases the selected entries, and the hold with the last of them. An entry that another client releases
  // is kept as gone, because its own client may later get a reply that says so.
  template <class IsSelected>
  void release_entries(Token token, IsSelected is_selected) {
    Hold& hold = *find(token);
    std::vector<Entry> gone;
    std::vector<Entry> left;
    for (Entry entry : hold.entries) {
      const bool selected = !entry.gone && is_selected(entry);
      if (selected) gone.push_back(entry);
      entry.gone |= selected;
      if (!selected || !is_same_session(caller(), granted(entry))) left.push_back(entry);
    }
    ok &= !gone.empty();
    // Some of the caller's other entries may have expired just before.
    hold.some_ended |= hold.may_owe && gone.size() > 1 &&
                       std::ranges::any_of(gone, [&](const Entry& entry) { return may_be_over(entry); });
    hold.some_ended |= hold.may_owe && ends_stopped_work(operation().op);
    hold.entries = std::move(left);
    if (!std::ranges::all_of(hold.entries, &Entry::gone)) return update_mode(hold);
    if (!hold.some_ended) return erase(token);
    hold.life = Life::owing;
    hold.delay_ms = 0;
    hold.some_ended = hold.entered_again = false;
    hold.entries.clear();
  }

  // Calls `then` for each set of entries that a release or downgrade by token may select: all of the caller's
  // own, any detached entry, or, if the caller has only pinned ones or none, any entry of an ancestor
  // session.
  template <class Then>
  void for_each_selection(Token token, Then then) const {
    const auto at = std::ranges::find(holds, token, &Hold::token);
    if (at == holds.end() || (at->life != Life::live && at->life != Life::broken)) return;
    const auto is_own = [this](const Entry& entry) { return is_same_session(caller(), granted(entry)); };
    Attempt without = *this;
    Hold& rest = *without.find(token);
    bool has_own = false;
    bool own_has_name = false;
    bool own_entries_live = false;
    for (std::size_t i = 0; i < rest.entries.size(); ++i) {
      if (rest.entries[i].gone || !is_own(rest.entries[i])) continue;
      has_own = true;
      if (request_of(rest.entries[i]).is_pinned) continue;
      own_has_name |= !granted(rest.entries[i]).indirect;
      own_entries_live |= !may_be_over(rest.entries[i]);
      end_entry(rest, i);
    }
    if (has_own) then(*this, is_own);
    for (const auto& entry : at->entries) {
      const auto is_selected = [entry](const Entry& other) { return other == entry; };
      if (!entry.gone && is_detached(granted(entry))) then(*this, is_selected);
      if (entry.gone || !runs_under(caller(), granted(entry))) continue;
      if (!own_entries_live) then(without, is_selected);
      // The caller's own entries count only if they have the name that the request gave.
      if (has_own && (caller().indirect || !own_has_name)) then(*this, is_selected);
    }
  }
  // Calls `then` for every way in which `count` entries of the hold can have expired.
  template <class Then>
  void end_some(const Hold& hold, std::size_t count, std::size_t from, Then then) const {
    if (count == 0) return then(hold);
    for (std::size_t i = from; i < hold.entries.size(); ++i) {
      if (hold.entries[i].gone || !may_be_over(hold.entries[i])) continue;
      Hold rest = hold;
      end_entry(rest, i);
      end_some(rest, count - 1, i, then);
    }
  }
  // Calls `then` for every way in which entries of the hold can have expired just before. The lock delay of
  // such an entry keeps the hold's previous mode.
  template <class Then>
  void for_each_expiry(Token token, Then then) const {
    then(*this);
    const auto at = std::ranges::find(holds, token, &Hold::token);
    if (at == holds.end() || at->life != Life::live || !at->may_owe || at->some_ended) return;
    const auto count = static_cast<std::size_t>(std::ranges::count_if(
        at->entries, [&](const Entry& entry) { return !entry.gone && may_be_over(entry); }));
    for (std::size_t ended = 1; ended <= count && ended < at->entries.size(); ++ended) {
      end_some(*at, ended, 0, [&](const Hold& rest) {
        Attempt next = *this;
        *next.find(token) = rest;
        then(next);
      });
    }
  }
  // Returns whether the caller may re-acquire the hold. The run of a job is not re-entrant.
  bool may_enter(const Hold& hold) const {
    const auto allows_reentry = [&](const Entry& entry) {
      return !entry.gone && may_reacquire(caller(), granted(entry), hold.token);
    };
    return hold.life == Life::live && !is_run(hold.token) &&
           std::ranges::any_of(hold.entries, allows_reentry);
  }
  // At level 1 the end of one entry among several causes no lock delay, and a second entry requests none.
  void add_entry(Hold& hold, const Acquire& op) const {
    const bool early = may_be_at_first_level(caller());
    if (!early) hold.delay_ms = std::max(hold.delay_ms, delay_of(op));
    for (auto& entry : hold.entries) {
      if (early || may_be_at_first_level(granted(entry))) entry.delay_ms = 0;
    }
    const bool indirect = caller().indirect;
    hold.entries.push_back({number, early || indirect || !operation().ret ? 0 : hold.delay_ms, indirect});
    hold.entered_again = true;
    hold.may_owe |= op.lock_delay_ms > 0;
    update_mode(hold);
  }

  // Ends all conflicting holds, and enough counted holds to free a slot. Calls `then` for every way to do so.
  template <class Then>
  void end_conflicting_holds(const Acquire& op, Then then) {
    for (const auto& one : Holds(holds)) {
      if (go_together(one.mode, one.limit, op.mode, op.limit)) continue;
      if (op.mode == Mode::shared && one.life == Life::live && leave_to_readers(*find(one.token))) continue;
      if (op.mode == Mode::shared && one.may_be_shared) continue;
      ok &= may_clear(one);
      erase(one.token);
    }
    if (!ok) return;
    const bool full = op.mode == Mode::counted && holds.size() >= op.limit;
    drop(full ? holds.size() - op.limit + 1 : 0, 0, then);
  }
  // Returns whether the hold can become shared because all of its exclusive entries may have ended.
  bool leave_to_readers(Hold& hold) const {
    Hold rest = hold;
    for (std::size_t i = rest.entries.size(); i-- > 0;) {
      const Entry& entry = rest.entries[i];
      if (entry.gone || entry.weakened || request_of(entry).mode != Mode::exclusive) continue;
      if (!may_be_over(entry)) return false;
      end_entry(rest, i);
    }
    if (std::ranges::all_of(rest.entries, &Entry::gone)) return false;
    update_mode(rest);
    if (rest.mode != Mode::shared) return false;
    hold = rest;
    return true;
  }
  template <class Then>
  void drop(std::size_t count, std::size_t from, Then then) {
    if (count == 0) return then(*this);
    for (std::size_t i = from; i < holds.size(); ++i) {
      if (!may_clear(holds[i])) continue;
      Attempt next = *this;
      next.holds.erase(next.holds.begin() + static_cast<std::ptrdiff_t>(i));
      next.drop(count - 1, i, then);
    }
  }
  // A client that never learned of its grant releases it if it can, which ends it without a lock delay.
  std::uint64_t delay_of(const Acquire& op) const { return operation().ret ? op.lock_delay_ms : 0; }
  void grant(Token token, const Acquire& op) {
    holds.push_back({token,
                     Life::live,
                     op.mode,
                     op.mode,
                     op.mode == Mode::counted ? op.limit : 1,
                     delay_of(op),
                     op.lock_delay_ms > 0,
                     false,
                     false,
                     false,
                     kEver,
                     {{number, delay_of(op)}}});
    state[0] = token;
  }

  const Once& terms() const { return check::get<Once>(model.items_[job.terms].operation->op); }
  // A claim with an unknown outcome counts as one for any period, which makes such claims interchangeable.
  bool has_any_period() const { return terms().claim && !model.items_[job.terms].operation->ret; }
  bool may_serve(const Once& request) const { return has_any_period() || serves(terms(), request); }
  bool must_serve(const Once& request) const {
    return !request.claim && (!request.period || (!has_any_period() && serves(terms(), request)));
  }
  bool is_run(Token token) const { return job.phase == Job::Phase::running && job.token == token; }
  // Updates the job's record if this step has ended the hold of its run.
  void notice_end_of_run() {
    if (job.phase != Job::Phase::running || live(job.token)) return;
    const bool ends_it = ended_by(operation()) == job.token && !has_failed(operation());
    const bool has_maximum = check::get<Once>(model.items_[job.runner].operation->op).max_hold_ms > 0;
    job.may_be_overlong =
        has_maximum && !job.is_unstarted && (terms().replay || job.attempt >= terms().attempts);
    if (std::exchange(job.is_unstarted, false) && --job.attempt == 0) job.token = 0;
    job.phase = job.attempt >= terms().attempts ? Job::Phase::lost : Job::Phase::pending;
    job.revision_known = false;
    job.idle_from = ends_it ? caller().start() : model.over_from_[job.runner];
  }
  void need_no_run() {
    if (job.phase == Job::Phase::running) need_not_live(job.token);
    notice_end_of_run();
  }
  void need_no_job() {
    if (job.phase == Job::Phase::none) return;
    need_no_run();
    ok &= after(job.idle_from, terms().keep_ms) <= now;
    job = {};
  }
  // Returns whether the outcome may be too old for the request. Level 1 does not store when a run began, and
  // uses half of the time since its end.
  bool may_be_stale(const Once& request) const {
    if (request.fresh_ms == 0 || (!job.has_outcome() && !job.may_be_overlong)) return false;
    const Item& runner = model.items_[job.runner];
    return after(runner.start(), request.fresh_ms) <= now ||
           (may_be_at_first_level(runner) && after(job.idle_from, request.fresh_ms / 2) <= now);
  }
  // Requires that the name has no record, or one that the request replaces, and removes it.
  void displace_record(const Once& request) {
    need_no_plain_record();
    need_no_run();
    if (job.phase != Job::Phase::none && must_serve(request) && !may_be_stale(request)) need_no_job();
    job = {};
  }
  // Creates the record of a job that has not run yet, with the options of the item.
  void create_job(std::uint32_t item) {
    job = {.phase = Job::Phase::pending, .terms = item, .idle_from = model.items_[item].start()};
  }

  // Requires a plain record.
  const Item& record_writer() const { return model.items_[(state[3] & ~kRecordIsLost) - 1]; }
  // The history does not show whether a released hold had failed, so any end of the hold will do.
  void lose_record(Revision revision) {
    const auto& written = check::get<StatusSet>(record_writer().operation->op);
    ok &= may_become_lost(written) && (state[3] & kRecordIsLost) == 0 && revision > state[2] &&
          !model.revisions_.is_given(revision);
    if (!ok) return;
    need_not_live(*written.token);
    state[2] = revision;
    state[3] |= kRecordIsLost;
  }
  void need_record() { ok &= state[3] != 0 || job.phase != Job::Phase::none; }
  void need_no_plain_record() {
    if (state[3] == 0) return;
    ok &= earliest_end(record_writer()) <= now;
    state[3] = 0;
  }
  void need_no_record() {
    need_no_plain_record();
    need_no_job();
  }
  void need_revision(Revision revision) {
    if (revision == 0) return need_no_record();
    need_record();
    if (state[3] != 0 && revision != state[2]) return lose_record(revision);
    if (job.phase == Job::Phase::none || std::exchange(job.revision_known, true)) {
      ok &= state[2] == revision;
    } else {
      ok &= std::exchange(state[2], revision) < revision;
    }
  }
  void done() {
    if (!ok) return;
    notice_end_of_run();
    state[4] = job.phase == Job::Phase::none ? 0 : model.jobs_.number(job);
    state[1] = model.holds_.number(holds);
    out.push_back(state);
  }
};

}  // namespace check
