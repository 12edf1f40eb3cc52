// A server's durable log, snapshot and identity in one SQLite database. Synchronous; knows no thread.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "core/base/result.hpp"
#include "core/base/variant.hpp"
#include "core/raft/types.hpp"
#include "core/store/files.hpp"

namespace store {

// What an open database calls its user_version. Each level has a format of its own, in order, so that a
// program that doesn't know a level refuses a log of it.
constexpr std::uint64_t format_of(base::Level level) {
  return 1 + level.value;
}

// Whose data a folder holds. Set when it is made.
struct Identity {
  base::ClusterId cluster;
  base::NodeId node;
  std::string address;  // host:port at which the other servers reach it
  bool operator==(const Identity&) const = default;
};

// What a store was made with, kept for ever: to tell whether the same words made it.
struct Origin {
  base::ClusterId cluster;
  raft::Configuration configuration;  // no members: of a server that was to join
  bool operator==(const Origin&) const = default;
};

// Why a store can't be opened or written, as a program's exit code will tell it.
enum class Fault {
  damaged,   // what is there is not what was written: 65
  disk,      // the operating system refuses: no space, no permission, I/O error: 74
  identity,  // another cluster's, another node's, or another format's: 78
  absent,    // nothing there, and it was not to be made: 78
  busy,      // another process has it open: 74
  full,      // of a write: there is no room for it, and it was not begun: 74
};
enum class Cause {
  other,
  no_space,   // The disk is full.
  sync_mark,  // An earlier sync failed, and the machine has not been restarted since.
};
struct Failure {
  Fault fault;
  std::string message;
  Cause cause = Cause::other;
};

// The leftover rows that one transaction deletes. That costs little beside its sync. It always deletes more
// than it adds, so that the leftovers come to an end.
struct Sweep {
  std::uint64_t entries = 1000;
  std::uint64_t shared_rows = 50;
  std::uint64_t chunks = 8;
};

struct Options {
  // A write that would leave less than this free is refused before it is tried.
  std::uint64_t reserve_bytes = 16u << 20;
  std::shared_ptr<Files> files = std::make_shared<OsFiles>();
  // The highest level whose logs are opened: of this program, but in simulations of older ones.
  base::Level newest = base::kLevelNewest;
  // checkpoint() does nothing while the write-ahead log is shorter than this.
  int checkpoint_pages = 1000;
  Sweep sweep = {};
  // One shrink() frees this much, which blocks writes for some tenths of a second.
  std::uint64_t shrink_bytes = 32u << 20;
};

class Store {
 public:
  // Makes the store of a new server: `initial` is what its cluster is bootstrapped with, or has no members
  // where the server joins one. The folder may exist; see check_unused. The store never exists without
  // `first_writes`.
  static base::Variant<std::unique_ptr<Store>, Failure> create(
      const std::string& folder, const Identity& identity, const raft::Configuration& initial,
      const Options& options = {}, std::span<const raft::Write> first_writes = {});
  // Opens what is there, checking format, checksums and gaps.
  static base::Variant<std::unique_ptr<Store>, Failure> open(const std::string& folder,
                                                             const Options& options = {});
  // Whether the folder holds a store. One whose making was interrupted is none.
  static bool exists(const std::string& folder, const Options& options = {});
  // Why no store can be made there: it holds one, or what is left of one. The server of the latter has
  // forgotten its votes and must not come back under its id. A missing folder is unused.
  static std::optional<Failure> check_unused(const std::string& folder, const Options& options = {});

  ~Store();

  const std::string& folder() const;
  const Identity& identity() const;
  const Origin& origin() const;
  // Where the members' list that was found has this server; where it isn't among them, as it was made.
  const std::string& address() const;
  // Of which something was found when the store was opened that hasn't been handed out.
  std::vector<base::GroupId> groups() const;
  // What was found of that group. Once: the store keeps nothing of it.
  raft::Recovered recover(base::GroupId group = {});
  // Makes the writes durable, all or none, in order. After a failure the store refuses everything; but where
  // it was Fault::full nothing has happened, and the same writes may be tried again.
  std::optional<Failure> write(std::span<const raft::Write> writes);
  // From now on, an operation that runs into a full disk or quota calls `wait`, and continues if that returns
  // true. Otherwise it fails. `wait` must not use the store. Call this at most once.
  void wait_when_full(std::function<bool(const Failure&)> wait);
  // By how much its files can still grow until it is full.
  std::uint64_t room();
  // Moves what the write-ahead log holds into the database, once it is long enough to be worth it. Call it
  // after a write has been acknowledged, so that nobody waits for it; a store whose owner forgets to is
  // checkpointed within write(), later. Fails as write() does.
  std::optional<Failure> checkpoint();
  // Gives most of a large file back that is nearly empty, as after a burst. Call it now and then. Fails as
  // write() does, so it also notices that the files of an idle store were deleted.
  std::optional<Failure> shrink();

 private:
  struct Impl;
  explicit Store(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

}  // namespace store
