#include "core/state/parts/key_store.hpp"

#include <algorithm>

#include "core/state/types/hasher.hpp"

namespace lock {
namespace {

Expiry expiry_of(const KeyState& state) {
  return {*state.end, Expiry::Kind::key, state.revision.value};
}

Invalid validate_key(const std::string& key, const KeyState& state, const SessionTable& sessions,
                     Validator& validator) {
  if (key.empty() || key.size() > kKeyBytesMax || state.value.size() > validator.widest.value_bytes)
    return "a key or its value is too long";
  if (!state.created || state.created > state.revision || !validator.was_issued(state.revision) ||
      state.writes == 0 || !validator.revisions.insert(state.revision.value))
    return "a key has an invalid revision";
  if (!validator.is_deadline(state.end, kKeyTtlMax)) return "a key's expiry is out of range";
  return state.session && sessions.find(state.session) == nullptr ? "a key's session is missing" : nullptr;
}

}  // namespace

const KeyState* KeyStore::find(const std::string& key) const {
  const auto at = rows_.find(key);
  return at == rows_.end() ? nullptr : &at->second;
}

KeyStore::Rows::const_iterator KeyStore::first_from(const std::string& name) const {
  if (name <= kKeyScope) return rows_.begin();
  return is_scoped(name) ? rows_.lower_bound(name.substr(kKeyScope.size())) : rows_.end();
}

std::optional<std::string> KeyStore::first_bound_to(SessionId id) const {
  const auto at = by_session_.lower_bound({id, {}});
  if (at == by_session_.end() || at->first.first != id) return std::nullopt;
  return at->first.second;
}

std::optional<Conflict> KeyStore::find_conflict(const Transaction& transaction) const {
  for (const KeyRead& read : transaction.keys) {
    const KeyState* state = find(read.key);
    const Revision actual = state == nullptr ? Revision() : state->revision;
    if (actual != read.revision || (read.absent_since && erased_.may_have(read.key, *read.absent_since)))
      return Conflict{read.key, actual};
  }
  for (const KeyIs& wanted : transaction.values) {
    const KeyState* state = find(wanted.key);
    if (state == nullptr) return Conflict{wanted.key, Revision()};
    if (wanted.value && *wanted.value != state->value) return Conflict{wanted.key, state->revision};
  }
  for (const RangeRead& read : transaction.ranges) {
    std::uint64_t count = 0;
    Revision newest;
    for (auto at = rows_.lower_bound(read.range.first);
         count <= read.keys && at != rows_.end() && contains(read.range, at->first); ++at) {
      ++count;
      newest = std::max(newest, at->second.revision);
    }
    if (count != read.keys || newest != read.newest) return Conflict{read.range.first, newest};
  }
  return std::nullopt;
}

Keys KeyStore::read(const GetKeys& query, const Limits& limits, LogTime now) const {
  Keys found;
  std::size_t bytes = 0;
  const std::size_t limit =
      query.limit == 0 ? limits.listed : std::min<std::size_t>(query.limit, limits.listed);
  for (auto at = rows_.lower_bound(query.range.first); at != rows_.end() && contains(query.range, at->first);
       ++at) {
    const auto& [key, state] = *at;
    bytes += key.size() + (query.without_values ? 0 : state.value.size());
    if (found.keys.size() >= limit || (!found.keys.empty() && bytes > limits.listed_bytes)) {
      found.more = true;
      break;
    }
    const auto left = state.end ? std::optional(time_between(now, *state.end)) : std::nullopt;
    found.keys.push_back({key, query.without_values ? base::Bytes() : state.value, state.revision,
                          state.created, state.writes, left, state.session});
  }
  return found;
}

void KeyStore::index(const std::string& key, const KeyState& state, int sign) {
  const auto bytes = sign * static_cast<std::int64_t>(key.size() + state.value.size());
  bytes_ += static_cast<std::uint64_t>(bytes);
  if (usage_.has_quotas()) {
    const auto name = scoped(key);
    usage_.add(name, &Usage::records, sign);
    usage_.add(name, &Usage::bytes, bytes);
  }
  if (sign > 0) {
    if (state.end) expiries_.add(expiry_of(state), base::Bytes(key));
    if (!state.session) return;
    by_session_.try_emplace({state.session, key});
    bound_.try_emplace(scoped(key));
  } else {
    if (state.end) expiries_.remove(expiry_of(state));
    if (!state.session) return;
    by_session_.erase({state.session, key});
    bound_.erase(scoped(key));
  }
}

void KeyStore::put(const std::string& key, KeyState state) {
  auto [at, is_new] = rows_.try_emplace(key);
  if (!is_new) index(key, at->second, -1);
  index(key, state, 1);
  rows_.edit(at) = std::move(state);
}

KeyState KeyStore::take(const std::string& key) {
  KeyState state = std::move(rows_.edit(key));
  index(key, state, -1);
  rows_.erase(key);
  return state;
}

UsageCounter KeyStore::counted(const QuotaScopes& scopes, const UsageCounter& earlier) const {
  UsageCounter counter(scopes, earlier);
  counter.add_rows(earlier, rows_, kKeyScope,
                   [](Usage& usage, const std::string& key, const KeyState& state) {
                     ++usage.records;
                     usage.bytes += key.size() + state.value.size();
                   });
  return counter;
}

std::vector<std::string> KeyStore::bound_in(const KeyRange& names, std::size_t max) const {
  std::vector<std::string> bound;
  for (auto at = bound_.lower_bound(names.first);
       bound.size() < max && at != bound_.end() && contains(names, at->first); ++at)
    bound.push_back(at->first);
  return bound;
}

void KeyStore::export_names(const Selection& selection, const SessionTable& sessions, ExportedState& to) {
  auto ranges = gaps(selection.range, selection.copied);
  if (!selection.copied.empty()) {
    for (const auto& name : bound_in(selection.range, bound_.size())) ranges.push_back(only(name));
  }
  for (const KeyRange& names : ranges) {
    for (auto at = first_from(names.first); at != rows_.end() && contains(names, scoped(at->first));
         at = first_from(names.first)) {
      const std::string key = at->first;
      if (at->second.session) sessions.export_session(at->second.session, true, to);
      to.keys.emplace(key, take(key));
    }
  }
}

void KeyStore::copy_range(const KeyRange& names, ExportedState& to) const {
  for (auto at = first_from(names.first); at != rows_.end() && contains(names, scoped(at->first)); ++at) {
    if (!at->second.session) to.keys.emplace(*at);
  }
}

std::size_t KeyStore::erase_range(const KeyRange& names, std::size_t max) {
  std::size_t erased = 0;
  for (; erased < max; ++erased) {
    const auto at = first_from(names.first);
    if (at == rows_.end() || !contains(names, scoped(at->first))) break;
    take(std::string(at->first));
  }
  return erased;
}

// At level 2 a transaction could write a key in a group that did not own it, so both groups may have it. The
// later write has the higher revision, because each step of a move carries the counter.
void KeyStore::import_range(const ExportedState& from, const ClockShift& shift) {
  for (const auto& [key, exported] : from.keys) {
    const KeyState* known = find(key);
    if (known != nullptr && known->revision > exported.revision) continue;
    KeyState state = exported;
    shift(state.end);
    put(key, std::move(state));
  }
}

Invalid KeyStore::restore(const std::string& key, KeyState state, const SessionTable& sessions,
                          Validator& validator) {
  if (const Invalid invalid = validate_key(key, state, sessions, validator)) return invalid;
  put(key, std::move(state));
  return nullptr;
}

void KeyStore::digest(Hasher& hasher) const {
  // The digest of level 1 has no place for keys.
  if (!rows_.empty()) hasher(rows_);
  for (const auto& [revision, hash] : erased_.rows()) hasher(revision, hash);
}

void KeyStore::check(const SessionTable& sessions, Validator& validator) const {
  std::uint64_t bytes = 0, bound = 0, expiring = 0;
  for (const auto& [key, state] : rows_) {
    check_valid(validate_key(key, state, sessions, validator));
    if (state.end) CHECK(expiries_.entries().at(expiry_of(state)).view() == key);
    if (state.session) CHECK(by_session_.contains({state.session, key}) && bound_.contains(scoped(key)));
    bytes += key.size() + state.value.size();
    bound += state.session ? 1 : 0;
    expiring += state.end ? 1 : 0;
  }
  CHECK(bytes == bytes_ && bound == by_session_.size() && bound == bound_.size() &&
        expiring == expiries_.entries().size());
  CHECK(usage_ == counted(usage_.scopes(), {}));
  rows_.check();
  by_session_.check();
  expiries_.entries().check();
}

bool KeyStore::shed(std::size_t& budget) {
  return rows_.shed(budget) && by_session_.shed(budget) && bound_.shed(budget) && expiries_.shed(budget);
}

}  // namespace lock
