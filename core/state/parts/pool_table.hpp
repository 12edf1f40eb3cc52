// The members of all pools, indexed by pool. LockTable has the requests that wait for a pool.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/state/parts/transfer.hpp"
#include "core/state/parts/usage_counter.hpp"
#include "core/state/parts/validator.hpp"

namespace lock {

struct ExportedState;
class Hasher;

std::optional<Refused> refuse_labels(const Labels& labels, const Tuning& tuning);
// Returns what a member counts against a quota of bytes.
std::size_t size_of(const std::string& name, const PoolMember& member);

class PoolTable {
 public:
  using Rows = base::CowMap<std::string, PoolMember, 16>;
  using Pools = base::CowMap<std::string, std::vector<std::string>>;

  const Rows& rows() const { return rows_; }
  // The sorted members of each pool.
  const Pools& pools() const { return pools_; }
  const UsageCounter& usage() const { return usage_; }
  const PoolMember* find(const std::string& name) const;
  // The result is empty if there is no such pool, and is valid until the table changes.
  const std::vector<std::string>& members_of(const std::string& pool) const;

  // Adds the member or replaces it.
  void put(const std::string& name, PoolMember member);
  PoolMember take(const std::string& name);
  void count_grant(const std::string& name, Token token);
  void count_usage(const QuotaScopes& scopes) { usage_ = counted(scopes, usage_); }

  void export_names(const Selection& selection, ExportedState& to);
  void import_names(const ExportedState& from);

  Invalid restore(const std::string& name, PoolMember member, const Validator& validator);
  void digest(Hasher& hasher) const;
  void check(const Validator& validator) const;
  bool shed(std::size_t& budget) { return rows_.shed(budget) && pools_.shed(budget); }

 private:
  UsageCounter counted(const QuotaScopes& scopes, const UsageCounter& earlier) const;

  Rows rows_;
  Pools pools_;
  UsageCounter usage_;
};

}  // namespace lock

extern template class base::CowMap<std::string, lock::PoolMember, 16>;
extern template class base::CowMap<std::string, std::vector<std::string>>;
