#include "cli/lockctl/cluster/history_recorder.hpp"

#include <algorithm>
#include <unistd.h>
#include <utility>

#include "core/base/overload.hpp"
#include "core/client/fit.hpp"
#include "core/history/history_keys.hpp"
#include "core/holder/calls.hpp"
#include "net/os/clock.hpp"

namespace lockctl {
namespace {

// Another each time, on this machine since it was started: microseconds and the pid.
std::uint64_t new_number() {
  static std::uint64_t last = 0;
  const auto us = static_cast<std::uint64_t>(net::now().since_origin.count()) / 1000;
  const auto number = us << 22 | (static_cast<std::uint64_t>(::getpid()) & 0x3fffff);
  return last = std::max(number, last + (1u << 22));
}

std::int64_t ns(base::Instant at) {
  return at.since_origin.count();
}

// The checker reads a line without a level as one that may omit its session. Session 0 stands for none.
client::Recorded as_written(client::Recorded call) {
  if (!call.asker && call.end_ns) call.asker.emplace();
  if (call.asker) call.asker->level = base::kLevelFirst;
  // The report of a run under a plain lock changes neither the hold nor the status record.
  if (const auto* report = base::get_if<lock::ReportRun>(base::get_if<lock::Operation>(&call.question))) {
    const lock::FinishOnce result{report->name, report->token, report->code, {}};
    return {call.client, lock::Operation(result), call.start_ns, {}, {}, {}, call.asker};
  }
  return call;
}

}  // namespace

HistoryRecorder::HistoryRecorder() : client_(has_history() ? new_number() : 0) {}

void HistoryRecorder::set_asker(client::Asker asker) {
  if (asker_ && asker_->session != asker.session) forget_grants();
  asker_ = std::move(asker);
}

// What is given back by its token does not end with the session, whichever of them is answered first.
HistoryRecorder::Call HistoryRecorder::begin(const client::Question& question) {
  const auto now = net::now();
  if (client_ == 0) return {now};
  const auto forget = [&](lock::Token token) {
    std::erase_if(bound_, [&](const BoundGrant& bound) { return bound.grant.token == token; });
  };
  if (const auto* operation = base::get_if<lock::Operation>(&question)) {
    if (const auto* release = base::get_if<lock::Release>(operation)) forget(release->token);
    if (const auto* finish = base::get_if<lock::FinishOnce>(operation)) forget(finish->token);
  }
  client::Recorded call{client_, question, ns(now), std::nullopt, std::nullopt, {}, asker_};
  if (const auto* leave = base::get_if<lock::Leave>(base::get_if<lock::Operation>(&question))) {
    const auto bound = std::ranges::find(bound_, leave->acquire, &BoundGrant::sequence);
    if (bound != bound_.end()) call.left = bound->grant;
  }
  base::holds_alternative<client::CloseSession>(question) ? add_leaves(call) : add(call);
  return {now, add_placeholder(std::exchange(lines_, {}))};
}

void HistoryRecorder::flush(const std::optional<Placeholder>& instead_of) {
  add_history_lines(std::exchange(lines_, {}), instead_of);
}

// How many lines the others have written nobody knows: the number of a group is one that nobody else has.
void HistoryRecorder::add(const client::Recorded& recorded) {
  for (const auto& line : client::history_lines(as_written(recorded), new_number())) lines_ += line + "\n";
  for (const auto& line : client::transaction_lines(recorded)) lines_ += line + "\n";
}

void HistoryRecorder::finish(const client::Question& question, const Call& call,
                             const client::Finished& finished, std::optional<base::Instant> stands_until) {
  if (client_ == 0) return;
  const auto end_ns = ns(net::now());
  client::Recorded recorded{client_, question, ns(call.begun), std::nullopt, std::nullopt, {}, asker_};
  if (finished.undone || base::holds_alternative<client::TimedOut>(finished.outcome)) {
    if (!record(std::move(recorded), finished, end_ns)) client_ = new_number();
    return flush(call.placeholder);
  }
  if (const auto* reply = base::get_if<lock::Reply>(&finished.outcome)) {
    recorded.end_ns = end_ns;
    recorded.reply = *reply;
  }
  if (const auto* leave = base::get_if<lock::Leave>(base::get_if<lock::Operation>(&question)))
    recorded.left = take_grant(leave->acquire);
  if (provisional_) follow_confirmation(recorded);
  if (base::holds_alternative<client::CloseSession>(question)) {
    closed(recorded);
    return flush(call.placeholder);
  }
  if (const auto* grant = holder::reply_as<lock::Granted>(finished.outcome); grant && grant->is_provisional) {
    provisional_ = {recorded, finished.sequence, finished.holds_until, call.placeholder};
    return;
  }
  add(recorded);
  if (client::is_unknown(recorded)) client_ = new_number();
  granted(recorded, finished.sequence, finished.holds_until ? finished.holds_until : stands_until);
  flush(call.placeholder);
}

HistoryRecorder::~HistoryRecorder() {
  if (provisional_) add_provisional(false);
}

std::optional<client::Grant> HistoryRecorder::take_grant(lock::Sequence sequence) {
  const auto bound = std::ranges::find(bound_, sequence, &BoundGrant::sequence);
  if (bound == bound_.end()) return std::nullopt;
  auto grant = std::move(bound->grant);
  bound_.erase(bound);
  return grant;
}

// A renewal may follow a close that has not confirmed the grant.
void HistoryRecorder::follow_confirmation(const client::Recorded& next) {
  const auto* reply = next.reply ? &*next.reply : nullptr;
  const auto* closed = base::get_if<lock::SessionClosed>(reply);
  const bool confirms =
      (closed && closed->confirmed == provisional_->sequence) || base::get_if<lock::Renewed>(reply);
  if (confirms || base::holds_alternative<lock::Operation>(next.question)) add_provisional(confirms);
}

void HistoryRecorder::add_provisional(bool is_confirmed) {
  const auto grant = *std::exchange(provisional_, std::nullopt);
  add(grant.recorded);
  granted(grant.recorded, grant.sequence, is_confirmed ? grant.holds_until : std::nullopt);
  flush(grant.placeholder);
}

// When it may end by itself is written with the grant: this process may not live to tell. Renewals only make
// the hold longer, so nothing is said that is wrong.
void HistoryRecorder::granted(const client::Recorded& taken, lock::Sequence sequence,
                              std::optional<base::Instant> stands_until) {
  const auto* operation = base::get_if<lock::Operation>(&taken.question);
  const auto* grant = taken.reply ? base::get_if<lock::Granted>(&*taken.reply) : nullptr;
  if (!operation || !grant) return;
  const auto names = client::names_granted(*operation, grant->names);
  const auto* acquire = base::get_if<lock::Acquire>(operation);
  const bool detached = acquire && acquire->detached;
  const auto from = stands_until ? ns(*stands_until) : taken.start_ns;
  add_expiry(client_, names.front(), grant->token, from, false);
  if (!detached) bound_.push_back({{names, grant->token}, sequence});
}

// A hold ends with the last entry of it, so the session's end gives back one of each: some time after the
// question, where no answer came. A session that had expired gave back nothing any more.
void HistoryRecorder::add_leaves(const client::Recorded& close) {
  if (close.reply && base::holds_alternative<lock::SessionExpired>(*close.reply)) return;
  const auto given_back = close.reply ? std::optional<lock::Reply>(lock::Released{}) : std::nullopt;
  for (const auto& bound : bound_) {
    add({client_, lock::Operation(lock::Leave{}), close.start_ns, close.end_ns, given_back, bound.grant,
         asker_});
  }
}

void HistoryRecorder::closed(const client::Recorded& close) {
  add_leaves(close);
  bound_.clear();
  if (!close.reply) client_ = new_number();
}

void HistoryRecorder::add_expiry(std::uint64_t client, const std::string& name, lock::Token token,
                                 std::int64_t start_ns, bool closed) {
  lines_ += client::expiry_line(client, name, token, start_ns, closed) + "\n";
}

}  // namespace lockctl
