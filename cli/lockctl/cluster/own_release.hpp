// Lets `release` and `downgrade` find their caller's entry, because all entries of a hold have the same
// token.
//
// The lease renewer of `acquire --while-pid` listens on a socket whose name describes its entry. It does the
// same for each entry that a plain `acquire` adds below its script. The releasing process stays connected for
// as long as its request is pending, so the renewer can also tell that release from a loss of the lock.
#pragma once

#include <optional>
#include <string>
#include <sys/types.h>
#include <vector>

#include "cli/lockctl/cluster/hold_owners.hpp"
#include "core/api/command.hpp"

namespace lockctl {

struct AcquiredEntry {
  base::ClusterId cluster;
  lock::Token token;
  lock::DetachedEntry id;
  std::vector<std::string> names;  // as the servers know them
  bool has_max_hold = false;
};

// Each is a listening socket, or -1.
struct RenewerSockets {
  int releases = -1;
  int registrations = -1;  // A connection brings a socket; see register_entry().
};

// Releases count as the script's own if they come from below `watched`, or from below the process that
// started both `watched` and this one.
RenewerSockets listen_for_releases(pid_t watched, const OwnerChain& owners, const AcquiredEntry& entry);
// Any user may connect, and could otherwise suppress the report of a loss.
bool is_trusted_releaser(int connection, pid_t watched);
// What the releasing process has reported. `unknown` means that it may have ended any entry of the hold.
enum class ReleaseReport : char { unknown, released, withdrawn };
// It never blocks.
ReleaseReport receive_report(int connection);

// These leave sockets to the nearest renewer of the hold, if there is one. The first is for an entry without
// a renewer, and the second for one whose renewer is about to start.
void register_entry(const AcquiredEntry& entry);
void register_acquirer(pid_t watched, const OwnerChain& owners, const AcquiredEntry& entry);

// Returns true if the hold with this token lasts as long as a script that this process runs in.
bool is_renewed_for_ancestor(lock::Token token);

// Returns true if a renewer on this machine knows an entry with this token, in any cluster.
bool has_local_entries(lock::Token token);

// Announces a release to renewers for as long as it exists.
class OwnRelease {
 public:
  // Announces a release that names no entry to the renewers of all scripts of this process.
  explicit OwnRelease(lock::Token token);
  // Announces the release of the nearest entry that this process or an ancestor has acquired. It has no
  // effect on the entry unless it is confirmed. The entries in `ended` are passed over.
  OwnRelease(base::ClusterId cluster, lock::Token token, const std::string& name,
             const std::vector<lock::DetachedEntry>& ended);
  OwnRelease(const OwnRelease&) = delete;
  OwnRelease& operator=(const OwnRelease&) = delete;
  ~OwnRelease();

  // Returns nullopt if no such entry is known.
  const std::optional<lock::DetachedEntry>& entry() const { return entry_; }
  bool has_max_hold() const { return has_max_hold_; }
  // Returns true if the caller has acquired the name under another script, whose entry it must leave.
  bool is_nested() const { return is_nested_; }
  // Lists the entries that renewers know and that are not the caller's.
  const lock::EntryHints& hints() const { return hints_; }
  // Reports that the entry is gone, and waits until the script's next command can no longer find it.
  void confirm() const { report(ReleaseReport::released); }
  // Reports that no entry was released, so that an end of the hold is a loss.
  void withdraw() const { report(ReleaseReport::withdrawn); }

 private:
  void report(ReleaseReport what) const;

  std::vector<int> connections_;
  std::optional<lock::DetachedEntry> entry_;
  lock::EntryHints hints_;
  bool has_max_hold_ = false;
  bool is_nested_ = false;
};

}  // namespace lockctl
