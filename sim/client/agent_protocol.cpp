// An agent as the network sees it, and what it believes to hold.
#include <algorithm>
#include <utility>

#include "core/base/check.hpp"
#include "core/base/overload.hpp"
#include "core/client/fit.hpp"
#include "core/wire/codec.hpp"
#include "sim/client/agent.hpp"

namespace sim {

using base::Overload;

void Agent::step(const client::Input& input) {
  check_belief();
  std::map<lock::Token, Instant> believed;
  std::map<lock::Token, Instant> attached;
  for (const auto& [token, hold] : holds_) {
    if (const auto until = deadline_of(hold)) believed[token] = *until;
    if (const auto until = session_keeps(hold)) attached[token] = *until;
  }
  auto effects = client_->step(clock_.now(), input);
  follow_session();
  deadline_ = client_->session_deadline();
  if (!deadline_) {
    for (const auto& [token, until] : attached)
      lose_attached(token, std::min(world_now(), clock_.when(until)));
    lose_bound_holds(world_now());
    unclosed_.clear();
  }
  // Nobody is granted the names of a broken hold before it would have ended.
  for (const auto& lost : effects.lost) {
    if (believed.contains(lost.token)) {
      const auto bound = attached.find(lost.token);
      if (bound != attached.end()) lose_attached(lost.token, clock_.when(bound->second));
      lose(lost.token, clock_.when(believed.at(lost.token)));
    } else {
      lost_early_.insert(lost.token);
    }
  }
  carry_out(std::move(effects));
}

void Agent::follow_session() {
  if (const auto session = client_->session()) {
    const bool is_new = world_.sessions.try_emplace(*session, place()).second;
    world_.open_sessions[place()] = *session;
    if (is_new) world_.above.emplace(*session, client_->runs_under().sessions);
    tell_who_asks();
  } else {
    world_.open_sessions.erase(place());
  }
}

void Agent::carry_out(client::Effects effects) {
  for (const auto& close : effects.closes) {
    const auto node = connections_.extract(close.link);
    if (!node) continue;
    links_.erase(node.mapped());
    world_.network.close(node.mapped(), place());
    end_poll(close.link);
  }
  for (const auto& connect : effects.connects) {
    const auto connection = world_.network.connect(place(), world_.network.place_at(connect.endpoint));
    links_.emplace(connection, Link{connect, wire::FrameReader()});
    if (connect.is_direct) count(world_.coverage, "shortcuts");
    connections_[connect.link] = connection;
    world_.network.send(connection, place(), wire::encode_frame(wire::FrameType::client_hello, {}));
  }
  std::vector<client::Unsayable> unsayable;
  for (auto& send : effects.sends) {
    const auto connection = connections_.find(send.link);
    if (connection == connections_.end()) continue;
    const wire::ClientRequest request{send.call, send.consistency, std::move(send.request), send.pass_on};
    const auto known = links_.at(connection->second).known;
    if (const auto needed = wire::level_needed(request.request); needed > known) {
      unsayable.push_back({send.link, send.call, needed, known});
      continue;
    }
    world_.network.send(connection->second, place(),
                        wire::encode_frame(wire::FrameType::request, wire::encode(request, known), known));
  }
  for (const auto& progress : effects.progress) {
    const auto asked = asked_.find(progress.call);
    if (asked == asked_.end()) continue;
    asked->second.queued = true;
    in_vain_ = Duration(0);
    world_.history.queued(asked->second.operation, world_now());
  }
  for (const auto& notice : effects.noticed) {
    const auto asked = asked_.find(notice.call);
    if (asked == asked_.end()) continue;
    world_.watchers.received(*asked->second.watches, notice.reply);
    const auto* changes = base::get_if<lock::Changes>(&notice.reply);
    if (changes != nullptr && !changes->positions.empty())
      count(world_.coverage, "changes_of_several_groups");
    told_through_ = changes ? changes->through : base::get<lock::Reset>(notice.reply).through;
  }
  for (const auto& finished : effects.finished) record(finished);
  arm(effects.wake_at);
  resume();
  for (const auto& one : unsayable) {
    if (is_up()) step(one);
  }
}

void Agent::record(const client::Finished& finished) {
  const auto node = asked_.extract(finished.call);
  CHECK(node);
  History::Unwanted unwanted;
  if (finished.undone) {
    const auto heard = std::max(clock_.when(finished.undone->granted), node.mapped().begun);
    unwanted = {std::min(heard, world_now()), world_.given_back.contains(finished.undone->token)};
  }
  auto told = finished;
  // An unwanted entry of what it held already: how many there were then, nobody has learnt.
  const bool entered_again =
      finished.undone && std::any_of(grants_.begin(), grants_.end(), [&](const auto& grant) {
        return grant.second.token == finished.undone->token;
      });
  if (entered_again) told = {finished.call, client::Unknown{}, {}, {}, finished.sequence};
  const bool known = world_.history.finish(node.mapped().operation, told, world_now(), unwanted);
  count(world_.coverage, known ? "ops_done" : "ops_unknown");
  if (const auto* reply = base::get_if<lock::Reply>(&finished.outcome)) {
    world_.availability.answered(world_now());
    in_vain_ = Duration(0);
    count_reply(node.mapped(), *reply);
    follow_holds(node.mapped(), finished, *reply);
  }
  // A request that ends as TimedOut may have been cancelled, which is an answer.
  const bool is_query = base::holds_alternative<lock::Query>(node.mapped().question);
  const bool in_vain = base::holds_alternative<client::Unknown>(finished.outcome) ||
                       (is_query && base::holds_alternative<client::TimedOut>(finished.outcome));
  if (in_vain && what_needs_only_servers(node.mapped())) in_vain_ += world_now() - node.mapped().begun;
  // Where one of a client's operations stays open for ever, the next ones are another's.
  if (!known) id_ = world_.history.new_client(made_.name);
  finished_.emplace(finished.call, finished);
}

void Agent::count_reply(const Asked& asked, const lock::Reply& reply) {
  const auto add = [&](const char* name) { count(world_.coverage, name); };
  const auto* operation = base::get_if<lock::Operation>(&asked.question);
  if (!operation) return;
  const bool gives_back = base::holds_alternative<lock::Release>(*operation) ||
                          base::holds_alternative<lock::Downgrade>(*operation);
  if (gives_back && base::holds_alternative<lock::Refused>(reply)) add("meddlers_refused");
  if (const auto* granted = base::get_if<lock::Granted>(&reply)) {
    if (granted->entries > 1) add("reentries");
    if (granted->attempt > 0) add("once_runs");
    if (granted->attempt > 1) add("once_runs_again");
    if (granted->entries > 1 && made_.under) add("nested_reentries");
    if (granted->ends_by) add("max_holds");
    if (const auto* acquire = base::get_if<lock::Acquire>(operation)) {
      if (acquire->detached) add("detached_grants");
      if (acquire->locks.size() > 1 && acquire->any != 1) add("multi_grants");
      if (acquire->any > 0) add("pool_grants");
      if (base::holds_alternative<lock::Shared>(acquire->locks.front().mode)) add("shared_grants");
      if (base::holds_alternative<lock::Counted>(acquire->locks.front().mode)) add("counted_grants");
    }
  }
  if (const auto* ended = base::get_if<lock::OnceEnded>(&reply)) {
    add("once_told");
    if (ended->state == "lost") add("once_lost");
  }
  if (base::holds_alternative<lock::Deadlock>(reply)) add("deadlocks");
  if (base::holds_alternative<lock::Superseded>(reply)) add("superseded");
  if (base::holds_alternative<lock::Broken>(reply)) add("breaks");
  if (base::holds_alternative<lock::Downgraded>(reply)) add("downgrades");
  if (base::holds_alternative<lock::Renewed>(reply)) add("renewals");
}

// The last answer that came, which may not be the last write.
void Agent::note_record(const lock::Operation& operation, const lock::Reply& reply) {
  if (const auto* set = base::get_if<lock::SetStatus>(&operation)) {
    if (const auto* done = base::get_if<lock::StatusSet>(&reply))
      world_.written[set->name] = {done->revision, set->ttl};
  }
}

void Agent::granted(const Asked& asked, const client::Finished& finished, const lock::Granted& granted) {
  const auto names = client::names_granted(base::get<lock::Operation>(asked.question), granted.names);
  grants_[finished.call] = {names, granted.token};
  for (const auto& name : names) world_.last_tokens[name] = granted.token;
  // What is over before it is known has ended at some time since it was asked for.
  const bool is_detached = finished.holds_until.has_value();
  const Hold held{names,           {asked.client},      is_detached ? 0u : 1u, is_detached ? 1u : 0u,
                  granted.ends_by, finished.holds_until};
  const auto until = deadline_of(held);
  const bool stands = held.detached_until || (deadline_ && !is_closing());
  if (stands && until && *until > clock_.now() && !lost_early_.contains(granted.token)) {
    const auto [hold, fresh] = holds_.try_emplace(granted.token, held);
    if (fresh) return;
    auto& known = hold->second;
    known.attached += held.attached;
    known.detached += held.detached;
    known.clients.insert(asked.client);
    if (is_detached) known.detached_until = std::max(known.detached_until, held.detached_until);
    return;
  }
  tell_over(granted.token, held, asked.begun);
}

// A renewal that is answered late may tell less than the next one did.
void Agent::renewed(lock::Token token, const client::Finished& finished) {
  const auto hold = holds_.find(token);
  if (hold == holds_.end() || !hold->second.detached_until || !finished.holds_until) return;
  hold->second.detached_until = std::max(*hold->second.detached_until, *finished.holds_until);
}

bool Agent::is_closing() const {
  return std::any_of(asked_.begin(), asked_.end(), [](const auto& asked) {
    return base::holds_alternative<client::CloseSession>(asked.second.question);
  });
}

void Agent::left(lock::Token token, bool detached) {
  const auto at = holds_.find(token);
  if (at == holds_.end()) return;
  auto& hold = at->second;
  auto& entries = detached ? hold.detached : hold.attached;
  if (entries > 0) --entries;
  if (hold.detached == 0) hold.detached_until.reset();
  if (hold.attached + hold.detached == 0) holds_.erase(at);
}

void Agent::follow_holds(const Asked& asked, const client::Finished& finished, const lock::Reply& reply) {
  const auto* operation = base::get_if<lock::Operation>(&asked.question);
  if (!operation) return;
  note_record(*operation, reply);
  const bool ended =
      base::holds_alternative<lock::Released>(reply) || base::holds_alternative<lock::NotHeld>(reply) ||
      base::holds_alternative<lock::OnceFinished>(reply) || base::holds_alternative<lock::StaleToken>(reply);
  if (const auto* grant = base::get_if<lock::Granted>(&reply)) granted(asked, finished, *grant);
  const auto* asked_renewal = base::get_if<lock::Renew>(operation);
  if (asked_renewal && !ended) renewed(asked_renewal->token, finished);
  if (!ended) return;
  // One that was broken kept its name until its lease ended, if nobody confirmed.
  const auto* asked_release = base::get_if<lock::Release>(operation);
  const auto token = asked_release   ? asked_release->token
                     : asked_renewal ? asked_renewal->token
                     : asked.left    ? asked.left->token
                                     : lock::Token();
  const auto gone = holds_.find(token);
  if (base::holds_alternative<lock::NotHeld>(reply) && gone != holds_.end()) {
    // The other entries may stand.
    const bool is_mixed = gone->second.attached > 0 && gone->second.detached > 0;
    if (asked.left && is_mixed) return left(token, asked.leaves_detached);
    const auto until = deadline_of(gone->second);
    return lose(token, until ? clock_.when(*until) : world_now());
  }
  if (asked_release) holds_.erase(token);
  if (const auto* finish = base::get_if<lock::FinishOnce>(operation)) holds_.erase(finish->token);
  if (base::holds_alternative<lock::Leave>(*operation)) left(token, asked.leaves_detached);
}

std::optional<Instant> Agent::session_keeps(const Hold& hold) const {
  if (hold.attached == 0) return std::nullopt;
  return !hold.ends_by || !client_ ? deadline_ : client_->hold_deadline(hold.ends_by);
}

std::optional<Instant> Agent::deadline_of(const Hold& hold) const {
  return std::max(session_keeps(hold), hold.detached_until);
}

void Agent::check_belief() {
  if (deadline_ && *deadline_ <= clock_.now())
    lose_bound_holds(std::min(clock_.when(*deadline_), world_now()));
  std::vector<std::pair<lock::Token, Time>> over;
  for (const auto& [token, hold] : holds_) {
    const auto until = deadline_of(hold);
    if (until && *until <= clock_.now()) over.emplace_back(token, std::min(clock_.when(*until), world_now()));
  }
  for (const auto& [token, from] : over) lose(token, from);
}

void Agent::lose(lock::Token token, Time from, bool closed) {
  if (const auto node = holds_.extract(token)) tell_over(token, node.mapped(), from, closed);
}

// What is detached stands by its lease.
void Agent::lose_attached(lock::Token token, Time from, bool closed) {
  const auto at = holds_.find(token);
  if (at == holds_.end() || at->second.attached == 0) return;
  if (at->second.detached == 0) return lose(token, from, closed);
  auto part = at->second;
  part.detached = at->second.attached = 0;
  part.detached_until.reset();
  tell_over(token, part, from, closed);
}

void Agent::tell_over(lock::Token token, const Hold& hold, Time from, bool closed) {
  if (!closed && hold.attached > 0) unclosed_[token].push_back(hold);
  for (const auto client : hold.clients) {
    for (const auto& name : hold.names) world_.history.expire(client, name, token, from, closed);
  }
}

void Agent::close_rest() {
  for (const auto& [token, holds] : std::exchange(unclosed_, {})) {
    for (const auto& hold : holds) tell_over(token, hold, world_now(), true);
  }
}

// Each at its own end, where that comes first.
void Agent::lose_bound_holds(Time from, bool closed) {
  std::vector<std::pair<lock::Token, Time>> over;
  for (const auto& [token, hold] : holds_) {
    if (hold.attached == 0) continue;
    const auto until = session_keeps(hold);
    over.emplace_back(token, until ? std::min(from, clock_.when(*until)) : from);
  }
  for (const auto& [token, end] : over) lose_attached(token, end, closed);
}

void Agent::arm(std::optional<Instant> wake_at) {
  wake_wish_ = wake_at;
  if (wake_at) {
    const auto due = std::max(clock_.when(*wake_at), world_now());
    if (!wake_armed_ || *wake_armed_ > due) {
      wake_armed_ = due;
      world_.queue.push(due, {.kind = EventKind::client_wake, .actor = place(), .epoch = epoch_});
    }
  }
  std::optional<Time> soonest;
  for (const auto& [token, hold] : holds_) {
    if (const auto until = deadline_of(hold))
      soonest = std::min(soonest.value_or(clock_.when(*until)), clock_.when(*until));
  }
  if (soonest && (!belief_armed_ || *soonest < *belief_armed_)) {
    belief_armed_ = std::max(*soonest, world_now());
    world_.queue.push(*belief_armed_, {.kind = EventKind::client_belief, .actor = place(), .epoch = epoch_});
  }
}

void Agent::on_wake() {
  if (wake_armed_ && *wake_armed_ > world_now()) return;
  wake_armed_.reset();
  if (wake_wish_ && clock_.now() < *wake_wish_) return arm(wake_wish_);
  step(client::TimerFired{});
}

void Agent::on_alarm() {
  check_belief();
  resume();
}

void Agent::on_belief() {
  if (belief_armed_ && *belief_armed_ > world_now()) return;
  belief_armed_.reset();
  check_belief();
  arm(wake_wish_);
  resume();
}

void Agent::on_clock_jump() {
  belief_armed_.reset();
  wake_armed_.reset();
  check_belief();
  step(client::TimerFired{});
}

void Agent::on_segment(ConnectionNumber connection, const std::string& bytes) {
  if (shouts_.contains(connection)) return hear(connection, bytes);
  if (poll_ && poll_->probes.contains(connection)) return on_probe_reply(connection, bytes);
  if (!links_.contains(connection)) return world_.network.refuse(connection, place());
  links_.at(connection).reader.feed(bytes);
  for (;;) {
    const auto link = links_.find(connection);
    if (link == links_.end()) return;
    const auto id = link->second.wanted.link;
    const auto frame = link->second.reader.next();
    if (frame.ok() && !frame.value()) return;
    if (frame.ok() && frame.value()->type == wire::FrameType::server_hello) {
      const auto hello = wire::decode_server_hello(frame.value()->payload);
      if (hello.ok()) {
        link->second.known = std::min(hello->newest, base::kLevelNewest);
        greeted(link->second.wanted, hello.value());
        continue;
      }
    }
    auto reply = frame.ok() ? wire::decode_reply(frame.value()->payload, frame.value()->level)
                            : base::Result<wire::ServerReply>(frame.failure());
    if (!reply.ok()) {
      world_.network.close(connection, place());
      return on_reset(connection);
    }
    step(client::Received{id, reply->call, std::move(reply->reply), std::move(reply->location)});
  }
}

void Agent::on_reset(ConnectionNumber connection) {
  world_.network.on_reset(connection, place());
  shouts_.erase(connection);
  if (poll_ && poll_->probes.contains(connection)) return end_probe(connection, {});
  const auto link = links_.extract(connection);
  if (!link) return;
  connections_.erase(link.mapped().wanted.link);
  end_poll(link.mapped().wanted.link);
  step(client::Disconnected{link.mapped().wanted.link});
}

}  // namespace sim
