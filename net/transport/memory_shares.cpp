#include "net/transport/memory_shares.hpp"

#include <algorithm>
#include <utility>

#include "core/api/privileges.hpp"

namespace net {
namespace {

std::size_t beyond_allowance(std::size_t bytes) {
  return bytes - std::min(bytes, MemoryShares::kAllowanceBytes);
}

}  // namespace

void MemoryShares::set_limit(std::size_t bytes) {
  const std::lock_guard lock(mutex_);
  limit_ = bytes;
}

std::shared_ptr<MemoryShares::Client> MemoryShares::add_client() {
  return std::make_shared<Client>(shared_from_this());
}

std::size_t MemoryShares::used() const {
  const std::lock_guard lock(mutex_);
  return total_;
}

void MemoryShares::Client::set_account(const std::string& name, bool has_rules, bool has_rights) {
  const std::lock_guard lock(shares_->mutex_);
  account_->bytes -= beyond_allowance(bytes_);
  account_ = has_rights ? shares_->accounts_.find_or_add(name) : shares_->without_rights_;
  account_->bytes += beyond_allowance(bytes_);
  has_rules_ = has_rules;
}

bool MemoryShares::Client::has_room(std::size_t more) const {
  const std::lock_guard lock(shares_->mutex_);
  return fits(bytes_ + more);
}

bool MemoryShares::Client::fits(std::size_t bytes) const {
  if (bytes <= std::max(bytes_, kAllowanceBytes)) return true;
  const auto growth = beyond_allowance(bytes) - beyond_allowance(bytes_);
  const lock::Share share{shares_->limit_, shares_->total_ + growth, account_->bytes + growth};
  return share.has_room(has_rules_) &&
         (account_ != shares_->without_rights_ || share.own <= std::min(share.spare(), kBytesWithoutRights));
}

void MemoryShares::Client::set_bytes(std::size_t bytes) {
  const auto before = beyond_allowance(std::exchange(bytes_, bytes));
  account_->bytes += beyond_allowance(bytes) - before;
  shares_->total_ += beyond_allowance(bytes) - before;
}

Reservation::Reservation(Reservation&& other) noexcept
    : client_(std::move(other.client_)), bytes_(std::exchange(other.bytes_, 0)) {}

Reservation& Reservation::operator=(Reservation&& other) noexcept {
  force(0);
  client_ = std::move(other.client_);
  bytes_ = std::exchange(other.bytes_, 0);
  return *this;
}

bool Reservation::change(std::size_t bytes, bool is_forced) {
  if (client_) {
    const std::lock_guard lock(client_->shares_->mutex_);
    const auto all = client_->bytes_ - bytes_ + bytes;
    if (!is_forced && !client_->fits(all)) return false;
    client_->set_bytes(all);
  }
  bytes_ = bytes;
  return true;
}

}  // namespace net
