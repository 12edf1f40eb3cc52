// One end of a pair of queues between two event loops of this process. The HTTP and Redis ports submit their
// requests to the server through it.
#pragma once

#include <boost/asio/io_context.hpp>
#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "core/wire/frame.hpp"
#include "net/os/time_slices.hpp"
#include "net/transport/turn.hpp"

namespace net {

// From start() on, an end belongs to the thread of its event loop.
class Channel final : public Turn::Output, public std::enable_shared_from_this<Channel> {
 public:
  struct Handlers {
    std::function<void(const wire::Frame&)> frame;
    std::function<void()> closed;  // The other end has closed, and all its frames were delivered.
  };
  struct Ends {
    std::shared_ptr<Channel> client, server;
  };
  // While this much is unread, the server takes no requests and the client is asked to send none.
  static constexpr std::size_t kWindowBytes = 4u << 20;

  static Ends open();
  ~Channel() override { close(); }

  // `turn` and `slices` must outlive this end until it is closed. `slices` may be null.
  void start(boost::asio::io_context& io, Turn& turn, TimeSlices* slices, Handlers handlers);
  // The other end gets the frames at the end of the turn.
  void send(std::string_view frames);
  void flush() override;
  // Returns the bytes that were sent and that the other end has not taken yet.
  std::size_t unread() const;
  // No handler runs afterwards.
  void close();

 private:
  struct Queue;
  struct Shared;

  Channel(std::shared_ptr<Shared> shared, bool is_server);
  // Requires the mutex.
  static void wake_reader(Queue& queue);
  void receive();

  std::shared_ptr<Shared> shared_;
  Queue& in_;
  Queue& out_;
  bool is_server_;
  bool is_open_ = true;
  Turn* turn_ = nullptr;
  TimeSlices* slices_ = nullptr;
  Handlers handlers_;
  std::string unflushed_;
  wire::FrameReader reader_;
};

}  // namespace net
