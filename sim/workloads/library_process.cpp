#include "sim/workloads/library_process.hpp"

#include <memory>
#include <utility>

#include "core/holder/session_locks.hpp"
#include "sim/workloads/command_checks.hpp"
#include "sim/workloads/holder_checks.hpp"

namespace sim {

class LibraryClient {
 public:
  LibraryClient(Agent& agent, LibraryUse use)
      : agent_(agent),
        use_(std::move(use)),
        driver_(agent.drivers().attach()),
        locks_(*driver_, agent.loop(), agent.session_ttl()),
        cancel_timer_(agent.loop().make_timer()) {}

  // Requires that no earlier lock is held.
  Task hold_once() {
    auto& random = agent_.random();
    is_done_ = is_lost_ = false;
    belief_.reset();
    const auto id = locks_.acquire(request());
    if (!id) co_return agent_.fail(kCommandsCheck, "lock_not_reusable: the library refuses " + use_.name);
    if (random.chance(150'000))
      cancel_timer_->start(Duration(random.between(0, 300'000'000)), [this, id] { locks_.cancel(*id); });
    co_await agent_.until_true(is_done_);
    if (!belief_) co_return;
    agent_.note("library_locks");
    const auto belief = belief_;
    const auto plan = holder::kill_plan(agent_.session_ttl(), std::nullopt).value();
    const std::function<bool()> is_over = [] { return false; };
    co_await rely_on(*belief, plan, agent_.loop().now() + use_.work, is_over);
    if (random.chance(is_lost_ ? 500'000 : 100'000)) co_return;
    belief_.reset();
    is_done_ = false;
    locks_.release(*id, [this](bool) { is_done_ = true; });
  }

  Task await_release() { co_await agent_.until_true(is_done_); }

  bool has_lock() const { return belief_ && !is_lost_; }

  // A lock that outlives its client is lost.
  Task close() {
    const bool had_lock = has_lock();
    is_done_ = false;
    locks_.close([this] { is_done_ = true; });
    belief_.reset();
    if (had_lock && !is_lost_)
      agent_.fail(kCommandsCheck, "holder_not_warned: the client of " + use_.name + " is destroyed silently");
    co_await agent_.until_true(is_done_);
  }

 private:
  holder::SessionLocks::Request request() {
    holder::SessionLocks::Request request{use_.name, use_.is_shared, use_.wait};
    request.done = [this](const holder::Acquired& acquired) {
      is_done_ = true;
      if (acquired.verdict != holder::Verdict::granted) return;
      const auto& grant = acquired.grant;
      belief_ =
          HolderChecks::of(agent_.world()).believe(agent_, use_.name, grant.granted.token, grant.deadline);
    };
    request.on_deadline = [this](Instant deadline) { belief_->safe_until = agent_.clock().when(deadline); };
    request.on_lost = [this](const std::string&) {
      is_lost_ = true;
      belief_->warned_at = agent_.world_now();
    };
    return request;
  }

  Agent& agent_;
  LibraryUse use_;
  std::unique_ptr<client::Driver> driver_;
  holder::SessionLocks locks_;
  std::unique_ptr<client::Timer> cancel_timer_;
  std::shared_ptr<Belief> belief_;
  bool is_done_ = false;
  bool is_lost_ = false;
};

Task use_library(Agent& agent, LibraryUse use) {
  LibraryClient client(agent, std::move(use));
  do {
    co_await client.hold_once();
    co_await client.await_release();
  } while (!client.has_lock() && !agent.winding_down() && agent.random().chance(500'000));
  co_await client.close();
}

}  // namespace sim
