#include "sim/workloads/http/http_scripts.hpp"

namespace sim {

std::vector<HttpStep> key_script(const std::string& key, RandomStream& random) {
  const bool is_binary = random.chance(500'000);
  const std::string suffix = is_binary ? "_base64" : "";
  const std::string value = is_binary ? "/wA=" : "größe";
  const auto path = "/v1/keys/" + key;
  const auto member = [](const std::string& name, const std::string& text) {
    return "\"" + name + "\":\"" + text + "\"";
  };
  const auto transaction = [&](const std::string& condition, const std::string& write) {
    return R"({"if": [{)" + member("key", key) + ", " + condition + R"(}], "then": [{)" + write + "}]}";
  };
  const auto overwrite = member("put", key) + R"(, "value": "new", "ttl": "1h")";
  return {{"PUT", {path, {{"value" + suffix, value}, {"if_index", "0"}}}},
          {"GET", {path, {}}, "", member("value" + suffix, value)},
          {"POST", {"/v1/transactions", {}}, "conflict", "", transaction(R"("exists": false)", overwrite)},
          {"POST", {"/v1/transactions", {}}, "", "", transaction(member("is" + suffix, value), overwrite)},
          {"GET", {"/v1/keys", {{"prefix", key}}}, "", member("value", "new")},
          {"DELETE", {path, {{"if_index", "0"}}}, "conflict"},
          {"POST", {"/v1/transactions", {}}, "", "", transaction(R"("exists": true)", member("rm", key))},
          {"GET", {path, {}}, "no_key"}};
}

std::vector<HttpStep> record_script(const std::string& name) {
  const auto path = "/v1/records/" + name;
  return {{"PUT", {path, {}}, "", "", R"({"state": "done", "code": 7, "keep": "1h", "if_index": 0})"},
          {"GET", {path, {{"wait", "1s"}}}, "", R"("code":7)"},
          {"GET", {"/v1/locks", {{"prefix", name}}}, "", R"("names":)"},
          {"DELETE", {path, {{"if_index", "0"}}}, "changed"},
          {"DELETE", {path, {}}, "", R"("existed":true)"},
          {"GET", {path, {}}, "no_record"}};
}

Task follow_script(Agent& agent, HttpClient& http, std::vector<HttpStep> script,
                   const std::function<void(HttpCall&)>& prepare) {
  const auto may_expire = agent.world_now() + std::chrono::minutes(10);
  for (const auto& step : script) {
    const auto call = std::make_shared<HttpCall>(HttpCall{step.method, step.target, step.body});
    call->is_recorded = false;
    if (call->method != "GET") prepare(*call);
    co_await http.perform(call);
    const auto& result = call->result;
    if (!result || result->is_refusal || !base::holds_alternative<lock::Reply>(result->outcome)) co_return;
    if (agent.world_now() > may_expire) co_return;
    if (result->code == step.code && result->essence.find(step.part) != std::string::npos) continue;
    co_return agent.fail("core_check", "http_wrong_response: " + call->method + " " + step.target.path + " " +
                                           step.body + " got " + result->essence);
  }
}

}  // namespace sim
