// TCP on this machine's loopback address.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

namespace boost::asio {
class io_context;
}

namespace real {

// One end of a connection. A handler may destroy the stream.
class Stream {
 public:
  struct Handlers {
    std::function<void(std::string bytes)> data;
    // The other end has closed, or can't be reached. At most once; nothing follows.
    std::function<void()> closed;
  };
  // An accepted socket, which it owns from now on.
  struct Accepted {
    int fd;
  };
  // What a port of this machine is called by.
  struct Port {
    std::uint16_t number;
  };
  Stream(boost::asio::io_context& io, Accepted socket, Handlers handlers);
  Stream(boost::asio::io_context& io, Port port, Handlers handlers);
  ~Stream();
  Stream(const Stream&) = delete;
  Stream& operator=(const Stream&) = delete;

  // Whatever a connection that is not there yet, or is slow, can't take waits.
  void write(std::string_view bytes);

 private:
  class Socket;
  std::shared_ptr<Socket> socket_;
};

// Accepts connections on a port that the system chooses.
class Listener {
 public:
  // An exception where no port can be had.
  Listener(boost::asio::io_context& io, std::function<void(Stream::Accepted)> accepted);
  ~Listener();
  Listener(const Listener&) = delete;
  Listener& operator=(const Listener&) = delete;

  std::uint16_t port() const { return port_; }

 private:
  class Acceptor;
  std::shared_ptr<Acceptor> acceptor_;
  std::uint16_t port_ = 0;
};

// Ports that nobody listens on, below those that the system gives to callers. An exception where there are
// none.
std::uint16_t free_port();

}  // namespace real
