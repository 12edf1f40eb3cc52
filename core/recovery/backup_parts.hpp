// Collects the backup of a cluster with several groups on the client. Each group freezes its state, and the
// parts are merged into the snapshot of one machine. The groups freeze at slightly different moments. If a
// name has moved in between, and is in no part or in two, the backup has to start again.
//
// Only the sessions, locks and audit trails are merged in memory. The other rows wait in a spool.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "core/recovery/spooled_rows.hpp"

namespace node {

class BackupParts {
 public:
  // `first` is the first chunk of the first group, which lists the other groups.
  BackupParts(const lock::BackupPiece& first, Spool& spool);
  BackupParts(const BackupParts&) = delete;
  BackupParts& operator=(const BackupParts&) = delete;

  // Returns the next request, or nullopt if none is left. The groups take turns, so that no backup times out.
  // A request without an index freezes a state, and is linearizable.
  std::optional<lock::GetBackup> next() const;
  // Takes the reply to next().
  void take(const lock::BackupPiece& chunk);
  // Returns true if the backup has to start again.
  bool have_names_moved() const { return have_names_moved_; }

  // Calls `emit` with each chunk of the merged snapshot. They are of no use if it returns an error.
  base::Status finish(const std::function<void(std::string_view chunk)>& emit);

 private:
  Spool& spool_;
  SpooledRows<lock::RecordState> records_{spool_};
  SpooledRows<lock::KeyState> keys_{spool_};
  std::deque<lock::GetBackup> requests_;
  std::map<base::GroupId, lock::ImageReader> readers_;
  std::vector<lock::KeyRange> covered_;
  std::size_t groups_;
  bool have_names_moved_ = false;
};

}  // namespace node
