#include <algorithm>

#include "core/base/check.hpp"
#include "core/base/duration.hpp"
#include "core/state/machine.hpp"

namespace lock {
namespace {

constexpr std::size_t kStateBytes = 32;

Expiry expiry_of(const RecordState& record) {
  return {*record.end, Expiry::Kind::record, record.revision.value};
}

}  // namespace

bool is_state(std::string_view state) {
  const auto allowed = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '_' || c == '-';
  };
  return !state.empty() && state.size() <= kStateBytes && std::all_of(state.begin(), state.end(), allowed);
}

bool is_finished(std::string_view state) {
  return state == "done" || state == "failed" || state == "lost";
}

std::optional<Refused> Machine::refuse_status(const SetStatus& request) const {
  if (const auto name = check_name(request.name); !name) return name.failure();
  if (!is_state(request.state)) {
    return refusal(Code::bad_state, kStateBytes);
  }
  if (request.value.size() > limits_.value_bytes) {
    return refusal(Code::record_value_too_long, limits_.value_bytes, request.value.size());
  }
  if (request.ttl < limits_.ttl_min || request.ttl > limits_.record_ttl_max) {
    return refusal(Code::bad_record_ttl, limits_.ttl_min, limits_.record_ttl_max);
  }
  return std::nullopt;
}

// The outcome of a once is its runner's to write.
std::optional<Refused> Machine::refuse_over_once(const std::string& name, const RecordState* record,
                                                 bool clears) const {
  if (record == nullptr || !record->once) return std::nullopt;
  // Nobody runs it, and nobody is in line to: then it has an end.
  const bool rests = level_ > base::kLevelFirst && record->state == "pending" && record->end;
  if (clears && rests) return std::nullopt;
  if (is_finished(record->state)) {
    if (clears) return std::nullopt;
    return refusal(Code::record_of_finished_once, name);
  }
  return refusal(Code::record_of_active_once, name, record->state);
}

// The token before the revision: whoever lost the lock is told that, whatever else has changed meanwhile.
Outcome Machine::set_status(const Caller& caller, const SetStatus& request, Applied& out) {
  if (auto refused = refuse_status(request)) return std::move(*refused);
  const Hold* hold = request.token ? find_hold(request.name, *request.token) : nullptr;
  if (request.token && hold == nullptr) {
    out.events.push_back(StaleTokenRefused{request.name, *request.token, caller.id});
    return StaleToken{};
  }
  if (hold != nullptr && !is_own(hold->by)) return refuse_token(*request.token);
  const RecordState* old = find_record(request.name);
  if (auto refused = refuse_over_once(request.name, old, false)) return std::move(*refused);
  const Revision actual = old == nullptr ? Revision() : old->revision;
  if (request.if_revision && *request.if_revision != actual) return RevisionMismatch{actual};
  if (auto refused = refuse_record_over_quota(request.name, request.value.size())) return std::move(*refused);
  if (!make_room(request.name, old, request.value.size(), out)) return no_room_for_records();
  return StatusSet{put_status(request, caller.session.who, caller.id, out)};
}

Revision Machine::put_status(const SetStatus& request, const base::Bytes& writer, SessionId session,
                             Applied& out) {
  RecordState record;
  if (const RecordState* old = find_record(request.name)) {
    record.attempt = old->attempt;
    record.attempt_token = old->attempt_token;
    record.late = old->late;
  }
  record.state = request.state;
  record.code = request.code;
  record.value = base::Bytes(request.value);
  record.writer = writer;
  record.token = request.token;
  if (request.token && *request.token != record.attempt_token) {
    record.attempt_token = *request.token;
    ++record.attempt;
  }
  record.end = stamp_ + request.ttl;
  return put_record(request.name, std::move(record), session, out);
}

Outcome Machine::clear_status(const Caller& caller, const ClearStatus& request, Applied& out) {
  if (const auto name = check_name(request.name); !name) return name.failure();
  const auto at = records_.find(request.name);
  const RecordState* old = at == records_.end() ? nullptr : &at->second;
  if (auto refused = refuse_over_once(request.name, old, true)) return std::move(*refused);
  const Revision actual = old == nullptr ? Revision() : old->revision;
  if (request.if_revision && *request.if_revision != actual) return RevisionMismatch{actual};
  if (at == records_.end()) return StatusCleared{false};
  drop_record(at, caller.id, caller.session.who, out);
  return StatusCleared{true};
}

