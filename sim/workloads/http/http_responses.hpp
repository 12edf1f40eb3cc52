// Reads HTTP responses as docs/http.md describes them. It shares no code with the port that writes them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/client/types.hpp"
#include "core/http/message.hpp"

namespace sim {

struct HttpResult {
  unsigned status = 0;
  std::string code;  // of an error
  bool is_refusal = false;
  // What the response says about the request, in the terms of the cluster. TimedOut means "not applied".
  client::Outcome outcome;
  // The part of the response that a retry with the same idempotency key must repeat.
  std::string essence;
  std::optional<lock::SessionId> session;
  std::optional<lock::Millis> left;
  std::string terraform_id;  // of the holder, with status 423
};

// `request` is what the HTTP request asks of the cluster.
HttpResult read_http_response(const client::Question& request, const http::Response& response);

// Returns a Reset or Changes for each event id in the stream. Events after the last id are dropped.
std::vector<lock::Reply> read_event_stream(std::string_view text);

}  // namespace sim
