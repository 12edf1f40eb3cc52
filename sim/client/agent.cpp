// An agent as its program and the world see it.
#include "sim/client/agent.hpp"

#include <algorithm>
#include <utility>

#include "core/base/check.hpp"
#include "core/base/overload.hpp"
#include "core/client/fit.hpp"

namespace sim {

using base::Overload;

namespace {
// A word to the store is on its way for up to so long; the last byte of an upload may be held up more.
constexpr std::int64_t kWordNs = 5'000'000;
constexpr std::int64_t kLastByteNs = 400'000'000;
}  // namespace

Agent::Agent(Made made, Surroundings& world, Clock clock, std::unique_ptr<Program> program)
    : made_(std::move(made)),
      world_(world),
      clock_(clock),
      random_(made_.draws),
      program_(std::move(program)) {}

void Agent::start() {
  CHECK(!client_);
  ++epoch_;
  id_ = world_.history.new_client(made_.name);
  make_client(std::nullopt);
  task_ = program_->run(*this);
  waiting_ = task_.handle();
  begun_ = false;
  resume();
}

void Agent::make_client(std::optional<Place> server) {
  client::Config config;
  for (Place place = 0; place < world_.servers; ++place) {
    if (!server || *server == place) config.endpoints.push_back(address_of(place));
  }
  endpoints_ = config.endpoints;
  const bool varies = made_.ttl_ns.least() != made_.ttl_ns.greatest();
  const Duration ttl(varies ? made_.ttl_ns.sample(random_) : made_.ttl_ns.least());
  config.session_ttl = std::chrono::duration_cast<lock::Millis>(ttl);
  config.who = made_.name;
  config.under[base::ClusterId()].sessions = runs_under();
  config.seed = made_.seed + ++clients_made_;
  const auto keys = world_.access_keys.find(made_.account);
  if (made_.shows_key && keys != world_.access_keys.end()) key_ = keys->second.back();
  client_.emplace(std::move(config));
}

lock::Identity Agent::identity() const {
  if (!key_.empty()) return {made_.shows_key ? "" : made_.account, key_};
  return {made_.shows_key ? "" : made_.account};
}

std::vector<lock::SessionId> Agent::runs_under() const {
  const auto parent = made_.under ? world_.open_sessions.find(*made_.under) : world_.open_sessions.end();
  if (parent == world_.open_sessions.end()) return {};
  auto above = world_.above.at(parent->second);
  above.push_back(parent->second);
  return above;
}

std::vector<lock::SessionId> Agent::runs_below() const {
  std::vector<lock::SessionId> all;
  const auto own = session();
  for (const auto& [place, open] : world_.open_sessions) {
    if (world_.is_stopped && world_.is_stopped(place)) continue;
    const auto above = world_.above.find(open);
    if (own && above != world_.above.end() && std::ranges::count(above->second, *own) > 0)
      all.push_back(open);
  }
  return all;
}

void Agent::tell_who_asks() {
  const auto session = client_->session();
  for (auto& [call, asked] : asked_) {
    if (!session || asked.asker) continue;
    const bool raised = world_.raised && asked.begun >= *world_.raised;
    asked.asker =
        client::Asker{*session, client_->runs_under(), raised ? std::optional(base::Level(2)) : std::nullopt};
    world_.history.asked_by(asked.operation, *asked.asker);
  }
}

void Agent::turn_to(std::optional<Place> server) {
  CHECK(asked_.empty() && !client_->session());
  for (const auto& [connection, link] : links_) world_.network.close(connection, place());
  if (poll_) end_poll(poll_->check.connected().link);
  links_.clear();
  connections_.clear();
  wake_wish_.reset();
  make_client(server);
}

void Agent::crash() {
  CHECK(client_);
  if (deadline_) lose_bound_holds(clock_.when(*deadline_));
  // What is left is detached, and nobody renews it any more.
  while (!holds_.empty()) {
    const auto& [token, hold] = *holds_.begin();
    CHECK(hold.detached_until);
    lose(lock::Token(token), clock_.when(*hold.detached_until));
  }
  world_.open_sessions.erase(place());
  in_vain_ = Duration(0);
  ++epoch_;
  task_ = Task();
  waiting_ = {};
  until_ = {};
  alarm_.reset();
  client_.reset();
  links_.clear();
  connections_.clear();
  count(world_.coverage, "ops_unknown", asked_.size());
  asked_.clear();  // their operations stay open in the history
  finished_.clear();
  grants_.clear();
  unclosed_.clear();
  deadline_.reset();
  wake_armed_.reset();
  wake_wish_.reset();
  belief_armed_.reset();
  answers_.clear();
  shouts_.clear();
  heard_.clear();
  poll_.reset();
  world_.network.close_all(place());
}

client::CallId Agent::begin(client::Question question, std::optional<Duration> within,
                            lock::Consistency consistency) {
  const auto call = last_call_ = last_call_.next();
  if (const auto* operation = base::get_if<lock::Operation>(&question))
    CHECK(!base::holds_alternative<lock::Leave>(*operation));
  if (base::holds_alternative<client::CloseSession>(question)) {
    close_rest();
    lose_bound_holds(world_now(), true);
  }
  if (const auto* given = base::get_if<lock::Operation>(&question)) {
    if (const auto* release = base::get_if<lock::Release>(given)) world_.given_back.insert(release->token);
    if (const auto* broken = base::get_if<lock::Break>(given)) world_.given_back.insert(broken->token);
    if (const auto* finish = base::get_if<lock::FinishOnce>(given)) world_.given_back.insert(finish->token);
  }
  const auto operation = world_.history.begin(id_, question, world_now(), consistency);
  asked_[call] = {question, id_, operation, world_now()};
  const auto* query = base::get_if<lock::Query>(&question);
  if (const auto* watch = query ? base::get_if<lock::Watch>(query) : nullptr)
    asked_[call].watches = world_.watchers.begin(watch->name, watch->since);
  step(client::Begin{call, std::move(question), within, consistency});
  return call;
}

client::CallId Agent::leave(client::CallId granted) {
  const auto call = last_call_ = last_call_.next();
  const auto& grant = grants_.at(granted);
  world_.given_back.insert(grant.token);
  const client::Question question = lock::Operation(lock::Leave{finished_.at(granted).sequence});
  const auto operation =
      world_.history.begin(id_, question, world_now(), lock::Consistency::linearizable, grant);
  asked_[call] = {question, id_, operation, world_now(), grant};
  asked_[call].leaves_detached = finished_.at(granted).holds_until.has_value();
  step(client::Begin{call, question, std::nullopt});
  return call;
}

void Agent::give_up(client::CallId call) {
  if (asked_.contains(call)) step(client::GiveUp{call});
}

const client::Finished* Agent::finished(client::CallId call) const {
  const auto at = finished_.find(call);
  return at == finished_.end() ? nullptr : &at->second;
}

Agent::RequestNumber Agent::ask_store(Upload upload) {
  const auto flight = upload.step == UploadStep::begin ? kWordNs : kLastByteNs;
  uploads_.emplace(++last_request_, std::move(upload));
  world_.queue.push(world_now() + Duration(random_.between(kWordNs / 10, flight)),
                    {.kind = EventKind::store_request, .detail = place(), .id = last_request_});
  return last_request_;
}

std::optional<bool> Agent::store_answered(RequestNumber request) const {
  const auto at = answers_.find(request);
  return at == answers_.end() ? std::nullopt : std::optional<bool>(at->second);
}

void Agent::on_store_request(RequestNumber request) {
  const auto node = uploads_.extract(request);
  const auto& upload = node.mapped();
  const bool accepted = upload.step == UploadStep::begin
                            ? world_.store.begin(upload.object, upload.token, upload.read_at)
                            : world_.store.commit(upload.object, upload.token);
  if (!is_up()) return;
  world_.queue.push(world_now() + Duration(random_.between(kWordNs / 10, kWordNs)),
                    {.kind = EventKind::store_reply,
                     .actor = place(),
                     .epoch = epoch_,
                     .detail = accepted ? 1u : 0u,
                     .id = request});
}

void Agent::on_store_reply(RequestNumber request, bool accepted) {
  answers_[request] = accepted;
  resume();
}

Agent::Awaited Agent::until(Until until) {
  until_ = std::move(until);
  alarm_.reset();
  if (until_.time) {
    alarm_ = clock_.now() + *until_.time;
    world_.queue.push(clock_.when(*alarm_),
                      {.kind = EventKind::client_alarm, .actor = place(), .epoch = epoch_});
  }
  return Awaited{*this};
}

bool Agent::satisfied() const {
  for (const auto call : until_.calls) {
    if (finished_.contains(call)) return true;
  }
  return (alarm_ && clock_.now() >= *alarm_) || (until_.lost && !believes(*until_.lost)) ||
         (until_.request && answers_.contains(*until_.request));
}

void Agent::resume() {
  if (running_) return;
  running_ = true;
  // The first time it waits for nothing.
  while (waiting_ && (satisfied() || !begun_)) {
    begun_ = true;
    alarm_.reset();
    std::exchange(waiting_, {}).resume();
  }
  running_ = false;
}

bool Agent::holds(const std::string& name) const {
  return std::any_of(holds_.begin(), holds_.end(), [&](const auto& hold) {
    return std::ranges::find(hold.second.names, name) != hold.second.names.end();
  });
}

std::optional<lock::SessionId> Agent::session() const {
  return client_ ? client_->session() : std::nullopt;
}

std::string Agent::holding() const {
  std::string told;
  for (const auto& [token, hold] : holds_) {
    for (const auto& name : hold.names)
      told += (told.empty() ? "" : ", ") + name + " (" + std::to_string(token.value) + ")";
  }
  return told;
}

std::vector<std::string> Agent::held() const {
  std::vector<std::string> held;
  for (const auto& [token, hold] : holds_) held.insert(held.end(), hold.names.begin(), hold.names.end());
  return held;
}

std::vector<std::pair<std::string, lock::Token>> Agent::relies_on() const {
  std::vector<std::pair<std::string, lock::Token>> all;
  for (const auto& [token, hold] : holds_) {
    const auto until = deadline_of(hold);
    if (!until || *until <= clock_.now() || world_.given_back.contains(token)) continue;
    for (const auto& name : hold.names) all.emplace_back(name, token);
  }
  return all;
}

// Nothing where other clients may hold up the answer, as in a line they do.
const char* Agent::what_needs_only_servers(const Asked& asked) {
  return base::visit(
      Overload{[&](const lock::Operation& o) { return asked.queued ? nullptr : lock::name_of(o); },
               [](const lock::Query& q) { return lock::stands(q) ? nullptr : "a query"; },
               [](const client::CloseSession&) { return "the end of its session"; },
               [](const client::RenewSession&) { return "a session"; },
               [](const lock::Admin&) -> const char* { return nullptr; }},
      asked.question);
}

bool Agent::is_asking() const {
  return std::ranges::any_of(asked_, [](const auto& asked) {
    const auto* query = base::get_if<lock::Query>(&asked.second.question);
    return !query || !lock::stands(*query);
  });
}

std::vector<std::pair<Time, lock::WaitStatus>> Agent::waits_for_news() const {
  std::vector<std::pair<Time, lock::WaitStatus>> all;
  for (const auto& [call, asked] : asked_) {
    const auto* query = base::get_if<lock::Query>(&asked.question);
    if (const auto* wait = query ? base::get_if<lock::WaitStatus>(query) : nullptr)
      all.emplace_back(asked.begun, *wait);
  }
  return all;
}

std::uint64_t Agent::entries_of(lock::Token token) const {
  const auto hold = holds_.find(token);
  return hold == holds_.end() ? 0 : hold->second.attached + hold->second.detached;
}

std::optional<Agent::Unanswered> Agent::unanswered() const {
  std::optional<Unanswered> oldest;
  for (const auto& [call, asked] : asked_) {
    if (oldest && oldest->since <= asked.begun) continue;
    if (const auto* what = what_needs_only_servers(asked)) oldest = Unanswered{asked.begun, what};
  }
  if (oldest) oldest->since -= in_vain_;
  return oldest;
}

std::string Agent::doing() const {
  if (!is_up()) return "is down";
  if (asked_.empty() && !holds_.empty()) return "holds " + holding() + " and asks for nothing";
  if (asked_.empty()) return task_.done() ? "has finished" : "asks for nothing";
  const auto& question = asked_.begin()->second.question;
  const auto what =
      base::visit(Overload{[](const lock::Operation& o) { return std::string(lock::name_of(o)); },
                           [](const lock::Query&) { return std::string("a query"); },
                           [](const client::CloseSession&) { return std::string("the end of its session"); },
                           [](const client::RenewSession&) { return std::string("a session"); },
                           [](const lock::Admin&) { return std::string("an operator's request"); }},
                  question);
  return "waits for " + what + ", asked at " + told(asked_.begin()->second.begun);
}

}  // namespace sim
