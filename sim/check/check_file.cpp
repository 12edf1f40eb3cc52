#include "sim/check/check_file.hpp"

#include <algorithm>
#include <sstream>
#include <tuple>

#include "core/base/overload.hpp"
#include "sim/check/expiry.hpp"
#include "sim/check/member_gaps.hpp"
#include "sim/check/models/callers.hpp"
#include "sim/check/util/timestamps.hpp"

namespace check {

namespace {

void add_counter_example(Report& report, const NotLinearizable& found) {
  report.answer = Answer::violation;
  report.counterexample = found;
  report.lines.push_back(found.why);
  std::istringstream drawing(found.drawing);
  for (std::string line; std::getline(drawing, line);) report.lines.push_back("  " + line);
}

std::string counted(const History& history, std::size_t keys, Model model) {
  auto text = std::to_string(history.size()) + (history.size() == 1 ? " operation" : " operations");
  if (model != Model::list_append) text += " on " + std::to_string(keys) + (keys == 1 ? " key" : " keys");
  return text + ", model " + name_of(model);
}

// What no operation has needs no look at all of them.
struct Occurs {
  bool queues = false;
  bool superseded = false;
  bool pools = false;
  bool slots = false;
  bool groups = false;
  bool refusals = false;
  bool unknown_grants = false;
  bool expiries = false;        // the history is longer than the lifetime of some record
  bool several_groups = false;  // a session belongs to another Raft group than the first
  bool members = false;
  bool odd_replies = false;
};

Occurs occurring_in(const History& history) {
  constexpr int kSessionBits = 52;  // The bits above are the session's group.
  Occurs occurs;
  auto first_expiry = kNever;
  auto last_start = kEver;
  for (const auto& operation : history) {
    occurs.queues |= operation.queued.has_value();
    occurs.groups |= operation.group.has_value();
    occurs.several_groups |= operation.asker && operation.asker->session >> kSessionBits != 0;
    last_start = std::max(last_start, operation.start);
    if (const auto* set = get_if<StatusSet>(&operation.op))
      first_expiry = std::min(first_expiry, after(operation.start, set->ttl_ms));
    occurs.odd_replies |= is_odd_reply(operation);
    const auto* acquire = lock_request(operation);
    if (!acquire) continue;
    const auto* granted = outcome<Granted>(operation);
    const auto* refused = outcome<NotGranted>(operation);
    occurs.expiries |= holds_alternative<Once>(operation.op);
    occurs.superseded |= refused && refused->superseded;
    occurs.refusals |=
        refused && (refused->refused ? !refused->superseded : operation.group && !acquire->wait);
    occurs.unknown_grants |= !operation.ret;
    occurs.members |= is_for_members(*acquire);
    occurs.pools |= granted && acquire->any > 0;
    occurs.slots |= granted && granted->slot();
  }
  occurs.expiries |= first_expiry <= last_start;
  return occurs;
}

struct Flaw {
  const char* check;
  NotLinearizable found;
};

// What concerns all names of a lock service together.
std::optional<Flaw> flaw_of_locks(const History& history, const Occurs& occurs, TokenOrder order) {
  using Check = std::optional<NotLinearizable> (*)(const History&);
  if (auto found = check_tokens(history, order)) return Flaw{"tokens", *std::move(found)};
  const Check check_lifetimes = [](const History& all) {
    return check_expiry(all, elapsed_by_expiries(all));
  };
  const bool has_one_clock = order == TokenOrder::of_cluster && !occurs.several_groups;
  const std::tuple<bool, const char*, Check> checks[] = {
      {occurs.groups, "requests", check_requests},
      {occurs.unknown_grants, "requests", check_token_names},
      {occurs.refusals, "requests", check_refusals},
      {occurs.queues, "queues", check_queues},
      {occurs.superseded, "queues", check_superseded},
      {occurs.pools, "pools", check_pools},
      {occurs.slots, "pools", check_slots},
      {occurs.odd_replies, "linearizable", check_replies},
      {occurs.expiries && has_one_clock, "expiry", check_lifetimes}};
  for (const auto& [is_due, name, check] : checks) {
    if (auto found = is_due ? check(history) : std::nullopt) return Flaw{name, *std::move(found)};
  }
  return std::nullopt;
}

bool is_transaction(const Operation& operation) {
  return holds_alternative<Txn>(operation.op);
}

// Of two parts of a history. What is wrong comes before what is undecided.
Report together(Report one, Report other) {
  const auto rank = [](const Report& report) {
    return report.answer == Answer::violation ? 2 : report.answer == Answer::undecided ? 1 : 0;
  };
  if (rank(other) > rank(one)) std::swap(one, other);
  one.lines.insert(one.lines.end(), other.lines.begin(), other.lines.end());
  return one;
}

// lockctl 0.1.0 and 0.2.0 record neither a request that gave up nor the default limit on the age of an
// outcome, and their lines resemble those of 0.3.0 and 0.4.0. Returns whether that concerns this operation.
bool may_lack_explanation(const Operation& operation) {
  constexpr std::uint64_t kDefaultFreshMs = 20 * 3600 * 1000;
  if (!is_from_older_lockctl(operation)) return false;
  const auto* once = get_if<Once>(&operation.op);
  const auto* seen = outcome<StatusSeen>(operation);
  return (once && once->keep_ms == kDefaultFreshMs && once->fresh_ms == 0) ||
         (seen && seen->record && seen->record->state == "pending" && !seen->record->token) ||
         (outcome<NotGranted>(operation) && is_from_first_lockctl(operation));
}

base::Result<Report> if_certain(Report report, const History& history) {
  if (report.answer != Answer::violation) return report;
  if (std::ranges::none_of(history, may_lack_explanation)) return report;
  return base::Error{
      "lockctl 0.4.0 or older has recorded this history, and may have omitted calls that explain it; "
      "check it with raftsim 0.6.0, or record it again"};
}

base::Result<Report> check_one_model(const History& history, std::optional<Model> model, const Budget& budget,
                                     TokenOrder order) {
  if (!model) {
    const auto guessed = model_for(history);
    if (!guessed.ok()) return guessed.failure();
    model = guessed.value();
  } else if (const auto wrong = misfit(history, *model)) {
    return base::Error{*wrong};
  }
  Report report;
  const bool is_of_keys = is_transactional(*model);
  const char* name = is_of_keys ? "serializable" : "linearizable";
  const bool is_of_locks = *model == Model::lock || *model == Model::once;
  const auto occurs = is_of_locks ? occurring_in(history) : Occurs{};
  const auto filled = occurs.members ? std::optional(with_member_gaps_filled(history)) : std::nullopt;
  const History& complete = filled ? *filled : history;
  if (const auto flaw = is_of_locks ? flaw_of_locks(complete, occurs, order) : std::nullopt) {
    report.check = flaw->check;
    report.fits_groups = report.check == "tokens" && !check_tokens(history, TokenOrder::of_each_name);
    add_counter_example(report, flaw->found);
    return if_certain(std::move(report), history);
  }
  base::visit(base::Overload{
                 [&](const Linearizable& found) {
                   report.lines.push_back((is_of_keys ? "strictly serializable: " : "linearizable: ") +
                                          counted(history, found.keys, *model));
                 },
                 [&](const NotLinearizable& found) {
                   report.check = name;
                   add_counter_example(report, found);
                 },
                 [&](const Undecided& undecided) {
                   report.check = name;
                   report.answer = Answer::undecided;
                   report.lines.push_back(undecided.why);
                 },
             },
             check(complete, *model, budget));
  return if_certain(std::move(report), history);
}

}  // namespace

base::Result<Report> check_history(const History& history, std::optional<Model> model, const Budget& budget,
                                   TokenOrder order) {
  auto report = check_one_model(history, model, budget, order);
  if (report.ok() || std::ranges::none_of(history, is_transaction)) return report;
  if (model && *model != Model::txn && is_transactional(*model)) return report;
  History transactions, others;
  for (const auto& one : history) (is_transaction(one) ? transactions : others).push_back(one);
  auto its = check_one_model(transactions, Model::txn, budget, order);
  if (others.empty()) return its;
  report = check_one_model(others, model, budget, order);
  if (!report.ok()) return base::Error{"in the operations other than transactions: " + report.error()};
  return together(std::move(report).value(), std::move(its).value());
}

}  // namespace check
