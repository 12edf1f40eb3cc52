#include "sim/world/checks/log_order.hpp"

#include <algorithm>
#include <set>
#include <vector>

#include "sim/check/models/callers.hpp"
#include "sim/check/util/timestamps.hpp"

namespace sim {

void LogOrder::add(const lock::LockGranted& grant, Time now) {
  grants_.try_emplace(grant.token.value, Grant{grant.session.value, now.count()});
}

check::Candidate LogOrder::candidate_for(const check::History& history) const {
  std::set<check::Token> received;
  std::set<std::uint64_t> sessions;
  for (const auto& operation : history) {
    if (const auto token = check::new_token(operation)) received.insert(*token);
    if (operation.asker) sessions.insert(operation.asker->session);
  }
  // The times of the grants that no client has received. 0 stands for the sessions that no client has
  // learned.
  std::map<std::uint64_t, std::vector<std::int64_t>> unreceived;
  for (const auto& [token, grant] : grants_) {
    if (!received.contains(token))
      unreceived[sessions.contains(grant.session) ? grant.session : 0].push_back(grant.at);
  }
  return [this, unreceived](const check::Operation& operation) -> std::optional<std::int64_t> {
    if (const auto token = check::new_token(operation)) {
      const auto grant = grants_.find(*token);
      return grant == grants_.end() ? std::nullopt : std::optional(grant->second.at);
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
