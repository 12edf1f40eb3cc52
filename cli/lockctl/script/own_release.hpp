// Lets the lease renewer of `acquire --while-pid` tell its script's release from a loss of the lock.
//
// The renewer listens on a socket whose name describes its entry. The releasing process stays connected for
// as long as its request is pending.
#pragma once

#include <optional>
#include <string>
#include <sys/types.h>
#include <vector>

#include "cli/lockctl/script/entry_origin.hpp"
#include "cli/lockctl/script/hold_owners.hpp"
#include "core/api/request.hpp"

namespace lockctl {

// Returns a listening socket, or -1. Releases count as the script's own if they come from below `watched`, or
// from below the process that started both `watched` and this one.
int listen_for_releases(pid_t watched, const OwnerChain& owners, lock::Token token,
                        const lock::DetachedEntry& entry);
// Any user may connect, and could otherwise suppress the report of a loss.
bool is_trusted_peer(int connection, pid_t watched);
// What the releasing process has reported.
enum class ReleaseReport : char {
  // The outcomes. `unknown` means that the request may have been applied.
  unknown,
  released,
  withdrawn,
  // Before the request: it is meant for the renewer's entry, or it counts as withdrawn whatever its outcome.
  chosen,
  unrelated,
  // No release is pending. The renewer replies with send_origin() or send_orphan().
  needs_origin,
  needs_orphan,
  // An outcome: the request was applied, but the entry may still wait for a second mark (lock::Release).
  deferred
};
struct ReleaseMessage {
  ReleaseReport report = ReleaseReport::unknown;
  // The cluster that the request went to, or 0 if that is not known. Several clusters can issue the same
  // token, and a restore changes the hold's cluster, so only the renewer can tell whether its hold is meant.
  base::ClusterId cluster = {};
};
// It never blocks.
ReleaseMessage receive_message(int connection);
void send_origin(int connection, const std::string& origin);
// `orphan` is the peer or the ancestor of it that the killed script has left behind, or 0.
void send_orphan(int connection, pid_t orphan);

// Returns this process's lineage with those watched processes of the origins that it has outlived. A command
// inherits the mark of its script but can lose it, so the lease renewer is asked too.
OwnLineage lineage_with_killed_scripts(const std::vector<EntryOrigin>& origins);

// An entry has no origin if it was stored below level 4, or restored from a backup in such a format. If only
// the first entry lacks it, this requests it from the renewers of this process's scripts.
lock::EntryList with_first_origin(lock::EntryList list, const std::string& name, lock::Token token);

// Returns true if the hold with this token lasts as long as a script that this process runs in.
bool is_renewed_for_ancestor(lock::Token token);

// Returns the entry of this origin if the hold no longer lists it, while its renewer is still running.
std::optional<lock::DetachedEntry> find_renewed_entry(lock::Token token, const EntryOrigin& origin,
                                                      const lock::EntryList& list);

// Announces a release to the renewers of all scripts of this process, for as long as it exists.
class OwnRelease {
 public:
  explicit OwnRelease(lock::Token token);
  OwnRelease(const OwnRelease&) = delete;
  OwnRelease& operator=(const OwnRelease&) = delete;
  ~OwnRelease();

  // Reports which entry the request is meant for, in case its outcome is never reported. Without
  // `reports_end`, it is unrelated to the other renewers.
  void choose(base::ClusterId cluster, const std::optional<lock::DetachedEntry>& entry,
              bool reports_end) const;
  // Reports that the script of this entry has released, and waits until the script's next command cannot find
  // the entry. The end of the hold also ends the renewers that have missed the release of their own entries.
  void confirm(base::ClusterId cluster, const std::optional<lock::DetachedEntry>& entry,
               const lock::Released& released) const;
  // Reports that any entry in this cluster may have been released.
  void report_unknown(base::ClusterId cluster) const;
  // Reports that no entry was released, so that an end of the hold is a loss.
  void withdraw() const { confirm({}, {}, {}); }

 private:
  struct Renewer {
    int connection;
    lock::DetachedEntry entry;
    bool is_of_this_script;  // Otherwise the caller of `acquire` has exited, and may have been unrelated.
  };

  std::vector<Renewer> renewers_;
};

}  // namespace lockctl
