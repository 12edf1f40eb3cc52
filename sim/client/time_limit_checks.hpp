// Observes one instance of the client protocol. It reports as a harm each call that ends before or long after
// its time limit, and each session that the client abandons.
#pragma once

#include <map>
#include <optional>

#include "sim/client/client_machine.hpp"

namespace sim {

class TimeLimitChecks {
 public:
  explicit TimeLimitChecks(ClientMachine& machine) : machine_(machine) {}

  // `session` is the protocol's session after the step.
  void on_step(const client::Input& input, const client::Effects& effects,
               std::optional<lock::SessionId> session);

 private:
  struct Call {
    Time begun;
    Instant limit;  // by the client's clock
    bool is_close;
    bool may_end_early = false;  // It was pending at a refusal or at the end of a session.
  };

  void on_input(const client::Input& input);
  bool may_end_session(const client::Input& input, const client::Effects& effects) const;
  void check_end(const Call& call, const client::Outcome& outcome) const;

  ClientMachine& machine_;
  std::map<client::CallId, Call> calls_;
  std::optional<lock::SessionId> session_;
};

}  // namespace sim
