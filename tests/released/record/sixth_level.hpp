// Generates the requests that level 6 has added or changed: entries without expiry, deadlocks of owners,
// loans to nested callers, preemption, new rules of jobs, and new access rules.
#pragma once

#include <array>
#include <string>
#include <vector>

#include "core/api/all_accounts.hpp"
#include "tests/released/record/recorded_clients.hpp"

namespace released {

class SixthLevel : public RecordedClients {
 public:
  using RecordedClients::RecordedClients;

  void step() {
    name_ = "sixth/" + std::to_string(++steps_);
    const auto kind = below(8);
    if (kind < 2)
      hold_without_expiry();
    else if (kind < 4)
      lend_to_nested_callers();
    else if (kind < 5)
      preempt_waiters(root());
    else
      retry_job();
    close_sessions();
  }

  // Runs the cases that random requests rarely reach. Requires the default limits and no access rules.
  void reach_rare_cases() {
    name_ = "sixth/rare";
    cluster_.move(lock::beginning_with(name_), group());
    close_cycle_through_semaphore();
    hold_under_lease_limit();
    check_permissions();
    close_sessions();
  }

 private:
  static lock::Acquire attached(std::vector<lock::Wanted> locks) {
    lock::Acquire acquire;
    acquire.locks = std::move(locks);
    return acquire;
  }
  static lock::Acquire endless(const std::string& name, const std::string& owner) {
    auto acquire = detached(name, owner);
    acquire.detached = lock::kNoExpiry;
    return acquire;
  }
  std::string second_name() const { return name_ + "b"; }
  void change_policy(std::vector<lock::PolicyChange> changes) {
    cluster_.apply(GroupId(0), {lock::ChangePolicy{std::move(changes), root()}});
  }

  // Two owners request two names in opposite orders, each request in a session of its own.
  void hold_without_expiry() {
    std::array clients{open(), open(), open(), open()};
    const std::array names{name_, second_name()};
    const std::array owners{"x", "y"};
    cluster_.move(lock::only(names[1]), group());
    std::array<lock::Token, 2> tokens;
    for (const std::size_t i : {0u, 1u}) {
      auto acquire = endless(names.at(i), owners.at(i));
      if (one_in(3)) acquire.detached = kLease;
      if (one_in(4)) acquire.provisional = lock::Provisional::always;
      tokens.at(i) = token_of(send(clients.at(i), acquire));
    }
    if (one_in(3)) send(clients[0], lock::Renew{name_, tokens[0], one_in(2) ? kLease : lock::kNoExpiry});
    if (one_in(3)) {
      Client inner = open("m0:2", clients[0].session);
      send(inner, detached(name_));
    }
    for (const std::size_t i : {0u, 1u}) send(clients.at(2 + i), endless(names.at(1 - i), owners.at(i)));
    if (one_in(2)) send(clients[1], lock::Break{name_, tokens[0], "stuck"});
    if (one_in(3)) move_name();
    // No entry without expiry may remain, because those would fill the small limits of later steps.
    for (const std::size_t i : {2u, 3u})
      send(clients.at(i), lock::Cancel{lock::Sequence(1), names.at(3 - i)});
    for (const std::size_t i : {0u, 1u}) {
      if (one_in(2)) send(clients.at(i), lock::Release{names.at(i), tokens.at(i)});
      send(clients.at(i), lock::Break{names.at(i), tokens.at(i), "dead", true});
    }
  }

  // Returns a request for a slot of a semaphore, for one name of a list, or for members of a pool.
  lock::Acquire lendable_request(Client& client) {
    const auto kind = below(3);
    if (kind == 0) return attached({{name_, lock::Counted{static_cast<std::uint32_t>(1 + below(2))}}});
    auto acquire = attached({{name_}, {second_name()}});
    acquire.any = 1;
    if (kind == 1) return acquire;
    name_ = "sixth/pool";
    send(client, lock::ChangePool{name_, lock::PoolAction::add, {name_ + "/1", name_ + "/2"}});
    acquire.locks = {{name_}};
    acquire.members = lock::MemberChoice{};
    return acquire;
  }

