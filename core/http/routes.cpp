#include "core/http/routes.hpp"

#include <algorithm>
#include <optional>
#include <vector>

#include "core/http/responses.hpp"

namespace http {

namespace {

// Returns nullopt if the path does not match.
std::optional<std::string> name_in(std::string_view path, std::string_view pattern) {
  if (!pattern.ends_with('*')) return path == pattern ? std::optional<std::string>("") : std::nullopt;
  pattern.remove_suffix(1);
  if (!path.starts_with(pattern) || path.size() == pattern.size()) return std::nullopt;
  return std::string(path.substr(pattern.size()));
}

}  // namespace

Routes api_routes() {
  return {lock_routes(), record_routes(), key_routes(),  session_routes(),  change_routes(),
          once_routes(), job_routes(),    pool_routes(), terraform_routes()};
}

void serve(const ExchangePtr& exchange, const Routes& table) {
  const auto& sent = exchange->request().method;
  const std::string method = sent == "HEAD" ? "GET" : sent;
  const auto& path = exchange->target().path;
  std::string allowed;
  for (const auto& routes : table) {
    for (const auto& route : routes) {
      const auto name = name_in(path, route.path);
      if (!name) continue;
      if (method == route.method) return route.serve(exchange, *name);
      allowed += (allowed.empty() ? "" : ", ") + std::string(route.method);
      if (std::string_view(route.method) == "GET") allowed += ", HEAD";
    }
  }
  if (allowed.empty())
    return exchange->respond(
        problem(ErrorCode::no_such_path, "no route for " + path + "; see /openapi.json"));
  auto refusal =
      problem(ErrorCode::wrong_method, "method " + sent + " is not allowed for " + path + "; use " + allowed);
  refusal.headers.emplace_back("Allow", allowed);
  exchange->respond(refusal);
}

// The target may begin with the prefix of a proxy.
bool is_renewal_or_release(const Request& request) {
  if (request.method == "UNLOCK") return true;
  if (request.method != "PUT" && request.method != "DELETE") return false;
  const auto route =
      std::string_view(request.target).substr(std::min(request.target.find("/v1/"), request.target.size()));
  return route.starts_with("/v1/locks/") || route.starts_with("/v1/sessions/") ||
         route.starts_with("/v1/once/");
}

}  // namespace http
