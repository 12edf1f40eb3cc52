#include "net/http/request_reader.hpp"

#include <algorithm>
#include <boost/asio/buffer.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/status.hpp>
#include <boost/beast/http/string_body.hpp>

namespace net::http {

namespace beast = boost::beast::http;

namespace {

std::string lower(std::string_view text) {
  std::string out(text);
  std::ranges::transform(out, out.begin(),
                         [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; });
  return out;
}

RequestReader::Malformed malformed(const boost::system::error_code& error, const RequestLimits& limits) {
  if (error == beast::error::header_limit)
    return {431, "request headers too large: the limit is " + std::to_string(limits.header_bytes) + " bytes"};
  if (error == beast::error::body_limit)
    return {413, "request body too large: the limit is " + std::to_string(limits.body_bytes) + " bytes"};
  return {400, "invalid HTTP request: " + error.message()};
}

}  // namespace

struct RequestReader::Parser {
  explicit Parser(const RequestLimits& limits) {
    http.eager(false);  // the headers are checked before any of the body is read
    http.header_limit(static_cast<std::uint32_t>(limits.header_bytes) + 4);
    http.body_limit(limits.body_bytes);
  }

  beast::request_parser<beast::string_body> http;
};

RequestReader::RequestReader(RequestLimits limits)
    : limits_(limits), parser_(std::make_unique<Parser>(limits)) {}

bool RequestReader::has_begun() const {
  return parser_->http.is_header_done() || !input_.empty();
}

RequestReader::~RequestReader() = default;

// The parser receives the headers whole. Otherwise its result would depend on how the bytes arrive.
std::optional<RequestReader::Next> RequestReader::await_headers() {
  // An empty line may follow the previous body (RFC 9112 §2.2).
  std::size_t blank = 0;
  while (input_.compare(blank, 2, "\r\n") == 0) blank += 2;
  input_.erase(0, blank);
  if (input_ == "\r") return Incomplete{};
  // A client of the native protocol would wait for a reply while this reader waits for a line end.
  for (auto at = searched_; at < input_.size() && !has_request_line_; ++at) {
    has_request_line_ = input_[at] == '\r' || input_[at] == '\n';
    if (!has_request_line_ && static_cast<unsigned char>(input_[at]) < ' ')
      return Malformed{400, "invalid HTTP request"};
  }
  // The empty line may have begun in the bytes that were searched before.
  const auto end = input_.find("\r\n\r\n", searched_ - std::min<std::size_t>(searched_, 3));
  const bool is_whole = end != std::string::npos;
  if ((is_whole ? end + 4 : input_.size()) > limits_.header_bytes)
    return malformed(beast::error::header_limit, limits_);
  searched_ = is_whole ? 0 : input_.size();
  if (is_whole) has_request_line_ = false;
  return is_whole ? std::nullopt : std::optional<Next>(Incomplete{});
}

std::optional<RequestReader::Malformed> RequestReader::parse() {
  boost::system::error_code error;
  const auto taken = parser_->http.put(boost::asio::buffer(input_), error);
  input_.erase(0, taken);
  if (error && error != beast::error::need_more) return malformed(error, limits_);
  return taken > 0 ? std::nullopt : std::optional(Malformed{400, "invalid HTTP request"});
}

std::optional<RequestReader::Malformed> RequestReader::check_headers() const {
  const auto count = std::distance(parser_->http.get().begin(), parser_->http.get().end());
  if (static_cast<std::size_t>(count) > limits_.headers)
    return Malformed{
        431, "too many request headers: the limit is " + std::to_string(limits_.headers) + " headers"};
  // Beast 1.81 ends the process on some chunked bodies that are split at the wrong byte.
  if (parser_->http.chunked())
    return Malformed{411, "chunked request bodies are not supported; send a Content-Length header"};
  return std::nullopt;
}

RequestReader::Next RequestReader::next() {
  auto& http = parser_->http;
  const bool begins = !http.is_header_done();
  if (begins) {
    if (auto result = await_headers()) return std::move(*result);
    if (auto refused = parse()) return std::move(*refused);
    if (auto refused = check_headers()) return std::move(*refused);
  }
  while (!http.is_done() && !input_.empty()) {
    if (auto refused = parse()) return std::move(*refused);
  }
  if (http.is_done()) return take();
  return Incomplete{begins && lower(http.get()[beast::field::expect]) == "100-continue"};
}

Request RequestReader::take() {
  const auto& message = parser_->http.get();
  Request request{.method = std::string(message.method_string()),
                  .target = std::string(message.target()),
                  .headers = {},
                  .body = message.body(),
                  .keeps_alive = message.keep_alive()};
  for (const auto& field : message) {
    auto& value = request.headers[lower(field.name_string())];
    value += (value.empty() ? "" : ", ") + std::string(field.value());
  }
  parser_ = std::make_unique<Parser>(limits_);
  return request;
}

std::string text_of(const Response& response, bool keeps_alive, bool has_body) {
  const auto reason = beast::obsolete_reason(beast::int_to_status(response.status));
  std::string text = "HTTP/1.1 " + std::to_string(response.status) + " " + std::string(reason) + "\r\n";
  const auto add = [&](std::string_view name, std::string_view value) {
    // Untrusted text must not start another header or the body.
    if (value.find_first_of("\r\n") != std::string_view::npos) return;
    text.append(name).append(": ").append(value).append("\r\n");
  };
  if (!response.type.empty()) add("Content-Type", response.type);
  if (!response.is_stream && response.status != 204)
    add("Content-Length", std::to_string(response.body.size()));
  for (const auto& [name, value] : response.headers) add(name, value);
  add("Cache-Control", "no-store");
  add("X-Content-Type-Options", "nosniff");
  if (!keeps_alive || response.is_stream) add("Connection", "close");
  text += "\r\n";
  return has_body ? text + response.body : text;
}

}  // namespace net::http
