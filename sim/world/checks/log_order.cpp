#include "sim/world/checks/log_order.hpp"

#include <algorithm>
#include <set>
#include <vector>

#include "sim/check/models/callers.hpp"
#include "sim/check/util/timestamps.hpp"

namespace sim {

namespace {

// Returns the token of the hold from which the operation may have removed an entry.
std::optional<check::Token> released_by(const check::Operation& operation) {
  if (check::has_failed(operation)) return std::nullopt;
  return check::token_in<check::Release, check::Leave>(operation.op);
}

}  // namespace

void LogOrder::add(const lock::Event& event, Time now) {
  if (const auto* grant = base::get_if<lock::LockGranted>(&event))
    grants_.try_emplace(grant->token.value, Grant{grant->session.value, next_moment(now)});
  const auto* end = base::get_if<lock::HoldEnded>(&event);
  if (end && (end->reason == lock::EndReason::released || end->reason == lock::EndReason::session_closed))
    releases_.try_emplace(end->token.value, next_moment(now));
}

// A server applies a batch of entries at one time. Their moments must differ, or the checker would try every
// order of them.
std::int64_t LogOrder::next_moment(Time now) {
  return last_moment_ = std::max<std::int64_t>(last_moment_ + 1, now.count());
}

check::Candidate LogOrder::candidate_for(const check::History& history) const {
  std::set<check::Token> received;
  std::set<std::uint64_t> sessions;
  std::set<check::Token> reentered;  // The log does not show which of their releases was the last.
  for (const auto& operation : history) {
    if (const auto token = check::new_token(operation)) received.insert(*token);
    if (check::is_reentry(operation)) reentered.insert(*check::granted_token(operation));
    if (operation.asker) sessions.insert(operation.asker->session);
  }
  // The times of the grants that no client has received. 0 stands for the sessions that no client has
  // learned.
  std::map<std::uint64_t, std::vector<std::int64_t>> unreceived;
  for (const auto& [token, grant] : grants_) {
    if (!received.contains(token))
      unreceived[sessions.contains(grant.session) ? grant.session : 0].push_back(grant.at);
  }
  return [this, unreceived, reentered](const check::Operation& operation) -> std::optional<std::int64_t> {
    if (const auto token = check::new_token(operation)) {
      const auto grant = grants_.find(*token);
      return grant == grants_.end() ? std::nullopt : std::optional(grant->second.at);
    }
    if (const auto token = released_by(operation)) {
      const auto release = releases_.find(*token);
      if (release == releases_.end() || reentered.contains(*token)) return std::nullopt;
      return release->second;
    }
    if (operation.ret || check::lock_request(operation) == nullptr) return std::nullopt;
    const auto of_session = unreceived.find(operation.asker ? operation.asker->session : 0);
    if (of_session == unreceived.end()) return check::kNever;
    auto times = of_session->second;
    std::erase_if(times, [&](std::int64_t at) { return at < operation.start; });
    if (times.size() > 1) return std::nullopt;
    return times.empty() ? check::kNever : times.front();
  };
}

}  // namespace sim
