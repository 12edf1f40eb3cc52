// Whether a request would wait for itself.
//
// Sessions wait for one another: a waiting request waits for every incompatible holder and every incompatible
// waiter before it of each of its names, and so for every request that waits below one of these: a command
// ends when what it has started has ended. Of a counted name it waits for permits: those who hold or come
// before it can't give it any once as many of them as there are permits are stuck themselves. Of a pool it
// waits for names: it gets none any more once too few are left that nobody stuck is in the way of.
//
// At the first level the parties are owners, each with all sessions that act for it, and nothing is bounded.
#include "core/state/views/deadlock.hpp"

#include <algorithm>
#include <deque>
#include <map>
#include <set>

#include "core/api/modes.hpp"
#include "core/state/views/loans.hpp"

namespace lock {

Deadlock shortened(Deadlock deadlock, std::size_t links_max) {
  auto& links = deadlock.cycle;
  if (links.size() <= links_max) return deadlock;
  const auto left_out = static_cast<std::ptrdiff_t>(links.size() - links_max + 1);
  const auto first = links.begin() + static_cast<std::ptrdiff_t>(links_max / 2);
  *first = {"each of " + std::to_string(left_out) + " others", "the next"};
  links.erase(first + 1, first + left_out);
  return deadlock;
}

namespace {

class WaitsFor {
 public:
  WaitsFor(const State& state, const Session& session, std::size_t& budget)
      : state_(state), budget_(budget), asker_(session.owner), above_(session.ancestors) {}

  std::optional<Deadlock> find() {
    auto cycle = search(nullptr, true);
    if (!cycle || !meets_choice_) return cycle;
    // Some permit, or name of a pool, may come from elsewhere. Whoever can go on in the end is no part of a
    // deadlock.
    search(nullptr, false);
    if (is_spent()) return std::nullopt;
    const auto stuck = stuck_among(reached_);
    if (is_spent()) return std::nullopt;
    return stuck.contains(asker_) ? search(&stuck, true) : std::nullopt;
  }

 private:
  struct Step {
    SessionId from;
    const Session* session;
    const std::string* waits_for;
  };
  // Who waits for one that the asker runs under waits for the asker.
  bool waits_for_asker(SessionId id) const { return id == asker_ || std::ranges::binary_search(above_, id); }

  template <class See>
  bool any_party_to(const Holding& holding, See see) const {
    if (!state_.head.rules().nests_by_entries) return see(holding.owner);
    const Hold& hold = state_.locks.holds().at(holding.token);
    if (std::ranges::any_of(hold.entries, [&](const HoldEntry& entry) { return see(entry.session); }))
      return true;
    if (any_waiter_of_owners(hold, see)) return true;
    // Who has taken a detached one is over. Who shows its token runs under it.
    const auto* showing = state_.sessions.showing(holding.token);
    return showing != nullptr && hold.is_detached() && std::ranges::any_of(*showing, see);
  }

  // An owner releases nothing while one of its requests waits.
  template <class See>
  bool any_waiter_of_owners(const Hold& hold, See see) const {
    if (!state_.head.rules().finds_deadlocks_of_owners) return false;
    for (const HoldEntry& entry : hold.entries) {
      if (entry.terms.owner.size() == 0) continue;
      for (const SessionId id : state_.locks.waiters_of_owner(entry.terms.owner.view())) {
        look();
        if (state_.sessions.at(id).by == hold.by && see(id)) return true;
      }
    }
    return false;
  }

  // How much of a queue has been looked at, by those who want it in one mode.
  struct Seen {
    bool holders = false;
    std::array<std::size_t, 3> waiters{};
    std::size_t for_permits = 0;  // by those that lack permits, which every earlier waiter hinders
  };

