#include "core/recovery/restore.hpp"

#include <algorithm>
#include <utility>

#include "core/base/check.hpp"
#include "core/base/overload.hpp"
#include "core/node/beginning.hpp"
#include "core/state/snapshot/merge.hpp"

namespace node {

BackupBuilder::BackupBuilder(Spool* spool) : spool_(spool) {
  snapshot_.divert([this](const std::string&, const lock::RecordState&) { ++backup_.other_records; },
                   [this](const std::string&, const lock::KeyState&) { ++backup_.other_keys; });
}

base::Status BackupBuilder::feed(std::string_view bytes) {
  reader_.feed(bytes);
  for (;;) {
    auto part = reader_.next();
    if (!part.ok()) return part.failure();
    if (!part.value()) return base::Done{};
    if (auto taken = take(std::move(*part.value())); !taken) return taken;
  }
}

base::Status BackupBuilder::take(wire::BackupReader::Part part) {
  return base::visit(base::Overload{[&](wire::BackupHead& head) -> base::Status {
                                      backup_.head = std::move(head);
                                      return base::Done{};
                                    },
                                    [&](base::Bytes& chunk) {
                                      backup_.bytes += chunk.size();
                                      if (spool_ != nullptr)
                                        backup_.chunks.push_back(spool_->put(chunk.view()));
                                      return snapshot_.feed(chunk.view());
                                    },
                                    [](wire::BackupEnd&) -> base::Status { return base::Done{}; }},
                     part);
}

Backup backup_of(const lock::Machine& machine, Spool& spool) {
  Backup backup;
  backup.machine = machine;
  for (const auto& part : beginning(machine, {}).parts) {
    backup.bytes += part.bytes.size();
    backup.chunks.push_back(spool.put(part.bytes.view()));
  }
  return backup;
}

namespace {

// The source cluster had other groups, which owned no names. The new cluster has only one.
base::Result<Backup> without_groups(Backup backup, Spool& spool) {
  auto whole = whole_state_of(backup, spool);
  if (!whole.ok()) return whole.failure();
  auto merged = lock::merge_groups({std::move(whole).value()});
  if (!merged.ok()) return merged.failure();
  auto alone = backup_of(merged->machine, spool);
  alone.head = std::move(backup.head);
  return alone;
}

}  // namespace

base::Result<Backup> BackupBuilder::finish() {
  if (const auto whole = reader_.finish(); !whole) return whole.failure();
  auto machine = snapshot_.finish();
  if (!machine.ok()) return machine.failure();
  backup_.machine = std::move(machine).value();
  if (spool_ != nullptr && backup_.machine.shards().has_other_groups())
    return without_groups(std::move(backup_), *spool_);
  return std::move(backup_);
}

base::Result<lock::Machine> whole_state_of(const Backup& backup, Spool& spool) {
  lock::ImageReader reader{lock::Limits{}};
  // A reader that rejects a chunk repeats its error in finish().
  for (const auto number : backup.chunks) (void)reader.feed(spool.get(number)).ok();
  if (const auto status = spool.status(); !status) return status.failure();
  return reader.finish();
}

Remains remains_of(const Backup& backup, const std::string& address) {
  auto members = raft::bootstrap(1, {address});
  members.level = backup.machine.level();
  const auto& source = backup.head.source;
  // Server ids continue, as after a recovery. A client that knows other servers then takes this one for the
  // remainder of a cluster, not for a server that was bootstrapped by mistake
  // (core/client/cluster_id_check.hpp).
  members.last_id = base::NodeId(std::max<std::uint64_t>(source.members.size(), 2));
  auto remains =
      remains_of(kFirstServer, address,
                 {{raft::Index(source.index), raft::Term(source.term)}, backup.machine.stamp(), members},
                 backup.machine);
  remains.records += backup.other_records;
  remains.keys += backup.other_keys;
  return remains;
}

base::Status write_restored(const Backup& backup, Spool& spool, const raft::SnapshotMeta& snapshot,
                            raft::Write refounding, const std::function<bool(raft::Write)>& write,
                            const Tuning& tuning) {
  CHECK(!backup.chunks.empty());
  raft::Write batch;
  std::uint64_t bytes = 0;
  for (std::size_t i = 0; i < backup.chunks.size(); ++i) {
    if (bytes >= tuning.restore_write_bytes) {
      if (!write(std::exchange(batch, {}))) return base::Done{};
      bytes = 0;
    }
    batch.parts.push_back({i, base::Bytes(spool.get(backup.chunks[i])), std::nullopt});
    bytes += batch.parts.back().bytes.size();
    if (auto status = spool.status(); !status) return status;
  }
  refounding.parts = std::move(batch.parts);
  refounding.parts.back().completes = snapshot;
  refounding.compact_to = snapshot.at.index;
  write(std::move(refounding));
  return base::Done{};
}

}  // namespace node
