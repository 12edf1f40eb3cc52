// What disks keep: over restarts, and in snapshots.
#include <algorithm>
#include <utility>

#include "core/base/fnv1a.hpp"
#include "sim/invariants/broken.hpp"
#include "sim/invariants/configurations.hpp"
#include "sim/invariants/state_comparison.hpp"

namespace check {

namespace {

// FNV-1a, over the pieces as one.
std::uint64_t digest_of(const std::vector<base::Bytes>& pieces) {
  auto digest = base::kFnvOffsetBasis<std::uint64_t>;
  for (const auto& piece : pieces) digest = base::fnv1a(piece.view(), digest);
  return digest;
}

}  // namespace

void RaftInvariants::look_at_disk(base::NodeId id, const raft::Raft& raft) const {
  const auto promised = promised_terms_.find(id);
  if (promised != promised_terms_.end() && raft.term() < promised->second) {
    broken("term_forgotten", server(id) + " restarted in " + in(raft.term()) + " after sending messages in " +
                                 in(promised->second));
  }
  const auto vote = votes_.find({id, raft.term()});
  if (vote != votes_.end() && raft.vote() != vote->second) {
    broken("vote_forgotten",
           server(id) + " restarted in " + in(raft.term()) + " without its vote for " + server(vote->second));
  }
  const auto before = seen_.find(id);
  if (before == seen_.end()) return;
  const auto& seen = before->second;
  for (auto index = seen.vitals.durable; index; index = index.previous()) {
    // What its snapshot stands for is there; look_at_snapshot says whether it is the same.
    if (index <= raft.log().snapshot().at.index) return;
    if (raft.log().term_at(index) == term_in(seen.terms, index)) continue;
    broken("durable_entry_lost", server(id) + " restarted without " +
                                     place({index, term_in(seen.terms, index)}) +
                                     ", which was durable on its disk");
  }
}

std::optional<Violation> RaftInvariants::snapshot_kept(base::NodeId id, const raft::Recovered& disk) {
  return judge(id, [&] {
    look_at_meta(id, disk.snapshot);
    const auto index = disk.snapshot.at.index;
    const auto [known, fresh] = snapshots_.try_emplace(index, digest_of(disk.pieces));
    if (!fresh && known->second != digest_of(disk.pieces)) {
      broken("snapshot_bytes", server(id) + " has different bytes for the snapshot at " + at(index) +
                                   " than the first server that took it");
    }
    if (fresh) look_at_state(id, disk);
  });
}

// Its position, its stamp and its configuration are those of the committed log.
void RaftInvariants::look_at_meta(base::NodeId id, const raft::SnapshotMeta& meta) const {
  const auto index = meta.at.index;
  if (!index) return;
  if (index > committed()) {
    broken("snapshot_beyond_commit",
           server(id) + " has a snapshot at " + at(index) + ", but the commit point is " + at(committed()));
  }
  if (meta.at.term != committed_[index.value - 1].term) {
    broken("snapshot_position", server(id) + " has a snapshot at " + place(meta.at) +
                                    ", but the committed entry is " +
                                    place({index, committed_[index.value - 1].term}));
  }
  const auto truth = entries_.find({index, meta.at.term});
  if (truth != entries_.end() && truth->second.entry.stamp != meta.stamp) {
    broken("snapshot_position",
           server(id) + " has a snapshot at " + place(meta.at) + " with the wrong log time");
  }
  const auto* configuration = configuration_as_of(index);
  if (configuration && *configuration != meta.configuration) {
    broken("snapshot_configuration",
           server(id) + " has a snapshot at " + at(index) + " with [" + describe(meta.configuration) +
               "], but the configuration at that index is [" + describe(*configuration) + "]");
  }
}

const raft::Configuration* RaftInvariants::configuration_as_of(raft::Index index) const {
  const auto after = configurations_.upper_bound(index);
  return after == configurations_.begin() ? nullptr : std::prev(after)->second.get();
}

// What a server would start from: the same state that others had there, and nothing in it that is over.
void RaftInvariants::look_at_state(base::NodeId id, const raft::Recovered& disk) const {
  const auto index = disk.snapshot.at.index;
  const auto found = node::recovered(disk, lock::Limits());
  if (!found.ok()) broken("snapshot_bytes", server(id) + " cannot read its own snapshot: " + found.error());
  const auto& machine = found->machine;
  machine.check();
  const auto expiry = machine.next_expiry();
  if (expiry && *expiry <= disk.snapshot.stamp) {
    broken("snapshot_expired",
           server(id) + " has a snapshot at " + at(index) + " that contains expired state");
  }
  const auto known = digests_.find(index);
  if (known != digests_.end() && known->second != replica_digest(machine)) {
    broken("state_divergence", server(id) + " has a snapshot with a different state at " + at(index) +
                                   " than the first server that applied it");
  }
}

void RaftInvariants::refounded(const raft::SnapshotMeta& first) {
  *this = RaftInvariants();
  begin_behind(first);
  forced_.insert(first.at.index.next());
}

void RaftInvariants::begin_behind(const raft::SnapshotMeta& beginning) {
  committed_ = {};
  committed_.omit(beginning.at.index.value - 1);
  committed_.resize(committed_.omitted());
  committed_.push_back({beginning.at.term, beginning.at.term});
  configurations_[beginning.at.index] = std::make_shared<raft::Configuration>(beginning.configuration);
}

}  // namespace check
