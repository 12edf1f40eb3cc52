// Serves the web console as one page. Its policy lets a browser run and load only what the page contains.
#include <openssl/evp.h>
#include <string_view>

#include "net/http/routes.hpp"

namespace net::http {

namespace {

// Each array has the files of console/ with one extension.
constexpr const char* kMarkup[] = {
#include "net/http/console.html.inc"
};
constexpr const char* kStyles[] = {
#include "net/http/console.css.inc"
};
constexpr const char* kScripts[] = {
#include "net/http/console.js.inc"
};

std::string concatenated(std::span<const char* const> files) {
  std::string text;
  for (const char* file : files) text += file;
  return text;
}

// Puts `content` into the page's empty element, and returns its hash as a policy source (CSP 3 §2.3.1).
std::string fill_element(std::string& page, const std::string& tag, const std::string& content) {
  page.insert(page.find("</" + tag + ">"), content);
  unsigned char digest[EVP_MAX_MD_SIZE];
  unsigned size = 0;
  EVP_Digest(content.data(), content.size(), digest, &size, EVP_sha256(), nullptr);
  unsigned char base64[EVP_MAX_MD_SIZE * 2];
  EVP_EncodeBlock(base64, digest, static_cast<int>(size));
  return "'sha256-" + std::string(reinterpret_cast<const char*>(base64)) + "'";
}

::http::Response console_page() {
  auto page = concatenated(kMarkup);
  const auto script = fill_element(page, "script", "\"use strict\";\n" + concatenated(kScripts));
  const auto style = fill_element(page, "style", concatenated(kStyles));
  const auto policy = "default-src 'none'; connect-src 'self'; img-src data:; script-src " + script +
                      "; style-src " + style +
                      "; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";
  return {.type = "text/html; charset=utf-8",
          .body = std::move(page),
          .headers = {{"Content-Security-Policy", policy},
                      {"Referrer-Policy", "no-referrer"},
                      {"X-Frame-Options", "DENY"}}};
}

void serve_console(const ExchangePtr& exchange, const std::string&) {
  static const auto kPage = console_page();
  exchange->respond(kPage);
}

constexpr Route kConsoleRoutes[] = {{"GET", "/", serve_console}};

}  // namespace

std::span<const Route> console_routes() {
  return kConsoleRoutes;
}

}  // namespace net::http
