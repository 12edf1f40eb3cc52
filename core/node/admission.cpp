#include "core/node/admission.hpp"

#include <algorithm>
#include <utility>

#include "core/api/footprint.hpp"

namespace node {
namespace {

// After a quiet second, the requests of one second may arrive at once.
constexpr base::Duration kBurst = std::chrono::seconds(1);

// A client repeats a request after this time while grants are suspended.
constexpr lock::Millis kSuspendedRetry{200};

using NameList = std::vector<std::string>;

NameList charged_names(const lock::Operation& operation) {
  NameList names;
  for (auto& use : lock::footprint_of(operation)) {
    if (use.is_charged) names.push_back(std::move(use.name));
  }
  return names;
}

NameList charged_names(const lock::Query& query) {
  const auto use = lock::footprint_of(query);
  auto names = use && use->is_charged ? NameList{use->name} : NameList();
  if (const auto* keys = base::get_if<lock::GetKeys>(&query)) {
    for (const auto& key : keys->also) {
      if (names.size() <= lock::kTransactionPartsMax) names.push_back(lock::scoped(key));
    }
  }
  return names;
}

bool claims_urgency(const lock::Request& request) {
  const auto* read = lock::query_in<lock::GetKeys>(request);
  const auto* sequenced = lock::command_in<lock::Sequenced>(request);
  const auto* transaction = sequenced ? base::get_if<lock::Transaction>(&sequenced->operation) : nullptr;
  return (read && read->is_urgent) || (transaction && transaction->is_urgent);
}

// A new key may be a Redis lock, and a counter may issue tokens.
bool may_grant(const lock::Operation& operation, const lock::Machine& machine) {
  const auto* transaction = base::get_if<lock::Transaction>(&operation);
  if (transaction == nullptr) return lock::traits_of(operation).may_grant;
  return std::ranges::any_of(transaction->writes, [&](const lock::KeyWrite& write) {
    const auto* put = base::get_if<lock::PutKey>(&write);
    return put ? !machine.keys().contains(put->key) : base::holds_alternative<lock::AddToKey>(write);
  });
}

// Only a successor suspends a cluster of several servers, and it never sees what that cluster stores. Work
// that is under way can still end, so that it is not repeated if the suspension is lifted.
bool is_lost_to_a_successor(const lock::Operation& operation, const raft::Configuration& cluster) {
  const bool concerns_a_hold =
      base::holds_alternative<lock::Renew>(operation) || base::holds_alternative<lock::Release>(operation) ||
      base::holds_alternative<lock::Leave>(operation) || base::holds_alternative<lock::Cancel>(operation) ||
      base::holds_alternative<lock::FinishOnce>(operation) ||
      base::holds_alternative<lock::ReportRun>(operation);
  return cluster.members.size() > 1 && !concerns_a_hold;
}

}  // namespace

std::optional<lock::Reply> Admission::admit(const Slot& submitted) {
  const auto& machine = context_.machine();
  const auto* command = base::get_if<lock::Command>(&submitted.request);
  // This uses the committed stamp, because the next leader's clock may lag. An earlier copy of a refused
  // request may have opened a session, which then expires unused.
  if (command && base::holds_alternative<lock::OpenSession>(*command) && context_.is_current())
    return machine.access().refuse_session(submitted.by, machine.stamp(), machine.level());
  const auto* sequenced = command ? base::get_if<lock::Sequenced>(command) : nullptr;
  const auto& suspension = context_.list_findings().suspension;
  if (sequenced && !suspension.empty() &&
      (may_grant(sequenced->operation, machine) ||
       is_lost_to_a_successor(sequenced->operation, context_.raft().configuration())))
    return lock::Busy{kSuspendedRetry, refusal(lock::Code::grants_suspended, suspension)};
  if (machine.policy().state().quotas.empty()) return std::nullopt;
  NameList names;
  if (const auto* query = base::get_if<lock::Query>(&submitted.request)) names = charged_names(*query);
  if (sequenced && context_.raft().is_leader()) names = charged_names(sequenced->operation);
  // A request that will be refused uses no quota.
  std::erase_if(names, [&](const std::string& name) {
    return machine.access().refuse(submitted.by, lock::Right::see, name, context_.read_time()).has_value();
  });
  auto busy = charge(names, claims_urgency(submitted.request));
  if (busy) ++context_.counters().rate_limited;
  return busy;
}

// Charges either all quotas that cover one of the names, or none of them.
std::optional<lock::Busy> Admission::charge(const NameList& names, bool is_urgent) {
  auto& arrival_times = is_urgent ? urgent_arrival_times_ : arrival_times_;
  const auto now = context_.now();
  const auto& quotas = context_.machine().policy().state().quotas;
  std::vector<std::pair<const std::string*, Instant>> charges;
  for (const auto& [pattern, quota] : quotas) {
    const auto is_covered = [&, &by = pattern](const std::string& name) { return lock::covers(by, name); };
    if (!quota.requests || std::ranges::none_of(names, is_covered)) continue;
    const auto why = refusal(lock::Code::quota_requests, pattern, *quota.requests);
    if (*quota.requests == 0) return lock::Busy{std::chrono::milliseconds(1000), why};
    const auto interval =
        kBurst / static_cast<std::int64_t>(std::min<std::uint64_t>(*quota.requests, 1'000'000'000));
    const auto last = arrival_times.find(pattern);
    const auto next = std::max(last == arrival_times.end() ? now : last->second, now) + interval;
    if (next - now > kBurst) return lock::Busy{std::chrono::ceil<lock::Millis>(next - now - kBurst), why};
    charges.emplace_back(&pattern, next);
  }
  for (const auto& [pattern, next] : charges) arrival_times[*pattern] = next;
  std::erase_if(arrival_times, [&](const auto& each) { return !quotas.contains(each.first); });
  return std::nullopt;
}

}  // namespace node
