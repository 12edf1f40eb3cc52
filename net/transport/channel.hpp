// One end of a pair of queues between two event loops of this process. The HTTP and Redis ports submit their
// requests to the server through it.
#pragma once

#include <boost/asio/io_context.hpp>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/wire/frame.hpp"
#include "net/os/time_slices.hpp"
#include "net/transport/memory_shares.hpp"
#include "net/transport/turn.hpp"

namespace net {

// From start() on, an end belongs to the thread of its event loop.
class Channel final : public Turn::Output, public std::enable_shared_from_this<Channel> {
 public:
  struct Handlers {
    std::function<void(const wire::Frame&)> frame;
    std::function<void()> closed;  // The other end has closed, and all its frames were delivered.
    // As in Connection. If it is empty, the urgency of the turns stays as it is.
    std::function<bool(const wire::Frame&)> is_urgent = {};
  };
  struct Ends {
    std::shared_ptr<Channel> client, server;
  };
  // While this much is unread, the server takes no requests and the client is asked to send none.
  static constexpr std::size_t kWindowBytes = 4u << 20;

  static Ends open();
  ~Channel() override { close(); }

  // Frames are handled in this client's turns. Their TimeSlices must outlive this end until it is closed.
  void take_turns(std::shared_ptr<TimeSlices::Client> turns) { turns_ = std::move(turns); }
  // What this end sends is charged to the client until the other end has handled it.
  void charge_to(std::shared_ptr<MemoryShares::Client> client) { memory_ = std::move(client); }
  // `turn` must outlive this end until it is closed.
  void start(boost::asio::io_context& io, Turn& turn, Handlers handlers);
  // The other end gets the frames at the end of the turn. Returns false if the client's account has no room.
  bool send(std::string_view frames);
  void flush() override;
  // Returns the bytes that were sent and that the other end has not taken yet.
  std::size_t unread() const;
  // Returns whether frames have arrived that wait for their turn.
  bool has_input() const;
  // No handler runs afterwards.
  void close();

 private:
  struct Queue;
  struct Shared;

  Channel(std::shared_ptr<Shared> shared, bool is_server);
  // Requires the mutex.
  static void wake_reader(Queue& queue);
  void receive();
  void hand_over(bool has_ended);

  std::shared_ptr<Shared> shared_;
  Queue& in_;
  Queue& out_;
  bool is_server_;
  bool is_open_ = true;
  Turn* turn_ = nullptr;
  std::shared_ptr<TimeSlices::Client> turns_;
  std::shared_ptr<MemoryShares::Client> memory_;
  Handlers handlers_;
  std::string unflushed_;
  Reservation unflushed_memory_;
  wire::FrameReader reader_;
  std::optional<wire::Frame> next_frame_;   // waits for a turn
  std::vector<Reservation> reader_memory_;  // of the other end
};

}  // namespace net
