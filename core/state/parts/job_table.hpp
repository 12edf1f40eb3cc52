// The scheduled jobs with their histories. A job has no expiry and depends on no other row.
#pragma once

#include <string>

#include "core/state/parts/transfer.hpp"
#include "core/state/parts/usage_counter.hpp"
#include "core/state/parts/validator.hpp"

namespace lock {

struct ClockShift;
struct ExportedState;
class Hasher;

class JobTable {
 public:
  using Rows = base::CowMap<std::string, Job, 8>;

  const Rows& rows() const { return rows_; }
  const UsageCounter& usage() const { return usage_; }
  const Job* find(const std::string& name) const;

  // The job does not exist yet.
  void add(const std::string& name, Job job);
  Job& edit(const std::string& name) { return rows_.edit(name); }
  Job take(const std::string& name);
  void count_usage(const QuotaScopes& scopes) { usage_ = counted(scopes, usage_); }

  void export_names(const Selection& selection, ExportedState& to);
  void import_names(const ExportedState& from, const ClockShift& shift);

  Invalid restore(const std::string& name, Job job, const Validator& validator);
  void digest(Hasher& hasher) const;
  void check(const Validator& validator) const;
  bool shed(std::size_t& budget) { return rows_.shed(budget); }

 private:
  UsageCounter counted(const QuotaScopes& scopes, const UsageCounter& earlier) const;

  Rows rows_;
  UsageCounter usage_;
};

}  // namespace lock

extern template class base::CowMap<std::string, lock::Job, 8>;
