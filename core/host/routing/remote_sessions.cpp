// Sessions in other groups than their home: what a group needs to know before it is asked, and what a client
// is told of leases that several clocks count.
#include <algorithm>
#include <utility>

#include "core/host/host.hpp"

namespace host {

// The home of the caller's session tells that group of it, and so does that of each session with which a key
// is to go.
void Host::introduce(const CallId& id, GroupId group) {
  const auto& request = base::get<lock::Sequenced>(base::get<lock::Command>(call_of(id).asked->request));
  auto sessions = lock::sessions_in(request.operation);
  std::erase_if(sessions, [&](lock::SessionId session) {
    return session == request.session || session >= lock::kSessionOfNoGroup;
  });
  sessions.push_back(request.session);
  std::erase_if(sessions, [&](lock::SessionId session) { return lock::home_of(session) == group; });
  introduce(id, group, std::move(sessions));
}

// The last first.
void Host::introduce(const CallId& id, GroupId group, std::vector<lock::SessionId> sessions) {
  if (sessions.empty()) return ask(id, group);
  const auto session = sessions.back();
  sessions.pop_back();
  const auto then = [this, id, group, session, rest = std::move(sessions)](lock::Reply reply) mutable {
    if (base::holds_alternative<lock::SessionRegistered>(reply)) return introduce(id, group, std::move(rest));
    if (!base::holds_alternative<lock::SessionExpired>(reply)) return answer(id, lock::LeadershipLost{});
    Call& call = call_of(id);
    auto changed = *call.asked;
    auto& request = base::get<lock::Sequenced>(base::get<lock::Command>(changed.request));
    if (session == request.session) return answer(id, std::move(reply));
    // The refusal has to come from the group's log: another copy of the request may be carried out there.
    for (auto& write : base::get<lock::Transaction>(request.operation).writes) {
      auto* put = base::get_if<lock::PutKey>(&write);
      if (put != nullptr && put->session == session) put->session = lock::kSessionOfNoGroup;
    }
    call.asked = std::make_shared<const wire::ClientRequest>(std::move(changed));
    introduce(id, group, std::move(rest));
  };
  dispatcher_.ask(home_of(session), lock::Command(lock::RegisterSession{session, group}), this_server(),
                  while_open(id, then));
}

// A client measures when a hold ends by the clock of its session's home, and other groups have clocks of
// their own. Both are read, the home's first: what is left after that is never told to be more. Whether the
// answer waits for it.
bool Host::translate_end(const CallId& id, GroupId group, const lock::Reply& reply) {
  const auto* command =
      base::get_if<lock::Sequenced>(base::get_if<lock::Command>(&call_of(id).asked->request));
  if (command == nullptr || home_of(command->session) == group) return false;
  const auto* acquire = base::get_if<lock::Acquire>(&command->operation);
  const auto* granted = base::get_if<lock::Granted>(&reply);
  const bool ends = granted != nullptr && (granted->ends_by || (acquire != nullptr && acquire->detached));
  if (!ends && !base::holds_alternative<lock::Renewed>(reply)) return false;
  const lock::Command look = lock::KeepAlive{command->session};
  read_clock(id, home_of(command->session), look, [this, id, group, look, reply](lock::LogTime home) {
    read_clock(id, group, look, [this, id, home, its = reply](lock::LogTime there) mutable {
      const auto translated = [&](lock::LogTime end) { return home + lock::time_between(there, end); };
      auto* grant = base::get_if<lock::Granted>(&its);
      auto& lease = grant != nullptr ? grant->lease : base::get<lock::Renewed>(its).lease;
      lease = {home, translated(lease.end)};
      if (grant != nullptr && grant->ends_by) grant->ends_by = translated(*grant->ends_by);
      answer(id, std::move(its));
    });
  });
  return true;
}

// As the answer to a renewal tells it. Where none comes the client is told what is known: it asks again.
void Host::read_clock(const CallId& id, GroupId group, const lock::Command& renewal,
                      std::function<void(lock::LogTime)> then) {
  dispatcher_.ask(group, renewal, call_of(id).by,
                  while_open(id, [this, id, then = std::move(then)](const lock::Reply& reply) {
                    if (const auto* kept = base::get_if<lock::KeptAlive>(&reply))
                      return then(kept->lease.stamp);
                    // What is to be told has happened, even if the session is over by now.
                    answer(id, lock::LeadershipLost{});
                  }));
}

// Wherever the session has gone on to. A group that ends its holds there counts on its client to hear of it
// before they are given to others: with the next renewal, which therefore has to reach that group first.
// Whether the answer waits for it.
bool Host::renew_guest(const CallId& id, const lock::Reply& reply) {
  const auto* kept = base::get_if<lock::KeptAlive>(&reply);
  if (kept == nullptr || kept->visited.empty()) return false;
  Call& call = call_of(id);
  const auto session = base::get<lock::KeepAlive>(base::get<lock::Command>(call.asked->request)).session;
  call.renewal = std::make_unique<Renewal>(Renewal{*kept, {home_of(session)}});
  renew_in(id, kept->visited);
  return true;
}

void Host::renew_in(const CallId& id, const std::vector<GroupId>& groups) {
  Call& call = call_of(id);
  auto renewal = base::get<lock::KeepAlive>(base::get<lock::Command>(call.asked->request));
  renewal.acknowledged = std::max(renewal.acknowledged, call.renewal->kept.acknowledged);
  for (const GroupId group : groups) {
    if (!call.renewal->asked.insert(group).second) continue;
    ++call.renewal->awaited;
    dispatcher_.ask(group, lock::Command(renewal), call.by,
                    while_open(id, [this, id](const lock::Reply& its) { guest_renewed(id, its); }));
  }
}

void Host::guest_renewed(const CallId& id, const lock::Reply& reply) {
  Renewal& renewal = *call_of(id).renewal;
  if (const auto* its = base::get_if<lock::KeptAlive>(&reply)) {
    auto& kept = renewal.kept;
    const auto left = lock::time_between(its->lease.stamp, its->lease.end);
    kept.lease.end = std::min(kept.lease.end, kept.lease.stamp + left);
    kept.taken.insert(kept.taken.end(), its->taken.begin(), its->taken.end());
    renew_in(id, its->visited);
  } else if (!base::holds_alternative<lock::SessionExpired>(reply)) {
    // Of holds there nothing is known.
    return answer(id, lock::LeadershipLost{});
  }
  if (--renewal.awaited == 0) answer(id, lock::Reply(std::move(renewal.kept)));
}

}  // namespace host
