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
    Instant begun;  // by the client's clock, like `limit`
    Instant limit;  // when its time is over, or when lockctl has given it up
    client::CallId id = {};
    bool was_given_up = false;
    bool was_queued = false;
    // These are set when it has finished.
    std::optional<client::Outcome> outcome = {};
    Time ended = {};
    Instant ended_locally = {};
    lock::SessionId session = {};
    bool has_sequence = false;  // It was sent in a session whose id the client knew.

    bool is_unanswered() const { return outcome && !holder::has_reply(*outcome); }
    template <class Reply>
    const Reply* reply() const {
      return outcome ? holder::reply_as<Reply>(*outcome) : nullptr;
    }
    // Returns whether the servers have canceled it in the wait queue because its time was over.
    bool has_timed_out_in_queue() const;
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
    return call ? call->template reply<Reply>() : nullptr;
  }
  // Returns the last Acquire or Once, or null.
  const Call* last_lock_request() const {
    const auto* acquire = last<lock::Acquire>();
    return acquire ? acquire : last<lock::Once>();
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
