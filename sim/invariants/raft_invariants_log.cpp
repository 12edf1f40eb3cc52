// What logs hold, and what is committed of them.
#include <algorithm>
#include <utility>

#include "sim/invariants/broken.hpp"
#include "sim/invariants/configurations.hpp"

namespace check {

namespace {

// Returns whether the entry at `index` is the first of its term, and only raises `former` to the baseline.
bool opens_term_with_raise(const raft::Log& log, raft::Index index, const raft::Configuration& former) {
  const auto& entry = log.at(index);
  const auto* raised = base::get_if<raft::Configuration>(&entry.payload);
  return raised && log.term_at(index.previous()) != entry.at.term && is_raise_to_baseline(former, *raised);
}

}  // namespace

// Finds where the log parts from what it was: by log matching, which look_at_entry keeps, below the last
// common position nothing has changed.
void RaftInvariants::look_at_log(base::NodeId id, const raft::Raft& raft, Seen& seen) {
  const raft::Log& log = raft.log();
  if (seen.terms.size() == 0) seen.terms.omit(committed_.omitted());
  const bool compacted = log.snapshot().at.index != seen.snapshot || seen.configurations.empty();
  if (compacted) look_at_snapshot(id, raft, seen);
  auto same = std::min(log.last_index(), raft::Index(seen.terms.size()));
  while (same > seen.snapshot && log.term_at(same) != term_in(seen.terms, same)) same = same.previous();
  const bool cut = same.value < seen.terms.size();
  if (cut && seen.vitals.leads && seen.vitals.term == raft.term()) {
    broken("leader_append_only", server(id) + " is leader in " + in(raft.term()) +
                                     " and changed its own log after " + at(same) + "; the log ended at " +
                                     at(raft::Index(seen.terms.size())) + " (Raft §5.3)");
  }
  if (cut && same < seen.vitals.commit) {
    broken("committed_entry_removed", server(id) + " truncated its log after " + at(same) + "; " +
                                          at(seen.vitals.commit) + " was already committed");
  }
  if (!compacted && !cut && same == log.last_index()) return;
  seen.terms.resize(same.value);
  while (seen.configurations.size() > 1 && seen.configurations.back().first > same)
    seen.configurations.pop_back();
  for (auto index = same.next(); index <= log.last_index(); index = index.next()) {
    look_at_entry(id, log, index, seen);
    look_at_level(id, raft, log.at(index), seen);
    seen.terms.push_back(log.at(index).at.term);
  }
  if (*seen.configurations.back().second != raft.configuration()) {
    broken("configuration_of_the_log", server(id) + " uses configuration [" + describe(raft.configuration()) +
                                           "], but the latest in its log is [" +
                                           describe(*seen.configurations.back().second) + "] (Raft §6)");
  }
}

// What it stands for is committed, so it is the same everywhere; what was there instead is gone.
void RaftInvariants::look_at_snapshot(base::NodeId id, const raft::Raft& raft, Seen& seen) {
  const auto& meta = raft.log().snapshot();
  if (meta.at.index < seen.snapshot) {
    broken("snapshot_falls",
           server(id) + " went from a snapshot at " + at(seen.snapshot) + " back to " + at(meta.at.index));
  }
  const raft::Index omitted(committed_.omitted());
  for (auto index = std::max(seen.snapshot, omitted).next(); index <= meta.at.index; index = index.next()) {
    // A step may commit, apply and compact: look_at_commit says whether it may.
    if (index > committed() && index.value <= seen.terms.size()) continue;
    if (index > committed()) {
      broken("snapshot_beyond_commit", server(id) + " has a snapshot at " + at(meta.at.index) +
                                           ", but the commit point is " + at(committed()));
    }
    const auto term = committed_[index.value - 1].term;
    if (index.value > seen.terms.size()) seen.terms.resize(index.value);
    const auto its = seen.terms[index.value - 1];
    if (its && its != term && index <= seen.vitals.commit) {
      broken("committed_entry_removed", server(id) + " installs a snapshot that conflicts with " +
                                            place({index, its}) + ", which it had committed");
    }
    // What lies behind an entry of another log is of that log.
    if (its && its != term) seen.terms.resize(meta.at.index.value);
    seen.terms[index.value - 1] = term;
  }
  seen.snapshot = meta.at.index;
  auto& configurations = seen.configurations;
  for (const auto& [index, configuration] : configurations) {
    if (index > committed() && index <= meta.at.index) configurations_[index] = configuration;
  }
  std::erase_if(configurations, [&](const auto& one) {
    return one.first <= meta.at.index || one.first.value > seen.terms.size();
  });
  configurations.insert(configurations.begin(),
                        {meta.at.index, std::make_shared<raft::Configuration>(meta.configuration)});
}

void RaftInvariants::look_at_entry(base::NodeId id, const raft::Log& log, raft::Index index, Seen& seen) {
  const raft::Entry& entry = log.at(index);
  const raft::Index before = index.previous();
  const auto previous = log.term_at(before);
  if (entry.at.index != index) {
    broken("log_position", server(id) + " stores " + place(entry.at) + " at " + at(index));
  }
  if (previous && entry.at.term < *previous) {
    broken("log_terms_fall", server(id) + " has " + place(entry.at) + " after an entry of " + in(*previous));
  }
  if (before >= log.first_index() && entry.stamp < log.at(before).stamp) {
    broken("log_clock_falls", server(id) + ": the log clock decreases from " +
                                  std::to_string(log.at(before).stamp.ms) + " ms to " +
                                  std::to_string(entry.stamp.ms) + " ms at " + at(index));
  }
  look_at_configuration(id, log, index, seen);
  const auto [known, fresh] = entries_.try_emplace({index, entry.at.term}, Truth{entry, previous});
  Truth& truth = known->second;
  if (fresh) return;
  if (truth.entry != entry) {
    broken("log_matching", server(id) + " has a different entry at " + place(entry.at) +
                               " than was first seen there (Raft §5.3)");
  }
  if (!truth.previous) truth.previous = previous;
  if (previous && truth.previous != previous) {
    broken("log_matching", server(id) + " has " + place(entry.at) + " after an entry of " + in(*previous) +
                               "; in another log it follows an entry of " + in(*truth.previous) +
                               " (Raft §5.3)");
  }
}

void RaftInvariants::look_at_level(base::NodeId id, const raft::Raft& raft, const raft::Entry& entry,
                                   const Seen& seen) const {
  const auto level = seen.configurations.back().second->level;
  if (!raft.is_leader() || entry.at.term != raft.term() || level >= raft.config().level_min) return;
  broken("below_baseline",
         server(id) + " appends " + place(entry.at) + " at feature level " + std::to_string(level.value));
}

// In force once it is in the log (Raft §6).
void RaftInvariants::look_at_configuration(base::NodeId id, const raft::Log& log, raft::Index index,
                                           Seen& seen) const {
  const raft::Entry& entry = log.at(index);
  const auto* configuration = base::get_if<raft::Configuration>(&entry.payload);
  if (!configuration) return;
  const auto& former = *seen.configurations.back().second;
  // A server that has joined with an empty log knows of nobody before the first entry; by force anything
  // goes.
  if (!former.members.empty() && !forced_.contains(index) && !opens_term_with_raise(log, index, former)) {
    if (const auto why = illegal_step(former, *configuration)) {
      broken("configuration_step", server(id) + " has [" + describe(*configuration) + "] at " +
                                       at(entry.at.index) + " after [" + describe(former) + "]: " + *why);
    }
  }
  seen.configurations.emplace_back(entry.at.index, std::make_shared<raft::Configuration>(*configuration));
}

// No change before the former one has committed, nor before an entry of the leader's own term has (Ongaro
// §4.1 and its erratum). The raise to the baseline is no change of the members.
void RaftInvariants::look_at_changes(base::NodeId id, const raft::Raft& raft, Seen& seen) const {
  const auto& configurations = seen.configurations;
  if (forced_.contains(configurations.back().first)) return;
  if (configurations.size() > 1 && configurations[configurations.size() - 2].first > committed()) {
    const auto& former = *configurations[configurations.size() - 2].second;
    if (opens_term_with_raise(raft.log(), configurations.back().first, former)) return;
    broken("one_change_at_a_time", server(id) + " has a membership change at " +
                                       at(configurations.back().first) + " before the change at " +
                                       at(configurations[configurations.size() - 2].first) + " is committed");
  }
  const auto newest = configurations.back().first;
  if (!raft.is_leader() || newest <= seen.snapshot || term_in(seen.terms, newest) != raft.term()) return;
  const auto start = base::get<raft::Leader>(raft.role()).term_start;
  if (newest <= start || (start <= committed() && start <= raft.commit())) return;
  broken("change_in_a_new_term", server(id) + " changes the membership at " + at(newest) +
                                     " before an entry of its own " + in(raft.term()) + " is committed");
}

// Indexes that were looked at in this run can't have changed since: committed_entry_removed.
void RaftInvariants::look_at_commit(base::NodeId id, const raft::Raft& raft, Seen& seen) {
  const raft::Index omitted(committed_.omitted());
  for (auto index = std::max(seen.commit, omitted).next(); index <= raft.commit(); index = index.next()) {
    const auto term = term_in(seen.terms, index);
    if (index.value > committed_.size()) {
      look_at_quorum(id, index);
      committed_.push_back({term, raft.term()});
      const auto& configurations = seen.configurations;
      for (auto one = configurations.rbegin(); one != configurations.rend() && one->first >= index; ++one) {
        if (one->first == index) configurations_[index] = one->second;
      }
    } else if (committed_[index.value - 1].term != term) {
      broken("state_machine_safety", server(id) + " committed an entry of " + in(term) + " at " + at(index) +
                                         ", but an entry of " + in(committed_[index.value - 1].term) +
                                         " is committed there (Raft §5.4.3)");
    }
    seen.commit = index;
  }
}

std::vector<RaftInvariants::SharedConfiguration> RaftInvariants::may_commit_by(base::NodeId id) const {
  const Seen& seen = seen_.at(id);
  std::vector<SharedConfiguration> all{seen.commits_by};
  bool is_newer = false;
  for (const auto& [index, configuration] : seen.configurations) {
    if (is_newer) all.push_back(configuration);
    is_newer |= configuration == seen.commits_by;
  }
  return all;
}

void RaftInvariants::look_at_quorum(base::NodeId id, raft::Index index) const {
  const auto term = term_in(seen_.at(id).terms, index);
  const auto has = [&](base::NodeId voter) {
    const auto seen = seen_.find(voter);
    return seen != seen_.end() && seen->second.vitals.durable >= index &&
           term_in(seen->second.terms, index) == term;
  };
  const auto in_force = may_commit_by(id);
  for (const auto& configuration : in_force) {
    if (has_quorum(*configuration, has)) return;
  }
  std::string where;
  for (const auto& member : in_force.front()->members) {
    if (has(member.id)) where += (where.empty() ? "" : ", ") + std::to_string(member.id.value);
  }
  broken("durability", server(id) + " considers " + at(index) + " committed, but it is durable only on " +
                           (where.empty() ? "none" : where) + " of [" + describe(*in_force.front()) + "]");
}

}  // namespace check
