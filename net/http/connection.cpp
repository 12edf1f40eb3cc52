#include "net/http/connection.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <utility>

namespace net::http {

namespace {

constexpr std::size_t kReadBytes = 16u << 10;
// This limits input beyond the current request. Further bytes wait in the kernel.
constexpr std::size_t kUnreadBytesMax = 64u << 10;
// The server keeps reading for this long after its last response, because closing a socket with unread input
// can discard the response.
constexpr std::chrono::seconds kLingerTime{2};

}  // namespace

Connection::Connection(Socket socket, Protection protection, ConnectionLimits limits)
    : stream_(std::move(socket), std::move(protection)),
      limits_(limits),
      reader_(limits.request),
      input_(kReadBytes, '\0'),
      deadline_(stream_.executor()),
      write_deadline_(stream_.executor()) {}

void Connection::start(Gate& gate, std::string origin, Handlers handlers) {
  handlers_ = std::move(handlers);
  const auto refuse = [this](const std::string& why) { refuse_connection(why); };
  pass_ = gate.enter(std::move(origin), {.close = refuse, .is_idle = [this] { return is_idle(); }});
  stream_.on_distrust(refuse);
  close_after(limits_.handshake_timeout, "timed out waiting for the first request");
  if (!stream_.needs_handshake()) return read();
  stream_.handshake(
      [self = shared_from_this()](const std::optional<HandshakeFailure>& f) { self->on_handshake(f); });
}

void Connection::on_handshake(const std::optional<HandshakeFailure>& failure) {
  if (!is_open_) return;
  if (!failure) return read();
  if (failure->kind == HandshakeFailure::Kind::refused) return refuse_connection(failure->why);
  close(failure->why);
}

void Connection::refuse_connection(const std::string& why) {
  if (is_open_) pass_->log_closed(why);
  close(why);
}

void Connection::report_buffered() {
  pass_->set_buffered(reader_.buffered() + queued_.size() + writing_.size());
}

// Reading continues during a request, so that a disconnect is noticed.
void Connection::read() {
  if (!is_open_ || is_reading_ || reader_.unread() > kUnreadBytesMax) return;
  is_reading_ = true;
  stream_.read_some(boost::asio::buffer(input_),
                    [self = shared_from_this()](const boost::system::error_code& error, std::size_t bytes) {
                      self->is_reading_ = false;
                      self->on_read(error, bytes);
                    });
}

void Connection::on_read(const boost::system::error_code& error, std::size_t bytes) {
  if (!is_open_) return;
  if (error) return close(stream_.explain(error));
  if (closes_after_flush_) return read();
  const bool begins = !has_request_ && !reader_.has_begun();
  reader_.feed(std::string_view(input_).substr(0, bytes));
  dispatch();
  if (begins && is_open_ && !has_request_ && !closes_after_flush_ && reader_.has_begun())
    close_after(limits_.request_timeout, "timed out reading the request");
  report_buffered();
  read();
}

void Connection::dispatch() {
  if (!is_open_ || has_request_ || closes_after_flush_) return;
  auto next = reader_.next();
  if (const auto* malformed = base::get_if<RequestReader::Malformed>(&next)) return refuse(*malformed);
  if (const auto* incomplete = base::get_if<RequestReader::Incomplete>(&next)) {
    if (const auto handler = handlers_.head; handler && incomplete->head) handler(*incomplete->head);
    if (incomplete->wants_continue && !has_request_) write(kContinue);
    return;
  }
  auto& request = base::get<Request>(next);
  deadline_.cancel();
  has_request_ = true;
  is_head_ = request.method == "HEAD";
  keeps_alive_ = request.keeps_alive;
  if (limits_.interim_interval && !is_head_) schedule_interim(interim_response_for(request));
  const auto handler = handlers_.request;
  handler(std::move(request));
}

// nginx relays everything after an interim response unparsed, until the connection closes. It uses HTTP/1.0,
// so the version is ignored here, against RFC 9110 §15.2.
void Connection::schedule_interim(std::string_view text) {
  deadline_.start(*limits_.interim_interval, [this, text] {
    keeps_alive_ = false;
    write(text);
    schedule_interim(text);
  });
}

void Connection::refuse_early(const Response& response) {
  if (has_request_ || closes_after_flush_ || !reader_.has_begun()) return;
  abort_request(response);
}

void Connection::abort_request(const Response& response) {
  has_request_ = true;
  keeps_alive_ = is_head_ = false;
  reader_ = RequestReader(limits_.request);
  respond(response);
}

void Connection::refuse(const RequestReader::Malformed& malformed) {
  pass_->log_refusal(malformed.why);
  abort_request(
      {.status = malformed.status, .type = "text/plain; charset=utf-8", .body = malformed.why + "\n"});
}

void Connection::respond(const Response& response) {
  if (!is_open_ || !has_request_) return;
  deadline_.cancel();
  closes_after_flush_ = response.is_stream ? is_head_ : !keeps_alive_;
  write(text_of(response, keeps_alive_, !is_head_));
  // A stream ends with its connection.
  if (response.is_stream || closes_after_flush_) return;
  has_request_ = false;
  close_after(reader_.has_begun() ? limits_.request_timeout : limits_.idle_timeout, "idle timeout");
  if (is_reading_ && !reader_.has_begun()) return;
  // The next request must not start inside the caller of this function.
  boost::asio::post(stream_.executor(), [self = shared_from_this()] {
    self->dispatch();
    self->read();
  });
}

void Connection::push(std::string_view text) {
  if (closes_after_flush_) return;
  if (queued_.size() + writing_.size() > limits_.unsent_bytes_max)
    return close("the client is not reading the event stream");
  write(text);
}

void Connection::end_stream() {
  if (!is_open_ || closes_after_flush_) return;
  closes_after_flush_ = true;
  if (writing_.empty()) on_written({});
}

void Connection::write(std::string_view text) {
  if (!is_open_) return;
  queued_ += text;
  flush();
  if (is_open_) report_buffered();
}

void Connection::flush() {
  if (!writing_.empty() || queued_.empty()) return;
  std::swap(queued_, writing_);
  const auto sent = stream_.write_at_once(writing_);
  if (sent == writing_.size()) return on_written({});
  write_deadline_.start(limits_.write_timeout, [this] { close("timed out writing the response"); });
  stream_.write(boost::asio::buffer(writing_) + sent,
                [self = shared_from_this()](const boost::system::error_code& error, std::size_t) {
                  self->on_written(error);
                });
}

void Connection::on_written(const boost::system::error_code& error) {
  std::string().swap(writing_);
  write_deadline_.cancel();
  if (!is_open_) return;
  report_buffered();
  if (error) return close(stream_.explain(error));
  if (!queued_.empty()) return flush();
  if (!closes_after_flush_) return;
  has_request_ = false;
  stream_.end_output();
  close_after(kLingerTime, "response sent");
}

void Connection::close_after(base::Duration timeout, const char* why) {
  deadline_.start(timeout, [this, why] {
    if (!has_request_) close(why);
  });
}

void Connection::close(const std::string& why) {
  if (!std::exchange(is_open_, false)) return;
  deadline_.cancel();
  write_deadline_.cancel();
  pass_->leave();
  stream_.close();
  boost::asio::post(stream_.executor(), [self = shared_from_this(), why] {
    const auto closed = std::exchange(self->handlers_, {}).closed;
    self->pass_.reset();
    if (closed) closed(why);
  });
}

void Connection::abandon() {
  handlers_ = {};
  close({});
  pass_.reset();
}

}  // namespace net::http
