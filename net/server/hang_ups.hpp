// HUP asks a server to read its settings again, and never ends it.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/signal_set.hpp>
#include <functional>

#include "net/os/lifeline.hpp"

namespace net {

// One that comes before there is a server waits for it. Before any thread is begun.
void hold_hang_ups();

class HangUps {
 public:
  // `reload` is called for each on the event loop, and may be empty. From the end of this object on they are
  // held again.
  HangUps(boost::asio::io_context& io, std::function<void()> reload);
  ~HangUps() { hold_hang_ups(); }
  HangUps(const HangUps&) = delete;
  HangUps& operator=(const HangUps&) = delete;

 private:
  void await();

  boost::asio::signal_set signals_;
  std::function<void()> reload_;
  Lifeline lifeline_;
};

}  // namespace net
