// The keys, indexed by expiry and by the session that they end with.
#pragma once

#include <optional>
#include <string>
#include <utility>

#include "core/state/parts/erased_keys.hpp"
#include "core/state/parts/session_table.hpp"
#include "core/state/parts/usage_counter.hpp"

namespace lock {

class KeyStore {
 public:
  using Rows = base::CowMap<std::string, KeyState, 16>;

  const Rows& rows() const { return rows_; }
  const ExpiryQueue& expiries() const { return expiries_; }
  const UsageCounter& usage() const { return usage_; }
  const ErasedKeys& erased() const { return erased_; }
  ErasedKeys& erased() { return erased_; }
  // The size of all keys and values.
  std::uint64_t bytes() const { return bytes_; }
  const KeyState* find(const std::string& key) const;
  // Returns the first key whose scoped name is not before `name`.
  Rows::const_iterator first_from(const std::string& name) const;
  std::optional<std::string> first_bound_to(SessionId id) const;
  // Returns the first condition of the transaction that does not hold.
  std::optional<Conflict> find_conflict(const Transaction& transaction) const;
  Keys read(const GetKeys& query, const Limits& limits, LogTime now) const;

  // Adds the key or replaces it.
  void put(const std::string& key, KeyState state);
  KeyState take(const std::string& key);
  void count_usage(const QuotaScopes& scopes) { usage_ = counted(scopes, usage_); }

  // Returns the scoped names of the first `max` keys in the range that end with a session.
  std::vector<std::string> bound_in(const KeyRange& names, std::size_t max) const;
  // The keys in `selection.copied` stay here as copies, unless they end with a session.
  void export_names(const Selection& selection, const SessionTable& sessions, ExportedState& to);
  // Exports copies of the keys that do not end with a session.
  void copy_range(const KeyRange& names, ExportedState& to) const;
  // Erases up to `max` keys, and returns their number.
  std::size_t erase_range(const KeyRange& names, std::size_t max);
  void import_range(const ExportedState& from, const ClockShift& shift);

  Invalid restore(const std::string& key, KeyState state, const SessionTable& sessions, Validator& validator);
  void digest(Hasher& hasher) const;
  void check(const SessionTable& sessions, Validator& validator) const;
  bool shed(std::size_t& budget);

 private:
  // `sign` is 1 to add the key to the indexes and -1 to remove it.
  void index(const std::string& key, const KeyState& state, int sign);
  UsageCounter counted(const QuotaScopes& scopes, const UsageCounter& earlier) const;

  Rows rows_;
  base::CowMap<std::pair<SessionId, std::string>, bool> by_session_;
  base::CowMap<std::string, bool> bound_;  // the scoped names of the same keys
  ExpiryQueue expiries_;
  UsageCounter usage_;
  ErasedKeys erased_;  // empty below level 3
  std::uint64_t bytes_ = 0;
};

}  // namespace lock

extern template class base::CowMap<std::string, lock::KeyState, 16>;
