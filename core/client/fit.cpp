#include "core/client/fit.hpp"

#include "core/base/overload.hpp"

namespace client {

using base::Overload;

namespace {

template <class... Alternatives>
bool is_one_of(const lock::Reply& reply) {
  return (base::holds_alternative<Alternatives>(reply) || ...);
}

}  // namespace

bool fits(const lock::Operation& operation, const lock::Reply& r) {
  using namespace lock;
  if (is_one_of<SessionExpired, Refused, StaleSequence>(r)) return true;
  return base::visit(
      Overload{
          [&](const Acquire&) {
            return is_one_of<Granted, Queued, Held, Cancelled, Superseded, Deadlock>(r);
          },
          [&](const Release&) { return is_one_of<Released, NotHeld>(r); },
          [&](const Renew&) { return is_one_of<Renewed, NotHeld>(r); },
          [&](const Cancel&) {
            return is_one_of<Cancelled, Granted, Held, Superseded, Deadlock, OnceEnded>(r);
          },
          [&](const SetStatus&) { return is_one_of<StatusSet, RevisionMismatch, StaleToken>(r); },
          [&](const ClearStatus&) { return is_one_of<StatusCleared, RevisionMismatch>(r); },
          [&](const Leave&) { return is_one_of<Released, NotHeld>(r); },
          [&](const Downgrade&) { return is_one_of<Downgraded, NotHeld>(r); },
          [&](const Break&) { return is_one_of<Broken, NotHeld>(r); },
          [&](const Once&) {
            return is_one_of<Granted, Queued, Held, Cancelled, Superseded, Deadlock, OnceEnded>(r);
          },
          [&](const FinishOnce&) { return is_one_of<OnceFinished, StaleToken>(r); },
          [&](const Transaction&) { return is_one_of<Committed, Conflict>(r); },
      },
      operation);
}

bool fits(const lock::Query& query, const lock::Reply& r) {
  using namespace lock;
  if (is_one_of<Refused>(r)) return true;
  return base::visit(Overload{
                        [&](const GetStatus&) { return is_one_of<NameView>(r); },
                        [&](const WaitStatus&) { return is_one_of<NameView>(r); },
                        [&](const List&) { return is_one_of<Listing>(r); },
                        [&](const CheckHold&) { return is_one_of<HoldStands, NotHeld>(r); },
                        [&](const GetHealth&) { return is_one_of<Health>(r); },
                        [&](const GetAudit&) { return is_one_of<AuditTrail>(r); },
                        [&](const GetSettings&) { return is_one_of<Settings>(r); },
                        [&](const Watch&) { return is_one_of<Changes, Reset>(r); },
                        [&](const GetPolicy&) { return is_one_of<PolicyView>(r); },
                        [&](const GetBackup&) { return is_one_of<BackupPiece>(r); },
                        [&](const GetKeys&) { return is_one_of<Keys>(r); },
                        [&](const GetGroups&) { return is_one_of<Groups>(r); },
                        [&](const FindRequest&) { return is_one_of<RequestFound>(r); },
                    },
                    query);
}

bool fits(const lock::Admin& request, const lock::Reply& r) {
  using namespace lock;
  if (is_one_of<Refused>(r)) return true;
  return base::visit(Overload{
                        [&](const AddMember&) { return is_one_of<MemberAdded>(r); },
                        [&](const ChangeMembers&) { return is_one_of<MembersChanged>(r); },
                        [&](const TransferLeadership&) { return is_one_of<Transferred>(r); },
                        [&](const TakeSnapshot&) { return is_one_of<SnapshotTaken>(r); },
                        [&](const GetMembers&) { return is_one_of<Members>(r); },
                        [&](const GetMetrics&) { return is_one_of<Metrics>(r); },
                        [&](const Configure&) { return is_one_of<Settings>(r); },
                        [&](const RaiseLevel&) { return is_one_of<LevelRaised>(r); },
                        [&](const ChangePolicy&) { return is_one_of<PolicyChanged>(r); },
                        [&](const AddGroup&) { return is_one_of<GroupAdded>(r); },
                        [&](const MoveNames&) { return is_one_of<NamesMoved>(r); },
                        [&](const ChangeMap&) { return is_one_of<MapChanged>(r); },
                    },
                    request);
}

std::vector<std::string> names_of(const lock::Operation& operation) {
  std::vector<std::string> names;
  if (const auto* acquire = base::get_if<lock::Acquire>(&operation)) {
    for (const auto& wanted : acquire->locks) names.push_back(wanted.name);
  } else if (const auto* once = base::get_if<lock::Once>(&operation)) {
    names.push_back(once->name);
  }
  return names;
}

std::vector<std::string> names_granted(const lock::Operation& operation,
                                       const std::vector<std::string>& told) {
  return told.empty() ? names_of(operation) : told;
}

bool only_asks(const lock::Admin& request) {
  return base::visit(Overload{
                        [](const lock::AddMember&) { return false; },
                        [](const lock::ChangeMembers&) { return false; },
                        [](const lock::TransferLeadership&) { return false; },
                        [](const lock::TakeSnapshot&) { return false; },
                        [](const lock::GetMembers&) { return true; },
                        [](const lock::GetMetrics&) { return true; },
                        [](const lock::Configure&) { return false; },
                        [](const lock::RaiseLevel&) { return false; },
                        [](const lock::ChangePolicy&) { return false; },
                        [](const lock::AddGroup&) { return false; },
                        [](const lock::MoveNames&) { return false; },
                        [](const lock::ChangeMap&) { return false; },
                    },
                    request);
}

}  // namespace client
