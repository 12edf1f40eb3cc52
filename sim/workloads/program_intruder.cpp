// This client tries to use what it has no right to: other clients' sessions, parents and tokens (including
// future ones), revoked access keys, forbidden names and admin requests. It also forges the account in its
// requests.
#include <algorithm>

#include "core/base/overload.hpp"
#include "sim/workloads/rounds.hpp"

namespace sim {

namespace {

constexpr lock::Millis kSessionTtl{1'000};

class Intruder : public Rounds {
 public:
  explicit Intruder(const ProgramTuning& tuning) : Rounds(tuning) {}

 private:
  Task round(Agent& agent) override {
    // A valid key would let it act as another account.
    agent.show_key(agent.random().chance(300'000) && !tuning().is_confined ? any_key(agent) : "");
    const auto what = agent.random().below(4);
    if (what > 1) co_return co_await use_a_session(agent);
    send_forged(agent, what == 0 ? about_a_session(agent) : any_order(agent));
    co_await await_replies(agent);
  }

  // Waits long enough for the leader to reply.
  static Task await_replies(Agent& agent) {
    co_await agent.sleep(Duration(agent.random().between(10'000'000, 60'000'000)));
    agent.raw().close();
  }
  static void send_forged(Agent& agent, lock::Request request) {
    auto* command = base::get_if<lock::Command>(&request);
    const auto& accounts = agent.world().accounts;
    if (command && !accounts.empty()) {
      const lock::Identity forged{accounts[agent.random().below(accounts.size())]};
      lock::sign(*command, forged);
    }
    agent.raw().broadcast(request);
  }

  static std::string any_key(Agent& agent) {
    const auto& keys = agent.world().access_keys;
    if (keys.empty()) return std::string(32, 'x');
    const auto& account =
        std::next(keys.begin(), static_cast<std::ptrdiff_t>(agent.random().below(keys.size())));
    return account->second[agent.random().below(account->second.size())];
  }

  static lock::SessionId any_session(Agent& agent) {
    const auto& open = agent.world().open_sessions;
    const auto& all = agent.world().sessions;
    if (open.empty() || agent.random().chance(200'000))
      return lock::SessionId((all.empty() ? 0 : all.rbegin()->first.value) + 1 + agent.random().below(8));
    return std::next(open.begin(), static_cast<std::ptrdiff_t>(agent.random().below(open.size())))->second;
  }

  static std::uint64_t last_token(Agent& agent) {
    std::uint64_t last = 0;
    for (const auto& [name, token] : agent.world().last_tokens) last = std::max(last, token.value);
    return last;
  }
  // Returns the name's last token, or one that will be issued soon.
  static lock::Token any_token(Agent& agent, const std::string& name) {
    const auto& known = agent.world().last_tokens;
    if (known.contains(name) && agent.random().chance(800'000)) return known.at(name);
    return lock::Token(last_token(agent) + 1 + agent.random().below(6));
  }

  std::string any_name(Agent& agent) const { return tuning().name_of(agent.random().below(tuning().keys)); }

  lock::Request about_a_session(Agent& agent) const {
    const auto session = any_session(agent);
    const auto what = agent.random().below(3);
    if (what == 0) return lock::Command(lock::CloseSession{session});
    if (what == 1) return lock::Command(lock::KeepAlive{session});
    const lock::Sequence sequence(1 + agent.random().below(20));
    return lock::Command(lock::Sequenced{session, sequence, {}, any_operation(agent)});
  }

  lock::Operation any_operation(Agent& agent) const {
    const auto name = any_name(agent);
    const auto token = any_token(agent, name);
    // Requests that need no token can succeed.
    const auto unguarded = tuning().is_confined ? name + "/intruder" : name;
    lock::Acquire acquire;
    acquire.wait = false;
    acquire.locks = {{unguarded}};
    lock::Acquire pool = acquire;
    pool.any = 1;
    pool.locks.push_back({unguarded + "/other"});
    lock::SetStatus set;
    set.name = name;
    set.state = "done";
    set.token = token;
    set.ttl = std::chrono::seconds(1);
    lock::FinishOnce finish;
    finish.name = name + "/job";
    finish.token = any_token(agent, finish.name);
    const lock::Operation all[] = {acquire,
                                   acquire,
                                   acquire,
                                   pool,
                                   set,
                                   finish,
                                   lock::Release{name, token},
                                   lock::Release{name, token},
                                   lock::Renew{name, token, lock::Millis(500)},
                                   lock::Downgrade{name, token},
                                   lock::Break{unguarded, token, "a test"},
                                   lock::ClearStatus{unguarded + "/note", {}},
                                   any_transaction(agent, name)};
    return all[agent.random().below(std::size(all))];
  }

  // Compares and writes keys under that name, and may bind one to another client's session.
  static lock::Transaction any_transaction(Agent& agent, const std::string& name) {
    auto& random = agent.random();
    lock::Transaction transaction;
    if (random.chance(200'000)) transaction.keys.push_back({name, {}});
    if (random.chance(200'000)) transaction.ranges.push_back({lock::beginning_with(name + "/other/"), 0, {}});
    lock::PutKey put{name + "/intruder", base::Bytes("x"), lock::Millis(500), {}};
    if (random.chance(500'000)) put = {put.key, put.value, std::nullopt, any_session(agent)};
    transaction.writes.emplace_back(std::move(put));
    return transaction;
  }

  lock::Request any_order(Agent& agent) const {
    const auto what = agent.random().below(8);
    if (what == 4) return lock::Query(lock::GetKeys{lock::beginning_with(any_name(agent))});
    if (what == 5) return lock::Query(lock::GetBackup{});
    if (what == 6) return lock::Query(lock::GetGroups{});
    if (what == 7) return lock::Admin(lock::GetMembers{});
    if (what == 0) return lock::Admin(lock::Configure{{{"listed", 1'000}}});
    if (what == 1) return lock::Admin(lock::TransferLeadership{});
    const auto names = what == 2 ? "*" : any_name(agent);
    return lock::Admin(lock::ChangePolicy{{lock::Allow{agent.account(), names, {lock::Right::lock}}}});
  }

  // Opens its own session under other clients' sessions and tokens, if the servers allow it, and uses it.
  Task use_a_session(Agent& agent) {
    send_forged(agent, any_opening(agent));
    co_await await_replies(agent);
    const auto session = opened(agent);
    const auto requests = 1 + agent.random().below(6);
    for (std::uint64_t sequence = 1; session && sequence <= requests; ++sequence) {
      send_forged(
          agent, lock::Command(lock::Sequenced{session, lock::Sequence(sequence), {}, any_operation(agent)}));
      co_await await_replies(agent);
    }
    if (session) send_forged(agent, lock::Command(lock::CloseSession{session}));
    co_await await_replies(agent);
  }

  static lock::SessionId opened(Agent& agent) {
    for (const auto& reply : agent.raw().replies()) {
      if (const auto* opened = base::get_if<lock::SessionOpened>(&reply)) return opened->session;
    }
    return {};
  }

  lock::Request any_opening(Agent& agent) const {
    lock::OpenSession open{kSessionTtl, agent.name()};
    if (agent.random().chance(150'000)) open.parent = any_session(agent);
    if (agent.random().chance(150'000)) open.ancestors = {any_session(agent)};
    // These tokens have not been issued yet, so their owners are unknown.
    for (auto ahead = agent.random().below(20); ahead > 0; --ahead)
      open.shown.push_back(lock::Token(last_token(agent) + 1 + ahead));
    if (agent.random().chance(150'000)) open.shown.push_back(any_token(agent, any_name(agent)));
    return lock::Command(open);
  }
};

}  // namespace

std::unique_ptr<Program> make_intruder(const ProgramTuning& tuning) {
  return std::make_unique<Intruder>(tuning);
}

}  // namespace sim
