#include "core/node/node.hpp"

#include <algorithm>
#include <utility>

#include "core/base/overload.hpp"
#include "core/node/admin/member_health.hpp"
#include "core/node/metrics.hpp"
#include "core/node/reads/queries.hpp"
#include "core/state/snapshot/message_codec.hpp"
#include "core/wire/codec.hpp"

namespace node {

namespace {

// What an entry costs to apply beside its commands, in bytes of commands.
constexpr std::size_t kEntryOverhead = 128;

}  // namespace

base::Result<Recovered> recovered(raft::Recovered raft, const lock::Limits& limits, base::Level newest) {
  const auto chunks = std::exchange(raft.pieces, {});
  const auto level = raft.snapshot.configuration.level;
  if (!raft.snapshot.at.index) return Recovered{std::move(raft), lock::Machine(limits, level)};
  lock::ImageReader reader(limits, newest);
  std::uint64_t bytes = 0;
  for (const auto& chunk : chunks) {
    bytes += chunk.size();
    if (const auto fed = reader.feed(chunk.view()); !fed) return fed.failure();
  }
  auto machine = finish_snapshot(reader, raft.snapshot);
  if (!machine.ok()) return machine.failure();
  return Recovered{std::move(raft), std::move(machine).value(), bytes};
}

Node::Node(Config config, Recovered recovered, Instant now)
    : context_(std::move(config), std::move(recovered.raft), std::move(recovered.machine), now) {
  context_.counters().snapshot_bytes = recovered.snapshot_bytes;
}

Effects Node::step(Instant now, std::span<const Input> inputs) {
  context_.begin_step(now);
  catch_up_.begin_step();
  context_.counters().step_inputs.add(inputs.size());
  for (const auto& input : inputs) take(input);

  // First the state catches up, and the requests that waited for it get their replies.
  if (std::exchange(has_installed_snapshot_, false)) blocking_.on_snapshot_installed();
  is_deferring_ = may_defer_applying(inputs);
  if (!is_deferring_) apply_committed();
  follow_leadership();
  report_grace_period();
  outbox_.release_replies();
  catch_up_.update();
  service_.update();
  if (service_.misses_changes()) redirect_readers();
  for (const Ticket ticket : std::exchange(health_checks_, {})) {
    auto health = with_readiness(health_of(context_), context_, catch_up_);
    health.cluster_name = levels_.cluster_name();
    health.consoles = levels_.consoles();
    health.state = service_.of_server();
    context_.respond(ticket, std::move(health));
  }
  for (auto& [ticket, reply] : std::exchange(rejected_, {})) context_.respond(ticket, std::move(reply));

  // Then the modules give Raft new work.
  levels_.raise_if_possible(membership_.wanted_level());
  levels_.adopt_name_if_agreed();
  disk_.check_stall();
  membership_.report_lost_entries();
  membership_.reconcile();
  if (!admin_.empty()) admin_.serve([this] { return metrics(); });
  proposals_.propose();
  reads_.start();
  snapshotter_.save_chunk(admin_.wants_snapshot(), disk_.free_bytes());
  const bool was_full = disk_.is_full();
  disk_.check_space(snapshotter_.bytes_needed());
  // Only the replies to heartbeats report the disk.
  if (disk_.is_full() != was_full && raft().rests()) reads_.wake_leader();
  backups_.expire();
  context_.free_discarded();
  snapshotter_.offer();
  outbox_.send();
  context_.raft().let_rest(context_.config().group && is_idle());

  // One flush turns all of that into a write and messages.
  auto output = context_.raft().flush(now);
  membership_.report_changes();
  snapshotter_.on_flush(output);
  reads_.on_flush(output);
  blocking_.notify_watches();
  auto effects = std::exchange(context_.effects(), {});
  effects.write = std::move(output.write);
  effects.sends = std::move(output.sends);
  effects.wake_at = wake_at();
  return effects;
}

void Node::take(const Input& input) {
  auto& raft = context_.raft();
  const auto now = context_.now();
  base::visit(
      base::Overload{[&](const Received& received) {
                       raft.receive(now, received.from, received.message);
                       const auto* refusal = base::get_if<raft::PreVoteRefused>(&received.message);
                       if (refusal != nullptr && refusal->hears_leader) service_.on_leader_elsewhere();
                       has_installed_snapshot_ |= snapshotter_.receive_chunk();
                     },
                     [&](const SlotPtr& submitted) { submit(submitted); },
                     [&](const Abandoned& abandoned) {
                       const Ticket ticket = abandoned.ticket;
                       if (!admin_.remove(ticket) && !proposals_.remove(ticket) && !blocking_.remove(ticket))
                         context_.abandon(ticket);
                     },
                     [&](const Announced& announced) { levels_.on_announced(announced); },
                     [&](const Silent& silent) { raft.lose_touch(now, silent.peer); },
                     [&](const Backlog& backlog) { on_backlog(backlog.server); },
                     [&](const DiskSpace& space) { disk_.set_free_bytes(space.bytes); },
                     [&](const WallOffset& wall) { proposals_.set_wall_offset(wall.offset); },
                     [&](const ServerReadiness& readiness) {
                       catch_up_.set_server(readiness);
                       service_.set_other_groups(readiness.other_groups);
                     },
                     [&](const ListFindings& findings) {
                       context_.set_list_findings(findings);
                       if (!findings.suspension.empty()) proposals_.dismiss_waiters();
                     },
                     [&](const Outdated& outdated) {
                       raft.set_outdated();
                       if (!context_.config().group) context_.note(outdated);
                     },
                     [&](const TimerFired&) { raft.tick(now); },
                     [&](const Durable& durable) {
                       raft.durable(now, durable.write);
                       if (snapshotter_.on_durable(durable.write)) admin_.on_snapshot_saved();
                     },
                     [&](const MessagesDelivered& delivered) {
                       if (const auto command = outbox_.on_delivered(delivered))
                         proposals_.add(make_slot({}, *command));
                     },
                     [&](const WantedMembers& wanted) { membership_.set_wanted(wanted); }},
      input);
}

// A new replica knows its leader before it knows any member.
void Node::on_backlog(NodeId server) {
  const auto report = [&](NodeId replica) {
    if (lock::server_of(context_.config().group, replica) == server)
      context_.raft().on_backlog(context_.now(), replica);
  };
  if (const auto* leader = base::get_if<raft::Leader>(&raft().role())) {
    for (const auto& [replica, progress] : leader->peers) report(replica);
  } else if (const auto replica = raft().leader()) {
    report(*replica);
  }
}

void Node::submit(const SlotPtr& submitted) {
  const Ticket ticket = submitted->ticket;
  const Slot& slot = *submitted;
  if (auto reply = admission_.admit(slot)) return rejected_.push_back({ticket, std::move(*reply)});
  base::visit(base::Overload{[&](const lock::Command&) { proposals_.add(submitted); },
                             [&](const lock::Query& query) {
                               if (base::holds_alternative<lock::GetHealth>(query))
                                 return health_checks_.push_back(ticket);
                               // A first reply would make the client return at once after each redirect.
                               if (lock::traits_of(query).is_standing && service_.misses_changes())
                                 return rejected_.push_back({ticket, context_.redirection()});
                               reads_.add(slot.consistency, {ticket, slot.by, query});
                             },
                             [&](const lock::Admin& request) {
                               if (auto reply = admin_.add(ticket, slot.by, request))
                                 rejected_.push_back({ticket, std::move(*reply)});
                             }},
              slot.request);
}

// The write of a new entry then does not wait for older entries to be applied, and a run of entries finds the
// state machine in the processor's cache. An idle follower also learns of a commit only by a heartbeat.
bool Node::may_defer_applying(std::span<const Input> inputs) const {
  const auto is_replication = [](const Input& input) {
    const auto* received = base::get_if<Received>(&input);
    return received ? base::holds_alternative<raft::Append>(received->message)
                    : base::holds_alternative<Durable>(input);
  };
  // With several groups, the host routes requests by this state.
  if (machine().placement() != nullptr) return false;
  if (raft().is_leader() || led_term_ || !reads_.is_idle() || blocking_.size() > 0 || !has_backlog() ||
      !std::ranges::all_of(inputs, is_replication))
    return false;
  std::size_t bytes = 0;
  for (auto at = applied().next(); at <= raft().commit(); at = at.next()) {
    const auto* command = base::get_if<raft::Command>(&raft().log().at(at).payload);
    if (command == nullptr) return false;
    bytes += kEntryOverhead + command->bytes.size();
    if (bytes >= context_.tuning().deferred_bytes) return false;
  }
  return true;
}

void Node::apply_committed() {
  // A watch gets one message per step, and loses its place if the events of a step do not fit. They can be
  // several times as large as their commands.
  constexpr std::size_t kEventGrowth = 4;
  const bool is_watched = blocking_.watches().size() > 0;
  for (std::size_t work = 0, bytes = 0; has_backlog() && work < context_.tuning().commands_per_step;) {
    const raft::Entry& entry = raft().log().at(applied().next());
    if (const auto* command = base::get_if<raft::Command>(&entry.payload)) bytes += command->bytes.size();
    if (is_watched && work > 0 && kEventGrowth * bytes > context_.tuning().watch_message_bytes) break;
    work += apply(entry);
  }
  if (has_backlog()) ++context_.counters().steps_that_left_a_backlog;
  reads_.serve_confirmed();
  context_.finish_applying();
}

std::size_t Node::apply(const raft::Entry& entry) {
  auto commands = proposals_.commands_of(entry.at);
  std::vector<lock::Command> decoded;
  const auto* payload = base::get_if<raft::Command>(&entry.payload);
  if (payload != nullptr && (commands.empty() || context_.config().checks_slots)) {
    auto read = wire::decode_commands(lock::kMessageCodec, payload->bytes.view(), machine().level());
    // A leader proposed the entry and its checksum is valid, so a newer program wrote it.
    if (!read) {
      context_.halt();
      redirect_readers();
      context_.note(Halted{entry.at.index, read.error()});
      return 0;
    }
    decoded = std::move(read).value();
    const auto is_same = [](const lock::Command* kept, const lock::Command& one) { return *kept == one; };
    CHECK(commands.empty() || std::ranges::equal(commands, decoded, is_same));
    if (commands.empty()) commands = lock::refs_to(decoded);
  }
  if (payload != nullptr) snapshotter_.count_applied(payload->bytes.size());
  auto result = context_.apply(entry, commands);
  if (result.changed_rights) blocking_.on_rights_changed();
  const auto* configuration = base::get_if<raft::Configuration>(&entry.payload);
  if (configuration && configuration->level > machine().level()) {
    for (const auto group : context_.raise(configuration->level)) result.written_to.push_back(group);
  }
  if (led_term_ && !result.written_to.empty()) outbox_.on_written(result.written_to);
  proposals_.on_applied(entry.at, commands, result);
  for (const auto& event : result.events) {
    if (const auto* changed = base::get_if<lock::StatusChanged>(&event))
      blocking_.on_status_changed(changed->name);
    // A rerun can end without a write of its record.
    if (const auto* ended = base::get_if<lock::HoldEnded>(&event)) blocking_.on_status_changed(ended->name);
    if (const auto* ended = base::get_if<lock::SessionEnded>(&event))
      proposals_.on_session_ended(ended->session);
    if (notes_events_) context_.note(event);
  }
  blocking_.record(result);
  if (!result.came.empty()) proposals_.on_names_imported();
  if (!result.left.empty()) {
    proposals_.on_names_exported(result.left.front());
    blocking_.on_names_exported();
  }
  return 1 + commands.size();
}

void Node::follow_leadership() {
  if (!raft().leader()) redirect_readers();
  const auto term = raft().is_leader() ? std::optional(raft().term()) : std::nullopt;
  if (term == led_term_) return;
  if (led_term_) {
    context_.note(SteppedDown{*led_term_});
    proposals_.on_stepped_down();
    outbox_.on_stepped_down();
  }
  if (term) {
    context_.note(BecameLeader{*term});
    proposals_.on_elected();
    outbox_.on_elected();
  }
  led_term_ = term;
}

// A server that has no leader, lags or has halted learns of no changes, so its clients have to try another.
void Node::redirect_readers() {
  blocking_.redirect_waits();
  reads_.redirect_confirmed();
  blocking_.redirect_watches();
}

// A server that is still replaying its log reports nothing, because the period may have ended long ago.
void Node::report_grace_period() {
  const auto& grace = machine().rest();
  if (context_.config().group || grace.has_value() == has_reported_grace_period_) return;
  if (grace && (!raft().leader() || has_backlog() || raft().log().term_at(applied()) != raft().term()))
    return;
  has_reported_grace_period_ = grace.has_value();
  if (!grace) return context_.note(GracePeriodOver{});
  context_.note(GracePeriodRunning{lock::time_between(context_.read_time(), grace->until)});
}

// Nothing can expire in an idle group, so it needs no heartbeats until the next request. Only heartbeats show
// that a full disk has space again.
bool Node::is_idle() const {
  return !machine().next_expiry() && applied() == raft().log().last_index() && proposals_.is_idle() &&
         outbox_.is_idle() && reads_.is_idle() && membership_.is_idle() && admin_.empty() &&
         backups_.empty() && !snapshotter_.is_saving() && !context_.has_discarded() &&
         machine().full_disks().empty();
}

Instant Node::wake_at() const {
  // Remaining work continues at once, but in another step, so that the host can do other things between.
  if ((has_backlog() && !is_deferring_) || snapshotter_.has_work() || context_.has_discarded())
    return context_.now();
  return std::min({raft().deadline(), outbox_.deadline(), proposals_.deadline()});
}

std::size_t Node::answers_owed() const {
  return context_.abandoned() + proposals_.replies_owed() + outbox_.replies_owed() + reads_.replies_owed();
}

std::vector<lock::Metric> Node::metrics() const {
  return metrics_of(context_, proposals_, blocking_, disk_, service_, answers_owed());
}

}  // namespace node
