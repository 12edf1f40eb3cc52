// Records which processes an entry of a hold comes from. The servers store the record without reading it.
#pragma once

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

  cli::Process acquirer;                // the process of `lockctl acquire`
  std::vector<cli::Process> shells;     // its calling_shells()
  std::optional<cli::Process> watched;  // that of --while-pid
};

}  // namespace lockctl
