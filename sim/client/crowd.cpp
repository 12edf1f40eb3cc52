#include "sim/client/crowd.hpp"

#include <algorithm>

namespace sim {

namespace {

constexpr auto kReadTimeout = std::chrono::seconds(2);
// Requests are sent in bursts at this interval.
constexpr auto kBurst = std::chrono::milliseconds(5);

// Sends linearizable reads with a timeout, without waiting for the replies, until it is stopped.
class LoadGenerator : public Program {
 public:
  LoadGenerator(const Duration& interval, Coverage& coverage) : interval_(interval), coverage_(coverage) {}

  Task run(Agent& agent) override {
    auto next = agent.world_now();
    std::vector<client::CallId> open;
    for (;;) {
      std::erase_if(open, [&](client::CallId call) { return agent.finished(call) != nullptr; });
      for (; next <= agent.world_now(); next += interval_ * std::int64_t{kCrowd}) {
        if (open.size() >= kCrowdOpenMax) {
          count(coverage_, "overload_requests_held_back");
          continue;
        }
        count(coverage_, "overload_requests");
        const auto name = "crowd/" + std::to_string(agent.random().below(100));
        open.push_back(agent.begin(lock::Query(lock::GetStatus{name}), kReadTimeout));
      }
      co_await agent.sleep(kBurst);
    }
  }

 private:
  const Duration& interval_;  // between two requests of the whole crowd
  Coverage& coverage_;
};

}  // namespace

Crowd::Crowd(const Surroundings& shared)
    : counted_(shared.coverage),
      trace_(nullptr),
      history_(shared.queue, trace_),
      surroundings_{shared.queue, shared.network, history_, coverage_, shared.store, shared.servers, {}, {}} {
}

void Crowd::build(RandomStreams& streams, Place first) {
  for (Place i = 0; i < kCrowd; ++i) {
    const auto name = "crowd " + std::to_string(i + 1);
    auto& draws = streams.stream(name);
    Agent::Made made{first + i, name, draws.next(), draws};
    agents_.push_back(std::make_unique<Agent>(std::move(made), surroundings_,
                                              Clock(surroundings_.queue, Duration(0), 0),
                                              std::make_unique<LoadGenerator>(interval_, counted_)));
  }
}

void Crowd::begin(Duration interval) {
  interval_ = overloads_ == 0 ? interval : std::min(interval_, interval);
  if (overloads_++ > 0) return;
  for (auto& agent : agents_) agent->start();
}

void Crowd::end() {
  if (--overloads_ > 0) return;
  for (auto& agent : agents_) agent->crash();
}

}  // namespace sim
