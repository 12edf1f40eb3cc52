// Ports that a test controls: it answers each call and moves the time itself.
#pragma once

#include <algorithm>
#include <gtest/gtest.h>
#include <map>
#include <utility>

#include "core/holder/calls.hpp"
#include "core/holder/command.hpp"

namespace holder {

class FakeLoop : public client::EventLoop {
 public:
  Instant now() const override { return now_; }
  std::chrono::nanoseconds wall_time() const override { return now_.since_origin; }
  std::uint64_t random_seed() override { return 1; }
  void post(std::function<void()> callback) override { pending_[{now_, ++added_}] = std::move(callback); }
  std::unique_ptr<client::Timer> make_timer() override { return std::make_unique<Timer>(*this); }

  // No timer fires meanwhile, as during a suspend.
  void jump(Duration time) { now_ = now_ + time; }
  void pass(Duration time) {
    const auto until = now_ + time;
    while (!pending_.empty() && pending_.begin()->first.first <= until) {
      const auto next = pending_.extract(pending_.begin());
      now_ = std::max(now_, next.key().first);
      next.mapped()();
    }
    now_ = until;
  }

 private:
  using Key = std::pair<Instant, int>;
  struct Timer : client::Timer {
    explicit Timer(FakeLoop& its_loop) : loop(its_loop) {}
    ~Timer() override { loop.pending_.erase(key); }
    void start(Duration after, std::function<void()> expired) override {
      cancel();
      key = {loop.now_ + after, ++loop.added_};
      loop.pending_[key] = std::move(expired);
    }
    void cancel() override { loop.pending_.erase(key); }

    FakeLoop& loop;
    Key key;
  };

  Instant now_;
  int added_ = 0;
  std::map<Key, std::function<void()>> pending_;
};

// Its client never has a session, unless the test opens one.
class FakeDriver : public client::Driver {
 public:
  struct Call {
    client::Question request;
    Handlers handlers;
    std::optional<Duration> within;
    bool is_given_up = false;
  };

  // Every call ends with these.
  static constexpr lock::SessionId kSession{7};
  static constexpr lock::Sequence kSequence{1};

  void give_up(client::CallId call) override { calls_.at(call).is_given_up = true; }
  void on_lost(OnLost) override {}
  const client::Client& protocol() const override { return client_; }

  void open_session() {
    link_ =
        client_.step({}, client::Begin{client::CallId(1), client::RenewSession{}, {}}).connects.at(0).link;
    const auto call = client_.step({}, client::Connected{link_, base::ClusterId(1)}).sends.at(0).call;
    const lock::SessionOpened opened{kSession, {{0}, {15'000}}};
    client_.step({}, client::Received{link_, call, opened});
  }
  // The session is lost, as it is after a restore.
  void reach_another_cluster() { client_.step({}, client::Connected{link_, base::ClusterId(2)}); }

  // Returns the oldest pending call with a request of this type, or null.
  template <class Request>
  Call* find() {
    for (auto& [id, call] : calls_) {
      if (request_in<Request>(call.request)) return &call;
    }
    return nullptr;
  }
  // Requires that such a call is pending, and returns its request.
  template <class Request>
  Request finish(client::Outcome outcome, std::optional<Instant> holds_until = {}) {
    for (const auto& [id, pending] : calls_) {
      if (!request_in<Request>(pending.request)) continue;
      const auto call = calls_.extract(client::CallId(id));
      call.mapped().handlers.finished({call.key(), std::move(outcome), holds_until, {}, kSequence, kSession});
      return *request_in<Request>(call.mapped().request);
    }
    ADD_FAILURE() << "no such request is pending";
    return {};
  }
  template <class Request>
  Request reply(lock::Reply reply) {
    return finish<Request>(std::move(reply));
  }

 private:
  template <class Request>
  static const Request* request_in(const client::Question& question) {
    const Request* found = nullptr;
    const auto look = [&](const auto& request) {
      if constexpr (std::is_same_v<decltype(request), const Request&>) found = &request;
    };
    base::visit(look, question);
    if (const auto* operation = base::get_if<lock::Operation>(&question)) base::visit(look, *operation);
    if (const auto* query = base::get_if<lock::Query>(&question)) base::visit(look, *query);
    return found;
  }
  static client::Config config() {
    client::Config config;
    config.endpoints = {"server"};
    return config;
  }
  client::CallId start(client::Question request, std::optional<Duration> within, lock::Consistency,
                       Handlers handlers) override {
    last_ = last_.next();
    calls_.emplace(last_, Call{std::move(request), std::move(handlers), within});
    return last_;
  }

  client::Client client_{config()};
  client::LinkId link_;
  client::CallId last_;
  std::map<client::CallId, Call> calls_;
};

// Its guard does nothing by itself.
struct FakeCommand : Command {
  void start(std::function<void()> callback) override { on_report = std::move(callback); }
  void set_kill_times(const KillTimes& its) override { times = its; }
  void kill_now() override {}
  bool flush() override { return true; }
  std::optional<GuardReport> receive() override { return std::exchange(report, std::nullopt); }
  void terminate_directly() override { is_terminated = true; }
  Exit kill_directly() override { return {137, 9}; }

  void send(const GuardReport& its) {
    report = its;
    on_report();
  }

  std::function<void()> on_report;
  std::optional<KillTimes> times;
  std::optional<GuardReport> report;
  bool is_terminated = false;
};

// Returns a callback that stores its argument.
template <class Result>
auto store_in(std::optional<Result>& result) {
  return [&result](const Result& its) { result = its; };
}

}  // namespace holder
