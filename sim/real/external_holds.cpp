#include "sim/real/external_holds.hpp"

#include <algorithm>
#include <utility>

namespace real {

ExternalHolds::ExternalHolds(const CallRecords& records, std::vector<sim::Place> copies,
                             std::function<void(const Hold&, const Grant&)> on_settled)
    : records_(records), copies_(std::move(copies)), on_settled_(std::move(on_settled)) {}

void ExternalHolds::on_grant(const Hold& hold, Grant grant) {
  if (const auto [added, is_new] = holds_.emplace(hold, grant); is_new) settle(hold, added->second);
}

// lockctl records a request before it sends it, so a grant without any request has gone to another program.
void ExternalHolds::settle(const Hold& hold, Grant& grant) {
  if (grant.is_settled) return;
  const auto receiver = records_.receiver_of(hold);
  if (receiver.may_follow) return;
  grant.is_settled = true;
  grant.client = receiver.place;
  has_unrecorded_grants_ = has_unrecorded_grants_ || !receiver.place;
  if (!receiver.place && copies_.size() == 1) grant.client = copies_.front();
  if (grant.client && grant.session != 0) sessions_.emplace(grant.session, *grant.client);
  on_settled_(hold, grant);
}

bool ExternalHolds::settle() {
  for (auto& [hold, grant] : holds_) settle(hold, grant);
  return std::ranges::any_of(holds_, [](const auto& entry) { return !entry.second.is_settled; });
}

std::optional<sim::Place> ExternalHolds::on_end(const Hold& hold, bool has_expired, sim::Time now) {
  const auto found = holds_.find(hold);
  if (found == holds_.end()) return std::nullopt;
  settle(hold, found->second);
  const auto grant = holds_.extract(found).mapped();
  if (has_expired && grant.client) lost_leases_.push_back({*grant.client, hold.first, grant.at, now});
  return grant.client;
}

std::optional<sim::Place> ExternalHolds::holder(const std::string& name) const {
  for (const auto& [hold, grant] : holds_) {
    if (hold.first == name && grant.client && std::ranges::count(copies_, *grant.client) > 0)
      return grant.client;
  }
  return std::nullopt;
}

std::optional<sim::Place> ExternalHolds::client_of_session(std::uint64_t session) const {
  const auto found = sessions_.find(session);
  return found == sessions_.end() ? std::nullopt : std::optional(found->second);
}

}  // namespace real