  // The shortest way back to the asker, through those who are stuck where that is known. Or else everybody
  // whom he waits for in the end.
  std::optional<Deadlock> search(const std::set<SessionId>* stuck, bool for_a_cycle) {
    steps_.clear();
    seen_.clear();
    reached_ = {asker_};
    std::deque<SessionId> next{asker_};
    while (!next.empty()) {
      if (is_spent()) return std::nullopt;
      look();
      const SessionId from = next.front();
      next.pop_front();
      const bool closed = state_.sessions.any_in_family(from, [&](SessionId, const Session& session) {
        look();
        for (const auto& [sequence, waiting] : session.waiting) {
          meets_choice_ = meets_choice_ || waiting.any() > 0 || may_borrow_a_slot(waiting);
          for (const Wanted& wanted : waiting.locks) {
            const Step step{from, &session, &wanted.name};
            if (follow(step, wanted, waiting.place, stuck, next, for_a_cycle)) return true;
          }
        }
        return false;
      });
      if (closed) return cycle();
    }
    return std::nullopt;
  }

  // Whether it leads to the asker, where that is looked for: to reach everybody is to look at everybody.
  bool follow(const Step& step, const Wanted& wanted, WaitQueue::Place place,
              const std::set<SessionId>* stuck, std::deque<SessionId>& next, bool for_a_cycle) {
    const LockState& lock = state_.locks.names().at(wanted.name);
    Seen& seen = seen_[wanted.name];
    const bool counted = base::holds_alternative<Counted>(wanted.mode);
    meets_choice_ = meets_choice_ || counted;
    const auto visit = [&](SessionId owner) {
      look();
      if (stuck != nullptr && !stuck->contains(owner)) return false;
      if (waits_for_asker(owner)) {
        steps_.insert_or_assign(asker_, step);
        if (for_a_cycle) return true;
      }
      if (reached_.insert(owner).second) {
        steps_.emplace(owner, step);
        next.push_back(owner);
      }
      return false;
    };
    const std::size_t end = lock.queue.ahead_of(place);
    const bool lacks_permits = counted && (stuck == nullptr || permits_are_stuck(lock, wanted, end, *stuck));
    const auto hinders = [&](const Mode& mode) { return lacks_permits || !go_together(mode, wanted.mode); };
    if (!lock.holders.empty() && !seen.holders && hinders(lock.holders.front().mode)) {
      seen.holders = true;
      for (const Holding& holding : lock.holders) {
        if (any_party_to(holding, visit)) return true;
      }
    }
    auto& begin = lacks_permits && state_.head.rules().follows_all_permits
                      ? seen.for_permits
                      : seen.waiters[wanted.mode.index()];
    for (; begin < end; ++begin) {
      const auto& waiter = lock.queue.begin()[begin];
      if (hinders(waiter.mode) && visit(waiter.owner)) return true;
    }
    return false;
  }

  bool may_borrow_a_slot(const Waiting& waiting) const {
    const auto is_counted = [](const Wanted& one) { return base::holds_alternative<Counted>(one.mode); };
    return state_.head.rules().lends_to_one_caller && std::ranges::any_of(waiting.locks, is_counted);
  }

  void look() const {
    if (budget_ > 0) --budget_;
  }

  bool is_stuck(const Holding& holding, const std::set<SessionId>& stuck) const {
    look();
    return any_party_to(holding, [&](SessionId id) { return stuck.contains(id); });
  }

  bool permits_are_stuck(const LockState& lock, const Wanted& wanted, std::size_t ahead,
                         const std::set<SessionId>& stuck) const {
    const auto holding = std::ranges::count_if(lock.holders, [&](const Holding& one) {
      return one.mode.index() == wanted.mode.index() && is_stuck(one, stuck);
    });
    const auto waiting =
        std::count_if(lock.queue.begin(), lock.queue.begin() + ahead, [&](const WaitQueue::Waiter& waiter) {
          return waiter.mode.index() == wanted.mode.index() && stuck.contains(waiter.owner);
        });
    return holding + waiting >= static_cast<std::ptrdiff_t>(base::get<Counted>(wanted.mode).limit);
  }

