#include "net/http/connection.hpp"

#include <algorithm>
#include <utility>

#include "core/http/responses.hpp"
#include "core/http/routes.hpp"
#include "net/os/clock.hpp"

namespace net::http {

namespace {

// This limits input beyond the current request. Further bytes wait in the kernel.
constexpr std::size_t kUnreadBytesMax = 4u << 10;
// The server keeps reading for this long after its last response, because closing a socket with unread input
// can discard the response.
constexpr std::chrono::seconds kLingerTime{2};

Response no_room() {
  return ::http::problem_of(lock::Reply(refusal(lock::Code::memory_share_used)));
}

}  // namespace

Connection::Connection(Socket socket, Protection protection, ConnectionLimits limits)
    : PortConnection(std::move(socket), std::move(protection),
                     {limits.handshake_timeout, limits.write_timeout, true}),
      limits_(limits),
      reader_(limits.request),
      deadline_(writable_stream().executor()),
      interim_(writable_stream().executor()) {}

void Connection::start(Gate& gate, std::string origin, Handlers handlers) {
  handlers_ = std::move(handlers);
  close_after(limits_.handshake_timeout, "timed out waiting for the first request");
  open(gate, std::move(origin), std::move(handlers_.closed), [this] { return is_idle(); });
  request_memory_ = Reservation(pass().memory());
}

// Reading continues during a request, so that a disconnect is noticed.
bool Connection::wants_input() const {
  return closes_after_flush_ || (!has_request_ && !is_paused_) || reader_.unread() <= kUnreadBytesMax;
}

void Connection::on_input(std::string_view bytes) {
  if (closes_after_flush_) return;
  const bool begins = !has_request_ && !reader_.has_begun();
  reader_.feed(bytes);
  dispatch();
  if (begins && is_open() && !has_request_ && !closes_after_flush_ && reader_.has_begun())
    close_after(limits_.request_timeout, "timed out reading the request");
  if (is_open() && !has_request_ && !is_paused_ && !request_memory_.resize(reader_.buffered())) {
    pass().log_closed(kNoMemoryShare);
    abort_request(no_room());
  }
  reserve_input(has_request_ || is_paused_ ? reader_.buffered() : 0);
}

void Connection::dispatch() {
  if (!is_open() || has_request_ || closes_after_flush_) return;
  is_paused_ = unsent() > 0;
  if (is_paused_) return;
  auto next = reader_.next();
  if (const auto* malformed = base::get_if<RequestReader::Malformed>(&next)) return refuse(*malformed);
  if (const auto* incomplete = base::get_if<RequestReader::Incomplete>(&next)) {
    if (handlers_.head && incomplete->head) handlers_.head(*incomplete->head);
    if (incomplete->wants_continue && !has_request_ && !closes_after_flush_) write(kContinue);
    return;
  }
  auto& request = base::get<Request>(next);
  has_request_ = has_served_ = true;
  is_head_ = request.method == "HEAD";
  is_read_only_ = is_head_ || request.method == "GET";
  is_event_source_ = is_read_only_ && ::http::accepts_only_events(request);
  keeps_alive_ = request.keeps_alive && !is_winding_down_;
  if (limits_.interim_interval && !is_head_)
    schedule_interim(interim_response_for(request),
                     std::max<base::Duration>(*limits_.interim_interval, tolerated_silence(request)));
  // All but the last read of the request has been reserved.
  request_memory_.force(memory_of(request));
  is_urgent_ = is_renewal_or_release(request);
  pass().turns()->set_urgent(is_urgent_);
  in_turn([this, request = std::move(request)]() mutable { handlers_.request(std::move(request)); });
}

void Connection::work_on_request(std::function<void()> work) {
  if (pass().turns()->is_running()) return work();
  pass().turns()->set_urgent(is_urgent_);
  in_turn(std::move(work));
}

// A client expects that a connection may close between two requests, but not before the first one.
bool Connection::wind_down() {
  is_winding_down_ = true;
  keeps_alive_ = false;
  if (has_served_ && is_idle() && !is_lingering_) end("the server is stopping");
  return !is_open() || is_lingering_;
}

void Connection::resume() {
  post([this] {
    dispatch();
    reserve_input(reader_.buffered());
    read();
  });
}

// nginx relays everything after an interim response unparsed, until the connection closes. It uses HTTP/1.0,
// so the version is ignored here, against RFC 9110 §15.2.
void Connection::schedule_interim(std::string_view text, base::Duration interval) {
  interim_.start(interval, [this, text, interval] {
    keeps_alive_ = false;
    write(text);
    schedule_interim(text, interval);
  });
}

void Connection::refuse_early(const Response& response) {
  if (has_request_ || closes_after_flush_ || !reader_.has_begun()) return;
  abort_request(response);
}

void Connection::abort_request(const Response& response) {
  has_request_ = true;
  keeps_alive_ = is_head_ = is_event_source_ = false;
  reader_ = RequestReader(limits_.request);
  respond(response);
}

void Connection::refuse(const RequestReader::Malformed& malformed) {
  pass().log_refusal(malformed.why);
  abort_request(
      {.status = malformed.status, .type = "text/plain; charset=utf-8", .body = malformed.why + "\n"});
}

std::string Connection::serialize(const Response& response) const {
  if (is_event_source_) return text_of(::http::for_event_source(response), keeps_alive_, !is_head_);
  return text_of(response, keeps_alive_, !is_head_);
}

void Connection::respond(const Response& response) {
  if (!is_open() || !has_request_) return;
  interim_.cancel();
  if (!response.is_stream) request_memory_.force(0);
  closes_after_flush_ = response.is_stream ? is_head_ : !keeps_alive_;
  if (!try_write(serialize(response))) {
    // An error would deny what the request has changed.
    if (!is_read_only_ || response.is_stream) return close(kNoMemoryShare);
    write(serialize(no_room()));
  }
  // A stream ends with its connection.
  if (!is_open() || response.is_stream || closes_after_flush_) return;
  has_request_ = false;
  close_after(reader_.has_begun() ? limits_.request_timeout : limits_.idle_timeout, "idle timeout");
  // The next request must not start inside the caller of this function.
  if (reader_.has_begun()) resume();
}

void Connection::push(std::string_view text) {
  if (closes_after_flush_) return;
  if (unsent() > limits_.unsent_bytes_max) return close("the client is not reading the event stream");
  write(text);
}

void Connection::end_stream() {
  if (!is_open() || closes_after_flush_) return;
  closes_after_flush_ = true;
  on_written();
}

void Connection::on_written() {
  if (unsent() > 0) return;
  if (std::exchange(is_paused_, false)) resume();
  if (!closes_after_flush_ || std::exchange(is_lingering_, true)) return;
  has_request_ = false;
  writable_stream().end_output();
  close_after(kLingerTime, "response sent");
  read();
}

void Connection::close_after(base::Duration timeout, const char* why) {
  closes_at_ = now() + timeout;
  closes_for_ = why;
  if (!deadline_fires_at_ || closes_at_ < *deadline_fires_at_) start_deadline();
}

// Every response postpones the closing, so the timer is restarted only when it fires too early.
void Connection::start_deadline() {
  deadline_fires_at_ = closes_at_;
  deadline_.start(closes_at_ - now(), [this] {
    deadline_fires_at_.reset();
    if (has_request_) return;
    if (now() < closes_at_) return start_deadline();
    is_lingering_ ? end(closes_for_) : close(closes_for_);
  });
}

}  // namespace net::http
