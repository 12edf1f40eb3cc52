#include "core/node/node.hpp"

#include <algorithm>
#include <utility>

#include "core/base/check.hpp"
#include "core/base/overload.hpp"
#include "core/node/writes/proposal_guard.hpp"
#include "core/wire/codec.hpp"
#include "core/wire/frame.hpp"

namespace node {
namespace {

// A batch larger than this is split over several entries, so that one fits an AppendEntries.
constexpr std::size_t kEntryBytesMax = 512 * 1024;
static_assert(kEntryBytesMax < wire::kClientPayloadBytesMax);
constexpr std::size_t kLetterBytesMax = wire::kMessageBytesMax - kEntryBytesMax;
// While anything can expire, the log clock is written down at least this often: an election then delays an
// expiry by no more than the outage and this.
constexpr std::chrono::milliseconds kTickInterval{60'000};

// None: it gives back, renews or reports.
std::vector<std::string> names_asked_for(const lock::Operation& operation) {
  return base::visit(base::Overload{[](const lock::Acquire& o) {
                                     std::vector<std::string> names;
                                     for (const auto& wanted : o.locks) names.push_back(wanted.name);
                                     return names;
                                   },
                                   [](const lock::Once& o) { return std::vector{o.name}; },
                                   [](const lock::SetStatus& o) { return std::vector{o.name}; },
                                   [](const lock::ClearStatus& o) { return std::vector{o.name}; },
                                   [](const lock::Transaction& o) {
                                     std::vector<std::string> names;
                                     for (const auto& write : o.writes)
                                       names.push_back(lock::scoped(lock::key_of(write)));
                                     return names;
                                   },
                                   [](const auto&) { return std::vector<std::string>(); }},
                    operation);
}

std::vector<std::string> names_asked_for(const lock::Query& query) {
  return base::visit(
      base::Overload{[](const lock::List& q) { return std::vector{q.prefix}; },
                     [](const lock::GetHealth&) { return std::vector<std::string>(); },
                     [](const lock::GetSettings&) { return std::vector<std::string>(); },
                     [](const lock::GetPolicy&) { return std::vector<std::string>(); },
                     [](const lock::GetGroups&) { return std::vector<std::string>(); },
                     [](const lock::FindRequest&) { return std::vector<std::string>(); },
                     [](const lock::GetBackup&) { return std::vector<std::string>(); },
                     [](const lock::GetKeys& q) { return std::vector{lock::scoped(q.range.first)}; },
                     [](const auto& q) { return std::vector{q.name}; }},
      query);
}

}  // namespace

base::Result<Recovered> recovered(raft::Recovered raft, const lock::Limits& limits, base::Level newest) {
  const auto pieces = std::exchange(raft.pieces, {});
  const auto level = raft.snapshot.configuration.level;
  if (!raft.snapshot.at.index) return Recovered{std::move(raft), lock::Machine(limits, level)};
  lock::ImageReader reader(limits, newest);
  std::uint64_t bytes = 0;
  for (const auto& piece : pieces) {
    bytes += piece.view().size();
    if (const auto fed = reader.feed(piece.view()); !fed) return base::Error{fed.error()};
  }
  auto machine = reader.finish();
  if (!machine.ok()) return machine.failure();
  if (machine->level() != level) return base::Error{"it is of another level than its description"};
  return Recovered{std::move(raft), std::move(machine).value(), bytes};
}

Node::Node(Config config, Recovered recovered, Instant now)
    : config_(std::move(config)),
      raft_(config_.raft, std::move(recovered.raft), now),
      machine_(std::move(recovered.machine)),
      applied_(raft_.log().snapshot().at.index) {
  watches_.begin(applied_.value);
  counters_.snapshot_bytes = recovered.snapshot_bytes;
}

Effects Node::step(Instant now, std::span<const Input> inputs) {
  now_ = now;
  counters_.step_inputs.add(inputs.size());
  raft_.observe(now);
  for (const auto& input : inputs) {
    base::visit(base::Overload{
                   [&](const Received& r) { receive(now, r); }, [&](const Submitted& s) { take(s); },
                   [&](const Abandoned& a) { abandon(a.ticket); }, [&](const Announced& a) { take(a); },
                   [&](const Silent& s) { raft_.lose_touch(now, s.peer); },
                   [&](const DiskRoom& r) { room_ = r.bytes; }, [&](const TimerFired&) { raft_.tick(now); },
                   [&](const MessagesDelivered& l) { take(l); }, [&](const WantedMembers& w) { wanted_ = w; },
                   [&](const Durable& d) {
                     raft_.durable(now, d.write);
                     saved(d.write);
                   }},
               input);
  }
  tell_of_snapshot();
  apply_committed();
  if (machine_.stamp() != stamp_seen_.first) stamp_seen_ = {machine_.stamp(), now};
  follow_leadership();
  tell_withheld();
  for (const Ticket ticket : std::exchange(health_asked_, {})) respond(ticket, health());
  for (auto& [ticket, reply] : std::exchange(turned_away_, {})) respond(ticket, std::move(reply));
  serve(now);
  save_piece();
  follow_room(now);
  forget_backups();
  shed_some();
  offer_snapshot(now);
  send_letters(now);
  raft_.let_rest(config_.group && is_idle());
  auto output = raft_.flush(now);
  follow_members();
  if (saved_ && !saved_->write) {
    CHECK(output.write);
    saved_->write = output.write->id;
  }
  finish_reads(output);
  tell_watches();
  effects_.write = std::move(output.write);
  effects_.sends = std::move(output.sends);
  effects_.wake_at = wake_at(now);
  return std::exchange(effects_, Effects{});
}

void Node::take(const Submitted& submitted) {
  const Ticket ticket = submitted.ticket;
  if (auto refused = refuse_opener(submitted)) {
    turned_away_.push_back({ticket, std::move(*refused)});
    return;
  }
  if (auto busy = refuse_over_rate(submitted)) {
    turned_away_.push_back({ticket, std::move(*busy)});
    return;
  }
  base::visit(base::Overload{[&](const lock::Command& command) {
                              batch_.push_back(command);
                              sign(batch_.back(), submitted.by);
                              batch_tickets_.push_back(ticket);
                            },
                            [&](const lock::Query& query) {
                              if (base::holds_alternative<lock::GetHealth>(query)) {
                                return health_asked_.push_back(ticket);
                              }
                              new_reads_[submitted.consistency].push_back({ticket, submitted.by, query});
                            },
                            [&](const lock::Admin& request) {
                              admin_.push_back({ticket, submitted.by, request, now_});
                            }},
             submitted.request);
}

// Whoever has no right at all writes nothing into the log. Of two copies of such a request the first may have
// opened a session after all, which ends unused.
std::optional<lock::Refused> Node::refuse_opener(const Submitted& submitted) const {
  const auto* command = base::get_if<lock::Command>(&submitted.request);
  const bool opens = command && base::holds_alternative<lock::OpenSession>(*command);
  if (!opens || !raft_.is_leader() || !raft_.commit_is_current() || applied_ < raft_.commit())
    return std::nullopt;
  // By the committed stamp: the next leader's clock may be behind this one's.
  return machine_.refuse_any(submitted.by, machine_.stamp());
}

// At the door, since nobody may be promised anything by it: what another server knows is another count. What
// gives back is always let in, and what will be refused uses up nothing.
std::optional<lock::Busy> Node::refuse_over_rate(const Submitted& submitted) {
  if (machine_.policy().state().quotas.empty()) return std::nullopt;
  std::vector<std::string> names;
  if (const auto* command = base::get_if<lock::Command>(&submitted.request)) {
    const auto* sequenced = base::get_if<lock::Sequenced>(command);
    if (sequenced && raft_.is_leader()) names = names_asked_for(sequenced->operation);
  } else if (const auto* query = base::get_if<lock::Query>(&submitted.request)) {
    names = names_asked_for(*query);
  }
  std::erase_if(names, [&](const std::string& name) {
    return machine_.refuse(submitted.by, lock::Right::see, name, read_time()).has_value();
  });
  auto busy = rates_.admit(now_, machine_.policy(), names);
  if (busy) ++counters_.put_off;
  return busy;
}

void Node::serve(Instant now) {
  follow_level(now);
  follow_stall(now);
  follow_forgetful();
  follow_wanted_members(now);
  serve_admin(now);
  // What came in behind an entry under way, or while leadership is being handed over, waits.
  if (raft_.takes_proposals() && !gathers() && !awaits_applied_state()) propose_screened(now);
  if (raft_.takes_proposals()) {
    propose_tick(now);
  } else if (!raft_.is_leader()) {
    refuse_batch();
    batch_.clear();
    batch_tickets_.clear();
  }
  // What an entry on its way ends by its stamp is over: nobody is told later that it stands.
  const auto expiry = raft_.is_leader() ? machine_.next_deadline() : std::nullopt;
  const bool ends = expiry && *expiry <= raft_.log().last_stamp();
  raft_.read_behind(ends ? raft_.log().last_index() : raft::Index(0));
  start_reads(now);
}

// While an entry is on its way to a majority, and to this server's own disk, commands wait for company: what
// comes next is one entry, and one write on every server.
bool Node::gathers() const {
  return raft_.writes_under_way() > 0 && raft_.commit() < raft_.log().last_index();
}

// A simulated 0.2.0, whose newest level is 2, has no guard.
bool Node::guards_level_2() const {
  return raft_.configuration().level == base::kLevelSecond && config_.newest_level > base::kLevelSecond;
}

bool Node::awaits_applied_state() const {
  const auto& log = raft_.log();
  if (applied_ >= log.last_index()) return false;
  const auto is_large = [&](raft::Index at) {
    const auto* command = base::get_if<raft::Command>(&log.at(at).payload);
    return command != nullptr && command->bytes.size() > kEntryBytesMax;
  };
  bool has_letters = false;
  for (const auto& command : batch_) {
    // A move is previewed on the state that it will meet.
    if (base::holds_alternative<lock::MoveNames>(command)) return true;
    // An earlier leader may have moved keys.
    if (guards_level_2() && is_transaction(command) && log.term_at(applied_) != raft_.term()) return true;
    has_letters = has_letters || base::holds_alternative<lock::ReceiveMessages>(command);
  }
  // Messages of other groups may be copies of a large entry.
  for (auto at = applied_.next(); has_letters && at <= log.last_index(); at = at.next()) {
    if (is_large(at)) return true;
  }
  return false;
}

// One move is proposed at a time, ahead of the other commands, so that it meets the state of its preview.
void Node::propose_screened(Instant now) {
  std::vector<lock::Command> later_moves;
  std::vector<Ticket> later_tickets;
  std::size_t kept = 0;
  for (std::size_t i = 0; i < batch_.size(); ++i) {
    const bool is_move = base::holds_alternative<lock::MoveNames>(batch_[i]);
    if (is_move && kept > 0 && base::holds_alternative<lock::MoveNames>(batch_[0])) {
      later_moves.push_back(std::move(batch_[i]));
      later_tickets.push_back(batch_tickets_[i]);
    } else if (may_propose(batch_tickets_[i], batch_[i])) {
      const auto place = [&](auto& list) {
        if (kept != i) list[kept] = std::move(list[i]);
        const auto at = list.begin() + static_cast<std::ptrdiff_t>(kept);
        if (is_move) std::rotate(list.begin(), at, at + 1);
      };
      place(batch_);
      place(batch_tickets_);
      ++kept;
    }
  }
  propose_batch(now, 0, kept);
  if (!placing_) placing_ = raft_.log().last_index();
  batch_.assign(std::make_move_iterator(later_moves.begin()), std::make_move_iterator(later_moves.end()));
  batch_tickets_.assign(later_tickets.begin(), later_tickets.end());
}

// Otherwise the command is answered, at once or after a read.
bool Node::may_propose(Ticket ticket, const lock::Command& command) {
  if (set_aside_later_level(ticket, command)) return false;
  auto reply = guards_level_2() ? guard_level_2(machine_, command) : std::nullopt;
  if (const auto* request = base::get_if<lock::Sequenced>(&command); request != nullptr && !reply)
    reply = pacer_.admit(now_, machine_, *request);
  if (const auto* move = base::get_if<lock::MoveNames>(&command); move != nullptr && !reply)
    reply = refuse_oversized(machine_, *move);
  if (const auto* messages = base::get_if<lock::ReceiveMessages>(&command))
    reply = reply_to_repeat(machine_, *messages);
  if (!reply) return true;
  respond(ticket, std::move(*reply));
  return false;
}

// One entry for all commands of the step, or as few as the size of an entry allows.
void Node::propose_batch(Instant now, std::size_t begin, std::size_t end) {
  if (begin == end) return;
  const auto from = [&](const auto& list) { return list.begin() + static_cast<std::ptrdiff_t>(begin); };
  const auto to = [&](const auto& list) { return list.begin() + static_cast<std::ptrdiff_t>(end); };
  std::string encoded =
      wire::encode(std::vector<lock::Command>(from(batch_), to(batch_)), raft_.configuration().level);
  if (encoded.size() > kEntryBytesMax && end - begin > 1) {
    const std::size_t middle = begin + (end - begin) / 2;
    propose_batch(now, begin, middle);
    propose_batch(now, middle, end);
    return;
  }
  const bool is_letter = base::holds_alternative<lock::ReceiveMessages>(batch_[begin]);
  const std::size_t bytes_max = is_letter ? kLetterBytesMax : kEntryBytesMax;
  if (encoded.size() > bytes_max) {
    // Every server refuses it unread, so its retries get the same answer and it never happens.
    return respond(batch_tickets_[begin], refusal(lock::Code::request_too_large, bytes_max));
  }
  counters_.batch_commands.add(end - begin);
  const auto at = raft_.propose(now, raft::Command{base::Bytes(std::move(encoded))});
  proposals_[at.index] = {at.term, {from(batch_tickets_), to(batch_tickets_)}};
}

std::optional<base::LogTime> Node::tick_due() const {
  // Until an entry of this term has committed and is applied, the machine may lag behind what others know.
  if (!raft_.commit_is_current() || !raft_.takes_proposals() || applied_ < raft_.commit())
    return std::nullopt;
  const auto expiry = machine_.next_deadline();
  if (!expiry) return std::nullopt;
  const auto stamped = raft_.log().last_stamp();
  const auto interval = stamped + kTickInterval;
  // An entry that is stamped late enough is already on its way.
  return *expiry > stamped && *expiry < interval ? *expiry : interval;
}

void Node::propose_tick(Instant now) {
  const auto due = tick_due();
  if (due && raft_.log_time() >= *due) raft_.propose(now, raft::Noop{});
}

Instant Node::wake_at(Instant now) const {
  // There is more to apply, to write or to send: at once, but let the others have their turn.
  const bool writes = saving_ && raft_.writes_under_way() < 2;
  const bool applies = !halted_ && applied_ < raft_.commit();
  if (applies || writes || raft_.wants_snapshot() || !discarded_.empty()) return now;
  auto wake_at = raft_.deadline();
  if (may_send_letters()) {
    for (const auto& [to, mailing] : mailings_) wake_at = std::min(wake_at, mailing.again.value_or(wake_at));
  }
  const auto due = tick_due();
  if (!due) return wake_at;
  const auto left = *due > raft_.log_time() ? *due - raft_.log_time() : lock::Millis(0);
  return std::min(wake_at, now + left);
}

// Nothing has a time at which it ends: the log clock may stand still until somebody comes.
bool Node::is_idle() const {
  const bool has_members_to_change = raft_.is_leader() && wanted_ && placed() == 0;
  return !machine_.next_expiry() && mailings_.empty() && !has_members_to_change &&
         applied_ == raft_.log().last_index() && proposals_.empty() && batch_.empty() && admin_.empty() &&
         reads_.empty() && confirmed_.empty() && withheld_.empty() && !saving_ && !saved_ &&
         backups_.empty() && discarded_.empty();
}

// What was under way when leadership was lost may have happened, or may still happen (design rule: unknown,
// never failed).
void Node::follow_leadership() {
  const auto leads = raft_.is_leader() ? std::optional(raft_.term()) : std::nullopt;
  if (!raft_.leader()) {
    bounce_waits();
    bounce_watches();
  }
  if (leads == leads_) return;
  if (leads_) {
    effects_.notes.push_back(SteppedDown{*leads_});
    for (const auto& [index, proposal] : proposals_) {
      for (const Ticket ticket : proposal.tickets) respond(ticket, lock::LeadershipLost{});
    }
    for (const auto& [asked, tickets] : queued_) {
      for (const Ticket ticket : tickets) {
        standing_.erase(ticket);
        respond(ticket, lock::LeadershipLost{});
      }
    }
    for (const auto& withheld : std::exchange(withheld_, {}))
      respond(withheld.ticket, lock::LeadershipLost{});
    proposals_.clear();
    queued_.clear();
    mailings_.clear();
  }
  if (leads) {
    effects_.notes.push_back(BecameLeader{*leads});
    placing_ = raft::Index(0);
    pacer_.restart(now_);
    if (const auto* placement = machine_.placement()) {
      for (const auto& [to, outbox] : placement->outboxes) {
        if (!outbox.waiting.empty()) mailings_[to];
      }
    }
  }
  leads_ = leads;
}

void Node::follow_members() {
  const auto& configuration = raft_.configuration();
  if (members_ != configuration) {
    const auto former = members_ ? members_->level : configuration.level;
    members_ = effects_.members = configuration;
    effects_.notes.push_back(Reconfigured{configuration});
    if (configuration.level != former) effects_.notes.push_back(LevelChanged{configuration.level});
  }
  const bool removed = raft_.knows_that_it_left();
  if (removed && !removed_) effects_.notes.push_back(Removed{});
  removed_ = removed;
}

void Node::follow_forgetful() {
  const auto* leader = base::get_if<raft::Leader>(&raft_.role());
  if (!leader) return forgetful_.clear();
  for (const auto& [peer, progress] : leader->peers) {
    if (!progress.has_forgotten) {
      forgetful_.erase(peer);
    } else if (forgetful_.insert(peer).second) {
      effects_.notes.push_back(PeerForgot{peer});
    }
  }
}

void Node::refuse_batch() {
  for (const Ticket ticket : batch_tickets_) respond(ticket, redirection());
}

}  // namespace node
