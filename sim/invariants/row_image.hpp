// Compares whole rows of the state between machines with different log clocks. An image has every field that
// the row's type lists in FIELDS, so a new field is compared unless row_image.cpp names it as an exception.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "core/state/machine.hpp"

namespace check {

// The fields of higher levels are left out, and times count from `now`.
struct Viewpoint {
  base::Level level;
  lock::LogTime now;
  bool is_backup = false;  // The image is that of the row in a backup.
};

struct RowImage {
  std::uint64_t digest = 0;         // of all but the times
  std::vector<std::int64_t> times;  // in milliseconds from `now`
  lock::LogTime now;

  // A time that would precede the start of this row's clock is that start.
  bool is_copy_of(const RowImage& source) const;
};

RowImage image_of(lock::Hold hold, Viewpoint from);
RowImage image_of(lock::Block block, Viewpoint from);
RowImage image_of(lock::Waiting request, Viewpoint from);
RowImage image_of(lock::RecordState record, Viewpoint from);
RowImage image_of(const lock::KeyState& key, Viewpoint from);
RowImage image_of(lock::Job job, Viewpoint from);
RowImage image_of(const lock::PoolMember& member, Viewpoint from);
RowImage image_of(lock::Session session, Viewpoint from);

}  // namespace check
