#include "sim/check/periods.hpp"

#include <algorithm>
#include <limits>
#include <map>
#include <vector>

#include "sim/check/models/callers.hpp"
#include "sim/check/models/job.hpp"

namespace check {

namespace {

using ClaimKind = Once::Claim::Kind;

// A job compares the clocks of its last five machines, and each may have called in three periods.
constexpr std::size_t kRecentCalls = 15;
constexpr std::int64_t kWindow = 100;
constexpr std::int64_t kToleranceMinMs = 60'000;
// `Period::latest` is at most this far ahead of its caller's clock.
constexpr std::int64_t kLatestLeadMaxMs = 600'000;

// A file may have any numbers, so the result saturates.
std::int64_t difference(std::int64_t later, std::int64_t earlier) {
  std::int64_t result = 0;
  return __builtin_sub_overflow(later, earlier, &result) ? kNever : result;
}

struct JobCall {
  const Operation* operation;
  const Once* once;
  const Run* run;                     // null unless it was granted one
  const Operation* finish = nullptr;  // of that run

  std::int64_t period() const { return once->period->begins; }
  std::int64_t length() const { return difference(once->claim->period_ends, period()); }
  // Returns the earliest time that the caller's clock may have shown.
  std::int64_t wall_at_least() const {
    if (once->claim && once->claim->called_at != 0) return once->claim->called_at;
    return difference(once->period->latest, period()) > kLatestLeadMaxMs && once->period->latest > period()
               ? once->period->latest - kLatestLeadMaxMs
               : period();
  }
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
  // `operations` are all those of one name.
  PeriodCheck(const std::vector<const Operation*>& operations, std::optional<std::int64_t> epoch_ms)
      : epoch_ms_(epoch_ms) {
    std::map<Token, const Operation*> finishes;
    for (const Operation* operation : operations) {
      const auto* once = get_if<Once>(&operation->op);
      if (once && once->period) calls_.push_back({operation, once, outcome<Run>(*operation)});
      if (once) shortest_keep_ms_ = std::min(shortest_keep_ms_, once->claim ? once->keep_ms : 0);
      const auto* finish = get_if<OnceFinish>(&operation->op);
      if (finish && !outcome<StaleToken>(*operation)) finishes.emplace(finish->token, operation);
      if (holds_alternative<StatusClear>(operation->op) && (!operation->ret || outcome<Cleared>(*operation)))
        clears_.push_back(operation);
    }
    for (const Operation* operation : operations) {
      const auto* granted = outcome<Granted>(*operation);
      if (granted == nullptr) continue;
      if (const auto report = finishes.find(granted->token); report != finishes.end())
        reports_.push_back(report->second);
      // The program `scheduled` reports no runs, so the simulator needs no such exception.
      if (!epoch_ms && (is_from_older_lockctl(*operation) || !is_from_lockctl(*operation)))
        unreported_.push_back(operation);
    }
    std::ranges::stable_sort(calls_, {}, [](const JobCall& call) { return call.operation->start; });
    for (auto& call : calls_) {
      if (call.run && finishes.contains(call.run->token)) call.finish = finishes.at(call.run->token);
      if (call.finish)
        (call.once->claim ? finished_[call.period()] : finished_without_claim_).push_back(&call);
      if (call.once->claim && outcome<JobOutcome>(*call.operation)) {
        auto& first = first_outcomes_.try_emplace(call.period(), &call).first->second;
        if (*call.operation->end < *first->operation->end) first = &call;
      }
      if (!call.once->claim || !call.run) continue;
      first_token_ = std::min(first_token_.value_or(call.run->token), call.run->token);
      has_one_length_ = has_one_length_ && call.length() == length_.value_or(call.length());
      length_ = call.length();
    }
  }

  std::optional<NotLinearizable> run() const {
    for (const auto& call : calls_) {
      if (auto found = call.once->claim ? find_wrong_attempt(call) : std::nullopt) return found;
      if (!call.once->claim || call.is(ClaimKind::again)) continue;
      const bool has_outcome = outcome<JobOutcome>(*call.operation) != nullptr;
      if (!call.run && !has_outcome) continue;
      auto found = call.run ? find_repetition(call) : find_unfounded_result(call);
      if (!found && has_outcome) found = find_other_input(call);
      if (!found && epoch_ms_ && has_outcome) found = find_early_result(call);
      if (!found && epoch_ms_ && call.is(ClaimKind::catch_up)) found = find_lost_period(call);
      if (found) return found;
    }
    return std::nullopt;
  }

