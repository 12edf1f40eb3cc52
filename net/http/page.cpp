// The status page. Its policy lets a browser run and load only what the page itself contains.
#include <openssl/evp.h>

#include "net/http/routes.hpp"

namespace net::http {

namespace {

constexpr const char* kPage =
#include "net/http/page.html.inc"
    ;

// Returns the hash of the element's content as a Content-Security-Policy source (CSP 3 §2.3.1).
std::string hash_of_element(std::string_view page, const std::string& tag) {
  const auto begin = page.find("<" + tag + ">") + tag.size() + 2;
  const auto text = page.substr(begin, page.find("</" + tag + ">", begin) - begin);
  unsigned char digest[EVP_MAX_MD_SIZE];
  unsigned size = 0;
  EVP_Digest(text.data(), text.size(), digest, &size, EVP_sha256(), nullptr);
  unsigned char base64[EVP_MAX_MD_SIZE * 2];
  EVP_EncodeBlock(base64, digest, static_cast<int>(size));
  return "'sha256-" + std::string(reinterpret_cast<const char*>(base64)) + "'";
}

std::string policy() {
  return "default-src 'none'; connect-src 'self'; img-src data:; script-src " +
         hash_of_element(kPage, "script") + "; style-src " + hash_of_element(kPage, "style") +
         "; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";
}

void serve_page(const ExchangePtr& exchange, const std::string&) {
  static const std::string kPolicy = policy();
  exchange->respond({.type = "text/html; charset=utf-8",
                     .body = kPage,
                     .headers = {{"Content-Security-Policy", kPolicy},
                                 {"Referrer-Policy", "no-referrer"},
                                 {"X-Frame-Options", "DENY"}}});
}

constexpr Route kPageRoutes[] = {{"GET", "/", serve_page}};

}  // namespace

std::span<const Route> page_routes() {
  return kPageRoutes;
}

}  // namespace net::http
