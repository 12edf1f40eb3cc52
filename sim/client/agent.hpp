// One simulated client: the client protocol of lockctl on a machine of its own, and the program that uses it.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/base/task.hpp"
#include "sim/client/call_tracker.hpp"
#include "sim/client/drivers.hpp"
#include "sim/client/raw_requests.hpp"
#include "sim/client/server_links.hpp"
#include "sim/client/store_requests.hpp"
#include "sim/client/time_limit_checks.hpp"
#include "sim/engine/distribution.hpp"

namespace sim {

class Agent;
using Task = base::Task<>;

// A client's workload. Its members survive a crash of the client.
struct Program {
  virtual ~Program() = default;
  virtual Task run(Agent& agent) = 0;
  // The end of a run does not wait for such a program.
  virtual bool is_service() const { return false; }
};

class Agent {
 public:
  struct Made {
    Place place;
    std::string name;
    std::uint64_t seed;                                 // of the client protocol
    RandomStream& draws;                                // of the program
    Distribution ttl_ns = Distribution(5'000'000'000);  // of each session
    std::optional<Place> under = {};  // That client's session, if it has one, is the parent of this one's.
    std::string account = {};         // of its certificate; empty if it has none
    bool shows_key = false;           // It presents the account's newest access key instead.
  };
  Agent(Made made, Surroundings& world, Clock clock, std::unique_ptr<Program> program);
  Agent(const Agent&) = delete;
  Agent& operator=(const Agent&) = delete;

  const HoldTracker& holds() const { return holds_; }
  const CallTracker& calls() const { return calls_; }
  RawRequests& raw() { return raw_; }
  StoreRequests& store() { return store_; }
  // The product's logic above the client protocol runs on these. A crash drops all their callbacks.
  client::EventLoop& loop() { return loop_; }
  Drivers& drivers() { return drivers_; }

  // Programs use the following.
  client::CallId begin(client::Question request, std::optional<Duration> timeout = {},
                       lock::Consistency consistency = lock::Consistency::linearizable);
  void give_up(client::CallId call);
  // Releases what that call was granted. Requires that it was granted.
  client::CallId leave(client::CallId granted, std::optional<Duration> timeout = {});
  // Restarts the protocol with only that server as its endpoint, or with all of them. Requires that the
  // client has no session and no pending request.
  void turn_to(std::optional<Place> server);
  // Like turn_to() with all servers, but the next sessions run under these sessions and detached holds.
  void run_under(client::Ancestry ancestry);
  std::vector<lock::SessionId> ancestors() const;
  // Ends the process without closing its session, and continues the program in a new one.
  // Its sessions have the lease `ttl`, or else one that is drawn, and run under the detached holds `shown`.
  void replace_process(std::optional<lock::Millis> ttl = {}, std::vector<lock::Token> shown = {});
  // Starts another process on this machine. It ends with its program, or with a crash of the machine.
  void spawn(std::unique_ptr<Program> program);
  // Makes the program test its condition again, which another process of this machine has changed.
  void wake() {
    loop_.post([] {});
  }
  bool has_children() const { return !children_.empty(); }
  lock::Millis session_ttl() const { return session_ttl_; }
  // From the next connection on, presents the access key with this digest; if it is empty, the certificate.
  void show_key(std::string digest) { key_ = std::move(digest); }
  const std::string& account() const { return made_.account; }
  Surroundings& world() { return machine_.world; }
  const client::Finished* finished(client::CallId call) const { return calls_.finished(call); }
  // Returns nullopt unless the call has finished with a reply of this type.
  template <class Reply>
  std::optional<Reply> reply(client::CallId call) const {
    const auto* outcome = finished(call);
    const auto* any = outcome ? base::get_if<lock::Reply>(&outcome->outcome) : nullptr;
    const auto* wanted = any ? base::get_if<Reply>(any) : nullptr;
    return wanted ? std::optional<Reply>(*wanted) : std::nullopt;
  }
  // Returns the sessions of other clients that run under this client's session.
  std::vector<lock::SessionId> runs_below() const;
  RandomStream& random() { return machine_.random; }
  bool winding_down() const { return machine_.world.winding_down; }
  // Increments a counter of the run's coverage.
  void note(const char* counter) { machine_.count(counter); }
  // Reports a violation of the named check. It does not count after a forced recovery or a restore.
  void fail(const std::string& check, const std::string& what);
  Time world_now() const { return machine_.now(); }
  std::string address_of(Place server) const { return machine_.world.network.address_of(server); }

