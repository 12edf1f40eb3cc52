// This client sends every kind of request, in random combinations. It behaves like a series of short
// processes, each with its own session, so that nothing that it forgets can block the others for long.
#include <algorithm>

#include "sim/workloads/general/generator.hpp"
#include "sim/workloads/general/keys.hpp"
#include "sim/workloads/general/reply_checks.hpp"

namespace sim::general {

namespace {

using namespace std::chrono_literals;

// Few faults last this long, so few outcomes stay unknown. Those are expensive to check.
constexpr Duration kRequestTimeout = 4s;
constexpr Duration kPoolPollInterval = 500ms;
constexpr std::size_t kPipelinedMax = 4;
constexpr std::size_t kNestingMax = 3;
// A listing is checked for the absence of this many locks and as many jobs.
constexpr std::uint64_t kAbsencesChecked = 8;

bool may_queue(const client::Question& request) {
  const auto* operation = base::get_if<lock::Operation>(&request);
  const auto* acquire = base::get_if<lock::Acquire>(operation);
  const auto* once = base::get_if<lock::Once>(operation);
  return (acquire && acquire->wait) || (once && once->wait);
}

class General : public Program {
 public:
  General(const ProgramTuning& tuning, std::uint32_t number)
      : tuning_(tuning),
        variant_(tuning.variant),
        mix_(tuning.has_own_mix ? tuning.mix : variant_.vary(tuning.mix)),
        number_(number),
        keys_(number) {}

  Task run(Agent& agent) override {
    pending_.clear();
    while (!agent.winding_down()) {
      start_process(agent);
      for (auto steps = 3 + agent.random().below(25); steps > 0 && !agent.winding_down(); --steps)
        co_await step(agent);
      co_await end_process(agent);
    }
  }

 private:
  struct Pending {
    client::CallId call;
    Drawn drawn;
    lock::Consistency consistency;
    Time begun;
  };

