// The bytes of HTTP/1.0 and 1.1: requests out of a stream, and answers into one.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/variant.hpp"
#include "net/http/message.hpp"

namespace net::http {

struct RequestLimits {
  std::size_t header_bytes = 32u << 10;
  std::size_t headers = 100;
  std::size_t body_bytes = 1u << 20;
};

class RequestReader {
 public:
  // The rest hasn't come yet. `wants_continue`, said once: the sender waits for a word before he sends the
  // body.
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
  // Bytes of a request that next() has not handed over.
  bool has_begun() const;
  std::size_t unread() const { return input_.size(); }

 private:
  struct Parser;

  // Nothing: they are there.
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

// `has_body`: not for HEAD.
std::string text_of(const Response& response, bool keeps_alive, bool has_body = true);
inline constexpr std::string_view kContinue = "HTTP/1.1 100 Continue\r\n\r\n";

}  // namespace net::http
