// Lets a transaction that keeps conflicting commit: the leader postpones the other writes to its keys until
// its session has read them and tried again. Only liveness depends on this, so it is not replicated.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/api/request.hpp"
#include "core/node/step/context.hpp"

namespace node {

class KeyReservations {
 public:
  explicit KeyReservations(const Context& context) : context_(context) {}

  // Returns the reply to a transaction that has to wait. A transaction ends the reservation of its session.
  // If there is none, it may begin one.
  std::optional<lock::Busy> admit(const lock::Sequenced& request);
  // Only a conflict on a reserved key keeps the reservation of the request.
  void on_applied(const lock::Sequenced& request, const lock::Reply& reply);
  void clear();

 private:
  struct Reservation {
    lock::Sequence sequence;
    Instant end;
    std::vector<std::string> keys = {};
  };

  bool is_reserved(const std::string& key, lock::SessionId caller) const;
  void reserve(const lock::Sequenced& request, const lock::Transaction& transaction);
  void release(lock::SessionId session);

  const Context& context_;
  std::map<lock::SessionId, Reservation> reservations_;
  std::map<std::string, lock::SessionId> holders_;  // by key
};

}  // namespace node
