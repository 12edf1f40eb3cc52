#include "core/host/routing/remote_sessions.hpp"

#include <algorithm>
#include <utility>

namespace host {

void RemoteSessions::register_and_submit(GroupId group) {
  const auto& command = *lock::command_in<lock::Sequenced>(call_.request());
  unregistered_ = lock::sessions_in(command.operation);
  std::erase_if(unregistered_, [&](lock::SessionId session) {
    return session == command.session || session >= lock::kSessionOfNoGroup;
  });
  unregistered_.push_back(command.session);
  std::erase_if(unregistered_,
                [&](lock::SessionId session) { return lock::owning_group_of(session) == group; });
  register_next(group);
}

// The owning group of each session registers it with `group`.
void RemoteSessions::register_next(GroupId group) {
  if (unregistered_.empty()) return call_.submit(group);
  const auto session = unregistered_.back();
  unregistered_.pop_back();
  const auto then = [this, group, session](lock::Reply reply) {
    if (base::holds_alternative<lock::SessionRegistered>(reply)) return register_next(group);
    if (!base::holds_alternative<lock::SessionExpired>(reply)) return call_.reply(lock::LeadershipLost{});
    auto& command = base::get<lock::Sequenced>(base::get<lock::Command>(call_.request()));
    if (session == command.session) return call_.reply(std::move(reply));
    // The refusal has to come from the group's log, because another copy of the request may be applied there.
    for (auto& write : base::get<lock::Transaction>(command.operation).writes) {
      auto* put = base::get_if<lock::PutKey>(&write);
      if (put != nullptr && put->session == session) put->session = lock::kSessionOfNoGroup;
    }
    register_next(group);
  };
  call_.side_request(call_.owner_of(session), lock::Command(lock::RegisterSession{session, group}),
                     server_identity(), then);
}

void RemoteSessions::reply(GroupId group, lock::Reply reply) {
  if (needs_conversion(group, reply)) return convert_lease(group, std::move(reply));
  const auto* kept = base::get_if<lock::KeptAlive>(&reply);
  if (kept == nullptr || kept->visited.empty()) return call_.reply(std::move(reply));
  // Each group ends the session by its own clock, and reports broken holds to the next renewal. So a renewal
  // must reach every group in which the session is registered.
  renewal_ = *kept;
  renewed_in_ = {group};
  renew_in(kept->visited);
  if (pending_renewals_ == 0) call_.reply(std::move(renewal_));
}

// A client measures the end of a hold by the clock of its session's owning group.
bool RemoteSessions::needs_conversion(GroupId group, const lock::Reply& reply) const {
  const auto* command = lock::command_in<lock::Sequenced>(call_.request());
  if (command == nullptr || owner_ == group) return false;
  const auto* acquire = base::get_if<lock::Acquire>(&command->operation);
  const auto* granted = base::get_if<lock::Granted>(&reply);
  if (granted == nullptr) return base::holds_alternative<lock::Renewed>(reply);
  // The reply to a Cancel does not say whether the hold is detached.
  if (base::holds_alternative<lock::Cancel>(command->operation)) return true;
  return granted->ends_by || (acquire != nullptr && acquire->detached);
}

// The owning group's clock is read first, so the remaining time is never overstated.
void RemoteSessions::convert_lease(GroupId group, lock::Reply reply) {
  read_clock(owner_, [this, group, reply = std::move(reply)](lock::LogTime owner_now) {
    read_clock(group, [this, owner_now, converted = reply](lock::LogTime group_now) mutable {
      const auto convert = [&](lock::LogTime end) { return owner_now + lock::time_between(group_now, end); };
      auto* grant = base::get_if<lock::Granted>(&converted);
      auto& lease = grant != nullptr ? grant->lease : base::get<lock::Renewed>(converted).lease;
      lease = {owner_now, convert(lease.end)};
      if (grant != nullptr && grant->ends_by) grant->ends_by = convert(*grant->ends_by);
      call_.reply(std::move(converted));
    });
  });
}

// The reply to a renewal carries the group's time.
void RemoteSessions::read_clock(GroupId group, std::function<void(lock::LogTime)> then) {
  const lock::Command renewal = lock::KeepAlive{session_in(call_.request())};
  call_.side_request(group, renewal, call_.by(),
                     [this, group, then = std::move(then)](const lock::Reply& reply) {
                       // If the first group has adopted the session during this call, its replies have
                       // changed their clock.
                       const auto* kept = base::get_if<lock::KeptAlive>(&reply);
                       if (kept != nullptr && (!kept->is_adopted || group == owner_))
                         return then(kept->lease.stamp);
                       // The request was applied, even if the session has ended since. The client retries to
                       // get the result.
                       call_.reply(lock::LeadershipLost{});
                     });
}

void RemoteSessions::renew_in(const std::vector<GroupId>& groups) {
  auto renewal = base::get<lock::KeepAlive>(base::get<lock::Command>(call_.request()));
  renewal.acknowledged = std::max(renewal.acknowledged, renewal_.acknowledged);
  renewal.announced.reset();
  for (const GroupId group : groups) {
    if (call_.is_removed(group) || !renewed_in_.insert(group).second) continue;
    ++pending_renewals_;
    call_.side_request(group, lock::Command(renewal), call_.by(),
                       [this](const lock::Reply& reply) { on_renewed(reply); });
  }
}

void RemoteSessions::on_renewed(const lock::Reply& reply) {
  if (const auto* kept = base::get_if<lock::KeptAlive>(&reply)) {
    const auto left = lock::time_between(kept->lease.stamp, kept->lease.end);
    renewal_.lease.end = std::min(renewal_.lease.end, renewal_.lease.stamp + left);
    renewal_.taken.insert(renewal_.taken.end(), kept->taken.begin(), kept->taken.end());
    renew_in(kept->visited);
  } else if (!base::holds_alternative<lock::Elsewhere>(reply)) {
    // That group has not extended its lease, and may end the session's holds. If the session has ended there,
    // the retry learns that from the owning group. Only a group that is being removed replies with Elsewhere.
    return call_.reply(lock::LeadershipLost{});
  }
  if (--pending_renewals_ == 0) call_.reply(std::move(renewal_));
}

}  // namespace host
