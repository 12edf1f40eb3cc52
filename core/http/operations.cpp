#include "core/http/operations.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/base/parse_integer.hpp"
#include "core/base/random.hpp"
#include "core/client/acquire_result.hpp"
#include "core/client/entry_lease.hpp"
#include "core/client/fit.hpp"
#include "core/http/responses.hpp"

namespace http {

using nlohmann::json;

lock::Sequence sequence_of(std::string_view key) {
  // Servers of every version must compute the same number, and a stream of base::Random never changes.
  const auto hash = base::Random(0, key).next();
  return lock::Sequence((hash >> 8 << 2) + 4);
}

namespace {

Response malformed(const std::string& why) {
  return problem(ErrorCode::malformed, why);
}

std::optional<std::uint64_t> parse_number(const std::string& text) {
  const auto number = base::parse_integer<std::uint64_t>(text);
  return number == 0u ? std::nullopt : number;
}

json grant_of(const lock::Granted& granted, const lock::Operation& operation, json left) {
  json body;
  body["token"] = granted.token.value;
  body["names"] = granted.names.empty() ? client::names_of(operation) : granted.names;
  body["left_ms"] = std::move(left);
  body["entries"] = granted.entries;
  if (!granted.slots.empty()) body["slots"] = granted.slots;
  const auto& request = base::get<lock::Acquire>(operation);
  const auto ignored = client::ignored_by_repetition(request, *request.detached, granted);
  if (!ignored.empty()) body["ignored"] = ignored;
  return body;
}

// The client will not get the token, so the lock is released before the session closes.
void leave(const ExchangePtr& exchange, const holder::Grant& grant, const Response& response = {},
           base::Duration within = kReplyTimeout) {
  const auto session = exchange->client().session();
  const bool is_in_session = session == grant.entry.session;
  const auto on_finished = [=, until = exchange->loop().now() + within](const client::Finished&) {
    // A request may end with its session, while the hold does not.
    const bool has_session_ended = session && exchange->client().session() != session;
    const auto now = exchange->loop().now();
    if (has_session_ended && now < until) return leave(exchange, grant, response, until - now);
    exchange->respond(response);
  };
  exchange->undo(is_in_session ? lock::Operation(grant.leave_unused())
                               : lock::Release{grant.name, grant.granted.token, grant.entry},
                 within, on_finished);
}

using SharedOperation = std::shared_ptr<const lock::Operation>;

void on_granted(const ExchangePtr& exchange, const SharedOperation& operation, const holder::Grant& grant) {
  if (exchange->is_disconnected()) return leave(exchange, grant);
  exchange->confirm(grant, kReplyTimeout, [exchange, operation, grant](const holder::Confirmed& confirmed) {
    // A retry in the client's own session must find the hold.
    const bool may_leave = exchange->request().header("lockd-session").empty();
    if (confirmed.kind != holder::Confirmed::Kind::valid) {
      // A renewal may have taken effect although its reply is late or missing.
      const auto failure = unless_valid(confirmed);
      return may_leave ? leave(exchange, grant, failure) : exchange->respond(failure);
    }
    if (may_leave && exchange->is_disconnected()) return leave(exchange, grant);
    exchange->respond(
        json_response(grant_of(grant.granted, *operation, left_ms(exchange, confirmed.deadline))));
  });
}

client::Outcome outcome_of_wait(const ExchangePtr& exchange, const client::Finished& finished) {
  const auto result = client::interpret_acquire(finished.outcome, exchange->queued());
  const auto* expired = base::get_if<client::WaitExpired>(&result);
  return expired && expired->held ? lock::Reply(*expired->held) : finished.outcome;
}

// The cluster's reply names only the holder, so its note and its owner are read afterwards. A conflict is
// reported without them if that takes longer than this, or if the lock has another holder by then.
constexpr std::chrono::seconds kHolderTimeout{1};

void respond_with_conflict(const ExchangePtr& exchange, const std::string& name, const lock::Held& held) {
  const auto on_status = [exchange, held](const client::Finished& finished) {
    const auto* view = holder::reply_as<lock::NameView>(finished.outcome);
    if (!view) return exchange->respond(conflict_with(held));
    const auto holder = std::ranges::find_if(view->holders, [&](const lock::Holder& one) {
      return one.who == held.holder && one.held_for >= held.held_for;
    });
    exchange->respond(conflict_with(held, holder == view->holders.end() ? nullptr : &*holder));
  };
  exchange->call_in_any_session(lock::Query(lock::GetStatus{name}), kHolderTimeout, on_status);
}

void on_not_granted(const ExchangePtr& exchange, const lock::Acquire& request,
                    const client::Finished& finished) {
  const auto outcome = outcome_of_wait(exchange, finished);
  const auto* held = holder::reply_as<lock::Held>(outcome);
  if (!held || held->holder.empty() || request.locks.size() != 1)
    return exchange->respond(problem_of(outcome));
  respond_with_conflict(exchange, request.locks.front().name, *held);
}

}  // namespace

bool accept_request(const ExchangePtr& exchange, Fields& fields) {
  const auto refuse = [&](const std::string& why) {
    exchange->respond(malformed(why));
    return false;
  };
  if (const auto status = fields.check(); !status) return refuse(status.error());
  const auto& session = exchange->request().header("lockd-session");
  const auto& key = exchange->request().header("idempotency-key");
  if (session.empty()) {
    if (key.empty()) return true;
    return refuse(
        "header Idempotency-Key requires header Lockd-Session; open a session with POST /v1/sessions");
  }
  const auto id = parse_number(session);
  if (!id) return refuse("header Lockd-Session must be a session id returned by POST /v1/sessions");
  const auto& request = exchange->request();
  // The method and the path count, or a key that is reused for another request would get an unrelated reply.
  const auto whole = request.method + " " + exchange->target().path + " " +
                     (key.empty() ? std::to_string(exchange->loop().random_seed()) : key);
  client::Resumed resumed{lock::SessionId(*id), sequence_of(whole)};
  if (!key.empty() && request.method != "GET" && request.method != "HEAD") {
    Fields content(exchange->target(), request.body);
    // A retry may wait for as long as its client has left.
    content.duration("wait");
    resumed.fingerprint = content.fingerprint();
  }
  exchange->resume(resumed);
  return true;
}

lock::Token token_of(Fields& fields) {
  const auto token = fields.number("token");
  if (!token) fields.refuse("field 'token' is required; use the token that was returned with the lock");
  return lock::Token(token.value_or(0));
}

std::optional<std::string> owner_of(Fields& fields) {
  auto owner = fields.text("owner");
  if (owner && (owner->empty() || owner->size() > lock::kOwnerBytesMax))
    fields.refuse("field 'owner' must have 1 to " + std::to_string(lock::kOwnerBytesMax) + " bytes");
  return owner;
}

std::optional<lock::Millis> wait_of(Fields& fields) {
  const auto wait = fields.duration("wait");
  if (wait > std::chrono::hours(1))
    fields.refuse("field 'wait' must be at most 1h; repeat the request to wait longer");
  return wait;
}

Response unless_acquired(const ExchangePtr& exchange, const client::Finished& finished) {
  return problem_of(outcome_of_wait(exchange, finished));
}

Response unless_valid(const holder::Confirmed& confirmed) {
  if (confirmed.kind == holder::Confirmed::Kind::unknown) return problem_of(client::Unknown{});
  return problem(ErrorCode::lease_over,
                 "the request was granted, but its lease or its hold ended before this response; "
                 "send a new request, with a new Idempotency-Key if it had one");
}

void acquire_and_respond(const ExchangePtr& exchange, Fields& fields, lock::Acquire request) {
  request.detached = fields.duration("lease").value_or(lock::kNoExpiry);
  request.terms.origin = base::Bytes(client::origin_with_lease(*request.detached));
  request.note = fields.text("note").value_or("");
  request.terms.owner = base::Bytes(owner_of(fields).value_or(""));
  request.max_hold = fields.duration("max_hold");
  request.lock_delay = fields.duration("lock_delay").value_or(lock::Millis(0));
  const auto wait = wait_of(fields).value_or(lock::Millis(0));
  if (!accept_request(exchange, fields)) return;
  exchange->show_owner(request.terms.owner.view());
  request.wait = wait > lock::Millis(0);
  const auto timeout = request.wait ? base::Duration(wait) : kReplyTimeout;
  // The client's machine or this server may die during a wait. A confirmation of any other grant would double
  // its cost, and would itself leave a moment in which the response can be lost.
  if (request.wait) request.provisional = lock::Provisional::after_wait;
  const auto operation = std::make_shared<const lock::Operation>(std::move(request));
  exchange->call_in_any_session(*operation, timeout, [exchange, operation](const client::Finished& finished) {
    if (!holder::reply_as<lock::Granted>(finished.outcome))
      return on_not_granted(exchange, base::get<lock::Acquire>(*operation), finished);
    on_granted(exchange, operation, holder::Grant::of(*operation, finished));
  });
}

const lock::Refused* refusal_in(const client::Finished& finished, lock::Code code) {
  const auto* refused = holder::reply_as<lock::Refused>(finished.outcome);
  return refused && refused->code == code ? refused : nullptr;
}

// The arguments of the refusal are a maximum, or a minimum and a maximum.
std::optional<std::int64_t> nearest_allowed(std::int64_t value, const client::Finished& finished,
                                            lock::Code code) {
  const auto* refused = refusal_in(finished, code);
  if (!refused || refused->arguments.empty()) return std::nullopt;
  const auto& limits = refused->arguments;
  const auto max = base::parse_integer<std::int64_t>(limits.back());
  if (max && value > *max) return max;
  const auto min = base::parse_integer<std::int64_t>(limits.front());
  return limits.size() > 1 && min > value ? min : std::nullopt;
}

void call_and_respond(const ExchangePtr& exchange, client::Question request, base::Duration timeout,
                      ResponseBuilder build_response) {
  exchange->call_in_any_session(
      std::move(request), timeout,
      [exchange, build_response = std::move(build_response)](const client::Finished& finished) {
        const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
        auto response = reply ? build_response(*reply, finished) : std::nullopt;
        exchange->respond(response ? *response : problem_of(finished.outcome));
      });
}

json left_ms(const ExchangePtr& exchange, const std::optional<base::Instant>& until) {
  if (!until) return {};
  const auto left = std::chrono::floor<lock::Millis>(*until - exchange->loop().now());
  return lock::is_endless(left) ? json() : json(std::max(left, lock::Millis(0)).count());
}

}  // namespace http
