// Makes every replica on this server take a snapshot.
#pragma once

#include "core/host/routing/routed_call.hpp"

namespace host {

// The reply has the index of the first group and the size of all snapshots. The groups take turns, so that
// the server needs the disk space of only one more snapshot.
void take_local_snapshots(RoutedCall& call);

}  // namespace host
