// Accepts connections on one port or Unix socket until it is closed, and turns on their TCP keepalive.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <optional>
#include <string>

#include "core/base/lifeline.hpp"
#include "core/base/time.hpp"
#include "net/log/log.hpp"
#include "net/os/timer.hpp"
#include "net/transport/listen.hpp"
#include "net/transport/stream.hpp"

namespace net {

class Listener {
 public:
  using OnAccept = std::function<void(Socket)>;

  // `acceptor` must already be listening.
  Listener(boost::asio::io_context& io, const Log& log, Acceptor acceptor, OnAccept on_accept);

  void close();

 private:
  void accept();
  void pause(const std::string& why);

  const Log& log_;
  Acceptor acceptor_;
  OnAccept on_accept_;
  Timer pause_;
  std::optional<base::Instant> logged_at_;  // when a failure was last logged
  base::Lifeline lifeline_;
};

}  // namespace net
