#include "net/relay/relay.hpp"

#include <algorithm>
#include <array>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/write.hpp>
#include <deque>
#include <fcntl.h>
#include <map>
#include <utility>
#include <vector>

#include "net/os/clock.hpp"
#include "net/os/timer.hpp"

namespace net {
namespace {

using RelaySocket = boost::asio::ip::tcp::socket;
using RelayError = boost::system::error_code;

// An accept fails at once for as long as the process has no free descriptor.
constexpr base::Duration kRelayAcceptPause = std::chrono::milliseconds(100);

boost::asio::ip::tcp::endpoint relay_endpoint(std::uint16_t port) {
  return {boost::asio::ip::address_v4::loopback(), port};
}

// A child process that inherited a socket would keep it open.
void keep_from_children(int fd) {
  ::fcntl(fd, F_SETFD, FD_CLOEXEC);
}

void close_with_reset(RelaySocket& socket) {
  RelayError ignored;
  socket.set_option(boost::asio::socket_base::linger(true, 0), ignored);
  socket.close(ignored);
}

}  // namespace

struct Relay::State {
  struct Listener {
    explicit Listener(boost::asio::io_context& loop) : acceptor(loop), pause(loop) {}
    boost::asio::ip::tcp::acceptor acceptor;
    Timer pause;
    std::uint16_t port = 0;
  };

  State(boost::asio::io_context& loop, Policy& its_policy) : io(loop), policy(its_policy) {}

  void accept_next(const std::shared_ptr<Listener>& listener);
  void admit(std::uint16_t port, RelaySocket socket);
  std::shared_ptr<Connection> find(Id id) const {
    const auto found = connections.find(id);
    return found == connections.end() ? nullptr : found->second;
  }

  boost::asio::io_context& io;
  Policy& policy;
  std::map<std::uint16_t, std::shared_ptr<Listener>> listeners;
  std::map<Id, std::shared_ptr<Connection>> connections;
  Id last_id = 0;
  std::size_t queued_bytes = 0;
  std::array<char, 65'536> buffer{};  // for every read, so that an idle connection has none
};

// A handler keeps its connection alive. A closed connection no longer uses the relay, which may be gone.
class Relay::Connection : public std::enable_shared_from_this<Connection> {
 public:
  Connection(State& relay, Id id, std::uint16_t target_port, RelaySocket caller,
             std::function<void(std::string)> local_caller = {})
      : relay_(relay),
        id_(id),
        target_port_(target_port),
        caller_(std::move(caller)),
        target_(relay.io),
        local_caller_(std::move(local_caller)),
        flows_{Flow(relay.io), Flow(relay.io)} {
    if (!local_caller_) prepare(caller_);
  }

  void advance() {
    for (const auto way : {Way::to_target, Way::to_caller}) advance(way);
  }

  void receive(Way way, std::string bytes) {
    auto& flow = flow_of(way);
    if (!flow.has_ended && !flow.has_no_receiver && !bytes.empty()) enqueue(way, std::move(bytes));
    advance(way);
  }

  void receive_end(Way way, bool is_reset) {
    auto& flow = flow_of(way);
    flow.is_reset = flow.is_reset || is_reset;
    if (!std::exchange(flow.has_ended, true) || is_reset) enqueue(way, {});
    advance(way);
  }

  void shorten_delays() {
    for (const auto way : {Way::to_target, Way::to_caller}) {
      for (auto& chunk : flow_of(way).queue)
        chunk.deliver_at = std::min(chunk.deliver_at, chunk.received_at + relay_.policy.delay(id_, way));
    }
  }

  void close(bool is_reset) {
    if (is_closed_) return;
    const auto self = shared_from_this();
    if (is_reset) {
      close_with_reset(caller_);
      close_with_reset(target_);
    }
    abandon();
    relay_.connections.erase(id_);
    relay_.policy.on_closed(id_);
  }

  // Closes the sockets without notifying the policy.
  void abandon() {
    is_closed_ = true;
    RelayError ignored;
    caller_.close(ignored);
    target_.close(ignored);
    for (auto& flow : flows_) {
      flow.timer.cancel();
      release(flow, flow.bytes);
    }
  }

 private:
  struct Chunk {
    base::Instant received_at, deliver_at;
    std::string bytes;  // empty for the end of the stream

    std::size_t cost() const { return 2 * sizeof(Chunk) + bytes.size(); }
  };
  struct Flow {
    explicit Flow(boost::asio::io_context& io) : timer(io) {}
    std::deque<Chunk> queue;
    std::string writing;
    std::size_t bytes = 0;  // the cost of `queue` and `writing`
    Timer timer;
    bool is_reading = false;
    bool is_held = false;
    bool has_ended = false;  // The sender has closed.
    bool is_reset = false;   // The end is delivered as a reset.
    bool is_finished = false;
    bool has_no_receiver = false;
  };
  enum class Target : std::uint8_t { not_dialed, dialing, connected };

