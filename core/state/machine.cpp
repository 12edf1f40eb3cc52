#include "core/state/machine.hpp"

#include <utility>

#include "core/state/administration.hpp"
#include "core/state/data/key_writes.hpp"
#include "core/state/data/status_writes.hpp"
#include "core/state/legacy/conversions.hpp"
#include "core/state/locks/grants.hpp"
#include "core/state/locks/hold_endings.hpp"
#include "core/state/sessions/lifecycle.hpp"
#include "core/state/sessions/sequenced.hpp"
#include "core/state/shards/delivery.hpp"
#include "core/state/shards/grace_period.hpp"
#include "core/state/shards/map_changes.hpp"
#include "core/state/shards/range_export.hpp"
#include "core/state/shards/retirement.hpp"
#include "core/state/shards/rules_broadcast.hpp"
#include "core/state/shards/transfers.hpp"
#include "core/state/views/admin_views.hpp"
#include "core/state/views/entry_list.hpp"
#include "core/state/views/name_views.hpp"
#include "core/state/views/obstacles.hpp"

namespace lock {
namespace {

// Names are granted only after everything that is due has ended, so that none goes to an expired session.
void expire(Context& ctx) {
  for (;;) {
    const auto* next = ctx.state.next_expiry();
    if (next == nullptr || next->first.end > ctx.head.stamp) break;
    const auto [expiry, name] = *next;
    if (expiry.kind == Expiry::Kind::session) {
      expire_session(ctx, SessionId(expiry.id));
    } else if (expiry.kind == Expiry::Kind::record) {
      remove_record(ctx, std::string(name.view()));
    } else if (expiry.kind == Expiry::Kind::key) {
      remove_key(ctx, std::string(name.view()), KeyErased::Reason::expired);
    } else {
      expire_in_locks(ctx, expiry);
    }
  }
  if (const auto& grace = ctx.head.grace_period; grace && grace->until <= ctx.head.stamp)
    end_grace_period(ctx);
  grant_freed(ctx);
}

template <class AnyCommand>
Reply execute_command(Context& ctx, const AnyCommand& command) {
  constexpr bool carries_messages =
      std::is_same_v<AnyCommand, ReceiveMessages> || std::is_same_v<AnyCommand, AcknowledgeMessages>;
  if constexpr (std::is_same_v<AnyCommand, ContinueMove>) {
    if (command.move == kRemovalOfGroups) return continue_retirement(ctx);
  }
  if (!carries_messages && ctx.shards.is_retired()) return redirect_to_first(ctx);
  return lock::apply(ctx, command);
}

void convert_to_client_clocks(const SessionTable& sessions, std::vector<Answer>& answers) {
  for (Answer& answer : answers) {
    const Session* session = owning_group_of(answer.session) ? sessions.find(answer.session) : nullptr;
    if (session != nullptr && session->client_clock) shift_times(answer.reply, *session->client_clock);
  }
}

std::optional<LogTime> earlier(std::optional<LogTime> a, std::optional<LogTime> b) {
  return a && b ? std::min(a, b) : a ? a : b;
}

}  // namespace

Machine::Machine(Limits limits, base::Level level) : state_{{level, limits}} {}
Machine::Machine(State&& state) : state_(std::move(state)) {}
Machine::Machine(const Machine&) = default;
Machine::Machine(Machine&&) noexcept = default;
Machine& Machine::operator=(const Machine&) = default;
Machine& Machine::operator=(Machine&&) noexcept = default;
Machine::~Machine() = default;

Machine Machine::founded(GroupId group, const Placement& first, const Limits& limits) {
  const Founding& founding = first.map.groups.at(group).founding;
  State state{{founding.level, limits, founding.stamp}};
  state.head.last.audit = founding.audit;
  state.head.epoch = founding.epoch;
  state.head.last.session = before_first_session_of(group);
  if (founding.grace_until) state.head.grant_nothing_before(*founding.grace_until);
  state.shards = ShardState(Placement{group, group, Places(GroupId(0)), {}, {}, first.gone});
  state.shards.edit().has_dense_lanes = first.has_dense_lanes;
  return Machine(std::move(state));
}

Applied Machine::apply_in_place(LogTime stamp, const CommandRefs& commands) {
  CHECK(stamp >= state_.head.stamp);
  Context ctx(state_);
  ctx.out.answers.reserve(commands.size());
  ctx.out.events.reserve(commands.size());
  ctx.out.changed_rights = policy().has_key_ended(state_.head.stamp, stamp);
  state_.head.stamp = stamp;
  // The clocks of the other groups may be behind this one.
  if (ctx.out.changed_rights && state_.head.rules().spreads_access_changes) broadcast_rules(ctx);
  expire(ctx);
  for (std::size_t place = 0; place < commands.size(); ++place) {
    ctx.account = {};
    ctx.sent.clear();
    SessionId session;
    Sequence sequence;
    Reply reply = base::visit(
        [&](const auto& command) {
          if constexpr (requires { command.session, command.by; }) session = command.session;
          if constexpr (requires { command.operation; }) session = state_.session_of(command);
          if constexpr (requires { command.sequence; }) sequence = command.sequence;
          return execute_command(ctx, command);
        },
        *commands[place]);
    CHECK(ctx.freed.empty() && ctx.returned.empty());
    ctx.out.answers.emplace_back(place, session, sequence, std::move(reply), ctx.sent,
                                 std::exchange(ctx.awaited, 0));
  }
  if (!group()) convert_to_client_clocks(state_.sessions, ctx.out.answers);
  return std::move(ctx.out);
}

std::vector<GroupId> Machine::raise(base::Level level) {
  CHECK(level > state_.head.level);
  Context ctx(state_);
  const bool has_spread_expiries = ctx.head.rules().spreads_access_changes;
  legacy::raise_level(ctx, level);
  if (!has_spread_expiries) broadcast_rules(ctx, false);
  return std::move(ctx.out.written_to);
}

NameView Machine::view(const std::string& name, LogTime now) const {
  return view_name(state_, name, now);
}

NameView Machine::view(const std::string& name, SessionId waiter, LogTime now) const {
  return view_for_waiter(state_, name, waiter, now);
}

Listing Machine::list(const std::string& prefix, const std::string& after, LogTime now) const {
  return list_names(state_, {prefix, after}, {"*"}, now);
}

Listing Machine::list(const List& query, LogTime now, const Identity& by) const {
  return list_names(state_, query, access().visible_to(by, now), now);
}

void Machine::hide_unseen(NameView& row, const Identity& by, LogTime now) const {
  if (!policy().is_open()) redact(row, access().visible_to(by, now));
}

std::optional<Millis> Machine::hold_left(const std::string& name, Token token, LogTime now) const {
  const Hold* hold = state_.locks.find_hold(name, token);
  if (hold == nullptr) return std::nullopt;
  return time_between(now, hold_end(*hold, state_.sessions, stamp()));
}

// A rerun of the job's newest period leaves the record as it is until it ends.
static bool is_rerun_active(const State& state, const std::string& name) {
  const Job* job = state.jobs.find(name);
  const JobRun* run = job != nullptr ? job->running() : nullptr;
  if (run == nullptr || run->period_begins != job->period.begins) return false;
  const Hold* hold = state.locks.find_hold(name, run->token);
  return hold != nullptr && hold->is_run_without_record;
}

bool Machine::wait_is_over(const WaitStatus& wait) const {
  const RecordState* record = state_.records.find(wait.name);
  if (record == nullptr) return false;
  return (is_finished(record->state) && !is_rerun_active(state_, wait.name)) ||
         (wait.after &&
          (record->revision > *wait.after || state_.head.epoch.went_back(*wait.after, record->revision)));
}

bool Machine::would_withdraw(const WithdrawWaiter& request) const {
  return state_.head.rules().withdraws_waiters && is_withdrawable(state_, request);
}

std::optional<Queued> Machine::waiting(SessionId id, Sequence sequence, LogTime now) const {
  const Session* session = state_.sessions.find(id);
  if (session == nullptr || !session->waiting.contains(sequence)) return std::nullopt;
  return queued(state_, session->waiting.at(sequence), now);
}

AuditTrail Machine::audit(const GetAudit& query, LogTime now) const {
  return view_audit(state_, query, now);
}

PolicyView Machine::policy(const Identity& by, LogTime now) const {
  return view_policy(state_, by, now);
}

bool Machine::is_session_of(SessionId id, const Identity& by, LogTime now) const {
  const Session* session = state_.sessions.find(id);
  const auto account = policy().account_of(by, now);
  return session != nullptr && account && (session->by.size() == 0 || session->by.view() == *account);
}

std::optional<EntryList> Machine::entries(const GetEntries& query, const Identity& by, LogTime now) const {
  const auto account = policy().account_of(by, now);
  return account ? list_entries(state_, query, *account) : std::nullopt;
}

Reply Machine::missing_entries(const GetEntries& query, const Identity& by, LogTime now) const {
  if (query.owner.empty()) return NotHeld{};
  // Either of the other replies would tell whether the name is held.
  if (auto refused = access().refuse(by, Right::see, query.name, now)) return std::move(*refused);
  const auto token = find_hold_of_owner(state_, query);
  return token ? Reply(refusal(Code::foreign_token, *token)) : NotHeld{};
}

std::shared_ptr<const GroupMessage> Machine::preview(const MoveNames& request) const {
  return preview_move(state_, request);
}

std::shared_ptr<const GroupMessage> Machine::preview(const ContinueMove& request) const {
  return preview_switch(state_, request);
}

std::optional<LogTime> Machine::next_expiry() const {
  const auto* next = state_.next_expiry(false);
  return earlier(next ? std::optional(next->first.end) : std::nullopt,
                 rest() ? std::optional(rest()->until) : std::nullopt);
}

std::optional<LogTime> Machine::next_deadline() const {
  return earlier(next_expiry(), policy().next_key_end(stamp()));
}

}  // namespace lock
