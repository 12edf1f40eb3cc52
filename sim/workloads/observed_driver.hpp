// Records the calls of a simulated lockctl, so that a check can compare a result with what the servers
// replied.
#pragma once

#include <map>
#include <memory>
#include <optional>

#include "core/holder/calls.hpp"
#include "sim/client/agent.hpp"

namespace sim {

struct CallLog {
  struct Call {
    lock::Operation request;
    std::optional<client::Outcome> outcome = {};
    Time ended = {};
  };

  // These concern the last call with this operation, and return null if there is none.
  template <class Operation>
  const Call* last() const {
    for (const auto& [type, call] : calls) {
      if (base::holds_alternative<Operation>(call->request)) return call.get();
    }
    return nullptr;
  }
  template <class Operation>
  const Operation* request() const {
    const auto* call = last<Operation>();
    return call ? base::get_if<Operation>(&call->request) : nullptr;
  }
  template <class Operation, class Reply>
  const Reply* reply() const {
    const auto* call = last<Operation>();
    return call && call->outcome ? holder::reply_as<Reply>(*call->outcome) : nullptr;
  }

  std::map<std::size_t, std::shared_ptr<Call>> calls;  // the last of each type
  int grants = 0;                                      // of Acquire and Once requests
  std::optional<lock::NameView> status;                // the last reply to GetStatus
};

class ObservedDriver : public client::Driver {
 public:
  // With `refuses_claims`, a Once with a claim is refused here, as by a cluster that cannot list the job.
  ObservedDriver(Agent& agent, CallLog& log, bool refuses_claims)
      : agent_(agent), log_(log), refuses_claims_(refuses_claims), driver_(agent.drivers().attach()) {}

  client::Driver& unobserved() { return *driver_; }
  void give_up(client::CallId call) override;
  void on_lost(OnLost lost) override { driver_->on_lost(std::move(lost)); }
  const client::Client& protocol() const override { return driver_->protocol(); }

 private:
  client::CallId start(client::Question question, std::optional<Duration> within,
                       lock::Consistency consistency, Handlers handlers) override;
  void record(CallLog::Call* call, const client::Finished& finished);

  Agent& agent_;
  CallLog& log_;
  bool refuses_claims_;
  std::unique_ptr<client::Driver> driver_;
};

}  // namespace sim
