#include "core/node/writes/proposals.hpp"

#include <algorithm>
#include <iterator>
#include <optional>

#include "core/state/machine.hpp"
#include "core/state/snapshot/message_codec.hpp"
#include "core/wire/codec.hpp"
#include "core/wire/frame.hpp"

namespace node {
namespace {

// A leader rejects these commands before it proposes them, because the state machine cannot: a move that is
// too large to send, and a message that is in the log already.

// Returns a refusal if the previewed step of a move, which may be null, would carry more than `bytes_max`.
std::optional<lock::Refused> refuse_oversized(const std::shared_ptr<const lock::GroupMessage>& message,
                                              std::size_t bytes_max) {
  const std::size_t bytes = message ? lock::encoded_size(*message) : 0;
  if (bytes <= bytes_max) return std::nullopt;
  return refusal(lock::Code::move_too_large, bytes >> 10, bytes_max >> 10);
}

// Returns the reply if all these messages were applied before. They may be large, and need no second entry.
std::optional<lock::MessagesReceived> reply_to_repeat(const lock::Machine& applied,
                                                      const lock::ReceiveMessages& messages) {
  if (applied.placement() == nullptr) return std::nullopt;
  const auto& received = applied.placement()->received;
  const auto last = received.find(messages.from);
  if (last == received.end() || messages.first + messages.messages.size() > last->second + 1)
    return std::nullopt;
  return lock::MessagesReceived{last->second};
}

static_assert(Tuning{}.entry_bytes < wire::kClientPayloadBytesMax);
static_assert(Tuning{}.move_message_bytes < wire::kPayloadBytesMax);
constexpr std::size_t kGroupMessageBytesMax = wire::kMessageBytesMax - Tuning{}.entry_bytes;

bool is_move(const lock::Command& command) {
  return lock::traits_of(command).exports_names;
}

// Changes whenever the log clock may have stood still: with a start, an election, or a pause of the leader,
// which puts that clock further behind the leader's own. Clients can read it, so it contains no secret.
std::uint64_t tenure_of(const Context& context) {
  const lock::Millis log_time(context.raft().log_time().ms);
  const auto lag = std::chrono::floor<std::chrono::seconds>(context.now().since_origin - log_time);
  return context.config().process + context.raft().term().value + static_cast<std::uint64_t>(lag.count());
}

lock::PeriodClaim* claim_in(lock::Command& command) {
  auto* request = base::get_if<lock::Sequenced>(&command);
  auto* once = request != nullptr ? base::get_if<lock::Once>(&request->operation) : nullptr;
  return once != nullptr && once->claim ? &*once->claim : nullptr;
}

lock::CommandRefs commands_in(const std::vector<SlotPtr>& requests) {
  lock::CommandRefs commands(requests.size());
  std::ranges::transform(requests, commands.begin(), [](const SlotPtr& one) { return &one->command(); });
  return commands;
}

}  // namespace

void Proposals::add(SlotPtr request) {
  lock::Command& command = request->command();
  lock::sign(command, request->by);
  if (batch_.requests.empty()) batch_.requests.reserve(last_batch_size_);
  if (const auto now = context_.now(); batch_.due > now)
    batch_.due =
        joins_busy_lock(command) ? std::min(batch_.due, now + context_.tuning().busy_lock_delay) : now;
  batch_.has_shard_commands |= is_move(command) || base::holds_alternative<lock::ReceiveMessages>(command);
  batch_.requests.push_back(std::move(request));
}

void Proposals::propose() {
  auto& raft = context_.raft();
  if (!raft.is_leader()) {
    if (raft.leader()) wall_clock_.on_other_leader();
    for (const auto& request : std::exchange(batch_, {}).requests) context_.redirect(request->ticket);
    return;
  }
  // The batch waits for the end of a leadership transfer.
  if (!raft.takes_proposals()) return;
  if (auto clock = wall_clock_.take_due()) append({make_slot({}, std::move(*clock))});
  withdraw_disconnected();
  if (auto step = moves_.take_due()) add(make_slot({}, lock::Command(std::move(*step))));
  if (!must_wait()) append_batch();
  const auto tick = next_tick();
  if (tick && raft.log_time() >= *tick) raft.propose(context_.now(), raft::Noop{});
}

void Proposals::withdraw_disconnected() {
  while (const auto request = disconnected_.take_expired(context_.now())) {
    const lock::WithdrawWaiter withdrawal{request->first, request->second};
    if (!context_.machine().would_withdraw(withdrawal)) continue;
    ++context_.counters().waiters_withdrawn;
    context_.note(WaiterDisconnected{withdrawal.session});
    add(make_slot({}, lock::Command(withdrawal)));
  }
}

bool Proposals::joins_busy_lock(const lock::Command& command) const {
  const auto* request = base::get_if<lock::Sequenced>(&command);
  const auto* acquire = request ? base::get_if<lock::Acquire>(&request->operation) : nullptr;
  if (acquire == nullptr || !acquire->wait || acquire->locks.size() != 1 || !context_.raft().is_leader())
    return false;
  const auto& locks = context_.machine().state().locks;
  const Tuning& tuning = context_.tuning();
  if (locks.waiters() < tuning.busy_lock_waiters) return false;
  const auto* lock = locks.find(acquire->locks.front().name);
  return lock != nullptr && lock->queue.size() >= tuning.busy_lock_waiters && !lock->holders.empty() &&
         locks.holds().at(lock->holders.back().token).since + tuning.busy_lock_delay >
             context_.raft().log_time();
}

bool Proposals::must_wait() const {
  if (!batch_.requests.empty() && batch_.due > context_.now()) return true;
  const auto& raft = context_.raft();
  const auto& log = raft.log();
  const auto applied = context_.applied();
  // Commands accumulate while an entry is on its way to a majority and to the local disk. They then cost one
  // entry, and one write on every server.
  if (raft.writes_under_way() > 0 && raft.commit() < log.last_index()) return true;
  // In the remaining cases admit() needs a state that is not applied yet.
  if (applied >= log.last_index()) return false;
  if (!batch_.has_shard_commands) return false;
  // A move is previewed on the state that it will meet.
  if (std::ranges::any_of(batch_.requests, is_move, &Slot::command)) return true;
  // Messages of other groups may be copies of a large entry.
  for (auto at = applied.next(); at <= log.last_index(); at = at.next()) {
    const auto* command = base::get_if<raft::Command>(&log.at(at).payload);
    if (command != nullptr && command->bytes.size() > context_.tuning().entry_bytes) return true;
  }
  return false;
}

// One move is proposed at a time, ahead of the other commands, so that it meets the state of its preview.
void Proposals::append_batch() {
  auto [requests, has_shard_commands, due] = std::exchange(batch_, {});
  if (!requests.empty()) last_batch_size_ = requests.size();
  const bool is_sharded = has_shard_commands || context_.machine().placement() != nullptr;
  std::vector<SlotPtr> kept;
  kept.reserve(requests.size());
  for (auto& request : requests) {
    const bool goes_first = has_shard_commands && is_move(request->command());
    if (goes_first && !kept.empty() && is_move(kept.front()->command())) {
      batch_.requests.push_back(std::move(request));
      batch_.has_shard_commands = true;
      batch_.due = due;
    } else if (admit(request, is_sharded)) {
      kept.insert(goes_first ? kept.begin() : kept.end(), std::move(request));
    }
  }
  if (!kept.empty()) append(std::move(kept));
  if (!barrier_) barrier_ = context_.raft().log().last_index();
}

bool Proposals::admit(const SlotPtr& slot, bool is_sharded) {
  const Ticket ticket = slot->ticket;
  lock::Command& command = slot->command();
  const auto level = context_.raft().configuration().level;
  if (const auto needed =
          level < context_.config().newest_level ? wire::level_needed(command, lock::kMessageCodec) : level;
      needed > level) {
    // The refusal is final for the client, so a read confirms it. A deposed leader may not know that the
    // level has risen and that a first copy of the command was applied.
    reads_.add(lock::Consistency::linearizable, {ticket, {}, needed});
    return false;
  }
  if (auto* claim = claim_in(command)) claim->tenure = tenure_of(context_);
  const auto* request = base::get_if<lock::Sequenced>(&command);
  if (const auto* copy = request != nullptr ? large_.find(*request) : nullptr) {
    if (copy->reply) return context_.respond(ticket, *copy->reply), false;
    // The retry takes the place of the earlier attempt, whose client has usually disconnected.
    Appended& appended = appended_.at(copy->entry);
    appended.equals_slots = false;
    const Ticket earlier = std::exchange(appended.requests.at(copy->command), slot)->ticket;
    return context_.respond(earlier, lock::LeadershipLost{}), false;
  }
  if (auto busy = request != nullptr ? reservations_.admit(*request) : std::nullopt) {
    context_.respond(ticket, std::move(*busy));
    return false;
  }
  if (!is_sharded) return true;
  const auto& machine = context_.machine();
  std::optional<lock::Reply> reply;
  if (request != nullptr) reply = pacer_.admit(context_.now(), machine, *request);
  if (const auto* move = base::get_if<lock::MoveNames>(&command))
    reply = refuse_oversized(machine.preview(*move), context_.tuning().move_message_bytes);
  if (auto* step = base::get_if<lock::ContinueMove>(&command))
    step->failure = refuse_oversized(machine.preview(*step), context_.tuning().move_message_bytes);
  if (const auto* messages = base::get_if<lock::ReceiveMessages>(&command))
    reply = reply_to_repeat(machine, *messages);
  if (!reply) return true;
  context_.respond(ticket, std::move(*reply));
  return false;
}

void Proposals::append(std::vector<SlotPtr> requests) {
  const auto commands = commands_in(requests);
  const auto level = context_.raft().configuration().level;
  const std::string encoded = wire::encode_commands(lock::kMessageCodec, commands, level);
  const Tuning& tuning = context_.tuning();
  if (encoded.size() > std::min(tuning.batch_bytes, tuning.entry_bytes) && commands.size() > 1) {
    ++context_.counters().batches_split;
    const auto middle = requests.begin() + std::ssize(requests) / 2;
    append({requests.begin(), middle});
    return append({middle, requests.end()});
  }
  const std::size_t bytes_max = base::holds_alternative<lock::ReceiveMessages>(*commands[0])
                                    ? kGroupMessageBytesMax
                                    : tuning.entry_bytes;
  // Every server refuses such a command, so its retries get the same reply and it is never applied.
  if (encoded.size() > bytes_max)
    return context_.respond(requests[0]->ticket, refusal(lock::Code::request_too_large, bytes_max));
  context_.counters().batch_commands.add(commands.size());
  const auto at = context_.raft().propose(context_.now(), raft::Command{base::Bytes(encoded)});
  large_.on_appended(at.index, commands);
  // Other commands than those of sessions may carry rows with derived fields, which the encoding drops.
  const bool is_lossless =
      level == base::kLevelNewest && std::ranges::all_of(commands, [](const auto* command) {
        return lock::traits_of(*command).is_of_session;
      });
  appended_[at.index] = {at.term, std::move(requests), is_lossless};
}

lock::CommandRefs Proposals::commands_of(raft::Position at) const {
  const auto found = appended_.find(at.index);
  if (found == appended_.end() || found->second.term != at.term || !found->second.equals_slots) return {};
  return commands_in(found->second.requests);
}

// Returns the stamp at which the log clock has to be written, or nullopt if no entry is needed.
std::optional<base::LogTime> Proposals::next_tick() const {
  if (!context_.is_current() || !context_.raft().takes_proposals()) return std::nullopt;
  const auto expiry = context_.machine().next_deadline();
  if (!expiry) return std::nullopt;
  const auto stamped = context_.raft().log().last_stamp();
  const auto interval = stamped + context_.tuning().tick_interval;
  // An expiry up to `stamped` needs no tick, because an entry that triggers it is already in the log.
  return *expiry > stamped && *expiry < interval ? *expiry : interval;
}

Instant Proposals::deadline() const {
  if (!context_.raft().takes_proposals()) return base::kNever;
  const auto next =
      std::min(disconnected_.deadline(), batch_.due > context_.now() ? batch_.due : base::kNever);
  const auto tick = next_tick();
  if (!tick) return next;
  const auto log_time = context_.raft().log_time();
  const Instant tick_at = context_.now() + (*tick > log_time ? *tick - log_time : lock::Millis(0));
  return std::min(next, tick_at);
}

bool Proposals::is_before_barrier() const {
  return !barrier_ || context_.applied() < std::max(*barrier_, context_.raft().commit());
}

void Proposals::on_applied(raft::Position at, const lock::CommandRefs& commands, lock::Applied& result) {
  const auto proposal = appended_.extract(at.index);
  const bool ours = proposal && proposal.mapped().term == at.term;
  if (proposal && !ours) large_.clear();
  large_.on_applied(at.index, result.answers);
  if (ours) context_.expect_replies(result.answers.size());
  for (auto& answer : result.answers) {
    if (!answer.command) {
      respond_to_queued({answer.session, answer.sequence}, answer.reply);
      continue;
    }
    const lock::Command& command = *commands.at(*answer.command);
    // The client may have returned while the withdrawal was on its way. It has to repeat its request.
    if (const auto* withdrawal = base::get_if<lock::WithdrawWaiter>(&command))
      respond_to_queued({withdrawal->session, withdrawal->sequence}, lock::LeadershipLost{});
    if (!ours) continue;
    if (const auto* request = base::get_if<lock::Sequenced>(&command))
      reservations_.on_applied(*request, answer.reply);
    moves_.on_applied(command);
    if (const auto* moved = base::get_if<lock::NamesMoved>(&answer.reply); moved != nullptr && !moved->all)
      ++context_.counters().moves_continued;
    const Ticket ticket = proposal.mapped().requests.at(*answer.command)->ticket;
    if (lock::is_interim(answer.reply)) {
      const RequestId request(answer.session, answer.sequence);
      if (context_.take_abandoned(ticket)) {
        if (!queued_.contains(request)) disconnected_.on_disconnected(context_.now(), request);
        continue;
      }
      disconnected_.on_reconnected(request);
      queued_[request].push_back(ticket);
      request_of_[ticket] = request;
      if (!context_.list_findings().suspension.empty()) {
        dismiss_waiters();
        continue;
      }
    }
    if (answer.awaited != 0) {
      moves_.await(ticket, answer.awaited);
    } else if (answer.posted.empty()) {
      context_.respond(ticket, std::move(answer.reply));
    } else {
      outbox_.respond_after_delivery(ticket, answer);
    }
  }
  moves_.on_finished(result.finished);
  if (!proposal || ours) return;
  // Another leader's entry replaced the proposal and was committed, all within one step.
  for (const auto& request : proposal.mapped().requests)
    context_.respond(request->ticket, lock::LeadershipLost{});
}

void Proposals::respond_to_queued(RequestId request, const lock::Reply& reply) {
  const auto queued = queued_.extract(request);
  if (!queued) return;
  for (const Ticket ticket : queued.mapped()) {
    request_of_.erase(ticket);
    context_.respond(ticket, reply);
  }
}

void Proposals::on_session_ended(lock::SessionId session) {
  auto next = queued_.lower_bound({session, lock::Sequence(0)});
  while (next != queued_.end() && next->first.first == session)
    respond_to_queued((next++)->first, lock::SessionExpired{});
}

void Proposals::on_names_exported(const lock::KeyRange& names) {
  const auto& machine = context_.machine();
  const lock::Elsewhere elsewhere{*machine.shards().other_owner(names.first), names.first};
  for (auto next = queued_.begin(); next != queued_.end();) {
    const RequestId request = (next++)->first;
    const auto session = machine.sessions().find(request.first);
    if (session == machine.sessions().end() || !session->second.waiting.contains(request.second))
      respond_to_queued(request, elsewhere);
  }
}

void Proposals::on_elected() {
  barrier_ = raft::Index(0);
  wall_clock_.on_elected();
  pacer_.restart(context_.now());
}

void Proposals::dismiss_waiters() {
  while (!queued_.empty()) {
    const RequestId request = queued_.begin()->first;
    respond_to_queued(request, lock::LeadershipLost{});
    disconnected_.on_disconnected(context_.now(), request);
  }
}

void Proposals::on_stepped_down() {
  for (const auto& [index, proposal] : std::exchange(appended_, {})) {
    for (const auto& request : proposal.requests) context_.respond(request->ticket, lock::LeadershipLost{});
  }
  disconnected_ = {};
  reservations_.clear();
  large_.clear();
  moves_.on_stepped_down();
  while (!queued_.empty()) respond_to_queued(queued_.begin()->first, lock::LeadershipLost{});
}

bool Proposals::remove(Ticket ticket) {
  const auto request = request_of_.extract(ticket);
  if (!request) return moves_.remove(ticket);
  const auto queued = queued_.find(request.mapped());
  std::erase(queued->second, ticket);
  if (queued->second.empty()) {
    queued_.erase(queued);
    disconnected_.on_disconnected(context_.now(), request.mapped());
  }
  return true;
}

std::size_t Proposals::replies_owed() const {
  std::size_t owed = 0;
  for (const auto& [index, proposal] : appended_) owed += proposal.requests.size();
  return owed;
}

}  // namespace node
