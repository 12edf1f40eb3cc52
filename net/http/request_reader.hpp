// Parses HTTP/1.0 and 1.1 requests, and serializes responses.
#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "core/api/keys.hpp"
#include "core/base/variant.hpp"
#include "core/http/message.hpp"
#include "net/http/chunked_body.hpp"

namespace net::http {

using ::http::Request;
using ::http::Response;

struct RequestLimits {
  std::size_t header_bytes = 32u << 10;  // also limits the chunk extensions and trailers of a request
  std::size_t headers = 100;
  // The largest value or transaction fits in base64, or with a two-character JSON escape for every byte.
  std::size_t body_bytes = 1u << 20;
};
static_assert(RequestLimits().body_bytes == 2 * lock::kTransactionBytesMax + (4u << 10));

class RequestReader {
 public:
  // The request has not fully arrived. The members are set once, when its headers are complete and valid.
  struct Incomplete {
    bool wants_continue = false;       // the client awaits 100 Continue
    std::optional<Request> head = {};  // the request without its body
  };
  // No further request can be read.
  struct Malformed {
    unsigned status;
    std::string why;
  };
  using Next = base::Variant<Incomplete, Request, Malformed>;

  explicit RequestReader(RequestLimits limits = {}) : limits_(limits) {}

  void feed(std::string_view bytes) { input_ += bytes; }
  // A target in absolute form is returned as a path, and its authority as the header `host`.
  Next next();
  // Returns true if bytes have arrived of a request that next() has not returned.
  bool has_begun() const { return pending_ || !input_.empty(); }
  std::size_t unread() const { return input_.size(); }
  // Returns the memory of the input, and of the headers and the part of a body that have been read.
  std::size_t buffered() const { return input_.capacity() + (pending_ ? memory_of(pending_->request) : 0); }

 private:
  // A request whose headers have been read.
  struct Pending {
    Request request;
    std::size_t content_length = 0;
    std::optional<ChunkedBody> chunks = {};
    bool expects_continue = false;
  };

  // Returns nullopt when the headers are complete.
  std::optional<Next> await_headers();
  std::optional<Malformed> parse_headers();
  Next read_body();

  RequestLimits limits_;
  std::optional<Pending> pending_;
  std::string input_;
  std::size_t searched_ = 0;  // bytes of input_ that await_headers() has looked at
  bool has_request_line_ = false;
};

// `has_body` is false for HEAD.
std::string text_of(const Response& response, bool keeps_alive, bool has_body = true);
inline constexpr std::string_view kContinue = "HTTP/1.1 100 Continue\r\n\r\n";
// Returns an interim response that the sender of `request` skips, and that restarts a proxy's timeout.
std::string_view interim_response_for(const Request& request);
// Returns how long the sender of `request` needs no interim response, as it has stated with `Prefer: wait=N`.
std::chrono::seconds tolerated_silence(const Request& request);

}  // namespace net::http
