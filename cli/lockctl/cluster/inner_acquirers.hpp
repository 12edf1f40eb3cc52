// Records which processes have acquired a hold under another script's `acquire --while-pid`. A late or
// repeated release by such a process means its own entry, and must not end that of the outer script.
//
// A record is a listening socket. The outer script's lease renewer keeps it, so it outlasts the inner entry.
#pragma once

#include <sys/types.h>
#include <vector>

#include "cli/lockctl/cluster/announced_holds.hpp"

namespace lockctl {

// Returns the socket of the record, or -1 if the record exists or cannot be made.
int record_inner_acquirer(const AnnouncedHold& hold, pid_t acquirer);
bool is_inner_acquirer_record(int socket);

// Returns the processes of this one's lineage that lie above the nearest one with a record. An enclosing
// `lockctl run` ends the search, because a release under it may mean the entry of that run.
std::vector<cli::Process> above_inner_acquirer(const AnnouncedHold& hold);

}  // namespace lockctl
