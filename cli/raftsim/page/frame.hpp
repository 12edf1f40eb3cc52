// What all HTML reports of raftsim have around their content.
#pragma once

#include <string>

#include "cli/common/page_style.hpp"
#include "cli/raftsim/page/style.hpp"

namespace raftsim {

// All arguments are trusted. `script` may be empty.
inline std::string framed_page(const std::string& verdict, const std::string& body,
                               const std::string& script) {
  return "<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n<meta name=\"viewport\" "
         "content=\"width=device-width, initial-scale=1\">\n<meta name=\"color-scheme\" content=\"light "
         "dark\">\n<title>raftsim: " +
         verdict + "</title>\n<style>\n" + cli::kPageStyle + kRunStyle +
         "</style>\n</head>\n<body>\n<main>\n" + body +
         "<footer>raftsim " LOCKD_VERSION "</footer>\n</main>\n" +
         (script.empty() ? "" : "<script>" + script + "</script>\n") + "</body>\n</html>\n";
}

}  // namespace raftsim
