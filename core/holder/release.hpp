// `lockctl release`: ends the entry that the caller means, but never under work that is known to be running.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "core/client/entry_lease.hpp"
#include "core/holder/own_entry.hpp"

namespace holder {

// A released entry outlasts a dead machine by this time.
inline constexpr lock::Millis kLeaseOfReleased = client::kDefaultLease;

struct ReleaseOptions {
  std::string name;
  lock::Token token = {};
  bool is_token_given = false;  // Otherwise `token` is from the environment, or 0.
  std::string owner = {};       // replaces the token
  bool is_immediate = false;    // The caller states that no work needs the lock any more.
  bool is_canceled = false;     // The lock delay follows.
};

struct ReleaseResult {
  enum class Kind : std::uint8_t {
    sent,      // The entry has ended, unless `outcome` says why not.
    deferred,  // The caller has work. It must renew the entry by `lease` until that has ended, and then
               // release it.
    kept,      // The caller may have meant the entry of a job, so its own lasts until its script ends.
    broken,  // Another script works under the entry, and its renewer releases it after stopping that script.
  };
  Kind kind = Kind::sent;
  client::Outcome outcome;  // is Released after a success of any kind
  lock::Token token = {};   // 0 if it is not known
  std::optional<NamedEntry> entry = {};
  lock::Lease lease = {};
};

base::Task<ReleaseResult> release(Shell& shell, ReleaseOptions options);

}  // namespace holder
