// Maps methods and paths to handlers.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <vector>

#include "core/http/exchange.hpp"

namespace http {

using ExchangePtr = std::shared_ptr<Exchange>;
// `name` is the text that matched the path's `*`.
using Serve = void (*)(const ExchangePtr& exchange, const std::string& name);

struct Route {
  const char* method;
  const char* path;  // a final `*` matches a name, which may contain slashes
  Serve serve;
};

// Each source file defines its own routes.
std::span<const Route> lock_routes();
std::span<const Route> record_routes();
std::span<const Route> key_routes();
std::span<const Route> session_routes();
std::span<const Route> change_routes();
std::span<const Route> once_routes();
std::span<const Route> job_routes();
std::span<const Route> pool_routes();
std::span<const Route> terraform_routes();

using Routes = std::vector<std::span<const Route>>;
// Returns the routes of this directory.
Routes api_routes();

// Runs the matching handler, or responds with 404 or 405. HEAD is served as GET.
void serve(const ExchangePtr& exchange, const Routes& table);

// Returns true for a request for changes that accepts nothing but an event stream, as an EventSource sends
// it.
bool accepts_only_events(const Request& request);
// An EventSource closes for good on any status but 200. Returns an event stream that ends with `response` if
// that is a temporary error, so that the client reconnects. Otherwise returns `response`.
Response for_event_source(const Response& response);

// Returns true for a request that keeps or ends a hold. A busy port serves those first.
bool is_renewal_or_release(const Request& request);

}  // namespace http
