// What every verb may be given, beside its own.
#pragma once

#include <string>
#include <vector>

#include "core/base/time.hpp"
#include "net/tls/client_security.hpp"

namespace CLI {
class App;
}

namespace lockctl {

enum class Output { text, json, result };

struct Global {
  std::string endpoints;  // as given; empty: look for a local cluster
  std::string ns;         // put before every name, with a slash between
  Output output = Output::text;
  bool quiet = false;
  bool verbose = false;
  base::Duration timeout = std::chrono::seconds(10);
  std::string history = {};  // the file that what this client saw is added to; empty: none
  net::ClientFiles security = {};

  std::string full_name(const std::string& name) const;
  // The name without the prefix, as its user knows it.
  std::string short_name(const std::string& full) const;
};

// As it was typed, or set in the environment.
struct GlobalFlags {
  std::string endpoints, ns, output = "text", timeout = "10s", history;
  bool quiet = false, verbose = false;
  net::ClientFiles security;

  void describe(CLI::App& app);
  // `forms`: what --output may be. Throws UsageError.
  Global read(const std::vector<std::string>& forms) const;
};

}  // namespace lockctl
