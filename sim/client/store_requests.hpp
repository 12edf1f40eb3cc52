// Carries a client's uploads to the object store. A request arrives even if its client has crashed meanwhile.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "sim/client/client_machine.hpp"

namespace sim {

class StoreRequests {
 public:
  using Number = std::uint64_t;
  enum class Step { begin, commit };
  struct Upload {
    Step step;
    std::string object;
    lock::Token token;
    Time read_at;  // when the client requested the object's record
  };

  explicit StoreRequests(ClientMachine& machine) : machine_(machine) {}

  Number send(Upload upload);
  // Returns whether the store accepted the request, or nullopt until its reply has arrived.
  std::optional<bool> accepted(Number request) const;

  // Handle EventKind::store_request and EventKind::store_reply.
  void on_arrival(Number request);
  void on_reply(Number request, bool accepted) { replies_[request] = accepted; }
  void on_crash() { replies_.clear(); }

 private:
  Time arrival_within(std::int64_t longest_ns);

  ClientMachine& machine_;
  Number last_ = 0;
  std::map<Number, Upload> in_flight_;
  std::map<Number, bool> replies_;
};

}  // namespace sim