  Deadlock cycle() const {
    Deadlock deadlock;
    SessionId at = asker_;
    do {
      const Step& step = steps_.at(at);
      deadlock.cycle.push_back({std::string(step.session->who.view()), *step.waits_for});
      at = step.from;
    } while (at != asker_);
    std::reverse(deadlock.cycle.begin(), deadlock.cycle.end());
    if (!state_.head.rules().bounds_deadlock_search) return deadlock;
    return shortened(std::move(deadlock), state_.head.limits.tuning.deadlock_links);
  }

  bool is_spent() const { return state_.head.rules().bounds_deadlock_search && budget_ == 0; }

  // Of these, who can never go on unless another of them does.
  std::set<SessionId> stuck_among(std::set<SessionId> owners) const {
    std::set<std::string> names;
    for (const SessionId owner : owners) {
      state_.sessions.any_in_family(owner, [&](SessionId, const Session& session) {
        look();
        for (const auto& [sequence, waiting] : session.waiting) {
          for (const Wanted& wanted : waiting.locks) names.insert(wanted.name);
        }
        return false;
      });
    }
    for (;;) {
      std::set<SessionId> hindered;
      LostNames lost;
      for (const auto& name : names) add_hindered(state_.locks.names().at(name), owners, hindered, lost);
      const std::size_t before = owners.size();
      std::erase_if(owners, [&](SessionId owner) { return !hindered.contains(owner); });
      if (owners.size() == before || is_spent()) return owners;
    }
  }

  // Of each request for a pool, how many of its names it can't get.
  using LostNames = std::map<std::pair<SessionId, Sequence>, std::size_t>;

  static bool can_choose(const WaitQueue::Waiter& waiter, const Session& session, LostNames& lost) {
    const Waiting& waiting = session.waiting.at(waiter.sequence);
    return waiting.any() > 0 &&
           ++lost[{waiter.session, waiter.sequence}] + waiting.any() <= waiting.locks.size();
  }

  // A nested caller gets a member or a slot of its enclosing hold when its siblings have returned it.
  bool can_borrow_later(const WaitQueue::Waiter& waiter, const std::set<SessionId>& stuck) const {
    const auto is_stuck = [&](SessionId id) { return stuck.contains(id); };
    return find_loan(state_, waiter.session, state_.sessions.request_of(waiter), is_stuck).has_value();
  }

  // Those in line whom a stuck one hinders here.
  void add_hindered(const LockState& lock, const std::set<SessionId>& stuck, std::set<SessionId>& hindered,
                    LostNames& lost) const {
    std::array<std::size_t, 3> stuck_before{};
    for (const Holding& holding : lock.holders)
      stuck_before[holding.mode.index()] += is_stuck(holding, stuck) ? 1 : 0;
    for (const auto& waiter : lock.queue) {
      look();
      const auto* counted = base::get_if<Counted>(&waiter.mode);
      std::size_t against = 0;
      for (std::size_t mode = 0; mode < stuck_before.size(); ++mode) {
        if (mode == 0 || mode != waiter.mode.index()) against += stuck_before[mode];
      }
      if (counted != nullptr && stuck_before[waiter.mode.index()] >= counted->limit) ++against;
      if (against > 0) {
        const Session& session = state_.sessions.at(waiter.session);
        if (!can_choose(waiter, session, lost) && !can_borrow_later(waiter, stuck)) {
          hindered.insert(waiter.owner);
          hindered.insert(session.ancestors.begin(), session.ancestors.end());
        }
      }
      stuck_before[waiter.mode.index()] += stuck.contains(waiter.owner) ? 1 : 0;
    }
  }

  const State& state_;
  std::size_t& budget_;
  const SessionId asker_;
  const std::vector<SessionId>& above_;
  std::map<SessionId, Step> steps_;  // how each owner was reached first
  std::map<std::string_view, Seen> seen_;
  std::set<SessionId> reached_;
  bool meets_choice_ = false;
};

}  // namespace

std::optional<Deadlock> find_deadlock(const State& state, const Session& session, std::size_t& steps) {
  return WaitsFor(state, session, steps).find();
}

}  // namespace lock
