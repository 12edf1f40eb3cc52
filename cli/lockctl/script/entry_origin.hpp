// Records which processes an entry of a hold comes from. core/holder/stored_origin.hpp has the format.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/common/process.hpp"
#include "core/api/types.hpp"

namespace lockctl {

struct EntryOrigin {
  // Returns nullopt for an entry of another program, machine or container.
  static std::optional<EntryOrigin> decode(std::string_view bytes);
  // `lease` is that of the entry (core/client/entry_lease.hpp).
  std::string encode(lock::Millis lease) const;

  // Returns the nearest of the shells that has not exited, to which the entry belongs.
  std::optional<cli::Process> owner() const;
  // Does the same, but returns nullopt for a service manager unless `lineage` runs in the acquiring unit.
  std::optional<cli::Process> owner_for(const std::vector<cli::Process>& lineage) const;

  cli::Process acquirer;                // the process of `lockctl acquire`
  std::vector<cli::Process> shells;     // its calling_shells()
  std::optional<cli::Process> watched;  // that of --while-pid
  std::uint64_t unit = 0;               // the unit_below() the first of the shells
};

// Identifies this boot and this PID namespace. Returns 0 if they are not known.
std::uint64_t this_machine();

}  // namespace lockctl