  // A program waits for whichever of these comes first.
  struct Until {
    std::vector<client::CallId> calls = {};
    std::optional<Duration> time = {};
    std::optional<lock::Token> lost = {};
    std::optional<StoreRequests::Number> request = {};
    std::function<bool()> condition = {};  // is evaluated after every callback of loop()
  };
  struct Awaited {
    Agent& agent;
    bool await_ready() const { return agent.satisfied(); }
    void await_suspend(std::coroutine_handle<> handle) { agent.waiting_ = handle; }
    void await_resume() const { agent.until_ = {}; }
  };
  Awaited until(Until until);
  Awaited sleep(Duration time) { return until({.time = time}); }
  // Sleeps between two pieces of work, but not beyond the end of the timeline.
  Awaited rest(Duration time);
  Awaited until_true(const bool& flag);
  Awaited answer(client::CallId call) { return until({.calls = {call}}); }

  // The event loop and the checks use the following.
  Place place() const { return machine_.place; }
  // Returns the identity that a server sees on a new connection.
  lock::Identity identity() const;
  Clock& clock() { return machine_.clock; }
  bool is_up() const { return machine_.protocol.has_value(); }
  bool is_pinned() const { return machine_.is_pinned; }
  bool done() const;
  // Visits this agent and those that it has spawned.
  template <class Visit>
  void for_each_process(Visit visit) const {
    visit(*this);
    for (const auto& child : children_) visit(*child);
  }
  // Returns the names that the processes of this machine consider their own.
  std::vector<std::string> held_names() const;
  const std::string& name() const { return made_.name; }
  std::string doing() const;
  std::optional<lock::SessionId> session() const;
  void start();
  void crash();
  // Drops an event that was meant for a process that has ended.
  void deliver(const Event& event);
  void on_clock_jump();
  void on_winding_down() { machine_.schedule(world_now(), EventKind::client_alarm); }
  // Records in the history the holds whose local lease deadline has passed.
  void expire_holds();

 private:
  // What the processes of a machine share.
  struct Host {
    Clock clock;
    std::uint32_t last_epoch = 0;
    std::string cached_leader = {};  // as lockctl keeps it for its next call
  };
  Agent(Made made, Surroundings& world, std::shared_ptr<Host> host, std::unique_ptr<Program> program);

  Agent* child_for(const Event& event) const;
  void reap_children();
  void end_process();
  void start_protocol(std::optional<Place> server, client::Ancestry ancestry);
  // Keeps the lease of the sessions, which the running program may have read already.
  void reconnect(std::optional<Place> server, client::Ancestry ancestry);
  std::string newest_key() const;
  void step(const client::Input& input);
  void publish_session();
  void handle(const Event& event);
  void set_timers();
  void on_wake();
  void on_lease_timer();
  bool satisfied() const;
  void resume();

  Made made_;
  std::shared_ptr<Host> host_;
  Agent* parent_ = nullptr;  // the first process of the machine, which owns all others
  std::string leader_;       // of a child: the last server that has replied in its session
  ClientMachine machine_;
  HoldTracker holds_{machine_};
  CallTracker calls_;
  std::optional<TimeLimitChecks> time_limits_;  // of the current protocol
  ServerLinks links_;
  RawRequests raw_{machine_};
  StoreRequests store_{machine_};
  EventLoop loop_{machine_.clock, machine_.random,
                  [this](Time at) { machine_.schedule(at, EventKind::client_alarm); }};
  Drivers drivers_{*this, machine_, loop_};
  std::uint64_t protocols_started_ = 0;
  lock::Millis session_ttl_{0};
  std::string key_;  // replaces the certificate

  std::optional<Instant> wake_at_;  // as the protocol has requested it
  // The earliest timers that are in the event queue. A later request needs no further event.
  std::optional<Time> wake_timer_;
  std::optional<Time> lease_timer_;

  std::unique_ptr<Program> program_;
  Task task_;
  std::coroutine_handle<> waiting_;
  bool begun_ = false;  // The program has been resumed at least once.
  bool running_ = false;
  Until until_;
  std::optional<Instant> alarm_;
  std::vector<std::unique_ptr<Agent>> children_;
};

}  // namespace sim