 private:
  std::int64_t wall_of(std::int64_t time) const { return *epoch_ms_ + time / 1'000'000; }
  bool is_on_time(const JobCall& call) const {
    const auto since_begin = wall_of(call.operation->start) - call.period();
    return since_begin >= -call.length() / 10 && since_begin < call.length();
  }
  static NotLinearizable violation(History operations, const JobCall& call, const std::string& what) {
    return counterexample(std::move(operations),
                          call.operation->key + ": " + client_of(*call.operation) + " " + what);
  }

  bool has_run_its_own_period(const JobCall& call) const {
    return call.once->claim || std::ranges::none_of(calls_, [&](const JobCall& other) {
             return other.period() > call.period() && call.may_have_run(other.period()) &&
                    other.operation->start <= *call.operation->end;
           });
  }

  // Returns the runs that may have been for the period, and that have a finish.
  std::vector<const JobCall*> finished_runs(std::int64_t begins) const {
    const auto claimed = finished_.find(begins);
    auto runs = claimed == finished_.end() ? std::vector<const JobCall*>() : claimed->second;
    for (const auto* run : finished_without_claim_) {
      if (run->may_have_run(begins)) runs.push_back(run);
    }
    return runs;
  }

  // Without the true time, a run may be early if a recent caller of an earlier period may have had a clock
  // that was slower by half a period. The period of a rerun says nothing about its caller's clock.
  bool may_be_early(const JobCall& run, const JobCall& repetition) const {
    if (epoch_ms_) return run.period() - wall_of(run.operation->start) > kToleranceMinMs;
    const auto tolerance = std::max(repetition.length() / 2, kToleranceMinMs);
    std::size_t recent = 0;
    for (auto other = calls_.rbegin(); other != calls_.rend() && recent < kRecentCalls; ++other) {
      const Operation& call = *other->operation;
      if (other->period() >= run.period() || other->is(ClaimKind::again) ||
          call.start > *repetition.operation->end)
        continue;
      const auto elapsed_ms = run.operation->start / 1'000'000 - call.end.value_or(call.start) / 1'000'000;
      if (elapsed_ms + tolerance < difference(run.period(), other->wall_at_least())) return true;
      if (call.start < run.operation->start) ++recent;
    }
    return false;
  }

  bool may_be_cleared(const JobCall& run, const JobCall& repetition) const {
    return std::ranges::any_of(clears_, [&](const Operation* clear) {
      return clear->start <= *repetition.operation->end && clear->end.value_or(kNever) >= run.finish->start;
    });
  }

  // Returns the reply that shows the result of the run to have been stored before the repetition, or nullptr.
  const Operation* proof_of_result(const JobCall& run, const JobCall& repetition) const {
    if (run.has_stored_result()) return run.finish;
    const auto first = first_outcomes_.find(run.period());
    if (first == first_outcomes_.end()) return nullptr;
    const Operation* reply = first->second->operation;
    const bool is_between = *reply->end < repetition.operation->start && *reply->end >= run.finish->start;
    return is_between && outcome<JobOutcome>(*reply)->state != "lost" ? reply : nullptr;
  }

  // A job that has run only below level 3 knows just its last period, so the check begins with the first
  // claim.
  std::optional<NotLinearizable> find_repetition(const JobCall& call) const {
    for (const auto* earlier : finished_runs(call.period())) {
      const auto token = earlier->run->token;
      if (earlier->period() != call.period() || token >= call.run->token || token < first_token_) continue;
      const auto& claim = earlier->once->claim;
      const auto* proof = proof_of_result(*earlier, call);
      if (!proof || (claim && claim->period_ends != call.once->claim->period_ends) ||
          may_be_cleared(*earlier, call) || may_be_early(*earlier, call) || !has_run_its_own_period(*earlier))
        continue;
      return violation({*earlier->operation, *proof, *call.operation}, call,
                       "ran the period " + std::to_string(call.period()) + " again after its result");
    }
    return std::nullopt;
  }

