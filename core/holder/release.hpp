// `lockctl release`: ends the entry that the caller means, but never under work that is known to be running.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "core/holder/own_entry.hpp"

namespace holder {

struct ReleaseOptions {
  std::string name;
  lock::Token token = {};
  bool is_token_given = false;  // Otherwise `token` is from the environment, or 0.
  std::string owner = {};       // replaces the token
  bool is_immediate = false;    // The caller states that no work needs the lock any more.
};

struct ReleaseResult {
  enum class Kind : std::uint8_t {
    sent,      // The entry has ended, unless `outcome` says why not.
    deferred,  // The caller has work, and must call end_entry() after it.
    kept,      // The caller may have meant the entry of a job, so its own lasts until its script ends.
    broken,  // Another script works under the entry, and its renewer releases it after stopping that script.
  };
  Kind kind = Kind::sent;
  client::Outcome outcome;  // is Released after a success of any kind
  lock::Token token = {};   // 0 if it is not known
  std::optional<NamedEntry> entry = {};
};

base::Task<ReleaseResult> release(Shell& shell, ReleaseOptions options);
// Dismisses the renewer of the entry, and sends its release.
base::Task<client::Outcome> end_entry(Shell& shell, NamedEntry entry);

}  // namespace holder
