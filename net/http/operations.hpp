// What the requests that change something have in common.
#pragma once

#include <functional>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string_view>

#include "core/api/command.hpp"
#include "net/http/fields.hpp"
#include "net/http/routes.hpp"

namespace net::http {

// For a majority to answer in.
inline constexpr std::chrono::seconds kReplyTimeout{10};
// For a lock or an outcome to be waited for.
inline constexpr std::chrono::hours kWaitMax{1};

// Whether the request can go on; else it has been answered. To be asked when all fields have been taken.
//
// Where it names a session (`Lockd-Session`) it goes into that one, under the number that its
// `Idempotency-Key` stands for: whoever sends it again, to any server, gets the first answer.
bool accept_request(const ExchangePtr& exchange, Fields& fields);

// The number that a key stands for: always the same, and another one for any other key. Four are left free
// behind it, for what takes the request back.
lock::Sequence sequence_of(std::string_view key);

// The hold that a request is about: as the lock was answered with it.
lock::Token token_of(Fields& fields);

// Of a request that asked for a lock or a run and didn't get it: where its time was over in the queue, who
// has it.
Response unless_acquired(const ExchangePtr& exchange, const client::Finished& finished);

// Makes an answer of the reply that was hoped for; nothing: it is none, and is told as what it is.
using ResponseBuilder = std::function<std::optional<Response>(const lock::Reply&, const client::Finished&)>;
void call_and_respond(const ExchangePtr& exchange, client::Question request, base::Duration timeout,
                      ResponseBuilder build_response);

// How long that can still be relied on from now; null: nobody knows.
nlohmann::json left_ms(const std::optional<base::Instant>& until);

}  // namespace net::http
