#include "net/redis/connection.hpp"

#include <boost/asio/ip/tcp.hpp>
#include <cstring>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <utility>

#include "core/base/heap_bytes.hpp"
#include "core/redis/protocol/limits.hpp"
#include "net/transport/caller.hpp"

namespace net::redis {
namespace {

using ::redis::kCommandBytesMax;

// A client without a permission gets no further ahead than this with its input or its unread replies.
constexpr std::size_t kBacklogWithoutRights = 4u << 10;
// The server disconnects a subscriber that leaves this much unread.
constexpr std::size_t kUnsentBytesMax = 8u << 20;
// Many libraries send a whole pipeline before they read. The server keeps this much of it while the commands
// wait for the client to read, but only while that leaves as much again for the account's other connections.
constexpr std::size_t kReadAheadBytesMax = 64u << 20;
// Beyond that, a client that reads nothing for this long probably waits to finish sending.
constexpr std::chrono::seconds kDeadlockTimeout{3};
constexpr std::chrono::seconds kHandshakeTimeout{10};
constexpr std::chrono::seconds kWriteTimeout{30};

std::pair<std::string, std::string> host_and_port(const Socket::endpoint_type& endpoint) {
  boost::asio::ip::tcp::endpoint tcp;
  if (endpoint.size() <= tcp.capacity()) std::memcpy(tcp.data(), endpoint.data(), endpoint.size());
  return {tcp.address().to_string(), std::to_string(tcp.port())};
}

}  // namespace

Connection::Connection(Socket socket, Protection protection, Backend& backend, bool allows_plain)
    : PortConnection(std::move(socket), std::move(protection), {kHandshakeTimeout, kWriteTimeout}),
      backend_(backend),
      allows_plain_(allows_plain),
      reader_(kCommandBytesMax),
      deadlock_check_(writable_stream().executor()) {}

void Connection::start(Gate& gate, const Closed& closed) {
  // These fail only if the client has disconnected, which the first read reports.
  boost::system::error_code ignored;
  const auto [host, port] = host_and_port(stream().socket().local_endpoint(ignored));
  const auto [remote_host, remote_port] = host_and_port(stream().socket().remote_endpoint(ignored));
  local_ = {host, port};
  remote_ = remote_host + ":" + remote_port;
  open(gate, remote_ + " by Redis",
       [closed, remote = remote_](const std::string& why) { closed(remote + ": " + why); });
}

// The session may outlive the connection. Only a command in progress calls the functions that do not check.
Session::Context Connection::session_context() {
  const std::weak_ptr weak = std::static_pointer_cast<Connection>(shared_from_this());
  const auto if_open = [weak] {
    auto self = weak.lock();
    return self && self->is_open() ? self : nullptr;
  };
  const auto identify = [this](const std::string& key) -> base::Result<lock::Identity> {
    if (!key.empty() && !stream().is_tls())
      return base::Error{"access keys are accepted only over TLS; use TLS or omit the password"};
    return identity_of(stream(), key);
  };
  return {.shared = backend_.shared(),
          .remote = remote_,
          .server = local_,
          .identify = identify,
          .open_driver =
              [this](client::Config config, const lock::Identity& identity) {
                return backend_.open_driver(pass().admission(), std::move(config), identity);
              },
          .send =
              [if_open](const Reply& reply, int protocol) {
                if (const auto self = if_open()) self->send(reply, protocol);
              },
          .is_connected =
              [if_open] {
                const auto self = if_open();
                return self && !self->peer_state().has_hung_up;
              },
          .disconnect =
              [if_open] {
                if (const auto self = if_open()) self->disconnect();
              },
          .may_see = std::bind_front(&Gate::Pass::may_see, &pass()),
          .authorize =
              [this](const lock::Identity& caller, lock::Need need, Gate::Pass::Decided decided) {
                // A client may have to authenticate before it can release its lock.
                pass().authorize(caller, need, is_urgent_ || need == lock::Need::identity,
                                 std::move(decided));
              },
          .reserve =
              [if_open](std::size_t bytes) {
                const auto self = if_open();
                return self && self->session_memory_.resize(bytes);
              },
          .in_turn =
              [if_open](std::function<void()> work) {
                if (const auto self = if_open()) self->in_turn(std::move(work));
              }};
}

void Connection::on_ready() {
  session_memory_ = Reservation(pass().memory());
  const auto session = session_ = std::make_shared<Session>(session_context());
  std::string rejection;
  if (!stream().is_tls() && !allows_plain_) rejection = "this port requires TLS";
  if (const auto status = session->begin(); !status) rejection = status.error();
  if (rejection.empty()) return read();
  pass().log_refusal(rejection);
  closes_after_flush_ = true;
  send({::redis::Failure{"NOAUTH " + rejection}}, 2);
}

Connection::PeerState Connection::peer_state() {
  tcp_info info{};
  socklen_t size = sizeof(info);
  if (::getsockopt(writable_stream().native_handle(), IPPROTO_TCP, TCP_INFO, &info, &size) != 0) return {};
  return {info.tcpi_state != TCP_ESTABLISHED, std::chrono::milliseconds(info.tcpi_last_data_recv),
          std::chrono::milliseconds(info.tcpi_last_data_sent)};
}

// A client that gives up on a paused server, or on a slow command, leaves its further commands behind.
bool Connection::is_input_outdated() {
  const auto now = std::chrono::steady_clock::now();
  if (now - std::exchange(last_start_, now) < ::redis::kHangUpGrace) return false;
  const auto peer = peer_state();
  return peer.has_hung_up && peer.silence >= ::redis::kHangUpGrace;
}

void Connection::disconnect() {
  pass().log_closed("the subscriber would have missed a message, or has lost its permission");
  session_->end();
  has_command_ = false;
  closes_after_flush_ = true;
  dispatch();
}

bool Connection::awaits_reading() const {
  return unsent() >= (has_rights() ? kUnsentBytesMax : kBacklogWithoutRights);
}

// Reading continues during a command, so that a disconnect is noticed.
bool Connection::wants_input() const {
  if (is_input_closed_) return false;
  const auto unread = reader_.unread();
  if (!has_rights() && (has_command_ || unsent() > 0)) return unread <= kBacklogWithoutRights;
  if (unread <= kCommandBytesMax) return true;
  return awaits_reading() && unread < kReadAheadBytesMax && pass().memory()->has_room(kReadAheadBytesMax);
}

void Connection::watch_for_deadlock() {
  const auto is_full = [this] {
    return is_open() && has_rights() && awaits_reading() && !is_input_closed_ && !wants_input();
  };
  if (is_watching_for_deadlock_ || !is_full()) return;
  is_watching_for_deadlock_ = true;
  deadlock_check_.start(kDeadlockTimeout, [this, is_full] {
    is_watching_for_deadlock_ = false;
    if (!is_full() || peer_state().stall < kDeadlockTimeout) return watch_for_deadlock();
    close("pipeline too large: the client has sent " + std::to_string(reader_.unread() >> 20) +
          " MiB of further commands, and is not reading its replies");
  });
}

void Connection::on_input(std::string_view bytes) {
  // A client that is still sending its pipeline is not expected to read.
  if (has_rights()) restart_write_timeout();
  reader_.feed(bytes);
  dispatch();
}

void Connection::on_end_of_input(const std::string& why) {
  is_input_closed_ = true;
  // A blocked command may never finish, and no client waits for it now.
  if (!session_ || session_->is_blocked()) return end(why);
  session_->hang_up();
  dispatch();
}

void Connection::dispatch() {
  if (is_open() && !has_command_ && !closes_after_flush_ && !awaits_reading()) take_command();
  if (closes_after_flush_ && !has_command_ && unsent() == 0) return end("last reply sent");
  if (reserve_input(reader_.buffered() + pipeline_.bytes()) && !closes_after_flush_) read();
  watch_for_deadlock();
}

void Connection::fill_pipeline() {
  while (!malformed_ && (pipeline_.empty() || (pipeline_.has_room() && has_rights()))) {
    auto next = reader_.next();
    if (base::holds_alternative<CommandReader::Incomplete>(next)) return;
    if (const auto* malformed = base::get_if<CommandReader::Malformed>(&next)) {
      malformed_ = malformed->why;
    } else {
      pipeline_.add(std::move(base::get<::redis::Arguments>(next)));
    }
  }
}

void Connection::take_command() {
  fill_pipeline();
  if (pipeline_.empty()) {
    closes_after_flush_ = is_input_closed_ || malformed_;
    if (!malformed_) return;
    pass().log_closed(*malformed_);
    return send(::redis::error(*malformed_), 2);
  }
  has_command_ = true;
  is_urgent_ = session_->is_renewal_or_release(pipeline_.front());
  pass().turns()->set_urgent(is_urgent_);
  in_turn([this] { run(); });
}

void Connection::run() {
  // The session charges for the command that it runs.
  const auto waiting = pipeline_.bytes() - base::heap_bytes(pipeline_.front());
  if (closes_after_flush_ || !reserve_input(reader_.buffered() + waiting)) return;
  if (is_input_outdated()) {
    ++backend_.shared().counters.cancelled;
    return end("the client hung up before its command could start");
  }
  // The connection may close during the command, which resets session_.
  const auto session = session_;
  is_starting_ = true;
  pipeline_.start(*session, [this, self = shared_from_this()] {
    has_command_ = false;
    if (session_ && session_->is_over()) closes_after_flush_ = true;
    // The next command may replace the driver, so it must not run inside this callback of the driver.
    if (!is_starting_) post([this] { dispatch(); });
  });
  is_starting_ = false;
  dispatch();
}

void Connection::send(const Reply& reply, int protocol) {
  if (base::holds_alternative<::redis::Push>(reply.value) && unsent() > kUnsentBytesMax)
    return close("the client is not reading its pub/sub messages");
  std::string bytes;
  ::redis::write(reply, protocol, bytes);
  write(bytes);
}

void Connection::on_closing(bool is_abandoned) {
  if (const auto session = std::exchange(session_, {})) is_abandoned ? session->abandon() : session->end();
}

}  // namespace net::redis
