// Parses HTTP/1.0 and 1.1 requests, and serializes responses.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/variant.hpp"
#include "core/http/message.hpp"

namespace net::http {

using ::http::Request;
using ::http::Response;

struct RequestLimits {
  std::size_t header_bytes = 32u << 10;
  std::size_t headers = 100;
  std::size_t body_bytes = 1u << 20;
};

class RequestReader {
 public:
  // The request has not fully arrived. `wants_continue` is set once if the client awaits 100 Continue.
  struct Incomplete {
    bool wants_continue = false;
  };
  // No further request can be read.
  struct Malformed {
    unsigned status;
    std::string why;
  };
  using Next = base::Variant<Incomplete, Request, Malformed>;

  explicit RequestReader(RequestLimits limits = {});
  ~RequestReader();

  void feed(std::string_view bytes) { input_ += bytes; }
  Next next();
  // Returns true if bytes have arrived of a request that next() has not returned.
  bool has_begun() const;
  std::size_t unread() const { return input_.size(); }

 private:
  struct Parser;

  // Returns nullopt when the headers are complete.
  std::optional<Next> await_headers();
  std::optional<Malformed> parse();
  std::optional<Malformed> check_headers() const;
  Request take();

  RequestLimits limits_;
  std::unique_ptr<Parser> parser_;
  std::string input_;
  std::size_t searched_ = 0;  // bytes of input_ that await_headers() has looked at
  bool has_request_line_ = false;
};

// `has_body` is false for HEAD.
std::string text_of(const Response& response, bool keeps_alive, bool has_body = true);
inline constexpr std::string_view kContinue = "HTTP/1.1 100 Continue\r\n\r\n";

}  // namespace net::http
