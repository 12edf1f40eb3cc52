#include "tests/sim/check/writer/history_write.hpp"

#include <nlohmann/json.hpp>

#include "core/base/overload.hpp"
#include "core/base/parse_integer.hpp"

namespace check {

namespace {

using OrderedJson = nlohmann::ordered_json;

const char* name_of(Mode mode) {
  switch (mode) {
    case Mode::exclusive:
      return "exclusive";
    case Mode::shared:
      return "shared";
    case Mode::counted:
      return "counted";
  }
  return "?";
}

OrderedJson value_json(const Value& value) {
  return value ? OrderedJson(std::string(*value)) : OrderedJson(nullptr);
}

// The value of a register has a type.
OrderedJson typed_json(const Value& value) {
  if (const auto number = value ? whole_number(*value) : std::nullopt) return *number;
  const auto text = value.value_or("");
  if (const auto number = base::parse_integer<std::uint64_t>(text)) return *number;
  if (!text.starts_with('"')) return value_json(value);
  std::string content;
  for (std::size_t i = 1; i + 1 < text.size(); ++i) content += text[text[i] == '\\' ? ++i : i];
  return content;
}

OrderedJson set_json(const StatusSet& op) {
  OrderedJson out{{"state", op.state}};
  if (op.code) out["code"] = *op.code;
  out["value"] = op.value;
  if (op.token) out["token"] = *op.token;
  if (op.if_revision) out["if_revision"] = *op.if_revision;
  out["ttl_ms"] = op.ttl_ms;
  return out;
}

OrderedJson acquire_json(const Acquire& op) {
  OrderedJson out{{"mode", name_of(op.mode)}};
  if (op.mode == Mode::counted) out["limit"] = op.limit;
  out["wait"] = op.wait;
  if (op.detached_ms) out["detached_ms"] = *op.detached_ms;
  if (op.max_hold_ms != 0) out["max_hold_ms"] = op.max_hold_ms;
  if (op.lock_delay_ms != 0) out["lock_delay_ms"] = op.lock_delay_ms;
  if (!op.queue.empty()) out["queue"] = op.queue;
  if (op.queue == "priority") out["level"] = op.level;
  if (op.any > 0) out["any"] = op.any, out["of"] = op.of;
  return out;
}

OrderedJson once_json(const Once& op) {
  OrderedJson out{{"keep_ms", op.keep_ms},
                  {"attempts", op.attempts},
                  {"on_fail", op.replay ? "replay" : "next"},
                  {"input", op.input},
                  {"wait", op.wait}};
  if (op.period) out["period"] = op.period->begins, out["latest"] = op.period->latest;
  if (op.fresh_ms > 0) out["fresh_ms"] = op.fresh_ms;
  if (op.max_hold_ms > 0) out["max_hold_ms"] = op.max_hold_ms;
  if (op.retry_delay_ms > 0) out["retry_delay_ms"] = op.retry_delay_ms;
  if (op.refund != Once::Refund::never)
    out["refund"] = op.refund == Once::Refund::if_left ? "if_left" : "possible";
  if (op.claim) {
    out["claim"] = std::array{"current", "catch_up", "again"}.at(static_cast<std::size_t>(op.claim->kind));
    out["period_ends"] = op.claim->period_ends;
    out["earliest"] = op.claim->earliest;
    if (op.claim->called_at != 0) out["called_at"] = op.claim->called_at;
  }
  return out;
}

OrderedJson finish_json(const OnceFinish& op) {
  OrderedJson out{{"token", op.token}, {"code", op.code}, {"value", op.value}};
  if (op.cut) out["cut"] = true;
  return out;
}

OrderedJson steps_json(const MicroOps& ops) {
  auto list = OrderedJson::array();
  for (const auto& [what, key, value, ttl_ms, keeps_expiry] : ops) {
    OrderedJson one{name_of(what), std::string(key)};
    if (value && what == MicroOp::What::add) one.push_back(whole_number(**value).value_or(0));
    if (value && what != MicroOp::What::add) one.push_back(value_json(*value));
    auto expiry = OrderedJson::object();
    if (ttl_ms) expiry["ttl_ms"] = *ttl_ms;
    if (keeps_expiry) expiry["keep"] = true;
    if (!expiry.empty()) one.push_back(std::move(expiry));
    list.push_back(std::move(one));
  }
  return OrderedJson{{"txn", std::move(list)}};
}

OrderedJson args_json(const Op& op) {
  return visit(
      base::Overload{
          [](const Acquire& o) { return acquire_json(o); },
          [](const Release& o) {
            return OrderedJson{{"token", o.token}};
          },
          [](const Renew& o) {
            return OrderedJson{{"token", o.token}, {"ttl_ms", o.ttl_ms}};
          },
          [](const CheckHold& o) {
            return OrderedJson{{"token", o.token}};
          },
          [](const StatusSet& o) { return set_json(o); },
          [](const StatusClear& o) {
            return o.if_revision ? OrderedJson{{"if_revision", *o.if_revision}} : OrderedJson::object();
          },
          [](const StatusGet&) { return OrderedJson(OrderedJson::object()); },
          [](const Expire& o) {
            OrderedJson out{{"token", o.token}};
            if (o.closed) out["closed"] = true;
            return out;
          },
          [](const Read&) { return OrderedJson(OrderedJson::object()); },
          [](const Write& o) {
            return OrderedJson{{"value", typed_json(o.value)}};
          },
          [](const Cas& o) {
            return OrderedJson{{"from", typed_json(o.from)}, {"to", typed_json(o.to)}};
          },
          [](const Get&) { return OrderedJson(OrderedJson::object()); },
          [](const Put& o) {
            return OrderedJson{{"value", std::string(o.value)}};
          },
          [](const Append& o) {
            return OrderedJson{{"value", std::string(o.value)}};
          },
          [](const Leave& o) {
            return OrderedJson{{"token", o.token}};
          },
          [](const Downgrade& o) {
            return OrderedJson{{"token", o.token}};
          },
          [](const Break& o) {
            return OrderedJson{{"token", o.token}, {"now", o.now}};
          },
          [](const Once& o) { return once_json(o); },
          [](const OnceFinish& o) { return finish_json(o); },
          [](const Txn& o) { return steps_json(o.ops); },
          [&](const auto&) { return OrderedJson(describe(op)); },  // The JSON format lacks the others.
      },
      op);
}

OrderedJson seen_json(const StatusSeen& seen) {
  OrderedJson out;
  if (seen.record) {
    out["state"] = seen.record->state;
    if (seen.record->code) out["code"] = *seen.record->code;
    out["value"] = seen.record->value;
    out["revision"] = seen.record->revision;
    if (seen.record->token) out["token"] = *seen.record->token;
    if (seen.record->cut) out["cut"] = true;
  } else {
    out["state"] = nullptr;
  }
  if (seen.holders.empty()) out["holder"] = nullptr;
  if (seen.holders.size() == 1 && !seen.more) out["holder"] = seen.holders.front();
  out["holders"] = seen.holders;
  if (seen.more) out["holder_count"] = seen.holders.size() + 1;
  return out;
}

const char* stood_key(const Op& op) {
  if (holds_alternative<Release>(op)) return "released";
  if (holds_alternative<Leave>(op)) return "left";
  if (holds_alternative<Downgrade>(op)) return "downgraded";
  return holds_alternative<Break>(op) ? "broken" : "held";
}

OrderedJson not_granted_json(const Op& op, const NotGranted& ret) {
  OrderedJson out{{holds_alternative<Once>(op) ? "run" : "granted", false}};
  if (ret.refused) out[ret.superseded ? "superseded" : "deadlock"] = true;
  return out;
}

OrderedJson outcome_json(const JobOutcome& ret) {
  OrderedJson out{{"outcome", ret.state},
                  {"code", ret.code},
                  {"value", ret.value},
                  {"attempt", ret.attempt},
                  {"revision", ret.revision}};
  if (ret.cut) out["cut"] = true;
  return out;
}

OrderedJson differs_json(const Op& op, const RevisionDiffers& ret) {
  const char* key = holds_alternative<StatusClear>(op) ? "cleared" : "set";
  return OrderedJson{{key, false}, {"revision", ret.actual}};
}

OrderedJson ret_json(const Op& op, const Ret& ret) {
  return visit(base::Overload{
                   [](const Granted& r) {
                     OrderedJson out{{"granted", true}, {"token", r.token}};
                     if (r.entries() > 1) out["entries"] = r.entries();
                     if (r.slot()) out["slot"] = *r.slot();
                     return out;
                   },
                   [&](const NotGranted& r) { return not_granted_json(op, r); },
                   [&](const Stood& r) {
                     return OrderedJson{{stood_key(op), r.yes}};
                   },
                   [](const StatusWritten& r) {
                     return OrderedJson{{"set", true}, {"revision", r.revision}};
                   },
                   [&](const RevisionDiffers& r) { return differs_json(op, r); },
                   [&](const StaleToken&) {
                     const bool once = holds_alternative<OnceFinish>(op);
                     return OrderedJson{{once ? "finished" : "set", false}, {"stale_token", true}};
                   },
                   [](const Cleared& r) {
                     return OrderedJson{{"cleared", r.existed}};
                   },
                   [](const StatusSeen& r) { return seen_json(r); },
                   [](const ValueSeen& r) {
                     return OrderedJson{{"value", value_json(r.value)}};
                   },
                   [](const Swapped& r) {
                     return OrderedJson{{"swapped", r.yes}};
                   },
                   [](const Done&) { return OrderedJson(OrderedJson::object()); },
                   [](const Run& r) {
                     return OrderedJson{{"run", true}, {"token", r.token}, {"attempt", r.attempt}};
                   },
                   [](const JobOutcome& r) { return outcome_json(r); },
                   [](const Finished& r) {
                     return OrderedJson{{"finished", true}, {"state", r.state}, {"revision", r.revision}};
                   },
                   [](const Committed& r) { return steps_json(r.ops); },
                   [](const Elements& r) { return OrderedJson(describe(Ret(r))); },
                   [](const ListsSeen& r) { return OrderedJson(describe(Ret(r))); },
                   [](const ValueDiffers& r) {
                     return OrderedJson{{"differs", {std::string(r.key), value_json(r.value)}}};
                   },
               },
               ret);
}

}  // namespace

std::string to_json(const Operation& operation) {
  OrderedJson out{{"client", operation.client},
                  {"key", std::string(operation.key)},
                  {"op", name_of(operation.op)},
                  {"args", args_json(operation.op)}};
  if (holds_alternative<Txn>(operation.op)) out.erase("key");
  if (operation.group) out["group"] = *operation.group;
  if (operation.asker) {
    out["session"] = operation.asker->session;
    if (!operation.asker->under.empty()) out["under"] = operation.asker->under;
    if (!operation.asker->shown.empty()) out["shown"] = operation.asker->shown;
    if (operation.asker->level != 0) out["level"] = operation.asker->level;
  }
  out["start"] = operation.start;
  if (operation.queued) out["queued"] = *operation.queued;
  out["end"] = operation.end ? OrderedJson(*operation.end) : OrderedJson(nullptr);
  if (operation.ret) out["ret"] = ret_json(operation.op, *operation.ret);
  if (const auto* seen = outcome<ValueSeen>(operation); seen && holds_alternative<Read>(operation.op))
    out["ret"]["value"] = typed_json(seen->value);
  return out.dump(-1, ' ', false, OrderedJson::error_handler_t::replace);
}

std::string to_json(const History& history) {
  std::string lines;
  for (const auto& operation : history) lines += to_json(operation) + "\n";
  return lines;
}

}  // namespace check
