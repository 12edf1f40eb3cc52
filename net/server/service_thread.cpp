#include "net/server/service_thread.hpp"

#include <utility>

#include "net/log/end_on_bug.hpp"
#include "net/transport/listen.hpp"

namespace net {

base::Status ServiceThread::start(const Log& log, const std::string& protocol, const Endpoint& endpoint,
                                  const Security& security, Listener::OnAccept on_accept) {
  auto acceptor = listen(io_, endpoint, security.credentials || security.plain_too);
  if (!acceptor) return acceptor.failure();
  listener_.emplace(io_, log, std::move(acceptor).value(), std::move(on_accept));
  log.event("serving " + protocol + " on " + to_string(endpoint));
  thread_ = std::thread([this] { end_on_bug([this] { io_.run(); }); });
  return base::Done{};
}

void ServiceThread::stop() {
  io_.stop();
  if (thread_.joinable()) thread_.join();
}

}  // namespace net
