// Translates a request that was not granted into the library's outcomes and messages.
#pragma once

#include <string>

#include "core/holder/acquisition.hpp"
#include "net/library/include/lockd/client.hpp"

namespace lockd {

NotAcquired refused(const std::string& name, const std::string& why);
// Also sets `refusal`, unless that is null.
NotAcquired refused(const std::string& name, const lock::Refused& why, Refusal* refusal);
NotAcquired canceled(const std::string& name);

struct Circumstances {
  std::string name;
  base::Duration waited;
  bool has_session;       // whose lease has time left
  bool is_canceled;       // by the program
  std::string rejection;  // why the endpoints cannot be used; empty if that is not known
  Refusal* refusal;       // may be null
};
Outcome outcome_of(const holder::Acquired& acquired, const Circumstances& request);

}  // namespace lockd
