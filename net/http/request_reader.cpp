#include "net/http/request_reader.hpp"

#include <algorithm>
#include <array>
#include <boost/asio/buffer.hpp>
#include <boost/beast/http/basic_parser.hpp>
#include <boost/beast/http/rfc7230.hpp>
#include <boost/beast/http/status.hpp>
#include <ctime>
#include <utility>

#include "core/base/parse_integer.hpp"
#include "net/http/preferences.hpp"
#include "net/http/target.hpp"

namespace net::http {

namespace beast = boost::beast::http;

namespace {

std::string lower(std::string_view text) {
  std::string out(text);
  std::ranges::transform(out, out.begin(),
                         [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; });
  return out;
}

using Malformed = RequestReader::Malformed;

Malformed invalid(const std::string& why) {
  return {400, "invalid HTTP request: " + why};
}

Malformed too_large(unsigned status, const std::string& what, std::size_t limit) {
  return {status, what + " too large: the limit is " + std::to_string(limit) + " bytes"};
}

// Parses the request line and the headers directly into a Request. It stops before the body.
class Head final : public beast::basic_parser<true> {
 public:
  Request request;
  int version = 0;  // 10 or 11
  std::size_t fields = 0, hosts = 0;

 private:
  using Text = boost::beast::string_view;
  using Error = boost::system::error_code;

