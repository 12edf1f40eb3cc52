// This client only reads, so it stays with the server that it has reached, which is usually a follower.
#include <algorithm>
#include <map>

#include "sim/workloads/programs.hpp"

namespace sim {

namespace {

class Reader : public Program {
 public:
  explicit Reader(const ProgramTuning& tuning) : tuning_(tuning) {}

  Task run(Agent& agent) override {
    while (!agent.winding_down()) {
      const auto name = tuning_.name_of(agent.random().below(tuning_.keys));
      const auto& what = pick(tuning_.mix, agent.random());
      if (what == "watch" || what == "watch_one") {
        // Some watches start from the beginning.
        const auto since = agent.random().chance(200'000) ? std::nullopt : agent.calls().watched_through();
        const auto within = Duration(agent.random().between(100'000'000, 3'000'000'000));
        const auto watch = agent.begin(lock::Query(lock::Watch{what == "watch" ? "" : name, since}), within);
        co_await agent.answer(watch);
        agent.turn_to(std::nullopt);
        continue;
      }
      if (what == "wait") {
        const lock::Query news = lock::WaitStatus{name, known_[name]};
        const auto wait = agent.begin(news, std::chrono::seconds(15));
        while (!agent.finished(wait) && !agent.winding_down()) {
          Agent::Until either;
          either.calls = {wait};
          either.time = std::chrono::milliseconds(500);
          co_await agent.until(either);
        }
        agent.give_up(wait);
        if (!agent.finished(wait)) co_await agent.answer(wait);
        learn(agent, name, wait);
        continue;
      }
      const auto read = agent.begin(lock::Query(lock::GetStatus{name}), std::chrono::seconds(5),
                                    consistency_of(tuning_, agent.random()));
      co_await agent.answer(read);
      learn(agent, name, read);
      const auto pause = tuning_.pace.next(agent);
      co_await agent.rest(pause);
      if (agent.random().chance(50'000)) agent.turn_to(std::nullopt);
    }
  }

 private:
  void learn(Agent& agent, const std::string& name, client::CallId call) {
    const auto view = agent.reply<lock::NameView>(call);
    if (view && view->record) known_[name] = std::max(known_[name], view->record->revision);
  }

  ProgramTuning tuning_;
  std::map<std::string, lock::Revision> known_;
};

}  // namespace

std::unique_ptr<Program> make_reader(const ProgramTuning& tuning) {
  return std::make_unique<Reader>(tuning);
}

}  // namespace sim
