// This client changes rules, groups, access keys and quotas while the others work.
#include <algorithm>

#include "sim/workloads/rounds.hpp"

namespace sim {

namespace {

class Administrator : public Rounds {
 public:
  explicit Administrator(const ProgramTuning& tuning) : Rounds(tuning) {}

 private:
  Task round(Agent& agent) override {
    lock::ChangePolicy request;
    // The first changes are retried until they are confirmed.
    if (!has_begun_) request.changes = first_changes(agent);
    while (has_begun_ && (request.changes.empty() || agent.random().chance(300'000)))
      request.changes.push_back(any_change(agent));
    const auto call = agent.begin(lock::Admin(request), std::chrono::seconds(3));
    co_await agent.answer(call);
    const auto changed = agent.reply<lock::PolicyChanged>(call);
    if (!changed) co_return;
    has_begun_ = true;
    last_key_ = changed->last_key;
    for (const auto& change : request.changes) remember(agent, change);
  }

  static const std::string& any(Agent& agent, const std::vector<std::string>& of) {
    return of[agent.random().below(of.size())];
  }
  std::string any_pattern(Agent& agent) const {
    const auto name = tuning().name_of(agent.random().below(tuning().keys));
    const std::string patterns[] = {name, name + "*",        name + "/*", tuning().of + "/*",
                                    "*",  "kv:" + name + "*"};
    return patterns[agent.random().below(std::size(patterns))];
  }

  // Each account gets one name. Every second account also gets all names, through a group.
  std::vector<lock::PolicyChange> first_changes(Agent& agent) const {
    std::vector<lock::PolicyChange> changes = {
        lock::Allow{agent.account(), "*", {lock::Right::administer}},
        lock::Allow{"@staff", tuning().of + "/*", {lock::Right::lock, lock::Right::write}}};
    std::uint32_t number = 0;
    for (const auto& account : agent.world().accounts) {
      const auto names = tuning().name_of(number++ % tuning().keys) + "*";
      changes.push_back(lock::Allow{account, names, {lock::Right::lock, lock::Right::write}});
      if (number % 2 == 1) changes.push_back(lock::JoinGroup{"staff", account});
    }
    return changes;
  }

  lock::PolicyChange any_change(Agent& agent) const {
    auto& random = agent.random();
    const auto& accounts = agent.world().accounts;
    switch (random.below(10)) {
      case 0:
        return lock::JoinGroup{"staff", any(agent, accounts)};
      case 1:
        return lock::LeaveGroup{"staff", any(agent, accounts)};
      case 2:
      case 3:
        return any_key(agent);
      case 4:
        if (last_key_ > 0) return lock::RevokeKey{1 + random.below(last_key_)};
        return any_key(agent);
      case 5:
      case 6:
        return any_quota(agent);
      case 7:
      case 8:
        if (!allowed_.empty()) {
          const auto& allow = allowed_[random.below(allowed_.size())];
          return lock::Disallow{allow.who, allow.names, allow.rights};
        }
        [[fallthrough]];
      default:
        return any_rule(agent);
    }
  }

  // No other account may administer all names.
  lock::Allow any_rule(Agent& agent) const {
    auto& random = agent.random();
    auto subjects = agent.world().accounts;
    subjects.insert(subjects.end(), {"@staff", "@*", "*"});
    lock::Allow allow{any(agent, subjects), any_pattern(agent), {}};
    allow.rights.add(static_cast<lock::Right>(1 + random.below(4)));
    if (random.chance(300'000)) allow.rights.add(lock::Right::lock);
    if (allow.names != "*" && random.chance(100'000)) allow.rights.add(lock::Right::administer);
    return allow;
  }

  lock::AddKey any_key(Agent& agent) const {
    lock::AddKey key{any(agent, agent.world().accounts), {}, {}, "a test"};
    while (key.digest.size() < 32) key.digest += static_cast<char>('a' + agent.random().below(26));
    if (agent.random().chance(300'000)) key.lasts = lock::Millis(agent.random().between(500, 5'000));
    return key;
  }

  lock::SetQuota any_quota(Agent& agent) const {
    auto& random = agent.random();
    lock::SetQuota set{any_pattern(agent), {}};
    if (random.chance(300'000)) return set;
    if (random.chance(500'000)) set.quota.locks = random.below(8);
    if (random.chance(300'000)) set.quota.waiters = random.below(8);
    if (random.chance(300'000)) set.quota.records = random.below(8);
    if (random.chance(300'000)) set.quota.bytes = random.below(400);
    return set;
  }

  void remember(Agent& agent, const lock::PolicyChange& change) {
    if (const auto* allow = base::get_if<lock::Allow>(&change); allow && allow->who != agent.account())
      allowed_.push_back(*allow);
    if (const auto* disallow = base::get_if<lock::Disallow>(&change)) {
      std::erase_if(allowed_, [&](const lock::Allow& allow) {
        return allow.who == disallow->who && allow.names == disallow->names;
      });
    }
    if (const auto* key = base::get_if<lock::AddKey>(&change))
      agent.world().access_keys[key->account].push_back(key->digest);
  }

  bool has_begun_ = false;
  std::uint64_t last_key_ = 0;
  std::vector<lock::Allow> allowed_;
};

}  // namespace

std::unique_ptr<Program> make_administrator(const ProgramTuning& tuning) {
  return std::make_unique<Administrator>(tuning);
}

}  // namespace sim
