// A TCP relay on the loopback address that delays, holds back and resets connections.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "core/base/result.hpp"
#include "core/base/time.hpp"

namespace boost::asio {
class io_context;
}

namespace net {

// The relay moves bytes, and its Policy decides what happens to them. It keeps the order of each direction,
// and it treats the end of a stream like data: a close does not cross a cut either.
class Relay {
 public:
  using Id = std::uint64_t;
  enum class Way : std::uint8_t { to_target, to_caller };

  // A further connection is reset.
  static constexpr std::size_t kConnectionsMax = 8192;
  // The relay stops reading from a sender at the first of these limits, so that TCP blocks the sender. An
  // empty queue may always take kReadBytesMin, so that the held connections cannot stall the others.
  static constexpr std::size_t kQueueBytesMax = 1 << 20;
  static constexpr std::size_t kTotalBytesMax = 32 << 20;
  static constexpr std::size_t kReadBytesMin = 4096;

  // No method may call the relay.
  class Policy {
   public:
    virtual ~Policy() = default;
    // A caller has connected from `caller_port` to the relay's `port`. Returns the port of the target, or
    // nullopt to reset the connection.
    virtual std::optional<std::uint16_t> accept(Id id, std::uint16_t port, std::uint16_t caller_port) = 0;
    // The connection no longer exists. This is not called for one that accept() has refused.
    virtual void on_closed(Id id) = 0;
    // Call Relay::refresh() when a cut has ended.
    virtual bool is_cut(Id id, Way way) = 0;
    // A cut has begun to hold back data.
    virtual void on_held(Id /*id*/, Way /*way*/) {}
    // Returns the delay of data that has just been received.
    virtual base::Duration delay(Id id, Way way) = 0;
    // May change data that is about to be delivered. Returns false to reset the connection.
    virtual bool edit(Id id, Way way, std::string& bytes) = 0;
  };

  Relay(boost::asio::io_context& io, Policy& policy);
  ~Relay();
  Relay(const Relay&) = delete;
  Relay& operator=(const Relay&) = delete;

  // Returns the port, which the system chooses if `port` is 0.
  base::Result<std::uint16_t> listen(std::uint16_t port);
  void stop_listening(std::uint16_t port);

  // A caller in this process uses these four instead of a socket. Its data is not limited.
  Id new_id();
  void connect(Id id, std::uint16_t target_port, std::function<void(std::string)> on_data);
  void send(Id id, std::string bytes);
  void finish(Id id);

  // Ends the connection at both ends at once, and drops its queued data.
  void reset(Id id);
  // Delivers the data that is no longer held back.
  void refresh();
  // Shortens the delay of queued data to what the policy returns now.
  void shorten_delays();

  // Includes the overhead of the queues' entries.
  std::size_t queued_bytes() const;

 private:
  class Connection;
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace net
