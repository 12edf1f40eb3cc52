#include "core/node/writes/key_reservations.hpp"

#include <algorithm>

namespace node {
namespace {

// A reservation usually ends after one read and one commit.
constexpr lock::Millis kReservedRetry{2};

}  // namespace

std::optional<lock::Busy> KeyReservations::admit(const lock::Sequenced& request) {
  const auto* transaction = base::get_if<lock::Transaction>(&request.operation);
  if (transaction == nullptr) return std::nullopt;
  const bool reserves = transaction->reserve_for > lock::Millis(0);
  if (reservations_.empty() && !reserves) return std::nullopt;
  const auto is_taken = [&](const std::string& key) { return is_reserved(key, request.session); };
  const bool must_wait = std::ranges::any_of(transaction->writes, is_taken, lock::key_of) ||
                         (reserves && std::ranges::any_of(transaction->keys, is_taken, &lock::KeyRead::key));
  // A transaction that waits holds nothing, so two of them never wait for each other.
  if (context_.machine().is_session_of(request.session, request.by, context_.read_time())) {
    // A reservation is never extended, so the writers that have waited for it get their turn.
    const auto own = reservations_.find(request.session);
    const bool has_one = own != reservations_.end() && own->second.end > context_.now();
    release(request.session);
    if (reserves && !must_wait && !has_one) reserve(request, *transaction);
  }
  if (must_wait) return lock::Busy{kReservedRetry, refusal(lock::Code::keys_are_reserved)};
  return std::nullopt;
}

bool KeyReservations::is_reserved(const std::string& key, lock::SessionId caller) const {
  const auto holder = holders_.find(key);
  return holder != holders_.end() && holder->second != caller &&
         reservations_.at(holder->second).end > context_.now();
}

void KeyReservations::reserve(const lock::Sequenced& request, const lock::Transaction& transaction) {
  const auto now = context_.now();
  for (auto next = reservations_.begin(); next != reservations_.end();) {
    const auto at = next++;
    if (at->second.end <= now) release(at->first);
  }
  const auto& tuning = context_.tuning();
  if (reservations_.size() >= tuning.key_reservations || !lock::check(transaction)) return;
  Reservation reservation{request.sequence,
                          now + std::min(transaction.reserve_for, tuning.key_reservation_max)};
  for (const auto& read : transaction.keys) {
    // A caller may delay only the writes that it could make itself.
    if (context_.machine().access().refuse(request.by, lock::Right::write, lock::scoped(read.key),
                                           context_.read_time()))
      continue;
    if (holders_.emplace(read.key, request.session).second) reservation.keys.push_back(read.key);
  }
  if (!reservation.keys.empty()) reservations_.emplace(request.session, std::move(reservation));
}

void KeyReservations::on_applied(const lock::Sequenced& request, const lock::Reply& reply) {
  const auto at = reservations_.find(request.session);
  if (at == reservations_.end() || at->second.sequence != request.sequence) return;
  const auto* conflict = base::get_if<lock::Conflict>(&reply);
  if (conflict == nullptr || std::ranges::count(at->second.keys, conflict->key) == 0)
    release(request.session);
}

void KeyReservations::release(lock::SessionId session) {
  const auto reservation = reservations_.extract(session);
  if (!reservation) return;
  for (const auto& key : reservation.mapped().keys) holders_.erase(key);
}

void KeyReservations::clear() {
  reservations_.clear();
  holders_.clear();
}

}  // namespace node
