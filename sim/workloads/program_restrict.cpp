// This client lets every account do everything, except during short restrictions: an account loses some
// rights, some names get a tight quota, or an access key expires or is revoked. It restricts the names that
// the other clients use, whatever their programs are.
#include <algorithm>
#include <iterator>
#include <utility>

#include "sim/workloads/rounds.hpp"

namespace sim {

namespace {

// Uploads must finish even if this client never ends a restriction, so their names are exempt.
constexpr std::string_view kUploadPrefix = "object/";

class Restrict : public Rounds {
 public:
  explicit Restrict(const ProgramTuning& tuning) : Rounds(tuning) {}

 private:
  using Changes = std::vector<lock::PolicyChange>;

  // Each request states the whole policy, so it also repairs the effect of a lost reply or of a restore.
  Task round(Agent& agent) override {
    lock::ChangePolicy request{undo_};
    const auto undone = static_cast<std::ptrdiff_t>(undo_.size());
    allow_everything(agent, request.changes);
    // The first request has no restriction, because some clients wait for its access key.
    const auto what = has_begun_ ? agent.random().below(10) : 9;
    if (what < 4) withdraw_rights(agent, request.changes);
    if (what == 4 || what == 5) set_quota(agent, request.changes);
    if (!has_begun_ || key_.lasts || what == 6) replace_key(agent);
    request.changes.emplace_back(key_);
    if (is_key_new_ && key_number_ != 0) request.changes.emplace_back(lock::RevokeKey{key_number_});
    const auto call = agent.begin(lock::Admin(request), std::chrono::seconds(3));
    co_await agent.answer(call);
    // A restored cluster may not know the number.
    if (agent.reply<lock::Refused>(call)) key_number_ = 0;
    const auto changed = agent.reply<lock::PolicyChanged>(call);
    if (!changed) co_return;
    has_begun_ = true;
    undo_.erase(undo_.begin(), undo_.begin() + undone);
    if (!std::exchange(is_key_new_, false)) co_return;
    key_number_ = changed->last_key;
    agent.world().access_keys[key_.account].push_back(key_.digest);
  }

  static lock::Rights usual_rights() {
    return {lock::Right::lock, lock::Right::write, lock::Right::break_holds};
  }

  static std::vector<std::string> other_accounts(Agent& agent) {
    auto accounts = agent.world().accounts;
    std::erase(accounts, agent.account());
    return accounts;
  }

  static void allow_everything(Agent& agent, Changes& changes) {
    changes.emplace_back(lock::Allow{agent.account(), "*", {lock::Right::administer}});
    changes.emplace_back(lock::Allow{"@staff", "*", usual_rights()});
    changes.emplace_back(lock::Allow{"@uploaders", std::string(kUploadPrefix) + "*", usual_rights()});
    for (const auto& account : other_accounts(agent)) {
      changes.emplace_back(lock::JoinGroup{"staff", account});
      changes.emplace_back(lock::JoinGroup{"uploaders", account});
    }
  }

  // Returns a name or key that is in use, or a prefix of it.
  static std::string any_pattern(Agent& agent) {
    const auto& names = agent.world().names_in_use;
    if (names.empty()) return "*";
    auto pattern = *std::next(names.begin(), static_cast<std::ptrdiff_t>(agent.random().below(names.size())));
    if (agent.random().chance(600'000))
      pattern = pattern.substr(0, agent.random().below(pattern.size() + 1)) + "*";
    return lock::check_pattern(pattern) ? pattern : "*";
  }

  // One account leaves the group, and keeps only a few rights of its own.
  void withdraw_rights(Agent& agent, Changes& changes) {
    const auto accounts = other_accounts(agent);
    if (accounts.empty()) return;
    auto& random = agent.random();
    const auto& account = accounts[random.below(accounts.size())];
    changes.emplace_back(lock::LeaveGroup{"staff", account});
    for (auto rules = random.below(4); rules > 0; --rules) {
      lock::Allow allow{account, random.chance(250'000) ? "*" : any_pattern(agent), {}};
      allow.rights.add(static_cast<lock::Right>(1 + random.below(4)));
      if (random.chance(300'000)) allow.rights.add(static_cast<lock::Right>(1 + random.below(4)));
      undo_.emplace_back(lock::Disallow{allow.who, allow.names, allow.rights});
      changes.emplace_back(std::move(allow));
    }
  }

  void set_quota(Agent& agent, Changes& changes) {
    auto& random = agent.random();
    lock::SetQuota set{any_pattern(agent), {}};
    const auto prefix = std::string_view(set.names).substr(0, set.names.find('*'));
    if (kUploadPrefix.starts_with(prefix) || prefix.starts_with(kUploadPrefix)) return;
    if (random.chance(400'000)) set.quota.locks = random.below(3);
    if (random.chance(400'000)) set.quota.waiters = random.below(3);
    if (random.chance(400'000)) set.quota.records = random.below(5);
    if (random.chance(400'000)) set.quota.bytes = random.below(120);
    if (random.chance(200'000)) set.quota.requests = 20 + random.below(100);
    set.is_cluster_wide = random.chance(300'000);
    undo_.emplace_back(lock::SetQuota{set.names, {}});
    changes.emplace_back(std::move(set));
  }

  void replace_key(Agent& agent) {
    auto& random = agent.random();
    key_ = {agent.world().account_with_key.value_or(agent.account()), {}, {}, "a test"};
    while (key_.digest.size() < 32) key_.digest += static_cast<char>('a' + random.below(26));
    if (has_begun_ && random.chance(400'000)) key_.lasts = lock::Millis(random.between(50, 800));
    is_key_new_ = true;
  }

  bool has_begun_ = false;
  Changes undo_;  // ends every restriction that may be in force
  lock::AddKey key_;
  bool is_key_new_ = false;       // The servers have not confirmed `key_` yet.
  std::uint64_t key_number_ = 0;  // of the key that the clients present
};

}  // namespace

std::unique_ptr<Program> make_restrict(const ProgramTuning& tuning) {
  return std::make_unique<Restrict>(tuning);
}

}  // namespace sim
