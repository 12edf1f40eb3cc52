// Static documents. Each is a file of this directory that is compiled in.
#include <algorithm>
#include <iterator>

#include "net/http/routes.hpp"

namespace net::http {

namespace {

struct Document {
  const char* path;
  const char* type;
  const char* text;
};
constexpr Document kDocuments[] = {
    {
        "/openapi.json",
        "application/json",
#include "net/http/openapi.json.inc"
    },
};

void serve_document(const ExchangePtr& exchange, const std::string&) {
  const auto document = std::ranges::find_if(
      kDocuments, [&](const Document& each) { return exchange->target().path == each.path; });
  exchange->respond({.type = document->type, .body = document->text});
}

constexpr Route kDocumentRoutes[] = {{"GET", "/openapi.json", serve_document}};

}  // namespace

std::span<const Route> document_routes() {
  return kDocumentRoutes;
}

}  // namespace net::http
