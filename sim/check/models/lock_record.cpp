// The preconditions and effects of each operation on the status record of a name.
#include "sim/check/models/lock_attempt.hpp"

namespace check {

namespace {

bool same_content(const StatusSet& written, const RecordSeen& seen) {
  return written.state == seen.state && written.code == seen.code && written.value == seen.value &&
         written.token == seen.token;
}

}  // namespace

void LockModel::set(Attempt& attempt, const StatusSet& op) const {
  const Operation& operation = attempt.operation();
  if (outcome<StaleToken>(operation)) {
    attempt.ok &= op.token.has_value();
    if (op.token) attempt.need_not_live(*op.token);
    return attempt.done();
  }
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
  for (const auto revision : possible_revisions(attempt.state, op)) {
    attempt.state[2] = revision;
    attempt.done();
  }
}

// A revision that a read has observed can belong only to a write with the observed content.
std::vector<Revision> LockModel::possible_revisions(const LockModel::State& state,
                                                    const StatusSet& op) const {
  auto revisions = revisions_.unknown_after(state[2]);
  std::erase_if(revisions, [&](Revision revision) {
    const auto record = records_seen_.find(revision);
    return record != records_seen_.end() && !same_content(op, record->second);
  });
  return revisions;
}

void LockModel::clear(Attempt& attempt, const StatusClear& op) const {
  const Operation& operation = attempt.operation();
  const auto* cleared = outcome<Cleared>(operation);
  if (const auto* differs = outcome<RevisionDiffers>(operation)) {
    attempt.ok &= op.if_revision && *op.if_revision != differs->actual;
    attempt.need_revision(differs->actual);
  } else if (cleared && !cleared->existed) {
    attempt.need_no_record();
  } else {
    attempt.need_record();
    attempt.ok &= !op.if_revision || *op.if_revision == attempt.state[2];
    attempt.state[3] = 0;
  }
  attempt.done();
}

void LockModel::get(Attempt& attempt) const {
  const Operation& operation = attempt.operation();
  const auto* seen = outcome<StatusSeen>(operation);
  if (!seen) return;
  for (const auto holder : seen->holders) attempt.need_live(holder);
  if (!seen->more) attempt.need_only(seen->holders);
  if (!seen->record) {
    attempt.need_no_record();
    return attempt.done();
  }
  attempt.need_revision(seen->record->revision);
  if (!attempt.ok || attempt.state[3] == 0) return;
  const Operation& writer = *items_[attempt.state[3] - 1].operation;
  attempt.ok &= same_content(check::get<StatusSet>(writer.op), *seen->record);
  attempt.done();
}

}  // namespace check
