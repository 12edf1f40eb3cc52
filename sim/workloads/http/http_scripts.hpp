// Sequences of HTTP requests for a key or a record that no other client uses, so every response is known.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "sim/workloads/http/http_client.hpp"

namespace sim {

struct HttpStep {
  const char* method;
  http::Target target;
  std::string code = {};  // of the expected error; empty for status 200
  std::string part = {};  // of the expected body
  std::string body = {};
};

std::vector<HttpStep> key_script(const std::string& key, RandomStream& random);
std::vector<HttpStep> record_script(const std::string& name);

// Stops at the first request that is refused or has no certain outcome. `prepare` gets each write.
Task follow_script(Agent& agent, HttpClient& http, std::vector<HttpStep> script,
                   const std::function<void(HttpCall&)>& prepare);

}  // namespace sim
