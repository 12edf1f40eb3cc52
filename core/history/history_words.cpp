#include "core/history/history_words.hpp"

#include <algorithm>
#include <utility>

#include "core/base/hex.hpp"
#include "core/base/overload.hpp"
#include "core/base/utf8.hpp"

namespace client {

using base::Overload;

namespace {

using Lines = std::vector<Described>;

std::uint64_t count(lock::Millis ms) {
  return static_cast<std::uint64_t>(ms.count());
}

// Bytes that are not UTF-8 become U+0000 and their hexadecimal digits.
std::string as_text(std::string_view value) {
  for (auto rest = value; !rest.empty();) {
    const auto length = base::first_code_point(rest).bytes;
    if (length == 0) return '\0' + base::hex_bytes(value);
    rest.remove_prefix(length);
  }
  return std::string(value);
}

JsonObject of_token(lock::Token token) {
  return JsonObject().number("token", token.value);
}

JsonObject mode_args(const lock::Mode& mode) {
  return base::visit(
      Overload{
          [](const lock::Exclusive&) { return JsonObject().text("mode", "exclusive"); },
          [](const lock::Shared&) { return JsonObject().text("mode", "shared"); },
          [](const lock::Counted& c) {
            return JsonObject().text("mode", "counted").number("limit", std::uint64_t{c.limit});
          },
      },
      mode);
}

void queueing_args(JsonObject& args, const lock::Queueing& queueing) {
  base::visit(Overload{
                  [](const lock::Fifo&) {},
                  [&](const lock::Barge&) { args.text("queue", "barge"); },
                  [&](const lock::Newest& n) { args.text("queue", n.replaces_all ? "preempt" : "newest"); },
                  [&](const lock::Priority& p) {
                    args.text("queue", "priority").number("level", std::int64_t{p.level});
                  },
              },
              queueing);
}

// The cluster may limit a request without expiry, and only the reply tells.
lock::Millis lease_of(lock::Millis requested, const std::optional<lock::Reply>& reply) {
  if (requested != lock::kNoExpiry || !reply) return requested;
  const auto* granted = base::get_if<lock::Granted>(&*reply);
  const auto* renewed = base::get_if<lock::Renewed>(&*reply);
  if (granted == nullptr && renewed == nullptr) return requested;
  const lock::Lease& lease = granted != nullptr ? granted->lease : renewed->lease;
  return std::max(lease.end, lease.stamp) - lease.stamp;
}

Lines asked(const lock::Acquire& a, const std::optional<lock::Reply>& reply) {
  const auto* granted = reply ? base::get_if<lock::Granted>(&*reply) : nullptr;
  std::vector<std::string> pool;
  for (const auto& wanted : a.locks) {
    if (a.any > 0) pool.push_back(wanted.name);
  }
  // A client learns only the members that it is granted. Any other outcome is a line of the pool's name.
  auto names = a.locks;
  if (a.members && granted) {
    names.clear();
    for (const auto& member : granted->names) names.push_back({member});
  }
  Lines lines;
  for (const auto& [name, mode] : names) {
    const bool is_left =
        granted && a.any > 0 && std::ranges::find(granted->names, name) == granted->names.end();
    if (is_left && !(a.wait && granted->waited)) continue;
    auto args = mode_args(mode);
    args.boolean("wait", a.wait);
    if (a.detached) args.number("detached_ms", count(lease_of(*a.detached, reply)));
    if (a.detached && a.terms.is_pinned) args.boolean("pinned", true);
    if (a.max_hold) args.number("max_hold_ms", count(*a.max_hold));
    if (a.lock_delay > lock::Millis(0)) args.number("lock_delay_ms", count(a.lock_delay));
    queueing_args(args, a.queueing);
    if (a.any > 0) args.number("any", std::uint64_t{a.any}).texts("of", pool);
    lines.push_back({name, "acquire", std::move(args), {}, is_left});
    if (granted && granted->slots.contains(name)) lines.back().slot = granted->slots.at(name);
  }
  return lines;
}

Described asked(const lock::SetStatus& s) {
  JsonObject args;
  args.text("state", s.state);
  if (s.code) args.number("code", *s.code);
  args.text("value", as_text(s.value));
  if (s.token) args.number("token", s.token->value);
  if (s.if_revision) args.number("if_revision", s.if_revision->value);
  args.number("ttl_ms", count(s.ttl));
  return {s.name, "status_set", std::move(args)};
}

Described asked(const lock::ClearStatus& c) {
  JsonObject args;
  if (c.if_revision) args.number("if_revision", c.if_revision->value);
  return {c.name, "status_clear", std::move(args)};
}

// The line of a run has the period that was granted, and that of any other outcome the caller's current one.
void add_claim(JsonObject& args, const lock::Once& o, const std::optional<lock::Reply>& reply) {
  const auto& claim = *o.claim;
  const auto* granted = reply ? base::get_if<lock::Granted>(&*reply) : nullptr;
  const auto requested = claim.again.value_or(lock::span_of(*o.period));
  const auto period = granted && granted->period ? *granted->period : requested;
  args.number("period", period.begins).number("latest", o.period->latest).number("period_ends", period.ends);
  args.text("claim", claim.again ? "again" : claim.missed.empty() ? "current" : "catch_up");
  if (!claim.missed.empty() && !granted) args.number("earliest", claim.missed.front().begins);
  if (o.called_at != 0) args.number("called_at", o.called_at);
}

Described asked(const lock::Once& o, const std::optional<lock::Reply>& reply) {
  JsonObject args;
  args.number("keep_ms", count(o.keep)).number("attempts", std::uint64_t{o.attempts});
  args.text("on_fail", o.on_fail == lock::OnFail::next ? "next" : "replay");
  args.text("input", o.input).boolean("wait", o.wait);
  if (o.period && o.claim) add_claim(args, o, reply);
  if (o.period && !o.claim) args.number("period", o.period->begins).number("latest", o.period->latest);
  if (o.max_hold) args.number("max_hold_ms", count(*o.max_hold));
  if (o.retry_delay > lock::Millis(0)) args.number("retry_delay_ms", count(o.retry_delay));
  const auto* granted = reply ? base::get_if<lock::Granted>(&*reply) : nullptr;
  if (granted || !reply || base::holds_alternative<lock::SessionExpired>(*reply))
    args.text("refund", granted && !granted->is_late ? "if_left" : "possible");
  if (o.fresh > lock::Millis(0)) args.number("fresh_ms", count(o.fresh));
  return {o.name, "once", std::move(args)};
}

Described asked(const lock::FinishOnce& f) {
  auto args = of_token(f.token);
  args.number("code", f.code).text("value", as_text(f.output.view()));
  if (f.cut) args.boolean("cut", true);
  return {f.name, "once_finish", std::move(args)};
}

JsonObject of_release(lock::Token token, bool was_stopped) {
  auto args = of_token(token);
  if (was_stopped) args.boolean("stopped", true);
  return args;
}

Lines asked_leave(const std::optional<Grant>& grant, bool was_stopped = false) {
  Lines lines;
  if (!grant) return lines;
  for (const auto& name : grant->names) lines.push_back({name, "leave", of_release(grant->token, was_stopped)});
  return lines;
}

Lines asked(const lock::Operation& operation, const Recorded& recorded) {
  using namespace lock;
  return base::visit(Overload{
                         [&](const Acquire& a) { return asked(a, recorded.reply); },
                         [](const Release& r) {
                           return Lines{{r.name, "release", of_release(r.token, r.was_stopped)}};
                         },
                         [&](const Renew& r) {
                           if (r.is_stopping) return Lines();
                           if (r.is_released) return Lines{{r.name, "release", of_release(r.token, true)}};
                           const auto ttl = count(lease_of(r.ttl, recorded.reply));
                           return Lines{{r.name, "renew", of_token(r.token).number("ttl_ms", ttl)}};
                         },
                         [](const Cancel&) { return Lines(); },
                         [](const ChangePool&) { return Lines(); },
                         [](const RemoveJob&) { return Lines(); },
                         [](const ReportRun&) { return Lines(); },
                         [](const PauseJob&) { return Lines(); },
                         [](const SetStatus& s) { return Lines{asked(s)}; },
                         [](const ClearStatus& c) { return Lines{asked(c)}; },
                         [&](const Leave& l) { return asked_leave(recorded.left, l.was_stopped); },
                         [](const Downgrade& d) {
                           return Lines{{d.name, "downgrade", of_token(d.token)}};
                         },
                         [](const Break& b) {
                           return Lines{{b.name, "break", of_token(b.token).boolean("now", b.now)}};
                         },
                         [&](const Once& o) { return Lines{asked(o, recorded.reply)}; },
                         [](const FinishOnce& f) { return Lines{asked(f)}; },
                         [](const Transaction&) { return Lines(); },
                     },
                     operation);
}

Lines asked(const lock::Query& query) {
  using namespace lock;
  return base::visit(Overload{
                         [](const GetStatus& g) {
                           return Lines{{g.name, "status_get", JsonObject()}};
                         },
                         [](const WaitStatus& w) {
                           return Lines{{w.name, "status_get", JsonObject()}};
                         },
                         [](const CheckHold& c) {
                           return Lines{{c.name, "check", of_token(c.token)}};
                         },
                         [](const auto&) { return Lines(); },
                     },
                     query);
}

// As long as at most one holds, also as `holder`.
void holders_seen(JsonObject& ret, const lock::NameView& view) {
  if (view.holders.empty()) ret.null("holder");
  if (view.holders.size() == 1 && view.holder_count <= 1)
    ret.number("holder", view.holders.front().token.value);
  std::string tokens;
  for (const auto& holder : view.holders) {
    tokens += (tokens.empty() ? "" : ", ") + std::to_string(holder.token.value);
  }
  ret.raw("holders", "[" + tokens + "]");
  if (view.holder_count > view.holders.size()) ret.number("holder_count", view.holder_count);
}

JsonObject seen(const lock::NameView& view) {
  JsonObject ret;
  if (view.record) {
    ret.text("state", view.record->state).number("revision", view.record->revision.value);
    ret.text("value", as_text(view.record->value.view()));
    if (view.record->code) ret.number("code", *view.record->code);
    if (view.record->token) ret.number("token", view.record->token->value);
    if (view.record->cut) ret.boolean("cut", true);
  } else {
    ret.null("state");
  }
  holders_seen(ret, view);
  return ret;
}

JsonObject granted(const std::string& op, const lock::Granted& g) {
  JsonObject ret;
  ret.boolean(op == "once" ? "run" : "granted", true).number("token", g.token.value);
  if (op == "once") ret.number("attempt", std::uint64_t{g.attempt});
  if (g.entries > 1) ret.number("entries", std::uint64_t{g.entries});
  return ret;
}

JsonObject ended(const lock::OnceEnded& e) {
  JsonObject ret;
  ret.text("outcome", e.state).number("code", e.code).text("value", as_text(e.output.view()));
  ret.number("attempt", std::uint64_t{e.attempt}).number("revision", e.revision.value);
  if (e.cut) ret.boolean("cut", true);
  return ret;
}

JsonObject not_granted(const std::string& op) {
  return JsonObject().boolean(op == "once" ? "run" : "granted", false);
}

// NotHeld says `no` to whichever of these was asked.
JsonObject not_held(const std::string& op) {
  const char* key = op == "release"     ? "released"
                    : op == "leave"     ? "left"
                    : op == "downgrade" ? "downgraded"
                    : op == "break"     ? "broken"
                                        : "held";
  return JsonObject().boolean(key, false);
}

JsonObject stale_token(const std::string& op) {
  return JsonObject().boolean(op == "once_finish" ? "finished" : "set", false).boolean("stale_token", true);
}

JsonObject mismatch(const std::string& op, const lock::RevisionMismatch& m) {
  return JsonObject()
      .boolean(op == "status_set" ? "set" : "cleared", false)
      .number("revision", m.actual.value);
}

}  // namespace

std::vector<Described> describe(const Recorded& recorded) {
  return base::visit(
      Overload{[&](const lock::Operation& o) { return asked(o, recorded); },
               [](const lock::Query& q) { return asked(q); }, [](const CloseSession&) { return Lines(); },
               [](const lock::Admin&) { return Lines(); }, [](const RenewSession&) { return Lines(); }},
      recorded.question);
}

std::optional<JsonObject> returned(const std::string& op, const lock::Reply& reply) {
  using namespace lock;
  using Maybe = std::optional<JsonObject>;
  return base::visit(
      Overload{
          [&](const Granted& g) -> Maybe { return granted(op, g); },
          [&](const Held&) -> Maybe { return not_granted(op); },
          [&](const Cancelled&) -> Maybe { return not_granted(op); },
          [&](const Superseded&) -> Maybe { return not_granted(op).boolean("superseded", true); },
          [&](const Deadlock&) -> Maybe { return not_granted(op).boolean("deadlock", true); },
          [](const OnceEnded& e) -> Maybe { return ended(e); },
          [](const OnceFinished& f) -> Maybe {
            JsonObject ret;
            return ret.boolean("finished", true).text("state", f.state).number("revision", f.revision.value);
          },
          [&](const Released&) -> Maybe {
            return JsonObject().boolean(op == "leave" ? "left" : "released", true);
          },
          [](const Downgraded&) -> Maybe { return JsonObject().boolean("downgraded", true); },
          [](const Broken& b) -> Maybe {
            return JsonObject().boolean("broken", true).number("blocked_ms", count(b.blocked_for));
          },
          [](const Renewed&) -> Maybe { return JsonObject().boolean("held", true); },
          [](const HoldStands&) -> Maybe { return JsonObject().boolean("held", true); },
          [&](const NotHeld&) -> Maybe { return not_held(op); },
          [](const StatusSet& s) -> Maybe {
            return JsonObject().boolean("set", true).number("revision", s.revision.value);
          },
          [](const StatusCleared& c) -> Maybe { return JsonObject().boolean("cleared", c.existed); },
          [&](const RevisionMismatch& m) -> Maybe { return mismatch(op, m); },
          [&](const StaleToken&) -> Maybe { return stale_token(op); },
          [](const NameView& view) -> Maybe { return seen(view); },
          [](const auto&) -> Maybe { return std::nullopt; },
      },
      reply);
}

}  // namespace client
