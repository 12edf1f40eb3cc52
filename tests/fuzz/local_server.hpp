// A cluster of one server on the calling thread, for the HTTP and Redis front ends. Its clock stands still.
#pragma once

#include <boost/asio/io_context.hpp>
#include <memory>
#include <vector>

#include "core/node/node.hpp"
#include "core/wire/frame.hpp"
#include "net/tls/security.hpp"
#include "net/transport/channel.hpp"

namespace fuzz {

// One end of a pair of Unix sockets. It never blocks.
class SocketEnd {
 public:
  SocketEnd();
  ~SocketEnd();
  SocketEnd(const SocketEnd&) = delete;
  SocketEnd& operator=(const SocketEnd&) = delete;

  // The caller owns this descriptor.
  int other_end() const { return ends_[1]; }
  void send(std::string_view bytes) { unsent_ += bytes; }
  // Writes what it can and appends what has arrived to `received`. Returns whether any byte moved.
  bool transfer(std::string& received);

 private:
  int ends_[2] = {-1, -1};
  std::string unsent_;
};

class LocalServer {
 public:
  LocalServer();

  boost::asio::io_context& io() { return io_; }
  net::Admission admission();
  // Runs the server and the handlers of io() until they have nothing left to do.
  void settle();

 private:
  struct Call {
    net::Channel* channel;
    std::uint64_t number;
  };

  void serve(net::Channel& channel, const wire::Frame& frame);
  void step(node::Input input);

  node::Node node_;
  std::vector<Call> calls_;  // by ticket, from 1
  boost::asio::io_context io_{1};
  net::Turn turn_{io_};
  std::vector<std::shared_ptr<net::Channel>> channels_;
};

}  // namespace fuzz
