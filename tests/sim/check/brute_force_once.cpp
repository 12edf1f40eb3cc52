#include <algorithm>

#include "brute_force_object.hpp"

namespace check::test {

namespace {

using Phase = Object::Phase;
using Objects = std::vector<Object>;

std::int64_t least_ns(std::uint64_t ms) {
  return static_cast<std::int64_t>(ms) * 999'000;
}

bool is_revision(Object& s, Revision revision) {
  const bool fits = s.told ? revision == s.revision : revision > s.revision;
  s.revision = revision;
  s.told = true;
  return fits;
}

void end_run(Object& s, std::int64_t from) {
  s.idle_from = from;
  s.told = false;
  s.phase = s.attempt >= s.terms->attempts ? Phase::lost : Phase::pending;
}

// Whether the record that stands is of no use to that caller: it is of an earlier period, of none, or of one
// that only a wrong clock can have told.
bool is_outdated(const Object& s, const Once& op) {
  if (!op.period || s.phase == Phase::none || s.phase == Phase::running) return false;
  const auto& its = s.terms->period;
  return !its || its->begins < op.period->begins || its->begins > op.period->latest;
}

// Whether the caller and one for a later period may both have waited when the outcome was stored.
bool is_overtaken(const Object& s, const Operation& o, const Once& op) {
  auto stored_by = *o.end;
  for (const auto& other : *s.history) {
    const auto* seen = as<StatusSeen>(other);
    const Revision revision = as<Finished>(other)     ? as<Finished>(other)->revision
                              : as<JobOutcome>(other) ? as<JobOutcome>(other)->revision
                              : seen && seen->record  ? seen->record->revision
                                                      : 0;
    if (revision == as<JobOutcome>(o)->revision) stored_by = std::min(stored_by, *other.end);
  }
  return op.wait && o.start <= stored_by && std::ranges::any_of(*s.history, [&](const Operation& other) {
           const auto* later = get_if<Once>(&other.op);
           return later && later->wait && later->period && later->period->begins > op.period->begins &&
                  is_outdated(s, *later) && other.start <= stored_by &&
                  (!other.end || *other.end >= std::max(o.start, s.idle_from));
         });
}

// Equal requests with unknown outcomes are interchangeable, so they take effect in the order of their starts.
bool is_next_unknown(const Object& s, const Operation& o) {
  return std::ranges::all_of(*s.history, [&](const Operation& other) {
    return other.ret || other.op != o.op || other.start >= o.start || std::ranges::count(s.unknown, &other) > 0;
  });
}

Objects once(Object s, const Operation& o, const Once& op) {
  if (const auto* refused = as<NotGranted>(o)) {
    const bool busy = s.phase == Phase::running;
    return op.wait || refused->refused || busy ? Objects{s} : Objects{};
  }
  if (const auto* told = as<JobOutcome>(o)) {
    if (told->attempt != s.attempt) return {};
    if (is_outdated(s, op) && !is_overtaken(s, o, op)) return {};
    if (!is_revision(s, told->revision)) return {};
    if (told->state == "lost") return s.phase == Phase::lost ? Objects{s} : Objects{};
    if (s.phase != Phase::ended) return {};
    const auto& words = get<OnceFinish>(s.words->op);
    const bool same = told->state == (words.code == 0 ? "done" : "failed") && told->code == words.code &&
                      told->value == words.value;
    return same ? Objects{s} : Objects{};
  }
  if (!o.ret && !is_next_unknown(s, o)) return {};
  if (!o.ret) s.unknown.push_back(&o);
  if (is_outdated(s, op)) s.phase = Phase::none;
  Objects all;
  if (!o.ret && op.wait && op.period && s.phase == Phase::none) {
    Object waits = s;
    waits.phase = Phase::pending;
    waits.terms = &op;
    waits.attempt = 0;
    waits.idle_from = o.start;
    waits.told = false;
    all.push_back(waits);
  }
  if (s.phase != Phase::none && s.phase != Phase::pending) return {};
  if (s.phase == Phase::none) {
    s.attempt = 0;
    s.terms = &op;
  }
  ++s.attempt;
  s.phase = Phase::running;
  const auto* run = as<Run>(o);
  s.runner = &o;
  s.told = false;
  if (run && (run->token <= s.token || run->attempt != s.attempt)) return {};
  for (Token token = s.token + 1; token <= number_max; ++token) {
    if (run && token != run->token) continue;
    all.push_back(s);
    all.back().token = token;
  }
  return all;
}

Objects finish(Object s, const Operation& o, const OnceFinish& op) {
  const bool live = s.phase == Phase::running && s.token == op.token;
  if (as<StaleToken>(o)) return live ? Objects{} : Objects{s};
  if (!live) return {};
  const bool again = op.code != 0 && !s.terms->replay && s.attempt < s.terms->attempts;
  const auto* finished = as<Finished>(o);
  if (finished && finished->state != (again ? "pending" : op.code == 0 ? "done" : "failed")) return {};
  s.told = false;
  if (finished && !is_revision(s, finished->revision)) return {};
  s.phase = again ? Phase::pending : Phase::ended;
  s.idle_from = o.start;
  s.words = again ? nullptr : &o;
  return {s};
}

Objects look(Object s, const StatusSeen& seen) {
  const bool runs = s.phase == Phase::running;
  if (seen.holders != (runs ? std::vector{s.token} : std::vector<Token>())) return {};
  if (seen.record.has_value() != (s.phase != Phase::none)) return {};
  if (!seen.record) return {s};
  RecordSeen is{"", std::nullopt, "", seen.record->revision, s.token};
  if (s.attempt == 0) is.token.reset();
  if (runs) is.state = "running";
  if (s.phase == Phase::pending) is.state = "pending", is.code = seen.record->code;
  if (s.phase == Phase::lost) is.state = "lost", is.code = seen.record->code;
  if (s.phase == Phase::ended) {
    const auto& words = get<OnceFinish>(s.words->op);
    is.state = words.code == 0 ? "done" : "failed";
    is.code = words.code;
    is.value = words.value;
  }
  if (is != *seen.record || !is_revision(s, seen.record->revision)) return {};
  return {s};
}

Objects clear(Object s, const Operation& o) {
  if (as<Cleared>(o) && !as<Cleared>(o)->existed) return s.phase == Phase::none ? Objects{s} : Objects{};
  if (s.phase == Phase::none || s.phase == Phase::running) return {};
  s.phase = Phase::none;
  return {s};
}

// From when on whoever had that token may have stopped believing in it.
std::optional<std::int64_t> over_from(const History& history, Token token) {
  std::optional<std::int64_t> from;
  for (const auto& o : history) {
    const auto* expire = get_if<Expire>(&o.op);
    if (expire && expire->token == token) from = std::min(from.value_or(o.start), o.start);
  }
  return from;
}

}  // namespace

std::vector<Object> apply_once(Object s, const Operation& o) {
  if (const auto* op = get_if<Once>(&o.op)) return once(s, o, *op);
  if (const auto* op = get_if<OnceFinish>(&o.op)) return finish(s, o, *op);
  if (const auto* seen = as<StatusSeen>(o)) return look(s, *seen);
  if (holds_alternative<StatusGet>(o.op)) return {s};
  if (holds_alternative<StatusClear>(o.op)) return clear(s, o);
  const bool live = s.phase == Phase::running && s.token == *token_in<CheckHold, Release>(o.op);
  if ((as<Stood>(o) ? as<Stood>(o)->yes : true) != live) return {};
  if (live && holds_alternative<Release>(o.op)) end_run(s, o.start);
  return {s};
}

std::vector<Ending> drift_once(const Object& s, const History& history) {
  std::vector<Ending> all;
  if (s.phase == Phase::none) return all;
  if (s.phase == Phase::running) {
    const auto from = s.runner->ret ? over_from(history, s.token) : s.runner->start;
    if (!from) return all;
    Object over = s;
    end_run(over, *from);
    return {{over, *from}};
  }
  Object gone = s;
  gone.phase = Phase::none;
  return {{gone, s.idle_from + least_ns(s.terms->keep_ms)}};
}

}  // namespace check::test
