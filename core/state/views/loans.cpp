#include "core/state/views/loans.hpp"

#include <algorithm>
#include <set>

#include "core/api/modes.hpp"

namespace lock {
namespace {

bool has_one_user(const Waiting& request, const Wanted& wanted) {
  return base::holds_alternative<Counted>(wanted.mode) ||
         (request.any() > 0 && base::holds_alternative<Exclusive>(wanted.mode));
}

// All entries of a hold have the same token, so a shown token proves descent only from the oldest detached
// one.
bool encloses(const State& state, SessionId id, Token token, const HoldEntry& entry,
              const std::string& name) {
  const Session& session = state.sessions.at(id);
  if (std::ranges::binary_search(session.ancestors, entry.session) &&
      state.sessions.find(entry.session) != nullptr)
    return true;
  if (!entry.detached || std::ranges::count(session.shown, token) == 0) return false;
  const auto is_detached = [&](const HoldEntry& one) { return one.detached && one.has_name(name); };
  return &entry == &*std::ranges::find_if(state.locks.holds().at(token).entries, is_detached);
}

bool can_borrow(const State& state, SessionId id, Token token, const std::string& name,
                const std::function<bool(SessionId)>& keeps_loan) {
  const HoldEntries& entries = state.locks.holds().at(token).entries;
  const auto is_own = [&](const HoldEntry& entry) { return entry.session == id && entry.has_name(name); };
  if (std::ranges::any_of(entries, is_own)) return true;
  for (auto entry = entries.rbegin(); entry != entries.rend(); ++entry) {
    if (!entry->has_name(name)) continue;
    if (encloses(state, id, token, *entry, name)) return true;
    if (!keeps_loan || keeps_loan(entry->session)) return false;
  }
  return false;
}

// Calls `see` for each hold of the name in which a live session has an entry, in any order.
void for_each_holding_of(const State& state, SessionId id, const LockState& lock, auto see) {
  const Session* session = state.sessions.find(id);
  if (session == nullptr) return;
  // Either list may be long, so the shorter one is searched.
  if (session->entries.size() <= lock.holders.size()) {
    for (const auto& [acquire, token] : session->entries) {
      if (const Holding* holding = lock.find(token)) see(*holding);
    }
    return;
  }
  for (const Holding& holding : lock.holders) {
    const auto& entries = state.locks.holds().at(holding.token).entries;
    if (std::ranges::find(entries, id, &HoldEntry::session) != entries.end()) see(holding);
  }
}

// Returns the holds of the requested names that may enclose the session, the newest first.
std::set<Token, std::greater<>> enclosing_holds(const State& state, SessionId id, const Waiting& request) {
  const Session& session = state.sessions.at(id);
  std::set<Token, std::greater<>> tokens;
  if (session.entries.empty() && session.ancestors.empty() && session.shown.empty()) return tokens;
  for (const Wanted& wanted : request.locks) {
    const LockState* lock = state.locks.find(wanted.name);
    if (lock == nullptr || !has_one_user(request, wanted)) continue;
    const auto add = [&](const Holding& holding) { tokens.insert(holding.token); };
    for_each_holding_of(state, id, *lock, add);
    for (const SessionId ancestor : session.ancestors) for_each_holding_of(state, ancestor, *lock, add);
    for (const Token token : session.shown) {
      if (const Holding* holding = lock->find(token)) add(*holding);
    }
  }
  return tokens;
}

}  // namespace

const Holding* holding_of_session(const State& state, SessionId id, const LockState& lock) {
  const Holding* oldest = nullptr;
  for_each_holding_of(state, id, lock, [&](const Holding& holding) {
    if (oldest == nullptr || holding.token < oldest->token) oldest = &holding;
  });
  return oldest;
}

bool is_lent_to_another(const State& state, SessionId id, const Waiting& request, const Loan& loan) {
  return state.head.rules().lends_to_one_caller && std::ranges::any_of(loan.names, [&](const Wanted& wanted) {
           return has_one_user(request, wanted) && !can_borrow(state, id, loan.token, wanted.name, {});
         });
}

std::optional<Loan> find_loan(const State& state, SessionId id, const Waiting& request,
                              const std::function<bool(SessionId)>& keeps_loan) {
  if (!state.head.rules().lends_to_one_caller) return std::nullopt;
  const base::Bytes& account = state.sessions.at(id).by;
  const std::size_t needed = request.any() > 0 ? request.any() : request.locks.size();
  for (const Token token : enclosing_holds(state, id, request)) {
    const Hold& hold = state.locks.holds().at(token);
    if (hold.is_run() || (hold.by.size() != 0 && hold.by != account)) continue;
    Loan loan{token, {}};
    for (const Wanted& wanted : request.locks) {
      const auto held = std::ranges::find(hold.locks, wanted.name, &Wanted::name);
      if (held == hold.locks.end() || !covers(held->mode, wanted.mode) || loan.names.size() == needed)
        continue;
      // An owner has at most one entry for a name.
      if (state.locks.find_owned(wanted.name, request.terms.owner.view(), account.view()) != nullptr)
        continue;
      if (!has_one_user(request, wanted) || can_borrow(state, id, token, wanted.name, keeps_loan))
        loan.names.push_back(wanted);
    }
    std::ranges::sort(loan.names, {}, &Wanted::name);
    if (loan.names.size() == needed) return loan;
  }
  return std::nullopt;
}

}  // namespace lock
