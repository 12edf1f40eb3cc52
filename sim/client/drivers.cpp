#include "sim/client/drivers.hpp"

#include <algorithm>

#include "sim/client/agent.hpp"

namespace sim {

// A program may destroy its driver inside a callback, or after the network at the end of a run. The handle
// therefore only marks the state as stopped, and sweep() does the rest.
template <class State>
class Drivers::Handle : public client::Driver {
 public:
  explicit Handle(std::shared_ptr<State> state) : state_(std::move(state)) {}
  ~Handle() override { state_->dropped = state_->callbacks.stop(); }

  void give_up(client::CallId call) override {
    state_->loop.post([state = state_, call] { state->give_up(call); });
  }
  void on_lost(OnLost lost) override { state_->callbacks.set_on_lost(std::move(lost)); }

 private:
  const client::Client& protocol() const override { return *state_->protocol; }
  client::CallId start(client::Question question, std::optional<Duration> within,
                       lock::Consistency consistency, Handlers handlers) override {
    const auto call = state_->begin(std::move(question), within, consistency);
    state_->callbacks.add(call, std::move(handlers));
    return call;
  }

  std::shared_ptr<State> state_;
};

struct DriverState : std::enable_shared_from_this<DriverState> {
  explicit DriverState(EventLoop& its_loop) : loop(its_loop) {}

  void dispatch_later(client::Effects& effects) {
    if (auto later = client::Callbacks::extract(effects))
      loop.post([self = shared_from_this(), due = std::move(*later)] { self->callbacks.dispatch(due); });
  }

  EventLoop& loop;
  client::Callbacks callbacks;
  std::map<client::CallId, client::Driver::Handlers> dropped;  // until no callback can be running
};

struct Drivers::Attached : DriverState {
  Attached(Agent& its_agent, const ClientMachine& machine, EventLoop& its_loop)
      : DriverState(its_loop), agent(its_agent), protocol(machine.protocol) {}

  client::CallId begin(client::Question question, std::optional<Duration> within,
                       lock::Consistency consistency) {
    return agent.begin(std::move(question), within, consistency);
  }
  void give_up(client::CallId call) { agent.give_up(call); }

  Agent& agent;
  const std::optional<client::Client>& protocol;
};

struct Drivers::Pinned : DriverState {
  Pinned(ClientMachine& its_machine, EventLoop& its_loop, client::Config config, Observer its_observer)
      : DriverState(its_loop),
        machine(its_machine),
        links(machine, protocol, [this](const client::Input& input) { step(input); }),
        timer(loop.make_timer()),
        observer(std::move(its_observer)) {
    links.reset(config.endpoints);
    protocol.emplace(std::move(config));
  }

  client::CallId begin(client::Question question, std::optional<Duration> within,
                       lock::Consistency consistency) {
    last_call = last_call.next();
    if (!callbacks.is_stopped())
      machine.world.experience.on_request(caller, last_call, question, machine.now(), /*is_pinned=*/true);
    step(client::Begin{last_call, std::move(question), within, consistency});
    return last_call;
  }
  void give_up(client::CallId call) { step(client::GiveUp{call}); }

  void step(client::Input input) {
    if (callbacks.is_stopped()) return;
    if (auto* received = base::get_if<client::Received>(&input)) {
      client::remove_redirects(*received);
      if (base::holds_alternative<lock::NotLeader>(received->reply))
        machine.world.put_off[machine.place] = {machine.now(), "its only server could not reach the leader"};
    }
    auto effects = protocol->step(loop.now(), input);
    if (observer) observer(*protocol, effects);
    machine.world.experience.on_effects(caller, effects, machine.now());
    const auto session = protocol->session();
    time_limits.on_step(input, effects, session);
    if (session && machine.world.sessions.try_emplace(*session, machine.place).second)
      machine.world.above.try_emplace(*session);
    for (const auto& finished : effects.finished) {
      const bool has_reply = base::holds_alternative<lock::Reply>(finished.outcome);
      // A server reports its health without the cluster, so that is no progress.
      if (base::get_if<lock::Health>(base::get_if<lock::Reply>(&finished.outcome))) continue;
      machine.count(has_reply ? "ops_done" : "ops_unknown");
      if (!has_reply) continue;
      machine.record_effect(base::get<lock::Reply>(finished.outcome));
    }
    const auto unsupported = links.apply(effects);
    wake_at(effects.wake_at);
    dispatch_later(effects);
    for (const auto& request : unsupported) step(request);
  }

  // A timer that fires too early is harmless, so a later request needs no event.
  void wake_at(std::optional<Instant> when) {
    if (!when || (armed_for && *armed_for <= *when)) return;
    armed_for = when;
    timer->start(*when - loop.now(), [this] {
      armed_for.reset();
      step(client::TimerFired{});
    });
  }

  ClientMachine& machine;
  std::optional<client::Client> protocol;
  TimeLimitChecks time_limits{machine};
  ServerLinks links;
  std::unique_ptr<client::Timer> timer;
  Observer observer;
  std::optional<Instant> armed_for;
  client::CallId last_call;
  std::uint64_t caller = machine.world.experience.new_caller(machine.place);
};

std::unique_ptr<client::Driver> Drivers::attach() {
  return std::make_unique<Handle<Attached>>(
      attached_.emplace_back(std::make_shared<Attached>(agent_, machine_, loop_)));
}

std::unique_ptr<client::Driver> Drivers::open(client::Config config, Place server, Observer observer) {
  config.endpoints = {agent_.address_of(server)};
  config.tuning = machine_.world.client_tuning;
  return std::make_unique<Handle<Pinned>>(pinned_.emplace_back(
      std::make_shared<Pinned>(machine_, loop_, std::move(config), std::move(observer))));
}

void Drivers::on_effects(const client::Effects& effects) {
  for (const auto& driver : attached_) {
    auto copy = effects;
    driver->dispatch_later(copy);
  }
}

std::shared_ptr<Drivers::Pinned> Drivers::owner_of(ConnectionNumber connection) const {
  const auto found =
      std::ranges::find_if(pinned_, [&](const auto& its) { return its->links.has(connection); });
  return found == pinned_.end() ? nullptr : *found;
}

bool Drivers::on_segment(ConnectionNumber connection, const std::string& bytes) {
  const auto driver = owner_of(connection);
  if (driver) driver->links.on_segment(connection, bytes);
  return driver != nullptr;
}

bool Drivers::on_reset(ConnectionNumber connection) {
  const auto driver = owner_of(connection);
  if (driver) driver->links.on_reset(connection);
  return driver != nullptr;
}

void Drivers::sweep() {
  const auto is_stopped = [](const auto& driver) { return driver->callbacks.is_stopped(); };
  // Destroying the handlers of one driver may stop another.
  while (std::ranges::any_of(pinned_, is_stopped)) {
    const auto found = std::ranges::find_if(pinned_, is_stopped);
    const auto driver = std::move(*found);
    pinned_.erase(found);
    machine_.world.experience.on_gone(driver->caller, machine_.now());
    driver->links.reset({});
    driver->timer->cancel();
    std::exchange(driver->dropped, {});
  }
  std::erase_if(attached_, is_stopped);
}

void Drivers::on_crash() {
  for (const auto& driver : std::exchange(attached_, {})) driver->callbacks.stop();
  for (const auto& driver : std::exchange(pinned_, {})) {
    driver->callbacks.stop();
    machine_.world.experience.on_gone(driver->caller, machine_.now());
  }
}

}  // namespace sim
