#include <set>

#include "core/api/command.hpp"
#include "core/api/event.hpp"
#include "core/api/reply.hpp"
#include "core/base/overload.hpp"

namespace lock {

const char* name_of(const Operation& operation) {
  return base::visit(base::Overload{
                        [](const Acquire&) { return "acquire"; },
                        [](const Release&) { return "release"; },
                        [](const Renew&) { return "renew"; },
                        [](const Cancel&) { return "cancel"; },
                        [](const SetStatus&) { return "set_status"; },
                        [](const ClearStatus&) { return "clear_status"; },
                        [](const Leave&) { return "leave"; },
                        [](const Downgrade&) { return "downgrade"; },
                        [](const Break&) { return "break"; },
                        [](const Once&) { return "once"; },
                        [](const FinishOnce&) { return "finish_once"; },
                        [](const Transaction&) { return "transaction"; },
                    },
                    operation);
}

std::vector<std::string> names_in(const Operation& operation) {
  using Names = std::vector<std::string>;
  return base::visit(base::Overload{
                        [](const Acquire& o) {
                          Names names;
                          for (const Wanted& wanted : o.locks) names.push_back(wanted.name);
                          return names;
                        },
                        [](const Transaction& o) {
                          Names names;
                          for (const KeyRead& read : o.keys) names.push_back(scoped(read.key));
                          for (const RangeRead& read : o.ranges) names.push_back(scoped(read.range.first));
                          for (const KeyWrite& write : o.writes) names.push_back(scoped(key_of(write)));
                          for (const KeyIs& wanted : o.values) names.push_back(scoped(wanted.key));
                          return names;
                        },
                        [](const auto& o) { return o.name.empty() ? Names() : Names{o.name}; },
                    },
                    operation);
}

std::vector<SessionId> sessions_in(const Operation& operation) {
  const auto* transaction = base::get_if<Transaction>(&operation);
  if (transaction == nullptr) return {};
  std::set<SessionId> sessions;
  for (const KeyWrite& write : transaction->writes) {
    const auto* put = base::get_if<PutKey>(&write);
    if (put != nullptr && put->session) sessions.insert(put->session);
  }
  return {sessions.begin(), sessions.end()};
}

std::string name_in(const Operation& operation) {
  return base::visit(base::Overload{
                        [](const Acquire& o) { return o.locks.empty() ? std::string() : o.locks[0].name; },
                        [&](const Transaction&) {
                          auto names = names_in(operation);
                          return names.empty() ? std::string() : std::move(names.front());
                        },
                        [](const auto& o) { return o.name; },
                    },
                    operation);
}

std::string name_in(const Query& query) {
  return base::visit(
      [](const auto& q) {
        if constexpr (requires { q.range; })
          return scoped(q.range.first);
        else if constexpr (requires { q.name; })
          return q.name;
        else
          return std::string();
      },
      query);
}

std::string name_in(const Request& request) {
  if (const auto* command = base::get_if<Sequenced>(base::get_if<Command>(&request)))
    return name_in(command->operation);
  const auto* query = base::get_if<Query>(&request);
  return query == nullptr ? std::string() : name_in(*query);
}

bool is_of_prefix(const Watch& watch) {
  return !is_scoped(watch.name) && (watch.name.empty() || watch.name.back() == '/');
}

KeyRange watched_names(std::string_view watched) {
  const bool is_prefix = watched.empty() || watched == kKeyScope || watched.back() == '/';
  return is_prefix ? beginning_with(std::string(watched)) : only(std::string(watched));
}

const char* name_of(const Event& event) {
  return base::visit(base::Overload{
                        [](const LockGranted&) { return "lock_granted"; },
                        [](const HoldEnded&) { return "hold_ended"; },
                        [](const HoldDowngraded&) { return "hold_downgraded"; },
                        [](const RequestSuperseded&) { return "request_superseded"; },
                        [](const StatusChanged&) { return "status_changed"; },
                        [](const StaleTokenRefused&) { return "stale_token_refused"; },
                        [](const SessionEnded&) { return "session_ended"; },
                        [](const KeyWritten&) { return "key_written"; },
                        [](const KeyErased&) { return "key_erased"; },
                    },
                    event);
}

const char* name_of(const Reply& reply) {
  return base::visit(base::Overload{
                        [](const SessionOpened&) { return "session_opened"; },
                        [](const KeptAlive&) { return "kept_alive"; },
                        [](const SessionClosed&) { return "session_closed"; },
                        [](const SessionExpired&) { return "session_expired"; },
                        [](const Granted&) { return "granted"; },
                        [](const Queued&) { return "queued"; },
                        [](const Held&) { return "held"; },
                        [](const Released&) { return "released"; },
                        [](const Renewed&) { return "renewed"; },
                        [](const NotHeld&) { return "not_held"; },
                        [](const Cancelled&) { return "cancelled"; },
                        [](const StatusSet&) { return "status_set"; },
                        [](const StatusCleared&) { return "status_cleared"; },
                        [](const RevisionMismatch&) { return "revision_mismatch"; },
                        [](const StaleToken&) { return "stale_token"; },
                        [](const Refused&) { return "refused"; },
                        [](const StaleSequence&) { return "stale_sequence"; },
                        [](const NameView&) { return "name_view"; },
                        [](const Listing&) { return "listing"; },
                        [](const HoldStands&) { return "hold_stands"; },
                        [](const Health&) { return "health"; },
                        [](const NotLeader&) { return "not_leader"; },
                        [](const LeadershipLost&) { return "leadership_lost"; },
                        [](const MemberAdded&) { return "member_added"; },
                        [](const MembersChanged&) { return "members_changed"; },
                        [](const Transferred&) { return "transferred"; },
                        [](const SnapshotTaken&) { return "snapshot_taken"; },
                        [](const Members&) { return "members"; },
                        [](const Metrics&) { return "metrics"; },
                        [](const Superseded&) { return "superseded"; },
                        [](const Deadlock&) { return "deadlock"; },
                        [](const Downgraded&) { return "downgraded"; },
                        [](const Broken&) { return "broken"; },
                        [](const OnceEnded&) { return "once_ended"; },
                        [](const OnceFinished&) { return "once_finished"; },
                        [](const AuditTrail&) { return "audit_trail"; },
                        [](const Settings&) { return "settings"; },
                        [](const Changes&) { return "changes"; },
                        [](const Reset&) { return "reset"; },
                        [](const LevelRaised&) { return "level_raised"; },
                        [](const PolicyView&) { return "policy_view"; },
                        [](const PolicyChanged&) { return "policy_changed"; },
                        [](const Busy&) { return "busy"; },
                        [](const BackupPiece&) { return "backup_piece"; },
                        [](const Committed&) { return "committed"; },
                        [](const Conflict&) { return "conflict"; },
                        [](const Keys&) { return "keys"; },
                        [](const GroupAdded&) { return "group_added"; },
                        [](const NamesMoved&) { return "names_moved"; },
                        [](const Elsewhere&) { return "elsewhere"; },
                        [](const SessionRegistered&) { return "visit_begun"; },
                        [](const MessagesReceived&) { return "letters_taken"; },
                        [](const Groups&) { return "groups"; },
                        [](const MapChanged&) { return "map_changed"; },
                        [](const RequestFound&) { return "request_found"; },
                    },
                    reply);
}

}  // namespace lock
