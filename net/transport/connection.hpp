// A connection that carries frames both ways. Reads are cut into frames as they come; everything queued while
// a write is under way leaves in the next one.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "core/wire/frame.hpp"
#include "net/transport/output_buffer.hpp"
#include "net/transport/stream.hpp"
#include "net/transport/traffic.hpp"
#include "net/transport/turn.hpp"

namespace net {

class Connection : public Turn::Output, public std::enable_shared_from_this<Connection> {
 public:
  // Who ended it: this side, for a reason, or the other side or the network. `no_tls`: this side has dialled
  // with TLS, and the other one speaks none. `unanswered`: it has closed the connection without a byte. `certificate_refused`: the other side has refused this side's
  // certificate after this side's handshake.
  enum class Ended { by_us, by_them, no_tls, unanswered, certificate_refused };

  struct Handlers {
    std::function<void(const wire::Frame&)> frame;
    // Both ends have proved what they are to: from within start() where it is plain. May be empty.
    std::function<void()> ready = {};
    // Exactly once, unless abandoned; never from within a call of this object. `why` is for the log.
    std::function<void(Ended, const std::string& why)> closed;
    // Returns whether a frame is served before those of other connections. May be empty.
    std::function<bool(const wire::Frame&)> is_urgent = {};
  };

  Connection(Socket socket, Protection protection, Turn& turn, std::size_t payload_max);

  void start(Handlers handlers);
  // Calls `on_input` whenever bytes have arrived, with whether a frame remains incomplete.
  void watch_input(std::function<void(bool is_partial)> on_input);
  // From the next frame on.
  void limit_payload(std::size_t payload_max) {
    reader_.limit_payload(payload_max);
    payload_max_ = payload_max;
  }
  // From now until its end, which `traffic` outlives.
  void count_in(Traffic& traffic) { traffic_ = &traffic; }

  // After the end of the connection: dropped.
  void send(std::string_view frame);
  // Starts writing what was sent, unless a write is under way.
  void flush() override;
  // Something has come that this process has not got round to.
  bool has_unread() const;
  // Bytes that the kernel has not taken yet.
  std::size_t unsent() const { return output_.size(); }

  // No frame is handed over after this, and what was not sent is dropped.
  void close(std::string why) { end(Ended::by_us, std::move(why)); }
  // The same, once what was sent has left. What comes meanwhile is not read.
  void close_when_sent(std::string why);
  // Closes without calling back: the owner goes.
  void abandon();
  bool is_open() const { return open_; }

  // The other end's address, also after the connection has ended.
  const std::string& remote() const { return remote_; }
  const Stream& stream() const { return stream_; }
  // For one that is busy, or has few beside it.
  void keep_buffers() { stream_.keep_buffers(); }
  void shake_hands_in(std::shared_ptr<TimeSlices::Client> turns) { stream_.shake_hands_in(std::move(turns)); }
  // From now on, frames are handled in this client's turns, or at once if it is null.
  void take_turns(std::shared_ptr<TimeSlices::Client> turns) { turns_ = std::move(turns); }
  // From now on the buffers are charged to this client, or to none, and the connection closes if they do not
  // fit.
  void charge_to(const std::shared_ptr<MemoryShares::Client>& client);

 private:
  void on_handshake(const std::optional<HandshakeFailure>& failure);
  void begin();
  void read();
  void on_read(const boost::system::error_code& error, std::size_t bytes);
  // `first` is the result of reading the first frame.
  void hand_over_frames(base::Result<std::optional<wire::Frame>> first, std::size_t bytes_read);
  void refuse(const std::string& why);
  void on_written(const boost::system::error_code& error);
  void end(Ended ended, std::string why);
  // Returns false after closing the connection. `frame_bytes` have been taken out of the reader.
  bool reserve_input(std::size_t frame_bytes);

  Stream stream_;
  Turn& turn_;
  std::string remote_;
  wire::FrameReader reader_;
  std::size_t payload_max_;
  std::string input_;
  Reservation input_memory_;
  OutputBuffer output_;
  std::shared_ptr<TimeSlices::Client> turns_;
  Handlers handlers_;
  std::function<void(bool is_partial)> on_input_;
  Traffic* traffic_ = nullptr;
  bool open_ = true;
  bool ready_ = false;
  std::optional<std::string> closes_when_sent_;
};

// For messages that must not wait for company; the batching is ours.
void set_no_delay(Socket& socket);
// After so many silent seconds the other end's machine is asked, four times, whether it is there.
void set_keep_alive(Socket& socket, int silent_seconds, int every_seconds);

}  // namespace net
