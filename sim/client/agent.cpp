#include "sim/client/agent.hpp"

#include <algorithm>

#include "core/base/check.hpp"

namespace sim {

Agent::Agent(Made made, Surroundings& world, Clock clock, std::unique_ptr<Program> program)
    : Agent(std::move(made), world, std::make_shared<Host>(Host{std::move(clock)}), std::move(program)) {}

Agent::Agent(Made made, Surroundings& world, std::shared_ptr<Host> host, std::unique_ptr<Program> program)
    : made_(std::move(made)),
      host_(std::move(host)),
      machine_{world, made_.place, host_->clock, made_.draws},
      calls_(machine_, holds_, made_.name),
      links_(machine_, machine_.protocol, [this](const client::Input& input) { step(input); }),
      program_(std::move(program)) {}

void Agent::start() {
  CHECK(!is_up());
  machine_.epoch = ++host_->last_epoch;
  calls_.renumber();
  start_protocol(std::nullopt, {ancestors()});
  task_ = program_->run(*this);
  waiting_ = task_.handle();
  begun_ = false;
  resume();
}

void Agent::start_protocol(std::optional<Place> server, client::Ancestry ancestry) {
  const bool varies = made_.ttl_ns.least() != made_.ttl_ns.greatest();
  const Duration ttl(varies ? made_.ttl_ns.sample(random()) : made_.ttl_ns.least());
  session_ttl_ = std::chrono::duration_cast<lock::Millis>(ttl);
  reconnect(server, std::move(ancestry));
}

void Agent::reconnect(std::optional<Place> server, client::Ancestry ancestry) {
  client::Config config;
  for (Place place = 0; place < world().servers; ++place) {
    if (!server || *server == place) config.endpoints.push_back(address_of(place));
  }
  machine_.is_pinned = server.has_value();
  links_.reset(config.endpoints);
  wake_at_.reset();
  config.session_ttl = session_ttl_;
  config.who = made_.name;
  machine_.world.places_by_who[made_.name] = place();
  config.tuning = world().client_tuning;
  config.under[base::ClusterId()] = std::move(ancestry);
  config.seed = made_.seed + ++protocols_started_;
  if (made_.shows_key) key_ = newest_key();
  if (parent_ != nullptr) {
    config.leader = host_->cached_leader;
    config.is_short_lived = true;
    links_.take_connect_timeout(config);
  }
  machine_.protocol.emplace(std::move(config));
  time_limits_.emplace(machine_);
}

void Agent::turn_to(std::optional<Place> server) {
  CHECK(calls_.empty() && !session());
  start_protocol(server, {ancestors()});
}

void Agent::run_under(client::Ancestry ancestry) {
  CHECK(calls_.empty() && !session());
  start_protocol(std::nullopt, std::move(ancestry));
}

void Agent::crash() {
  CHECK(is_up());
  for (const auto& child : std::exchange(children_, {})) child->crash();
  task_ = Task();
  waiting_ = {};
  until_ = {};
  end_process();
  world().work.on_crash(place(), world_now());
  world().scripts.on_crash(place(), world_now());
  world().experience.on_machine_crash(place(), world_now());
}

void Agent::spawn(std::unique_ptr<Program> program) {
  if (parent_ != nullptr) return parent_->spawn(std::move(program));
  auto made = made_;
  made.seed = random().next();
  std::unique_ptr<Agent> child(new Agent(std::move(made), world(), host_, std::move(program)));
  child->parent_ = this;
  children_.emplace_back(std::move(child))->start();
}

Agent* Agent::child_for(const Event& event) const {
  const bool is_of_connection = event.kind == EventKind::segment || event.kind == EventKind::reset;
  for (const auto& child : children_) {
    if (is_of_connection ? child->links_.has(event.id) || child->drivers_.has(event.id)
                         : child->machine_.epoch == event.epoch)
      return child.get();
  }
  return nullptr;
}

void Agent::reap_children() {
  const auto has_ended = [](const auto& child) { return child->task_.done(); };
  if (std::erase_if(children_, has_ended) > 0) resume();
}

bool Agent::done() const {
  const auto is_done = [](const auto& child) { return child->program_->is_service(); };
  return is_up() && task_.done() && std::ranges::all_of(children_, is_done);
}

std::vector<std::string> Agent::held_names() const {
  std::vector<std::string> names;
  for_each_process([&](const Agent& process) {
    for (auto& name : process.holds().names()) names.push_back(std::move(name));
  });
  return names;
}

void Agent::expire_holds() {
  holds_.expire();
  for (const auto& child : children_) child->expire_holds();
}

void Agent::replace_process(std::optional<lock::Millis> ttl, std::vector<lock::Token> shown) {
  if (!leader_.empty()) host_->cached_leader = std::exchange(leader_, "");
  end_process();
  calls_.renumber();
  client::Ancestry ancestry{ancestors(), std::move(shown)};
  if (!ttl) return start_protocol(std::nullopt, std::move(ancestry));
  session_ttl_ = *ttl;
  reconnect(std::nullopt, std::move(ancestry));
}

void Agent::end_process() {
  holds_.on_crash();
  world().open_sessions.erase(place());
  machine_.epoch = ++host_->last_epoch;
  drivers_.on_crash();
  loop_.clear();
  alarm_.reset();
  machine_.protocol.reset();
  wake_timer_.reset();
  lease_timer_.reset();
  calls_.on_crash();
  raw_.on_crash();
  store_.on_crash();
  if (parent_ != nullptr) return links_.reset({});
  links_.on_crash();
  world().network.close_all(place());
}

lock::Identity Agent::identity() const {
  return made_.shows_key ? lock::Identity{"", newest_key()} : lock::Identity{made_.account, key_};
}

std::string Agent::newest_key() const {
  const auto keys = machine_.world.access_keys.find(made_.account);
  return keys == machine_.world.access_keys.end() ? "" : keys->second.back();
}

std::optional<lock::SessionId> Agent::session() const {
  return is_up() ? machine_.protocol->session() : std::nullopt;
}

std::vector<lock::SessionId> Agent::ancestors() const {
  const auto& open = machine_.world.open_sessions;
  const auto parent = made_.under ? open.find(*made_.under) : open.end();
  if (parent == open.end()) return {};
  auto sessions = machine_.world.above.at(parent->second);
  sessions.push_back(parent->second);
  return sessions;
}

std::vector<lock::SessionId> Agent::runs_below() const {
  const auto& world = machine_.world;
  const auto own = session();
  std::vector<lock::SessionId> sessions;
  for (const auto& [place, open] : world.open_sessions) {
    if (world.is_stopped && world.is_stopped(place)) continue;
    const auto above = world.above.find(open);
    if (own && above != world.above.end() && std::ranges::count(above->second, *own) > 0)
      sessions.push_back(open);
  }
  return sessions;
}

std::string Agent::doing() const {
  if (!is_up()) return "is down";
  if (has_children()) return children_.front()->doing();
  if (!calls_.empty()) return "waits for " + calls_.describe_oldest();
  if (!holds_.empty()) return "holds " + holds_.describe() + " and has no pending request";
  return task_.done() ? "has finished" : "has no pending request";
}

client::CallId Agent::begin(client::Question request, std::optional<Duration> timeout,
                            lock::Consistency consistency) {
  // An open connection keeps its access key, so an idle client restarts when its account has a new one.
  if (made_.shows_key && key_ != newest_key() && calls_.empty() && holds_.empty() && !session())
    reconnect(std::nullopt, machine_.protocol->runs_under());
  auto input = calls_.begin(std::move(request), timeout, consistency);
  const auto call = input.call;
  step(std::move(input));
  return call;
}

client::CallId Agent::leave(client::CallId granted, std::optional<Duration> timeout) {
  const lock::Leave leave{finished(granted)->sequence, holds_.grant_of(granted).names.front()};
  return begin(lock::Operation(leave), timeout);
}

void Agent::give_up(client::CallId call) {
  if (calls_.is_pending(call)) step(client::GiveUp{call});
}

void Agent::fail(const std::string& check, const std::string& what) {
  if (world().program_failure) return;
  const Violation violation{check, name() + " at " + told(world_now()) + ": " + what};
  world().program_failure = {violation, world_now(), place()};
}

void Agent::step(const client::Input& input) {
  auto effects = holds_.step(input);
  time_limits_->on_step(input, effects, session());
  publish_session();
  const auto has_reply = [](const client::Finished& call) {
    return base::holds_alternative<lock::Reply>(call.outcome);
  };
  if (parent_ != nullptr && session() && std::ranges::any_of(effects.finished, has_reply))
    leader_ = machine_.protocol->endpoint();
  if (machine_.protocol->has_early_request()) calls_.on_early_request();
  const auto unsupported = links_.apply(effects);
  for (const auto& lost : effects.lost)
    machine_.world.told_taken.try_emplace({place(), lost.token}, machine_.now());
  calls_.on_effects(effects);
  drivers_.on_effects(effects);
  wake_at_ = effects.wake_at;
  set_timers();
  resume();
  for (const auto& request : unsupported) {
    if (is_up()) step(request);
  }
}

void Agent::publish_session() {
  const auto id = session();
  if (!id) return (void)world().open_sessions.erase(place());
  if (world().sessions.try_emplace(*id, place()).second)
    world().above.emplace(*id, machine_.protocol->runs_under().sessions);
  world().open_sessions[place()] = *id;
  calls_.on_session(*id);
}

void Agent::set_timers() {
  if (wake_at_) {
    const auto at = std::max(clock().when(*wake_at_), world_now());
    if (!wake_timer_ || at < *wake_timer_) {
      wake_timer_ = at;
      machine_.schedule(at, EventKind::client_wake);
    }
  }
  const auto expiry = holds_.next_expiry();
  if (expiry && (!lease_timer_ || *expiry < *lease_timer_)) {
    lease_timer_ = std::max(*expiry, world_now());
    machine_.schedule(*lease_timer_, EventKind::client_belief);
  }
}

void Agent::deliver(const Event& event) {
  if (auto* child = child_for(event)) {
    child->deliver(event);
    return reap_children();
  }
  if (!is_up() || (event.epoch != 0 && event.epoch != machine_.epoch)) return;
  handle(event);
  drivers_.sweep();
}

void Agent::handle(const Event& event) {
  switch (event.kind) {
    case EventKind::segment:
      if (raw_.on_segment(event.id, event.bytes) || drivers_.on_segment(event.id, event.bytes)) return;
      return links_.on_segment(event.id, event.bytes);
    case EventKind::reset:
      raw_.on_reset(event.id);
      if (drivers_.on_reset(event.id)) return;
      return links_.on_reset(event.id);
    case EventKind::client_wake:
      return event.id != 0 ? links_.on_timeout(client::LinkId(event.id)) : on_wake();
    case EventKind::client_belief:
      return on_lease_timer();
    case EventKind::client_alarm:
      holds_.expire();
      loop_.run_one();
      return resume();
    default:
      CHECK(event.kind == EventKind::store_reply);
      store_.on_reply(event.id, event.detail != 0);
      return resume();
  }
}

void Agent::on_wake() {
  if (wake_timer_ && *wake_timer_ > world_now()) return;
  wake_timer_.reset();
  if (wake_at_ && clock().now() < *wake_at_) return set_timers();
  step(client::TimerFired{});
}

void Agent::on_lease_timer() {
  if (lease_timer_ && *lease_timer_ > world_now()) return;
  lease_timer_.reset();
  holds_.expire();
  set_timers();
  resume();
}

void Agent::on_clock_jump() {
  lease_timer_.reset();
  wake_timer_.reset();
  loop_.on_clock_jump();
  step(client::TimerFired{});
  // A child may spawn another.
  for (std::size_t i = 0, count = children_.size(); i < count; ++i) children_[i]->on_clock_jump();
  reap_children();
}

Agent::Awaited Agent::rest(Duration time) {
  return until({.time = time, .condition = [this] { return winding_down(); }});
}

Agent::Awaited Agent::until_true(const bool& flag) {
  return until({.condition = [&flag] { return flag; }});
}

Agent::Awaited Agent::until(Until until) {
  until_ = std::move(until);
  alarm_.reset();
  if (until_.time) {
    alarm_ = clock().now() + *until_.time;
    machine_.schedule(clock().when(*alarm_), EventKind::client_alarm);
  }
  return Awaited{*this};
}

bool Agent::satisfied() const {
  for (const auto call : until_.calls) {
    if (finished(call)) return true;
  }
  return (alarm_ && machine_.clock.now() >= *alarm_) || (until_.lost && !holds_.contains(*until_.lost)) ||
         (until_.request && store_.accepted(*until_.request).has_value()) ||
         (until_.condition && until_.condition());
}

void Agent::resume() {
  if (running_) return;
  running_ = true;
  // A program that has not begun waits for nothing.
  while (waiting_ && (satisfied() || !begun_)) {
    begun_ = true;
    alarm_.reset();
    std::exchange(waiting_, {}).resume();
  }
  running_ = false;
}

}  // namespace sim
