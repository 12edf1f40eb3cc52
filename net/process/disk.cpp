#include "net/process/disk.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <iterator>
#include <utility>

#include "core/base/check.hpp"
#include "net/log/end_on_bug.hpp"
#include "net/os/clock.hpp"
#include "net/render/metric_rows.hpp"

namespace net {

Disk::Disk(boost::asio::io_context& io, std::unique_ptr<store::Store> store, Handlers handlers)
    : io_(io), store_(std::move(store)), handlers_(std::move(handlers)), reserve_(store_->folder()) {
  store_->wait_when_full([this](const store::Failure& full) { return await_room(full); });
  worker_ = std::thread([this] { end_on_bug([this] { work(); }); });
}

Disk::~Disk() {
  stop(Stop::now);
  // Closing writes, and may call await_room().
  store_.reset();
}

void Disk::finish() {
  stop(Stop::when_empty);
}

void Disk::stop(Stop how) {
  if (!worker_.joinable()) return;
  {
    const std::lock_guard lock(mutex_);
    stop_ = how;
  }
  changed_.notify_one();
  worker_.join();
}

void Disk::write(std::vector<raft::Write> writes) {
  bool first = false;
  {
    const std::lock_guard lock(mutex_);
    CHECK(stop_ == Stop::no);
    first = waiting_.empty();
    std::ranges::move(writes, std::back_inserter(waiting_));
  }
  // With others waiting the worker is awake or has been woken.
  if (first) changed_.notify_one();
}

namespace {

// Whoever deletes files tells nobody.
constexpr std::chrono::seconds kRoomLookEvery{2};
constexpr std::chrono::milliseconds kRoomAwaitedFor{200};
// Less is no news.
constexpr std::uint64_t kRoomStep = 1u << 20;

}  // namespace

void Disk::work() {
  std::vector<raft::Write> writes;
  for (;;) {
    if (!look_at_room()) return;
    writes.clear();
    {
      std::unique_lock lock(mutex_);
      changed_.wait_for(lock, kRoomLookEvery, [this] { return !waiting_.empty() || stop_ != Stop::no; });
      if (stop_ == Stop::now || (stop_ != Stop::no && waiting_.empty())) return;
      std::swap(writes, waiting_);
    }
    if (!writes.empty() && !commit(writes)) return;
  }
}

bool Disk::look_at_room() {
  if (looked_at_room_ && now() - *looked_at_room_ < kRoomLookEvery) return true;
  looked_at_room_ = now();
  if (auto failure = store_->shrink()) return report(*failure), false;
  // At a quota, the free space of the file system is unusable, and only the free pages of the database
  // remain.
  const auto unusable = reserve_.refresh() ? 0 : store::OsFiles().free_bytes(store_->folder());
  const auto room = store_->room();
  report_room(room - std::min(room, unusable));
  return true;
}

void Disk::report_room(std::uint64_t room) {
  if (room_ && std::max(room, *room_) - std::min(room, *room_) < kRoomStep) return;
  room_ = room;
  boost::asio::post(io_, lifeline_.guard([this, room] { handlers_.room(room); }));
}

bool Disk::await_room(const store::Failure& full) {
  report_room(0);
  if (reserve_.is_held()) return reserve_.release(), true;
  if (!std::exchange(has_reported_full_, true))
    boost::asio::post(io_, lifeline_.guard([this, full] { handlers_.full(full); }));
  std::unique_lock lock(mutex_);
  return !changed_.wait_for(lock, kRoomAwaitedFor, [this] { return stop_ != Stop::no; });
}

// A full disk is no failure: nothing was begun, and somebody may make room.
std::optional<store::Failure> Disk::write_once_there_is_room(const std::vector<raft::Write>& writes) {
  has_reported_full_ = false;
  for (;;) {
    auto failure = store_->write(writes);
    if (!failure || failure->fault != store::Fault::full || !await_room(*failure)) return failure;
  }
}

namespace {

std::uint64_t nanoseconds_since(base::Instant begin) {
  return static_cast<std::uint64_t>(std::max(now() - begin, base::Duration::zero()).count());
}

}  // namespace

bool Disk::commit(const std::vector<raft::Write>& writes) {
  const auto begin = now();
  if (auto failure = write_once_there_is_room(writes)) return report(*failure), false;
  const auto synced_ns = nanoseconds_since(begin);
  boost::asio::post(io_, lifeline_.guard([this, last = writes.back().id] { handlers_.durable(last); }));
  // Behind the acknowledgement, so that nobody waits for it but writes that have yet to come.
  const auto checkpoint_begin = now();
  if (auto failure = store_->checkpoint()) return report(*failure), false;
  const std::lock_guard lock(mutex_);
  counters_.writes_per_sync.add(writes.size());
  counters_.sync_ns.add(synced_ns);
  counters_.checkpoint_ns.add(nanoseconds_since(checkpoint_begin));
  return true;
}

std::vector<lock::Metric> Disk::metrics() const {
  const std::lock_guard lock(mutex_);
  return {
      gauge("lockd_disk_waiting_writes", "Writes queued for the disk thread and not yet started",
            waiting_.size()),
      histogram("lockd_disk_sync_writes", "Writes made durable per disk transaction",
                counters_.writes_per_sync),
      histogram("lockd_disk_sync_nanoseconds", "Duration of a disk transaction, including the sync",
                counters_.sync_ns),
      histogram("lockd_disk_checkpoint_nanoseconds",
                "Duration of background work after a disk transaction, such as a checkpoint",
                counters_.checkpoint_ns),
  };
}

void Disk::report(const store::Failure& failure) {
  boost::asio::post(io_, lifeline_.guard([this, failure] { handlers_.failed(failure); }));
}

}  // namespace net
