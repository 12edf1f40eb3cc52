// Keys and their values, and transactions on them.
#include <nlohmann/json.hpp>

#include "core/http/operations.hpp"
#include "core/http/responses.hpp"
#include "core/render/base64.hpp"
#include "core/render/key_json.hpp"
#include "core/render/transaction_json.hpp"

namespace http {

namespace {

using nlohmann::json;

std::optional<Response> committed(const lock::Reply& reply, const client::Finished&) {
  const auto* done = base::get_if<lock::Committed>(&reply);
  return done ? std::optional(json_response(render::json_of(*done))) : std::nullopt;
}

void transact(const ExchangePtr& exchange, lock::Transaction transaction) {
  // A transaction that exceeds a frame never reaches the server, which would name the limit on values.
  if (const auto checked = lock::check(transaction); !checked)
    return exchange->respond(problem_of(lock::Reply(checked.failure())));
  call_and_respond(exchange, lock::Operation(std::move(transaction)), kReplyTimeout, committed);
}

void read_key(const ExchangePtr& exchange, const std::string& key) {
  Fields fields(exchange->target(), exchange->request().body);
  if (!accept_request(exchange, fields)) return;
  call_and_respond(exchange, lock::Query(lock::GetKeys{lock::only(key)}), kReplyTimeout,
                   [key](const lock::Reply& reply, const client::Finished&) -> std::optional<Response> {
                     const auto* found = base::get_if<lock::Keys>(&reply);
                     if (!found) return std::nullopt;
                     if (found->keys.empty())
                       return problem(ErrorCode::no_key, "key '" + key + "' not found");
                     return json_response(render::json_of(found->keys.front(), key));
                   });
}

// If a page has `more`, the client requests the next one with its last key as `after`.
void list_keys(const ExchangePtr& exchange, const std::string&) {
  Fields fields(exchange->target(), exchange->request().body);
  auto range = lock::beginning_with(fields.text("prefix").value_or(""));
  if (const auto after = fields.text("after"); after && lock::contains(range, *after))
    range.first = *after + '\0';
  if (!accept_request(exchange, fields)) return;
  call_and_respond(exchange, lock::Query(lock::GetKeys{range}), kReplyTimeout,
                   [](const lock::Reply& reply, const client::Finished&) -> std::optional<Response> {
                     const auto* found = base::get_if<lock::Keys>(&reply);
                     if (!found) return std::nullopt;
                     auto keys = json::array();
                     for (const auto& view : found->keys) keys.push_back(render::json_of(view, view.key));
                     return json_response({{"keys", keys}, {"more", found->more}});
                   });
}

void write_key(const ExchangePtr& exchange, const std::string& key) {
  Fields fields(exchange->target(), exchange->request().body);
  lock::PutKey put;
  put.key = key;
  const auto value = fields.text("value"), encoded = fields.text("value_base64");
  const auto bytes = encoded ? render::from_base64(*encoded) : value;
  if (value.has_value() == encoded.has_value())
    fields.refuse("exactly one of the fields 'value' and 'value_base64' is required");
  if (encoded && !bytes) fields.refuse("field 'value_base64' is not valid base64");
  put.value = base::Bytes(bytes.value_or(""));
  put.ttl = fields.duration("ttl");
  lock::Transaction transaction;
  if (const auto index = fields.number("if_index")) transaction.keys.push_back({key, lock::Revision(*index)});
  if (!accept_request(exchange, fields)) return;
  transaction.writes.emplace_back(std::move(put));
  transact(exchange, std::move(transaction));
}

void erase_key(const ExchangePtr& exchange, const std::string& key) {
  Fields fields(exchange->target(), exchange->request().body);
  lock::Transaction transaction;
  if (const auto index = fields.number("if_index")) transaction.keys.push_back({key, lock::Revision(*index)});
  if (!accept_request(exchange, fields)) return;
  transaction.writes.emplace_back(lock::EraseKey{key});
  transact(exchange, std::move(transaction));
}

void commit(const ExchangePtr& exchange, const std::string&) {
  Fields fields(exchange->target(), "");
  auto transaction =
      render::read_transaction(exchange->request().body, [](const std::string& key) { return key; });
  if (!transaction) fields.refuse("invalid transaction: " + transaction.error());
  if (!accept_request(exchange, fields)) return;
  transact(exchange, std::move(transaction).value());
}

constexpr Route kKeyRoutes[] = {
    {"GET", "/v1/keys", list_keys},       {"GET", "/v1/keys/*", read_key},
    {"PUT", "/v1/keys/*", write_key},     {"DELETE", "/v1/keys/*", erase_key},
    {"POST", "/v1/transactions", commit},
};

}  // namespace

std::span<const Route> key_routes() {
  return kKeyRoutes;
}

}  // namespace http
