// Turns the cluster's replies into HTTP responses.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "core/client/types.hpp"
#include "net/http/message.hpp"

namespace net::http {

Response json_response(const nlohmann::json& body, unsigned status = 200);

// `code` is for programs and never changes; `message` is a sentence for people.
Response problem(unsigned status, const std::string& code, const std::string& message);

// Returns the error response for an outcome other than success. An unknown outcome is 504 with `unknown`.
Response problem_of(const client::Outcome& outcome);

}  // namespace net::http
