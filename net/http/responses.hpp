// What the cluster says, in the words of HTTP.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "core/client/types.hpp"
#include "net/http/message.hpp"

namespace net::http {

Response json_response(const nlohmann::json& body, unsigned status = 200);

// `code` is for programs and never changes; `message` is a sentence for people.
Response problem(unsigned status, const std::string& code, const std::string& message);

// Whatever isn't the answer that was hoped for. What nobody can know is 504 and `unknown`.
Response problem_of(const client::Outcome& outcome);

}  // namespace net::http