  // Returns the reply to a finish that contradicts the run's exit code or options, or an empty string.
  static std::string wrong_state_of(const JobCall& call) {
    const auto* finished = call.finish ? outcome<Finished>(*call.finish) : nullptr;
    if (!finished) return "";
    const bool has_failed = get<OnceFinish>(call.finish->op).code != 0;
    const bool is_retried = has_failed && !call.once->replay && call.run->attempt < call.once->attempts;
    const bool fits =
        finished->state == "pending" ? is_retried : finished->state == (has_failed ? "failed" : "done");
    return fits ? "" : finished->state;
  }

  // Only a run that has reported its failure has certainly used an attempt.
  std::optional<NotLinearizable> find_wrong_attempt(const JobCall& call) const {
    const auto period = std::to_string(call.period());
    if (call.is(ClaimKind::again) && outcome<JobOutcome>(*call.operation))
      return violation({*call.operation}, call,
                       "got a result instead of running the period " + period + " again");
    if (!call.run) return std::nullopt;
    if (call.run->attempt > call.once->attempts)
      return violation({*call.operation}, call,
                       "got more attempts for the period " + period + " than it allows");
    if (const auto state = wrong_state_of(call); !state.empty())
      return violation({*call.operation, *call.finish}, call, "was told that its run is " + state);
    if (call.is(ClaimKind::again)) return std::nullopt;
    for (const auto* earlier : finished_runs(call.period())) {
      if (!earlier->once->claim || earlier->is(ClaimKind::again) || earlier->length() != call.length() ||
          !outcome<Finished>(*earlier->finish) || earlier->run->token >= call.run->token ||
          call.run->attempt >= std::min(earlier->run->attempt + 1, call.once->attempts) ||
          earlier->has_stored_result() || may_be_cleared(*earlier, call) || may_be_early(*earlier, call))
        continue;
      return violation({*earlier->operation, *earlier->finish, *call.operation}, call,
                       "repeated an attempt of the period " + period);
    }
    return std::nullopt;
  }

  // Returns the latest start of a run of the period whose result was stored before the call.
  std::int64_t last_result_before(const JobCall& call) const {
    auto last = std::numeric_limits<std::int64_t>::min();
    for (const auto* run : finished_runs(call.period())) {
      if (run->once->claim && run->length() == call.length() && run->has_stored_result() &&
          *run->finish->end < call.operation->start)
        last = std::max(last, run->operation->start);
    }
    return last;
  }

  // The model of a lock checks the results that come from the record.
  std::optional<NotLinearizable> find_unfounded_result(const JobCall& call) const {
    const auto& received = *outcome<JobOutcome>(*call.operation);
    if (received.revision != 0) return std::nullopt;
    const auto replaced_until = last_result_before(call);
    const auto may_count = [&](const Operation* source) {
      return source->start <= *call.operation->end && source->end.value_or(kNever) >= replaced_until;
    };
    const auto is_source = [&](const JobCall* run) {
      const auto& stored = get<OnceFinish>(run->finish->op);
      return stored.code == received.code && (received.value.empty() || received.value == stored.value) &&
             may_count(run->finish);
    };
    const auto may_be_lost = [&](const JobCall& run) {
      return run.may_have_run(call.period()) && !run.has_stored_result() && may_count(run.operation);
    };
    const auto may_be_overlong = [&](const JobCall& run) {
      return run.once->max_hold_ms > 0 && received.state == "failed" && received.code == kOverlongCode &&
             may_be_lost(run);
    };
    const auto has_reported = [&](const Operation* report) {
      return get<OnceFinish>(report->op).code == received.code && may_count(report);
    };
    if (std::ranges::any_of(reports_, has_reported) || std::ranges::any_of(unreported_, may_count) ||
        std::ranges::any_of(calls_, may_be_overlong))
      return std::nullopt;
    if (received.state == "lost" ? std::ranges::any_of(calls_, may_be_lost)
                                 : received.state == (received.code == 0 ? "done" : "failed") &&
                                       std::ranges::any_of(finished_runs(call.period()), is_source))
      return std::nullopt;
    return violation(
        {*call.operation}, call,
        "got a result for the period " + std::to_string(call.period()) + " that no run of it had");
  }

