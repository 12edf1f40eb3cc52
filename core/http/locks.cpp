// Routes for locks. A hold has its own lease, which outlives the connection and the session.
#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/client/entry_lease.hpp"
#include "core/http/listings.hpp"
#include "core/http/operations.hpp"
#include "core/http/responses.hpp"

namespace http {

namespace {

using nlohmann::json;

lock::Mode mode_of(Fields& fields) {
  const auto mode = fields.text("mode").value_or("");
  const auto limit = fields.number("limit");
  if (limit) {
    if (!mode.empty() && mode != "counted")
      fields.refuse("field 'limit' is only for counted locks; omit 'mode'");
    if (*limit > UINT32_MAX) fields.refuse("field 'limit' is too large");
    return lock::Counted{static_cast<std::uint32_t>(*limit)};
  }
  if (mode == "shared") return lock::Shared{};
  if (!mode.empty() && mode != "exclusive")
    fields.refuse("field 'mode' must be exclusive or shared; for a counted lock, set 'limit'");
  return lock::Exclusive{};
}

void acquire_lock(const ExchangePtr& exchange, const std::string& name) {
  Fields fields(exchange->target(), exchange->request().body);
  lock::Acquire request;
  const auto names =
      name.empty() ? fields.texts("names").value_or(std::vector<std::string>()) : std::vector{name};
  const auto mode = mode_of(fields);
  for (const auto& one : names) request.locks.push_back({one, mode});
  if (name.empty()) request.any = static_cast<std::uint32_t>(fields.number("any").value_or(0));
  acquire_and_respond(exchange, fields, std::move(request));
}

// A request names its hold by the token or by the owner.
struct HoldName {
  lock::Token token;
  std::optional<std::string> owner;
};

constexpr const char* kOwnerAndToken = "field 'owner' replaces 'token'; send only one of them";

HoldName hold_name_of(Fields& fields) {
  auto owner = owner_of(fields);
  if (!owner) return {token_of(fields), {}};
  if (fields.number("token")) fields.refuse(kOwnerAndToken);
  return {{}, std::move(owner)};
}

// Passes the hold's token to `then`, with the owner's entry if the request has an owner.
void find_hold(const ExchangePtr& exchange, const std::string& name, const HoldName& hold,
               const std::function<void(const lock::EntryList&)>& then) {
  if (!hold.owner) return then({.token = hold.token});
  exchange->call(lock::Query(lock::GetEntries{name, {}, *hold.owner}), kReplyTimeout,
                 [exchange, then](const client::Finished& finished) {
                   const auto* found = holder::reply_as<lock::EntryList>(finished.outcome);
                   found ? then(*found) : exchange->respond(problem_of(finished.outcome));
                 });
}

// A client that has named an owner may not know the token.
Response lease_of(const json& left, const lock::EntryList& found) {
  json body = {{"left_ms", left}};
  if (!found.entries.empty()) body["token"] = found.token.value;
  return json_response(body);
}

void renew_by(const ExchangePtr& exchange, const std::string& name, const lock::EntryList& found,
              lock::Millis lease) {
  call_and_respond(exchange, lock::Operation(lock::Renew{name, found.token, lease}), kReplyTimeout,
                   [exchange, found](const lock::Reply& reply,
                                     const client::Finished& finished) -> std::optional<Response> {
                     if (!base::holds_alternative<lock::Renewed>(reply)) return std::nullopt;
                     if (finished.holds_until <= exchange->loop().now() + holder::kLeastLeft)
                       return unless_valid({holder::Confirmed::Kind::ended});
                     return lease_of(left_ms(exchange, finished.holds_until), found);
                   });
}

void renew_lock(const ExchangePtr& exchange, const std::string& name) {
  Fields fields(exchange->target(), exchange->request().body);
  const auto hold = hold_name_of(fields);
  const auto lease = fields.duration("lease");
  if (!accept_request(exchange, fields)) return;
  find_hold(exchange, name, hold, [exchange, name, lease](const lock::EntryList& found) {
    if (lease || !found.entries.empty())
      return renew_by(exchange, name, found, lease.value_or(client::lease_to_renew(found)));
    const auto on_entries = [=](const client::Finished& read) {
      const auto renewal = client::lease_to_renew(read.outcome);
      renewal ? renew_by(exchange, name, found, *renewal) : exchange->respond(problem_of(read.outcome));
    };
    exchange->call_in_any_session(lock::Query(lock::GetEntries{name, found.token}), kReplyTimeout,
                                  on_entries);
  });
}

Response response_to_release(const client::Outcome& outcome) {
  if (holder::reply_as<lock::Released>(outcome)) return {.body = "{}\n"};
  const auto* broken = holder::reply_as<lock::Broken>(outcome);
  return broken ? json_response({{"blocked_for_ms", broken->blocked_for.count()}}) : problem_of(outcome);
}

// Ends the entries that `session` has in the hold, one by one. Responds with `if_none` if it has none.
void release_entries(const ExchangePtr& exchange, const lock::GetEntries& hold, lock::SessionId session,
                     const Response& if_none) {
  exchange->call(lock::Query(hold), kReplyTimeout, [=](const client::Finished& listed) {
    if (!holder::has_reply(listed.outcome)) return exchange->respond(problem_of(client::Unknown{}));
    const auto* list = holder::reply_as<lock::EntryList>(listed.outcome);
    if (!list) return exchange->respond(if_none);
    const auto own = std::ranges::find(list->entries, session, &lock::ListedEntry::session);
    if (own == list->entries.end()) return exchange->respond(if_none);
    const lock::Operation release =
        lock::release_of_owner(hold.name, {.entries = {*own}, .token = hold.token});
    exchange->call(release, kReplyTimeout, [=](const client::Finished& released) {
      if (!holder::reply_as<lock::Released>(released.outcome))
        return exchange->respond(problem_of(client::Unknown{}));
      release_entries(exchange, hold, session, response_to_release(released.outcome));
    });
  });
}

// No reply is stored, so a copy of the request must be harmless: it ends only entries of the full session, or
// the only entry of a token. A copy cannot tell whether an earlier one has succeeded, so it fails with
// `full`.
void release_for_full_session(const ExchangePtr& exchange, lock::Release release, const Response& full) {
  const auto session = exchange->leave_own_session();
  if (release.entry && release.entry->session != session) return exchange->respond(full);
  const lock::GetEntries hold{release.name, release.token};
  release.refuses_nested = !release.entry;
  exchange->call(lock::Operation(std::move(release)), kReplyTimeout, [=](const client::Finished& finished) {
    if (refusal_in(finished, lock::Code::entry_not_named))
      return release_entries(exchange, hold, session, full);
    const bool may_be_applied = holder::reply_as<lock::Released>(finished.outcome) ||
                                base::holds_alternative<client::Unknown>(finished.outcome);
    exchange->respond(may_be_applied ? response_to_release(finished.outcome) : full);
  });
}

// With a reason, the request breaks another client's hold.
void release_lock(const ExchangePtr& exchange, const std::string& name) {
  Fields fields(exchange->target(), exchange->request().body);
  const auto hold = hold_name_of(fields);
  const auto reason = fields.text("reason");
  const bool at_once = fields.flag("now");
  if (at_once && !reason) fields.refuse("field 'now' is only for breaking a hold; add a 'reason'");
  if (!accept_request(exchange, fields)) return;
  find_hold(exchange, name, hold, [=](const lock::EntryList& found) {
    lock::Operation operation = lock::Release{.name = name, .token = found.token, .reports_end = true};
    if (!found.entries.empty()) operation = lock::release_of_owner(name, found);
    if (reason) operation = lock::Break{name, found.token, *reason, at_once};
    exchange->call_in_any_session(operation, kReplyTimeout, [=](const client::Finished& finished) {
      const auto response = response_to_release(finished.outcome);
      const auto* release = base::get_if<lock::Release>(&operation);
      if (!release || !refusal_in(finished, lock::Code::too_many_replies)) return exchange->respond(response);
      release_for_full_session(exchange, *release, response);
    });
  });
}

void check_lock(const ExchangePtr& exchange, const std::string& name, const lock::EntryList& found) {
  call_and_respond(exchange, lock::Query(lock::CheckHold{name, found.token}), kReplyTimeout,
                   [found](const lock::Reply& reply, const client::Finished&) -> std::optional<Response> {
                     const auto* hold = base::get_if<lock::HoldStands>(&reply);
                     if (hold == nullptr) return std::nullopt;
                     return lease_of(lock::is_endless(hold->left) ? json() : json(hold->left.count()), found);
                   });
}

// With a token or an owner, the request checks whether that hold is still valid.
void read_lock(const ExchangePtr& exchange, const std::string& name) {
  Fields fields(exchange->target(), exchange->request().body);
  const auto token = fields.number("token");
  const auto owner = owner_of(fields);
  if (token && owner) fields.refuse(kOwnerAndToken);
  if (!accept_request(exchange, fields)) return;
  if (token || owner) {
    return find_hold(exchange, name, {lock::Token(token.value_or(0)), owner},
                     [exchange, name](const lock::EntryList& found) { check_lock(exchange, name, found); });
  }
  call_and_respond(exchange, lock::Query(lock::GetStatus{name}), kReplyTimeout,
                   [exchange](const lock::Reply& reply, const client::Finished&) -> std::optional<Response> {
                     const auto* view = base::get_if<lock::NameView>(&reply);
                     return view ? std::optional(json_response(json_of_name(exchange, *view))) : std::nullopt;
                   });
}

void list_locks(const ExchangePtr& exchange, const std::string&) {
  Fields fields(exchange->target(), exchange->request().body);
  respond_with_listing(exchange, fields, {{}, {}, false, name_kind_of(fields)});
}

constexpr Route kLockRoutes[] = {
    {"GET", "/v1/locks", list_locks},   {"POST", "/v1/locks", acquire_lock},
    {"GET", "/v1/locks/*", read_lock},  {"POST", "/v1/locks/*", acquire_lock},
    {"PUT", "/v1/locks/*", renew_lock}, {"DELETE", "/v1/locks/*", release_lock},
};

}  // namespace

std::span<const Route> lock_routes() {
  return kLockRoutes;
}

}  // namespace http
