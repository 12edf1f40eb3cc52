#include "net/http/routes.hpp"

#include <memory>
#include <utility>

#include "net/client/client_driver.hpp"

namespace net::http {

const ::http::Routes& all_routes() {
  static const auto kAll = [] {
    auto routes = ::http::api_routes();
    routes.insert(routes.begin(), health_routes());
    routes.insert(routes.end(), {search_routes(), inspection_routes(), document_routes(), console_routes()});
    return routes;
  }();
  return kAll;
}

::http::OpenDriver drivers_for(boost::asio::io_context& io, const Admission& admission,
                               lock::Identity identity) {
  Security security;
  security.connect_in_process = [admission, identity = std::move(identity)] { return admission(identity); };
  return [&io, security = std::move(security)](client::Config config) {
    return std::make_unique<ClientDriver>(io, std::move(config), security);
  };
}

}  // namespace net::http
