// Collects the backup of a cluster with several groups on the client. Each group freezes its state, and the
// parts are merged into the snapshot of one machine. The groups freeze at slightly different moments, so a
// name that is moving can be in no part. The groups then freeze again, until each name is in some part.
//
// Only the sessions, locks and audit trails are merged in memory. The other rows wait in a spool.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "core/recovery/spooled_rows.hpp"

namespace node {

// Returns the request for the first chunk of a group, by a client that can read every level.
lock::GetBackup freeze(base::GroupId group);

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
  // Takes a refusal of next(). Returns false if the backup cannot do without that request.
  bool take(const lock::Refused& refused);
  // Returns how many rounds in a row have added no part, if next() begins another. The caller then pauses.
  std::size_t fruitless_rounds() const;

  // Calls `emit` with each chunk of the merged snapshot. They are of no use if it returns an error.
  base::Status finish(const std::function<void(std::string_view chunk)>& emit);

 private:
  struct Part {
    base::GroupId group;
    std::vector<lock::KeyRange> covers;
    lock::ImageReader reader{lock::Limits{}};
  };
  struct Request {
    lock::GetBackup query;
    std::size_t part = 0;  // unless the request freezes a state
  };

  bool has_part_of(base::GroupId group) const;
  // Returns the number of the new part, or nullopt if the state adds nothing.
  std::optional<std::size_t> add_part(base::GroupId group, const std::vector<lock::KeyRange>& covers);
  void begin_round_if_needed();

  Spool& spool_;
  SpooledRows<lock::RecordState> records_{spool_};
  SpooledRows<lock::KeyState> keys_{spool_};
  std::deque<Request> requests_;
  std::map<std::size_t, Part> parts_;  // Their numbers rise with the moments at which they were frozen.
  std::size_t last_part_ = 0;
  // The first group's parts up to this number lack what a removed group has handed over.
  std::size_t first_outdated_through_ = 0;
  std::set<base::GroupId> groups_;
  lock::RangeSet missing_;  // No part has these names.
  std::size_t rounds_since_part_ = 0;
};

}  // namespace node
