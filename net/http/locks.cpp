// Locks: taken with a lease of their own, which outlives the connection and the session.
#include <nlohmann/json.hpp>

#include "net/http/operations.hpp"
#include "net/http/responses.hpp"
#include "net/render/reply_json.hpp"

namespace net::http {

namespace {

using nlohmann::json;

constexpr lock::Millis kLockLease = std::chrono::seconds(60);

lock::Mode mode_of(Fields& fields) {
  const auto mode = fields.text("mode").value_or("");
  const auto limit = fields.number("limit");
  if (limit) {
    if (!mode.empty() && mode != "counted") fields.refuse("'limit' is that of a counted lock");
    if (*limit > UINT32_MAX) fields.refuse("'limit' is too large");
    return lock::Counted{static_cast<std::uint32_t>(*limit)};
  }
  if (mode == "shared") return lock::Shared{};
  if (!mode.empty() && mode != "exclusive")
    fields.refuse("'mode' is exclusive or shared, or there is a 'limit'");
  return lock::Exclusive{};
}

json grant_of(const lock::Granted& granted, const std::vector<std::string>& names,
              const std::optional<base::Instant>& until) {
  json body = {{"token", granted.token.value},
               {"names", granted.names.empty() ? names : granted.names},
               {"left_ms", left_ms(until)},
               {"entries", granted.entries}};
  if (!granted.slots.empty()) body["slots"] = granted.slots;
  return body;
}

// Nobody waited for the answer any more when it came: what it grants is given back before its session goes.
void leave(const ExchangePtr& exchange, lock::Sequence acquire) {
  exchange->take_back(lock::Leave{acquire}, kAnswerWithin,
                      [exchange](const client::Finished&) { exchange->answer({}); });
}

void on_acquired(const ExchangePtr& exchange, const std::vector<std::string>& names,
                 const client::Finished& finished) {
  const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
  if (const auto* granted = reply ? base::get_if<lock::Granted>(reply) : nullptr) {
    if (exchange->is_deserted()) return leave(exchange, finished.sequence);
    return exchange->answer(answer_of(grant_of(*granted, names, finished.holds_until)));
  }
  exchange->answer(unless_acquired(exchange, finished));
}

void acquire_lock(const ExchangePtr& exchange, const std::string& name) {
  Fields fields(exchange->target(), exchange->request().body);
  lock::Acquire wanted;
  const auto names =
      name.empty() ? fields.texts("names").value_or(std::vector<std::string>()) : std::vector{name};
  const auto mode = mode_of(fields);
  for (const auto& one : names) wanted.locks.push_back({one, mode});
  if (name.empty()) wanted.any = static_cast<std::uint32_t>(fields.number("any").value_or(0));
  wanted.detached = fields.duration("lease").value_or(kLockLease);
  wanted.note = fields.text("note").value_or("");
  wanted.max_hold = fields.duration("max_hold");
  wanted.lock_delay = fields.duration("lock_delay").value_or(lock::Millis(0));
  const auto wait = fields.duration("wait").value_or(lock::Millis(0));
  if (wait > kWaitMax) fields.refuse("'wait' is at most 1h: ask again");
  if (!can_go_on(exchange, fields)) return;
  wanted.wait = wait > lock::Millis(0);
  const auto within = wanted.wait ? base::Duration(wait) : kAnswerWithin;
  exchange->ask(
      lock::Operation(std::move(wanted)), within,
      [exchange, names](const client::Finished& finished) { on_acquired(exchange, names, finished); });
}

void renew_lock(const ExchangePtr& exchange, const std::string& name) {
  Fields fields(exchange->target(), exchange->request().body);
  const lock::Renew renewal{name, token_of(fields), fields.duration("lease").value_or(kLockLease)};
  if (!can_go_on(exchange, fields)) return;
  ask(exchange, lock::Operation(renewal), kAnswerWithin,
      [](const lock::Reply& reply, const client::Finished& finished) -> std::optional<Response> {
        if (!base::holds_alternative<lock::Renewed>(reply)) return std::nullopt;
        return answer_of({{"left_ms", left_ms(finished.holds_until)}});
      });
}

// With a reason it is somebody else's hold that ends.
void release_lock(const ExchangePtr& exchange, const std::string& name) {
  Fields fields(exchange->target(), exchange->request().body);
  const auto token = token_of(fields);
  const auto reason = fields.text("reason");
  const bool at_once = fields.flag("now");
  if (at_once && !reason) fields.refuse("'now' goes with a 'reason' for breaking somebody's hold");
  if (!can_go_on(exchange, fields)) return;
  const auto operation = reason ? lock::Operation(lock::Break{name, token, *reason, at_once})
                                : lock::Operation(lock::Release{name, token});
  ask(exchange, operation, kAnswerWithin,
      [](const lock::Reply& reply, const client::Finished&) -> std::optional<Response> {
        if (base::holds_alternative<lock::Released>(reply)) return answer_of(json::object());
        const auto* broken = base::get_if<lock::Broken>(&reply);
        if (!broken) return std::nullopt;
        return answer_of({{"blocked_for_ms", broken->blocked_for.count()}});
      });
}

// With a token: whether that hold stands.
void look_at_lock(const ExchangePtr& exchange, const std::string& name) {
  Fields fields(exchange->target(), exchange->request().body);
  const auto token = fields.number("token");
  if (!can_go_on(exchange, fields)) return;
  const auto query =
      token ? lock::Query(lock::CheckHold{name, lock::Token(*token)}) : lock::Query(lock::GetStatus{name});
  ask(exchange, query, kAnswerWithin,
      [](const lock::Reply& reply, const client::Finished&) -> std::optional<Response> {
        if (const auto* view = base::get_if<lock::NameView>(&reply))
          return answer_of(net::json_of(*view, view->name));
        const auto* stands = base::get_if<lock::HoldStands>(&reply);
        return stands ? std::optional(answer_of({{"left_ms", stands->left.count()}})) : std::nullopt;
      });
}

void list_locks(const ExchangePtr& exchange, const std::string&) {
  Fields fields(exchange->target(), exchange->request().body);
  const lock::List query{fields.text("prefix").value_or(""), fields.text("after").value_or("")};
  if (!can_go_on(exchange, fields)) return;
  ask(exchange, lock::Query(query), kAnswerWithin,
      [](const lock::Reply& reply, const client::Finished&) -> std::optional<Response> {
        const auto* listing = base::get_if<lock::Listing>(&reply);
        if (!listing) return std::nullopt;
        auto names = json::array();
        for (const auto& view : listing->names) names.push_back(net::json_of(view, view.name));
        return answer_of({{"names", names}, {"more", listing->more}});
      });
}

constexpr Route kLockRoutes[] = {
    {"GET", "/v1/locks", list_locks},     {"POST", "/v1/locks", acquire_lock},
    {"GET", "/v1/locks/*", look_at_lock}, {"POST", "/v1/locks/*", acquire_lock},
    {"PUT", "/v1/locks/*", renew_lock},   {"DELETE", "/v1/locks/*", release_lock},
};

}  // namespace

std::span<const Route> lock_routes() {
  return kLockRoutes;
}

}  // namespace net::http
