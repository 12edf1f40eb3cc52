// The base of the programs that upload every object that no other client has uploaded.
#pragma once

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "sim/workloads/programs.hpp"

namespace sim {

class Uploads : public Program {
 public:
  explicit Uploads(const ProgramTuning& tuning) : tuning_(tuning) {
    for (std::uint32_t i = 0; i < tuning.objects; ++i) wanted_.push_back("object/" + std::to_string(i));
  }

  // The list of finished objects survives a crash, as if it were stored beside the files.
  Task run(Agent& agent) override {
    forget_records();
    while (!wanted_.empty() && !gives_up(agent)) {
      std::swap(wanted_.back(), wanted_[agent.random().below(wanted_.size())]);
      const auto name = wanted_.back();
      bool done = false;
      co_await attempt(agent, name, done);
      if (done) {
        agent.world().store.learnt_done(name, agent.world_now());
        std::erase(wanted_, name);
      }
      const auto pause = tuning_.pace.next(agent);
      const Duration shortest = std::min<Duration>(pause, std::chrono::seconds(1));
      co_await agent.sleep(shortest);
      if (pause > shortest) co_await agent.rest(pause - shortest);
    }
    const auto close = agent.begin(client::CloseSession{});
    co_await agent.answer(close);
  }

 protected:
  // The client does not check its lease between the first byte and the last. The store must refuse a late
  // write.
  Task upload(Agent& agent, std::string name, lock::Token token, Time read_at, bool& stored) {
    Agent::Until begun;
    begun.request = agent.store().send({StoreRequests::Step::begin, name, token, read_at});
    begun.lost = token;
    co_await agent.until(begun);
    if (!agent.store().accepted(*begun.request).value_or(false)) co_return;
    const auto transfer = Duration(tuning_.hold_ns.sample(agent.random()));
    co_await agent.sleep(transfer);
    Agent::Until arrived;
    arrived.request = agent.store().send({StoreRequests::Step::commit, name, token, read_at});
    co_await agent.until(arrived);
    stored = agent.store().accepted(*arrived.request).value_or(false);
  }

 private:
  // A limit of the cluster may refuse an upload forever.
  static bool gives_up(Agent& agent) {
    return agent.winding_down() && agent.world().has_tight_limits && agent.world().has_refused;
  }

  // Sets `done` if any client has uploaded the object.
  virtual Task attempt(Agent& agent, std::string name, bool& done) = 0;
  virtual void forget_records() {}

  ProgramTuning tuning_;
  std::vector<std::string> wanted_;
};

}  // namespace sim
