#include "core/recovery/restore.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "core/base/check.hpp"
#include "core/base/overload.hpp"
#include "core/node/beginning.hpp"
#include "core/state/snapshot/merge.hpp"

namespace node {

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
                                      backup_.pieces.push_back(chunk);
                                      return snapshot_.feed(chunk.view());
                                    },
                                    [](wire::BackupEnd&) -> base::Status { return base::Done{}; }},
                     part);
}

namespace {

// The source cluster had other groups, which owned no names. The new cluster has only one.
base::Result<Backup> without_groups(Backup backup) {
  std::map<base::GroupId, lock::Machine> first;
  first.emplace(base::GroupId(0), std::move(backup.machine));
  auto machine = lock::merge_groups(std::move(first));
  if (!machine.ok()) return machine.failure();
  backup.machine = std::move(machine).value();
  backup.pieces.clear();
  for (auto& part : beginning(backup.machine, {}).parts) backup.pieces.push_back(std::move(part.bytes));
  return backup;
}

}  // namespace

base::Result<Backup> BackupBuilder::finish() {
  if (const auto whole = reader_.finish(); !whole) return whole.failure();
  auto machine = snapshot_.finish();
  if (!machine.ok()) return machine.failure();
  backup_.machine = std::move(machine).value();
  if (backup_.machine.placement() != nullptr) return without_groups(std::move(backup_));
  return std::move(backup_);
}

Remains remains_of(const Backup& backup, const std::string& address) {
  auto members = raft::bootstrap(1, {address});
  members.level = backup.machine.level();
  const auto& source = backup.head.source;
  // Server ids continue, as after a recovery. A client that knows other servers then takes this one for the
  // remainder of a cluster, not for a server that was bootstrapped by mistake
  // (core/client/cluster_id_check.hpp).
  members.last_id = base::NodeId(std::max<std::uint64_t>(source.members.size(), 2));
  return remains_of(kFirstServer, address,
                    {{raft::Index(source.index), raft::Term(source.term)}, backup.machine.stamp(), members},
                    backup.machine);
}

std::vector<raft::Write> writes_of(const Backup& backup, const Remains& remains, raft::Write refounding,
                                   const Tuning& tuning) {
  CHECK(!backup.pieces.empty());
  std::vector<raft::Write> writes;
  std::vector<raft::SnapshotPart> parts;
  std::uint64_t bytes = 0;
  for (std::size_t i = 0; i + 1 < backup.pieces.size(); ++i) {
    parts.push_back({i, backup.pieces[i], std::nullopt});
    bytes += backup.pieces[i].size();
    if (bytes < tuning.restore_write_bytes) continue;
    writes.emplace_back().parts = std::exchange(parts, {});
    bytes = 0;
  }
  parts.push_back({backup.pieces.size() - 1, backup.pieces.back(),
                   raft::SnapshotMeta{remains.last, remains.stamp, remains.members}});
  refounding.parts = std::move(parts);
  refounding.compact_to = remains.last.index;
  writes.push_back(std::move(refounding));
  return writes;
}

}  // namespace node
