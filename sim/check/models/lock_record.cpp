// The preconditions and effects of each operation on the status record of a name.
#include <limits>

#include "sim/check/models/lock_attempt.hpp"

namespace check {

namespace {

bool same_content(const StatusSet& written, const RecordSeen& seen) {
  return written.state == seen.state && written.code == seen.code && written.value == seen.value &&
         written.token == seen.token;
}

// Returns the revision that the record has when the operation has taken effect, or 0 if the reply has none.
Revision revision_in_reply(const Operation& operation) {
  if (const auto* written = outcome<StatusWritten>(operation)) return written->revision;
  if (const auto* differs = outcome<RevisionDiffers>(operation)) return differs->actual;
  const auto* seen = outcome<StatusSeen>(operation);
  return seen && seen->record ? seen->record->revision : 0;
}

}  // namespace

// Collects what limits the revisions of writes with unknown outcomes. Without these limits, a wrong guess
// fails only much later, and the search tries every subset of the unknown operations in between.
void LockModel::learn_writes() {
  std::vector<std::uint32_t> unknown;
  std::set<Revision> read;
  bool has_job = false;
  for (std::uint32_t i = 0; i < items_.size(); ++i) {
    const Operation& operation = *items_[i].operation;
    has_job |= holds_alternative<Once>(operation.op);
    if (holds_alternative<StatusSet>(operation.op) && !operation.ret) unknown.push_back(i);
    const auto revision = items_[i].is_optional() ? 0 : revision_in_reply(operation);
    if (revision == 0) continue;
    if (outcome<StatusSeen>(operation)) read.insert(revision);
    auto& lowest = lowest_revision_from_.try_emplace(operation.start, revision).first->second;
    lowest = std::min(lowest, revision);
  }
  auto lowest = std::numeric_limits<Revision>::max();
  for (auto at = lowest_revision_from_.rbegin(); at != lowest_revision_from_.rend(); ++at)
    lowest = at->second = std::min(lowest, at->second);
  for (const auto& [revision, record] : records_seen_) {
    if (revisions_.is_given(revision)) continue;
    std::vector<std::uint32_t> writers;
    for (const auto item : unknown) {
      const auto& written = check::get<StatusSet>(items_[item].operation->op);
      if (same_content(written, record) || is_lost_form(written, record)) writers.push_back(item);
    }
    for (const auto item : writers) writes_seen_.try_emplace(item, 0);
    const bool may_be_by_servers = has_job || (record.state == "lost" && record.token);
    if (writers.size() == 1 && !may_be_by_servers && read.contains(revision))
      writes_seen_[writers.front()] = revision;
  }
}

bool LockModel::rules_out(const State& before, const State& after, std::uint32_t item) const {
  const Operation& operation = *items_[item].operation;
  const auto* granted = items_[item].indirect ? nullptr : outcome<Granted>(operation);
  if (granted && after[0] != before[0]) return granted->entries() == 1 && granted->token <= after[0];
  if (after[2] == before[2]) return false;
  const auto revision = revision_in_reply(operation);
  return revision != 0 && revision < after[2];
}

void LockModel::set(Attempt& attempt, const StatusSet& op) const {
  const Operation& operation = attempt.operation();
  if (outcome<StaleToken>(operation)) {
    attempt.ok &= op.token.has_value();
    if (op.token) attempt.need_not_live(*op.token);
    return attempt.done();
  }
  // The servers refuse to overwrite the record of a job.
  attempt.need_no_job();
  if (const auto* differs = outcome<RevisionDiffers>(operation)) {
    attempt.ok &= op.if_revision && *op.if_revision != differs->actual;
    attempt.need_revision(differs->actual);
    return attempt.done();
  }
  if (op.token) attempt.need_live(*op.token);
  if (op.if_revision) attempt.need_revision(*op.if_revision);
  attempt.state[3] = attempt.number + 1;
  if (const auto* written = outcome<StatusWritten>(operation)) {
    attempt.ok &= written->revision > attempt.state[2];
    attempt.state[2] = written->revision;
    return attempt.done();
  }
  for (const auto revision : possible_revisions(attempt, op)) {
    attempt.state[2] = revision;
    attempt.done();
  }
}

// A revision that a read has observed can belong only to a write with the observed content.
std::vector<Revision> LockModel::possible_revisions(const Attempt& attempt, const StatusSet& op) const {
  if (!attempt.ok) return {};
  auto revisions = revisions_.unknown_after(attempt.state[2]);
  const auto seen = writes_seen_.find(attempt.number);
  const auto needed = lowest_revision_from_.upper_bound(attempt.now);
  std::erase_if(revisions, [&](Revision revision) {
    if (seen != writes_seen_.end() && seen->second != 0 && seen->second != revision) return true;
    if (needed != lowest_revision_from_.end() && revision > needed->second) return true;
    const auto record = records_seen_.find(revision);
    return record != records_seen_.end() && !same_content(op, record->second);
  });
  return revisions;
}

void LockModel::clear(Attempt& attempt, const StatusClear& op) const {
  const Operation& operation = attempt.operation();
  const auto* cleared = outcome<Cleared>(operation);
  // The servers refuse to clear the record of a running job.
  attempt.need_no_run();
  if (const auto* differs = outcome<RevisionDiffers>(operation)) {
    attempt.ok &= op.if_revision && *op.if_revision != differs->actual;
    attempt.need_revision(differs->actual);
  } else if (cleared && !cleared->existed) {
    attempt.need_no_record();
  } else {
    attempt.need_record();
    attempt.ok &= op.if_revision != Revision{0};
    if (op.if_revision) attempt.need_revision(*op.if_revision);
    attempt.state[3] = 0;
    attempt.job = {};
  }
  attempt.done();
}

void LockModel::get(Attempt& attempt) const {
  const Operation& operation = attempt.operation();
  const auto* seen = outcome<StatusSeen>(operation);
  if (!seen) return;
  if (!seen->record || seen->record->state != "running") attempt.need_no_run();
  for (const auto holder : seen->holders) attempt.need_live(holder);
  if (!seen->more) attempt.need_only(seen->holders);
  if (!seen->record) {
    attempt.need_no_record();
    return attempt.done();
  }
  if (attempt.job.phase != Job::Phase::none) return get_job(attempt, *seen->record);
  attempt.need_revision(seen->record->revision);
  if (!attempt.ok || attempt.state[3] == 0) return;
  const auto& written = check::get<StatusSet>(attempt.record_writer().operation->op);
  const bool is_lost = (attempt.state[3] & kRecordIsLost) != 0;
  attempt.ok &= is_lost ? is_lost_form(written, *seen->record) : same_content(written, *seen->record);
  attempt.done();
}

}  // namespace check
