#include "sim/invariants/row_image.hpp"

#include <algorithm>
#include <type_traits>
#include <utility>

#include "core/state/types/hasher.hpp"

namespace check {

namespace {

// An archive (core/base/fields.hpp) that sets the times aside, and hashes all other values.
class ImageArchive {
 public:
  static RowImage of(const auto& row, Viewpoint from) {
    ImageArchive archive(from);
    archive.add(row);
    return {archive.hasher_.value(), std::move(archive.times_), from.now};
  }

  void operator()(const auto&... values) { (add(values), ...); }
  void since(base::Level level, const auto&... values) {
    if (level <= from_.level) (add(values), ...);
  }
  void ignorable_since(base::Level level, const auto&... values) { since(level, values...); }

 private:
  explicit ImageArchive(Viewpoint from) : from_(from), hasher_(from.level) {}

  template <class T>
  void add(const T& value) {
    if constexpr (std::is_same_v<T, lock::LogTime>) {
      times_.push_back(static_cast<std::int64_t>(value.ms - from_.now.ms));
    } else if constexpr (std::is_invocable_v<T> || requires { T::kFieldNames; }) {
      base::visit_fields(*this, value);
    } else if constexpr (base::Optional<T>) {
      hasher_(value.has_value());
      if (value) add(*value);
    } else if constexpr (base::List<T>) {
      hasher_(value.size());
      for (const auto& element : value) add(element);
    } else {
      hasher_(value);
    }
  }

  Viewpoint from_;
  lock::Hasher hasher_;
  std::vector<std::int64_t> times_;
};

// A backup does not keep a grant provisional.
RowImage image_with_entries(auto row, Viewpoint from) {
  for (auto& entry : row.entries) entry.is_provisional = entry.is_provisional && !from.is_backup;
  return ImageArchive::of(row, from);
}

}  // namespace

bool RowImage::is_copy_of(const RowImage& source) const {
  const auto start = -static_cast<std::int64_t>(now.ms);
  const auto is_same = [&](std::int64_t own, std::int64_t its) { return own == std::max(its, start); };
  return digest == source.digest && std::ranges::equal(times, source.times, is_same);
}

RowImage image_of(lock::Hold hold, Viewpoint from) {
  return image_with_entries(std::move(hold), from);
}

RowImage image_of(lock::Block block, Viewpoint from) {
  return image_with_entries(std::move(block), from);
}

// Each group numbers its arrivals, and finds the members that a request for a pool could get.
RowImage image_of(lock::Waiting request, Viewpoint from) {
  request.place.arrival = 0;
  if (request.pool() != nullptr) request.locks.clear();
  return ImageArchive::of(lock::to_row(request), from);
}

// Each group numbers the uses of its records. A pending job expires only while no caller waits for it.
RowImage image_of(lock::RecordState record, Viewpoint from) {
  record.touched = 0;
  if (record.once && record.state == "pending") record.end.reset();
  return ImageArchive::of(record, from);
}

RowImage image_of(const lock::KeyState& key, Viewpoint from) {
  return ImageArchive::of(key, from);
}

// An offset is the distance from the log clock to a caller's clock. A server limits absurd ones.
RowImage image_of(lock::Job job, Viewpoint from) {
  constexpr std::int64_t kAbsurd = std::int64_t{1} << 58;
  const auto to_time = [&](std::int64_t& offset) {
    offset = std::clamp(offset + static_cast<std::int64_t>(from.now.ms), -kAbsurd, kAbsurd);
  };
  if (auto& clock = job.clock) {
    to_time(clock->offset);
    if (clock->former) to_time(*clock->former);
    if (clock->ahead) to_time(*clock->ahead);
    for (auto& witness : clock->witnesses) to_time(witness.offset);
  }
  return ImageArchive::of(job, from);
}

RowImage image_of(const lock::PoolMember& member, Viewpoint from) {
  return ImageArchive::of(member, from);
}

// Each group has its own lease of a session, and its own part of the requests and replies.
RowImage image_of(lock::Session session, Viewpoint from) {
  session.end = from.now;
  session.acknowledged = session.overflowed = {};
  session.outcomes.clear();
  session.waiting.clear();
  session.taken.clear();
  session.fingerprints.clear();
  session.registrations.clear();
  session.about.clear();
  session.used = {};
  session.client_clock.reset();
  session.is_inactive = session.is_temporary = false;
  return ImageArchive::of(session, from);
}

}  // namespace check
