// Which request is served by what.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <vector>

#include "net/http/exchange.hpp"

namespace net::http {

using ExchangePtr = std::shared_ptr<Exchange>;
// `name`: what stands in the place of the path's `*`.
using Serve = void (*)(const ExchangePtr& exchange, const std::string& name);

struct Route {
  const char* method;
  const char* path;  // a `*` at its end stands for a name, which may have slashes
  Serve serve;
};

// Those of each file.
std::span<const Route> health_routes();
std::span<const Route> lock_routes();
std::span<const Route> record_routes();
std::span<const Route> key_routes();
std::span<const Route> session_routes();
std::span<const Route> change_routes();
std::span<const Route> once_routes();
std::span<const Route> terraform_routes();
std::span<const Route> document_routes();
std::span<const Route> page_routes();

std::vector<std::span<const Route>> all_routes();

// Finds the route and serves by it; answers itself where there is none. HEAD is served as GET.
void serve(const ExchangePtr& exchange);

}  // namespace net::http
