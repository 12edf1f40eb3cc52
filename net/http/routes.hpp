// The routes that describe this server, and the start of an exchange on a real connection.
#pragma once

#include <boost/asio/io_context.hpp>
#include <span>

#include "core/http/routes.hpp"
#include "net/tls/security.hpp"

namespace net::http {

using ::http::ExchangePtr;
using ::http::Route;

// Each source file defines its own routes.
std::span<const Route> health_routes();
std::span<const Route> document_routes();
std::span<const Route> search_routes();
std::span<const Route> inspection_routes();
std::span<const Route> console_routes();

// Returns these routes and those of core/http.
const ::http::Routes& all_routes();

// The drivers reach the server through `admission` with this identity.
::http::OpenDriver drivers_for(boost::asio::io_context& io, const Admission& admission,
                               lock::Identity identity);

}  // namespace net::http
