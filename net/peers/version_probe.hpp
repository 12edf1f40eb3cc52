// Asks a server what its program is, through the door of clients: to its peers 83c91c0 says nothing, and it
// closes on whoever asks there.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <memory>
#include <string>

#include "core/node/node.hpp"
#include "net/client/client_connection.hpp"
#include "net/os/lifeline.hpp"
#include "net/os/timer.hpp"
#include "net/tls/security.hpp"
#include "net/transport/turn.hpp"

namespace net {

class VersionProbe {
 public:
  struct Whom {
    base::ClusterId cluster;
    base::NodeId node;
    std::string endpoint;
  };
  // Once; until then it is asked again and again, also where another server answers.
  using Answered = std::function<void(const node::Announcement&)>;

  VersionProbe(boost::asio::io_context& io, Turn& turn, Security security, Whom whom, Answered answered);
  ~VersionProbe();

 private:
  void ask();
  void on_hello(const wire::ServerHello& hello);
  void on_reply(const lock::Reply& reply);
  void answer(const node::Announcement& announcement);

  boost::asio::io_context& io_;
  Turn& turn_;
  Security security_;
  Whom whom_;
  Answered answered_;
  std::shared_ptr<ClientConnection> connection_;
  base::Duration patience_;
  Timer again_;
  Lifeline lifeline_;
};

}  // namespace net