Revision Machine::put_record(const std::string& name, RecordState record, SessionId session, Applied& out) {
  auto [at, is_new] = records_.try_emplace(name);
  if (!is_new) {
    index_record(name, at->second, false);
    if (at->second.end) expiries_.remove(expiry_of(at->second));
  }
  last_.revision = Revision(next_of(last_.revision.value));
  record.revision = last_.revision;
  record.written = stamp_;
  record.touched = ++last_.touch;
  if (record.end) expiries_.add(expiry_of(record), name);
  index_record(name, record, true);
  out.events.push_back(
      StatusChanged{name, record.state, record.revision, record.token, session, record.writer, record.code});
  records_.edit(at) = std::move(record);
  return last_.revision;
}

void Machine::drop_record(Records::const_iterator at, SessionId session, const base::Bytes& who,
                          Applied& out) {
  const std::string name = at->first;
  const RecordState& record = at->second;
  if (record.end) expiries_.remove(expiry_of(record));
  index_record(name, record, false);
  out.events.push_back(StatusChanged{name, {}, record.revision, std::nullopt, session, who, std::nullopt});
  records_.erase(at);
}

void Machine::index_record(const std::string& name, const RecordState& record, bool comes) {
  const std::uint64_t bytes = name.size() + record.value.size();
  const auto signed_by = [&](std::uint64_t size) { return comes ? size : std::uint64_t(0) - size; };
  record_bytes_ += signed_by(bytes);
  count(name, &Usage::records, signed_by(1));
  count(name, &Usage::bytes, signed_by(bytes));
  if (!is_finished(record.state)) return;
  if (comes) {
    finished_.try_emplace(record.touched, name);
  } else {
    finished_.erase(record.touched);
  }
}

void Machine::touch(const std::string& name) {
  RecordState& record = records_.edit(name);
  index_record(name, record, false);
  record.touched = ++last_.touch;
  index_record(name, record, true);
}

std::optional<std::vector<std::string>> Machine::room_for(const std::string& name, const RecordState* old,
                                                          std::size_t value_bytes) const {
  std::uint64_t count = records_.size() + keys_.size() + (old == nullptr ? 1 : 0);
  const std::uint64_t bytes_before = record_bytes_ + key_bytes_;
  std::uint64_t bytes = bytes_before + value_bytes + (old == nullptr ? name.size() : 0) -
                        (old == nullptr ? 0 : old->value.size());
  // Only what makes it more is refused: a bound may have been lowered below what is there.
  const bool grows_in_number = old == nullptr;
  const auto fits = [&] {
    return (count <= limits_.records || !grows_in_number) &&
           (bytes <= limits_.record_bytes || bytes <= bytes_before);
  };
  std::vector<std::string> gone;
  if (limits_.evict_lru) {
    for (const auto& [touched, candidate] : finished_) {
      if (fits()) break;
      const LockState* lock = find_lock(candidate);
      if (candidate == name || (lock != nullptr && !lock->holders.empty())) continue;
      --count;
      bytes -= candidate.size() + find_record(candidate)->value.size();
      gone.push_back(candidate);
    }
  }
  if (!fits()) return std::nullopt;
  return gone;
}

bool Machine::make_room(const std::string& name, const RecordState* old, std::size_t value_bytes,
                        Applied& out) {
  const auto gone = room_for(name, old, value_bytes);
  if (!gone) return false;
  for (const auto& one : *gone) drop_record(records_.find(one), SessionId(), {}, out);
  return true;
}

Refused Machine::no_room_for_records() const {
  if (keys_.empty())
    return refusal(Code::records_full, records_.size(), record_bytes_ + key_bytes_, limits_.records,
                   limits_.record_bytes);
  return refusal(Code::records_and_keys_full, records_.size(), keys_.size(), record_bytes_ + key_bytes_,
                 limits_.records, limits_.record_bytes);
}

const RecordState* Machine::find_record(const std::string& name) const {
  const auto at = records_.find(name);
  return at == records_.end() ? nullptr : &at->second;
}

}  // namespace lock
