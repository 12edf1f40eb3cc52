// The keys: transactions, reads, and what ends by itself.
#include <utility>

#include "core/base/check.hpp"
#include "core/base/duration.hpp"
#include "core/base/overload.hpp"
#include "core/base/parse_integer.hpp"
#include "core/state/machine.hpp"

namespace lock {
namespace {

AuditWhat audited(KeyErased::Reason reason) {
  switch (reason) {
    case KeyErased::Reason::erased:
      return AuditWhat::erased;
    case KeyErased::Reason::expired:
      return AuditWhat::expired;
    case KeyErased::Reason::session_ended:
      return AuditWhat::closed;
  }
  CHECK(!"a reason for which keys are erased");
  return AuditWhat::erased;
}

Expiry expiry_of(const KeyState& state) {
  return {*state.end, Expiry::Kind::key, state.revision.value};
}

}  // namespace

const KeyState* Machine::find_key(const std::string& key) const {
  const auto at = keys_.find(key);
  return at == keys_.end() ? nullptr : &at->second;
}

Outcome Machine::transact(const Caller& caller, const Transaction& request, Applied& out) {
  if (auto conflict = find_conflict(request)) return std::move(*conflict);
  Committed committed;
  std::vector<PlannedKey> plan;
  for (const KeyWrite& write : request.writes) {
    if (auto refused = plan_write(write, plan, committed)) return std::move(*refused);
  }
  if (auto refused = refuse_keys(plan)) return std::move(*refused);
  for (PlannedKey& planned : plan) {
    if (planned.state) {
      committed.revision = put_key(*planned.key, std::move(*planned.state), caller, out);
    } else {
      drop_key(keys_.find(*planned.key), KeyErased::Reason::erased, caller.id, caller.session.who, out);
    }
  }
  return committed;
}

// Before anything is said or kept of its keys.
std::optional<Refused> Machine::refuse_transaction(const Transaction& request) const {
  if (const auto status = lock::check(request); !status) return status.failure();
  return std::nullopt;
}

std::optional<Conflict> Machine::find_conflict(const Transaction& request) const {
  for (const KeyRead& read : request.keys) {
    const KeyState* state = find_key(read.key);
    const Revision actual = state == nullptr ? Revision() : state->revision;
    if (actual != read.revision) return Conflict{read.key, actual};
  }
  for (const KeyIs& wanted : request.values) {
    const KeyState* state = find_key(wanted.key);
    if (state == nullptr) return Conflict{wanted.key, Revision()};
    if (wanted.value && *wanted.value != state->value) return Conflict{wanted.key, state->revision};
  }
  for (const RangeRead& read : request.ranges) {
    std::uint64_t count = 0;
    Revision newest;
    for (auto at = keys_.lower_bound(read.range.first);
         count <= read.keys && at != keys_.end() && contains(read.range, at->first); ++at) {
      ++count;
      newest = std::max(newest, at->second.revision);
    }
    if (count != read.keys || newest != read.newest) return Conflict{read.range.first, newest};
  }
  return std::nullopt;
}

std::optional<Refused> Machine::plan_write(const KeyWrite& write, std::vector<PlannedKey>& plan,
                                           Committed& committed) const {
  const std::string& key = key_of(write);
  const KeyState* old = find_key(key);
  if (base::holds_alternative<EraseKey>(write)) {
    if (old == nullptr) return std::nullopt;
    ++committed.erased;
    plan.push_back({&key, std::nullopt});
    return std::nullopt;
  }
  // What somebody believes in whom the recovered log has forgotten.
  if (rest_ && old == nullptr) return resting();
  KeyState state = old == nullptr ? KeyState() : *old;
  ++state.writes;
  if (const auto* add = base::get_if<AddToKey>(&write)) {
    const auto before = old == nullptr ? 0 : base::parse_integer<std::int64_t>(old->value.view());
    std::int64_t sum = 0;
    if (!before || __builtin_add_overflow(*before, add->by, &sum)) {
      return refusal(before ? Code::sum_out_of_range : Code::not_an_integer);
    }
    committed.sums.push_back(sum);
    state.value = base::Bytes(std::to_string(sum));
    plan.push_back({&key, std::move(state)});
    return std::nullopt;
  }
  const auto& put = base::get<PutKey>(write);
  state.value = put.value;
  if (old == nullptr || !put.keeps_end) {
    if (put.ttl && (*put.ttl <= Millis(0) || *put.ttl > kKeyTtlMax)) {
      return refusal(Code::bad_key_ttl, kKeyTtlMax);
    }
    const auto session = sessions_.find(put.session);
    if (put.session && (session == sessions_.end() || !is_own(session->second.by))) {
      return put.session == kSessionOfNoGroup ? refusal(Code::key_session_unknown)
                                              : refusal(Code::key_session_ended, put.session);
    }
    state.end = put.ttl ? std::optional(stamp_ + *put.ttl) : std::nullopt;
    state.session = put.session;
  }
  plan.push_back({&key, std::move(state)});
  return std::nullopt;
}

// Only what makes it more is refused: a bound may have been lowered below what is there.
std::optional<Refused> Machine::refuse_keys(const std::vector<PlannedKey>& plan) const {
  std::uint64_t count = records_.size() + keys_.size(), bytes = record_bytes_ + key_bytes_;
  const auto count_before = count, bytes_before = bytes;
  for (const auto& [key, state] : plan) {
    if (const KeyState* old = find_key(*key)) {
      --count;
      bytes -= key->size() + old->value.size();
    }
    if (state) {
      ++count;
      bytes += key->size() + state->value.size();
    }
  }
  if ((count > limits_.records && count > count_before) ||
      (bytes > limits_.record_bytes && bytes > bytes_before))
    return no_room_for_records();
  return refuse_keys_over_quota(plan);
}

void Machine::count_key(const std::string& key, const KeyState& state, bool comes) {
  const std::uint64_t bytes = key.size() + state.value.size();
  key_bytes_ += comes ? bytes : std::uint64_t(0) - bytes;
  if (!usage_.empty()) {
    const auto name = scoped(key);
    count(name, &Usage::records, comes ? 1 : std::uint64_t(0) - 1);
    count(name, &Usage::bytes, comes ? bytes : std::uint64_t(0) - bytes);
  }
  if (state.end) comes ? expiries_.add(expiry_of(state), key) : expiries_.remove(expiry_of(state));
  if (!state.session) return;
  comes ? void(bound_keys_.try_emplace({state.session, key})) : void(bound_keys_.erase({state.session, key}));
}

Revision Machine::put_key(const std::string& key, KeyState state, const Caller& caller, Applied& out) {
  auto [at, is_new] = keys_.try_emplace(key);
  if (!is_new) count_key(key, at->second, false);
  last_.revision = Revision(next_of(last_.revision.value));
  state.revision = last_.revision;
  if (is_new) state.created = state.revision;
  count_key(key, state, true);
  if (is_new) note_down(scoped(key), AuditWhat::created, Token(state.created.value), caller.session.who, {});
  out.events.push_back(KeyWritten{scoped(key), state.value, state.revision, caller.id, caller.session.who});
  keys_.edit(at) = std::move(state);
  return last_.revision;
}

void Machine::drop_key(KeyStates::const_iterator at, KeyErased::Reason reason, SessionId session,
                       const base::Bytes& who, Applied& out) {
  const std::string key = at->first;
  count_key(key, at->second, false);
  note_down(scoped(key), audited(reason), Token(at->second.created.value), who, {});
  out.events.push_back(KeyErased{scoped(key), reason, at->second.revision, session, who});
  keys_.erase(at);
}

void Machine::forget_key(KeyStates::const_iterator at) {
  count_key(at->first, at->second, false);
  keys_.erase(at);
}

void Machine::expire_key(const std::string& key, Applied& out) {
  auto at = keys_.find(key);
  CHECK(at != keys_.end());
  // Its expiry has been taken out.
  keys_.edit(at).end.reset();
  drop_key(at, KeyErased::Reason::expired, SessionId(), {}, out);
}

void Machine::drop_keys_of(SessionId id, const base::Bytes& who, Applied& out) {
  for (;;) {
    const auto first = bound_keys_.lower_bound({id, {}});
    if (first == bound_keys_.end() || first->first.first != id) return;
    drop_key(keys_.find(first->first.second), KeyErased::Reason::session_ended, id, who, out);
  }
}

Keys Machine::keys(const GetKeys& query, LogTime now) const {
  Keys found;
  std::size_t bytes = 0;
  const std::size_t limit =
      query.limit == 0 ? limits_.listed : std::min<std::size_t>(query.limit, limits_.listed);
  for (auto at = keys_.lower_bound(query.range.first); at != keys_.end() && contains(query.range, at->first);
       ++at) {
    const auto& [key, state] = *at;
    const std::size_t its = key.size() + (query.without_values ? 0 : state.value.size());
    if (found.keys.size() >= limit || (!found.keys.empty() && bytes + its > limits_.listed_bytes)) {
      found.more = true;
      break;
    }
    bytes += its;
    const auto left = state.end ? std::optional(time_between(now, *state.end)) : std::nullopt;
    found.keys.push_back({key, query.without_values ? base::Bytes() : state.value, state.revision,
                          state.created, state.writes, left, state.session});
  }
  return found;
}

void Machine::check_keys() const {
  std::uint64_t bytes = 0;
  std::size_t bound = 0;
  for (const auto& [key, state] : keys_) {
    CHECK(!key.empty() && key.size() <= kKeyBytesMax && state.writes > 0);
    CHECK(state.created && state.created <= state.revision && state.revision <= last_.revision);
    if (state.end) {
      CHECK(*state.end > stamp_);
      const auto at = expiries_.entries().find(expiry_of(state));
      CHECK(at != expiries_.entries().end() && at->second == key);
    }
    if (state.session) {
      ++bound;
      CHECK(sessions_.contains(state.session) && bound_keys_.contains({state.session, key}));
    }
    bytes += key.size() + state.value.size();
  }
  CHECK(bytes == key_bytes_ && bound == bound_keys_.size());
  keys_.check();
  bound_keys_.check();
}

}  // namespace lock
