// A stream that is read in chunks must give the same requests as the whole. The first byte sets the chunk
// size. A request's fields stay within their limits, and a response that quotes them cannot be split in two.
#include <algorithm>
#include <vector>

#include "core/http/fields.hpp"
#include "net/http/authorization.hpp"
#include "net/http/request_reader.hpp"
#include "net/http/target.hpp"
#include "tests/fuzz/targets.hpp"

namespace fuzz {
namespace {

using net::http::Request;
using net::http::RequestReader;

constexpr net::http::RequestLimits kLimits{.header_bytes = 2048, .headers = 20, .body_bytes = 4096};

// Stops at the first malformed request. Larger chunks may reveal that earlier.
std::vector<Request> read_requests(std::string_view stream, std::size_t chunk) {
  RequestReader reader(kLimits);
  std::vector<Request> requests;
  do {
    reader.feed(stream.substr(0, chunk));
    stream.remove_prefix(std::min(chunk, stream.size()));
    for (;;) {
      auto next = reader.next();
      if (base::holds_alternative<RequestReader::Incomplete>(next)) break;
      if (base::holds_alternative<RequestReader::Malformed>(next)) return requests;
      requests.push_back(base::get<Request>(std::move(next)));
    }
  } while (!stream.empty());
  return requests;
}

void check_request(const Request& request) {
  CHECK(request.headers.size() <= kLimits.headers);
  CHECK(request.body.size() <= kLimits.body_bytes);
  const auto text = net::http::text_of({.type = request.header("accept"), .body = "x"}, true);
  CHECK(text.find("\r\n\r\n") == text.size() - 5);
  (void)net::http::access_key_of(request.header("authorization"));
  (void)net::http::check_origin(request, false, {});
  const auto target = net::http::parse_target(request.target);
  if (!target) return;
  CHECK(target->path.starts_with('/'));
  ::http::Fields fields(target.value(), request.body);
  (void)fields.duration("lease");
  (void)fields.texts("names");
  (void)fields.number("token");
  (void)fields.flag("now");
  (void)fields.check();
}

}  // namespace

bool http_request(std::string_view bytes) {
  if (bytes.empty()) return false;
  const std::size_t chunk = 1 + static_cast<unsigned char>(bytes[0]);
  const auto stream = bytes.substr(1);
  const auto whole = read_requests(stream, stream.size() + 1);
  CHECK(read_requests(stream, chunk) == whole);
  for (const auto& request : whole) check_request(request);
  return !whole.empty();
}

const Registration kHttpRequestTarget({
    {.name = "http_request", .run = http_request, .cost = 4},
});

}  // namespace fuzz
