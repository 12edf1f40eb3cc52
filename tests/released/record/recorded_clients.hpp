// The sessions through which a generator sends its requests. Each step uses a new name and new sessions.
#pragma once

#include <string>
#include <vector>

#include "core/base/random.hpp"
#include "tests/released/record/recorded_cluster.hpp"

namespace released {

class RecordedClients {
 public:
  RecordedClients(RecordedCluster& cluster, base::Random& random) : cluster_(cluster), random_(random) {}

 protected:
  // A client is its last request. If its session was refused, its requests get SessionExpired.
  using Client = lock::Sequenced;

  static constexpr std::int64_t kPeriodMs = 4'000;
  static constexpr lock::Millis kLease{1'000};

  static lock::Identity root() { return {std::string(lock::kLocalRoot)}; }
  static lock::DetachedEntry entry_of(const Client& client) { return {client.session, client.sequence}; }
  static lock::Token token_of(const lock::Reply& reply) {
    const auto* granted = base::get_if<lock::Granted>(&reply);
    return granted != nullptr ? granted->token : lock::Token();
  }
  static lock::Acquire detached(const std::string& name, const std::string& owner = "") {
    lock::Acquire acquire;
    acquire.locks = {{name, lock::Exclusive{}}};
    acquire.detached = kLease;
    acquire.terms.owner = base::Bytes(owner);
    return acquire;
  }

  std::uint64_t below(std::uint64_t count) { return random_.below(count); }
  bool one_in(std::uint64_t count) { return below(count) == 0; }
  GroupId group() const { return cluster_.owner_of(name_).group(); }

  Client open(const std::string& who = "m0:1", lock::SessionId parent = {},
              const lock::Identity& by = root()) {
    lock::OpenSession request{.ttl = lock::Millis(5'000), .who = who, .by = by};
    request.parent = parent;
    const auto reply = cluster_.apply(group(), {request});
    Client client;
    client.by = by;
    if (const auto* opened = base::get_if<lock::SessionOpened>(&reply)) {
      client.session = opened->session;
      open_.push_back({client.session, by});
    }
    return client;
  }

  void close_sessions() {
    for (const auto& close : std::exchange(open_, {}))
      cluster_.apply(lock::owning_group_of(close.session), {close});
  }

  static const Client& next(Client& client, const lock::Operation& operation) {
    client.sequence = client.sequence.next();
    client.operation = operation;
    return client;
  }
  lock::Reply send(Client& client, const lock::Operation& operation) {
    return cluster_.route(next(client, operation));
  }

  void move_name() { cluster_.move(lock::only(name_), GroupId(below(kGroupsRecorded))); }
  void let_time_pass() {
    cluster_.advance_to(cluster_.machine(group()).stamp() + lock::Millis(50));
    cluster_.apply(group(), {lock::CountQuotas{}});
  }

  lock::Once call_at(std::int64_t now, std::int64_t length_ms = kPeriodMs) {
    const auto begins = now - now % length_ms;
    lock::Once once;
    once.name = name_;
    once.keep = lock::Millis(5'000);
    once.attempts = 2;
    once.on_fail = steps_ % 2 == 0 ? lock::OnFail::next : lock::OnFail::replay;
    once.period = {begins, begins + length_ms, begins + 2 * length_ms, std::to_string(length_ms) + "ms"};
    once.called_at = now;
    once.claim = lock::PeriodClaim{.tenure = one_in(5) ? 2u : 1u};
    if (!one_in(3)) once.claim->delay_max = lock::Millis(length_ms / 2);
    return once;
  }

  RecordedCluster& cluster_;
  base::Random& random_;
  std::uint64_t steps_ = 0;
  std::string name_;                      // of the current step
  std::vector<lock::CloseSession> open_;  // the sessions of the current step
};

}  // namespace released