  static Way opposite(Way way) { return way == Way::to_target ? Way::to_caller : Way::to_target; }
  Flow& flow_of(Way way) { return flows_.at(static_cast<std::size_t>(way)); }
  RelaySocket& sender_of(Way way) { return way == Way::to_target ? caller_ : target_; }
  RelaySocket& receiver_of(Way way) { return sender_of(opposite(way)); }

  static void prepare(RelaySocket& socket) {
    RelayError ignored;
    socket.set_option(boost::asio::ip::tcp::no_delay(true), ignored);
    socket.non_blocking(true, ignored);
    keep_from_children(socket.native_handle());
  }

  void enqueue(Way way, std::string bytes) {
    auto& flow = flow_of(way);
    const auto received_at = now();
    flow.queue.push_back({received_at, received_at + relay_.policy.delay(id_, way), std::move(bytes)});
    flow.bytes += flow.queue.back().cost();
    relay_.queued_bytes += flow.queue.back().cost();
  }

  void release(Flow& flow, std::size_t cost) {
    flow.bytes -= cost;
    relay_.queued_bytes -= cost;
  }

  void advance(Way way) {
    if (is_closed_) return;
    const auto self = shared_from_this();
    const bool is_cut = relay_.policy.is_cut(id_, way);
    if (way == Way::to_target && target_state_ == Target::not_dialed) {
      // A real connection would never have been established, so its data must not arrive after the cut.
      if (flow_of(way).has_ended && (is_cut || flow_of(way).is_held)) return close(false);
      if (!is_cut) dial();
    }
    deliver(way, is_cut);
    if (!is_closed_) await_data(way);
  }

  void dial() {
    target_state_ = Target::dialing;
    target_.async_connect(relay_endpoint(target_port_), [self = shared_from_this()](const RelayError& error) {
      if (self->is_closed_) return;
      if (error) return self->receive_end(Way::to_caller, true);
      self->target_state_ = Target::connected;
      prepare(self->target_);
      self->advance();
    });
    keep_from_children(target_.native_handle());
  }

  void await_data(Way way) {
    auto& flow = flow_of(way);
    const bool has_socket = way == Way::to_target ? !local_caller_ : target_state_ == Target::connected;
    const bool has_space = flow.bytes < kQueueBytesMax && relay_.queued_bytes < kTotalBytesMax;
    if (!has_socket || flow.is_reading || flow.has_ended || (flow.bytes != 0 && !has_space)) return;
    flow.is_reading = true;
    sender_of(way).async_wait(RelaySocket::wait_read, [self = shared_from_this(), way](const RelayError&) {
      if (!self->is_closed_) self->read(way);
    });
  }

  void read(Way way) {
    flow_of(way).is_reading = false;
    auto& buffer = relay_.buffer;
    const auto limit = relay_.queued_bytes < kTotalBytesMax ? buffer.size() : kReadBytesMin;
    RelayError error;
    const auto size = sender_of(way).read_some(boost::asio::buffer(buffer.data(), limit), error);
    if (error && error != boost::asio::error::would_block)
      return receive_end(way, error != boost::asio::error::eof);
    receive(way, std::string(buffer.data(), size));
  }

  void deliver(Way way, bool is_cut) {
    auto& flow = flow_of(way);
    const bool was_held = std::exchange(flow.is_held, is_cut && !flow.queue.empty());
    if (flow.is_held && !was_held) relay_.policy.on_held(id_, way);
    if (is_cut || (way == Way::to_target && target_state_ != Target::connected)) return;
    while (!is_closed_ && flow.writing.empty() && !flow.queue.empty()) {
      if (const auto left = flow.queue.front().deliver_at - now(); left > base::Duration(0))
        return flow.timer.start(left, [this, way] { advance(way); });
      auto chunk = std::move(flow.queue.front());
      flow.queue.pop_front();
      const auto cost = chunk.cost();
      if (chunk.bytes.empty()) {
        release(flow, cost);
        deliver_end(way);
      } else if (relay_.policy.edit(id_, way, chunk.bytes)) {
        write(way, std::move(chunk.bytes), cost);
      } else {
        close(true);
      }
    }
  }

