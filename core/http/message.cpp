#include "core/http/message.hpp"

#include "core/base/heap_bytes.hpp"

namespace http {

const std::string& Request::header(std::string_view name) const {
  static const std::string none;
  const auto found = headers.find(name);
  return found == headers.end() ? none : found->second;
}

std::size_t memory_of(const Request& request) {
  auto bytes =
      base::heap_bytes(request.method) + base::heap_bytes(request.target) + base::heap_bytes(request.body);
  for (const auto& header : request.headers)
    bytes += base::kMapNodeBytes + sizeof(header) + base::heap_bytes(header.first) +
             base::heap_bytes(header.second);
  return bytes;
}

}  // namespace http
