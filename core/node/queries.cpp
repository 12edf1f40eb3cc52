// Linearizable reads at the leader, and the queries that stand until something changes.
#include <algorithm>
#include <utility>

#include "core/base/check.hpp"
#include "core/base/overload.hpp"
#include "core/node/node.hpp"

namespace node {
namespace {

lock::Groups groups_of(base::GroupId group, const raft::Raft& raft, const lock::Machine& machine) {
  lock::GroupView view{.id = group, .leader = {}, .names = machine.names_here({})};
  const auto* placement = machine.placement();
  for (const auto& [session, its] : machine.sessions())
    view.sessions += placement == nullptr || placement->home(session) == group ? 1 : 0;
  view.locks = machine.locks().size();
  view.records = machine.records().size() + machine.keys().size();
  for (const auto& member : raft.configuration().members) {
    if (member.id == raft.leader()) view.leader = member.address;
    if (raft.configuration().is_voter(member.id)) view.servers.push_back(lock::server_of(group, member.id));
  }
  std::ranges::sort(view.servers);
  const auto& map = machine.map();
  lock::Groups groups{{std::move(view)}, map.version, map.placement_policy};
  for (const auto& [other, replicas] : map.groups) {
    if (!replicas.is_placed) groups.moving[other] = replicas.servers();
  }
  return groups;
}

// How old a leader's reading of the log clock may become: at the permitted drift it errs by 10 ms then.
constexpr base::Duration kClockReadingAgeMax = std::chrono::seconds(10);
// Where none has been told yet.
constexpr base::Duration kClockAskedAgain = std::chrono::seconds(1);

}  // namespace

// All queries of a step that ask for the same share one read index and one round of heartbeats.
void Node::start_reads(Instant now) {
  for (auto& [consistency, readings] : std::exchange(new_reads_, {})) {
    if (consistency == lock::Consistency::stale) {
      counters_.queries_stale += readings.size();
      for (const auto& reading : readings) answer(reading, false);
    } else if (!raft_.leader() || halted_) {
      for (const auto& reading : readings) respond(reading.ticket, redirection());
    } else {
      const bool lease = consistency == lock::Consistency::lease;
      (lease ? counters_.queries_lease : counters_.queries_linearizable) += readings.size();
      const auto id = raft_.read(now, lease ? raft::ReadBy::lease : raft::ReadBy::round);
      reads_[id] = std::move(readings);
      clock_asked_ = {raft_.term(), now};
    }
  }
  read_clock(now);
}

// Before anybody wants to know a time: what a follower tells without a read of its own (a wait that is over,
// a stale read) counts from the last one.
void Node::read_clock(Instant now) {
  if (raft_.is_leader() || !raft_.leader()) return;
  const auto age_max = raft_.log_time_at_most(now) ? kClockReadingAgeMax : kClockAskedAgain;
  if (clock_asked_ && clock_asked_->first == raft_.term() && now - clock_asked_->second < age_max) return;
  ++counters_.clock_readings;
  clock_asked_ = {raft_.term(), now};
  reads_[raft_.read(now)] = {};
}

void Node::finish_reads(const raft::Output& output) {
  for (const auto& ready : output.reads_ready) {
    auto reads = reads_.extract(ready.id);
    CHECK(reads);
    auto& waiting = confirmed_[ready.index];
    for (auto& reading : reads.mapped()) {
      if (halted_) {
        respond(reading.ticket, redirection());
      } else {
        waiting.push_back(std::move(reading));
      }
    }
  }
  for (const auto id : output.reads_failed) {
    const auto reads = reads_.extract(id);
    CHECK(reads);
    for (const auto& reading : reads.mapped()) respond(reading.ticket, redirection());
  }
  answer_applied();
}

// A leader that has applied an entry of its own term has applied all that was committed before it: its reads
// wait for nothing here. A follower's may wait for entries that are on their way.
void Node::answer_applied() {
  while (!confirmed_.empty() && confirmed_.begin()->first <= applied_) {
    const auto readings = confirmed_.extract(confirmed_.begin());
    for (const auto& reading : readings.mapped()) answer(reading, true);
  }
}

void Node::answer(const Reading& reading, bool is_confirmed) {
  base::visit(base::Overload{
                 [&](const lock::Query& query) { answer(reading.ticket, reading.by, query, is_confirmed); },
                 [&](base::Level needed) { answer(reading.ticket, needed); }},
             reading.query);
}

// By what is applied here.
std::optional<lock::Refused> Node::refuse(const lock::Identity& by, const lock::Query& query) const {
  if (base::holds_alternative<lock::GetHealth>(query)) return std::nullopt;
  const auto* keys = base::get_if<lock::GetKeys>(&query);
  if (const auto status = keys ? lock::check(keys->range) : base::Done{}; !status) return status.failure();
  const auto now = read_time();
  if (auto refused = machine_.refuse_unknown(by, now); refused || machine_.policy().is_open()) return refused;
  const auto see = [&](const std::string& names) {
    return machine_.refuse(by, lock::Right::see, names, now);
  };
  using Refusal = std::optional<lock::Refused>;
  return base::visit(
      base::Overload{
          [&](const lock::GetStatus& q) { return see(q.name); },
          [&](const lock::WaitStatus& q) { return see(q.name); },
          [&](const lock::CheckHold& q) { return see(q.name); },
          [&](const lock::GetAudit& q) { return see(q.name.empty() ? "*" : q.name); },
          [&](const lock::Watch& q) {
            if (!Watches::check(q)) return Refusal();  // it is refused for that
            if (lock::is_scoped(q.name)) return see(lock::pattern_of(lock::watched_keys(q.name)));
            return see(q.name.empty() || q.name.back() == '/' ? q.name + "*" : q.name);
          },
          [](const lock::List&) { return Refusal(); },
          [&](const lock::GetSettings&) { return machine_.refuse_any(by, now); },
          [](const lock::GetPolicy&) { return Refusal(); },
          [&](const lock::GetGroups&) { return machine_.refuse_any(by, now); },
          [&](const lock::GetBackup&) { return machine_.refuse(by, lock::Right::administer, "*", now); },
          [&](const lock::FindRequest&) { return machine_.refuse(by, lock::Right::administer, "*", now); },
          [&](const lock::GetKeys& q) { return see(lock::pattern_of(q.range)); },
          [](const lock::GetHealth&) { return Refusal(); }},
      query);
}

// A waiter may be shown another name of its request.
lock::NameView Node::view(const lock::GetStatus& query, const lock::Identity& by) const {
  const auto now = read_time();
  const auto waiter = machine_.is_session_of(query.waiter, by, now) ? query.waiter : lock::SessionId();
  auto view = machine_.view(query.name, waiter, now);
  if (view.name != query.name && machine_.refuse(by, lock::Right::see, view.name, now))
    view = machine_.view(query.name, now);
  machine_.hide_unseen(view, by, now);
  return view;
}

void Node::answer(Ticket ticket, const lock::Identity& by, const lock::Query& query, bool is_confirmed) {
  if (auto there = elsewhere(query)) return respond(ticket, std::move(*there));
  if (auto refused = refuse(by, query)) return respond(ticket, std::move(*refused));
  const auto now = read_time();
  base::visit(base::Overload{
                 [&](const lock::GetStatus& q) { respond(ticket, view(q, by)); },
                 [&](const lock::WaitStatus& q) { wait(ticket, by, q); },
                 [&](const lock::List& q) {
                   auto listing = machine_.list(q.prefix, q.after, now, by);
                   if (machine_.placement())
                     listing.covers = machine_.names_here(lock::beginning_with(q.prefix));
                   respond(ticket, std::move(listing));
                 },
                 [&](const lock::CheckHold& q) {
                   const auto left = machine_.hold_left(q.name, q.token, now);
                   if (left) return respond(ticket, lock::HoldStands{*left});
                   respond(ticket, lock::NotHeld{});
                 },
                 [&](const lock::GetAudit& q) { respond(ticket, machine_.audit(q, now)); },
                 [&](const lock::GetSettings&) { respond(ticket, machine_.settings()); },
                 [&](const lock::GetPolicy&) { respond(ticket, machine_.policy(by, now)); },
                 [&](const lock::GetGroups&) { respond(ticket, groups_of(config_.group, raft_, machine_)); },
                 [&](const lock::FindRequest& q) { respond(ticket, machine_.find_request(q)); },
                 [&](const lock::GetBackup& q) { respond(ticket, backup(q)); },
                 [&](const lock::Watch& q) { stand(ticket, by, q, is_confirmed); },
                 [&](const lock::GetKeys& q) { respond(ticket, machine_.keys(q, now)); },
                 [&](const lock::GetHealth&) { respond(ticket, health()); }},
             query);
}

base::LogTime Node::read_time() const {
  if (raft_.is_leader()) return raft_.log_time();
  // Under a leader of 83c91c0 nobody has told: an entry's way here is what it errs by.
  const auto since = std::chrono::floor<std::chrono::milliseconds>(now_ - stamp_seen_.second);
  const auto counted = stamp_seen_.first + std::max(since, std::chrono::milliseconds(0));
  return std::max(machine_.stamp(), raft_.log_time_at_most(now_).value_or(counted));
}

void Node::abandon(Ticket ticket) {
  if (std::erase_if(admin_, [&](const Asking& asking) { return asking.ticket == ticket; }) != 0) return;
  const auto standing = standing_.extract(ticket);
  if (!standing) {
    gone_.insert(ticket);
    return;
  }
  base::visit(base::Overload{[&](const Asked& asked) {
                              const auto queued = queued_.find(asked);
                              std::erase(queued->second, ticket);
                              if (queued->second.empty()) queued_.erase(queued);
                            },
                            [&](const Awaiting& at) {
                              const auto awaited = awaited_.find(at.name);
                              awaited->second.erase(ticket);
                              if (awaited->second.empty()) awaited_.erase(awaited);
                            },
                            [&](const Watching& at) { watches_.leave(ticket, at.name); }},
             standing.mapped());
}

lock::Reply Node::redirection() {
  ++counters_.redirections;
  const auto leader = raft_.is_in_touch(now_) ? raft_.leader() : std::nullopt;
  const auto* member = leader ? raft_.configuration().find(*leader) : nullptr;
  return lock::NotLeader{member && *leader != raft_.self() ? member->address : std::string()};
}

lock::Health Node::health() const {
  const char* role = base::visit(base::Overload{[](const raft::Follower&) { return "follower"; },
                                                [](const raft::PreCandidate&) { return "candidate"; },
                                                [](const raft::Candidate&) { return "candidate"; },
                                                [](const raft::Leader&) { return "leader"; }},
                                 raft_.role());
  lock::Health health{raft_.self().value,
                      config_.cluster.value,
                      LOCKD_VERSION,
                      role,
                      raft_.term().value,
                      raft_.leader().value_or(base::NodeId()).value,
                      raft_.commit().value,
                      raft_.log().last_index().value,
                      {},
                      {}};
  for (const auto& member : raft_.configuration().members) health.members.push_back(member.address);
  health.level = machine_.level();
  health.other_groups = static_cast<std::uint32_t>(machine_.map().groups.size());
  return health;
}

void Node::respond(Ticket ticket, lock::Reply reply) {
  // 0: of a command that the server gave itself.
  if (!ticket || gone_.erase(ticket)) return;
  ++counters_.answers;
  effects_.responses.push_back({ticket, std::move(reply)});
}

}  // namespace node
