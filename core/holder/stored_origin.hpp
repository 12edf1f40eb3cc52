// The format of the origin that `lockctl acquire` gives its entry; see lock::EntryTerms.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/api/types.hpp"

namespace holder {

struct StoredOrigin {
  struct Process {
    std::uint64_t pid = 0;
    std::uint64_t started = 0;
  };

  // Returns nullopt for an entry of another program.
  static std::optional<StoredOrigin> decode(std::string_view bytes);
  // Returns true if the entry has --while-pid, so that a process renews it.
  static bool is_renewed(std::string_view bytes);
  // Keeps only the last shells. `lease` is that of the entry (core/client/entry_lease.hpp).
  std::string encode(lock::Millis lease) const;

  std::uint64_t machine = 0;
  Process acquirer = {};
  std::vector<Process> shells = {};
  std::optional<Process> watched = {};
  std::uint64_t unit = 0;
};

}  // namespace holder