  void lend_to_nested_callers() {
    Client outer = open();
    const auto request = lendable_request(outer);
    send(outer, request);
    std::array callers{open("m0:2", outer.session), open("m0:3", outer.session), open("m1:1"),
                       open("m0:4", outer.session)};
    for (Client& caller : callers) {
      auto own = request;
      if (one_in(4)) {
        own.detached = kLease;
        own.terms.owner = base::Bytes("x");
      }
      send(caller, own);
    }
    if (one_in(4)) move_name();
    const Client& first = callers.front();
    cluster_.apply(lock::owning_group_of(first.session), {lock::CloseSession{first.session, first.by}});
  }

  // The hold and one of its waiters have a second name.
  void preempt_waiters(const lock::Identity& by) {
    Client holder = open();
    const auto both = attached({{name_}, {second_name()}});
    const auto token = token_of(send(holder, both));
    auto either = both;
    either.any = 1;
    for (const auto& request : {detached(name_), both, either}) {
      Client waiter = open();
      send(waiter, request);
    }
    Client newest = open("m1:1", {}, by);
    auto preemption = attached({{name_}});
    preemption.queueing = lock::Newest{.replaces_all = true};
    send(newest, preemption);
    for (const bool now : {false, true}) send(newest, lock::Break{name_, token, "preempted", now});
  }

  // A run fails or reaches its maximum hold time, while a caller waits for the next attempt.
  void retry_job() {
    std::array clients{open(), open(), open("m1:1", {}, one_in(2) ? root() : lock::Identity{"alice"})};
    auto once = call_at(101 * kPeriodMs - (one_in(3) ? 30 : 3'000));
    once.period->schedule += ", UTC";
    auto other_zone = once;
    other_zone.period->schedule += "+1";
    if (one_in(4)) {
      once.period.reset();
      once.claim.reset();
    }
    if (!one_in(4)) once.retry_delay = lock::Millis(80);
    if (one_in(2)) once.max_hold = lock::Millis(100);
    const auto token = token_of(send(clients[0], once));
    send(clients[1], once);
    send(clients[2], other_zone);
    if (!once.max_hold) send(clients[0], lock::FinishOnce{name_, token, 1, {}});
    if (one_in(4)) move_name();
    for (int step = 0; step < 4; ++step) let_time_pass();
    send(clients[1], lock::FinishOnce{name_, token_of(cluster_.route(clients[1])), 0, {}});
    send(clients[2], lock::PauseJob{name_, lock::JobPause{}, {}});
    send(clients[0], lock::RemoveJob{name_});
  }

  // The search first reaches a waiter that has enough permits. The cycle leads through one that lacks them.
  void close_cycle_through_semaphore() {
    std::array clients{open(), open(), open(), open()};
    const auto own = [&](std::size_t client) { return lock::Wanted{name_ + "/" + std::to_string(client)}; };
    const lock::Wanted permit{name_ + "/permits", lock::Counted{2}};
    for (const std::size_t i : {0u, 2u, 3u}) send(clients.at(i), attached({own(i)}));
    send(clients[1], attached({own(0), permit}));
    send(clients[2], attached({own(3), permit}));
    send(clients[3], attached({permit}));
    send(clients[0], attached({own(2)}));
  }

  // A request without expiry gets `ttl_max` if an operator has changed that.
  void hold_under_lease_limit() {
    lock::Limits limits;
    limits.ttl_max = lock::Millis(6'000);
    cluster_.apply(GroupId(0), {lock::Configure{lock::settings_of(limits), root()}});
    Client client = open();
    send(client, endless(name_ + "/limited", "x"));
    cluster_.apply(GroupId(0), {lock::Configure{lock::settings_of(lock::Limits()), root()}});
  }

  // An account may break the first name of a hold, and then may also see the second, and then break it.
  void check_permissions() {
    using lock::Right;
    const std::string all_accounts(lock::kAllAccounts);
    change_policy({lock::Allow{"alice", "*", {Right::administer}}});
    for (const Right right : {Right::write, Right::see, Right::break_holds}) {
      name_ = std::string("sixth/rare/") + lock::name_of(right);
      change_policy({lock::Allow{all_accounts, name_, {Right::lock, Right::break_holds}},
                     lock::Allow{"carol", second_name(), {right}}});
      preempt_waiters(lock::Identity{"carol"});
      close_sessions();
    }
  }
};

}  // namespace released
