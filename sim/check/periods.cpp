#include "sim/check/periods.hpp"

#include <algorithm>
#include <map>
#include <vector>

#include "sim/check/models/callers.hpp"

namespace check {

namespace {

using ClaimKind = Once::Claim::Kind;

constexpr std::int64_t kWindow = 100;
constexpr std::int64_t kToleranceMinMs = 60'000;

struct JobCall {
  const Operation* operation;
  const Once* once;
  const Run* run;                     // null unless it was granted one
  const Operation* finish = nullptr;  // of that run

  std::int64_t period() const { return once->period->begins; }
  std::int64_t length() const { return once->claim->period_ends - period(); }
  bool is(ClaimKind kind) const { return once->claim && once->claim->kind == kind; }
  // A caller without a claim may run for a later period that is pending.
  bool may_have_run(std::int64_t begins) const {
    if (operation->ret && !run) return false;
    return once->claim ? once->claim->earliest <= begins && begins <= period()
                       : period() <= begins && begins <= once->period->latest;
  }
  bool has_stored_result() const {
    const auto* finished = finish ? outcome<Finished>(*finish) : nullptr;
    return finished && finished->state != "pending";
  }
};

class PeriodCheck {
 public:
  PeriodCheck(const History& history, const std::string& name, std::int64_t epoch_ms)
      : name_(name), epoch_ms_(epoch_ms) {
    std::map<Token, const Operation*> finishes;
    for (const auto& operation : history) {
      if (operation.key != name) continue;
      const auto* once = get_if<Once>(&operation.op);
      if (once && once->period) calls_.push_back({&operation, once, outcome<Run>(operation)});
      const auto* finish = get_if<OnceFinish>(&operation.op);
      if (finish && !outcome<StaleToken>(operation)) finishes.emplace(finish->token, &operation);
    }
    for (auto& call : calls_) {
      if (call.run && finishes.contains(call.run->token)) call.finish = finishes.at(call.run->token);
      if (!call.once->claim || !call.run) continue;
      first_token_ = std::min(first_token_.value_or(call.run->token), call.run->token);
      if (is_on_time(call) && !call.is(ClaimKind::again))
        first_period_ = std::min(first_period_, call.period());
      has_one_length_ = has_one_length_ && call.length() == length_.value_or(call.length());
      length_ = call.length();
    }
  }

  std::optional<NotLinearizable> run() const {
    for (const auto& call : calls_) {
      if (!call.once->claim || call.is(ClaimKind::again)) continue;
      const bool has_outcome = outcome<JobOutcome>(*call.operation) != nullptr;
      auto found = call.run ? find_repetition(call) : has_outcome ? find_early_result(call) : std::nullopt;
      if (!found && call.is(ClaimKind::catch_up) && (call.run || has_outcome)) found = find_lost_period(call);
      if (found) return found;
    }
    return std::nullopt;
  }

 private:
  std::int64_t wall_of(std::int64_t time) const { return epoch_ms_ + time / 1'000'000; }
  bool is_on_time(const JobCall& call) const {
    const auto since_begin = wall_of(call.operation->start) - call.period();
    return since_begin >= -call.length() / 10 && since_begin < call.length();
  }
  NotLinearizable violation(History operations, const JobCall& call, const std::string& what) const {
    return counterexample(std::move(operations), name_ + ": " + client_of(*call.operation) + " " + what);
  }

  bool has_run_its_own_period(const JobCall& call) const {
    return call.once->claim || std::ranges::none_of(calls_, [&](const JobCall& other) {
             return other.period() > call.period() && call.may_have_run(other.period()) &&
                    other.operation->start <= *call.operation->end;
           });
  }

  // A job that has run only below level 3 knows just its last period, so the check begins with the first
  // claim.
  std::optional<NotLinearizable> find_repetition(const JobCall& call) const {
    for (const auto& earlier : calls_) {
      if (earlier.period() != call.period() || !earlier.has_stored_result()) continue;
      const bool was_early = call.period() - wall_of(earlier.operation->start) > kToleranceMinMs;
      if (was_early || earlier.run->token >= call.run->token || earlier.run->token < first_token_ ||
          !has_run_its_own_period(earlier))
        continue;
      return violation({*earlier.operation, *earlier.finish, *call.operation}, call,
                       "ran the period " + std::to_string(call.period()) + " again after its result");
    }
    return std::nullopt;
  }

  std::optional<NotLinearizable> find_early_result(const JobCall& call) const {
    const auto is_plausible = [&](const JobCall& runner) {
      const auto ran_by = std::min(runner.operation->end.value_or(kNever), *call.operation->end);
      return runner.may_have_run(call.period()) && runner.operation->start <= ran_by &&
             call.period() - wall_of(ran_by) <= call.length() + kToleranceMinMs;
    };
    if (!is_on_time(call) || std::ranges::any_of(calls_, is_plausible)) return std::nullopt;
    return violation(
        {*call.operation}, call,
        "got a result for the period " + std::to_string(call.period()) + ", which nobody has run in time");
  }

  // A run whose grant was not seen may have used an attempt.
  bool may_have_result(std::int64_t begins, const JobCall& by) const {
    std::uint64_t known = 0, unknown = 0;
    for (const auto& call : calls_) {
      if (!call.may_have_run(begins) || call.operation->start > *by.operation->end) continue;
      if (call.finish && call.finish->start <= *by.operation->end &&
          (!call.finish->ret || call.has_stored_result()))
        return true;
      if (call.run) known = std::max(known, call.run->attempt);
      if (!call.run) ++unknown;
    }
    return known + unknown >= by.once->attempts;
  }

  // The history has only the periods that somebody has requested, so the others follow from a fixed length.
  std::optional<NotLinearizable> find_lost_period(const JobCall& call) const {
    if (!has_one_length_ || call.length() != length_ || call.length() <= 0) return std::nullopt;
    // The window ends at the caller's current period, which is at most `latest`.
    const auto from = std::max(first_period_, call.once->period->latest - kWindow * call.length());
    for (auto begins = call.period() - call.length(); begins >= from; begins -= call.length()) {
      if (may_have_result(begins, call)) continue;
      return violation({*call.operation}, call,
                       "caught up to the period " + std::to_string(call.period()) + ", but the period " +
                           std::to_string(begins) + " has no result");
    }
    return std::nullopt;
  }

  std::string name_;
  std::int64_t epoch_ms_;
  std::vector<JobCall> calls_;
  std::optional<Token> first_token_;    // of a claim
  std::int64_t first_period_ = kNever;  // that a claim has run on time
  std::optional<std::int64_t> length_;
  bool has_one_length_ = true;
};

}  // namespace

std::optional<NotLinearizable> check_periods(const History& history, const std::string& name,
                                             std::int64_t epoch_ms) {
  return PeriodCheck(history, name, epoch_ms).run();
}

}  // namespace check