  // The input of the period's record binds callers until the record expires, is cleared, or is replaced by
  // that of another period or of a rerun with their input.
  std::optional<NotLinearizable> find_other_input(const JobCall& call) const {
    if (call.once->input.empty()) return std::nullopt;
    for (const auto* run : finished_runs(call.period())) {
      if (run->once->input.empty() || run->once->input == call.once->input || !run->has_stored_result() ||
          outcome<Finished>(*run->finish)->revision == 0)
        continue;
      const auto may_replace = [&](const JobCall& other) {
        const bool is_earlier_rerun = other.is(ClaimKind::again) && other.period() < call.period();
        const bool sets_input = other.is(ClaimKind::again) && other.once->input == call.once->input;
        return (other.period() != call.period() || other.length() != call.length() || sets_input) &&
               !is_earlier_rerun && other.operation->start <= *call.operation->end &&
               other.operation->end.value_or(kNever) >= run->operation->start;
      };
      if (*run->finish->end >= call.operation->start ||
          after(run->finish->start, shortest_keep_ms_) <= *call.operation->end ||
          may_be_cleared(*run, call) || std::ranges::any_of(calls_, may_replace))
        continue;
      return violation({*run->operation, *run->finish, *call.operation}, call,
                       "got the result of a run with another input");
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
      if (!call.has_stored_result() && call.once->max_hold_ms > 0 && call.once->replay) return true;
      if (call.run) known = std::max(known, call.run->attempt);
      if (!call.run) ++unknown;
    }
    return known + unknown >= by.once->attempts;
  }

  // Returns the first period that a claim had run on time when the call began. Periods count from the job's
  // first run, unless its clock was wrong by more than the tolerance.
  std::int64_t first_period_before(const JobCall& call) const {
    std::int64_t first = kNever;
    for (const auto& other : calls_) {
      if (other.run && other.once->claim && !other.is(ClaimKind::again) && is_on_time(other) &&
          *other.operation->end <= call.operation->start)
        first = std::min(first, other.period());
    }
    const auto opening = std::ranges::find_if(
        calls_, [&](const JobCall& one) { return one.run && one.run->token == first_token_; });
    const bool is_tolerated =
        opening != calls_.end() && opening->period() - wall_of(opening->operation->start) <= kToleranceMinMs;
    return is_tolerated ? std::max(first, opening->period()) : first;
  }

  // The history has only the periods that somebody has requested, so the others follow from a fixed length.
  std::optional<NotLinearizable> find_lost_period(const JobCall& call) const {
    if (!has_one_length_ || call.length() != length_ || call.length() <= 0) return std::nullopt;
    // The window ends at the caller's current period, which is at most `latest`.
    const auto from =
        std::max(first_period_before(call), call.once->period->latest - kWindow * call.length());
    for (auto begins = call.period() - call.length(); begins >= from; begins -= call.length()) {
      if (begins > wall_of(call.operation->start) || may_have_result(begins, call)) continue;
      return violation({*call.operation}, call,
                       "caught up to the period " + std::to_string(call.period()) + ", but the period " +
                           std::to_string(begins) + " has no result");
    }
    return std::nullopt;
  }

  std::optional<std::int64_t> epoch_ms_;
  std::vector<JobCall> calls_;
  std::map<std::int64_t, std::vector<const JobCall*>> finished_;  // claims, by period
  std::vector<const JobCall*> finished_without_claim_;
  std::map<std::int64_t, const JobCall*> first_outcomes_;  // of claims, by period
  std::vector<const Operation*> clears_;
  // Below level 4, the rerun of an earlier period is a plain hold. Older clients do not record its result.
  std::vector<const Operation*> reports_;
  std::vector<const Operation*> unreported_;                                    // the grants to such clients
  std::uint64_t shortest_keep_ms_ = std::numeric_limits<std::uint64_t>::max();  // 0 if a caller has no claim
  std::optional<Token> first_token_;                                            // of a claim
  std::optional<std::int64_t> length_;
  bool has_one_length_ = true;
};

}  // namespace

std::optional<NotLinearizable> check_periods(const History& history, const std::string& name,
                                             std::int64_t epoch_ms) {
  std::vector<const Operation*> operations;
  for (const auto& operation : history) {
    if (operation.key == name) operations.push_back(&operation);
  }
  return PeriodCheck(operations, epoch_ms).run();
}

std::optional<NotLinearizable> check_all_periods(const History& history) {
  std::map<std::string_view, std::vector<const Operation*>> names;
  for (const auto& operation : history) names[operation.key].push_back(&operation);
  for (const auto& [name, operations] : names) {
    if (auto found = PeriodCheck(operations, std::nullopt).run()) return found;
  }
  return std::nullopt;
}

}  // namespace check
