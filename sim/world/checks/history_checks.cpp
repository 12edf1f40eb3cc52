#include "sim/world/checks/history_checks.hpp"

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

#include "core/base/check.hpp"
#include "sim/check/check_file.hpp"
#include "sim/check/stale.hpp"

namespace sim {

namespace {

// `*` is any run of characters.
bool glob(std::string_view pattern, std::string_view text) {
  if (pattern.empty()) return text.empty();
  if (pattern[0] != '*')
    return !text.empty() && pattern[0] == text[0] && glob(pattern.substr(1), text.substr(1));
  for (std::size_t skip = 0; skip <= text.size(); ++skip) {
    if (glob(pattern.substr(1), text.substr(skip))) return true;
  }
  return false;
}

// Of a history that can be ordered every beginning can.
void cut_off(check::History& history, Time until) {
  std::erase_if(history, [&](const check::Operation& operation) { return operation.start >= until.count(); });
  for (auto& operation : history) {
    if (operation.end && *operation.end >= until.count()) {
      operation.end = {};
      operation.ret.reset();
    }
    if (operation.queued && *operation.queued >= until.count()) operation.queued = {};
  }
}

// What `check` says of numbers in a history, in the names and times of a trace: after an unknown outcome a
// client goes on under another number.
std::string as_told(std::string line, const History& seen) {
  constexpr std::string_view kClient = "client ", kAt = "\" at ";
  const auto number_at = [&](std::size_t from) {
    const auto end = line.find_first_not_of("0123456789", from);
    return line.substr(from, end == line.npos ? end : end - from);
  };
  for (auto at = line.find(kClient); at != line.npos; at = line.find(kClient, at + 1)) {
    const auto number = number_at(at + kClient.size());
    if (number.empty() || number.size() > 9 || std::stoul(number) - 1 >= seen.names().size()) continue;
    const auto length = kClient.size() + number.size();
    auto name = seen.name_of(std::stoul(number));
    // Rows of a drawing stay below each other.
    if (line.compare(at + length, 2, "  ") == 0 && name.size() < length) name.resize(length, ' ');
    line.replace(at, length, name);
  }
  // Seconds have a point; what has none is in nanoseconds, as the history has it.
  for (auto at = line.find(kAt); at != line.npos; at = line.find(kAt, at + 1)) {
    const auto begin = at + kAt.size();
    const auto moment = number_at(begin);
    const bool in_seconds = line.compare(begin + moment.size(), 1, ".") == 0;
    if (moment.empty() || moment.size() > 18 || in_seconds) continue;
    line.replace(begin, moment.size(), told(Time(std::stoll(moment))));
  }
  return line;
}

void judge_order(const Checks& checks, const History& seen, check::History history, Judgement& judgement) {
  std::set<std::string> met;
  std::erase_if(history, [&](const check::Operation& operation) {
    bool judged = false;
    for (const auto& pattern : checks.linearizable) {
      if (!glob(pattern, operation.key)) continue;
      judged = true;
      // Of what nobody takes or writes a reader can only say that there is nothing.
      if (!holds_alternative<check::StatusGet>(operation.op)) met.insert(pattern);
    }
    return !judged;
  });
  for (const auto& pattern : checks.linearizable) {
    if (!met.contains(pattern))
      judgement.unjudged.push_back("linearizable: no client took or wrote a name that matches \"" + pattern +
                                   "\"");
  }
  auto report = check::check_history(history, check::Model::lock, {}, token_order(checks));
  CHECK(report.ok());
  for (auto& line : report->lines) line = as_told(std::move(line), seen);
  const auto first = report->lines.empty() ? std::nullopt : std::optional(report->lines.front());
  if (report->answer == check::Answer::violation)
    judgement.violation = Violation{"linearizable", first.value_or(report->check), report->lines};
  if (report->answer == check::Answer::undecided)
    judgement.inconclusive = first.value_or("the history could not be judged");
}

}  // namespace

bool is_judged(const Checks& checks, const std::string& name) {
  return std::ranges::any_of(checks.linearizable,
                             [&](const std::string& pattern) { return glob(pattern, name); });
}

check::TokenOrder token_order(const Checks& checks) {
  return checks.names_move ? check::TokenOrder::of_each_name : check::TokenOrder::of_cluster;
}

Judgement judge_clients(const Checks& checks, const History& seen, std::optional<Time> until) {
  Judgement judgement;
  if (!checks.stale_reads && checks.linearizable.empty()) return judgement;
  auto history = check::parse_json(seen.text(), "history");
  CHECK(history.ok());
  if (until) cut_off(history.value(), *until);
  if (checks.stale_reads) {
    auto reads = check::parse_json(seen.stale_text(), "stale reads");
    CHECK(reads.ok());
    if (until) {
      cut_off(reads.value(), *until);
      std::erase_if(reads.value(), [](const check::Operation& read) { return !read.ret; });
    }
    judgement.stale_reads = reads->size();
    if (reads->empty()) judgement.unjudged.push_back("stale_reads: no client read so");
    if (const auto found = check::judge_stale_reads(history.value(), reads.value()))
      judgement.violation = Violation{"stale_reads", as_told(*found, seen), {}};
  }
  if (!judgement.violation && !checks.linearizable.empty())
    judge_order(checks, seen, std::move(history).value(), judgement);
  return judgement;
}

std::optional<Violation> judge_transactions(const check::History& transactions, const History& history,
                                            std::optional<std::string>& inconclusive) {
  if (transactions.empty()) return std::nullopt;
  auto report = check::check_history(transactions, check::Model::txn);
  CHECK(report.ok());
  for (auto& line : report->lines) line = as_told(std::move(line), history);
  if (report->answer == check::Answer::undecided) inconclusive = report->lines.front();
  if (report->answer != check::Answer::violation) return std::nullopt;
  return Violation{report->check, report->lines.front(), report->lines};
}

Answered first_contradiction(const Checks& checks, const History& seen, std::optional<Time> until) {
  auto history = check::parse_json(seen.text() + seen.stale_text(), "history");
  CHECK(history.ok());
  std::vector<Answered> answers;
  for (const auto& operation : history.value()) {
    if (operation.end && !(until && *operation.end >= until->count()))
      answers.push_back({Time(*operation.end), operation.client});
  }
  CHECK(!answers.empty());
  std::ranges::stable_sort(answers, {}, &Answered::at);
  // What can be explained can be at every earlier time.
  const auto explained = [&](const Answered& answer) {
    return !judge_clients(checks, seen, answer.at + Time(1)).violation;
  };
  const auto first = std::partition_point(answers.begin(), answers.end() - 1, explained);
  return *first;
}

}  // namespace sim