  bool percent(Agent& agent, Feature feature, std::uint32_t share) const {
    return variant_.has(feature) && agent.random().chance(share * 10'000);
  }
  static Duration up_to(Agent& agent, Duration limit) {
    return Duration(agent.random().between(1'000, limit.count()));
  }
  Generator generator(Agent& agent) {
    return {tuning_, memory_, agent.random(), agent.world_now(),
            std::to_string(number_) + "." + std::to_string(++requests_)};
  }

  // A nested process runs under another client's session, or presents the tokens of detached holds.
  void start_process(Agent& agent) {
    const auto& world = agent.world();
    client::Ancestry ancestry;
    if (!world.open_sessions.empty() && percent(agent, Feature::nested_sessions, 40)) {
      const auto place = static_cast<std::ptrdiff_t>(agent.random().below(world.open_sessions.size()));
      const auto parent = std::next(world.open_sessions.begin(), place)->second;
      ancestry.sessions = world.above.at(parent);
      ancestry.sessions.push_back(parent);
      if (ancestry.sessions.size() > kNestingMax) ancestry.sessions.clear();
    }
    if (percent(agent, Feature::nested_sessions, 30)) {
      for (const auto& grant : memory_.grants) ancestry.tokens.push_back(grant.token);
      const auto last = world.last_tokens.find(lock_name(agent.random().below(tuning_.keys)));
      if (last != world.last_tokens.end()) ancestry.tokens.push_back(last->second);
    }
    agent.run_under(std::move(ancestry));
  }

  Task end_process(Agent& agent) {
    const bool hangs_up = percent(agent, Feature::impatience, 15);
    if (!hangs_up) co_await drain(agent);
    // A close that times out leaves the session to expire.
    const auto timeout = percent(agent, Feature::impatience, 5) ? up_to(agent, 2ms) : kRequestTimeout;
    const auto close = agent.begin(client::CloseSession{}, timeout);
    co_await agent.answer(close);
    co_await drain(agent);
    const auto pause = tuning_.pace.next(agent);
    co_await agent.rest(pause);
  }

  Task drain(Agent& agent) {
    for (collect(agent); !pending_.empty(); collect(agent)) {
      const auto call = pending_.front().call;
      co_await agent.answer(call);
    }
  }

  Task step(Agent& agent) {
    co_await end_due_grants(agent);
    const auto& kind = pick(mix_, agent.random());
    // Clients also learn tokens from each other, as scripts that pass them on do.
    const auto& tokens = agent.world().last_tokens;
    for (auto at = tokens.lower_bound(kNamePrefix); at != tokens.end() && at->first.starts_with(kNamePrefix);
         ++at)
      memory_.see_token(at->first, at->second);
    if (kind == "keys") {
      co_await keys_.send(agent);
    } else {
      auto drawn = generator(agent).draw(kind);
      if (const auto* change = base::get_if<lock::ChangePool>(base::get_if<lock::Operation>(&drawn.request)))
        agent.world().names_in_use.insert(change->pool);
      co_await send(agent, std::move(drawn));
    }
    // The server keeps an unfinished backup for a minute, and has only a few slots for them.
    while (memory_.next_chunk && !agent.winding_down()) {
      const auto call = begin(agent, {lock::Query(*std::exchange(memory_.next_chunk, {}))}, kRequestTimeout);
      co_await agent.answer(call);
      collect(agent);
    }
    if (!pending_.empty() && agent.random().chance(700'000)) co_return;
    const auto pause = tuning_.pace.next(agent);
    co_await agent.rest(pause);
  }

  Task end_due_grants(Agent& agent) {
    for (collect(agent);;) {
      auto& grants = memory_.grants;
      const auto due =
          std::ranges::find_if(grants, [&](const auto& one) { return one.due <= agent.world_now(); });
      if (due == grants.end()) co_return;
      auto end = generator(agent).draw_end(*due);
      grants.erase(due);
      if (!end) continue;
      Drawn drawn{std::move(*end)};
      co_await send(agent, std::move(drawn));
    }
  }

  // Returns when the request has ended, or soon after sending it if it is pipelined.
  Task send(Agent& agent, Drawn drawn) {
    const auto* query = base::get_if<lock::Query>(&drawn.request);
    const bool is_blocking = query && lock::traits_of(*query).is_standing;
    const bool queues = may_queue(drawn.request);
    const bool is_pipelined =
        pending_.size() < kPipelinedMax && percent(agent, Feature::pipelining, is_blocking ? 80 : 35);
    if (queues && !is_pipelined && percent(agent, Feature::unlimited_waits, 50))
      co_return co_await wait_without_limit(agent, std::move(drawn));
    auto timeout = is_blocking ? up_to(agent, 400ms) : queues ? up_to(agent, 800ms) : kRequestTimeout;
    if (percent(agent, Feature::impatience, queues ? 10 : 1)) timeout = up_to(agent, 10ms);
    const bool gives_up = !is_pipelined && percent(agent, Feature::impatience, 30);
    const auto call = begin(agent, std::move(drawn), gives_up ? std::nullopt : std::optional(timeout));
    Agent::Until until;
    if (is_pipelined) {
      until.time = up_to(agent, 2ms);
    } else {
      until.calls = {call};
      if (gives_up) until.time = timeout;
    }
    co_await agent.until(until);
    if (gives_up) {
      agent.give_up(call);
      co_await agent.answer(call);
    }
    collect(agent);
  }

  // The client keeps its holds meanwhile, so it never finishes if the servers miss a deadlock. It gives up
  // only on a request that does not reach a wait queue, which a quota may cause, and on one
  // for a pool with too few enabled members.
  Task wait_without_limit(Agent& agent, Drawn drawn) {
    const auto* acquire = base::get_if<lock::Acquire>(base::get_if<lock::Operation>(&drawn.request));
    const auto pool = acquire && acquire->members && !drawn.is_malformed ? acquire->locks.front().name : "";
    const auto call = begin(agent, std::move(drawn), std::nullopt);
    Agent::Until until;
    until.calls = {call};
    until.time = pool.empty() ? kRequestTimeout : kPoolPollInterval;
    co_await agent.until(until);
    if (!agent.calls().is_queued(call)) agent.give_up(call);
    // The status shows the member that keeps the request waiting, or the pool if too few are enabled.
    while (!pool.empty() && !agent.finished(call)) {
      const lock::Query status = lock::GetStatus{pool, agent.session().value_or(lock::SessionId())};
      const auto read = agent.begin(status, kRequestTimeout);
      co_await agent.answer(read);
      const auto view = agent.reply<lock::NameView>(read);
      if (!agent.finished(call) && (!view || view->name == pool)) agent.give_up(call);
      co_await agent.until(until);
    }
    co_await agent.answer(call);
    collect(agent);
  }

  client::CallId begin(Agent& agent, Drawn drawn, std::optional<Duration> timeout) {
    const auto* query = base::get_if<lock::Query>(&drawn.request);
    // All chunks of a backup must come from one server.
    const bool varies = query && !base::holds_alternative<lock::GetBackup>(*query);
    const auto consistency =
        varies ? consistency_of(tuning_, agent.random()) : lock::Consistency::linearizable;
    const auto call = agent.begin(drawn.request, timeout, consistency);
    pending_.push_back({call, std::move(drawn), consistency, agent.world_now()});
    return call;
  }

  // Processes the outcomes that have arrived.
  void collect(Agent& agent) {
    memory_.session = agent.session().value_or(lock::SessionId());
    std::erase_if(pending_, [&](const Pending& pending) {
      const auto* finished = agent.finished(pending.call);
      if (!finished) return false;
      const auto& request = pending.drawn.request;
      const bool is_granted = agent.reply<lock::Granted>(pending.call).has_value();
      if (!pending.drawn.is_malformed)
        memory_.on_outcome(request, *finished,
                           is_granted ? agent.holds().session_of(pending.call) : lock::SessionId());
      if (const auto* reply = base::get_if<lock::Reply>(&finished->outcome)) inspect(agent, pending, *reply);
      return true;
    });
    memory_.next_watches = agent.calls().resumed_watches();
    for (auto& grant : memory_.grants) {
      if (!grant.due) grant.due = agent.world_now() + Duration(tuning_.hold_ns.sample(agent.random()));
    }
  }

  void inspect(Agent& agent, const Pending& pending, const lock::Reply& reply) const {
    if (const auto found = check_reply(pending.drawn, reply))
      agent.fail("core_check", "wrong_reply: " + *found);
    if (pending.drawn.is_malformed && base::holds_alternative<lock::Refused>(reply))
      agent.note("malformed_refused");
    if (const auto* trail = base::get_if<lock::AuditTrail>(&reply); trail && !trail->entries.empty())
      agent.note("audit_pages_read");
    if (const auto* chunk = base::get_if<lock::BackupPiece>(&reply); chunk && chunk->next.empty())
      agent.note("backups_read");
    if (const auto* listing = base::get_if<lock::Listing>(&reply)) record_listing(agent, pending, *listing);
  }

  // The history gets a status read for each row, and for each name that the listing shows to be unused.
  void record_listing(Agent& agent, const Pending& pending, const lock::Listing& listing) const {
    agent.note("list_pages_read");
    const auto& list = base::get<lock::List>(base::get<lock::Query>(pending.drawn.request));
    std::map<std::string, lock::NameView> views;
    // Access rules hide names from a listing, and so does a group that is down.
    const bool is_complete = agent.world().accounts.empty() && listing.missing.empty() && !list.only;
    for (std::uint64_t i = 0; is_complete && i < std::min<std::uint64_t>(tuning_.keys, kAbsencesChecked);
         ++i) {
      for (const auto& name : {lock_name(i), job_name(i)}) {
        const bool is_reached = !listing.more || (!listing.names.empty() && name < listing.names.back().name);
        if (name.starts_with(list.prefix) && name > list.after && is_reached) views[name].name = name;
      }
    }
    for (const auto& row : listing.names) {
      if (row.name.starts_with(kNamePrefix)) views[row.name] = row;
    }
    auto& history = agent.world().history;
    for (const auto& [name, view] : views) {
      const auto read = history.begin(agent.calls().history_number(), lock::Query(lock::GetStatus{name}),
                                      pending.begun, pending.consistency);
      history.finish(read, {pending.call, lock::Reply(view), {}, {}}, agent.world_now(), {});
    }
  }

  ProgramTuning tuning_;
  Variant variant_;
  Mix mix_;
  std::uint32_t number_;
  KeyRequests keys_;
  std::uint64_t requests_ = 0;
  Memory memory_;
  std::vector<Pending> pending_;
};

}  // namespace

}  // namespace sim::general

std::unique_ptr<sim::Program> sim::make_general(const ProgramTuning& tuning, std::uint32_t number) {
  return std::make_unique<general::General>(tuning, number);
}