  void write(Way way, std::string bytes, std::size_t cost) {
    auto& flow = flow_of(way);
    if (bytes.empty() || flow.has_no_receiver) return release(flow, cost);
    if (way == Way::to_caller && local_caller_) {
      release(flow, cost);
      return local_caller_(std::move(bytes));
    }
    flow.writing = std::move(bytes);
    boost::asio::async_write(receiver_of(way), boost::asio::buffer(flow.writing),
                             [self = shared_from_this(), way, cost](const RelayError& error, std::size_t) {
                               if (!self->is_closed_) self->on_written(way, cost, error);
                             });
  }

  void on_written(Way way, std::size_t cost, const RelayError& error) {
    auto& flow = flow_of(way);
    std::string().swap(flow.writing);
    release(flow, cost);
    if (error) {
      // The sender gets a reset, after the data that the receiver has sent before it closed.
      flow.has_no_receiver = true;
      auto& reverse = flow_of(opposite(way));
      reverse.is_reset = true;
      if (reverse.has_ended) receive_end(opposite(way), true);
    }
    advance(way);
  }

  void deliver_end(Way way) {
    auto& flow = flow_of(way);
    if (flow.is_reset) return close(true);
    flow.is_finished = true;
    if (flow_of(opposite(way)).is_finished || (way == Way::to_caller && local_caller_)) return close(false);
    RelayError ignored;
    receiver_of(way).shutdown(RelaySocket::shutdown_send, ignored);
  }

  State& relay_;
  Id id_;
  std::uint16_t target_port_;
  RelaySocket caller_, target_;
  std::function<void(std::string)> local_caller_;  // If this is set, `caller_` is not open.
  std::array<Flow, 2> flows_;
  Target target_state_ = Target::not_dialed;
  bool is_closed_ = false;
};

void Relay::State::accept_next(const std::shared_ptr<Listener>& listener) {
  const std::weak_ptr<Listener> weak = listener;
  listener->acceptor.async_accept([this, weak](const RelayError& error, RelaySocket socket) {
    const auto open = weak.lock();
    if (!open) return;
    if (error) return open->pause.start(kRelayAcceptPause, [this, weak] { accept_next(weak.lock()); });
    admit(open->port, std::move(socket));
    accept_next(open);
  });
}

void Relay::State::admit(std::uint16_t port, RelaySocket socket) {
  RelayError error;
  const auto caller_port = socket.remote_endpoint(error).port();
  const auto id = ++last_id;
  const auto target =
      error || connections.size() >= kConnectionsMax ? std::nullopt : policy.accept(id, port, caller_port);
  if (!target) return close_with_reset(socket);
  const auto connection = std::make_shared<Connection>(*this, id, *target, std::move(socket));
  connections.emplace(id, connection);
  connection->advance();
}

Relay::Relay(boost::asio::io_context& io, Policy& policy) : state_(std::make_unique<State>(io, policy)) {}

Relay::~Relay() {
  for (const auto& [id, connection] : state_->connections) connection->abandon();
}

base::Result<std::uint16_t> Relay::listen(std::uint16_t port) {
  const auto listener = std::make_shared<State::Listener>(state_->io);
  auto& acceptor = listener->acceptor;
  try {
    acceptor = boost::asio::ip::tcp::acceptor(state_->io, relay_endpoint(port));
    listener->port = acceptor.local_endpoint().port();
  } catch (const boost::system::system_error& error) {
    return base::Error{"cannot listen on 127.0.0.1:" + std::to_string(port) + ": " + error.code().message(),
                       base::ErrorCode::system};
  }
  keep_from_children(acceptor.native_handle());
  state_->listeners[listener->port] = listener;
  state_->accept_next(listener);
  return listener->port;
}

void Relay::stop_listening(std::uint16_t port) {
  state_->listeners.erase(port);
}

Relay::Id Relay::new_id() {
  return ++state_->last_id;
}

void Relay::connect(Id id, std::uint16_t target_port, std::function<void(std::string)> on_data) {
  const auto connection =
      std::make_shared<Connection>(*state_, id, target_port, RelaySocket(state_->io), std::move(on_data));
  state_->connections.emplace(id, connection);
  connection->advance();
}

void Relay::send(Id id, std::string bytes) {
  if (const auto connection = state_->find(id)) connection->receive(Way::to_target, std::move(bytes));
}

void Relay::finish(Id id) {
  if (const auto connection = state_->find(id)) connection->receive_end(Way::to_target, false);
}

void Relay::reset(Id id) {
  if (const auto connection = state_->find(id)) connection->close(true);
}

void Relay::refresh() {
  // A connection may remove itself.
  const auto connections = state_->connections;
  for (const auto& [id, connection] : connections) connection->advance();
}

void Relay::shorten_delays() {
  for (const auto& [id, connection] : state_->connections) connection->shorten_delays();
  refresh();
}

std::size_t Relay::queued_bytes() const {
  return state_->queued_bytes;
}

}  // namespace net
