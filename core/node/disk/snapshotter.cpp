#include "core/node/disk/snapshotter.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "core/base/check.hpp"

namespace node {
namespace {

// Presents a frozen machine to Raft.
class OutgoingSnapshot final : public raft::Image {
 public:
  OutgoingSnapshot(lock::Machine frozen, std::size_t chunk_bytes)
      : state_(std::move(frozen)), chunk_bytes_(chunk_bytes) {}

  raft::Piece piece(const std::string& cursor) const override {
    auto chunk = state_.piece(cursor, chunk_bytes_);
    return {base::Bytes(std::move(chunk.bytes)), std::move(chunk.next)};
  }

 private:
  lock::Image state_;
  std::size_t chunk_bytes_;
};

}  // namespace

base::Result<lock::Machine> finish_snapshot(lock::ImageReader& reader, const raft::SnapshotMeta& meta) {
  auto machine = reader.finish();
  if (machine.ok() && machine->level() != meta.configuration.level)
    return base::Error{"the feature level of the snapshot differs from its metadata"};
  return machine;
}

bool Snapshotter::receive_chunk() {
  auto& raft = context_.raft();
  const auto chunk = raft.take_piece();
  if (!raft.receives_snapshot()) incoming_.reset();
  if (!chunk) return false;
  // The store drops its staged chunks when the first chunk of another snapshot arrives.
  stop_saving();
  if (chunk->number == 0) {
    incoming_.emplace(context_.config().limits, context_.config().newest_level);
    incoming_bytes_ = 0;
  }
  CHECK(incoming_);
  incoming_bytes_ += chunk->bytes.size();
  if (const auto fed = incoming_->feed(chunk->bytes.view()); !fed) return reject(fed.error());
  if (!chunk->last) return false;
  auto machine = finish_snapshot(*incoming_, *chunk->last);
  incoming_.reset();
  if (!machine.ok()) return reject(machine.error());
  raft.install_snapshot();
  context_.install(chunk->last->at.index, std::move(machine).value());
  applied_bytes_ = 0;
  syncing_.reset();
  context_.counters().snapshot_bytes = incoming_bytes_;
  context_.note(SnapshotInstalled{*chunk->last});
  return true;
}

bool Snapshotter::reject(std::string why) {
  context_.note(SnapshotRefused{std::move(why)});
  context_.raft().refuse_snapshot();
  return false;
}

bool Snapshotter::should_start(bool is_requested, std::optional<std::uint64_t> free_bytes) const {
  const auto entries = context_.applied().value - context_.raft().log().snapshot().at.index.value;
  if (entries == 0) return false;
  const auto& policy = context_.config().snapshots;
  const auto tenths =
      std::max<std::uint64_t>(context_.counters().snapshot_bytes * 10 / policy.light_bytes, 10);
  auto bytes_max = policy.bytes * tenths / 10;
  // A disk with little free space needs a short log.
  if (free_bytes) bytes_max = std::min(bytes_max, std::max(*free_bytes / 4, policy.spare_bytes / 32));
  return is_requested || entries >= policy.entries * tenths / 10 || applied_bytes_ >= bytes_max;
}

void Snapshotter::save_chunk(bool is_requested, std::optional<std::uint64_t> free_bytes) {
  auto& raft = context_.raft();
  if (raft.receives_snapshot()) return;
  if (!is_saving() && should_start(is_requested, free_bytes)) {
    saving_.emplace(Saving{lock::Image(context_.machine()), context_.applied()});
    applied_bytes_ = 0;
  }
  if (!can_write()) return;
  auto chunk = saving_->state.piece(saving_->cursor, context_.config().snapshots.piece_bytes);
  saving_->bytes += chunk.bytes.size();
  base::Bytes bytes(std::move(chunk.bytes));
  if (!chunk.next.empty()) {
    raft.save_piece(saving_->next_chunk++, std::move(bytes));
    saving_->cursor = std::move(chunk.next);
    return;
  }
  raft.save_last_piece(saving_->next_chunk, std::move(bytes), saving_->at, first_kept_entry());
  syncing_ = Syncing{raft::WriteId(0), raft.log().snapshot(), saving_->bytes};
  stop_saving();
}

raft::Index Snapshotter::first_kept_entry() const {
  const auto& log = context_.raft().log();
  const auto& policy = context_.config().snapshots;
  raft::Index first = saving_->at.next();
  for (std::uint64_t kept = 0, bytes = 0; first > log.first_index() && kept < policy.keep_entries; ++kept) {
    const auto* command = base::get_if<raft::Command>(&log.at(first.previous()).payload);
    bytes += command ? command->bytes.size() : 0;
    if (bytes > policy.keep_bytes) break;
    first = first.previous();
  }
  return first;
}

void Snapshotter::stop_saving() {
  if (saving_) context_.discard(saving_->state.machine());
  saving_.reset();
}

void Snapshotter::offer() {
  auto& raft = context_.raft();
  if (!raft.wants_snapshot() || context_.applied() < raft.log().snapshot().at.index) return;
  const auto chunk_bytes = context_.config().snapshots.piece_bytes;
  raft.offer_snapshot(context_.now(), context_.applied(),
                      std::make_shared<const OutgoingSnapshot>(context_.machine(), chunk_bytes));
}

void Snapshotter::on_flush(const raft::Output& output) {
  if (!syncing_ || syncing_->write) return;
  CHECK(output.write);
  syncing_->write = output.write->id;
}

bool Snapshotter::on_durable(raft::WriteId write) {
  if (!syncing_ || !syncing_->write || syncing_->write > write) return false;
  ++context_.counters().snapshots_saved;
  context_.counters().snapshot_bytes = syncing_->bytes;
  context_.note(SnapshotSaved{syncing_->meta, syncing_->bytes});
  syncing_.reset();
  return true;
}

std::uint64_t Snapshotter::bytes_needed() const {
  return context_.config().snapshots.spare_bytes + context_.counters().snapshot_bytes + applied_bytes_;
}

}  // namespace node
