#include "sim/world/checks/history_checks.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include "core/base/check.hpp"
#include "sim/check/check_file.hpp"
#include "sim/check/periods.hpp"
#include "sim/check/stale.hpp"
#include "sim/workloads/scheduled_job.hpp"

namespace sim {

namespace {

// `*` matches any sequence of characters.
bool glob(std::string_view pattern, std::string_view text) {
  if (pattern.empty()) return text.empty();
  if (pattern[0] != '*')
    return !text.empty() && pattern[0] == text[0] && glob(pattern.substr(1), text.substr(1));
  for (std::size_t skip = 0; skip <= text.size(); ++skip) {
    if (glob(pattern.substr(1), text.substr(skip))) return true;
  }
  return false;
}

// Reduces a history to its prefix before `until`. Every prefix of a linearizable history is linearizable.
void truncate_history(check::History& history, Time until) {
  std::erase_if(history, [&](const check::Operation& operation) { return operation.start >= until.count(); });
  for (auto& operation : history) {
    if (operation.end && *operation.end >= until.count()) {
      operation.end = {};
      operation.ret.reset();
    }
    if (operation.queued && *operation.queued >= until.count()) operation.queued = {};
  }
}

void check_linearizability(const Checks& checks, const History& seen, const check::History& history,
                           const check::ElapsedLogTime& elapsed, const LogOrder* order,
                           HistoryResult& result) {
  // Reads alone prove nothing about a name that no client acquires or writes.
  const auto has_write = [&](const std::string& pattern) {
    return std::ranges::any_of(history, [&](const check::Operation& operation) {
      return !holds_alternative<check::StatusGet>(operation.op) && glob(pattern, operation.key);
    });
  };
  result.has_writes = has_write("*");
  for (const auto& pattern : checks.patterns) {
    if (pattern != "*" && !has_write(pattern))
      result.without_input.push_back("linearizable: no client acquired or wrote a name that matches \"" +
                                     pattern + "\"");
  }
  check::Budget budget;
  if (order != nullptr) budget.candidate = order->candidate_for(history);
  auto report = check::check_history(history, check::Model::lock, budget, token_order(checks));
  CHECK(report.ok());
  for (auto& line : report->lines) line = in_trace_terms(std::move(line), seen.names());
  const auto first = report->lines.empty() ? std::nullopt : std::optional(report->lines.front());
  if (report->answer == check::Answer::violation)
    result.violation = Violation{"linearizable", first.value_or(report->check), report->lines};
  if (report->answer == check::Answer::undecided)
    result.inconclusive = first.value_or("the checker could not decide the history");
  if (const auto late = elapsed && !result.violation ? check::check_expiry(history, elapsed) : std::nullopt)
    result.violation = Violation{"linearizable", in_trace_terms(late->why, seen.names()), {}};
  if (const auto wrong =
          result.violation ? std::nullopt : check::check_periods(history, kScheduledJob, kNewYear * 1000))
    result.violation = Violation{"linearizable", in_trace_terms(wrong->why, seen.names()), {}};
}

}  // namespace

std::string in_trace_terms(std::string line, const std::vector<std::string>& names) {
  constexpr std::string_view kClient = "client ", kAt = "\" at ";
  const auto number_at = [&](std::size_t from) {
    const auto end = line.find_first_not_of("0123456789", from);
    return line.substr(from, end == line.npos ? end : end - from);
  };
  for (auto at = line.find(kClient); at != line.npos; at = line.find(kClient, at + 1)) {
    const auto number = number_at(at + kClient.size());
    if (number.empty() || number.size() > 9 || std::stoul(number) - 1 >= names.size()) continue;
    const auto length = kClient.size() + number.size();
    auto name = names[std::stoul(number) - 1];
    // The rows of a drawing must stay aligned.
    if (line.compare(at + length, 2, "  ") == 0 && name.size() < length) name.resize(length, ' ');
    line.replace(at, length, name);
  }
  // A time in seconds has a decimal point. Any other time is in nanoseconds, as in the history.
  for (auto at = line.find(kAt); at != line.npos; at = line.find(kAt, at + 1)) {
    const auto begin = at + kAt.size();
    const auto moment = number_at(begin);
    const bool in_seconds = line.compare(begin + moment.size(), 1, ".") == 0;
    if (moment.empty() || moment.size() > 18 || in_seconds) continue;
    line.replace(begin, moment.size(), told(Time(std::stoll(moment))));
  }
  return line;
}

check::TokenOrder token_order(const Checks& checks) {
  return checks.names_move ? check::TokenOrder::of_each_name : check::TokenOrder::of_cluster;
}

HistoryResult check_client_history(const Checks& checks, const History& seen, std::optional<Time> until,
                                   const check::ElapsedLogTime& elapsed, const LogOrder* order) {
  HistoryResult result;
  if (!checks.stale_reads && !checks.linearizable) return result;
  auto history = check::parse_json(seen.text(), "history");
  CHECK(history.ok());
  if (until) truncate_history(history.value(), *until);
  if (checks.stale_reads) {
    auto reads = check::parse_json(seen.stale_text(), "stale reads");
    CHECK(reads.ok());
    if (until) {
      truncate_history(reads.value(), *until);
      std::erase_if(reads.value(), [](const check::Operation& read) { return !read.ret; });
    }
    result.stale_reads = reads->size();
    if (reads->empty() && checks.listed.contains("stale_reads"))
      result.without_input.push_back("stale_reads: no client made a stale read");
    if (const auto found = check::judge_stale_reads(history.value(), reads.value()))
      result.violation = Violation{"stale_reads", in_trace_terms(*found, seen.names()), {}};
  }
  if (!result.violation && checks.linearizable)
    check_linearizability(checks, seen, history.value(), elapsed, order, result);
  return result;
}

std::optional<Violation> check_transaction_history(const KeyHistory& keys, const History& history,
                                                   std::optional<std::string>& inconclusive) {
  const auto transactions = check::parse_json(keys.text(), "transactions");
  CHECK(transactions.ok());
  if (transactions->empty()) return std::nullopt;
  auto report = check::check_history(transactions.value(), check::Model::txn);
  CHECK(report.ok());
  for (auto& line : report->lines) line = in_trace_terms(std::move(line), history.names());
  if (report->answer == check::Answer::undecided) inconclusive = report->lines.front();
  if (report->answer != check::Answer::violation) return std::nullopt;
  return Violation{report->check, report->lines.front(), report->lines};
}

ReplyTime first_contradiction(const Checks& checks, const History& seen, std::optional<Time> until) {
  auto history = check::parse_json(seen.text() + seen.stale_text(), "history");
  CHECK(history.ok());
  std::vector<ReplyTime> replies;
  for (const auto& operation : history.value()) {
    if (operation.end && !(until && *operation.end >= until->count()))
      replies.push_back({Time(*operation.end), operation.client});
  }
  CHECK(!replies.empty());
  std::ranges::stable_sort(replies, {}, &ReplyTime::at);
  // If a prefix passes, so does every shorter one, which allows a binary search.
  const auto passes = [&](const ReplyTime& answer) {
    return !check_client_history(checks, seen, answer.at + Time(1)).violation;
  };
  const auto first = std::partition_point(replies.begin(), replies.end() - 1, passes);
  return *first;
}

}  // namespace sim