  void on_request_impl(beast::verb, Text method, Text target, int its_version, Error&) override {
    request.method = method;
    request.target = target;
    version = its_version;
  }
  void on_field_impl(beast::field field, Text name, Text text, Error&) override {
    ++fields;
    if (field == beast::field::host) ++hosts;
    auto& value = request.headers[lower(name)];
    if (!value.empty()) value += ", ";
    value += text;
  }
  void on_header_impl(Error&) override {
    beast::token_list options(request.header("connection"));
    request.keeps_alive = version >= 11 ? !options.exists("close") : options.exists("keep-alive");
  }
  void on_response_impl(int, Text, int, Error&) override {}
  void on_body_init_impl(const boost::optional<std::uint64_t>&, Error&) override {}
  std::size_t on_body_impl(Text, Error&) override { return 0; }
  void on_chunk_header_impl(std::uint64_t, Text, Error&) override {}
  std::size_t on_chunk_body_impl(std::uint64_t, Text, Error&) override { return 0; }
  void on_finish_impl(Error&) override {}
};

// RFC 9112 §6.1 and §6.3. If a proxy could see another end of the body, the rest would run as a request.
std::optional<Malformed> check_transfer_coding(const Head& head) {
  const auto& request = head.request;
  if (!request.headers.contains("transfer-encoding")) return std::nullopt;
  if (head.version < 11) return invalid("Transfer-Encoding requires HTTP/1.1");
  if (request.headers.contains("content-length"))
    return invalid("Transfer-Encoding and Content-Length cannot be combined");
  if (!head.chunked()) return invalid("the last transfer coding must be chunked");
  if (lower(request.header("transfer-encoding")) != "chunked")
    return Malformed{501, "unsupported transfer coding; use chunked alone"};
  return std::nullopt;
}

// RFC 9112 §3.2 and §3.2.2.
std::optional<Malformed> resolve_host(Head& head) {
  auto& request = head.request;
  if (head.hosts > 1 || (head.hosts == 0 && head.version >= 11))
    return invalid("exactly one Host header is required");
  if (!is_valid_host(request.header("host"))) return invalid("the Host header must be HOST or HOST:PORT");
  if (auto absolute = split_absolute_target(request.target)) {
    if (absolute->authority.empty() || !is_valid_host(absolute->authority))
      return invalid("the target's authority must be HOST or HOST:PORT");
    request.headers["host"] = std::move(absolute->authority);
    request.target = std::move(absolute->path_and_query);
  }
  return std::nullopt;
}

// RFC 9110 §5.6.7. The names of days and months are English, because lockd does not set a locale.
std::string_view current_date() {
  thread_local std::time_t formatted_at = -1;
  thread_local std::array<char, 40> text{};
  const auto now = std::time(nullptr);
  if (std::exchange(formatted_at, now) != now) {
    std::tm utc{};
    ::gmtime_r(&now, &utc);
    std::strftime(text.data(), text.size(), "%a, %d %b %Y %H:%M:%S GMT", &utc);
  }
  return text.data();
}

}  // namespace

// The parser receives the headers whole. Otherwise its result would depend on how the bytes arrive.
std::optional<RequestReader::Next> RequestReader::await_headers() {
  // An empty line may follow the previous body (RFC 9112 §2.2).
  std::size_t blank = 0;
  while (input_.compare(blank, 2, "\r\n") == 0) blank += 2;
  input_.erase(0, blank);
  if (input_ == "\r") return Incomplete{};
  // Both errors are reported at once, because the client waits for a reply and sends no CRLF.
  const auto end = std::min(input_.size(), limits_.header_bytes);
  for (std::size_t at = std::exchange(searched_, end); at < end; ++at) {
    const char c = input_[at];
    if (static_cast<unsigned char>(c) >= ' ') continue;
    const auto seen = std::string_view(input_).substr(0, at + 1);
    if (c == '\n' && !seen.ends_with("\r\n")) return invalid("lines must end with CRLF");
    if (seen.ends_with("\r\n\r\n")) {
      searched_ = 0;
      has_request_line_ = false;
      return std::nullopt;
    }
    has_request_line_ = has_request_line_ || c == '\r';
    if (!has_request_line_) return invalid("the request line contains a control character");
  }
  if (input_.size() <= limits_.header_bytes) return Incomplete{};
  return has_request_line_ ? too_large(431, "request headers", limits_.header_bytes)
                           : too_large(414, "request target", limits_.header_bytes);
}

std::optional<Malformed> RequestReader::parse_headers() {
  Head head;
  head.header_limit(static_cast<std::uint32_t>(limits_.header_bytes) + 4);
  head.body_limit(limits_.body_bytes);
  boost::system::error_code error;
  input_.erase(0, head.put(boost::asio::const_buffer(input_.data(), input_.size()), error));
  if (error == beast::error::body_limit) return too_large(413, "request body", limits_.body_bytes);
  if (error) return invalid(error.message());
  if (head.fields > limits_.headers)
    return Malformed{
        431, "too many request headers: the limit is " + std::to_string(limits_.headers) + " headers"};
  if (auto refused = check_transfer_coding(head)) return refused;
  if (auto refused = resolve_host(head)) return refused;
  pending_ = Pending{.request = std::move(head.request), .content_length = head.content_length().value_or(0)};
  if (head.chunked()) pending_->chunks.emplace(limits_.body_bytes, limits_.header_bytes);
  pending_->expects_continue =
      head.version >= 11 && lower(pending_->request.header("expect")) == "100-continue";
  return std::nullopt;
}

RequestReader::Next RequestReader::read_body() {
  using Progress = ChunkedBody::Progress;
  auto& body = pending_->request.body;
  std::string_view rest = input_;
  auto progress = Progress::incomplete;
  if (pending_->chunks) {
    progress = pending_->chunks->decode(rest, body);
  } else {
    const auto part = rest.substr(0, pending_->content_length - body.size());
    body += part;
    rest.remove_prefix(part.size());
    if (body.size() == pending_->content_length) progress = Progress::complete;
  }
  input_.erase(0, input_.size() - rest.size());
  if (progress == Progress::incomplete) return Incomplete{};
  input_.shrink_to_fit();
  auto request = std::move(pending_->request);
  pending_.reset();
  if (progress == Progress::complete) return request;
  if (progress == Progress::body_too_large) return too_large(413, "request body", limits_.body_bytes);
  if (progress == Progress::metadata_too_large)
    return too_large(431, "chunk extensions and trailers", limits_.header_bytes);
  return invalid("bad chunk");
}

RequestReader::Next RequestReader::next() {
  if (pending_) return read_body();
  if (auto result = await_headers()) return std::move(*result);
  if (auto refused = parse_headers()) return std::move(*refused);
  auto result = read_body();
  if (!pending_) return result;
  const auto& [method, target, headers, body, keeps_alive] = pending_->request;
  return Incomplete{pending_->expects_continue, Request{method, target, headers, {}, keeps_alive}};
}

// Python's http.client takes 102 for the final response, and Node's fetch() fails on 100. Only fetch() and
// browsers send Sec-Fetch-Mode. nginx would buffer what follows the first interim response.
std::string_view interim_response_for(const Request& request) {
  return request.headers.contains("sec-fetch-mode")
             ? "HTTP/1.1 102 Processing\r\nX-Accel-Buffering: no\r\n\r\n"
             : "HTTP/1.1 100 Continue\r\nX-Accel-Buffering: no\r\n\r\n";
}

// RFC 7240 §4.3. A proxy cannot state this for fetch(), which has a fixed timeout of its own in Node.
std::chrono::seconds tolerated_silence(const Request& request) {
  if (request.headers.contains("sec-fetch-mode")) return {};
  const auto wait = preference_in(request.header("prefer"), "wait");
  return std::chrono::seconds(base::parse_integer<std::uint32_t>(wait.value_or("")).value_or(0));
}

std::string text_of(const Response& response, bool keeps_alive, bool has_body) {
  const auto reason = beast::obsolete_reason(beast::int_to_status(response.status));
  using std::string_view_literals::operator""sv;
  constexpr std::size_t kUsualHeadBytes = 256;
  std::string text;
  text.reserve(kUsualHeadBytes + response.body.size());
  const auto append = [&](const auto&... parts) { (text.append(parts), ...); };
  const auto add = [&](std::string_view name, std::string_view value) {
    // Untrusted text must not start another header or the body.
    if (value.find('\r') == std::string_view::npos && value.find('\n') == std::string_view::npos)
      append(name, ": "sv, value, "\r\n"sv);
  };
  append("HTTP/1.1 "sv, std::to_string(response.status), " "sv, reason, "\r\nDate: "sv, current_date(),
         "\r\n"sv);
  if (!response.type.empty()) add("Content-Type", response.type);
  if (!response.is_stream && response.status != 204)
    append("Content-Length: "sv, std::to_string(response.body.size()), "\r\n"sv);
  for (const auto& [name, value] : response.headers) add(name, value);
  append("Cache-Control: no-store\r\nX-Content-Type-Options: nosniff\r\n"sv);
  // Without this header, nginx holds events back until its buffer is full.
  if (response.is_stream) append("X-Accel-Buffering: no\r\n"sv);
  // An HTTP/1.0 client assumes `close` (RFC 9112 §9.3).
  append(keeps_alive && !response.is_stream ? "Connection: keep-alive\r\n\r\n"sv
                                            : "Connection: close\r\n\r\n"sv);
  if (has_body) text += response.body;
  return text;
}

}  // namespace net::http
