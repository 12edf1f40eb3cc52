#include "core/history/history.hpp"

#include <algorithm>
#include <utility>

#include "core/base/check.hpp"
#include "core/client/fit.hpp"
#include "core/history/history_words.hpp"

namespace client {

namespace {

template <class Ids>
std::string list(const Ids& ids) {
  std::string out;
  for (const auto id : ids) out += (out.empty() ? "[" : ", ") + std::to_string(id.value);
  return out + "]";
}

// A request for a pool with members is in a member's queue only while it is eligible for that member.
bool is_for_members(const Recorded& recorded) {
  const auto* acquire = base::get_if<lock::Acquire>(base::get_if<lock::Operation>(&recorded.question));
  return acquire && acquire->members;
}

std::string line(const Recorded& recorded, const Described& d, std::optional<std::uint64_t> group,
                 std::optional<std::int64_t> end, const std::optional<JsonObject>& ret) {
  JsonObject object;
  object.number("client", recorded.client).text("key", d.key).text("op", d.op).raw("args", d.args.str());
  if (group) object.number("group", *group);
  if (recorded.asker) {
    const auto& [session, under, level] = *recorded.asker;
    object.number("session", session.value);
    if (!under.sessions.empty()) object.raw("under", list(under.sessions));
    if (!under.tokens.empty()) object.raw("shown", list(under.tokens));
    if (level) object.number("level", level->value);
  }
  object.number("start", recorded.start_ns);
  if (recorded.queued_ns && d.op == "acquire" && !is_for_members(recorded))
    object.number("queued", *recorded.queued_ns);
  if (end) {
    object.number("end", *end);
  } else {
    object.null("end");
  }
  if (ret) object.raw("ret", ret->str());
  return object.str();
}

// A run of a Once has left its mark on the record, as a hold has in its queue.
bool is_bound(const lock::Operation& operation) {
  const auto* acquire = base::get_if<lock::Acquire>(&operation);
  return (acquire && !acquire->detached) || base::holds_alternative<lock::Once>(operation);
}

// What becomes of it says the same of each name as a request for that name alone.
bool wants_one_of_a_pool(const Recorded& recorded) {
  const auto* operation = base::get_if<lock::Operation>(&recorded.question);
  const auto* acquire = operation ? base::get_if<lock::Acquire>(operation) : nullptr;
  return acquire && acquire->any == 1;
}

// The hold may stand without that entry.
bool says_nothing_of_the_hold(const Recorded& recorded) {
  const auto* operation = base::get_if<lock::Operation>(&recorded.question);
  const auto* release = operation ? base::get_if<lock::Release>(operation) : nullptr;
  const auto* renew = operation ? base::get_if<lock::Renew>(operation) : nullptr;
  const auto* downgrade = operation ? base::get_if<lock::Downgrade>(operation) : nullptr;
  const bool names_entry = (release && (release->entry || release->is_surplus)) || (renew && renew->entry) ||
                           (downgrade && downgrade->entry);
  return names_entry && base::holds_alternative<lock::NotHeld>(*recorded.reply);
}

// Returns whether a Once that may have waited was refused because its job is paused.
bool ended_by_pause(const Recorded& recorded) {
  const auto* once = base::get_if<lock::Once>(base::get_if<lock::Operation>(&recorded.question));
  const auto* refused = recorded.reply ? base::get_if<lock::Refused>(&*recorded.reply) : nullptr;
  return once && once->wait && refused && refused->code == lock::Code::job_paused;
}

// Describes an Acquire or a Once that gave up waiting. Returns nullopt if the history needs no line for it.
std::optional<Recorded> given_up(Recorded waited, std::int64_t end_ns) {
  const auto* operation = base::get_if<lock::Operation>(&waited.question);
  const auto* acquire = base::get_if<lock::Acquire>(operation);
  const auto* once = base::get_if<lock::Once>(operation);
  if (!(acquire && acquire->wait) && !(once && once->wait)) return std::nullopt;
  waited.end_ns = end_ns;
  waited.reply = lock::Held{};
  return waited;
}

// A request may have stood before others until it was refused: if it was told so, if its account lost the
// right, if its owner got some of its names, if its connection closed, if it was detached and its session
// expired, or if its job was paused.
std::optional<Recorded> ended_in_line(const Recorded& recorded) {
  const auto* operation = base::get_if<lock::Operation>(&recorded.question);
  if (!operation || !recorded.reply || !recorded.end_ns) return std::nullopt;
  const auto* refused = base::get_if<lock::Refused>(&*recorded.reply);
  const bool lost_right = refused && (refused->code == lock::Code::lacks_right ||
                                      refused->code == lock::Code::anonymous_lacks_right);
  const bool expired =
      base::holds_alternative<lock::SessionExpired>(*recorded.reply) && !is_bound(*operation);
  const bool is_paused_claim = ended_by_pause(recorded) && base::get<lock::Once>(*operation).claim;
  const bool has_waited = refused && !ended_by_pause(recorded) &&
                          (recorded.queued_ns || refused->code == lock::Code::holds_some_names ||
                           refused->code == lock::Code::waiter_disconnected);
  // A job that has waited may have left a pending record.
  const bool is_replaced_job = base::holds_alternative<lock::Superseded>(*recorded.reply) &&
                               base::holds_alternative<lock::Once>(*operation);
  return lost_right || has_waited || expired || is_paused_claim || is_replaced_job
             ? given_up(recorded, *recorded.end_ns)
             : std::nullopt;
}

// An Acquire whose owner had the lock already has only extended the lease.
std::optional<Recorded> as_renewal(const Recorded& recorded) {
  const auto* granted = recorded.reply ? base::get_if<lock::Granted>(&*recorded.reply) : nullptr;
  if (granted == nullptr || !granted->existing) return std::nullopt;
  const auto& operation = base::get<lock::Operation>(recorded.question);
  const auto lease = base::get<lock::Acquire>(operation).detached.value_or(lock::Millis(0));
  Recorded renewal = recorded;
  renewal.question =
      lock::Operation(lock::Renew{names_granted(operation, granted->names).front(), granted->token, lease});
  renewal.reply = lock::Renewed{granted->lease};
  return renewal;
}

}  // namespace

bool is_unknown(const Recorded& recorded) {
  if (!recorded.end_ns || !recorded.reply) return true;
  const auto* operation = base::get_if<lock::Operation>(&recorded.question);
  // Such an entry ends at a later release, or with its new lease.
  const auto* renew = base::get_if<lock::Renew>(operation);
  if (renew && renew->is_released && base::holds_alternative<lock::Renewed>(*recorded.reply)) return true;
  // A later release completes this one.
  if (const auto* released = base::get_if<lock::Released>(&*recorded.reply)) return released->is_deferred;
  // A waiter without a claim may have left a pending record.
  if (ended_by_pause(recorded)) return !base::get<lock::Once>(*operation).claim;
  return operation && is_bound(*operation) && base::holds_alternative<lock::SessionExpired>(*recorded.reply);
}

std::vector<std::string> history_lines(const Recorded& recorded, std::uint64_t next_line) {
  std::vector<std::string> lines;
  if (const auto renewal = as_renewal(recorded)) {
    // Until its owner got the lock, the request stood before others or replaced an older one.
    const bool has_waited = base::get<lock::Granted>(*recorded.reply).waited;
    if (const auto waited = has_waited ? given_up(recorded, *recorded.end_ns) : std::nullopt)
      lines = history_lines(*waited, next_line);
    lines.push_back(history_lines(*renewal, next_line).at(0));
    return lines;
  }
  if (const auto waited = ended_in_line(recorded)) return history_lines(*waited, next_line);
  const bool unknown = is_unknown(recorded);
  // A read that nobody saw says nothing.
  if (unknown && base::holds_alternative<lock::Query>(recorded.question)) return lines;
  if (!unknown && says_nothing_of_the_hold(recorded)) return lines;
  const auto described = describe(recorded);
  const bool is_one_request = described.size() > 1 && !wants_one_of_a_pool(recorded);
  const auto group = is_one_request ? std::optional(next_line) : std::nullopt;
  for (const auto& d : described) {
    auto ret = unknown ? std::nullopt : returned(d.op, d.left ? lock::Reply(lock::Held{}) : *recorded.reply);
    if (!unknown && !ret) return {};
    if (ret && d.slot) ret->number("slot", std::uint64_t{*d.slot});
    lines.push_back(line(recorded, d, group, unknown ? std::nullopt : recorded.end_ns, ret));
  }
  return lines;
}

std::optional<std::string> history_line(const Recorded& recorded) {
  auto lines = history_lines(recorded, 0);
  if (lines.empty()) return std::nullopt;
  CHECK(lines.size() == 1);
  return std::move(lines.front());
}

bool Recorder::record(Recorded call, const Finished& finished, std::int64_t end_ns,
                      std::optional<LateGrant> late) {
  if (finished.undone) {
    const LateGrant own{std::max(finished.undone->granted.since_origin.count(), call.start_ns)};
    record_late_grant(std::move(call), finished, late.value_or(own));
    return false;
  }
  if (base::holds_alternative<TimedOut>(finished.outcome)) {
    if (const auto waited = given_up(std::move(call), end_ns)) add(*waited);
    return true;
  }
  if (const auto* reply = base::get_if<lock::Reply>(&finished.outcome)) {
    call.end_ns = end_ns;
    call.reply = *reply;
  }
  add(call);
  return !is_unknown(call);
}

void Recorder::record_late_grant(Recorded call, const Finished& finished, LateGrant late) {
  const Undone& undone = *finished.undone;
  const auto& operation = base::get<lock::Operation>(call.question);
  const auto* acquire = base::get_if<lock::Acquire>(&operation);
  // The client does not learn which attempt a run was, so the outcome of a Once stays unknown.
  if (acquire != nullptr) {
    lock::Granted granted{undone.token, {}, true};
    granted.names = undone.names;
    granted.entries = undone.entries;
    call.end_ns = late.granted_ns;
    call.reply = std::move(granted);
  }
  add(call);
  const auto names = names_granted(operation, undone.names);
  // A TimedOut does not tell whether the hold was still there, so the outcome of the Leave is unknown.
  const bool has_left = base::holds_alternative<TimedOut>(finished.outcome);
  if (has_left)
    add({call.client,
         lock::Operation(lock::Leave{}),
         late.granted_ns,
         {},
         {},
         Grant{names, undone.token},
         call.asker});
  // A re-acquisition ends with the maximum hold of the first grant.
  const bool ends_by_itself = acquire != nullptr
                                  ? acquire->max_hold || acquire->detached || undone.entries > 1
                                  : base::get<lock::Once>(operation).max_hold.has_value();
  const bool was_held = has_left && !ends_by_itself && !late.may_have_ended;
  for (const auto& name : names)
    add_expiry(call.client, name, undone.token, was_held ? late.granted_ns : call.start_ns, !has_left);
}

std::string expiry_line(std::uint64_t client, const std::string& name, lock::Token token,
                        std::int64_t start_ns, bool closed) {
  Recorded expiry;
  expiry.client = client;
  expiry.start_ns = start_ns;
  JsonObject args;
  args.number("token", token.value);
  if (closed) args.boolean("closed", true);
  return line(expiry, Described{name, "expire", args}, std::nullopt, std::nullopt, std::nullopt);
}

}  // namespace client
