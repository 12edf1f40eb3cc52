// Records which processes have acquired a hold under an `acquire --while-pid`. A late or repeated release
// by such a process means its own entry, and must not end that of a script above it.
//
// A record is a listening socket. The outer script's lease renewer keeps it, so it outlasts the inner entry.
#pragma once

#include <cstdint>
#include <optional>
#include <sys/types.h>
#include <vector>

#include "cli/lockctl/cluster/announced_holds.hpp"

namespace lockctl {

// The hash of a name stands for that name, and this value for all names of the hold.
inline constexpr std::uint64_t kSeveralNames = 0;

// Returns the socket of the record, or -1 if the record exists or cannot be made.
int record_inner_acquirer(const AnnouncedHold& hold, std::uint64_t name_hash, pid_t acquirer);
bool is_inner_acquirer_record(int socket);

// Returns the processes of this one's lineage that lie above the nearest one with a record, or nullopt if
// none has one. An enclosing `lockctl run` ends the search, because a release under it may mean its entry.
std::optional<std::vector<cli::Process>> above_inner_acquirer(const AnnouncedHold& hold,
                                                              std::uint64_t name_hash);

}  // namespace lockctl
