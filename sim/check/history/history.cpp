#include "sim/check/history/history.hpp"

#include <algorithm>

#include "core/base/overload.hpp"

namespace check {

namespace {

std::string number(const char* name, std::uint64_t v) {
  return std::string(" ") + name + "=" + std::to_string(v);
}

std::string quoted(const std::string& text) {
  constexpr std::size_t shown_max = 24;
  if (text.size() <= shown_max) return "\"" + text + "\"";
  return "\"" + text.substr(0, shown_max) + "...\" (" + std::to_string(text.size()) + " bytes)";
}

std::string shown(const Value& value) {
  return std::string(value.value_or("nil"));
}

std::string describe_acquire(const Acquire& op) {
  std::string out = op.wait ? "acquire" : "acquire without waiting";
  if (op.mode == Mode::shared) out += " shared";
  if (op.mode == Mode::counted) out += " one of " + std::to_string(op.limit);
  if (op.any > 0) {
    out += " any " + std::to_string(op.any) + " of " +
           (op.of.size() == 1 ? op.of.front() : std::to_string(op.of.size()));
  }
  if (!op.queue.empty()) out += " " + op.queue;
  if (op.is_pinned) out += " pinned";
  if (op.lock_delay_ms != 0) out += " delay=" + std::to_string(op.lock_delay_ms) + "ms";
  if (op.max_hold_ms != 0) out += " max=" + std::to_string(op.max_hold_ms) + "ms";
  return out;
}

std::string describe_set(const StatusSet& op) {
  std::string out = "status_set " + op.state;
  if (op.code) out += " code=" + std::to_string(*op.code);
  if (!op.value.empty()) out += " value=" + quoted(op.value);
  if (op.token) out += number("token", *op.token);
  if (op.if_revision) out += number("if_revision", *op.if_revision);
  return out;
}

std::string describe_record(const RecordSeen& record) {
  std::string out = record.state;
  if (record.code) out += " code=" + std::to_string(*record.code);
  if (!record.value.empty()) out += " value=" + quoted(record.value);
  out += number("revision", record.revision);
  if (record.token) out += number("token", *record.token);
  return out;
}

std::string by(const Value& owner) {
  return owner ? " by " + shown(owner) : "";
}

std::string describe_steps(const ListTxn& txn) {
  std::string out;
  for (const auto& [key, appended] : txn.steps)
    out += (out.empty() ? " " : ", ") + (appended ? "append " + key + " " + shown(appended) : "r " + key);
  return out;
}

// Shows only the end of a long list.
std::string describe_elements(const Elements& elements) {
  constexpr std::size_t shown_max = 8;
  const auto hidden = elements.all.size() - std::min(elements.all.size(), shown_max);
  std::string out = hidden > 0 ? "(" + std::to_string(hidden) + " more)" : "";
  for (auto i = hidden; i < elements.all.size(); ++i) out += (i > 0 ? " " : "") + elements.all[i];
  return "[" + out + "]";
}

std::string describe_lists(const ListsSeen& seen) {
  std::string out;
  for (const auto& list : seen.lists) out += (out.empty() ? "" : ", ") + describe_elements(list);
  return out.empty() ? "ok" : out;
}

}  // namespace

bool is_outcome(const ListTxn& txn, const Ret& ret) {
  const auto* seen = get_if<ListsSeen>(&ret);
  const auto reads = std::ranges::count_if(txn.steps, [](const auto& step) { return !step.appended; });
  return seen && std::ssize(seen->lists) == reads;
}

bool is_outcome(const Txn& txn, const Ret& ret) {
  const auto* committed = get_if<Committed>(&ret);
  return committed ? is_outcome(txn.ops, committed->ops) : holds_alternative<ValueDiffers>(ret);
}

const char* name_of(const Op& op) {
  return visit(base::Overload{
                   [](const Acquire&) { return "acquire"; },
                   [](const Release&) { return "release"; },
                   [](const Renew&) { return "renew"; },
                   [](const CheckHold&) { return "check"; },
                   [](const StatusSet&) { return "status_set"; },
                   [](const StatusClear&) { return "status_clear"; },
                   [](const StatusGet&) { return "status_get"; },
                   [](const Expire&) { return "expire"; },
                   [](const Read&) { return "read"; },
                   [](const Write&) { return "write"; },
                   [](const Cas&) { return "cas"; },
                   [](const Get&) { return "get"; },
                   [](const Put&) { return "put"; },
                   [](const Append&) { return "append"; },
                   [](const Leave&) { return "leave"; },
                   [](const Downgrade&) { return "downgrade"; },
                   [](const Break&) { return "break"; },
                   [](const Once&) { return "once"; },
                   [](const OnceFinish&) { return "once_finish"; },
                   [](const Txn&) { return "txn"; },
                   [](const MutexAcquire&) { return "acquire"; },
                   [](const MutexRelease&) { return "release"; },
                   [](const Add&) { return "add"; },
                   [](const ListTxn&) { return "txn"; },
               },
               op);
}

std::string describe(const Op& op) {
  return visit(base::Overload{
                   [](const Acquire& o) { return describe_acquire(o); },
                   [](const Release& o) { return "release" + number("token", o.token) + (o.was_stopped ? " stopped" : ""); },
                   [](const Renew& o) { return "renew" + number("token", o.token); },
                   [](const CheckHold& o) { return "check" + number("token", o.token); },
                   [](const StatusSet& o) { return describe_set(o); },
                   [](const StatusClear& o) {
                     return "status_clear" + (o.if_revision ? number("if_revision", *o.if_revision) : "");
                   },
                   [](const StatusGet&) { return std::string("status_get"); },
                   [](const Expire& o) { return "possible expiry" + number("token", o.token); },
                   [](const Read&) { return std::string("read"); },
                   [](const Write& o) { return "write " + shown(o.value); },
                   [](const Cas& o) { return "cas " + shown(o.from) + " to " + shown(o.to); },
                   [](const Get&) { return std::string("get"); },
                   [](const Put& o) { return "put " + quoted(o.value); },
                   [](const Append& o) { return "append " + quoted(o.value); },
                   [](const Leave& o) { return "leave" + number("token", o.token) + (o.was_stopped ? " stopped" : ""); },
                   [](const Downgrade& o) { return "downgrade" + number("token", o.token); },
                   [](const Break& o) { return (o.now ? "break now" : "break") + number("token", o.token); },
                   [](const Once&) { return std::string("once"); },
                   [](const OnceFinish& o) {
                     return "finish" + number("token", o.token) + " code=" + std::to_string(o.code) +
                            (o.value.empty() ? "" : " value=" + quoted(o.value));
                   },
                   [](const Txn& o) { return "txn " + describe(o.ops); },
                   [](const MutexAcquire& o) { return "acquire" + by(o.owner); },
                   [](const MutexRelease& o) { return "release" + by(o.owner); },
                   [](const Add& o) { return "add " + o.value; },
                   [](const ListTxn& o) { return "txn" + describe_steps(o); },
               },
               op);
}

std::string describe(const std::optional<Ret>& ret) {
  if (!ret) return "?";
  return visit(
      base::Overload{
          [](const Granted& r) {
            return "token " + std::to_string(r.token) +
                   (r.entries() > 1 ? " entry " + std::to_string(r.entries()) : "") +
                   (r.slot() ? " slot " + std::to_string(*r.slot()) : "");
          },
          [](const NotGranted& r) { return std::string(r.refused ? "refused" : "not granted"); },
          [](const Stood& r) { return std::string(r.yes ? "yes" : "no such hold"); },
          [](const StatusWritten& r) { return "revision " + std::to_string(r.revision); },
          [](const RevisionDiffers& r) {
            return r.actual == 0 ? std::string("refused: no record")
                                 : "refused: revision " + std::to_string(r.actual);
          },
          [](const StaleToken&) { return std::string("refused: stale token"); },
          [](const Cleared& r) { return std::string(r.existed ? "cleared" : "no record"); },
          [](const StatusSeen& r) {
            std::string out = r.record ? describe_record(*r.record) : "no record";
            if (r.holders.empty()) return out + " free";
            for (const auto holder : r.holders) out += number("holder", holder);
            return out;
          },
          [](const ValueSeen& r) { return shown(r.value); },
          [](const Swapped& r) { return std::string(r.yes ? "swapped" : "another value"); },
          [](const Done&) { return std::string("ok"); },
          [](const Run& r) { return "run" + number("token", r.token) + number("attempt", r.attempt); },
          [](const JobOutcome& r) {
            return r.state + " code=" + std::to_string(r.code) +
                   (r.value.empty() ? "" : " value=" + quoted(r.value)) + number("attempt", r.attempt) +
                   number("revision", r.revision);
          },
          [](const Finished& r) { return r.state + number("revision", r.revision); },
          [](const Committed& r) { return describe_outcome(r.ops); },
          [](const ValueDiffers& r) { return "refused: " + r.key + " is not " + shown(r.value); },
          [](const Elements& r) { return describe_elements(r); },
          [](const ListsSeen& r) { return describe_lists(r); },
      },
      *ret);
}

}  // namespace check
